import type { Utxo } from "@timecoin/protocol/types/ledger";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { PendingChange } from "./pending-change.ts";
import { KEYS } from "./records.ts";

const OWNER = new Uint8Array(20);
const keyOf = (utxo: Utxo): Buffer => Buffer.from(KEYS.ofAddress(utxo));
/** As the index by address returns them. */
const listed = (utxos: readonly Utxo[], limit: number): Utxo[] =>
  utxos
    .filter(({ address }) => address[0] === 0)
    .sort((a, b) => keyOf(a).compare(keyOf(b)))
    .slice(0, limit);

it("turns the list of an address after a commit into that before it", async () => {
  const output = fc.tuple(
    fc.constantFrom("kept", "created", "spent"),
    fc.nat(1),
    fc.nat(3),
    fc.nat(2),
  );
  await fc.assert(
    fc.property(
      fc.array(output, { maxLength: 30, size: "max" }),
      fc.integer({ min: 1, max: 8 }),
      (outputs, limit) => {
        const of = (...fates: string[]): Utxo[] =>
          outputs.flatMap(([fate, owner, value, txid], index) => {
            const outPoint = { txid: new Uint8Array(32).fill(txid), index };
            const utxo = {
              outPoint,
              value: BigInt(value),
              address: new Uint8Array(20).fill(owner),
              height: 1,
            };
            return fates.includes(fate) ? [utxo] : [];
          });
        const pending = new PendingChange({ created: of("created"), spent: of("spent") });
        const after = listed(of("kept", "created"), limit + pending.countCreatedFor(OWNER));
        expect(pending.listBefore(OWNER, after, limit)).toEqual(listed(of("kept", "spent"), limit));
      },
    ),
  );
});

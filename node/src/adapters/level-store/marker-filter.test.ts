import { MARKER_INDEX } from "@timecoin/protocol/codec/out-point";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { MarkerFilter } from "./marker-filter.ts";
import { KEYS } from "./records.ts";

/** Many keys share each counter, and two counters share a byte. */
function keyOf(i: number): Uint8Array {
  const txid = new Uint8Array(32);
  txid.set([0, 0, 0, i % 2, 0, 0, 0, i % 7, 0, 0, 1, i % 19, i], 16);
  return KEYS.utxo({ txid, index: MARKER_INDEX });
}

it("never rules out a stored marker, although markers change while it is filled", async () => {
  const ids = fc.uniqueArray(fc.nat(60), { maxLength: 50, size: "max" });
  await fc.assert(
    fc.property(ids, ids, ids, (first, whileFilling, afterwards) => {
      const [filter, stored] = [new MarkerFilter(), new Set(first)];
      const isRight = () => [...stored].every((i) => !filter.rulesOut(keyOf(i)));
      const toggle = (i: number): boolean => {
        if (stored.delete(i)) filter.delete(keyOf(i));
        else {
          stored.add(i);
          filter.add(keyOf(i));
        }
        return isRight();
      };
      if (!whileFilling.every(toggle)) return false;
      for (const i of first) filter.add(keyOf(i));
      filter.complete();
      return isRight() && afterwards.every(toggle);
    }),
    { numRuns: 40 },
  );
});

it("rules out a marker that was deleted, and no other row", () => {
  const filter = new MarkerFilter();
  filter.complete();
  filter.add(keyOf(1));
  filter.delete(keyOf(1));
  const summary = KEYS.utxo({ txid: new Uint8Array(32), index: MARKER_INDEX + 4 });
  expect([filter.rulesOut(keyOf(1)), filter.rulesOut(summary)]).toEqual([true, false]);
});

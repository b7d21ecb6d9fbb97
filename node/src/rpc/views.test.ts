// What the RPC shows of transactions of version 2, and of addresses with a reference.

import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import { outputOf, payOnce, transfer, walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { expect, it } from "vitest";
import { FakeNode, fakeHash } from "../../test/fake-node.ts";
import { methodNamed } from "./method-table.ts";
import { adviseVote } from "./rules-advice.ts";

const REFERENCE = new Uint8Array(16).fill(0xab);
const keyHash = (wallet: number): Uint8Array => walletOf(wallet).address;
const shown = (wallet: number, reference?: Uint8Array): string =>
  encodeAddress(keyHash(wallet), "testnet", reference);
const hexOf = (tx: Transaction): string => toHex(encodeTransaction(tx));
const context = { signal: new AbortController().signal, takeWaitingSlot: () => undefined };

/** Block 1 gives coins to these owners, and wallet 0 pays with them. */
function scene(...owners: number[]) {
  const node = new FakeNode();
  const source = { outPoint: { txid: fakeHash(1), index: 0 }, address: keyHash(9) };
  const maker = transfer(
    [source],
    owners.map((owner) => ({ address: keyHash(owner), value: 50_000n })),
  );
  node.commit([maker]);
  const references = [{ index: 0, reference: REFERENCE }];
  const tx = payOnce(
    owners.map((_, n) => outputOf(maker, n)),
    5,
    { name: "rent", payer: keyHash(0), references },
  );
  const call = async (name: string, ...params: unknown[]) => {
    const method = methodNamed(name);
    return method?.result.parse(await method.call(node.api, params, context));
  };
  return { node, tx, call };
}

it.each([[[0, 0]], [[1]], [[1, 2]], [[1, 0]], [[2, 2, 0, 1]]])(
  "shows the terms, the reference and the owners %j",
  async (owners) => {
    const { node, tx, call } = scene(...owners);
    const terms = {
      payer: shown(0),
      fee: { satoshi: "20000" },
      expiresAtMs: tx.body.terms?.expiresAtMs,
    };
    const vout = [{ address: shown(5), reference: toHex(REFERENCE) }];
    const view = {
      version: 2,
      terms,
      vout,
      vin: owners.map((owner) => ({ address: shown(owner) })),
    };
    expect(await call("testmempoolaccept", [hexOf(tx)])).toMatchObject([{ terms, vout }]);
    expect(await call("decoderawtransaction", hexOf(tx))).toMatchObject(view);
    node.commit([tx]);
    expect(await call("gettransaction", idsOf(tx).txidHex)).toMatchObject({
      ...view,
      fee: terms.fee,
    });
    expect(await call("getblock", 2, 2)).toMatchObject({ tx: [view] });
  },
);

it("names no sender if it cannot find the coin, and only the payer has signed so far", async () => {
  const { node, tx, call } = scene(1);
  node.blocks.length = 0;
  const decoded = await call(
    "decoderawtransaction",
    hexOf({ ...tx, witnesses: tx.witnesses.slice(0, 1) }),
  );
  expect(decoded).toHaveProperty("vin", [{ txid: expect.any(String) as unknown, vout: 0 }]);
});

it("validates an address with a reference, and builds no transaction that would drop it", async () => {
  const { call } = scene(0);
  const address = shown(5, REFERENCE);
  expect(await call("validateaddress", address)).toMatchObject({
    isvalid: true,
    reference: toHex(REFERENCE),
    plainAddress: shown(5),
  });
  const inputs = [{ txid: toHex(fakeHash(1)), vout: 0 }];
  await expect(call("createrawtransaction", inputs, { [address]: 1 })).rejects.toMatchObject({
    code: "ADDRESS_REFERENCE",
  });
});

it("advises a vote until rules version 4 is scheduled", async () => {
  expect(await scene(0).call("getrules")).toHaveProperty(
    "advice",
    expect.stringContaining("governance propose --rules-version 4"),
  );
  const advice = (version: number, next: number) => {
    const scheduled = { version: next, activationHeight: 9, parameters: {} };
    return adviseVote({ rules: { active: { version }, scheduled } as never }).advice !== undefined;
  };
  expect([advice(3, 3), advice(3, 4), advice(4, 4)]).toEqual([true, false, false]);
});

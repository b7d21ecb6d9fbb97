import { toHex } from "@timecoin/protocol/codec/hex";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import { payOnce } from "@timecoin/protocol/test/ledger-fixtures";
import { invariant } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { FakeNode } from "../../../test/fake-node.ts";
import { addressOf, chainOf } from "../../../test/history-chain.ts";
import { UNSPENT_METHODS } from "./unspent-methods.ts";

const context = { signal: new AbortController().signal, takeWaitingSlot: () => () => undefined };

it("counts a marker, and does not show it as an output", async () => {
  const chain = await chainOf(4);
  const tx = payOnce(await chain.coinsOf(addressOf(0)), 5, { name: "rent" });
  await chain.add(tx);
  const { marker } = idsOf(tx);
  invariant(marker !== undefined, "a payment of version 2 has a marker");
  const api = { ...new FakeNode().api, store: chain.store };
  const call = (name: string, params: object) =>
    UNSPENT_METHODS.find((method) => method.name === name)?.call(api, params, context);
  expect(chain.store.utxo(marker)).toBeDefined();
  expect(await call("gettxout", { txid: toHex(marker.txid), n: marker.index })).toBeNull();
  expect(await call("gettxoutsetinfo", {})).toMatchObject({ markers: 1 });
});

import { toHex } from "@timecoin/protocol/codec/hex";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { payAll } from "@timecoin/protocol/test/ledger-fixtures";
import { expect, it } from "vitest";
import { FakeNode } from "../../../test/fake-node.ts";
import { addressOf, chainOf, FEE } from "../../../test/history-chain.ts";
import { finished } from "../../daemon/open-chain.ts";
import { TransactionFeed } from "./transaction-feed.ts";

it("reports a pruned transaction with an unspent output, or that its header is pruned too", async () => {
  const { store, add, coinsOf } = await chainOf();
  const paid = payAll(await coinsOf(addressOf(0)), 1, FEE);
  await add(paid);
  const event = {
    txid: toHex(txidOf(paid.body)),
    height: 1,
    blockhash: toHex(store.head()?.blockHash ?? new Uint8Array()),
  };
  await add();
  const api = { ...new FakeNode().api, store };
  await finished((done) => store.prune(2, done, 1));
  const feed = new TransactionFeed(api, event.txid);
  feed.load();
  expect(feed.pull()).toEqual({ data: JSON.stringify(event) });
  await finished((done) => store.prune(2, done));
  expect(() => new TransactionFeed(api, event.txid).load()).toThrow(
    expect.objectContaining({
      code: "HISTORY_INCOMPLETE",
      message: expect.stringContaining("keeps blocks from height 2 on"),
    }),
  );
});

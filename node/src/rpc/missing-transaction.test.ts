// A node whose store is real, and which cannot show a final payment.

import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { payAll, VALIDATORS } from "@timecoin/protocol/test/ledger-fixtures";
import type { CodedError } from "@timecoin/protocol/types/errors";
import { Endpoint } from "@timecoin/sdk/client/endpoint";
import { outcomeOf } from "@timecoin/sdk/client/rpc-client";
import { ClassicLevel } from "classic-level";
import { expect, it, onTestFinished } from "vitest";
import { FakeNode } from "../../test/fake-node.ts";
import { addressOf, chainOf, FEE } from "../../test/history-chain.ts";
import { close } from "../../test/store-commits.ts";
import type { LevelStore } from "../adapters/level-store/level-store.ts";
import { openLevelStore } from "../adapters/level-store/open.ts";
import { KEYS } from "../adapters/level-store/records.ts";
import { finished } from "../daemon/open-chain.ts";
import { errorObjectOf } from "./error-numbers.ts";
import { methodNamed } from "./method-table.ts";

const METHODS = ["gettransaction", "getrawtransaction", "gettransactionfinality"];
const UNSENT = new Uint8Array(32).fill(0xab);
const [FOUND, UNSURE, ABSENT] = ["found", "HISTORY_INCOMPLETE", "RPC_NOT_FOUND"];

/** The output of `spent` is gone, and that of `unspent` is not. */
async function paidChain() {
  const chain = await chainOf();
  const pay = async (from: number): Promise<Uint8Array> => {
    const payment = payAll(await chain.coinsOf(addressOf(from)), from + 1, FEE);
    await chain.add(payment);
    return txidOf(payment.body);
  };
  const [spent, unspent] = [await pay(0), await pay(1)];
  for (let count = 0; count < 4; count++) await chain.add();
  return { ...chain, spent, unspent };
}

function nodeOn(store: LevelStore, isCaughtUp = true) {
  const fake = new FakeNode();
  const api = {
    ...fake.api,
    store,
    head: () => store.head() ?? fake.api.head(),
    isCaughtUp: () => isCaughtUp,
    isIndexChecked: () => store.isIndexChecked(),
  };
  const context = { signal: fake.stopping.signal, takeWaitingSlot: () => undefined };
  const errorOf = async (method: string, txid: Uint8Array) => {
    try {
      await methodNamed(method)?.call(api, { txid: toHex(txid) }, context);
      return undefined;
    } catch (error) {
      return errorObjectOf(error as CodedError);
    }
  };
  /** As the SDK and time-cli report them. */
  const codesOf = (txid: Uint8Array) =>
    Promise.all(
      METHODS.map(async (method) => {
        const error = await errorOf(method, txid);
        const response = { jsonrpc: "2.0", id: 1, ...(error ? { error } : { result: 1 }) };
        const outcome = outcomeOf(response, new Endpoint("http://node.invalid"));
        return "code" in outcome ? outcome.code : FOUND;
      }),
    );
  return { errorOf, codesOf };
}

it("calls no payment unknown before it has checked its index, and has repaired it", async () => {
  const { root, store: before, spent, coinsOf } = await paidChain();
  const [reward] = await coinsOf(keyHashOf(VALIDATORS[1]?.publicKey ?? UNSENT));
  expect(await nodeOn(before).codesOf(UNSENT)).toEqual([ABSENT, ABSENT, ABSENT]);
  await close(before);
  const directory = join(root, "chain");
  const db = new ClassicLevel<Uint8Array>(directory, { keyEncoding: "view" });
  await db.del(KEYS.tx(spent));
  await db.close();
  const store = await openLevelStore({ directory });
  onTestFinished(() => close(store));
  const { codesOf, errorOf } = nodeOn(store);

  for (let height = 6; height >= 1; height--) {
    expect(await codesOf(spent)).toEqual([UNSURE, UNSURE, UNSURE]);
    const unindexed = store.audit(height);
    if (unindexed === undefined) continue;
    expect(await errorOf("gettransaction", spent)).toMatchObject({ data: { code: UNSURE } });
    expect(await codesOf(reward?.outPoint.txid ?? spent)).toEqual([ABSENT, ABSENT, ABSENT]);
    await finished((done) => store.restore(unindexed, done));
    store.audit(height);
  }
  expect(await codesOf(spent)).toEqual([FOUND, FOUND, FOUND]);
  expect(await codesOf(UNSENT)).toEqual([ABSENT, ABSENT, ABSENT]);
});

it("calls no payment unknown while it is catching up", async () => {
  const { store } = await paidChain();
  expect(await nodeOn(store, false).codesOf(UNSENT)).toEqual([UNSURE, UNSURE, UNSURE]);
});

it("calls no payment unknown once it has pruned", async () => {
  const { store, spent, unspent } = await paidChain();
  await finished((done) => store.prune(4, done));
  const { codesOf, errorOf } = nodeOn(store);
  expect(await codesOf(spent)).toEqual([UNSURE, UNSURE, UNSURE]);
  expect(await codesOf(unspent)).toEqual([UNSURE, UNSURE, FOUND]);
  // Clients of 0.3.0 need this code to spend the coin.
  expect(await errorOf("gettransaction", unspent)).toMatchObject({
    data: { code: ABSENT, details: { preciseCode: UNSURE } },
  });
});

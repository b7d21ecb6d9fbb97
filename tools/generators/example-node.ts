// The node whose responses are the examples of openrpc.json. It is a real validator on a virtual clock, so its results
// are the same in each run. Its chain has one final payment, and a second is pending.

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rpcApi } from "@timecoin/node/daemon/rpc-api";
import { HistoryIndex } from "@timecoin/node/history/history-index";
import { blockHashesOf } from "@timecoin/node/rpc/block-hashes";
import { CommitListeners } from "@timecoin/node/rpc/commit-listeners";
import type { NodeApi, NodeWallet } from "@timecoin/node/rpc/node-api";
import { DriverNetwork } from "@timecoin/node/test/driver-network";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { isMarkerRow } from "@timecoin/protocol/codec/out-point";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { payment, walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import { orThrow } from "@timecoin/protocol/types/errors";
import { waitFor } from "../programs/wait-for.ts";

const REFERENCE = Uint8Array.from({ length: 16 }, (_, i) => 0xa0 + i);
const [PAID, FEE] = [5_000_000n, 1_000n];
const SHOP = walletOf(9).address;

/** Wallet `i` pays the shop. */
function invoice(network: DriverNetwork, i: number) {
  const [coin, { key, address }] = [network.coinOf(i), walletOf(i)];
  const outputs = [
    { address: SHOP, value: PAID },
    { address, value: coin.value - PAID - FEE },
  ];
  const references = [{ index: 0, reference: REFERENCE }];
  const terms = {
    name: `invoice-${17 + i}`,
    references,
    expiresAtMs: network.clock.nowMs() + 120_000,
  };
  const { body } = payment([coin], outputs, terms);
  const txid = txidOf(body);
  const signature = key.sign(txSignBytes(network.genesisHash, txid));
  const tx = { body, witnesses: [{ publicKey: key.publicKey, signature }] };
  return { tx, txid: toHex(txid), hex: toHex(encodeTransaction(tx)) };
}

/** A real wallet would draw random payment ids. */
const walletThatReturns = (txid: string, publicKey: Uint8Array): NodeWallet => ({
  keyHash: () => walletOf(0).address,
  pay: () => Promise.resolve({ txid, figures: { inputs: 2, amount: PAID, fee: FEE } }),
  request: () => Promise.resolve({ publicKey: toHex(publicKey), status: "sent", txid }),
});

function apiOf(network: DriverNetwork, history: HistoryIndex): NodeApi {
  const { node, store, signer, metrics, options } = network.at(0);
  const api = rpcApi({
    ...node,
    genesis: network.genesis,
    genesisHash: network.genesisHash,
    version: "0.4.0",
    nodeId: options.id,
    store: Object.assign(store, {
      utxoCount: () => [...store.outputs()].filter(({ outPoint }) => !isMarkerRow(outPoint)).length,
      isIndexChecked: () => true,
    }),
    signer,
    metrics,
    commits: new CommitListeners(),
    limits: { admissionWaitMs: 0, maxConnections: 1, maxPerAddress: 1 } as never,
    stopping: new AbortController().signal,
    isCaughtUp: () => true,
    bans: () => [],
    blockHashAt: blockHashesOf(store),
  });
  return { ...api, history, uptimeMs: () => 60_000, requestStop: () => undefined };
}

export type ExampleNode = Awaited<ReturnType<typeof startExampleNode>>;

export async function startExampleNode() {
  const parameters = { rulesVersion: 4, feePermille: 0, minValidators: 1 };
  const network = new DriverNetwork({ validators: 1, fullNodes: 1, coins: 3, parameters });
  network.start();
  const { node, store, metrics } = network.at(0);
  const [final, pending, unsent] = [invoice(network, 0), invoice(network, 1), invoice(network, 2)];
  orThrow(node.driver.submit(final.tx));
  network.untilHeight(3);
  orThrow(node.driver.submit(pending.tx));
  const folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-examples-"));
  const ignore = (): void => undefined;
  const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  const { genesis, genesisHash } = network;
  const history = new HistoryIndex({
    directory: folder.path,
    genesis,
    genesisHash,
    store,
    log,
    metrics,
  });
  await waitFor(
    "the history of the example node",
    60_000,
    async () =>
      history.range?.to === store.head()?.height ? { done: undefined } : { waiting: "it is built" },
    10,
  );
  const wallet = walletThatReturns(unsent.txid, network.keyOf(0).publicKey);
  const api = { ...apiOf(network, history), wallet };
  // The store of a stopped node reads without the virtual clock, and its state stays as it is.
  network.at(0).crash();
  return {
    api,
    final,
    unsent,
    finalHeight: store.transaction(txidOf(final.tx.body))?.height,
    payer: encodeAddress(walletOf(0).address, "testnet"),
    shop: encodeAddress(SHOP, "testnet"),
    orderAddress: encodeAddress(SHOP, "testnet", REFERENCE),
    reference: toHex(REFERENCE),
    async [Symbol.asyncDispose]() {
      await history.close();
      folder.remove();
    },
  };
}

// A named payment stays paid on a successor, and on the successor of that chain.

import { mkdtempDisposableSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { merklePaths, merkleRoot } from "@timecoin/protocol/crypto/merkle";
import { markerOutPointOf, paymentIdOf } from "@timecoin/protocol/crypto/payment-id";
import { genesisState } from "@timecoin/protocol/genesis/ledger-start";
import { chunkHashOf } from "@timecoin/protocol/ledger/inheritance";
import {
  countStateBlocks,
  MARKERS_PER_CHUNK,
  markerChunkOf,
  pathTransactionOf,
} from "@timecoin/protocol/ledger/inherited-markers";
import { countMarkers, findMarker } from "@timecoin/protocol/ledger/markers";
import { type PaymentChoice, payOnce, walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { saveChainOf } from "../../../test/saved-network.ts";
import { openWholeState, readChunk } from "../../daemon/state/state-directory.ts";
import { blockPayments } from "../../history/block-payments.ts";
import { createState } from "./create-state.ts";

const OPTIONS = { validators: 1, hasProofs: true, parameters: { rulesVersion: 4 } };
const { key, address: payer } = walletOf(0);

/** Wallet 0 pays the coin that its own genesis gives it, so no two chains share an input. */
function paymentOn(network: DriverNetwork, choice: PaymentChoice): Transaction {
  const { genesis, genesisHash } = network;
  const coin = genesisState(genesis, genesisHash).utxos.slice(0, 1);
  const { body } = payOnce(coin, 9, {
    expiresAtMs: network.clock.nowMs() + 3_600_000,
    ...choice,
  });
  const signature = key.sign(txSignBytes(genesisHash, txidOf(body)));
  return { body, witnesses: [{ publicKey: key.publicKey, signature }] };
}

/** Ends a chain, and starts its successor. */
async function successorOf(network: DriverNetwork, scratch: string) {
  const folder = (): string => mkdtempSync(join(scratch, "folder-"));
  const [dataDir, out] = [await saveChainOf(network, folder()), folder()];
  const source = { dataDir, genesisFile: join(dataDir, "genesis.json") };
  await createState(source, { out, signal: new AbortController().signal });
  const opened = openWholeState(out);
  const next = new DriverNetwork({ ...OPTIONS, state: opened.state });
  next.at(0).stateChunks = Array.from(
    { length: countStateBlocks(opened.state) },
    (_, i) => readChunk(opened, i + 1).chunk,
  );
  next.start();
  return { next, summary: opened.summary };
}

it("refuses a second transaction with the id, also one that came before the markers", async () => {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "timecoin-successor-"));
  const first = new DriverNetwork(OPTIONS);
  first.start();
  const paid = paymentOn(first, { name: "invoice-17" });
  expect(first.at(0).node.driver.submit(paid).ok).toBe(true);
  first.untilHeight(3);
  const at = markerOutPointOf({ payer, paymentId: paymentIdOf(payer, "invoice-17") });
  const named = { txid: txidOf(paid.body), orderHash: paid.body.terms?.orderHash };

  const { next: second, summary } = await successorOf(first, scratch.path);
  expect(summary).toMatchObject({ type: "timecoin/state/2", state: { markers: 1 } });
  const again = paymentOn(second, { name: "invoice-17" });
  const { node, store } = second.at(0);
  expect(node.driver.submit(again).ok).toBe(true);
  second.untilHeight(4);
  expect(store.transaction(txidOf(again.body))).toBeUndefined();
  expect(node.driver.submit(again)).toMatchObject({ code: "TX_PAYMENT_ID_USED" });
  expect(findMarker(store, at)).toEqual({ height: 0, position: 0, named });
  const [coins, markers] = second.at(0).copyDisks().blocks;
  expect(() => coins && markers && blockPayments(coins.head, markers, 0n)).not.toThrow();
  expect(node.driver.submit(paymentOn(second, {})).ok).toBe(true);
  second.until("the unnamed payment is final", () => countMarkers(store) === 2);

  const { next: third } = await successorOf(second, scratch.path);
  third.untilHeight(2);
  expect(countMarkers(third.at(0).store)).toBe(1);
  expect(findMarker(third.at(0).store, at)).toEqual({ height: 0, position: 0, named });
  const refusal = third.at(0).node.driver.submit(paymentOn(third, { name: "invoice-17" }));
  expect(refusal).toMatchObject({ code: "TX_PAYMENT_ID_USED" });
});

it("passes on several chunks of markers, but none that has ended and is not yet deleted", async () => {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "timecoin-successor-"));
  const named = { txid: new Uint8Array(32), orderHash: new Uint8Array(8).fill(1) };
  const all = Array.from({ length: MARKERS_PER_CHUNK + 1 }, (_, i) => ({
    at: markerOutPointOf({ payer, paymentId: paymentIdOf(payer, `invoice-${i}`) }),
    named,
  }));
  const chunks = [all.slice(0, -1), all.slice(-1)].map(markerChunkOf);
  const hashes = chunks.map(chunkHashOf);
  const block = { genesisHash: named.txid, height: 1, blockHash: named.txid };
  const markers = { markers: all.length, markerRoot: merkleRoot(hashes) };
  const state = { ...block, outputs: 0, supply: 0n, chunks: [], ...markers };
  const first = new DriverNetwork({ ...OPTIONS, state });
  first.at(0).stateChunks = [...merklePaths(hashes)].map((path, i) => [
    ...(chunks[i] ?? []),
    pathTransactionOf(path),
  ]);
  first.start();
  first.untilHeight(2);

  const { next: second } = await successorOf(first, scratch.path);
  second.untilHeight(3);
  const { store } = second.at(0);
  expect(all.filter(({ at }) => findMarker(store, at) === undefined)).toEqual([]);

  second.clock.skew(43 * 86_400_000);
  expect(second.at(0).node.driver.submit(paymentOn(second, { name: "later" })).ok).toBe(true);
  second.until("the later payment is final", () => countMarkers(store) === all.length + 1);
  const { summary } = await successorOf(second, scratch.path);
  expect(summary.state.markers).toBe(1);
});

// The route on a real store and a real listener, read by the real receiver.

import { EventEmitter } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get, type IncomingMessage, type RequestListener } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { decodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { decodeOutputs } from "@timecoin/protocol/codec/output-records";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import {
  GENESIS_HASH,
  ledgerWorld,
  outputOf,
  payAll,
} from "@timecoin/protocol/test/ledger-fixtures";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { backupToken } from "@timecoin/sdk/node/backup";
import * as fc from "fast-check";
import { expect, it, onTestFinished, vi } from "vitest";
import { close, commit, initialise, nextCommit } from "../../../test/store-commits.ts";
import { listenHttp } from "../../adapters/http/http-server.ts";
import { openLevelStore } from "../../adapters/level-store/open.ts";
import { openNodeIdentity } from "../../adapters/ws-transport/handshake/node-identity.ts";
import { type SentChain, withChainOf } from "../../backup/source.ts";
import { finished } from "../open-chain.ts";
import { backupRoute } from "./backup-route.ts";
import { decodeHead, encodeFrame, FRAME, framesOf } from "./chain-stream.ts";

const seed = (): Uint8Array => new Uint8Array(32).fill(7);

async function startNode(blocks: number, stallMs = 600_000) {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-backup-route-"));
  const [genesisFile, nodeKeyFile] = [join(folder, "genesis.json"), join(folder, "key.json")];
  writeFileSync(genesisFile, "the genesis");
  writeFileSync(nodeKeyFile, formatSeed(seed()));
  const store = await openLevelStore({ directory: join(folder, "chain") });
  await initialise(store);
  let coin = ledgerWorld().utxos[0] as Utxo;
  const next = () => {
    const height = (store.head()?.height ?? 0) + 1;
    const paid = payAll([coin], height % 8);
    coin = outputOf(paid, 0, height);
    return commit(store, nextCommit(store, [paid]));
  };
  for (let i = 0; i < blocks; i++) await next();
  const [stopping, log] = [new AbortController(), { info: vi.fn(), warn: vi.fn() }];
  const config = {
    genesisFile,
    keys: { nodeKeyFile },
    dataDir: folder,
    store: { retainBlocks: 0 },
  };
  const own = { identity: openNodeIdentity(seed()), genesisHash: GENESIS_HASH, held: { store } };
  const route = backupRoute(
    { ...own, config, log, stallMs, metrics: { gauge: vi.fn() } },
    stopping.signal,
  );
  const requests = new EventEmitter();
  const handle: RequestListener = (request, response) => {
    route(request, response);
    requests.emit("request");
  };
  const listener = await listenHttp(handle, {
    what: "operations",
    host: "127.0.0.1",
    port: 0,
  });
  onTestFinished(async () => {
    await listener.close(0);
    await close(store);
    rmSync(folder, { recursive: true });
  });
  const source = {
    from: new URL(listener.url),
    token: backupToken(seed()),
    signal: new AbortController().signal,
  };
  return { store, next, stopping, log, source, requests, coin: () => coin };
}

const framesIn = ({ bytes }: SentChain) => Array.fromAsync(framesOf(bytes));

/** Makes the response larger than any socket buffer, so that it cannot end before it is read. */
const inflate = ({ store }: Awaited<ReturnType<typeof startNode>>) =>
  vi.spyOn(store, "encodedBlock").mockReturnValue(new Uint8Array(8 * 1024 * 1024));

it("exports the height after the write in progress, while the store commits and prunes", async () => {
  const { store, next, coin } = await startNode(5);
  const writing = next();
  const beginning = store.beginExport();
  await writing;
  const [head, unspent] = [store.head(), coin()];
  await next();
  const chain = await beginning;
  const prune = () => finished((done) => store.prune(7, done));
  await prune();
  const outputs = (await Array.fromAsync(chain.outputs())).flatMap(decodeOutputs);
  expect(chain.state).toMatchObject({ head, utxoCount: outputs.length });
  expect(outputs).toContainEqual(unspent);
  const bases: [number, number][] = [];
  for (const block of chain.blocks()) {
    await prune();
    bases.push([decodeCertifiedBlock(block).block.header.height, store.base()]);
  }
  expect(bases).toEqual([1, 2, 3, 4, 5, 6].map((height) => [height, height]));
  await chain.close();
  await prune();
  expect(store.base()).toBe(7);
});

it("sends the genesis, the head, the outputs and the last block", async () => {
  const { store, source } = await startNode(3);
  const [head, ...rest] = await withChainOf(source, (chain) => {
    expect(chain).toMatchObject({
      about: { firstHeight: 1, height: 3 },
      genesisText: "the genesis",
    });
    return framesIn(chain);
  });
  expect(decodeHead(head?.payload ?? new Uint8Array()).head).toEqual(store.head());
  expect(rest.map(({ kind }) => kind)).toEqual([FRAME.outputs, FRAME.block]);
});

it("refuses another token, a second receiver, and a node without a block", async () => {
  const node = await startNode(0);
  const failure = (token = node.source.token) =>
    withChainOf({ ...node.source, token }, framesIn).catch((error: unknown) => error);
  expect(await failure("ab".repeat(32))).toMatchObject({ code: "BACKUP_SOURCE_DENIED" });
  expect(await failure()).toMatchObject({ code: "BACKUP_SOURCE_FAILED" });
  for (let i = 0; i < 8; i++) await node.next();
  inflate(node);
  expect(await withChainOf(node.source, () => failure())).toMatchObject({
    code: "BACKUP_SOURCE_BUSY",
  });
  await expect.poll(() => node.log.warn.mock.calls).toHaveLength(1);
  expect(await withChainOf(node.source, async ({ about }) => about.height)).toBe(8);
});

it("serves the next receiver once it has closed the export of one that left", async () => {
  const node = await startNode(8);
  inflate(node);
  const chain = await node.store.beginExport();
  const closeExport = chain.close.bind(chain);
  const [closing, asked] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  vi.spyOn(node.store, "beginExport").mockResolvedValueOnce(chain);
  vi.spyOn(chain, "close").mockImplementation(async () => {
    closing.resolve();
    await asked.promise;
    await closeExport();
  });
  await withChainOf(node.source, async () => undefined);
  await closing.promise;
  node.requests.once("request", asked.resolve);
  expect(await withChainOf(node.source, async ({ about }) => about.height)).toBe(8);
});

it("reads no faster than the receiver, and gives up on one that reads nothing", async () => {
  const node = await startNode(12, 200);
  const read = inflate(node);
  const headers = { authorization: `Bearer ${node.source.token}` };
  const response = await new Promise<IncomingMessage>((resolve) =>
    get(node.source.from, { headers }, resolve),
  );
  await expect.poll(() => node.log.warn.mock.calls).toHaveLength(1);
  response.destroy();
  expect(read.mock.calls.length).toBeLessThan(12);
  read.mockRestore();
  await finished((done) => node.store.prune(12, done));
  expect(node.store.base()).toBe(12);
});

it("fails the receiver if the node stops, or has lost a block", async () => {
  const node = await startNode(8);
  const read = vi.spyOn(node.store, "encodedBlock").mockReturnValueOnce(undefined);
  await expect(withChainOf(node.source, framesIn)).rejects.toThrow("block 8 is lost");
  await expect.poll(() => node.log.warn.mock.calls).toHaveLength(1);
  read.mockRestore();
  inflate(node);
  const stopped = withChainOf(node.source, (chain) => {
    node.stopping.abort();
    return framesIn(chain);
  });
  await expect(stopped).rejects.toMatchObject({ code: "BACKUP_SOURCE_FAILED" });
});

it("finds the same frames however the bytes are cut, and none in a part of one", async () => {
  const frame = fc.record({ kind: fc.nat(255), payload: fc.uint8Array({ maxLength: 12 }) });
  const read = (chunks: Uint8Array[]) => Array.fromAsync(framesOf(Readable.from(chunks)));
  await fc.assert(
    fc.property(
      fc.array(frame, { minLength: 1 }),
      fc.integer({ min: 1, max: 20 }),
      async (frames, size) => {
        const bytes = Buffer.concat(frames.map(encodeFrame));
        const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
          bytes.subarray(i * size, (i + 1) * size),
        );
        expect(await read(chunks)).toEqual(frames);
        await expect(read([bytes.subarray(0, -1)])).rejects.toThrow("ends within a frame");
      },
    ),
  );
  await expect(read([Buffer.from([3, 255, 255, 255, 255])])).rejects.toThrow("claims 4294967295");
});

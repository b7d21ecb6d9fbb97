// A node that joins by snapshot, among scripted peers.

import { isDeepStrictEqual } from "node:util";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeFrame, encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { ManifestSums } from "@timecoin/protocol/ledger/snapshot";
import { encodeOutputs } from "@timecoin/protocol/test/encode-outputs";
import {
  GENESIS_HASH,
  ledgerWorld,
  outputOf,
  payAll,
  VALIDATORS,
} from "@timecoin/protocol/test/ledger-fixtures";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { type CodedError, orThrow } from "@timecoin/protocol/types/errors";
import type { ChainHead, StoredBlock, Utxo } from "@timecoin/protocol/types/ledger";
import type { Snapshot, SnapshotManifest } from "@timecoin/protocol/types/snapshot";
import { expect } from "vitest";
import type { SnapshotSink } from "../src/driver/sync/snapshots/phase.ts";
import { StateSync } from "../src/driver/sync/snapshots/state-sync.ts";
import type { Peer, Transport, TransportEvents } from "../src/ports.ts";
import { MemoryStore } from "./memory/memory-store.ts";
import { VirtualClock } from "./memory/virtual-clock.ts";
import { RecordedMetrics } from "./recorded-metrics.ts";
import { commit, initialise, nextCommit } from "./store-commits.ts";

export const TOP = 60;
const TAKEN: readonly Height[] = [20, 40];
const KEEP = 5;

/** A chain, and two of its states as snapshots of two outputs a chunk. */
const store = new MemoryStore();
const blocks: CertifiedBlock[] = [];
export const states = new Map<
  Height,
  { head: ChainHead; manifest: SnapshotManifest; chunks: Utxo[][] }
>();

async function makeChain(): Promise<void> {
  await initialise(store);
  const outputs = new Map(ledgerWorld().utxos.map((utxo) => [keyOf(utxo), utxo]));
  let coin = ledgerWorld().utxos[0] as Utxo;
  for (let height = 1; height <= TOP; height++) {
    const paid = payAll([coin], height % 8);
    const change = nextCommit(store, [paid]);
    await commit(store, change);
    coin = outputOf(paid, 0, height);
    blocks.push(change.certified);
    for (const utxo of change.spent) outputs.delete(keyOf(utxo));
    for (const utxo of change.created) outputs.set(keyOf(utxo), utxo);
    if (TAKEN.includes(height)) takeState(change.head, [...outputs.values()]);
  }
}

const keyOf = ({ outPoint }: Utxo): string =>
  Buffer.from(encodeOutputs([{ outPoint, value: 0n, address: new Uint8Array(20), height: 0 }]))
    .subarray(0, 36)
    .toString("hex");

function takeState(head: ChainHead, utxos: Utxo[]): void {
  const sorted = utxos.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  const chunks: Utxo[][] = [];
  for (let i = 0; i < sorted.length; i += 2) chunks.push(sorted.slice(i, i + 2));
  states.set(head.height, { head, manifest: snapshotOf(head, sorted).manifest, chunks });
}

/** Two outputs per chunk. With `partChunks`, the manifest is split into parts of that many chunks. */
export function snapshotOf(head: ChainHead, sorted: readonly Utxo[], partChunks = 0): Snapshot {
  const manifestChunks = partChunks === 0 ? Infinity : 0;
  const sums = new ManifestSums(head, { chunkOutputs: 2, manifestChunks, partChunks });
  for (const utxo of sorted) sums.add(utxo);
  return orThrow(sums.finish());
}

await makeChain();

/** A peer's response to a request; undefined sends nothing. */
export type Responder = (request: Message) => Message | undefined;

export const honest: Responder = (message) => {
  if (message.type === "getSnapshot") {
    const height = TAKEN.filter((one) => one <= message.maxHeight).at(-1);
    const manifest = height === undefined ? undefined : states.get(height)?.manifest;
    return { type: "snapshot", requestId: message.requestId, manifest };
  }
  if (message.type === "getBlocks") {
    const { requestId, fromHeight, count } = message.request;
    const range = blocks.slice(fromHeight - 1, fromHeight - 1 + count);
    return { type: "blocks", requestId, blocks: range };
  }
  if (message.type !== "getSnapshotChunk") return undefined;
  const { requestId, height, index } = message.request;
  const utxos = states.get(height)?.chunks[index] ?? [];
  return { type: "snapshotChunk", requestId, records: encodeOutputs(utxos) };
};

/** Responds honestly, except for one type of message. */
export const butFor =
  <T extends Message["type"]>(
    type: T,
    change: (response: Extract<Message, { type: T }>) => Message | undefined,
  ): Responder =>
  (request) => {
    const response = honest(request);
    return response?.type === type ? change(response as Extract<Message, { type: T }>) : response;
  };

const DELAY_MS = 20;
const ignore = (): void => {};

/** A joining node and its peers, in virtual time. Each peer responds after 20 ms. */
export class JoiningWorld {
  readonly clock = new VirtualClock();
  readonly metrics = new RecordedMetrics();
  readonly banned: string[] = [];
  readonly points = new Map<string, number>();
  readonly asked: { readonly peer: string; readonly message: Message }[] = [];
  readonly written: { blocks: StoredBlock[]; utxos: Utxo[]; head: ChainHead | undefined } = {
    blocks: [],
    utxos: [],
    head: undefined,
  };
  /** The disk is nearly full with more outputs than this. */
  maxOutputs = Infinity;
  outcome: string | CodedError | undefined;
  readonly #responses = new Map<string, Responder>();
  #events: TransportEvents | undefined;
  sync: StateSync;

  constructor(trustHeight: Height, hash?: Uint8Array, keepBlocks = KEEP, maxWaitMs?: number) {
    const trusted = blocks[trustHeight - 1];
    this.sync = new StateSync({
      clock: this.clock,
      transport: this.#transport(),
      isValidator: ({ id }) => /^(validator|departed)/.test(id),
      log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
      metrics: this.metrics,
      trust: {
        height: trustHeight,
        hash: hash ?? trusted?.certificate.blockHash ?? GENESIS_HASH,
      },
      refuseFirst: ({ certificate }) => {
        const first = blocks[0]?.certificate.blockHash ?? GENESIS_HASH;
        return equalBytes(certificate.blockHash, first) ? undefined : "another block";
      },
      refuseTrusted: ({ certificate }) =>
        isDeepStrictEqual(certificate, trusted?.certificate) ? undefined : "another certificate",
      keepBlocks,
      maxWaitMs,
      sink: this.#sink(),
      done: (outcome) => {
        this.outcome = outcome;
      },
      failed: (error) => {
        this.outcome = error as CodedError;
      },
    });
    this.sync.start();
  }

  /**
   * `claim` is the height range that the peer reports. An id that begins with "validator" is in the genesis and in the
   * trusted block's set, one with "departed" only in the genesis, and one with "joined" only in that set.
   */
  join(id: string, response: Responder, claim = { height: TOP, baseHeight: 1 }): void {
    this.#responses.set(id, response);
    const member = /^(validator|joined)/.test(id) ? VALIDATORS[0] : undefined;
    const peer: Peer = {
      id,
      nodeKey: member?.nodeKey ?? new Uint8Array(32),
      role: "full",
      address: `${id}@host:1`,
      outbound: true,
      connectedAtMs: 0,
    };
    this.#events?.connected(peer);
    const status = { ...claim, blockHash: new Uint8Array(32) };
    this.deliver(id, { type: "status", status });
  }

  deliver(id: string, message: Message): void {
    const peer = { id } as Peer;
    if (this.#responses.has(id)) this.#events?.frame(peer, encodeFrame(message));
  }

  leave(id: string): void {
    if (this.#responses.delete(id)) this.#events?.disconnected({ id } as Peer, "gone");
  }

  /** Advances the clock by `ms`, or until the join has ended. */
  run(ms = 60_000): void {
    for (let passed = 0; passed < ms && this.outcome === undefined; passed += 10)
      this.clock.advance(10);
  }

  /** How often a peer was asked for something of this type. */
  count(peer: string, type: Message["type"]): number {
    return this.asked.filter((one) => one.peer === peer && one.message.type === type).length;
  }

  #transport(): Transport {
    return {
      start: (events: TransportEvents) => {
        this.#events = events;
      },
      send: (id: string, frame: Uint8Array) => {
        const message = decodeFrame(frame);
        const response = this.#responses.get(id)?.(message);
        this.asked.push({ peer: id, message });
        if (response !== undefined)
          this.clock.startTimer(DELAY_MS, () => this.deliver(id, response));
        return this.#responses.has(id);
      },
      penalize: (id: string, { points }: { points: number }) => {
        this.points.set(id, (this.points.get(id) ?? 0) + points);
      },
      disconnect: (id: string) => {
        this.banned.push(id);
        // The event follows when the caller has returned.
        this.clock.startTimer(0, () => this.leave(id));
      },
    } as unknown as Transport;
  }

  #sink(): SnapshotSink {
    const later = (write: () => void, done: () => void): void => {
      this.clock.startTimer(5, () => {
        write();
        done();
      });
    };
    const { written } = this;
    return {
      reset: (done) =>
        later(() => {
          written.blocks.length = 0;
          written.utxos.length = 0;
        }, done),
      block: (block, done) => later(() => void written.blocks.push(block), done),
      outputs: (utxos, done) => later(() => void written.utxos.push(...utxos), done),
      hasSpace: () => written.utxos.length <= this.maxOutputs,
      finish: (head, done) =>
        later(() => {
          written.head = head;
        }, done),
    };
  }
}

/** Asserts that the node has exactly the state of this height. */
export function expectRestored(world: JoiningWorld, height: Height): void {
  expect(world.outcome).toBe("restored");
  const state = states.get(height);
  expect(world.written.head).toEqual(state?.head);
  const byKey = (utxos: readonly Utxo[]) =>
    utxos.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  expect(byKey(world.written.utxos)).toEqual(state?.chunks.flat());
  const heights = world.written.blocks.map(({ certified }) => certified.block.header.height);
  expect(heights.toSorted((a, b) => b - a)).toEqual(
    Array.from({ length: KEEP }, (_, i) => height - i),
  );
  for (const { certified, blockHash, txids } of world.written.blocks) {
    const at = certified.block.header.height;
    expect(certified).toEqual(blocks[at - 1]);
    expect(store.heightOf(blockHash)).toBe(at);
    expect(txids.map((txid) => store.transaction(txid)?.height)).toEqual([at]);
  }
}

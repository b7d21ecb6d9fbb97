// A MemoryStore that can be pruned and offers snapshots, so that the production ChainUpkeep and StateSync run on it.

import { compareBytes } from "@timecoin/protocol/codec/bytes";
import { encodeOutputs } from "@timecoin/protocol/test/encode-outputs";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { BlockCommit, ChainHead, StoredBlock, Utxo } from "@timecoin/protocol/types/ledger";
import type { SnapshotManifest } from "@timecoin/protocol/types/snapshot";
import { MAX_BLOCKS } from "../../src/adapters/level-store/pruning.ts";
import type { SnapshotSums, Snapshots } from "../../src/ports.ts";
import { MemoryStore } from "../../test/memory/memory-store.ts";
import type { VirtualClock } from "../../test/memory/virtual-clock.ts";

const WRITE_MS = 1;
const SNAPSHOT_MS = 50;
const KEPT_SNAPSHOTS = 2;

/** What a store holds at the start. */
export interface StoreContents {
  readonly genesisHash: Uint8Array;
  readonly state: { readonly head: ChainHead; readonly utxos: readonly Utxo[] };
  /** Blocks up to that state, if it is a snapshot's. */
  readonly earlier?: readonly StoredBlock[];
  readonly later?: readonly BlockCommit[];
}

/** The state of a simulated chain fits one chunk. */
class MemorySnapshots implements Snapshots {
  #kept: readonly { readonly manifest: SnapshotManifest; readonly records: Uint8Array }[] = [];

  get oldestHeight(): Height | undefined {
    return this.#kept.at(-1)?.manifest.height;
  }

  newest(maxHeight: Height): SnapshotManifest | undefined {
    return this.#kept.find(({ manifest }) => manifest.height <= maxHeight)?.manifest;
  }

  chunk(height: Height, _index: number, done: (records: Uint8Array | undefined) => void): void {
    done(this.#kept.find(({ manifest }) => manifest.height === height)?.records);
  }

  add(manifest: SnapshotManifest, records: Uint8Array): void {
    this.#kept = [{ manifest, records }, ...this.#kept].slice(0, KEPT_SNAPSHOTS);
  }

  expire(height: Height): void {
    this.#kept = this.#kept.filter(({ manifest }) => manifest.height > height);
  }
}

export class PruningStore extends MemoryStore {
  readonly snapshots = new MemorySnapshots();
  readonly #time: VirtualClock;
  #base: Height;

  constructor(time: VirtualClock, { genesisHash, state, earlier = [], later = [] }: StoreContents) {
    let isFilled = false;
    super((write) => (isFilled ? void time.startTimer(WRITE_MS, write) : write()));
    this.#time = time;
    this.#base = state.head.height - earlier.length + 1;
    this.initialise(genesisHash, state.utxos, state.head, () => undefined);
    for (const block of earlier) this.restore(block, () => undefined);
    for (const commit of later) this.commit([commit], () => undefined);
    isFilled = true;
  }

  override base(): Height {
    return this.#base;
  }

  override headerBase(): Height {
    return this.#base;
  }

  override block(height: Height): CertifiedBlock | undefined {
    return height < this.#base ? undefined : super.block(height);
  }

  prune(height: Height, done: () => void, _headerHeight?: Height, scale = 1): void {
    if (height <= this.#base) return done();
    this.#base = Math.min(height, this.#base + scale * MAX_BLOCKS);
    this.#time.startTimer(WRITE_MS, done);
  }

  makeSnapshot(sums: SnapshotSums, done: (error: undefined, made: SnapshotManifest) => void): void {
    const utxos = this.outputs().toSorted(
      ({ outPoint: a }, { outPoint: b }) => compareBytes(a.txid, b.txid) || a.index - b.index,
    );
    for (const utxo of utxos) sums.add(utxo);
    const { manifest } = orThrow(sums.finish());
    this.#time.startTimer(SNAPSHOT_MS, () => {
      this.snapshots.add(manifest, encodeOutputs(utxos));
      done(undefined, manifest);
    });
  }
}

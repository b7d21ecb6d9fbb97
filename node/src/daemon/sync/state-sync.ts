// Joining by snapshot, a startup step before the driver runs: writes what the driver's StateSync
// has verified into a new database, and then replaces the empty database with it.

import { realpathSync } from "node:fs";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { validatorsAt } from "@timecoin/protocol/ledger/validator-state";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { diskSpaceAt } from "../../adapters/disk-reserve.ts";
import type { LevelStore } from "../../adapters/level-store/level-store.ts";
import { openLevelStore } from "../../adapters/level-store/open.ts";
import { RestoredDatabase, swapInRestored } from "../../adapters/level-store/restored-database.ts";
import { refuseCommit } from "../../driver/chain/block-run.ts";
import { MAX_SEARCH_MS, PRUNED_WAIT_MS } from "../../driver/sync/pruned-peers.ts";
import { refuseFirstBlock } from "../../driver/sync/snapshots/first-block.ts";
import type { SnapshotSink, StateSyncOutcome } from "../../driver/sync/snapshots/phase.ts";
import { StateSync } from "../../driver/sync/snapshots/state-sync.ts";
import type { TrustedBlock } from "../../driver/sync/snapshots/trusted-links.ts";
import type { Clock, Log, Metrics, Peer, Transport } from "../../ports.ts";
import { chainDirectory, finished, type OpenChain } from "../open-chain.ts";
import { checkTrustedAge } from "./trust-guard.ts";

/** Minimum blocks to fetch up to the snapshot's: /status reads the latest certificates. */
const LEAST_BLOCKS = 16;
/** A node that syncs from block 1 has that block much sooner, even over slow links. */
const NO_BLOCKS_MS = 30_000;
/** A download leaves this much of the disk free, or half of the free space if that is less. */
const SPARE_BYTES = 128 * 1024 * 1024;

export interface JoinOptions {
  readonly config: NodeConfig;
  readonly chain: Pick<OpenChain, "genesis" | "genesisHash" | "store">;
  readonly trust: TrustedBlock;
  readonly clock: Clock;
  readonly transport: Transport;
  readonly isValidator: (peer: Peer) => boolean;
  readonly log: Log;
  readonly metrics: Metrics;
  /** Aborted on a stop request. */
  readonly stopping: AbortSignal;
  /** Receives a function that describes the current step. */
  readonly onProgress: (state: () => string) => void;
}

/**
 * The store to continue with: the snapshot's, or the empty one if no peer has a snapshot or the
 * node is stopping. A store that already has blocks is never replaced.
 * @throws CodedError TRUST_MISMATCH, TRUST_OLD, STORE_*.
 */
export async function joinBySnapshot(options: JoinOptions): Promise<LevelStore> {
  const { config, chain, log } = options;
  const { store, genesisHash } = chain;
  const head = store.head();
  if (head === undefined || head.height > 0) return store;
  // The chain may be a symlink to another disk, and its replacement must be on that disk for the
  // rename.
  const directory = realpathSync(chainDirectory(config.dataDir));
  const begin = (): Promise<RestoredDatabase> => RestoredDatabase.begin(directory, genesisHash);
  const sink = new DatabaseSink(await begin(), begin, () => diskSpaceAt(directory).freeBytes);
  const outcome = await runSync(options, sink, head).catch(async (error: unknown) => {
    // The next start removes any leftovers; the original error is the one to report.
    await sink.abandon().catch(() => undefined);
    throw error;
  });
  if (outcome !== "restored") {
    await sink.abandon();
    return store;
  }
  await finished((done) => store.close(done));
  swapInRestored(directory);
  const { audit } = config.store;
  const restored = await openLevelStore({ directory, genesisHash, audit });
  log.info({ height: restored.head()?.height, base: restored.base() }, "joined by snapshot");
  return restored;
}

/**
 * Calls `none` if no block arrives in time. A peer may offer block 1 during the join and then give
 * the driver nothing, and only joining again recovers from that.
 * @returns a function that cancels the wait
 */
export function waitForBlocks(
  store: Pick<LevelStore, "head">,
  clock: Pick<Clock, "startTimer">,
  none: () => void,
): () => void {
  const timer = clock.startTimer(NO_BLOCKS_MS, () => {
    if (store.head()?.height === 0) none();
  });
  return () => timer.cancel();
}

/** Undefined if the node is stopping. */
function runSync(
  { config, chain, stopping, onProgress, ...options }: JoinOptions,
  sink: SnapshotSink,
  genesis: ChainHead,
): Promise<StateSyncOutcome | undefined> {
  return new Promise((resolve, reject) => {
    const keepBlocks = Math.max(LEAST_BLOCKS, config.consensus.doubleSignCheckHeight);
    const context = { genesisHash: chain.genesisHash, verify: verifySignature };
    const sync = new StateSync({
      ...options,
      refuseFirst: (certified) => refuseFirstBlock(certified, genesis, context),
      refuseTrusted: (certified, head) => {
        // The driver never commits this block, so it cannot check its age.
        const { header } = certified.block;
        checkTrustedAge({ ...chain, ...options, config, nowMs: options.clock.nowMs() }, header);
        const validators = validatorsAt(head, header.height);
        return refuseCommit(certified, { ...context, validators });
      },
      keepBlocks,
      maxWaitMs: PRUNED_WAIT_MS,
      maxSearchMs: MAX_SEARCH_MS,
      sink,
      done: resolve,
      failed: reject,
    });
    const stop = (): void => {
      sync.stop();
      resolve(undefined);
    };
    if (stopping.aborted) return stop();
    stopping.addEventListener("abort", stop, { once: true });
    onProgress(() => sync.state);
    sync.start();
  });
}

/** Writes in the order of the calls. */
class DatabaseSink implements SnapshotSink {
  readonly #begin: () => Promise<RestoredDatabase>;
  readonly #freeBytes: () => number;
  readonly #spareBytes: number;
  #database: RestoredDatabase;
  #last: Promise<void> = Promise.resolve();

  constructor(
    database: RestoredDatabase,
    begin: () => Promise<RestoredDatabase>,
    freeBytes: () => number,
  ) {
    this.#database = database;
    this.#begin = begin;
    this.#freeBytes = freeBytes;
    this.#spareBytes = Math.min(SPARE_BYTES, freeBytes() / 2);
  }

  hasSpace(): boolean {
    return this.#freeBytes() >= this.#spareBytes;
  }

  reset(done: (error?: Error) => void): void {
    this.#next(async () => {
      await this.#database.abandon();
      this.#database = await this.#begin();
    }, done);
  }

  block(...[block, done]: Parameters<SnapshotSink["block"]>): void {
    this.#next(() => this.#database.addBlock(block), done);
  }

  outputs(...[utxos, done]: Parameters<SnapshotSink["outputs"]>): void {
    this.#next(() => this.#database.addOutputs(utxos), done);
  }

  finish(...[head, done]: Parameters<SnapshotSink["finish"]>): void {
    this.#next(() => this.#database.finish(head), done);
  }

  async abandon(): Promise<void> {
    await this.#last;
    await this.#database.abandon();
  }

  #next(write: () => Promise<void>, done: (error?: Error) => void): void {
    this.#last = this.#last.then(write).then(
      () => done(),
      (error: Error) => done(error),
    );
  }
}

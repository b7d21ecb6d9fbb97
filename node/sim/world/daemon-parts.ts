// The parts of the daemon around the node of one machine: joining by snapshot, pruning, snapshots, and the sources of
// /status. They are production code, connected as in src/daemon/daemon.ts. The machine runs one process.

import { validatorsAt } from "@timecoin/protocol/ledger/validator-state";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { BlockCommit, StoredBlock, Utxo } from "@timecoin/protocol/types/ledger";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import type { ConsensusNode, NodePorts } from "../../src/daemon/consensus-node.ts";
import { ChainTurns } from "../../src/daemon/status/chain-turns.ts";
import { nodeStatus, type StatusOptions } from "../../src/daemon/status/node-status.ts";
import { RecentSigners } from "../../src/daemon/status/recent-signers.ts";
import { SyncState } from "../../src/daemon/status/sync-state.ts";
import { ChainUpkeep } from "../../src/daemon/sync/chain-upkeep.ts";
import { refuseCommit } from "../../src/driver/chain/block-run.ts";
import { MAX_SEARCH_MS, PRUNED_WAIT_MS } from "../../src/driver/sync/pruned-peers.ts";
import { refuseFirstBlock } from "../../src/driver/sync/snapshots/first-block.ts";
import type { SnapshotSink, StateSyncOutcome } from "../../src/driver/sync/snapshots/phase.ts";
import { StateSync } from "../../src/driver/sync/snapshots/state-sync.ts";
import type { TrustedBlock } from "../../src/driver/sync/snapshots/trusted-links.ts";
import type { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { DialledLinks, type DialledLinksOptions } from "./dialled-links.ts";
import { fakeVerify } from "./keyring.ts";
import type { MachineOptions } from "./machine.ts";
import { PruningStore } from "./pruning-store.ts";

/** The blocks that a node fetches with a snapshot. */
const JOINED_BLOCKS = 16;

export interface DaemonPartsOptions extends DialledLinksOptions {
  readonly time: VirtualClock;
  readonly history: readonly BlockCommit[];
  readonly retainBlocks: number;
  readonly snapshotEveryBlocks: number;
}

const ignore = (): void => undefined;
const rethrow = (error: unknown): never => {
  throw error;
};

export class DaemonParts {
  readonly options: DaemonPartsOptions;
  /** A join by snapshot replaces it. */
  store: PruningStore;
  readonly #links: DialledLinks;
  #upkeep: ChainUpkeep | undefined;
  #sources: StatusOptions | undefined;
  #lastCommitAtMs: number | null = null;

  constructor(options: DaemonPartsOptions) {
    this.options = options;
    this.store = new PruningStore(options.time, { ...options.chain, later: options.history });
    this.#links = new DialledLinks(options);
  }

  get machineOptions(): Partial<MachineOptions> {
    return {
      openLinks: () => this.#links,
      ports: (ports) => this.#startUpkeep(ports),
      prepare: (node) => this.#watch(node),
    };
  }

  committed(certified: CertifiedBlock): void {
    this.#lastCommitAtMs = this.options.time.nowMs();
    this.#upkeep?.committed(certified.block.header.height);
    this.#sources?.signers.add(certified);
    this.#sources?.turns.add(certified, this.#lastCommitAtMs);
  }

  status(): NodeStatus {
    invariant(this.#sources !== undefined, "only a started node has a status");
    const times = { nowMs: this.options.time.nowMs(), lastCommitAtMs: this.#lastCommitAtMs };
    return nodeStatus(this.#sources, { ...times, draining: false, joining: null, faults: [] });
  }

  /** Runs before the machine starts. A join that fails ends the run. */
  join(trust: TrustedBlock, done: (outcome: StateSyncOutcome) => void): void {
    const { chain, time } = this.options;
    const context = { genesisHash: chain.genesisHash, verify: fakeVerify };
    new StateSync({
      clock: time,
      transport: this.#links,
      log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
      metrics: { count: ignore, gauge: ignore, observe: ignore },
      isValidator: ({ role }) => role === "validator",
      trust,
      refuseFirst: (certified) => refuseFirstBlock(certified, chain.state.head, context),
      refuseTrusted: (certified, head) =>
        refuseCommit(certified, { ...context, validators: validatorsAt(head, trust.height) }),
      keepBlocks: JOINED_BLOCKS,
      maxWaitMs: PRUNED_WAIT_MS,
      maxSearchMs: MAX_SEARCH_MS,
      sink: this.#sink(),
      done: (outcome) => void time.startTimer(0, () => done(outcome)),
      failed: rethrow,
    }).start();
  }

  #sink(): SnapshotSink {
    const { chain, time } = this.options;
    const earlier: StoredBlock[] = [];
    const utxos: Utxo[] = [];
    return {
      hasSpace: () => true,
      reset(done) {
        earlier.length = utxos.length = 0;
        time.startTimer(1, done);
      },
      block(block, done) {
        earlier.push(block);
        time.startTimer(1, done);
      },
      outputs(more, done) {
        utxos.push(...more);
        time.startTimer(1, done);
      },
      finish: (head, done) => {
        this.store = new PruningStore(time, { ...chain, state: { head, utxos }, earlier });
        time.startTimer(1, done);
      },
    };
  }

  #startUpkeep(ports: NodePorts): NodePorts {
    const { chain, retainBlocks, snapshotEveryBlocks } = this.options;
    this.#upkeep = new ChainUpkeep({
      ...ports,
      config: { store: { retainBlocks, snapshotEveryBlocks, keepHeaders: false } },
      genesis: chain.genesis,
      store: this.store,
      archived: { read: () => Infinity },
      onFatal: rethrow,
    });
    this.#upkeep.start();
    return { ...ports, snapshots: this.store.snapshots };
  }

  #watch(node: ConsensusNode): void {
    const { genesis, genesisHash } = this.options.chain;
    const { emptyBlockIntervalMs } = genesis.parameters;
    const { chain, driver } = node;
    const seen = { chain, store: this.store, peers: driver.peers, clock: this.options.time };
    this.#sources = {
      ...node,
      version: "simulated",
      genesis,
      genesisHash,
      nodeId: this.#links.id,
      signers: new RecentSigners({ ...seen, emptyBlockIntervalMs }),
      turns: new ChainTurns(chain, emptyBlockIntervalMs),
      sync: new SyncState(chain, () => false),
    };
  }
}

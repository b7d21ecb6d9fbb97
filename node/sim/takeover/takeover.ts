// A run by seed in which a Byzantine minority (minority.ts) tries to gain a seat, evict an honest validator and escape
// its own departure, while the majority (majority.ts) changes the members and the rules. All usual checks apply, always
// with the second ledger, and judge.ts adds the invariant itself. Honest validators crash, and a full node may join by
// snapshot. A run is stuck if the majority has not reached all its goals after MOST_BLOCKS.

import { encodeFrame } from "@timecoin/protocol/codec/frames";
import { ManifestSums } from "@timecoin/protocol/ledger/snapshot";
import { doubleSigned } from "@timecoin/protocol/test/ledger-fixtures";
import { hexOf } from "@timecoin/protocol/test/naive/naive-bytes";
import { BY_VOTE } from "@timecoin/protocol/test/naive/naive-law";
import type { CertifiedBlock, Height, Transaction } from "@timecoin/protocol/types/chain";
import type { ProposalMessage } from "@timecoin/protocol/types/consensus";
import { invariant } from "@timecoin/protocol/types/errors";
import type { BlockCommit, ChainHead } from "@timecoin/protocol/types/ledger";
import type { MemoryTransport } from "../../test/memory/memory-transport.ts";
import type { RunReport } from "../command/run-report.ts";
import { type Behaviour, CulpritAdapter, sent } from "../faults/culprit.ts";
import { censor } from "../faults/payment-abuse.ts";
import { CheckedRun, type End, OK, type SeedOptions } from "../modes/checked-run.ts";
import { NODE_CONFIG } from "../modes/node-config.ts";
import { ADMISSION_KEY, type Chain, chainOf, keyOf } from "../world/chain.ts";
import { DaemonParts } from "../world/daemon-parts.ts";
import { historyOf } from "../world/history.ts";
import { drawLosses, type Losses, type Machine, newTransport } from "../world/machine.ts";
import { EPOCH_MS } from "../world/machine-clock.ts";
import { PruningStore } from "../world/pruning-store.ts";
import { newRng, type Rng } from "../world/rng.ts";
import { Board, JOINERS } from "./board.ts";
import { TakeoverJudge } from "./judge.ts";
import { lightClientFault } from "./light-client.ts";
import { Majority } from "./majority.ts";
import { type Forgery, Minority } from "./minority.ts";
import { drawTakeoverScene, LEAST_NODES, type TakeoverScene } from "./scene.ts";

/** Three epochs: the slowest scene has three changes, and allows one in each. */
const MOST_BLOCKS = 200;
const DEADLINE_MS = 180_000;
/** Blocks that the newcomer must have voted in, and that lie between a snapshot and the trusted block. */
const SOME_BLOCKS = 2;
/** The share of the culprits' proposals that are forged. The others keep them from being skipped as leaders. */
const FORGED = 0.7;
const DIES_WITHIN_POINTS = 25;
const MOST_DOWN_MS = 300;
/** The pace lets a request reach the next block. A bond returns after about ten. */
const PARAMETERS = {
  minBlockMs: 100,
  emptyBlockIntervalMs: 100,
  maxEvidenceAgeBlocks: 8,
  maxEvidenceAgeMs: 900,
  validatorBond: 50_020n,
};

export interface TakeoverOptions extends SeedOptions {
  /** The number of founders. */
  readonly nodes?: number | undefined;
  /** Replaces parts of the drawn scene. */
  readonly scene?: Partial<TakeoverScene> | undefined;
}

export function simulateTakeover(options: TakeoverOptions): RunReport {
  const { seed, nodes = LEAST_NODES } = options;
  const scene = { ...drawTakeoverScene(seed, nodes), ...options.scene };
  const { from: rulesVersion, minValidators, setChangesPerEpoch } = scene;
  const admissionKey = scene.hasAdmissionKey ? ADMISSION_KEY : Buffer.from(BY_VOTE, "hex");
  const parameters = {
    ...PARAMETERS,
    rulesVersion,
    minValidators,
    setChangesPerEpoch,
    admissionKey,
  };
  const chain = chainOf(nodes, { joiners: JOINERS, wallets: nodes, hasOwners: true, parameters });
  return new TakeoverRun(options, scene, chain).run();
}

const nothing = (): void => undefined;
const unchanged: Behaviour = () => () => undefined;
const hasVotes = (head: ChainHead | undefined): boolean =>
  head?.validatorState.rules?.memberApprovals !== undefined;

class TakeoverRun extends CheckedRun {
  readonly #scene: TakeoverScene;
  readonly #history: readonly BlockCommit[];
  readonly #rng: Rng;
  readonly #board: Board;
  readonly #majority: Majority;
  readonly #minority: Minority;
  readonly #judge: TakeoverJudge;
  /** The machines that have been started. They are started again after a crash. */
  readonly #live = new Set<Machine>();
  /** By height and round, until an honest validator has refused the block. */
  readonly #forged = new Map<string, Forgery>();
  /** What the parties send after the newest block. */
  #pending: { readonly height: Height; readonly txs: readonly Transaction[] };
  #snapshotHeight: Height = Infinity;
  #observer: DaemonParts | undefined;
  /** Carries evidence, under the puppet's node key. */
  #courier: MemoryTransport | undefined;
  /** The height at which the majority had reached its goals. */
  #doneHeight: Height = Infinity;

  constructor({ seed, trace }: SeedOptions, scene: TakeoverScene, chain: Chain) {
    const history = historyOf(chain, scene.startHeight, EPOCH_MS);
    super({ seed, trace, chain, history, culprits: new Set(scene.culprits), second: true });
    const { second } = this.checks.decisions;
    invariant(second !== undefined, "a takeover run has the second ledger");
    this.#scene = scene;
    this.#history = history;
    this.#rng = newRng(seed, "takeover run");
    this.#board = new Board(chain, scene, second.ledger);
    this.#majority = new Majority(this.#board);
    this.#minority = new Minority(this.#board, this.#majority, this.#rng);
    this.#judge = new TakeoverJudge(this.#board, this.checks);
    this.#pending = { height: history.length, txs: [] };
    for (let index = 0; index <= this.#board.newcomer; index++) this.#addValidator(index);
  }

  run(): RunReport {
    for (const machine of this.machines.slice(0, this.chain.founders)) this.start(machine);
    const { culprits, aim, departure } = this.#scene;
    return this.report(this.play(), `${culprits.join(" and ")}: ${aim}, ${departure}`);
  }

  protected delayMs(): number {
    return this.#scene.delayMs + this.#rng.int(this.#scene.delayMs + 1);
  }

  protected end(): End | undefined {
    const blocks = this.#pending.height - this.#scene.startHeight;
    if (blocks > MOST_BLOCKS || this.time.monotonicMs() > DEADLINE_MS) {
      const missing = this.#missingGoal ?? "a node that has all blocks";
      return { outcome: "stuck", reason: `the majority lacks ${missing}, at ${this.heightsText}` };
    }
    if (this.#pending.height < this.#doneHeight) return undefined;
    if (this.honest.some(({ height }) => height < this.#doneHeight)) return undefined;
    const { store } = this.#machine(this.#board.victim);
    const { decisions, coverage, violations } = this.checks;
    this.#judge.ends(store);
    const fault = lightClientFault(this.#board, { store, decisions }, this.#doneHeight);
    if (fault === undefined) coverage.count("lightClients");
    else this.checks.report(`light client: ${fault}`);
    return violations.length === 0 ? OK : undefined;
  }

  get #missingGoal(): string | undefined {
    const board = this.#board;
    const { height, validators } = board.ledger;
    if (!board.law.admitsByVote) return "admission by vote";
    if (!this.#majority.hasLowered) return "its change of the rules";
    if ((board.person(board.newcomer)?.joins ?? Infinity) + SOME_BLOCKS > height)
      return "the newcomer's seat";
    if (board.leaves(board.target) > height) return "the target's departure";
    const node = hexOf(board.nodeKey(board.target));
    return validators.members.known(height).some((one) => one.node === node)
      ? "the target's bond"
      : undefined;
  }

  override committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    super.committed(machine, certified, head);
    if (this.checks.isHonest(machine)) this.#judge.commits(head);
    if (machine === this.honest[0]) this.counts.transactions += certified.block.transactions.length;
    // Outside the commit callback, as a user's action would be.
    this.time.startTimer(1, () => this.#visit(machine));
  }

  protected override start(machine: Machine): void {
    const isRestart = this.#live.has(machine) && this.checks.isHonest(machine);
    if (isRestart && hasVotes(machine.store.head()))
      this.checks.coverage.count("restartsWithVotes");
    this.#live.add(machine);
    super.start(machine);
  }

  override stopped(machine: Machine, error: unknown): void {
    super.stopped(machine, error);
    this.counts.deaths++;
    this.time.startTimer(1 + this.#rng.int(MOST_DOWN_MS), () => this.start(machine));
  }

  override losses(): Losses {
    return drawLosses(this.#rng);
  }

  override logged(machine: Machine, message: string, fields: object): void {
    super.logged(machine, message, fields);
    if (message !== "invalidProposal" || !this.checks.isHonest(machine)) return;
    const { height, round } = fields as { readonly height: Height; readonly round: number };
    const forgery = this.#forged.get(`${height}/${round}`);
    if (forgery !== undefined) this.checks.coverage.count(forgery);
    this.#forged.delete(`${height}/${round}`);
  }

  #machine(index: number): Machine {
    const machine = this.machines[index];
    invariant(machine !== undefined, `there is a machine ${index}`);
    return machine;
  }

  #addValidator(index: number): void {
    const { chain, time } = this;
    const { culprits, snapshotAfter } = this.#scene;
    if (culprits.includes(index)) {
      const adapter = this.#newCulprit(index);
      return this.addMachine(index, {
        config: NODE_CONFIG,
        corrupt: adapter.corrupt.bind(adapter),
      });
    }
    if (snapshotAfter === undefined) return this.addMachine(index, { config: NODE_CONFIG });
    const store = new PruningStore(time, { ...chain, later: this.#history });
    const { snapshots } = store;
    this.addMachine(index, { config: NODE_CONFIG, ports: (ports) => ({ ...ports, snapshots }) });
    this.#machine(index).store = store;
  }

  #newCulprit(index: number): CulpritAdapter {
    const { chain, time, reader } = this;
    const forger: Behaviour = (culprit) => this.#forgeProposals(culprit);
    return new CulpritAdapter(this.#scene.censors ? [censor, forger] : [forger], {
      chain,
      index,
      time,
      reader,
      rng: this.#rng,
      store: () => this.#machine(index).store,
      plot: unchanged,
      collusion: unchanged,
      dueMs: () => 0,
      voted: (vote) => this.checks.forges(vote),
    });
  }

  /** Every peer gets the same proposal for a round, so the culprit leaves no evidence. */
  #forgeProposals(culprit: CulpritAdapter): ReturnType<Behaviour> {
    const shown = new Map<string, ProposalMessage>();
    culprit.filters.push((message) => culprit.ownProposal(message) !== undefined);
    return (message) => {
      const own = message.type === "proposal" ? culprit.ownProposal(message) : undefined;
      if (own === undefined) return undefined;
      const { height, round, validRound } = own.proposal;
      const position = `${height}/${round}`;
      const mayForge = validRound === -1 && height === this.#board.ledger.height + 1;
      if (!shown.has(position) && mayForge && this.#rng.chance(FORGED)) {
        const { forgery, block } = this.#minority.forgedBlock(own.block);
        this.#forged.set(position, forgery);
        shown.set(position, culprit.propose(own, block));
      }
      const proposal = shown.get(position) ?? own;
      shown.set(position, proposal);
      return sent({ type: "proposal", proposal });
    };
  }

  /** A machine has committed a block. If that is the newest one, it gets the parties' requests. */
  #visit(machine: Machine): void {
    const head = machine.store.head();
    if (head?.height !== this.#board.ledger.height || !machine.isUp) return;
    if (this.#pending.height < head.height) this.#onNewHeight(machine, head);
    const { store, options } = machine;
    if (head.height === this.#snapshotHeight && store instanceof PruningStore)
      store.makeSnapshot(new ManifestSums(head), nothing);
    const isCensor = this.#scene.censors && !this.checks.isHonest(machine);
    if (options.index < this.chain.founders)
      for (const tx of isCensor ? this.#minority.requests() : this.#pending.txs) machine.submit(tx);
  }

  #onNewHeight(machine: Machine, head: ChainHead): void {
    const { height } = head;
    const { coverage } = this.checks;
    const newcomer = this.#machine(this.#board.newcomer);
    const isCaughtUp = newcomer.isUp && newcomer.height + SOME_BLOCKS >= height;
    const honest = this.#majority.requests(isCaughtUp);
    // A thief hurries.
    this.#pending = { height, txs: [...this.#minority.requests(), ...honest] };
    this.#judge.advances();
    if (this.#minority.isContesting) coverage.count("contestedEpochs");
    if (this.#majority.isAdmitting && !this.#live.has(newcomer)) this.start(newcomer);
    const forged = this.checks.isHonest(machine) ? this.#minority.forgedRequest() : undefined;
    if (forged !== undefined && !machine.submit(forged)) coverage.count("refusedRequests");
    if (this.#rng.chance(this.#scene.deaths)) {
      const { gate } = this.#machine(this.#rng.pick(this.#scene.honest));
      gate.dieAt(gate.passed + this.#rng.int(DIES_WITHIN_POINTS));
    }
    this.#sendEvidence(height);
    this.#joinBySnapshot(head);
    if (this.#missingGoal === undefined) this.#doneHeight = Math.min(this.#doneHeight, height);
  }

  /** Once the target has left, all nodes get proof that it signed twice at its last height. */
  #sendEvidence(height: Height): void {
    const { chain, hub } = this;
    const { target, puppet } = this.#board;
    const { leaves = Infinity, guilty, old } = this.#board.person(target) ?? {};
    if (guilty !== 0 || leaves > height + 2) return;
    if (this.#courier === undefined) {
      this.#courier = newTransport({ chain, hub, index: puppet });
      this.#courier.start({ connected: nothing, disconnected: nothing, frame: nothing });
    }
    if (height < leaves - 1) return;
    const key = old?.until === leaves ? keyOf(chain, target) : this.#board.key(target);
    const position = { kind: "doublePrevote", height: leaves - 1, round: 0 } as const;
    const evidence = doubleSigned(key, position, chain.genesisHash);
    const frame = encodeFrame({ type: "evidence", evidence });
    for (const { id } of this.#courier.peers()) this.#courier.send(id, frame);
  }

  /** The honest validators make a snapshot of a state with votes, and a full node then joins. */
  #joinBySnapshot(head: ChainHead): void {
    const { chain, time, hub, checks } = this;
    const { height, blockHash: hash } = head;
    if (this.#majority.blocks >= (this.#scene.snapshotAfter ?? Infinity) && hasVotes(head))
      this.#snapshotHeight = Math.min(this.#snapshotHeight, height);
    if (this.#observer !== undefined || height < this.#snapshotHeight + SOME_BLOCKS) return;
    const { observer: index } = this.#board;
    const own = { index, seed: this.#rng.int(2 ** 31), retainBlocks: 0, snapshotEveryBlocks: 0 };
    const parts = new DaemonParts({ ...own, chain, time, hub, history: [] });
    this.#observer = parts;
    const machine = this.newMachine(index, { ...parts.machineOptions, history: [] });
    this.honest.push(machine);
    parts.join({ height, hash }, () => {
      machine.store = parts.store;
      if (hasVotes(parts.store.head())) checks.coverage.count("snapshotsWithVotes");
      checks.joined(machine);
      this.start(machine);
    });
  }
}

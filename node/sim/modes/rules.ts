// A run by seed in which the validators change the rules (rules-scene.ts), always with Byzantine validators, crashes
// and the second ledger. Beside the usual checks:
// - Around an activation, a node admits exactly what the rules of its next block allow.
// - Before a version that they lack, nodes end with RULES_UNSUPPORTED, also when started again, and sign nothing more.
// A run is stuck if the vote takes more than MOST_BLOCKS after healing.

import type { Law } from "@timecoin/protocol/test/naive/naive-law";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { SignRequest } from "../../src/ports.ts";
import type { RunReport } from "../command/run-report.ts";
import { drawFaults, type FaultOptions } from "../faults/draw.ts";
import { type Culprit, type FaultName, type FaultPlan } from "../faults/plan.ts";
import { startArchivePeer } from "../world/archive-peer.ts";
import { ATTEMPT_WALLETS } from "../world/attempts.ts";
import { chainOf } from "../world/chain.ts";
import type { Machine, SignStage } from "../world/machine.ts";
import { newRng, type Rng } from "../world/rng.ts";
import { type End, OK } from "./checked-run.ts";
import { RuleProbes } from "./rule-probes.ts";
import { RIVAL_MIN_FEE, RuleVoters } from "./rule-voters.ts";
import { drawScene, KNOWN_VERSION, type Scene } from "./rules-scene.ts";
import {
  historyFor,
  SHORT_AGE,
  Simulation,
  type SimulationOptions,
  usualChainOf,
} from "./simulation.ts";

const PROBE_WALLETS = 20;
const MOST_BLOCKS = 200;
/** Blocks under the last rules. */
const LAST_BLOCKS = 3;
/** Nodes that exit cannot serve their last block. An upgraded peer does, this long after the block was decided. */
const UPGRADED_PEER_MS = 2_000;
/** How many times a node must exit before an unknown version: at its last block, and after a restart. */
const REFUSALS = 2;
/** How often a node dies around an activation, for each of four blocks. */
const DIES = 0.08;
const DIES_WITHIN_POINTS = 25;
/** How often the culprits also propose bad blocks. */
const BAD_PROPOSALS = 0.5;
/** A run with a silent validator begins shortly before the second epoch. The limit is 50 blocks and 10 s. */
const SILENCE = { height: 56, parameters: { maxSilentBlocks: 50, emptyBlockIntervalMs: 200 } };

export interface RulesOptions extends SimulationOptions {
  /** Replaces the drawn scene. */
  readonly scene?: Scene | undefined;
}

/** Runs a seed until its last change is active. */
export function simulateRules(options: RulesOptions): RunReport {
  const scene = options.scene ?? drawScene(options.seed);
  return new RulesRun(settingOf(options, scene), scene).run();
}

/** The fault plan that such a run has. */
export const planOfRules = (options: RulesOptions): FaultPlan =>
  drawFaults(faultsOf(options, drawScene(options.seed)));

function faultsOf(options: RulesOptions, { from, silence }: Scene): RulesOptions & FaultOptions {
  const { seed, nodes = 4, without = [] } = options;
  // The silent validator is the faulty one.
  const clashing: FaultName[] = silence === undefined ? [] : ["wipes", "deadLinks", "attempts"];
  const always: FaultName[] = ["culprits", "deaths", "attempts"];
  const faults = {
    ...options,
    nodes,
    always,
    without: [...without, ...clashing],
  };
  const culprits = culpritsOf(drawFaults(faults), silence !== undefined, newRng(seed, "rivals"));
  const change = {
    culprits,
    rulesVersion: from,
    ...(silence && { startHeight: SILENCE.height }),
    ...options.change,
  };
  return { ...faults, change };
}

/** The faults, chain and history of a scene. */
function settingOf(options: RulesOptions, scene: Scene): SimulationOptions {
  const faults = faultsOf(options, scene);
  const { seed, nodes } = faults;
  const { silence } = scene;
  const plan = drawFaults(faults);
  const usual = usualChainOf(plan);
  const attemptWallets = plan.attempts.length > 0 ? ATTEMPT_WALLETS : 0;
  const chain = chainOf(nodes, {
    wallets: usual.wallets + attemptWallets + nodes + PROBE_WALLETS,
    parameters: {
      ...usual.parameters,
      ...(seed % 3 === 0 && silence === undefined && SHORT_AGE),
      ...(silence && { ...SILENCE.parameters, minValidators: nodes - 1 }),
      rulesVersion: plan.rulesVersion,
      maxBlockBytes: 128 * 1024,
    },
  });
  return { ...faults, chain, history: historyFor(chain, plan, silence), second: true };
}

function culpritsOf({ culprits }: FaultPlan, hasSilent: boolean, rng: Rng): readonly Culprit[] {
  const extended = culprits.map((culprit): Culprit => {
    const { kind, also = [] } = culprit;
    const proposesBadBlocks = kind !== "silent" && rng.chance(BAD_PROPOSALS);
    return proposesBadBlocks ? { ...culprit, also: [...also, "badProposer"] } : culprit;
  });
  if (!hasSilent || culprits.length === 0) return extended;
  const others = extended.filter(({ index }) => index !== 0).slice(0, culprits.length - 1);
  return [{ index: 0, kind: "silent" }, ...others];
}

class RulesRun extends Simulation {
  readonly #scene: Scene;
  readonly #rng: Rng;
  readonly #voters: RuleVoters;
  readonly #probes: RuleProbes;
  /** The last block before the first vote. */
  readonly #quietHeight: Height;
  /** How often each machine has ended before an unknown version. */
  readonly #refusals = new Map<Machine, number>();
  #isHeavy: boolean;
  #height: Height = 0;
  #healedBlocks = 0;

  constructor(options: SimulationOptions, scene: Scene) {
    super(options);
    const { chain, machines, honest } = this;
    this.#scene = scene;
    this.#rng = newRng(options.seed, "rules run");
    this.#isHeavy = scene.isHeavy;
    this.#quietHeight = (options.history?.length ?? 0) + scene.quietBlocks;
    const first = chain.state.utxos.length - PROBE_WALLETS;
    const byzantine = machines.filter((machine) => !honest.includes(machine));
    const culprits = new Set(byzantine.map((machine) => machine.options.index));
    this.#voters = new RuleVoters({ chain, culprits, firstWallet: first - chain.founders });
    this.#probes = new RuleProbes(chain, { first, count: PROBE_WALLETS });
  }

  override committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    super.committed(machine, certified, head);
    if (!this.checks.isHonest(machine)) return;
    // Outside the commit callback, as a user's action would be.
    this.time.startTimer(0, () => this.#probe(machine, head.height));
    this.#catchUp(machine);
  }

  /** Reads the blocks that are new to the run. A process may have died between writing one and reporting it. */
  #catchUp(machine: Machine): void {
    const { laws } = this.checks.decisions;
    for (; this.#height < laws.votes.height; this.#height++) {
      const block = machine.store.block(this.#height + 1)?.block;
      if (block === undefined) return;
      this.#voters.decided(block);
      if (this.#height + 1 === laws.votes.height) this.#onNewHeight(machine);
    }
  }

  protected override start(machine: Machine): void {
    super.start(machine);
    if (this.checks.isHonest(machine)) this.#catchUp(machine);
  }

  /** The chain has a new height, and this machine has its block. */
  #onNewHeight({ options, store }: Machine): void {
    const { laws } = this.checks.decisions;
    const next = laws.at(Infinity);
    if (this.isHealed) this.#healedBlocks++;
    if (next.minFee === RIVAL_MIN_FEE) this.checks.report("vote: the culprits' change is active");
    if (next.isNew) this.checks.coverage.count("activations");
    if (next.rulesVersion === 4) this.scheduleAttempts();
    if (next.rulesVersion <= KNOWN_VERSION) return void this.time.startTimer(1, () => this.#vote());
    this.limitTime();
    this.time.startTimer(UPGRADED_PEER_MS, () => {
      const behind = this.honest.filter(({ height }) => height < this.#height);
      this.checks.coverage.count("strandedNodes", behind.length);
      startArchivePeer(options, store);
    });
  }

  #vote(): void {
    const { votes, activations } = this.checks.decisions.laws;
    const { ballots, eagerness } = this.#scene;
    const ballot = ballots[activations.length];
    if (ballot === undefined || votes.height < this.#quietHeight) return;
    const culprits = this.machines.filter((machine) => !this.honest.includes(machine));
    const sent = this.#voters.missing(ballot, votes).filter(() => this.#rng.chance(eagerness));
    for (const tx of sent)
      for (const machine of [this.#rng.pick(this.honest), ...culprits]) machine.submit(tx);
  }

  /** The rules on the two sides of an activation, if `height` is one of the two blocks before it or the two after. */
  #lawsAround(height: Height): readonly [Law, Law] | undefined {
    const { laws } = this.checks.decisions;
    const { votes, activations } = laws;
    const done = activations.findLast((at) => Math.abs(at - 0.5 - height) < 2);
    if (done !== undefined) return [laws.at(done - 1), laws.at(done)];
    const isComing = votes.scheduled?.height === height + 2;
    return isComing ? [laws.at(height + 1), votes.coming()] : undefined;
  }

  /** `machine` has committed the block of `height`. */
  #probe(machine: Machine, height: Height): void {
    const laws = machine.isUp && machine.height === height ? this.#lawsAround(height) : undefined;
    if (laws === undefined) return;
    if (this.#rng.chance(DIES))
      machine.gate.dieAt(machine.gate.passed + this.#rng.int(DIES_WITHIN_POINTS));
    if (laws[1].rulesVersion > KNOWN_VERSION) return;
    this.raiseTarget(1);
    if (this.#isHeavy && laws[1].maxBlockBytes < laws[0].maxBlockBytes) {
      this.#isHeavy = false;
      for (const tx of this.#probes.heavy()) {
        this.checks.payments.submitted(tx);
        for (const one of this.machines) one.submit(tx);
      }
    }
    const law = this.checks.decisions.laws.at(height + 1);
    const blockHash = machine.store.head()?.blockHash ?? this.chain.genesisHash;
    const probe = this.#probes.unadmitted(law, blockHash) ?? this.#probes.between(laws, this.#rng);
    if (probe === undefined || !machine.isUp) return;
    const isAllowed = probe.isAllowed(law);
    // The check of pending payments does not handle validator requests.
    const isPayment = probe.tx.body.payload.length === 0;
    const isAdmitted = isPayment ? this.submit(machine, probe.tx, false) : machine.submit(probe.tx);
    if (isAdmitted === isAllowed || !machine.isUp) return;
    const what = isAdmitted ? "admits what its rules forbid" : "refuses what its rules allow";
    this.checks.report(`mempool: validator ${machine.options.index} ${what} after ${height}`);
  }

  #isUnknown(height: Height): boolean {
    return this.checks.decisions.laws.at(height).rulesVersion > KNOWN_VERSION;
  }

  override signed(machine: Machine, request: SignRequest, stage?: SignStage): void {
    super.signed(machine, request, stage);
    if (!this.checks.isHonest(machine) || !this.#isUnknown(request.height)) return;
    const { index } = machine.options;
    this.checks.report(`unsupported: validator ${index} signs at ${request.height}`);
  }

  override stopped(machine: Machine, error: unknown): void {
    const isRefusal =
      error instanceof CodedError &&
      error.code === "RULES_UNSUPPORTED" &&
      this.#isUnknown(machine.height + 1);
    if (isRefusal) this.#refusals.set(machine, (this.#refusals.get(machine) ?? 0) + 1);
    super.stopped(machine, isRefusal ? undefined : error);
  }

  protected override end(isDrained: boolean): End | undefined {
    const hasEnded = (machine: Machine) => (this.#refusals.get(machine) ?? 0) >= REFUSALS;
    if (this.honest.every(hasEnded)) {
      this.checks.coverage.once("unsupportedStops");
      return OK;
    }
    if (this.#healedBlocks <= MOST_BLOCKS || !this.#isVoting) return super.end(isDrained);
    return { outcome: "stuck", reason: `the vote has not ended at ${this.heightsText}` };
  }

  get #isVoting(): boolean {
    return this.checks.decisions.laws.activations.length < this.#scene.ballots.length;
  }

  protected override isDone(): boolean {
    const last = this.checks.decisions.laws.activations.at(-1) ?? Infinity;
    const hasLastBlocks = this.honest.every(({ height }) => height >= last - 1 + LAST_BLOCKS);
    return !this.#isVoting && hasLastBlocks && super.isDone();
  }
}

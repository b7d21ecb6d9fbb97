// Checks the time of each height against the formula (height-bound.ts). A height lasts from the first write of its
// parent to the first write of its block, by any correct validator. The number of faulty leaders comes from the leader
// order and the run's faults. So a round that fails without a reason earns no time.
//
// The formula does not hold during an outage: while frames are lost, clocks jump or correct validators restart. The
// height then counts from the end of the recovery time, unless the validators are back in step sooner.

import { leadersOf } from "@timecoin/protocol/ledger/validator-state";
import type { Height, Round } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { Chain } from "../world/chain.ts";
import type { Machine, MachineOptions } from "../world/machine.ts";
import type { Decisions } from "./decisions.ts";
import {
  type BoundInputs,
  exchangeMs,
  heightBoundMs,
  inRoundMs,
  steadyTimeouts,
  type Timeouts,
} from "./height-bound.ts";

/** On a stalled chain, each link carries a status and a ping this often. */
const statusIntervalMs = (validators: number): number => (validators > 31 ? 15_000 : 5_000);
/** Ends the search for a round that must succeed, if a plan allows none. */
const MAX_FAULTY_LEADERS = 100;
const GET_BLOCK_TXS_BYTE = 0x15;

/** What a run knows about its own network. */
export interface NetworkFacts {
  readonly config: MachineOptions["config"];
  /** The machines that are neither Byzantine nor permanently down, frozen or late. */
  correct(): readonly Machine[];
  /** d. */
  delayMs(): number;
  /** True if delays are constant. Otherwise P and V are at least what the nodes have measured. */
  readonly isSteady?: boolean;
  /** True if some correct validators have no link to each other. Each height may then need the recovery time. */
  readonly lacksLinks?: boolean;
}

export interface HeightTimesOptions extends NetworkFacts {
  readonly chain: Chain;
  readonly head: ChainHead;
  readonly culprits: ReadonlySet<number>;
  readonly decisions: Pick<Decisions, "votersAt">;
  nowMs(): number;
}

export interface HeightTime {
  readonly height: Height;
  readonly tookMs: number;
  readonly boundMs: number;
}

interface OpenHeight {
  readonly parent: ChainHead;
  readonly beganAtMs: number;
  /** The highest round that a fault may have spoiled although its leader is correct; -1 for none. */
  spoiledRound: Round;
  measured: Timeouts;
  /** The largest mempool, which no valid block exceeds. */
  pendingBytes: number;
  /** By index: correct validators that may not sign this height, for example after the loss of a disk. */
  readonly held: Set<number>;
  /** The round that each correct validator is in. */
  readonly rounds: Map<Machine, Round>;
  /** The rounds in which a correct validator had to request transactions of a compact proposal. */
  readonly fetching: Set<Round>;
}

export class HeightTimes {
  /** The heights that were decided outside outages and recoveries. */
  readonly times: HeightTime[] = [];
  readonly #options: HeightTimesOptions;
  /** Since when each machine has lacked a decided block without writing any. */
  readonly #behindSinceMs = new Map<Machine, number>();
  #open: OpenHeight;
  #healedAtMs = 0;
  /** Until then, a node may judge its clock by pongs from before the clocks were corrected. */
  #staleClocksUntilMs = 0;
  #isRecovering = true;
  /** Nothing is overdue before this time. It saves evaluating the formula at each event. */
  #reviewAtMs = 0;
  #failure: string | undefined;

  constructor(options: HeightTimesOptions) {
    this.#options = options;
    this.#open = this.#begin(options.head);
  }

  /** An outage lasts at least until this time. */
  outageUntil(atMs: number): void {
    this.#healedAtMs = Math.max(this.#healedAtMs, atMs);
    this.#isRecovering = true;
  }

  clocksCorrected(atMs: number): void {
    this.#staleClocksUntilMs = atMs + statusIntervalMs(this.#options.chain.set.length);
  }

  /** A proposal of this round is late, so its leader counts as faulty. */
  spoils(round: Round): void {
    this.#open.spoiledRound = Math.max(this.#open.spoiledRound, round);
  }

  /** A process has started or ended. It may have died between writing a block and reporting it. */
  restarts(machine: Machine): void {
    if (!this.#isCorrect(machine)) return;
    this.outageUntil(this.#options.nowMs());
    const head = machine.store.head();
    if (machine.isUp && head !== undefined) this.commits(machine, head);
  }

  enters(machine: Machine, height: Height, round: Round): void {
    const { node, options } = machine;
    const open = this.#open;
    if (node === undefined || height !== open.parent.height + 1) return;
    open.pendingBytes = Math.max(open.pendingBytes, node.mempool.sizeBytes);
    if (!this.#isCorrect(machine)) return;
    open.rounds.set(machine, round);
    if (this.#options.nowMs() < this.#recoveredAtMs) this.spoils(round);
    if (node.driver.signing.fromHeight > height) open.held.add(options.index);
    const { timeouts } = node.driver.core.context;
    if (timeouts !== undefined && this.#options.isSteady !== true)
      open.measured = longer(open.measured, timeouts);
  }

  sends(machine: Machine, frame: Uint8Array): void {
    const round = frame[0] === GET_BLOCK_TXS_BYTE ? this.#open.rounds.get(machine) : undefined;
    if (round !== undefined) this.#open.fetching.add(round);
  }

  commits(machine: Machine, head: ChainHead): void {
    this.#behindSinceMs.delete(machine);
    const { parent, beganAtMs } = this.#open;
    if (head.height <= parent.height || !this.#isCorrect(machine)) return;
    this.#review();
    const { height } = head;
    const tookMs = Math.round(this.#options.nowMs() - beganAtMs);
    const boundMs = heightBoundMs(this.#inputs());
    if (this.#recoveredAtMs <= beganAtMs) this.times.push({ height, tookMs, boundMs });
    this.#checkCatchUp(height, boundMs);
    const isHealed = beganAtMs >= Math.max(this.#healedAtMs, this.#staleClocksUntilMs);
    if (this.#isRecovering && isHealed && this.#areInStep()) this.#isRecovering = false;
    this.#open = this.#begin(head);
    this.#reviewAtMs = 0;
  }

  /** What has taken too long, if anything. */
  get failure(): string | undefined {
    if (this.#options.nowMs() > this.#reviewAtMs) this.#review();
    return this.#failure;
  }

  #isCorrect(machine: Machine): boolean {
    return this.#options.correct().includes(machine);
  }

  #begin(parent: ChainHead): OpenHeight {
    const beganAtMs = this.#options.nowMs();
    const measured = { proposeMs: 0, voteMs: 0 };
    return {
      parent,
      beganAtMs,
      spoiledRound: -1,
      measured,
      pendingBytes: 0,
      held: new Set(),
      rounds: new Map(),
      fetching: new Set(),
    };
  }

  #review(): void {
    const { parent, beganAtMs } = this.#open;
    const inputs = this.#inputs();
    const boundMs = heightBoundMs(inputs);
    const fromMs = Math.max(beganAtMs, this.#recoveredAtMs);
    this.#reviewAtMs = fromMs + boundMs;
    if (this.#options.nowMs() <= this.#reviewAtMs) return;
    const since = fromMs > beganAtMs ? "the recovery time" : "its parent";
    this.#failure ??= `height ${parent.height + 1} is not decided ${boundMs} ms after ${since} (${describe(inputs)})`;
  }

  /** Each Byzantine validator can leave one request for blocks without a response. */
  #checkCatchUp(height: Height, boundMs: number): void {
    const { culprits, config } = this.#options;
    const nowMs = this.#options.nowMs();
    const limitMs = boundMs + this.#recoveryMs + culprits.size * config.sync.requestTimeoutMs;
    for (const machine of this.#options.correct().filter((one) => one.height < height)) {
      const sinceMs = this.#behindSinceMs.get(machine) ?? nowMs;
      this.#behindSinceMs.set(machine, sinceMs);
      if (nowMs > Math.max(sinceMs, this.#healedAtMs) + limitMs)
        this.#failure ??= `validator ${machine.options.index} lacks block ${machine.height + 1} for ${limitMs} ms`;
    }
  }

  /** A new process makes its links, a lost status is sent again, and a lost request for blocks times out. */
  get #recoveryMs(): number {
    const { chain, config } = this.#options;
    const linkingMs = 8 * exchangeMs(config.consensus, chain.set.length);
    return linkingMs + statusIntervalMs(chain.set.length) + config.sync.requestTimeoutMs;
  }

  get #recoveredAtMs(): number {
    if (this.#options.lacksLinks === true)
      return Math.max(this.#healedAtMs, this.#open.beganAtMs) + this.#recoveryMs;
    return this.#isRecovering ? this.#healedAtMs + this.#recoveryMs : 0;
  }

  /** Whether all correct validators are linked to each other, are at the open height, and may sign. */
  #areInStep(): boolean {
    const correct = this.#options.correct();
    return correct.every(
      ({ id, height, node, servedAtMs }) =>
        node !== undefined &&
        height >= this.#open.parent.height &&
        node.driver.signing.refusal === undefined &&
        // A signer's lease for a broken connection can outlast the outage.
        servedAtMs >= this.#healedAtMs &&
        correct.every((other) => other.id === id || node.driver.peers.get(other.id) !== undefined),
    );
  }

  #inputs(): BoundInputs {
    const { chain, config } = this.#options;
    const { beganAtMs, spoiledRound, measured, pendingBytes } = this.#open;
    const { emptyBlockIntervalMs, maxBlockBytes } = chain.genesis.parameters;
    const delayMs = this.#options.delayMs();
    const timeouts = longer(measured, steadyTimeouts(config.consensus, chain.set.length, delayMs));
    const firstRound = this.#recoveredAtMs > beganAtMs ? Math.max(0, spoiledRound) : 0;
    return {
      ...timeouts,
      settings: config.consensus,
      intervalMs: emptyBlockIntervalMs,
      delayMs,
      blockBytes: Math.min(pendingBytes, maxBlockBytes),
      faultyLeaders: this.#decidingRound(delayMs) - firstRound,
      firstRound,
    };
  }

  /** The first round that must decide the open height. */
  #decidingRound(delayMs: number): Round {
    const { chain, config, culprits, decisions } = this.#options;
    const { parent, spoiledRound, held, fetching } = this.#open;
    const height = parent.height + 1;
    const voters = decisions.votersAt(height);
    const order = leadersOf(parent.validatorState, height);
    const leaderIn = (round: Round): number =>
      voters[order[(height + round) % order.length] ?? -1] ?? -1;
    const correct = new Set(this.#options.correct().map(({ options }) => options.index));
    const { messageDelayMs } = chain.genesis.parameters;
    const mayFail = (round: Round): boolean =>
      !correct.has(leaderIn(round)) ||
      held.has(leaderIn(round)) ||
      // A Byzantine leader can leave some validators locked on a block that the next leader does not know.
      (round > 0 && culprits.has(leaderIn(round - 1))) ||
      inRoundMs(config.consensus, config.consensus.timeoutProposeMs, round) <
        (fetching.has(round) ? 4 : 2) * delayMs ||
      inRoundMs(config.consensus, messageDelayMs, round) < delayMs;
    let round = spoiledRound + 1;
    while (round <= spoiledRound + MAX_FAULTY_LEADERS && mayFail(round)) round++;
    return round;
  }
}

const longer = (a: Timeouts, b: Timeouts): Timeouts => ({
  proposeMs: Math.max(a.proposeMs, b.proposeMs),
  voteMs: Math.max(a.voteMs, b.voteMs),
});

function describe(inputs: BoundInputs): string {
  const { faultyLeaders: k, delayMs: d, proposeMs: P, voteMs: V, blockBytes: S } = inputs;
  const terms = Object.entries({ k, d, P, V, S }).map(([name, x]) => `${name} = ${Math.round(x)}`);
  return `${terms.join(", ")}, from round ${inputs.firstRound}`;
}

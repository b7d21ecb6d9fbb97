// The interface between an experiment and its network. live/ implements it for running nodes; the tests use an
// in-memory fake.

import type { Change } from "./plan/changes.ts";
import type { Load } from "./plan/experiment.ts";
import type { EnteredRounds } from "./plan/fault-spec.ts";
import type { Member } from "./plan/member.ts";
import type { Hit } from "./plan/prediction.ts";
import type { UpgradeState } from "./plan/runner-protocol.ts";
import type { ChainFacts, LoadFacts, MemberBuild } from "./verdict/observations.ts";
import type { Reading } from "./verdict/reading.ts";

export interface MemberStatus {
  readonly height: number;
  /** The member has caught up and nothing prevents it from signing. */
  readonly isReady: boolean;
  /** The member is a validator and is connected to every other validator. */
  readonly hasAllLinks: boolean;
  /** The last height that the member has signed, by its own report. */
  readonly signedHeight?: number;
  /** The keys of the validators that the member has recently seen to sign. */
  readonly signers: readonly string[];
  /** Validator keys ejected by evidence in the member's chain. */
  readonly ejected: readonly string[];
}

/** What a member's process reports of itself. */
export interface ProcessReading {
  /** On the member's clock. It only tells one process from the next. */
  readonly startedAtMs: number;
  /** Since the start, in all threads. */
  readonly cpuMs: number;
  /** The resident size. */
  readonly memoryBytes: number;
}

export interface RunningLoad {
  /** From now on. Bursts continue. */
  setRate(ratePerSecond: number): void;
  /** Stops sending, then waits up to `drainMs` for pending payments to become final. */
  stop(drainMs: number): Promise<LoadFacts>;
}

export interface LoadPlan {
  readonly load: Load;
  /** The coins must suffice for this rate. */
  readonly peakRatePerSecond: number;
  /** The clock for payment timestamps. */
  readonly nowMs: () => number;
}

/** Progress of a change in its own units, such as the number of restarted members. */
export interface ChangeProgress {
  readonly made: number;
  readonly wanted: number;
  /** Only for an Upgrade. */
  readonly rollout?: UpgradeProgress | undefined;
}

export interface UpgradeProgress extends UpgradeState {
  /** The members whose process of the new build has started. */
  readonly started: readonly string[];
}

export interface Builds {
  /** The name of the build of an Upgrade. */
  readonly target: string;
  readonly members: readonly MemberBuild[];
}

export interface RunningChange {
  /**
   * Polled until the change completes. `isSettled`: every member that should be running has signed since the last
   * progress. `leftMs`: the time remaining in the step.
   */
  advance(isSettled: boolean, leftMs: number): Promise<ChangeProgress>;
  /** Starts no further part of the change. `hasFailed`: an Upgrade may have left members broken. */
  end(hasFailed?: boolean): void;
}

export interface ChaosNetwork {
  /** The current members. A change may add or remove one. */
  readonly members: readonly Member[];
  /** Undefined if the member does not respond. */
  status(member: Member): Promise<MemberStatus | undefined>;
  /** Undefined if the member does not report it. */
  process?(member: Member): Promise<ProcessReading | undefined>;
  /** Validator key of the current leader, as reported by the first member that responds. */
  leader(): Promise<string | undefined>;
  /** Injects a fault for a step that lasts `forMs`. */
  inject(hit: Hit, forMs: number): Promise<void>;
  /** Removes the fault. Safe to call if it was never injected. */
  clear(hit: Hit): Promise<void>;
  /** Starts a change while these faults are active. */
  beginChange(change: Change, hits: readonly Hit[]): Promise<RunningChange>;
  /** What the members run now. Without it, an Upgrade cannot be proved. */
  builds?(): Promise<Builds>;
  /** Measures the fault's current effect. */
  measure(hit: Hit): Promise<Reading>;
  /** Keeps the targets' counters of a fault for `measure`, because a restart resets them. A target may be down. */
  keepCounters?(hit: Hit): Promise<void>;
  /** The rounds that a member has entered since it started; undefined if it does not respond. */
  rounds(member: Member): Promise<EnteredRounds | undefined>;
  /** Resolves once the first payment is about to be offered. */
  startLoad(plan: LoadPlan): Promise<RunningLoad>;
  /** Members that exited without a fault causing it, and how they exited. */
  crashes(): readonly string[];
  /** Reads the new blocks above a height from one member, and keeps them for `chain`. The member may be down. */
  followChain?(member: Member, aboveHeight: number): Promise<void>;
  /** The blocks above a height that each member holds, and those that were followed. */
  chain(aboveHeight: number): Promise<ChainFacts>;
}

/** The runner's clock: the system clock, or a fake one in tests. */
export interface RunClock {
  nowMs(): number;
  /** Returns early once `stop` is aborted. */
  sleep(durationMs: number, stop: AbortSignal): Promise<void>;
}

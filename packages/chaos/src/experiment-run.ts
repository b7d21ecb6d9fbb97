// Runs an experiment: observes a baseline, then injects and clears the faults of each step. After each step it waits
// until all members have recovered, so that the effects of two steps never add up. Every fault is cleared, whatever
// happens. The result is a set of observations, which verdict/ judges.

import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { formatDuration } from "@timecoin/runtime/pure/duration";
import { type AlertSource, AlertWatch, requireRules } from "./alert-watch.ts";
import { allOf } from "./all-of.ts";
import { runChange } from "./change-run.ts";
import type { ChaosNetwork, RunClock, RunningLoad } from "./chaos-network.ts";
import { alertWaitMsOf } from "./plan/alerts.ts";
import { aChange } from "./plan/changes.ts";
import { checkedHits, checkPlan } from "./plan/check-plan.ts";
import { rateText } from "./plan/describe.ts";
import {
  absenceOf,
  type ExperimentSpec,
  ejectsTargets,
  harmsData,
  type Step,
} from "./plan/experiment.ts";
import type { Member } from "./plan/member.ts";
import { downBy, type Hit, type Prediction, predict, targetsOf } from "./plan/prediction.ts";
import { observeMsOf, type StageName } from "./plan/upgrade.ts";
import { RoundWatch } from "./round-watch.ts";
import { UpgradeRun } from "./upgrade-run.ts";
import { beginUsage, type EndUsage } from "./usage.ts";
import type {
  AlertFacts,
  Injection,
  LoadFacts,
  Observations,
  SeenSoFar,
  StepFacts,
} from "./verdict/observations.ts";
import type { Usage } from "./verdict/period.ts";
import { injectionOf, unprovedInjection } from "./verdict/proof.ts";
import type { Reading } from "./verdict/reading.ts";
import { unreadBlocksOf } from "./verdict/unread-blocks.ts";
import { Watcher } from "./watcher.ts";

const POLL_MS = 50;
/** A cleared fault must have no measurable effect after this long. */
const CLEARED_WITHIN_MS = 20_000;
/** Twice a node's maximum redial backoff. */
const LINKED_WITHIN_MS = 20_000;
/** It takes four new blocks to prove that a member signs, and an idle chain makes about one a second. */
const WITNESSED_WITHIN_MS = 10_000;
const REMEASURE_MS = 1_000;
const BASELINE_ATTEMPTS = 5;

export interface BegunStep extends Pick<StepFacts, "name" | "repetition" | "prediction"> {
  readonly index: number;
  readonly hits: readonly Hit[];
}

export interface StepListener {
  began(step: BegunStep): void;
  /** The open step's Upgrade has reached a stage. */
  staged?(stage: StageName): void;
  ended(step: StepFacts): void;
}

const whyStopped = ({ reason }: AbortSignal): string =>
  typeof reason === "string" ? `the run was stopped: ${reason}` : "the run was stopped";

const beginsSlowly = ({ fault }: Hit): boolean =>
  absenceOf(fault) === "PodDelete" || absenceOf(fault) === "Crash";

/** Examples: "10s of faults at node-1", "a Rollout without faults, at 50 payments a second". */
function stepText({ for: forMs, change, load }: Step, hits: readonly Hit[]): string {
  const names = targetsOf(hits).map(({ name }) => name);
  const [what, link] =
    change === undefined ? [formatDuration(forMs), "of"] : [aChange(change), "under"];
  const faults = hits.length === 0 ? "without faults" : `${link} faults at ${names.join(", ")}`;
  return `${what} ${faults}${load === undefined ? "" : `, at ${rateText(load.ratePerSecond)}`}`;
}

export interface RunOptions {
  readonly spec: ExperimentSpec;
  readonly network: ChaosNetwork;
  readonly clock: RunClock;
  /** Clears all faults and ends the run. A string reason appears in the verdict. */
  readonly stop: AbortSignal;
  readonly say: (line: string) => void;
  readonly listener?: StepListener;
  /** Gets the function that reports what the run has seen up to the moment of its call. */
  readonly onStart?: (seenSoFar: () => SeenSoFar) => void;
  /** Without it, the checks of an experiment's alerts are NotMeasured. */
  readonly alertSource?: AlertSource | undefined;
}

function alertOptionsOf({ spec: { alerts }, alertSource: source, clock, stop }: RunOptions) {
  return alerts === undefined || source === undefined ? undefined : { alerts, source, clock, stop };
}

/** @throws CodedError CHAOS_TARGET, CHAOS_QUORUM or CHAOS_ALERTS before the first fault. */
export async function runExperiment(options: RunOptions): Promise<Observations> {
  orThrow(checkPlan(options.spec, options.network.members));
  const alertOptions = alertOptionsOf(options);
  if (alertOptions !== undefined) await requireRules(alertOptions);
  return await new ExperimentRun(options).run();
}

/** It has an end once its faults are being cleared. */
type OpenStep = Omit<StepFacts, "endedAtMs"> & { readonly endedAtMs?: number };

class ExperimentRun {
  readonly #options: RunOptions;
  readonly #watcher: Watcher;
  readonly #alerts: AlertWatch | undefined;
  readonly #steps: StepFacts[] = [];
  #load: RunningLoad | undefined;
  #cutShort: string | undefined;
  #byzantineMembers: readonly Member[] = [];
  /** Faults were injected, and the step has not been recorded yet. */
  #openStep: OpenStep | undefined;

  constructor(options: RunOptions) {
    this.#options = options;
    this.#watcher = new Watcher(options.network, options.clock);
    const alertOptions = alertOptionsOf(options);
    this.#alerts = alertOptions && new AlertWatch(alertOptions, () => this.#watcher.nowMs());
  }

  async run(): Promise<Observations> {
    const { spec, network, stop, say } = this.#options;
    const watcher = this.#watcher;
    let load: LoadFacts | undefined;
    let alerts: AlertFacts | undefined;
    let baselineUsage: Usage | undefined;
    this.#options.onStart?.(() => this.#seenSoFar());
    try {
      this.#load = await this.#startLoad();
      say(`baseline: ${formatDuration(spec.baseline)} without faults`);
      const endUsage = await this.#beginUsage();
      await this.#sleep(spec.baseline);
      baselineUsage = await endUsage();
      await this.#allSteps();
      alerts = await this.#settleAlerts();
      load = await this.#load?.stop(stop.aborted ? 0 : spec.recovery.within);
    } finally {
      await Promise.all([watcher.stop(), this.#alerts?.stop()]);
    }
    const endedAtMs = watcher.nowMs();
    say("reading the blocks of all members");
    const seen: Observations = {
      members: network.members,
      head: watcher.head,
      heights: watcher.heights,
      baselineUsage,
      steps: this.#steps,
      byzantineMembers: this.#byzantineMembers.map(({ name }) => name),
      crashes: network.crashes(),
      chain: await network.chain(watcher.aboveHeight),
      load,
      alerts,
      endedAtMs,
      cutShort: stop.aborted ? whyStopped(stop) : this.#cutShort,
      isStopped: stop.aborted,
      hasBrokenOff: this.#openStep !== undefined,
    };
    return { ...seen, unreadBlocks: unreadBlocksOf(seen) };
  }

  #seenSoFar(): SeenSoFar {
    const endedAtMs = this.#watcher.nowMs();
    const open = this.#openStep === undefined ? [] : [{ endedAtMs, ...this.#openStep }];
    const { members } = this.#options.network;
    return { members, head: this.#watcher.head, steps: [...this.#steps, ...open], endedAtMs };
  }

  async #startLoad(): Promise<RunningLoad | undefined> {
    const { spec, network, say, stop } = this.#options;
    const { load } = spec;
    if (load === undefined || stop.aborted) return undefined;
    const rates = [spec, ...spec.steps].map((part) => part.load?.ratePerSecond ?? 0);
    const peakRatePerSecond = Math.max(...rates);
    say(`making coins for ${rateText(peakRatePerSecond)}`);
    return await network.startLoad({ load, peakRatePerSecond, nowMs: () => this.#watcher.nowMs() });
  }

  #beginUsage(): Promise<EndUsage> {
    return beginUsage(this.#options.network, () => this.#watcher.nowMs());
  }

  /** The load goes on meanwhile, because its end could raise or clear an alert. */
  async #settleAlerts(): Promise<AlertFacts | undefined> {
    const { spec, say } = this.#options;
    if (this.#alerts === undefined) return undefined;
    say(`watching the alerts for up to ${formatDuration(alertWaitMsOf(spec.alerts))}`);
    return await this.#alerts.settle(this.#steps);
  }

  async #allSteps(): Promise<void> {
    for (const step of this.#options.spec.steps) {
      for (let repetition = 1; repetition <= step.repeat; repetition++) {
        this.#cutShort = this.#reasonToEnd(step);
        if (this.#cutShort !== undefined) return;
        try {
          this.#steps.push(await this.#step(step, repetition));
        } catch (error) {
          if (!(error instanceof CodedError)) throw error;
          this.#cutShort = `step ${step.name} could not be run: ${reasonOf(error)}`;
          // Wait for members that the faults took down, or their absence would count against the network.
          await this.#untilBack(this.#watcher.nowMs());
          return;
        }
      }
    }
  }

  /** Why this step must not start, if there is a reason. */
  #reasonToEnd(next: Step): string | undefined {
    const { spec, stop } = this.#options;
    if (stop.aborted) return whyStopped(stop);
    if (this.#watcher.nowMs() + next.for > spec.deadline)
      return `the deadline of ${formatDuration(spec.deadline)} was over before step ${next.name}`;
    const { change } = this.#steps.at(-1) ?? {};
    if (change?.isFinished === false)
      return `the ${change.change} is not finished, so step ${next.name} could have hit too many`;
    const waits = Object.entries(this.#steps.at(-1)?.backMs ?? {});
    const away = waits.filter(([, waitMs]) => waitMs === undefined).map(([name]) => name);
    if (away.length === 0) return undefined;
    return `${away.join(", ")} did not come back, so step ${next.name} would have hit too many`;
  }

  async #step(step: Step, repetition: number): Promise<StepFacts> {
    const { spec, network, say, listener } = this.#options;
    const { name } = step;
    const { members } = network;
    const endUsage = await this.#beginUsage();
    const leader = await network.leader();
    // Checked again, because the validator set may have changed since the run began.
    const hits = orThrow(checkedHits(step, repetition, { spec, members, leader }));
    const prediction = predict(hits, members);
    if (step.faults.some(harmsData)) await this.#requireAllCopies();
    const before = await this.#measureBefore(hits);
    await this.#alerts?.arm();
    const turn = step.repeat === 1 ? "" : ` ${repetition} of ${step.repeat}`;
    say(`${name}${turn}: ${stepText(step, hits)}`);
    listener?.began({ index: spec.steps.indexOf(step), name, repetition, hits, prediction });
    this.#byzantineMembers = targetsOf(hits.filter(({ fault }) => ejectsTargets(fault)));
    const unproved = { injections: hits.map(unprovedInjection), viewChangesMs: [], oneWayMs: 0 };
    const open = { name, repetition, prediction, ...unproved, backMs: {} };
    this.#openStep = { ...open, startedAtMs: this.#watcher.nowMs() };
    const { during, ...held } = await this.#hold(step, hits, prediction, endUsage);
    this.#openStep = { ...open, ...held };
    const failure = held.change?.upgrade?.failure;
    // Nothing repairs the member that a build has broken, so waiting for it would only delay the verdict.
    const broken = members.filter((member) => failure?.cause.startsWith(`${member.name} `));
    const backMs = await this.#untilBack(held.endedAtMs, broken);
    this.#openStep = { ...open, ...held, backMs };
    const injections = await this.#proofs(hits, { before, during }, failure !== undefined);
    const isAway = (member: Member) =>
      this.#byzantineMembers.includes(member) || backMs[member.name] === undefined;
    if (failure === undefined)
      await this.#untilLinked(network.members.filter((member) => !isAway(member)));
    const oneWayMs = Math.max(0, ...during.map(({ rttMs }) => rttMs || 0)) / 2;
    const change = await this.#withBuildsAfter(held.change);
    const facts = { name, repetition, prediction, ...held, change, injections, oneWayMs, backMs };
    this.#openStep = undefined;
    listener?.ended(facts);
    return facts;
  }

  /** Injects the faults, keeps them and the step's load active for the step, and clears them. */
  async #hold(step: Step, hits: readonly Hit[], prediction: Prediction, endUsage: EndUsage) {
    const { spec, network } = this.#options;
    const watcher = this.#watcher;
    const rounds = new RoundWatch({ ...this.#options, watcher, down: downBy(hits) });
    try {
      const injectedFromMs = watcher.nowMs();
      if (step.load) this.#load?.setRate(step.load.ratePerSecond);
      await this.#inject(hits, step.for);
      const startedAtMs = watcher.nowMs();
      const changed = await this.#pass(step, hits, rounds);
      const [during, ofRounds, usage] = await Promise.all([
        this.#measure(hits),
        prediction === "SafeAndLive" ? rounds.facts() : { viewChangesMs: [] },
        endUsage(downBy(hits)),
      ]);
      const endedAtMs = watcher.nowMs();
      return { injectedFromMs, startedAtMs, endedAtMs, ...changed, ...ofRounds, usage, during };
    } finally {
      if (step.load && spec.load) this.#load?.setRate(spec.load.ratePerSecond);
      for (const member of targetsOf(hits.filter(({ fault }) => fault.disk?.action === "Wipe")))
        watcher.noteWipe(member);
      await allOf(hits.map((hit) => network.clear(hit)));
    }
  }

  /** Lets the time of the step pass, or makes its change. */
  async #pass(
    step: Step,
    hits: readonly Hit[],
    rounds: RoundWatch,
  ): Promise<Pick<StepFacts, "change" | "stages">> {
    const { spec, say, listener } = this.#options;
    if (step.change === undefined) return await this.#sleep(step.for).then(() => ({}));
    const context = { ...this.#options, watcher: this.#watcher, hits, forMs: step.for };
    if (step.change !== "Upgrade")
      return { change: await rounds.during(runChange(step.change, context), hits) };
    const onStage = (stage: StageName): void => {
      say(`${step.name}: stage ${stage}`);
      listener?.staged?.(stage);
    };
    const times = { observeMs: observeMsOf(step), withinMs: spec.recovery.within };
    return await rounds.during(new UpgradeRun({ ...context, ...times, onStage }).run(), hits);
  }

  async #withBuildsAfter(change: StepFacts["change"]): Promise<StepFacts["change"]> {
    if (change?.upgrade === undefined) return change;
    const after = (await this.#options.network.builds?.())?.members ?? [];
    return { ...change, upgrade: { ...change.upgrade, after } };
  }

  /**
   * Removing a pod can take a minute, so that comes first. The other faults have a time to live, which would run down
   * meanwhile.
   */
  async #inject(hits: readonly Hit[], forMs: number): Promise<void> {
    const { network, stop } = this.#options;
    for (const part of [hits.filter(beginsSlowly), hits.filter((hit) => !beginsSlowly(hit))]) {
      if (stop.aborted) throw new CodedError("CHAOS_FAULT", whyStopped(stop));
      await allOf(part.map((hit) => network.inject(hit, forMs)));
    }
  }

  /** Data is wiped or damaged only if every member has just reported the latest block. */
  async #requireAllCopies(): Promise<void> {
    const backMs = await this.#untilBack(this.#watcher.nowMs());
    const away = Object.keys(backMs).filter((name) => backMs[name] === undefined);
    if (away.length === 0) return;
    const reason = `${away.join(", ")} did not report the latest block, so no disk is wiped or damaged`;
    throw new CodedError("CHAOS_FAULT", reason);
  }

  /**
   * Returns each member's recovery time. Waits for all members, because a fault can affect more than its targets. An
   * ejected Byzantine validator counts as settled. A member that is ready at the limit gets more time for its
   * proof, or a short limit would blame members that were never away.
   */
  async #untilBack(
    sinceMs: number,
    unawaited: readonly Member[] = [],
  ): Promise<StepFacts["backMs"]> {
    const { spec, stop, network } = this.#options;
    const { members } = network;
    const isSettled = (member: Member): boolean =>
      this.#watcher.isBackSince(member, sinceMs) ||
      (this.#byzantineMembers.includes(member) && this.#watcher.isEjected(member));
    const backMs: Record<string, number | undefined> = {};
    for (const { name } of members) backMs[name] = undefined;
    const isAway = ({ name }: { readonly name: string }): boolean => backMs[name] === undefined;
    let watched = members;
    while (
      watched.some((member) => isAway(member) && !unawaited.includes(member)) &&
      !stop.aborted
    ) {
      const passedMs = this.#watcher.nowMs() - sinceMs;
      for (const member of watched.filter(isAway))
        if (isSettled(member)) backMs[member.name] = passedMs;
      const lateMs = passedMs - spec.recovery.within;
      if (lateMs > WITNESSED_WITHIN_MS) break;
      if (lateMs > 0) watched = watched.filter((member) => this.#watcher.isReady(member));
      await this.#sleep(POLL_MS);
    }
    return backMs;
  }

  /** A restarted member signs before it has reconnected to every peer. A missing link would add to the next fault. */
  async #untilLinked(members: readonly Member[]): Promise<void> {
    const { stop, say } = this.#options;
    const endMs = this.#watcher.nowMs() + LINKED_WITHIN_MS;
    const lacking = () => members.filter((member) => this.#watcher.lacksLink(member));
    if (lacking().length > 0) say("waiting until the members have all their links again");
    while (lacking().length > 0 && !stop.aborted) {
      if (this.#watcher.nowMs() >= endMs) {
        const names = lacking().map(({ name }) => name);
        return say(`going on, although a link to a validator is missing at ${names.join(", ")}`);
      }
      await this.#sleep(POLL_MS);
    }
  }

  /**
   * Polls, because cut links need time to reconnect and evidence needs time to reach a block.
   * @param isLast a failed upgrade has ended the run, so one reading must do.
   */
  async #proofs(
    hits: readonly Hit[],
    { before, during }: Readonly<Record<"before" | "during", readonly Reading[]>>,
    isLast: boolean,
  ): Promise<readonly Injection[]> {
    const { spec, stop, network } = this.#options;
    const sinceMs = this.#watcher.nowMs();
    for (;;) {
      const after = await this.#measure(hits);
      const injections = hits.map((hit, position) =>
        injectionOf(
          hit,
          {
            before: readingAt(before, position),
            during: readingAt(during, position),
            after: readingAt(after, position),
          },
          predict(hits, network.members),
        ),
      );
      const isHealed = injections.every((one) => one.isHealed);
      const limitMs = isHealed ? CLEARED_WITHIN_MS : spec.recovery.within;
      const isOver = isLast || stop.aborted || this.#watcher.nowMs() - sinceMs >= limitMs;
      const isProved = injections.every(({ hasBitten, isCleared }) => hasBitten && isCleared);
      if (isOver || (isProved && isHealed)) return injections;
      await this.#sleep(REMEASURE_MS);
    }
  }

  /**
   * On a busy machine a healthy member sometimes misses a request. One that never responds makes the run Inconclusive.
   */
  async #measureBefore(hits: readonly Hit[]): Promise<readonly Reading[]> {
    for (let tries = 1; ; tries++) {
      const readings = await this.#measure(hits);
      const allRespond = hits.every(
        (hit, position) => readings[position]?.answering === hit.members.length,
      );
      if (allRespond || tries === BASELINE_ATTEMPTS) return readings;
      await this.#sleep(REMEASURE_MS);
    }
  }

  #measure(hits: readonly Hit[]): Promise<readonly Reading[]> {
    return Promise.all(hits.map((hit) => this.#measureOne(hit)));
  }

  /** @throws CodedError if a target's admin API fails twice in a row. */
  async #measureOne(hit: Hit): Promise<Reading> {
    const { network } = this.#options;
    try {
      return await network.measure(hit);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      await this.#sleep(REMEASURE_MS);
      return await network.measure(hit);
    }
  }

  #sleep(durationMs: number): Promise<void> {
    return this.#options.clock.sleep(durationMs, this.#options.stop);
  }
}

function readingAt(readings: readonly Reading[], position: number): Reading {
  const reading = readings[position];
  if (reading === undefined) throw new RangeError(`there is no reading ${position}`);
  return reading;
}

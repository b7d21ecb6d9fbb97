// Takes an Upgrade step through its stages, under the step's faults (docs/design/experiments.md#upgrades). The step ends
// at the first sign of a bad build, so that its verdict does not wait for the step's time limit.

import { formatDuration } from "@timecoin/runtime/pure/duration";
import type { ChangeContext } from "./change-run.ts";
import type { ChangeProgress, RunningChange } from "./chaos-network.ts";
import type { Member } from "./plan/member.ts";
import { downBy } from "./plan/prediction.ts";
import type { StageName, UpgradeFailure } from "./plan/upgrade.ts";
import type { ChangeFacts, Stage } from "./verdict/observations.ts";

const POLL_MS = 250;

export interface UpgradeContext extends ChangeContext {
  /** The least length of the stage old, and the length of the stage new. */
  readonly observeMs: number;
  /** The longest time that a member with the new build may go without signing. */
  readonly withinMs: number;
  readonly onStage: (name: StageName) => void;
}

export interface UpgradeOutcome {
  readonly change: ChangeFacts;
  readonly stages: readonly Stage[];
}

export class UpgradeRun {
  readonly #context: UpgradeContext;
  readonly #endMs: number;
  readonly #earlierCrashes: number;
  /** The stages that have ended. */
  readonly #stages: Stage[] = [];
  #stage: Omit<Stage, "endedAtMs">;
  /** By member with the new build: when it started, or was last seen to sign. */
  readonly #aliveAtMs = new Map<Member, number>();
  #running: RunningChange | undefined;
  #progress: ChangeProgress;
  #progressAtMs = 0;

  constructor(context: UpgradeContext) {
    const { network, watcher, forMs, hits } = context;
    this.#context = context;
    this.#stage = { name: "old", startedAtMs: watcher.nowMs() };
    this.#endMs = watcher.nowMs() + forMs;
    this.#earlierCrashes = network.crashes().length;
    this.#progress = { made: 0, wanted: network.members.length - downBy(hits).length };
  }

  /** The builds after the upgrade are left to the caller, because a killed member starts only after the step. */
  async run(): Promise<UpgradeOutcome> {
    const { network, watcher, onStage } = this.#context;
    onStage("old");
    const { target = "", members: before = [] } = (await network.builds?.()) ?? {};
    let failure: UpgradeFailure | undefined;
    try {
      failure = (await this.#observe()) ?? (await this.#mix()) ?? (await this.#observe());
    } finally {
      this.#running?.end(failure !== undefined);
    }
    const { made, wanted } = this.#progress;
    const upgrade = { target, before, after: [], failure };
    return {
      change: { change: "Upgrade", made, wanted, isFinished: failure === undefined, upgrade },
      stages: [...this.#stages, { ...this.#stage, endedAtMs: watcher.nowMs() }],
    };
  }

  #observe(): Promise<UpgradeFailure | undefined> {
    const { watcher, observeMs } = this.#context;
    const endMs = this.#stage.startedAtMs + observeMs;
    return this.#until(() => watcher.nowMs() >= endMs, Number.POSITIVE_INFINITY);
  }

  async #mix(): Promise<UpgradeFailure | undefined> {
    const { network, watcher, hits, observeMs } = this.#context;
    this.#progressAtMs = watcher.nowMs();
    this.#running = await network.beginChange("Upgrade", hits);
    const isOver = (): boolean => {
      const { made, wanted, rollout } = this.#progress;
      return made === wanted && rollout?.isDone === true && this.#isSettled();
    };
    const failure = await this.#until(isOver, this.#endMs - observeMs);
    if (failure === undefined) this.#enter("new", watcher.nowMs());
    return failure;
  }

  async #until(isOver: () => boolean, limitMs: number): Promise<UpgradeFailure | undefined> {
    const { watcher, clock, stop } = this.#context;
    for (;;) {
      await this.#advance();
      const failure = this.#failure();
      if (failure !== undefined) return failure;
      if (stop.aborted) return { blame: "Time", cause: "the run was stopped" };
      if (isOver()) return undefined;
      if (watcher.nowMs() >= limitMs) return { blame: "Time", cause: this.#lateText() };
      await clock.sleep(POLL_MS, stop);
    }
  }

  async #advance(): Promise<void> {
    const { watcher, stop } = this.#context;
    if (this.#running === undefined || stop.aborted) return;
    // A host may stop a member within the call.
    const atMs = watcher.nowMs();
    const leftMs = Math.max(0, Math.ceil(this.#endMs - atMs));
    const next = await this.#running.advance(this.#isSettled(), leftMs);
    if (next.made !== this.#progress.made) this.#progressAtMs = watcher.nowMs();
    if (next.rollout?.hasBegun === true && this.#stage.name === "old") this.#enter("mixed", atMs);
    this.#progress = next;
  }

  #enter(name: StageName, atMs: number): void {
    this.#stages.push({ ...this.#stage, endedAtMs: atMs });
    this.#stage = { name, startedAtMs: atMs };
    this.#context.onStage(name);
  }

  #isSettled(): boolean {
    const { network, watcher, hits } = this.#context;
    const down = downBy(hits);
    return network.members.every(
      (member) => down.includes(member) || watcher.isBackSince(member, this.#progressAtMs),
    );
  }

  #failure(): UpgradeFailure | undefined {
    const crash = this.#context.network.crashes()[this.#earlierCrashes];
    if (crash !== undefined) return { blame: "Build", cause: crash };
    return this.#progress.rollout?.failure ?? this.#silence();
  }

  #silence(): UpgradeFailure | undefined {
    const { network, watcher, withinMs } = this.#context;
    const nowMs = watcher.nowMs();
    const started = this.#progress.rollout?.started ?? [];
    for (const member of network.members.filter(({ name }) => started.includes(name))) {
      const sinceMs = this.#aliveAtMs.get(member);
      if (sinceMs === undefined || watcher.isBackSince(member, sinceMs))
        this.#aliveAtMs.set(member, nowMs);
      else if (nowMs - sinceMs > withinMs) {
        const duty = member.power === 0 ? "followed the chain" : "signed";
        const cause = `${member.name} has not ${duty} for ${formatDuration(withinMs)} with the new build`;
        return { blame: "Build", cause };
      }
    }
    return undefined;
  }

  #lateText(): string {
    const { made, wanted, rollout } = this.#progress;
    const detail = rollout?.detail === undefined ? "" : ` (${rollout.detail})`;
    return `the step ran out of time at ${made} of ${wanted} members${detail}`;
  }
}

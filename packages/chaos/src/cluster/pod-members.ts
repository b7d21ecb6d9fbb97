// Network members as pods. The runner has no access to the Kubernetes API: it lists the members that must be down and
// the change to make, the operator acts, and its later requests show the result
// (docs/design/experiments.md#in-a-cluster).

import { CodedError } from "@timecoin/protocol/types/errors";
import type { RunClock, UpgradeProgress } from "../chaos-network.ts";
import { CRASH_MS, type HostedChange, type MemberHost } from "../live/member-host.ts";
import { type Change, restartsMembers } from "../plan/changes.ts";
import type { Absence } from "../plan/experiment.ts";
import type { Member } from "../plan/member.ts";
import type { Changes, HeldDown, RunnerRequest } from "../plan/runner-protocol.ts";

const NEVER = new AbortController().signal;
const POLL_MS = 100;
/** Time allowed for the cluster to remove or create a pod. */
const POD_MS = 90_000;
/** Upper bound on how long a node stays frozen. SIGKILL arrives much earlier. */
const FREEZE_MS = 60_000;
/** A paused node cannot be woken from outside. It resumes this long after its step, which leaves time to measure it. */
const PAUSE_MARGIN_MS = 3_000;

export interface PodMembersOptions {
  readonly names: readonly string[];
  /** Freezes a node for `forMs`. */
  readonly freeze: (name: string, forMs: number) => Promise<void>;
  readonly clock: RunClock;
  /** Aborted here if the cluster interferes with the experiment. */
  readonly stop: AbortController;
}

export class PodMembers implements MemberHost {
  readonly crashes: string[] = [];
  guests: readonly Member[] = [];
  /** Undefined before the first change. */
  changes: Changes | undefined;
  /** The image of the experiment's Upgrade. */
  target: string | undefined;
  readonly #options: PodMembersOptions;
  readonly #down = new Map<string, HeldDown[number]["action"]>();
  /** Members that are expected to crash and have not yet. */
  readonly #crashing = new Set<string>();
  /** While members are restarted: those whose pod has been removed. The operator removes each pod once. */
  #rolled: Set<string> | undefined;
  #upgrade: RunnerRequest["upgrade"];
  #pods: RunnerRequest["pods"] | undefined;
  /** Undefined until the operator's first request. */
  #withoutReplica: RunnerRequest["withoutReplica"];

  constructor(options: PodMembersOptions) {
    this.#options = options;
  }

  get down(): HeldDown {
    return Array.from(this.#down, ([member, action]) => ({ member, action }));
  }

  addressOf(name: string): string | undefined {
    return this.#pods?.[name]?.address;
  }

  imageOf(name: string): string | undefined {
    return this.#pods?.[name]?.image;
  }

  /** The operator may have pinned the image to a digest. */
  buildOf(name: string) {
    const { image, imageID } = this.#pods?.[name] ?? {};
    const isTarget = image !== undefined && [image, image.split("@")[0]].includes(this.target);
    return { image, imageID: imageID || undefined, isTarget };
  }

  /** Records the pods that the operator reports. Restarts before the first report are ignored. */
  observe({ pods, withoutReplica, validators = [], upgrade }: Omit<RunnerRequest, "order">): void {
    const known = this.#pods ?? pods;
    this.#pods = pods;
    this.#withoutReplica = withoutReplica;
    this.#upgrade = upgrade;
    const open = this.changes?.open;
    if (open === "Join" || open === "Leave") this.#observeGuests(validators);
    const guests = open === "Leave" ? [] : this.guests.map(({ name }) => name);
    for (const name of [...this.#options.names, ...guests].filter((one) => !this.#down.has(one))) {
      const [before, now] = [known[name], pods[name]];
      if (before !== undefined && before.uid !== now?.uid) {
        if (this.#rolled?.has(name) === false) this.#rolled.add(name);
        else this.#options.stop.abort(`the pod of ${name} was deleted, and not by this experiment`);
      } else if (now !== undefined && now.ends > (before?.ends ?? 0)) {
        // Hold it down, or the kubelet would restart it immediately.
        if (this.#crashing.delete(name)) this.#down.set(name, "PodDelete");
        else this.crashes.push(`${name} ${now.lastEnd}`);
      }
    }
  }

  /** A validator that has left remains a guest until its pod is gone. */
  #observeGuests(validators: NonNullable<RunnerRequest["validators"]>): void {
    const kept = this.guests.filter(
      ({ name }) => this.#pods?.[name] !== undefined || validators.some((one) => one.name === name),
    );
    const known = [...this.#options.names, ...kept.map(({ name }) => name)];
    const added = validators.filter(({ name }) => !known.includes(name));
    this.guests = [...kept, ...added.map((one): Member => ({ ...one, power: 1, isGuest: true }))];
  }

  async beginChange(open: Change): Promise<HostedChange> {
    // Wait first, so that the operator never counts on a member that is about to be removed.
    for (const name of this.#down.keys()) await this.#untilPod(name, "removed");
    const { rollouts = 0, guests = 0 } = this.changes ?? {};
    const requested = {
      rollouts: rollouts + Number(open === "Rollout"),
      guests: guests + Number(open === "Join") - Number(open === "Leave"),
    };
    this.changes = { ...requested, open };
    this.#rolled = restartsMembers(open) ? new Set() : undefined;
    const before = Object.entries(this.#pods ?? {});
    const restarted = (): readonly string[] =>
      before
        .filter(([name, { uid }]) => (this.#pods?.[name]?.uid ?? uid) !== uid)
        .map(([name]) => name);
    const upgrade = (): UpgradeProgress => ({
      hasBegun: false,
      isDone: false,
      ...this.#upgrade,
      started: restarted().filter((name) => this.addressOf(name) !== undefined),
    });
    const end = (hasFailed = false): void => {
      this.changes = requested;
      // The operator may be about to stop the next member when an upgrade fails.
      if (!hasFailed) this.#rolled = undefined;
    };
    return { restarted, end, ...(open === "Upgrade" && { upgrade }) };
  }

  async takeAway(name: string, action: Absence, forMs: number): Promise<void> {
    const { freeze } = this.#options;
    if (action === "Pause") return await freeze(name, forMs + PAUSE_MARGIN_MS);
    if (action === "Crash") return await this.#untilCrashed(name);
    if (action === "Kill") await freeze(name, FREEZE_MS);
    this.#down.set(name, action);
    if (action === "PodDelete") await this.#untilPod(name, "removed");
  }

  async bringBack(name: string): Promise<void> {
    if (!this.#down.has(name)) return;
    // Wait even if the run was stopped: a frozen process must not be left behind.
    await this.#untilPod(name, "removed");
    this.#down.delete(name);
    await this.#untilPod(name, "made");
  }

  async #untilCrashed(name: string): Promise<void> {
    const { clock } = this.#options;
    const endMs = clock.nowMs() + CRASH_MS;
    this.#crashing.add(name);
    while (this.#crashing.has(name) && clock.nowMs() < endMs) await clock.sleep(POLL_MS, NEVER);
    if (!this.#crashing.delete(name)) await this.#untilPod(name, "removed");
  }

  /**
   * The operator evicts a pod before it removes the replica. Rarely, Kubernetes creates a new pod in between, which is
   * then deleted too.
   */
  #hasPodBeen(name: string, wanted: "removed" | "made"): boolean {
    if (this.#pods?.[name] !== undefined) return wanted === "made";
    return wanted === "removed" && (this.#withoutReplica?.includes(name) ?? true);
  }

  /** A cluster that does not act is not a failure of the network, so a timeout stops the run. */
  async #untilPod(name: string, wanted: "removed" | "made"): Promise<void> {
    const { clock, stop } = this.#options;
    const endMs = clock.nowMs() + POD_MS;
    while (!this.#hasPodBeen(name, wanted)) {
      if (clock.nowMs() > endMs) {
        const reason = `the pod of ${name} was not ${wanted} within ${POD_MS / 1_000} s`;
        stop.abort(reason);
        throw new CodedError("CHAOS_FAULT", reason);
      }
      await clock.sleep(POLL_MS, NEVER);
    }
  }
}

// The members of a network as pods. The runner cannot touch a pod: it lists who must be down and what must change,
// the operator does it, and the operator's next requests show whether it has happened (docs/adr/0041).

import { CodedError } from "../../types/errors.ts";
import type { RunClock } from "../chaos-network.ts";
import { CRASH_MS, type HostedChange, type MemberHost } from "../live/member-host.ts";
import type { Change } from "../plan/changes.ts";
import type { Absence } from "../plan/experiment.ts";
import type { Member } from "../plan/member.ts";
import type { Changes, HeldDown, RunnerRequest } from "../plan/runner-protocol.ts";

const NEVER = new AbortController().signal;
const LOOK_MS = 100;
/** For the cluster to remove or make a pod. */
const POD_MS = 90_000;
/** The longest that a node stands still. SIGKILL comes long before. */
const FREEZE_MS = 60_000;
/** A paused node cannot be woken. It wakes so long after its step, which leaves time to measure it. */
const PAUSE_MARGIN_MS = 3_000;

export interface PodMembersOptions {
  readonly names: readonly string[];
  /** Makes a node stand still for so long. */
  readonly freeze: (name: string, forMs: number) => Promise<void>;
  readonly clock: RunClock;
  /** Stops the run. It is aborted here where the cluster spoils the experiment. */
  readonly stop: AbortController;
}

export class PodMembers implements MemberHost {
  readonly crashes: string[] = [];
  guests: readonly Member[] = [];
  /** Undefined before the first one. */
  changes: Changes | undefined;
  readonly #options: PodMembersOptions;
  readonly #down = new Map<string, HeldDown[number]["action"]>();
  /** Told to crash, and not yet seen to. */
  readonly #crashing = new Set<string>();
  /** Whose pod the open rollout has removed. It does so once for each. */
  readonly #rolled = new Set<string>();
  #pods: RunnerRequest["pods"] | undefined;
  /** Undefined where an older operator does not tell. */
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

  /** Takes the pods as the operator sees them now. What happened before the first look does not count. */
  see({ pods, withoutReplica, validators = [] }: Omit<RunnerRequest, "order">): void {
    const known = this.#pods ?? pods;
    this.#pods = pods;
    this.#withoutReplica = withoutReplica;
    const open = this.changes?.open;
    if (open === "Join" || open === "Leave") this.#seeGuests(validators);
    const guests = open === "Leave" ? [] : this.guests.map(({ name }) => name);
    for (const name of [...this.#options.names, ...guests].filter((one) => !this.#down.has(one))) {
      const [before, now] = [known[name], pods[name]];
      if (before !== undefined && before.uid !== now?.uid) {
        if (open === "Rollout" && !this.#rolled.has(name)) this.#rolled.add(name);
        else this.#options.stop.abort(`the pod of ${name} was deleted, and not by this experiment`);
      } else if (now !== undefined && now.ends > (before?.ends ?? 0)) {
        // The kubelet would start it again at once.
        if (this.#crashing.delete(name)) this.#down.set(name, "PodDelete");
        else this.crashes.push(`${name} ${now.lastEnd}`);
      }
    }
  }

  /** A guest stays one until its pod is gone, too. */
  #seeGuests(validators: NonNullable<RunnerRequest["validators"]>): void {
    const kept = this.guests.filter(
      ({ name }) => this.#pods?.[name] !== undefined || validators.some((one) => one.name === name),
    );
    const known = [...this.#options.names, ...kept.map(({ name }) => name)];
    const added = validators.filter(({ name }) => !known.includes(name));
    this.guests = [...kept, ...added.map((one): Member => ({ ...one, power: 1, isGuest: true }))];
  }

  async beginChange(open: Change): Promise<HostedChange> {
    // The operator must never count on a member that is about to go.
    for (const name of this.#down.keys()) await this.#untilPod(name, "removed");
    const { rollouts = 0, guests = 0 } = this.changes ?? {};
    const asked = {
      rollouts: rollouts + Number(open === "Rollout"),
      guests: guests + Number(open === "Join") - Number(open === "Leave"),
    };
    this.changes = { ...asked, open };
    this.#rolled.clear();
    const before = Object.entries(this.#pods ?? {});
    return {
      restarted: () =>
        before
          .filter(([name, { uid }]) => (this.#pods?.[name]?.uid ?? uid) !== uid)
          .map(([name]) => name),
      end: () => {
        this.changes = asked;
      },
    };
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
    // Also where the run is stopped: a frozen process must not be left behind.
    await this.#untilPod(name, "removed");
    this.#down.delete(name);
    await this.#untilPod(name, "made");
  }

  async #untilCrashed(name: string): Promise<void> {
    const { clock } = this.#options;
    const endMs = clock.nowMs() + CRASH_MS;
    this.#crashing.add(name);
    while (this.#crashing.has(name) && clock.nowMs() < endMs) await clock.sleep(LOOK_MS, NEVER);
    if (!this.#crashing.delete(name)) await this.#untilPod(name, "removed");
  }

  /** The operator evicts a pod before it takes the replica away. In between, rarely, Kubernetes can make a new pod, which is deleted again. */
  #hasPodBeen(name: string, wanted: "removed" | "made"): boolean {
    if (this.#pods?.[name] !== undefined) return wanted === "made";
    return wanted === "removed" && (this.#withoutReplica?.includes(name) ?? true);
  }

  /** A cluster that does not act is no failure of the network, so it stops the run. */
  async #untilPod(name: string, wanted: "removed" | "made"): Promise<void> {
    const { clock, stop } = this.#options;
    const endMs = clock.nowMs() + POD_MS;
    while (!this.#hasPodBeen(name, wanted)) {
      if (clock.nowMs() > endMs) {
        const reason = `the pod of ${name} was not ${wanted} within ${POD_MS / 1_000} s`;
        stop.abort(reason);
        throw new CodedError("CHAOS_FAULT", reason);
      }
      await clock.sleep(LOOK_MS, NEVER);
    }
  }
}

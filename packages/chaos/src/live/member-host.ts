// The host of a network's members: local processes or pods. It does what a node cannot do to itself, such as
// restarting.

import type { UpgradeProgress } from "../chaos-network.ts";
import type { Change } from "../plan/changes.ts";
import type { Absence } from "../plan/experiment.ts";
import type { Member } from "../plan/member.ts";
import type { Hit } from "../plan/prediction.ts";
import type { MemberBuild } from "../verdict/observations.ts";

/** If the runner dies, a fault expires this long after its step would have ended. */
export const TTL_MARGIN_MS = 30_000;

/**
 * A node with a full disk exits at its next write. If it has not exited by then, the proof reports that the fault had
 * no effect.
 */
export const CRASH_MS = 20_000;

/** A rollout, upgrade, join or leave carried out by the host. */
export interface HostedChange {
  /** The members that have restarted since the change began. */
  restarted(): readonly string[];
  /** Restarts the next member; called once all members sign. Absent if the host decides that itself. */
  goOn?(): Promise<void>;
  /** Only for an Upgrade. */
  upgrade?(): UpgradeProgress;
  end(hasFailed?: boolean): void;
}

export interface MemberHost {
  /** Validators that the experiment added, until they are removed. Each keeps its object identity. */
  readonly guests: readonly Member[];
  /** Members that exited without a fault causing it, and how they exited. */
  readonly crashes: readonly string[];
  /** Resolves once the member has stopped participating. `forMs` is the length of the step. */
  takeAway(name: string, action: Absence, forMs: number): Promise<void>;
  /** Resolves once the member is free to rejoin. Safe to call for a member that was not taken away. */
  bringBack(name: string): Promise<void>;
  /** Members that were taken away stay down during the change. */
  beginChange(change: Change): Promise<HostedChange>;
  /** The name of the build of an Upgrade. */
  readonly target?: string | undefined;
  /** The build from which the host has started a member that reports this version. */
  buildOf?(name: string, version: string | undefined): Omit<MemberBuild, "member" | "version">;
}

/** Injects the faults that set `via`. Each call resolves once the external tool reports completion. */
export interface OutsideFaults {
  begin(hit: Hit): Promise<void>;
  /** Safe to call for a fault that was never injected. */
  end(hit: Hit): Promise<void>;
}

/** A member's current URL. A pod gets a new address at each start, and has none in between. */
export type UrlOf = (name: string, port: "rpc" | "ops" | "admin") => string | undefined;

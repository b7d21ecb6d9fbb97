// What the admin API can read and change in a running node. The daemon implements it.

import type { Bans } from "@timecoin/protocol/types/bans";
import type { Result } from "@timecoin/protocol/types/errors";
import type { LevelControl } from "@timecoin/runtime/level-control";

export interface AdminPeer {
  readonly id: string;
  readonly address: string;
  /** The IP address that address bans apply to. */
  readonly linkIp?: string | undefined;
  readonly role: "validator" | "full";
  readonly inbound: boolean;
  readonly connectedAtMs: number;
}

/** The result of a configuration reload, as dotted key paths. */
export interface Reloaded {
  readonly applied: readonly string[];
  /** Changed keys that take effect at the next start. */
  readonly needRestart: readonly string[];
}

export interface AdminControls {
  readonly bans: Bans;
  readonly levels: LevelControl;
  peers(): readonly AdminPeer[];
  /** Dials "nodeId@host:port" as if a peer had advertised it. */
  addPeer(address: string): Result<string>;
  /** Closes the link; false if there is none. The peer may reconnect unless it is banned. */
  dropPeer(id: string): boolean;
  isDraining(): boolean;
  /** A draining node reports not ready, but keeps serving and signing. */
  setDraining(isDraining: boolean): void;
  /** Reloads the configuration and applies the keys that can change at runtime. */
  reload(): Result<Reloaded>;
}

/**
 * The members' ports: the daemon's defaults for its profile, so that configuration, pods, Services, policies and the
 * operator's probes always agree.
 */
import { DEFAULT_PORTS } from "@timecoin/runtime/daemon/config";
import type { Profile } from "../api/network-spec.ts";

export interface Ports {
  readonly p2p: number;
  readonly rpc: number;
  readonly ops: number;
}

/** Excludes the admin port, which members open only with fault injection. */
export function portsOf(profile: Profile): Ports {
  const { p2p, rpc, ops } = DEFAULT_PORTS[profile];
  return { p2p, rpc, ops };
}

export const adminPortOf = (profile: Profile): number => DEFAULT_PORTS[profile].admin;

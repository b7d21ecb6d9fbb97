// The address ranges exempt from per-address limits and bans. In a Kubernetes pod the node adds the
// platform-specific ones, so that one configuration fits every cluster.

import { parseIp, rangeOf, SIDECAR_ADDRESSES } from "@timecoin/protocol/types/ip-range";

/** Not routed on the internet. Some clusters take their pod addresses from it. */
const RESERVED_RANGE = "240.0.0.0/4";
/** The prefix length of an IPv6 site. A cluster's pods usually share one. */
const SITE_BITS = 48;

export interface HostFacts {
  readonly isPod: boolean;
  /** The addresses of all network interfaces. */
  readonly addresses: readonly string[];
}

/** Adds nothing if no range is configured. */
export function clusterRangesOf(configured: readonly string[], host: HostFacts): readonly string[] {
  if (configured.length === 0 || !host.isPod) return configured;
  const sites = host.addresses
    .map((address) => parseIp(address) ?? [])
    .filter(isGlobalIpv6)
    .map((bytes) => rangeOf(bytes, SITE_BITS).text);
  return [...configured, RESERVED_RANGE, ...SIDECAR_ADDRESSES, ...sites];
}

/** In 2000::/3. */
const isGlobalIpv6 = (bytes: readonly number[]): boolean =>
  bytes.length === 16 && (bytes[0] ?? 0) >> 5 === 1;

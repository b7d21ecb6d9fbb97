// Defines address, network and group for limits and buckets. Inside the configured cluster ranges,
// each address is its own network and group: one operator's nodes share a network there, and a
// per-network limit would cut off its own members.

import {
  type IpRange,
  isInRange,
  parseIp,
  parseIpRange,
  rangeOf,
} from "@timecoin/protocol/types/ip-range";

/** Prefix lengths for IPv4 and IPv6. A single host usually controls a whole /64. */
const ADDRESS_BITS = [32, 64] as const;
const NETWORK_BITS = [24, 48] as const;
const GROUP_BITS = [16, 32] as const;

/** A peer's address, with the ranges that it counts towards. */
export interface IpGroups {
  /** Empty if there is no valid address, as for a closed socket. */
  readonly bytes: readonly number[];
  readonly address: string;
  /** /24, or /48 of IPv6. */
  readonly network: string;
  /** /16, or /32 of IPv6: about what one provider has. */
  readonly group: string;
  /** Within the cluster's own ranges: no limits and no bans by address. */
  readonly isCluster: boolean;
}

export type IpGrouping = (address: string | undefined) => IpGroups;

/** @param clusterRanges ranges that parseIpRange accepts; others are ignored. */
export function ipGrouping(clusterRanges: readonly string[] = []): IpGrouping {
  const ranges = clusterRanges.map(parseIpRange).filter((range) => range !== undefined);
  return (address) => groupsOf(parseIp(address ?? "") ?? [], ranges);
}

function groupsOf(bytes: readonly number[], clusterRanges: readonly IpRange[]): IpGroups {
  if (bytes.length === 0) {
    return { bytes, address: "", network: "", group: "", isCluster: false };
  }
  const width = bytes.length === 4 ? 0 : 1;
  const within = (bits: readonly [number, number]): string => rangeOf(bytes, bits[width]).text;
  const isCluster = clusterRanges.some((range) => isInRange(bytes, range));
  const address = isCluster ? rangeOf(bytes, bytes.length * 8).text : within(ADDRESS_BITS);
  if (isCluster) return { bytes, address, network: address, group: address, isCluster };
  return { bytes, address, network: within(NETWORK_BITS), group: within(GROUP_BITS), isCluster };
}

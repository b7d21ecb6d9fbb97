// What a host may be in the addresses that parties exchange. A party's entry, the operator and the node's peers file
// all ask here, so that none refuses what another has accepted.

import { parseIp } from "./ip-range.ts";

export const NO_PEER_HOST = "is neither a DNS name nor an IP address";

const MAX_HOST_LENGTH = 253;
const LABEL = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
const BRACKETED = /^\[[0-9a-f]*:[0-9a-f:]*\]$/;

/** A DNS name in lower case, an IPv4 address, or an IPv6 address of hex groups in brackets. */
export function isPeerHost(host: string): boolean {
  if (BRACKETED.test(host)) return parseIp(host.slice(1, -1)) !== undefined;
  if (/^[0-9.]+$/.test(host)) return parseIp(host) !== undefined;
  const labels = host.replace(/\.$/, "").split(".");
  return host.length <= MAX_HOST_LENGTH && labels.every((label) => LABEL.test(label));
}

/** The HOST of NODEID@HOST:PORT. */
export const hostIn = (peer: string): string =>
  peer.slice(peer.indexOf("@") + 1, peer.lastIndexOf(":"));

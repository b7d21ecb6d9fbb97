// The IPv4 connections that a member has opened, from the kernel's table of its pod. So they show the addresses that
// the node has really dialed, before a Service translates them.

import type { KubeAccess } from "./kube-access.ts";

/** Local port, remote address, remote port and state, all in hex. */
const SOCKET = /^ *\d+: \w{8}:(\w{4}) (\w{8}):(\w{4}) (\w\w) /gm;
const ESTABLISHED = "01";
/** A node listens below this port, and the kernel dials from the ports above. */
const FIRST_EPHEMERAL_PORT = 32_768;

export interface Dialed {
  /** HOST:PORT */
  readonly address: string;
  /** False while it connects, and for a while after it has closed. */
  readonly isOpen: boolean;
}

export async function dialedBy(kube: KubeAccess, pod: string): Promise<readonly Dialed[]> {
  const { stdout } = await kube.run(["exec", pod, "--", "cat", "/proc/net/tcp"]);
  return [...stdout.matchAll(SOCKET)]
    .filter(([, local = ""]) => Number.parseInt(local, 16) >= FIRST_EPHEMERAL_PORT)
    .map(([, , host = "", port = "", state]) => ({
      // The table has addresses in little-endian order on amd64 and arm64.
      address: `${Buffer.from(host, "hex").toReversed().join(".")}:${Number.parseInt(port, 16)}`,
      isOpen: state === ESTABLISHED,
    }));
}

// The IPv4 connections that a member has opened, from the kernel's table of its pod. So they show the addresses that
// the node has really dialed, before a Service translates them.

import type { KubeAccess } from "../../../tools/network/kube-access.ts";

/** Local port, remote address and remote port in hex, of a socket in the state 01. */
const ESTABLISHED = /^ *\d+: \w{8}:(\w{4}) (\w{8}):(\w{4}) 01 /gm;
/** A node listens below this port, and the kernel dials from the ports above. */
const FIRST_EPHEMERAL_PORT = 32_768;

/** HOST:PORT of each open connection. */
export async function dialedBy(kube: KubeAccess, pod: string): Promise<readonly string[]> {
  const { stdout } = await kube.run(["exec", pod, "--", "cat", "/proc/net/tcp"]);
  return [...stdout.matchAll(ESTABLISHED)]
    .filter(([, local = ""]) => Number.parseInt(local, 16) >= FIRST_EPHEMERAL_PORT)
    .map(([, , host = "", port = ""]) => {
      // The table has addresses in little-endian order on amd64 and arm64.
      const octets = Buffer.from(host, "hex").toReversed();
      return `${octets.join(".")}:${Number.parseInt(port, 16)}`;
    });
}

// An untrusted peer with a fresh key and a loopback address of its choice. It uses the node's own dialler, so the
// handshake is the real one.

import { randomBytes } from "node:crypto";
import { lookup } from "node:dns";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { systemClock } from "@timecoin/node/adapters/system-clock";
import { dialPeer } from "@timecoin/node/adapters/ws-transport/handshake/dial";
import { PROTOCOL_VERSION } from "@timecoin/node/adapters/ws-transport/handshake/hello";
import {
  type NodeIdentity,
  openNodeIdentity,
} from "@timecoin/node/adapters/ws-transport/handshake/node-identity";
import { ipGrouping } from "@timecoin/node/adapters/ws-transport/ip-groups";
import type { Channel } from "@timecoin/node/adapters/ws-transport/links/link";
import { parsePeerAddress } from "@timecoin/runtime/peer-address";

/** The node that is attacked. */
export interface Target {
  readonly nodeId: string;
  readonly host: string;
  readonly port: number;
  readonly chainId: string;
  readonly genesisHash: Uint8Array;
}

/** An established link. */
export type AttackerLink = Pick<Channel, "ws" | "socket">;

const HANDSHAKE_MS = 15_000;
const KEY_BYTES = 32;
const SESSION_BYTES = 16;

export const newIdentity = (): NodeIdentity => openNodeIdentity(randomBytes(KEY_BYTES));

/** TCP alone; undefined if it is refused. */
export async function halfOpen(target: Target, localAddress: string): Promise<Socket | undefined> {
  const { host, port } = target;
  const socket = connect({ host, port, localAddress });
  socket.on("error", () => socket.destroy());
  await Promise.race([once(socket, "connect"), once(socket, "close")]).catch(() => undefined);
  return socket.destroyed ? undefined : socket;
}

/** A link whose hellos are exchanged; undefined if the node does not take it. */
export function link(
  identity: NodeIdentity,
  target: Target,
  localAddress: string,
): Promise<AttackerLink | undefined> {
  const address = parsePeerAddress(`${target.nodeId}@${target.host}:${target.port}`);
  if (!address.ok) throw new Error(address.reason);
  const context = {
    identity,
    clock: systemClock,
    timeoutMs: HANDSHAKE_MS,
    lookup,
    groupsOf: ipGrouping(),
    localAddress,
    trying: () => undefined,
    hello: {
      protocolVersion: PROTOCOL_VERSION,
      chainId: target.chainId,
      genesisHash: target.genesisHash,
      role: "full",
      dialler: true,
      session: randomBytes(SESSION_BYTES),
      listenAddress: "",
    } as const,
  };
  return new Promise((resolve) => {
    dialPeer(address.value, context, (outcome) => resolve(outcome.ok ? outcome.value : undefined));
  });
}

// Attacks on a node's links, and the table of all attacks. Each runs until it is killed, and takes new keys and
// addresses whenever the node drops the old ones.

import { randomBytes, randomInt } from "node:crypto";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { encodeFrame } from "@timecoin/protocol/codec/frames";
import {
  type Attack,
  anyAddress,
  anyTarget,
  atOnce,
  type Behaviour,
  linked,
  RETRY_MS,
  type Victim,
} from "./linked-attackers.ts";
import { type AttackerLink, halfOpen, link, newIdentity } from "./untrusted-peer.ts";
import { WORK_ATTACKS } from "./work-attacks.ts";

const AT_ONCE = 16;
const HALF_OPEN = 1_000;
const SYBILS = 1_000;
const SYBILS_AT_ONCE = 64;
const BATCH = 200;

/** Sends one of the frames many times, and waits until the system has taken it. */
async function flood({ ws, socket }: AttackerLink, frames: readonly Uint8Array[]): Promise<void> {
  for (let i = 0; i < BATCH; i++) ws.send(frames[i % frames.length] ?? new Uint8Array(1));
  if (!socket.writableNeedDrain) return;
  // A link that is cut off while it waits is dialled again.
  await Promise.race([once(socket, "drain"), sleep(1_000)]).catch(() => undefined);
}

const GET_BLOCKS = [
  encodeFrame({ type: "getBlocks", request: { requestId: 7, fromHeight: 1, count: 64 } }),
];
const PINGS = [encodeFrame({ type: "ping", nonce: 7 })];
const ONE_BYTE = [Uint8Array.of(0x40)];

let invented: readonly Uint8Array[] | undefined;

/** Addresses that no node has. They have the network's own port, so that a node which dials them meets nobody. */
function inventedPeers({ targets }: Victim): readonly Uint8Array[] {
  const address = (): string =>
    `${randomBytes(20).toString("hex")}@127.9.${randomInt(0, 250)}.${randomInt(1, 250)}:${anyTarget(targets).port}`;
  invented ??= Array.from({ length: 50 }, () =>
    encodeFrame({ type: "peers", addresses: Array.from({ length: 64 }, address) }),
  );
  return invented;
}

/** Keeps connections that send nothing. */
async function stayHalfOpen({ targets }: Victim): Promise<never> {
  let open = 0;
  for (;;) {
    const socket = open < HALF_OPEN ? await halfOpen(anyTarget(targets), anyAddress()) : undefined;
    if (socket === undefined) {
      await sleep(RETRY_MS);
      continue;
    }
    open++;
    socket.once("close", () => open--);
    socket.resume();
  }
}

/** A thousand addresses of one network that link with the first target and keep the links. */
async function sybils({ targets: [target] }: Victim): Promise<never> {
  if (target === undefined) throw new RangeError("no target");
  let next = 0;
  return await atOnce(SYBILS_AT_ONCE, async () => {
    for (;;) {
      const number = next++ % SYBILS;
      const address = `127.1.${number >> 2}.${1 + (number & 3)}`;
      if ((await link(newIdentity(), target, address)) === undefined) await sleep(RETRY_MS);
    }
  });
}

const onLinks = (name: string, act: Behaviour["act"]): Attack =>
  linked({ name, atOnce: AT_ONCE, act });

export const SYBIL_ATTACK: Attack = { name: "sybils", run: sybils };

export const ATTACKS: readonly Attack[] = [
  { name: "half-open sockets", run: stayHalfOpen },
  onLinks("one-byte frames", (one) => flood(one, ONE_BYTE)),
  onLinks("never reading", async (one) => {
    one.socket.pause();
    await flood(one, GET_BLOCKS);
    await sleep(200);
  }),
  onLinks("pings", (one) => flood(one, PINGS)),
  onLinks("WebSocket pings", async ({ ws }) => {
    for (let i = 0; i < BATCH; i++) ws.ping();
    await sleep(20);
  }),
  onLinks("invented addresses", (one, victim) => flood(one, inventedPeers(victim))),
  ...WORK_ATTACKS,
];

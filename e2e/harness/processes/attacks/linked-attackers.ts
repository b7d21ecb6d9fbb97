// Attackers that connect from 127.1.0.0/16, which represents one provider's network. An attacker that is disconnected
// returns with a new key and address.

import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { decodeFrame, frameTypeOf, type Message } from "@timecoin/protocol/codec/frames";
import { type AttackerLink, link, newIdentity, type Target } from "./untrusted-peer.ts";

/** What attackers know of the network. */
export interface Victim {
  readonly targets: readonly Target[];
  /** Unspent outputs of genesis: their index, and the public key that owns them. */
  readonly coins: readonly Coin[];
  /** Heights with full blocks. */
  readonly fullBlocks: { readonly from: number; readonly count: number };
}

export interface Coin {
  readonly index: number;
  readonly owner: Uint8Array;
}

export interface Attack {
  readonly name: string;
  /** Never ends by itself. */
  readonly run: (victim: Victim) => Promise<never>;
}

/** What a linked attacker does. */
export interface Behaviour {
  readonly name: string;
  /** Attackers that are linked, or try to be, at one time. */
  readonly atOnce: number;
  /** It is called repeatedly until the link ends. */
  readonly act: (one: AttackerLink, victim: Victim) => Promise<void>;
  /** What it does with the node's requests for transactions; without it, nothing is read. */
  readonly onRequest?: (one: AttackerLink, message: Message) => void;
}

/** Before an attacker that was refused tries again. */
export const RETRY_MS = 50;

export const anyAddress = (): string => `127.1.${randomInt(0, 250)}.${randomInt(1, 250)}`;

export function anyTarget(targets: readonly Target[]): Target {
  const target = targets[randomInt(0, targets.length)];
  if (target === undefined) throw new RangeError("no target");
  return target;
}

export async function atOnce(count: number, one: () => Promise<never>): Promise<never> {
  return await Promise.race(Array.from({ length: count }, one));
}

/** An attack by linked attackers. */
export function linked(behaviour: Behaviour): Attack {
  const { name } = behaviour;
  return {
    name,
    run: (victim) => atOnce(behaviour.atOnce, () => keepAttacking(behaviour, victim)),
  };
}

async function keepAttacking({ act, onRequest }: Behaviour, victim: Victim): Promise<never> {
  for (;;) {
    const attacker = await link(newIdentity(), anyTarget(victim.targets), anyAddress());
    if (attacker === undefined) {
      await sleep(RETRY_MS);
      continue;
    }
    if (onRequest !== undefined)
      attacker.ws.on("message", (data: Buffer) => {
        if (frameTypeOf(data) === "getTxs") onRequest(attacker, decodeFrame(new Uint8Array(data)));
      });
    while (attacker.ws.readyState === attacker.ws.OPEN) {
      await act(attacker, victim);
      await sleep(1);
    }
    attacker.socket.destroy();
  }
}

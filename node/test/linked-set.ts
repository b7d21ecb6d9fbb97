// A validator set and one node's links to it, for tests of a single part of the driver.

import type { HeightContext } from "../src/consensus/api.ts";
import { PeerBook } from "../src/driver/peers/peer-book.ts";

export interface LinkedSetOptions {
  readonly count: number;
  readonly self: number | undefined;
  readonly unlinked?: readonly number[] | undefined;
  /** The round trips of every link, the oldest first. */
  readonly roundTripsMs?: readonly number[] | undefined;
}

/** Validator r leads round r of the height, and has the peer id "vr". */
export function linkedSet(options: LinkedSetOptions): { context: HeightContext; peers: PeerBook } {
  const { count, self, unlinked = [], roundTripsMs = [1] } = options;
  const leaderOrder = Array.from({ length: count }, (_, index) => index);
  const validators = leaderOrder.map((index) => {
    const key = new Uint8Array(32).fill(index + 1);
    return { publicKey: key, nodeKey: key, power: 1 };
  });
  const peers = new PeerBook(validators);
  for (const [index, { nodeKey }] of validators.entries()) {
    if (index === self || unlinked.includes(index)) continue;
    const id = `v${index}`;
    const link = { address: id, outbound: true, connectedAtMs: 0 };
    peers.connected({ id, nodeKey, role: "validator", ...link });
    for (const [nonce, tookMs] of roundTripsMs.entries()) {
      peers.pinged(id, nonce, 0);
      peers.ponged(id, nonce, tookMs);
    }
  }
  return { context: { height: count, validators, leaderOrder, self, parentTimestampMs: 0 }, peers };
}

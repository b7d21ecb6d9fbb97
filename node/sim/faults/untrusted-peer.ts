// Hostile peers that are not validators. They claim false heights, flood nodes with requests or send invalid
// transactions, but can sign nothing that counts. They start with the nodes, and each sends PER_TURN frames to every
// node in each of TURNS turns.

import { encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import type { Transaction } from "@timecoin/protocol/types/chain";
import type { MemoryHub } from "../../test/memory/memory-hub.ts";
import { MemoryTransport } from "../../test/memory/memory-transport.ts";
import type { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { addressesOf, type Chain, payment } from "../world/chain.ts";
import type { Rng } from "../world/rng.ts";

export const UNTRUSTED_PEER_KINDS = ["claimer", "asker", "payer"] as const;
export type UntrustedPeerKind = (typeof UNTRUSTED_PEER_KINDS)[number];

const TURN_MS = 40;
const TURNS = 25;
const PER_TURN = 2;
const FAR = 2 ** 40;

interface UntrustedPeerWorld {
  readonly chain: Chain;
  readonly time: VirtualClock;
  readonly hub: MemoryHub;
  readonly rng: Rng;
}

export class UntrustedPeer {
  readonly #kind: UntrustedPeerKind;
  readonly #world: UntrustedPeerWorld;
  readonly #transport: MemoryTransport;
  #requestId = 0;

  /** @param index distinguishes the untrusted peers of a run. */
  constructor(kind: UntrustedPeerKind, index: number, world: UntrustedPeerWorld) {
    this.#kind = kind;
    this.#world = world;
    const nodeKey = new Uint8Array(32).fill(0xee, 1).fill(index, 0, 1);
    const id = nodeIdOf(nodeKey);
    const { hub, chain } = world;
    const address = `${id}@stranger${index}:1`;
    this.#transport = new MemoryTransport({
      hub,
      id,
      nodeKey,
      role: "full",
      address,
      peers: addressesOf(chain),
    });
  }

  start(): void {
    const nothing = (): void => undefined;
    this.#transport.start({ connected: nothing, disconnected: nothing, frame: nothing });
    this.#turn(TURNS);
  }

  #turn(left: number): void {
    if (left === 0) return;
    for (const { id } of this.#transport.peers()) {
      for (let sent = 0; sent < PER_TURN; sent++) {
        this.#transport.send(id, encodeFrame(this.#message()));
      }
    }
    this.#world.time.startTimer(TURN_MS, () => this.#turn(left - 1));
  }

  #message(): Message {
    const { rng } = this.#world;
    const hash = Uint8Array.from({ length: 32 }, () => rng.int(256));
    switch (this.#kind) {
      case "claimer": {
        const height = rng.pick([FAR, FAR + rng.int(1_000), rng.int(20), 0]);
        return { type: "status", status: { height, baseHeight: 1, blockHash: hash } };
      }
      case "asker": {
        const requestId = this.#requestId++;
        if (rng.chance(0.5)) return { type: "getProposal", height: rng.int(20), blockHash: hash };
        return { type: "getBlocks", request: { requestId, fromHeight: rng.int(5), count: 64 } };
      }
      case "payer":
        if (rng.chance(0.5)) return { type: "txIds", witnessIds: [hash] };
        return { type: "txs", transactions: [this.#badPayment(hash)] };
    }
  }

  /** A payment with a false signature. */
  #badPayment(hash: Uint8Array): Transaction {
    const { chain, rng } = this.#world;
    const { body, witnesses } = payment(chain, { from: rng.int(8), to: 0, outputs: 1 });
    const signature = new Uint8Array([...hash, ...hash]);
    return { body, witnesses: witnesses.map((witness) => ({ ...witness, signature })) };
  }
}

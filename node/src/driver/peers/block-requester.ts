// Sends the driver's requests for decided blocks, and matches responses to them. A response counts once, and only
// from the peer that was asked. Whom to ask, and what to do with the blocks, is up to each purpose.
//
// Bound: each purpose limits its own open requests. One overdue catch-up request is kept for each peer.

import type { BlocksRequest } from "@timecoin/protocol/codec/frames";
import type { Clock } from "../../ports.ts";
import type { Outbound } from "./outbound.ts";

/** Request ids are 32 bits on the wire. */
const REQUEST_IDS = 2 ** 32;

/**
 * - "catchUp": blocks above the head (sync/block-sync.ts).
 * - "repair": a block that the disk has lost (sync/block-repair.ts).
 * - "forkClaim": proof from a peer that claims another block than ours (safety/fork-watch.ts).
 * - "forkWitness": the same height from another peer.
 */
export type BlockPurpose = "catchUp" | "repair" | "forkClaim" | "forkWitness";

export interface BlockRequest extends BlocksRequest {
  readonly purpose: BlockPurpose;
  readonly peerId: string;
  readonly sentAtMs: number;
  readonly timeoutMs: number;
}

export class BlockRequester {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #outbound: Pick<Outbound, "to">;
  #open: BlockRequest[] = [];
  /** By peer: its last overdue catch-up request. Late blocks are still useful. */
  readonly #late = new Map<string, BlockRequest>();
  #lastId = 0;

  constructor(options: { clock: Pick<Clock, "monotonicMs">; outbound: Pick<Outbound, "to"> }) {
    this.#clock = options.clock;
    this.#outbound = options.outbound;
  }

  /** False if the link does not accept the request. */
  send(wanted: Omit<BlockRequest, "requestId" | "sentAtMs">): boolean {
    const { peerId, fromHeight, count } = wanted;
    const requestId = (this.#lastId + 1) % REQUEST_IDS;
    this.#lastId = requestId;
    const sentAtMs = this.#clock.monotonicMs();
    const request = { requestId, fromHeight, count };
    if (!this.#outbound.to(peerId, { type: "getBlocks", request })) return false;
    this.#open.push({ ...wanted, requestId, sentAtMs });
    return true;
  }

  open(purpose: BlockPurpose): readonly BlockRequest[] {
    return this.#open.filter((request) => request.purpose === purpose);
  }

  /** Closes and returns the request that a response belongs to; undefined if there is none. */
  take(peerId: string, requestId: number): BlockRequest | undefined {
    const late = this.#late.get(peerId);
    if (late?.requestId !== requestId)
      return this.#close((open) => open.requestId === requestId && open.peerId === peerId)[0];
    this.#late.delete(peerId);
    return late;
  }

  /** Closes and returns the overdue requests of one purpose. */
  expire(purpose: BlockPurpose): readonly BlockRequest[] {
    const nowMs = this.#clock.monotonicMs();
    const overdue = this.#close(
      (open) => open.purpose === purpose && nowMs - open.sentAtMs >= open.timeoutMs,
    );
    if (purpose === "catchUp")
      for (const request of overdue) this.#late.set(request.peerId, request);
    return overdue;
  }

  /** Closes and returns the peer's open requests. */
  disconnected(peerId: string): readonly BlockRequest[] {
    this.#late.delete(peerId);
    return this.#close((open) => open.peerId === peerId);
  }

  #close(matches: (request: BlockRequest) => boolean): readonly BlockRequest[] {
    const closed = this.#open.filter(matches);
    if (closed.length > 0) this.#open = this.#open.filter((open) => !closed.includes(open));
    return closed;
  }
}

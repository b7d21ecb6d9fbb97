// Follows a download through the manifest and its parts, and verifies each response against the current list. Pure:
// the caller supplies the time.
//
// Requests share one sequence of indices: the chunks of a list, then the part that continues it, then that part's
// chunks. Bound: the current list and the next. The next is entered once all chunks of the current one have arrived.

import { decodeOutputs } from "@timecoin/protocol/codec/output-records";
import { partOfSnapshot, refuseChunk } from "@timecoin/protocol/ledger/snapshot";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { type ChunkList, chunkCountOf } from "@timecoin/protocol/types/snapshot";
import { ChunkPlan } from "./chunk-plan.ts";

export type Arrival =
  | { readonly kind: "chunk"; readonly utxos: readonly Utxo[] }
  | { readonly kind: "part" }
  /** Another peer has delivered it already. */
  | { readonly kind: "known" }
  | { readonly kind: "false"; readonly reason: string };

export class SnapshotProgress {
  /** The chunks of the whole snapshot. */
  readonly count: number;
  #done = 0;
  #list: ChunkList;
  /** The index of the list's first chunk. The plan counts from there. */
  #base = 0;
  #plan: ChunkPlan;
  #nextList: ChunkList | undefined;

  constructor(manifest: ChunkList) {
    this.count = chunkCountOf(manifest);
    this.#list = manifest;
    this.#plan = planOf(manifest);
  }

  /** The chunks that have arrived and were valid. */
  get done(): number {
    return this.#done;
  }

  get isComplete(): boolean {
    return this.#plan.isComplete;
  }

  /** The next index to request, if any. */
  next(nowMs: number): number | undefined {
    const position = this.#plan.next(nowMs);
    return position === undefined ? undefined : this.#base + position;
  }

  /** It did not arrive, and will be requested again. */
  failed(index: number): void {
    this.#plan.failed(index - this.#base);
  }

  /** Verifies the response to a request for `index`. A false one will be requested again. */
  take(index: number, bytes: Uint8Array): Arrival {
    const position = index - this.#base;
    if (position < 0) return { kind: "known" };
    const arrival = this.#verify(position, bytes);
    if (arrival.kind === "false") {
      this.#plan.failed(position);
      return arrival;
    }
    if (!this.#plan.came(position)) return { kind: "known" };
    if (arrival.kind === "chunk") this.#done++;
    if (this.#plan.isComplete && this.#nextList !== undefined) {
      this.#base += this.#plan.count;
      this.#list = this.#nextList;
      this.#plan = planOf(this.#list);
      this.#nextList = undefined;
    }
    return arrival;
  }

  #verify(position: number, bytes: Uint8Array): Arrival {
    const { chunks, rest } = this.#list;
    if (rest !== undefined && position === chunks.length) {
      const part = partOfSnapshot(rest, bytes);
      if (!part.ok) return { kind: "false", reason: `part of the manifest: ${part.reason}` };
      this.#nextList = part.value;
      return { kind: "part" };
    }
    const utxos = outputsOf(bytes);
    if (typeof utxos === "string") return { kind: "false", reason: utxos };
    const reason = refuseChunk(this.#list, position, utxos);
    return reason === undefined ? { kind: "chunk", utxos } : { kind: "false", reason };
  }
}

const planOf = ({ chunks, rest }: ChunkList): ChunkPlan =>
  new ChunkPlan(chunks.length + (rest === undefined ? 0 : 1));

/** The outputs in a chunk's records, or why they are none. */
function outputsOf(records: Uint8Array): readonly Utxo[] | string {
  try {
    return decodeOutputs(records);
  } catch (error) {
    if (error instanceof CodedError) return error.message;
    throw error;
  }
}

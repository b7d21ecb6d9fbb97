// Answers to nodes that join by snapshot (docs/adr/0025). A chunk is read in the background; its sender is charged
// for it when it is sent. Called by the intake's work lanes, so what strangers ask for waits for its turn.

import { chunkCostMs } from "@timecoin/protocol/codec/frame-costs";
import type { ChunkRequest, GetSnapshotMessage } from "@timecoin/protocol/codec/snapshot-frames";
import type { Metrics, Peer, Snapshots, Transport } from "../../ports.ts";
import type { Outbound } from "../peers/outbound.ts";
import { hasSendCapacity, type SendCapacityOptions } from "./block-responses.ts";

export interface SnapshotResponsesOptions extends SendCapacityOptions {
  /** Undefined: this node makes none. */
  readonly snapshots: Snapshots | undefined;
  readonly transport: Pick<Transport, "queuedBytes" | "worked">;
  readonly outbound: Pick<Outbound, "to">;
  readonly metrics: Pick<Metrics, "count">;
}

export class SnapshotResponses {
  readonly #options: SnapshotResponsesOptions;

  constructor(options: SnapshotResponsesOptions) {
    this.#options = options;
  }

  asked({ id }: Peer, { requestId, maxHeight }: GetSnapshotMessage): void {
    if (!this.#hasSendCapacity(id)) return;
    const manifest = this.#options.snapshots?.newest(maxHeight);
    this.#options.outbound.to(id, { type: "snapshot", requestId, manifest });
  }

  askedChunk({ id }: Peer, { requestId, height, index }: ChunkRequest): void {
    const { snapshots, transport, outbound } = this.#options;
    if (!this.#hasSendCapacity(id)) return;
    const respond = (found?: Uint8Array): void => {
      const records = found ?? new Uint8Array(0);
      transport.worked(id, chunkCostMs(records.length));
      outbound.to(id, { type: "snapshotChunk", requestId, records });
    };
    if (snapshots === undefined) respond();
    else snapshots.chunk(height, index, respond);
  }

  #hasSendCapacity(peerId: string): boolean {
    const isFree = hasSendCapacity(this.#options, peerId);
    if (!isFree) this.#options.metrics.count("p2p_dropped_total", { reason: "answerRoom" });
    return isFree;
  }
}

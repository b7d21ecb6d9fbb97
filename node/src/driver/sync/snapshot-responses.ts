// Serves snapshots to joining nodes (docs/design/storage.md#snapshots). A chunk is read in the background, and charged
// to the peer that requested it when it is sent.

import { chunkCostMs } from "@timecoin/protocol/codec/frame-costs";
import type { ChunkRequest, GetSnapshotMessage } from "@timecoin/protocol/codec/snapshot-frames";
import type { Peer, Snapshots, Transport } from "../../ports.ts";
import { hasSendCapacity, type Outbound, type SendCapacityOptions } from "../peers/outbound.ts";

export interface SnapshotResponsesOptions extends SendCapacityOptions {
  /** Undefined: this node makes none. */
  readonly snapshots?: Snapshots | undefined;
  readonly transport: Pick<Transport, "queuedBytes" | "worked">;
  readonly outbound: Pick<Outbound, "to">;
}

export class SnapshotResponses {
  readonly #options: SnapshotResponsesOptions;

  constructor(options: SnapshotResponsesOptions) {
    this.#options = options;
  }

  sendManifest({ id }: Peer, { requestId, maxHeight }: GetSnapshotMessage): void {
    if (!hasSendCapacity(this.#options, id)) return;
    const manifest = this.#options.snapshots?.newest(maxHeight);
    this.#options.outbound.to(id, { type: "snapshot", requestId, manifest });
  }

  sendChunk({ id }: Peer, { requestId, height, index }: ChunkRequest): void {
    const { snapshots, transport, outbound } = this.#options;
    if (!hasSendCapacity(this.#options, id)) return;
    const respond = (found?: Uint8Array): void => {
      const records = found ?? new Uint8Array(0);
      transport.worked(id, chunkCostMs(records.length));
      outbound.to(id, { type: "snapshotChunk", requestId, records });
    };
    if (snapshots === undefined) respond();
    else snapshots.chunk(height, index, respond);
  }
}

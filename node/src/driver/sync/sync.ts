// The sync feature: follows the heights that peers report, fetches missing and lost blocks, and serves blocks and
// snapshots to others. Joining from a snapshot happens before the driver starts (snapshots/).

import type { StatusMessage } from "@timecoin/protocol/codec/frames";
import type { Peer, Store, Transport } from "../../ports.ts";
import type { Feature, MessageOf, Work } from "../feature.ts";
import { hasSendCapacity, type Outbound } from "../peers/outbound.ts";
import type { Safety } from "../safety/safety.ts";
import { BlockRepair, type BlockRepairOptions } from "./block-repair.ts";
import { blockResponse } from "./block-responses.ts";
import { BlockSync } from "./block-sync.ts";
import { CatchUp, type CatchUpOptions } from "./catch-up.ts";
import { HeightClaims, type HeightClaimsOptions } from "./height-claims.ts";
import type { SyncOptions } from "./plan/planner.ts";
import { PrunedPeers, type PrunedPeersOptions } from "./pruned-peers.ts";
import { SnapshotResponses, type SnapshotResponsesOptions } from "./snapshot-responses.ts";

type SyncType =
  | "status"
  | "getBlocks"
  | "blocks"
  | "getSnapshot"
  | "snapshot"
  | "getSnapshotChunk"
  | "snapshotChunk";

export type SyncFeatureOptions = Omit<
  CatchUpOptions &
    BlockRepairOptions &
    HeightClaimsOptions &
    PrunedPeersOptions &
    SnapshotResponsesOptions,
  "sync" | "forks" | "offsetMs" | "search"
> & {
  readonly store: Pick<Store, "encodedBlock">;
  readonly outbound: Pick<Outbound, "blocksTo">;
  readonly transport: Pick<Transport, "searchPeers">;
  readonly sync: SyncOptions;
  readonly safety: Pick<Safety, "forks" | "clocks" | "reviewHold">;
};

export class Sync implements Feature<SyncType> {
  readonly catchUp: CatchUp;
  readonly claims: HeightClaims;
  readonly pruned: PrunedPeers;
  readonly #options: SyncFeatureOptions;
  readonly #blocks: BlockSync;
  readonly #repair: BlockRepair;
  readonly #snapshots: SnapshotResponses;

  constructor(options: SyncFeatureOptions) {
    const { forks, clocks } = options.safety;
    this.#options = options;
    this.#blocks = new BlockSync(options, options.sync);
    this.catchUp = new CatchUp({ ...options, forks, sync: this.#blocks });
    this.claims = new HeightClaims({ ...options, offsetMs: () => clocks.offsetMs });
    const search = (): boolean =>
      options.transport.searchPeers?.((peerId) => this.#isInUse(peerId)) ?? false;
    this.#repair = new BlockRepair({ ...options, search });
    this.pruned = new PrunedPeers({ ...options, search });
    this.#snapshots = new SnapshotResponses(options);
  }

  onMessage(sender: Peer, message: MessageOf<SyncType>): Work | undefined {
    switch (message.type) {
      case "getBlocks":
        return hasSendCapacity(this.#options, sender.id)
          ? blockResponse(this.#options, sender, message.request)
          : undefined;
      case "status":
        this.#onStatus(sender, message.status);
        break;
      case "blocks":
        this.#onBlocks(sender, message);
        break;
      case "getSnapshot":
        this.#snapshots.sendManifest(sender, message);
        break;
      case "getSnapshotChunk":
        this.#snapshots.sendChunk(sender, message.request);
        break;
      case "snapshot":
      case "snapshotChunk":
        // Only state sync requests these, before the driver starts.
        break;
    }
    return undefined;
  }

  onDisconnect(peerId: string): void {
    for (const { purpose } of this.#options.requester.disconnected(peerId)) {
      if (purpose === "catchUp") this.#blocks.failed(peerId);
      else if (purpose === "repair") this.#repair.failed(peerId);
    }
    this.#blocks.disconnected(peerId);
    this.claims.disconnected(peerId);
    this.catchUp.advance();
  }

  onTick(): void {
    this.#repair.check();
    this.pruned.check();
    this.catchUp.advance();
  }

  /** Whether closing the link would lose blocks that are requested or buffered. */
  #isInUse(peerId: string): boolean {
    const { requester } = this.#options;
    const requests = [...requester.open("catchUp"), ...requester.open("repair")];
    return requests.some((one) => one.peerId === peerId) || this.#blocks.hasBlocksFrom(peerId);
  }

  #onStatus(sender: Peer, status: StatusMessage): void {
    const { peers, safety } = this.#options;
    peers.claim(sender.id, status);
    this.claims.claimed(sender, status.height);
    safety.reviewHold();
    const state = peers.get(sender.id);
    if (state !== undefined) safety.forks.claimed(state);
    this.catchUp.advance();
  }

  #onBlocks(sender: Peer, { requestId, blocks }: MessageOf<"blocks">): void {
    const { requester, safety, log } = this.#options;
    const request = requester.take(sender.id, requestId);
    if (request?.purpose === "forkClaim" || request?.purpose === "forkWitness") {
      safety.forks.onBlocks(sender, request, blocks);
    } else if (request?.purpose === "repair") {
      this.#repair.onBlocks(request, blocks);
    } else {
      const fault =
        request === undefined ? "unsolicited blocks" : this.#blocks.onBlocks(request, blocks);
      this.catchUp.deliver();
      this.catchUp.advance();
      if (fault !== undefined) log.debug({ peer: sender.id }, fault);
    }
  }
}

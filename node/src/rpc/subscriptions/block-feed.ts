// The topic `blocks`. The event of a new block is serialized once for all subscribers.

import { blockSizeBytes } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import type { EventOf } from "@timecoin/sdk/node/subscription-schema";
import type { NodeApi } from "../node-api.ts";
import { storedBlock } from "../stored-block.ts";
import type { Feed, Pulled } from "./feed.ts";

/** Enough for subscribers that resume after a short outage. */
const KEPT_EVENTS = 256;
/** This many of the newest blocks are read at once, without a turn among the reads of old ones. */
const LIVE_BLOCKS = 4;
/** A load ends at either bound. */
const LOAD_BLOCKS = 32;
const LOAD_TXS = 1_000;

const eventOf = ({ block, certificate }: CertifiedBlock): EventOf<"blocks"> => ({
  height: block.header.height,
  hash: toHex(certificate.blockHash),
  previousblockhash: toHex(block.header.parentHash),
  timeMs: block.header.timestampMs,
  proposer: toHex(block.header.proposer),
  nTx: block.transactions.length,
  size: blockSizeBytes(block),
  round: certificate.round,
  signed: certificate.signers.map(Number).join(""),
  parentSigned: block.lastCommit?.signers.map(Number).join("") ?? "",
  late: (block.latePrecommits ?? []).map(({ height, validatorIndex }) => [height, validatorIndex]),
  validatorsHash: toHex(block.header.validatorsHash),
});

interface BlockEvent {
  readonly height: Height;
  readonly txs: number;
  readonly data: string;
}

/** The events of the newest blocks, as far as they were asked for. */
export class BlockEvents {
  readonly #api: NodeApi;
  readonly #ring: (BlockEvent | undefined)[] = [];

  constructor(api: NodeApi) {
    this.#api = api;
  }

  kept(height: Height): BlockEvent | undefined {
    const event = this.#ring[height % KEPT_EVENTS];
    return event?.height === height ? event : undefined;
  }

  /** Undefined above the head. @throws CodedError RPC_NOT_FOUND. */
  read(height: Height): BlockEvent | undefined {
    const head = this.#api.head().height;
    const certified = height > head ? undefined : storedBlock(this.#api, height);
    if (certified === undefined) return undefined;
    const view = eventOf(certified);
    const event = { height, txs: view.nTx, data: JSON.stringify(view) };
    if (height > head - KEPT_EVENTS) this.#ring[height % KEPT_EVENTS] = event;
    return event;
  }
}

export class BlockFeed implements Feed {
  readonly topic = "blocks";
  readonly #api: NodeApi;
  readonly #events: BlockEvents;
  /** The events from #next on. */
  readonly #loaded: BlockEvent[] = [];
  #next: Height;

  /** @throws CodedError RPC_NOT_FOUND if that block is pruned. */
  constructor(api: NodeApi, events: BlockEvents, fromHeight: Height | undefined) {
    this.#api = api;
    this.#events = events;
    this.#next = Math.max(1, fromHeight ?? api.head().height + 1);
    if (this.#next < api.store.base()) storedBlock(api, this.#next);
  }

  pull(): Pulled {
    let event = this.#loaded.shift() ?? this.#events.kept(this.#next);
    if (event === undefined && this.#next <= this.#api.head().height - LIVE_BLOCKS) return "load";
    event ??= this.#events.read(this.#next);
    if (event === undefined) return "wait";
    this.#next++;
    return event;
  }

  load(): void {
    for (let txs = 0; this.#loaded.length < LOAD_BLOCKS && txs < LOAD_TXS;) {
      const height = this.#next + this.#loaded.length;
      const event = this.#events.kept(height) ?? this.#events.read(height);
      if (event === undefined) return;
      this.#loaded.push(event);
      txs += event.txs;
    }
  }
}

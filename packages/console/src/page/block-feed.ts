// Keeps RecentBlocks up to date by a subscription, for as long as a network is open and the chain has those blocks.

import type { EventOf, Methods } from "@timecoin/sdk";
import { pause } from "@timecoin/sdk/client/pause";
import type { Chain } from "./chain.ts";
import { type Failure, failureOf, type Load } from "./load.ts";
import { KEPT_BLOCKS, type RecentBlock, RecentBlocks } from "./recent-blocks.ts";

const RETRY_MS = 1_000;

export class BlockFeed {
  /** The height that the members report. A feed that is far behind it, as after a sleep, skips ahead. */
  headHeight = 0;
  /** The newest block that the feed had, once a restore has undone it. The feed then ends. */
  undoneHeight: number | undefined;
  readonly #chain: Chain;
  readonly #recent = new RecentBlocks();
  #set = { hash: "", keys: [] as readonly string[] };
  #failure: Failure | undefined;
  #loadedAtMs: number | undefined;

  constructor(chain: Chain) {
    this.#chain = chain;
  }

  get load(): Load<RecentBlocks> {
    const data = this.#loadedAtMs === undefined ? undefined : this.#recent;
    return { data, failure: this.#failure, loadedAtMs: this.#loadedAtMs };
  }

  /** @param onLoaded called whenever it has caught up after a start, and when it finds its blocks undone. */
  async run(signal: AbortSignal, onLoaded: () => void): Promise<void> {
    while (!signal.aborted && this.undoneHeight === undefined) {
      await this.#follow(signal, onLoaded).catch((error: unknown) => {
        this.#failure = failureOf(error);
      });
      await pause(RETRY_MS, signal);
    }
  }

  async #follow(signal: AbortSignal, onLoaded: () => void): Promise<void> {
    const network = await this.#chain.network();
    const info = await network.call("getblockchaininfo");
    const { blocks: head, baseHeight } = info;
    const last = this.#recent.blocks.at(-1);
    if (last !== undefined && (await this.#isUndone(last, info))) {
      this.undoneHeight = last.height;
      return onLoaded();
    }
    const known = last?.height ?? 0;
    const fromHeight = Math.max(baseHeight, known + 1, head - KEPT_BLOCKS + 1);
    const loaded = (): void => {
      [this.#failure, this.#loadedAtMs] = [undefined, Date.now()];
    };
    if (fromHeight > head) loaded();
    for await (const event of network.blocks({ fromHeight, signal })) {
      if (event.height < this.headHeight - 4 * KEPT_BLOCKS) return;
      this.#recent.add(event, await this.#validatorsOf(event));
      if (event.height >= head) loaded();
      if (event.height === head) onLoaded();
    }
  }

  /** @throws if the member may only lag. */
  async #isUndone(
    { height, hash, timeMs }: RecentBlock,
    head: Methods["getblockchaininfo"]["result"],
  ): Promise<boolean> {
    if (height < head.baseHeight) return false;
    if (height <= head.blocks) return hash !== (await this.#chain.call("getblockhash", { height }));
    // On one chain, a lower block is always older.
    if (head.timeMs > timeMs) return true;
    throw new Error(
      `The member is at block ${head.blocks}, but this page has seen block ${height}.`,
    );
  }

  async #validatorsOf({
    height,
    validatorsHash: hash,
  }: EventOf<"blocks">): Promise<readonly string[]> {
    if (hash === this.#set.hash) return this.#set.keys;
    const { toHex } = await import("./sdk.ts");
    const { validators } = await this.#chain.lightBlock(height);
    this.#set = { hash, keys: validators.map(({ publicKey }) => toHex(publicKey)) };
    return this.#set.keys;
  }
}

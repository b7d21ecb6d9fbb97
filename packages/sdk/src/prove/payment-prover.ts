// Proves the result of each payment of one client, so that no node or gateway can invent it. Payments in one block share
// one proof, and the next block is proven from the last one. If the user has given a trusted block, every proof must begin
// within its trust period. The genesis never expires: a client that has nothing newer would have to believe its node.

import { toHex } from "@timecoin/protocol/codec/hex";
import { blockHashOf, txidOf } from "@timecoin/protocol/crypto/ids";
import type { Genesis } from "@timecoin/protocol/genesis";
import type { BlockHeader, Height, LightBlock } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { codeOf } from "../client/error-code.ts";
import { isOperatingError, isPassing } from "../client/node-pool.ts";
import type { RpcClient } from "../client/rpc-client.ts";
import { IF_UNPROVEN } from "../pay/advice.ts";
import type { FinalTransfer } from "../pay/payment-result.ts";
import {
  type Anchor,
  anchorOfGenesis,
  proveHeader,
  refuseOld,
  type TrustedBlock,
  transactionsOf,
} from "./prove-finality.ts";

/** What a node reports. The hash is empty or absent if the node has not named it. */
interface Claim {
  readonly txid: string;
  readonly height: Height;
  readonly blockhash?: string;
}

interface ProvenBlock {
  readonly blockhash: string;
  readonly txids: ReadonlySet<string>;
}

/** Concurrent payments end within a few blocks of each other. */
const KEPT_BLOCKS = 8;

const WAYS_FORWARD =
  "Give a recent block as --trust, or as trust to a new connect(). Take that block from a source other than this node. If the node prunes, use an archive. If the proof still fails, the node may be on another chain, so use another node. Set trustNode or --trust-node only at a node that you trust";

export class PaymentProver {
  readonly #anchor: Anchor;
  /** By height, in the order of their requests. */
  readonly #blocks = new Map<Height, Promise<ProvenBlock>>();
  /** The blocks that signatures have proven last, the newest first. */
  #starts: readonly Pick<LightBlock, "header" | "validators">[] = [];

  constructor(genesis: Genesis, trust?: TrustedBlock) {
    this.#anchor = anchorOfGenesis(genesis, trust);
  }

  /** @throws CodedError CHAIN_UNPROVEN; the client's error if the node does not respond. */
  async prove(client: RpcClient, claim: Claim, nowMs: number): Promise<FinalTransfer> {
    const { txid, height } = claim;
    try {
      const shared = this.#blocks.has(height) ? await this.#sharedBlock(claim) : undefined;
      const { blockhash, txids } = shared ?? (await this.#proveBlock(client, height, nowMs));
      if (txids.has(txid)) return { height, blockhash };
      throw new CodedError("CHAIN_UNPROVEN", "the block lacks it");
    } catch (cause) {
      if (!isOperatingError(cause) || isPassing(cause)) throw cause;
      const reason = `${client.url} reports ${txid} as final in block ${height}, which is not proven: ${cause.message}. ${WAYS_FORWARD}`;
      throw new CodedError("CHAIN_UNPROVEN", reason, { cause, action: IF_UNPROVEN });
    }
  }

  /** The proof of another payment, if it holds for this one. */
  async #sharedBlock({ txid, height, blockhash = "" }: Claim): Promise<ProvenBlock | undefined> {
    return await this.#blocks.get(height)?.then(
      // A restore may have replaced the block.
      (block) =>
        block.txids.has(txid) && block.blockhash.startsWith(blockhash) ? block : undefined,
      (error: unknown) => {
        // Otherwise the call that began the proof was aborted.
        if (isOperatingError(error)) throw error;
        return undefined;
      },
    );
  }

  async #proveBlock(client: RpcClient, height: Height, nowMs: number): Promise<ProvenBlock> {
    const proof = this.#headerAt(client, height, nowMs).then(async (header) => ({
      blockhash: toHex(blockHashOf(header)),
      txids: new Set((await transactionsOf(client, header)).map(({ body }) => toHex(txidOf(body)))),
    }));
    this.#blocks.set(height, proof);
    const [oldest = height] = this.#blocks.keys();
    if (this.#blocks.size > KEPT_BLOCKS) this.#blocks.delete(oldest);
    try {
      return await proof;
    } catch (error) {
      if (this.#blocks.get(height) === proof) this.#blocks.delete(height);
      throw error;
    }
  }

  async #headerAt(client: RpcClient, height: Height, nowMs: number): Promise<BlockHeader> {
    const below = this.#starts.find(({ header }) => header.height < height);
    const above = this.#starts.findLast(({ header }) => header.height >= height)?.header;
    // A restore may have undone the block below. Parent hashes work at any age, but take a request for each block.
    const starts = [
      below,
      this.#anchor.start,
      above && { height: above.height, hash: toHex(blockHashOf(above)) },
    ].filter((start) => start !== undefined);
    let failure: unknown;
    for (const start of starts) {
      try {
        return await this.#proveFrom(client, start, height, nowMs);
      } catch (error) {
        if (codeOf(error) !== "CHAIN_UNPROVEN" && codeOf(error) !== "TRUST_OLD") throw error;
        failure = error;
      }
    }
    throw failure;
  }

  async #proveFrom(
    client: RpcClient,
    from: Anchor["start"],
    height: Height,
    nowMs: number,
  ): Promise<BlockHeader> {
    const anchor = { ...this.#anchor, start: from };
    // A block may be ahead of this clock, so that a clock which is behind cannot stop payments.
    const { header, validators, start } = await proveHeader(client, height, {
      anchor,
      oldTrust: true,
      nowMs: Infinity,
    });
    if (validators === undefined || start === undefined) return header;
    if ("hash" in this.#anchor.start) refuseOld(start, { anchor, nowMs }, height);
    this.#starts = [{ header, validators }, ...this.#starts].slice(0, KEPT_BLOCKS);
    return header;
  }
}

/** Undefined if the node is believed. */
export const createProver = (
  genesis: Genesis | undefined,
  isNodeTrusted: boolean,
  trust?: TrustedBlock,
): PaymentProver | undefined =>
  genesis === undefined || isNodeTrusted ? undefined : new PaymentProver(genesis, trust);

// Proves the result of each payment of one client, so that no node or gateway can invent it. Payments in one block share
// one proof, and the next block is proven from the last one. Time alone does not end the trust in a block here: a client
// that could not pay after the trust period would have to believe its node instead. But once the client has seen that an
// expired block's validators have left, it proves nothing more from that block.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { blockHashOf, txidOf, validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import type { Genesis } from "@timecoin/protocol/genesis";
import type { TrustedHeader } from "@timecoin/protocol/ledger/light-client";
import type { BlockHeader, Height, ValidatorSet } from "@timecoin/protocol/types/chain";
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
  "If the chain's first validators have left, give a recent block as trust or --trust. If the node prunes, use an archive. Or believe the node with trustNode or --trust-node";

/** A node that contradicts the trusted block must not be believed instead. */
const waysForward = (cause: unknown): string =>
  codeOf(cause) === "TRUST_MISMATCH" ||
  (cause instanceof CodedError && "trustedHeight" in cause.details)
    ? "Check the trusted block, or use another node"
    : WAYS_FORWARD;

/** Whether the validators of `old` that are not in `current` have enough power to forge a proof from `old`. */
function haveLeft(old: ValidatorSet, current: ValidatorSet): boolean {
  const keys = new Set(current.map(({ publicKey }) => toHex(publicKey)));
  const powerOf = (set: ValidatorSet): number => set.reduce((sum, { power }) => sum + power, 0);
  return 3 * powerOf(old.filter(({ publicKey }) => !keys.has(toHex(publicKey)))) > powerOf(old);
}

export class PaymentProver {
  readonly #anchor: Anchor;
  /** By height, in the order of their requests. */
  readonly #blocks = new Map<Height, Promise<ProvenBlock>>();
  /** The blocks that signatures have proven last, the newest first. */
  #starts: readonly TrustedHeader[] = [];
  /** By time, because a restore repeats heights. */
  #newest: TrustedHeader | undefined;

  constructor(genesis: Genesis, trust?: TrustedBlock) {
    this.#anchor = anchorOfGenesis(genesis, trust);
  }

  /** @throws CodedError CHAIN_UNPROVEN; the client's error if the node does not respond. */
  async prove(client: RpcClient, claim: Claim): Promise<FinalTransfer> {
    const { txid, height } = claim;
    try {
      const shared = this.#blocks.has(height) ? await this.#sharedBlock(claim) : undefined;
      const { blockhash, txids } = shared ?? (await this.#proveBlock(client, height));
      if (txids.has(txid)) return { height, blockhash };
      throw new CodedError("CHAIN_UNPROVEN", "the block lacks it");
    } catch (cause) {
      if (!isOperatingError(cause) || isPassing(cause)) throw cause;
      const reason = `${client.url} reports ${txid} as final in block ${height}, which is not proven: ${cause.message}. ${waysForward(cause)}`;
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

  async #proveBlock(client: RpcClient, height: Height): Promise<ProvenBlock> {
    const proof = this.#headerAt(client, height).then(async (header) => ({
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

  async #headerAt(client: RpcClient, height: Height): Promise<BlockHeader> {
    // No time limit applies, so a wrong clock cannot stop payments.
    const proveFrom = (start: Anchor["start"]) =>
      proveHeader(client, height, {
        anchor: { ...this.#anchor, start },
        oldTrust: true,
        nowMs: Infinity,
      });
    const last = this.#starts.find(({ header }) => header.height < height);
    const { header, validators, start } = await proveFrom(last ?? this.#anchor.start).catch(
      (error: unknown) => {
        // A restore may have undone the last block.
        if (last === undefined || codeOf(error) !== "CHAIN_UNPROVEN") throw error;
        return proveFrom(this.#anchor.start);
      },
    );
    if (validators === undefined || start === undefined) return header;
    this.#refuseSuperseded(start, validators);
    this.#starts = [{ header, validators }, ...this.#starts].slice(0, KEPT_BLOCKS);
    if (header.timestampMs > (this.#newest?.header.timestampMs ?? -Infinity))
      this.#newest = { header, validators };
    return header;
  }

  /** @param signers the validators of the block that was proven from this start. */
  #refuseSuperseded({ header, validators }: TrustedHeader, signers: ValidatorSet): void {
    const newest = this.#newest;
    if (newest === undefined || !haveLeft(validators, newest.validators)) return;
    // The newest known validators have signed it themselves, as with concurrent payments.
    if (equalBytes(validatorsHashOf(signers), validatorsHashOf(newest.validators))) return;
    if (newest.header.timestampMs - header.timestampMs <= this.#anchor.periodOf(header).ms) return;
    const reason = `its proof rests on the validators of block ${header.height}, which have left since`;
    throw new CodedError("CHAIN_UNPROVEN", reason);
  }
}

/** Undefined if the node is believed. */
export const createProver = (
  genesis: Genesis | undefined,
  isNodeTrusted: boolean,
  trust?: TrustedBlock,
): PaymentProver | undefined =>
  genesis === undefined || isNodeTrusted ? undefined : new PaymentProver(genesis, trust);

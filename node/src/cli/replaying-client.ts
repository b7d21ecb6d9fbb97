// A node forgets the validators of blocks older than the evidence age, and then shows no light block for them. This
// client rebuilds such a light block from the node's whole blocks, which it replays from the genesis on.
//
// A rebuilt light block is as unproven as one from the node, and the proof checks it in the same way. The replay
// verifies each certificate, so it ends where the signed chain ends. It keeps each validator set, and no block.

import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { genesisState } from "@timecoin/protocol/genesis/ledger-start";
import type {
  Block,
  CertifiedBlock,
  Height,
  LightBlock,
  ValidatorSet,
} from "@timecoin/protocol/types/chain";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { codeOf, isNotShown } from "@timecoin/sdk/client/error-code";
import type { Params, RpcClient } from "@timecoin/sdk/client/rpc-client";
import { blockAt } from "@timecoin/sdk/prove/follow-chain";
import * as z from "zod";
import { ChainProof } from "../daemon/backup/prove-chain.ts";

const LightBlockParams = z.object({ height: z.int() });

/** Calls of `getlightblock` must not overlap. */
export class ReplayingClient implements RpcClient {
  readonly url: string;
  readonly #node: RpcClient;
  readonly #replay: ChainProof;
  readonly #onProgress: (height: Height, target: Height) => void;
  /** The sets of the replayed blocks and of the next one, by their hash. */
  readonly #sets = new Map<string, ValidatorSet>();

  /** @param onProgress is called before each block that is replayed on the way to `target`. */
  constructor(
    node: RpcClient,
    genesis: Genesis,
    onProgress: (height: Height, target: Height) => void,
  ) {
    this.url = node.url;
    this.#node = node;
    this.#replay = new ChainProof(genesis, genesisState(genesis, genesisHashOf(genesis)).head, 1);
    this.#onProgress = onProgress;
    this.#keepNextSet();
  }

  async call(method: string, params: Params): Promise<unknown> {
    try {
      return await this.#node.call(method, params);
    } catch (error) {
      if (method !== "getlightblock" || !isNotShown(error)) throw error;
      const rebuilt = await this.#rebuild(LightBlockParams.parse(params).height);
      return { hex: toHex(encodeLightBlock(rebuilt)) };
    }
  }

  async #rebuild(height: Height): Promise<LightBlock> {
    const { block, certificate } = await this.#certify(await blockAt(this.#node, height), height);
    const { header } = block;
    const validators = await this.#replayUntil(toHex(header.validatorsHash), height);
    if (validators !== undefined) return { header, certificate, validators };
    throw this.#unproven(`the blocks before ${height} do not lead to its validators`);
  }

  /** Replays until the set with this hash is known, and at most to the block before `target`. */
  async #replayUntil(hash: string, target: Height): Promise<ValidatorSet | undefined> {
    let block: Block | undefined;
    while (!this.#sets.has(hash) && this.#replay.nextHeight < target) {
      const height = this.#replay.nextHeight;
      this.#onProgress(height, target);
      const certified = await this.#certify(block ?? (await blockAt(this.#node, height)), height);
      this.#add(certified);
      block = certified.child;
    }
    return this.#sets.get(hash);
  }

  /** A block's certificate is in its child. */
  async #certify(block: Block, height: Height): Promise<CertifiedBlock & { child: Block }> {
    const child = await blockAt(this.#node, height + 1);
    if (child.lastCommit !== undefined) return { block, certificate: child.lastCommit, child };
    throw this.#unproven(`block ${height + 1} lacks the certificate of its parent`);
  }

  #add(certified: CertifiedBlock): void {
    try {
      this.#replay.add(certified);
    } catch (cause) {
      throw codeOf(cause) === "RULES_UNSUPPORTED" ? cause : this.#unproven(reasonOf(cause), cause);
    }
    this.#keepNextSet();
  }

  #keepNextSet(): void {
    const validators = this.#replay.nextValidators;
    this.#sets.set(toHex(validatorsHashOf(validators)), validators);
  }

  #unproven(reason: string, cause?: unknown): CodedError {
    return new CodedError("CHAIN_UNPROVEN", `${this.url}: ${reason}`, { cause });
  }
}

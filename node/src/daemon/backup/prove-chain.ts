// Verifies, from the genesis on, that a stored chain is the one that its validators certified
// (docs/design/backups.md#contents). It executes no transaction and holds no output in memory, because the last
// header covers the state. The store's audit must already have checked the outputs against the
// head.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { blockHashOf, validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import { LtHash } from "@timecoin/protocol/crypto/lthash";
import { verifySignature as verify } from "@timecoin/protocol/crypto/verify/verify";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { genesisState, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { BlockMembers } from "@timecoin/protocol/ledger/block-members";
import { endBlock } from "@timecoin/protocol/ledger/end-block";
import { convict } from "@timecoin/protocol/ledger/evidence";
import { carriesMarkers } from "@timecoin/protocol/ledger/inherited-markers";
import { judgeLightBlock, type TrustedHeader } from "@timecoin/protocol/ledger/light-client";
import { requestIn } from "@timecoin/protocol/ledger/member-proofs";
import { type LedgerParams, paramsAfter } from "@timecoin/protocol/ledger/params";
import { stateRootOf } from "@timecoin/protocol/ledger/state-root";
import { validatorsAt } from "@timecoin/protocol/ledger/validator-state";
import type {
  Block,
  BlockHeader,
  CertifiedBlock,
  Height,
  LightBlock,
  ValidatorSet,
} from "@timecoin/protocol/types/chain";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { NEWEST_RULES, rulesVersionOf } from "@timecoin/protocol/types/rules";
import { refuseCommit } from "../../driver/chain/block-run.ts";
import { bodyMatchesHeader } from "../../driver/chain/verify-message.ts";
import type { Store } from "../../ports.ts";

type Blocks = Pick<Store, "base" | "block">;

const unproven = (height: Height, reason: string): CodedError =>
  new CodedError("BACKUP_UNPROVEN", `block ${height}: ${reason}`);

/**
 * False if nothing is wrong but the chain cannot be proven: old blocks are pruned, and the
 * validator set has changed too much since the genesis.
 * @throws CodedError BACKUP_UNPROVEN.
 */
export function proveChain(store: Blocks, head: ChainHead, genesis: Genesis): boolean {
  const proof = new ChainProof(genesis, head, store.base());
  for (let height = store.base(); height <= head.height; height++) {
    const certified = store.block(height);
    if (certified === undefined) throw unproven(height, "it is missing");
    proof.add(certified);
  }
  return proof.finish();
}

/** The same proof for blocks that arrive one by one. It keeps none of them. */
export class ChainProof {
  readonly #head: ChainHead;
  readonly #params: LedgerParams;
  readonly #base: Height;
  #last: BlockHeader | undefined;
  #lastHash: Uint8Array | undefined;
  /** With all blocks: the validators after the last one. */
  #before: ChainHead;
  /** Otherwise: the last block that a skip has proven. */
  #trusted: TrustedHeader;

  constructor(genesis: Genesis, head: ChainHead, base: Height) {
    this.#head = head;
    this.#base = base;
    this.#params = ledgerParamsOf(genesis, genesisHashOf(genesis));
    this.#before = genesisState(genesis, this.#params.genesisHash).head;
    const { validators } = this.#before.validatorState;
    const header = { ...this.#before, nextValidatorsHash: validatorsHashOf(validators) };
    this.#trusted = { header, validators };
  }

  /**
   * Moves the trust on to a block below the base, if that block is proven by the one that was trusted so far. A forger
   * chooses the blocks, so each jump needs a quorum of the trusted validators, as in an unpruned chain.
   * @throws CodedError BACKUP_UNPROVEN if the block is false.
   */
  skipTo(next: LightBlock): boolean {
    const { genesisHash } = this.#params;
    // No trust period depends on these times, and a machine with a wrong clock must be able to restore its backup.
    const rules = { genesisHash, verify, needsQuorum: true, latestMs: Infinity };
    const verdict = judgeLightBlock(this.#trusted, next, rules);
    if (!verdict.ok) throw new CodedError("BACKUP_UNPROVEN", verdict.reason);
    if (verdict.value === "proven") this.#trusted = next;
    return verdict.value === "proven";
  }

  get nextHeight(): Height {
    return this.#last === undefined ? this.#base : this.#last.height + 1;
  }

  /** The validators of `nextHeight`, if the proof has begun with block 1. */
  get nextValidators(): ValidatorSet {
    return this.#before.validatorState.validators;
  }

  /** @throws CodedError BACKUP_UNPROVEN, RULES_UNSUPPORTED. */
  add(certified: CertifiedBlock): void {
    const { header } = certified.block;
    const height = this.nextHeight;
    if (header.height !== height) throw unproven(height, "it is missing");
    if (!bodyMatchesHeader(certified.block))
      throw unproven(height, "its body does not match its header");
    if (this.#lastHash !== undefined && !equalBytes(header.parentHash, this.#lastHash))
      throw unproven(height, "the block before it is not its parent");
    if (this.#base > 1) this.#skipIfKnown(certified);
    else this.#before = stepTo(certified, this.#before, this.#params);
    [this.#last, this.#lastHash] = [header, blockHashOf(header)];
  }

  /** Checks the head against the last block. Returns and throws as proveChain. */
  finish(): boolean {
    const [head, last] = [this.#head, this.#last];
    if (last?.height !== head.height) throw unproven(head.height, "it is missing");
    const root = stateRootOf(LtHash.fromBytes(head.utxoAccumulator), head, head.validatorState);
    if (last.timestampMs !== head.timestampMs || !equalBytes(root, last.stateRoot))
      throw unproven(head.height, "the state does not match its state root");
    return this.#base === 1 || this.#trusted.header.height === head.height;
  }

  /** Uses the blocks whose validators are known: the trusted set, or one that the head remembers. */
  #skipIfKnown({ block: { header }, certificate }: CertifiedBlock): void {
    const validators = [this.#trusted.validators, validatorsAt(this.#head, header.height)].find(
      (set) => equalBytes(header.validatorsHash, validatorsHashOf(set)),
    );
    if (validators !== undefined) this.skipTo({ header, certificate, validators });
  }
}

/**
 * Verifies the certificate of the block that follows `head`, and returns the head after that block. Only the validator
 * part of its state is accurate.
 * @throws CodedError BACKUP_UNPROVEN, RULES_UNSUPPORTED.
 */
export function stepTo(
  certified: CertifiedBlock,
  head: ChainHead,
  params: LedgerParams,
): ChainHead {
  const { validators } = head.validatorState;
  const refusal = refuseCommit(certified, { ...params, validators, verify });
  if (refusal !== undefined) throw unproven(head.height + 1, refusal);
  return withValidatorsAfter(head, certified.block, params);
}

/** The same without the certificate. @throws as stepTo, and any Error for a block that is not valid. */
export function withValidatorsAfter(
  head: ChainHead,
  block: Block,
  genesis: LedgerParams,
): ChainHead {
  const { header } = block;
  const { height, timestampMs } = header;
  const state = head.validatorState;
  if (rulesVersionOf(state) > NEWEST_RULES)
    throw new CodedError(
      "RULES_UNSUPPORTED",
      `block ${height} has rules version ${rulesVersionOf(state)}`,
    );
  const params = paramsAfter(state, genesis);
  const culprits = orThrow(convict(block.evidence, { height, state, rules: { params, verify } }));
  // Outputs are needed only to merge rewards, and to check whether a key was used before, which the
  // validators already did.
  const view = { utxo: () => undefined };
  const members = new BlockMembers({ head, view, params, culprits });
  for (const tx of block.transactions) {
    const { payload } = tx.body;
    if (payload.length > 0 && !carriesMarkers(tx))
      orThrow(members.take(orThrow(requestIn(payload))));
  }
  const { validatorState } = endBlock(
    { ...block, ...header, head },
    { view, after: members.after() },
    params,
  );
  return { ...head, height, timestampMs, blockHash: blockHashOf(header), validatorState };
}

// The chain as the driver holds it: its head, the validation of blocks on top of it, and the one write that advances
// it. A valid block's state changes are kept until its height is decided, so a decision needs no second execution.
// Bound: MAX_JUDGED blocks of the current height.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { rememberingMerkleRoot } from "@timecoin/protocol/crypto/merkle";
import type { VerifyFunction } from "@timecoin/protocol/crypto/verify/verify";
import { type AppliedBlock, applyBlock } from "@timecoin/protocol/ledger/apply-block";
import { type BlockDraft, buildBlock } from "@timecoin/protocol/ledger/build-block";
import { oldestEvidenceHeight } from "@timecoin/protocol/ledger/horizons";
import { countStateBlocks } from "@timecoin/protocol/ledger/inherited-markers";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { identify, type TxRules } from "@timecoin/protocol/ledger/validate-transaction";
import { ejectedOf, leadersOf, validatorsAt } from "@timecoin/protocol/ledger/validator-state";
import type {
  Block,
  Certificate,
  CertifiedBlock,
  HashHex,
  Height,
  Round,
  UnixMs,
  ValidatorSet,
} from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import type { BlockCommit, ChainHead } from "@timecoin/protocol/types/ledger";
import { keyAt } from "@timecoin/protocol/types/member-sets";
import type { Ejected } from "@timecoin/protocol/types/validator-state";
import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";
import type { HeightContext } from "../../consensus/api.ts";
import type { Clock, Metrics, Store } from "../../ports.ts";
import { BlockRun, type DecidedBlock, refuseParents } from "./block-run.ts";
import { LatePrecommits } from "./late-precommits.ts";
import { UndecidedPayments } from "./undecided-payments.ts";
import { VerifiedVotes } from "./verified-votes.ts";
import { bodyMatchesHeader, type Refusal, type VerifyContext } from "./verify-message.ts";

const MAX_JUDGED = 16;

export interface ChainStateOptions {
  readonly genesisHash: Uint8Array;
  readonly rules: TxRules;
  readonly verify: VerifyFunction;
  /** Own validator key, if the node holds one. */
  readonly self: Uint8Array | undefined;
  /** Its next key, used at heights whose set does not contain `self`. */
  readonly nextSelf?: Uint8Array | undefined;
  /** Only to measure the work for a block. */
  readonly clock: Clock;
  readonly metrics: Metrics;
}

export class ChainState {
  readonly #store: Store;
  readonly #options: ChainStateOptions;
  readonly #txRoot = rememberingMerkleRoot();
  readonly #rules: TxRules;
  readonly #undecided = new UndecidedPayments();
  readonly #late = new LatePrecommits();
  readonly #verified: VerifiedVotes;
  readonly #judged = new BoundedMap<HashHex, AppliedBlock>(MAX_JUDGED);
  #head: ChainHead;
  /** The context of the height after the head. */
  #next: HeightContext;
  #lastCommit: Certificate | undefined;
  #applyMs = 0;
  #writeMs = 0;

  /** @throws CodedError STORE_CORRUPT if the head's block is missing from the store. */
  constructor(store: Store, options: ChainStateOptions) {
    const head = store.head();
    invariant(head !== undefined, "the store is initialised before the driver starts");
    this.#store = store;
    this.#options = options;
    this.#rules = { ...options.rules, txRoot: this.#txRoot };
    this.#head = head;
    this.#verified = new VerifiedVotes(head.height);
    this.#lastCommit = lastCommitOf(store, head);
    this.#next = this.#contextAfter(head);
  }

  get head(): ChainHead {
    return this.#head;
  }

  /** Whether the next block pays out a chunk of the inherited state. */
  get isInheriting(): boolean {
    return this.#head.height < countStateBlocks(this.#rules.params.inherited);
  }

  /** The commit certificate of the head with all precommits held; undefined at height 0. */
  get lastCommit(): Certificate | undefined {
    return this.#lastCommit === undefined ? undefined : this.#late.complete(this.#lastCommit);
  }

  /** How long this node took to execute the last block that it judged, and to write the last one. */
  get blockWorkMs(): number {
    return this.#applyMs + this.#writeMs;
  }

  /** Whether this vote, verified or not, would be kept by notePrecommit(). */
  wantsPrecommit(vote: Vote): boolean {
    return this.#late.wants(vote);
  }

  /** A verified vote of the current height or of the head, which may complete its certificate. */
  notePrecommit(vote: Vote): void {
    this.#late.note(vote);
  }

  /** The set of the height after the head. */
  get validators(): ValidatorSet {
    return this.#next.validators;
  }

  /** The set of `height`, which is at most two above the head. */
  validatorsAt(height: Height): ValidatorSet {
    return validatorsAt(this.#head, height);
  }

  /** Own index in the set of the height after the head, or undefined for a node without a vote. */
  get selfIndex(): number | undefined {
    return this.#next.self;
  }

  /** Own index in the set of `height`. */
  selfIndexAt(height: Height): number | undefined {
    return this.#indexIn(this.validatorsAt(height));
  }

  /** The own key that is in the set of `height`. */
  selfKeyAt(height: Height): Uint8Array | undefined {
    const validators = this.validatorsAt(height);
    return validators[this.#indexIn(validators) ?? -1]?.publicKey;
  }

  /** Whether this node's key is among a certificate's signers; `head` is its block or a later one. */
  hasSigned({ height, signers }: Certificate, head: ChainHead): boolean {
    const index = this.#indexIn(validatorsAt(head, height));
    return index !== undefined && signers[index] === true;
  }

  /** Validators that evidence has ejected, while their bonds are held. */
  get ejected(): readonly Ejected[] {
    return ejectedOf(this.#head.validatorState);
  }

  /**
   * Whether this node's key is in the set of any height up to two above the head, as far as the state remembers.
   * Before it lost its disk, the node may have been the only one that saw the next block decided, and voted above it.
   */
  get mayHaveVoted(): boolean {
    const { validatorState } = this.#head;
    const height = this.#head.height + 2;
    return validatorState.members.some(
      (member) =>
        member.from <= height &&
        (this.isSelf(keyAt(member, height)) ||
          (member.former !== undefined && this.isSelf(member.former.publicKey))),
    );
  }

  /** Whether this is this node's validator key, or its next one. */
  isSelf(publicKey: Uint8Array): boolean {
    const { self, nextSelf } = this.#options;
    return [self, nextSelf].some((own) => own !== undefined && equalBytes(publicKey, own));
  }

  /** The lowest height whose evidence the next block may carry, and whose validators the state knows. */
  get oldestEvidenceHeight(): Height {
    const { height, validatorState } = this.#head;
    return oldestEvidenceHeight(validatorState, height + 1, this.#rules.params);
  }

  /** For verifying messages of the height after the head. */
  get verifyContext(): VerifyContext {
    return this.#verifyContext(this.#next.validators);
  }

  /** For verifying messages of the head's height or an earlier one. */
  contextAt(height: Height): VerifyContext {
    return this.#verifyContext(this.validatorsAt(height));
  }

  /** The context of the height after the head. */
  nextContext(): HeightContext {
    return this.#next;
  }

  /** The public key of whoever leads `round` of the height after the head; undefined if that is this node. */
  otherLeader(round: Round): Uint8Array | undefined {
    const leader = leaderOf(this.#next, round);
    return leader === this.#next.self ? undefined : this.#next.validators[leader]?.publicKey;
  }

  /** Whether a valid block that was not decided has this transaction, so that its signatures are valid. */
  hasVerified(witnessId: HashHex): boolean {
    return this.#undecided.has(witnessId);
  }

  /** The witness ids of the transactions of a judged or built block, in its order. */
  witnessIdsOf(blockHash: HashHex): readonly Uint8Array[] | undefined {
    return this.#judged.get(blockHash)?.witnessIds;
  }

  /** Why a block cannot follow the head, or undefined if it can. */
  judge(block: Block, blockHash: HashHex): Refusal {
    // The hash is the header's alone: the same header may come again with another body.
    if (this.#judged.has(blockHash))
      return bodyMatchesHeader(block, this.#txRoot) ? undefined : "its body is not its header's";
    const refusal = refuseParents(block.lastCommit, this.contextAt(this.#head.height));
    if (refusal !== undefined) return refusal;
    const { clock, metrics } = this.#options;
    const startedAtMs = clock.monotonicMs();
    const applied = applyBlock({ view: this.#store, head: this.#head, block }, this.#rules);
    this.#applyMs = clock.monotonicMs() - startedAtMs;
    metrics.observe("block_apply_seconds", this.#applyMs / 1_000);
    if (!applied.ok) return `${applied.code}: ${applied.reason}`;
    this.#judged.set(blockHash, applied.value);
    this.#undecided.validated(applied.value.ids, block.header.height);
    return undefined;
  }

  /** Whether a block names the head as its parent, and its body is what its header says. */
  isWholeSuccessor(block: Block): boolean {
    return (
      equalBytes(block.header.parentHash, this.#head.blockHash) &&
      bodyMatchesHeader(block, this.#txRoot)
    );
  }

  /** Builds a block on the head from the valid candidates. Also returns the witness ids of the invalid ones. */
  build(
    round: Round,
    nowMs: UnixMs,
    offered: Pick<BlockDraft, "candidates" | "evidence" | "latePrecommits" | "stateChunk">,
  ): { block: Block; blockHash: Uint8Array; refused: readonly Uint8Array[] } {
    const proposer = this.selfKeyAt(this.#next.height) ?? this.#options.self;
    invariant(proposer !== undefined, "only a validator builds a block");
    const built = buildBlock(
      {
        view: this.#store,
        head: this.#head,
        lastCommit: this.lastCommit,
        round,
        proposer,
        timestampMs: Math.max(nowMs, this.#head.timestampMs + 1),
        ...offered,
      },
      this.#rules,
    );
    const { blockHash } = built.applied;
    this.#judged.set(toHex(blockHash), built.applied);
    return { block: built.block, blockHash, refused: built.refused };
  }

  /** A block that the core has decided, with what it changes. */
  decided(certified: CertifiedBlock, blockHash: HashHex): DecidedBlock {
    // A validated block is not hashed again: the core holds that very block.
    const refusal = this.#judged.has(blockHash)
      ? undefined
      : this.judge(certified.block, blockHash);
    invariant(refusal === undefined, `block ${blockHash} was decided but is not valid: ${refusal}`);
    const applied = this.#judged.get(blockHash);
    invariant(applied !== undefined, "a judged block is kept until its height ends");
    return { certified, applied };
  }

  /** A hint that this block will be executed soon, so spare cores may verify its signatures now. */
  verifyAhead({ transactions }: Block): void {
    this.#options.rules.verifyAhead?.(transactions.map((tx) => identify(tx)));
  }

  /** For the certified blocks that follow a decided one. */
  runFrom(first: DecidedBlock): BlockRun {
    const { clock, metrics } = this.#options;
    return new BlockRun(first, {
      view: this.#store,
      rules: this.#rules,
      clock,
      metrics,
      context: (validators) => this.#verifyContext(validators),
    });
  }

  /** Writes decided blocks, which follow each other, and moves the head once they are durable. */
  commit(blocks: readonly DecidedBlock[], done: (error: Error | undefined) => void): void {
    const commits = blocks.map(({ certified, applied }) => ({ certified, ...applied }));
    const { clock } = this.#options;
    const startedAtMs = clock.monotonicMs();
    this.#store.commit(commits, (error) => {
      this.#writeMs = (clock.monotonicMs() - startedAtMs) / blocks.length;
      const last = commits.at(-1);
      if (error === undefined && last !== undefined) {
        for (const { ids, head } of commits) this.#undecided.committed(ids, head.height);
        this.#moved(last);
      }
      done(error);
    });
  }

  #moved({ head, certified }: Pick<BlockCommit, "head" | "certified">): void {
    this.#head = head;
    this.#next = this.#contextAfter(head);
    this.#lastCommit = certified.certificate;
    this.#judged.clear();
    this.#late.committed(head.height);
    this.#verified.committed(head.height);
  }

  #contextAfter(head: ChainHead): HeightContext {
    const height = head.height + 1;
    const { validators } = head.validatorState;
    return {
      height,
      validators,
      leaderOrder: leadersOf(head.validatorState, height),
      self: this.#indexIn(validators),
      parentTimestampMs: head.timestampMs,
    };
  }

  #indexIn(validators: ValidatorSet): number | undefined {
    for (const own of [this.#options.self, this.#options.nextSelf]) {
      const index = own && validators.findIndex(({ publicKey }) => equalBytes(publicKey, own));
      if (index !== undefined && index !== -1) return index;
    }
    return undefined;
  }

  #verifyContext(validators: ValidatorSet): VerifyContext {
    const { genesisHash, verify } = this.#options;
    return { genesisHash, validators, verify, verified: this.#verified, txRoot: this.#txRoot };
  }
}

function lastCommitOf(store: Store, head: ChainHead): Certificate | undefined {
  if (head.height === 0) return undefined;
  const certified = store.block(head.height);
  if (certified === undefined) {
    throw new CodedError(
      "STORE_CORRUPT",
      `block ${head.height}, the head of the chain, is not in the store`,
    );
  }
  return certified.certificate;
}

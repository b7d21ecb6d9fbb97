// Checks the blocks that honest validators decide: one block and one state root per height, each valid on its parent
// and certified by the set of its height, no honest validator convicted, no seat changed without a cause, and no
// payment made twice.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Block, CertifiedBlock, Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { BlockCommit, ChainHead } from "@timecoin/protocol/types/ledger";
import { type Chain, indexOfKey } from "../world/chain.ts";
import { commitFault } from "./commit-proof.ts";
import { Coverage } from "./coverage.ts";
import { Laws } from "./laws.ts";
import { PaidOnce } from "./paid-once.ts";
import { Seats } from "./seats.ts";
import { SecondLedger } from "./second-ledger.ts";
import { Sets } from "./sets.ts";

export interface ChecksOptions {
  readonly chain: Chain;
  /** The indices of the Byzantine validators. */
  readonly culprits: ReadonlySet<number>;
  /** More than f are faulty, so agreement may break as long as the fork is detected. */
  readonly mayFork?: boolean;
  readonly history?: readonly BlockCommit[];
  /** Also runs each decided block through the second ledger, which is slow. */
  readonly second?: boolean;
}

type Decision = Pick<ChainHead, "blockHash" | "stateRoot" | "validatorState">;

/** All coins of a state: unspent outputs, the fee pot and the validators' bonds. */
export const coinsIn = ({ supply, feePot, validatorState }: ChainHead): bigint =>
  validatorState.members.reduce((sum, { bond }) => sum + bond, supply + feePot);

export class Decisions {
  /** The first height at which two honest validators were seen to decide differently. */
  forkedAt: Height | undefined;
  readonly laws: Laws;
  readonly paidOnce: PaidOnce;
  readonly second: SecondLedger | undefined;
  readonly #options: ChecksOptions;
  readonly #coverage: Coverage;
  readonly #seats: Seats;
  readonly #report: (what: string) => void;
  /** By height. */
  readonly #decided: (Decision | undefined)[];
  /** Height of the block that convicted a validator, by its index in the chain's set. */
  readonly #convictions = new Map<number, Height>();
  readonly #sets: Sets;
  /** Coins that decided blocks have spent. */
  readonly #spent = new Set<string>();
  #checked: CertifiedBlock["certificate"] | undefined;

  constructor(
    options: ChecksOptions,
    report: (what: string) => void,
    coverage: Coverage = new Coverage(),
  ) {
    this.#coverage = coverage;
    this.#options = options;
    this.#report = report;
    const { chain, history = [], second = false } = options;
    this.second = second ? new SecondLedger(chain, history) : undefined;
    this.#decided = [chain.state.head, ...history.map(({ head }) => head)];
    this.#sets = new Sets(chain);
    this.laws = new Laws(chain);
    this.paidOnce = new PaidOnce({ coverage, report, startHeight: history.length });
    const setAt = (height: Height) => this.setAt(height);
    this.#seats = new Seats({ genesisMs: chain.genesis.timeMs, setAt, coverage, report });
    for (const { certified, head } of history) this.#advance(certified.block, head);
  }

  get isForked(): boolean {
    return this.forkedAt !== undefined;
  }

  /** Validators that evidence in a block has convicted. */
  get convicted(): number {
    return this.#convictions.size;
  }

  /** What convictions have burned up to a height: a twentieth of each bond. Only founders are ever convicted. */
  burnedBy(height: Height): bigint {
    const { validators, parameters } = this.#options.chain.genesis;
    const bonded = [...this.#convictions].filter(
      ([index, at]) => at <= height && validators[index]?.owner !== undefined,
    );
    return BigInt(bonded.length) * (parameters.validatorBond / 20n);
  }

  /** The validator set of a height. A change in block h takes effect at h + 2. */
  setAt(height: Height): ValidatorSet {
    return this.#sets.at(height).validators;
  }

  /** The same set, as indices into `chain.set`. */
  votersAt(height: Height): readonly number[] {
    return this.#sets.at(height).indices;
  }

  /** An honest validator has made a block durable. Returns whether it is the first at that height. */
  decides(subject: string, certified: CertifiedBlock, head: ChainHead): boolean {
    const { block, certificate } = certified;
    const { height } = block.header;
    // The sets may differ on the two sides of a fork.
    if (!this.isForked && (certificate !== this.#checked || certificate.height !== height)) {
      this.#verify(subject, certificate, head);
    }
    const known = this.#decided[height];
    if (known === undefined) {
      this.#decided[height] = head;
      this.#convict(block);
      this.#count(block, head);
      this.#advance(block, head);
      // After a fork, the block may have a different parent.
      if (!this.isForked) this.#checkBlock(subject, certified, head);
    } else if (!equalBytes(known.blockHash, head.blockHash)) {
      this.forkedAt ??= height;
      if (this.#options.mayFork !== true) {
        this.#report(`agreement: ${subject} decides another block than others`);
      }
    } else if (!equalBytes(known.stateRoot, head.stateRoot)) {
      this.#report(`state: ${subject} reaches another state than others`);
    }
    return known === undefined;
  }

  #advance(block: Block, { validatorState }: ChainHead): void {
    const { height } = block.header;
    const removed = this.#seats.decided(block, validatorState.members, this.laws.at(height));
    this.#sets.move(
      block,
      removed.map(({ validator }) => validator.publicKey),
    );
    if (!this.isForked) this.paidOnce.decided(block, this.laws.at(height).rulesVersion);
    this.laws.move(block, this.setAt(height + 1));
  }

  #count({ latePrecommits = [] }: Block, { height, validatorState }: ChainHead): void {
    this.#coverage.count("latePrecommits", latePrecommits.length);
    const before = this.#decided[height - 1]?.validatorState.rules?.rewardOutputs ?? [];
    const after = validatorState.rules?.rewardOutputs ?? before;
    // Nobody spends a reward in a run.
    const merged = before.filter(({ txid }) => !after.some((one) => equalBytes(one.txid, txid)));
    this.#coverage.count("mergedRewards", merged.length);
  }

  /** Checks the block's parent, limits, state root and spends. */
  #checkBlock(subject: string, { block }: CertifiedBlock, head: ChainHead): void {
    const { header, transactions } = block;
    const parent = this.#decided[header.height - 1];
    const { maxBlockTxs } = this.#options.chain.genesis.parameters;
    const isOnParent = parent !== undefined && equalBytes(header.parentHash, parent.blockHash);
    const isWithin = transactions.length <= maxBlockTxs;
    if (!isOnParent || !isWithin || !equalBytes(header.stateRoot, head.stateRoot)) {
      this.#report(`validity: ${subject} decides a block that is not valid there`);
    }
    const parentFault = parent === undefined ? undefined : this.#parentFault(block, parent);
    if (parentFault !== undefined)
      this.#report(
        `validity: ${subject} decides a block whose parent's certificate has ${parentFault}`,
      );
    for (const { txid, index } of transactions.flatMap(({ body }) => body.inputs)) {
      const coin = `${toHex(txid)}/${index}`;
      if (this.#spent.has(coin)) this.#report(`coins: ${subject} spends one that is spent`);
      this.#spent.add(coin);
    }
    const fault = this.second?.fault(block);
    if (fault !== undefined) this.#report(`validity: ${subject} decides a bad block: ${fault}`);
  }

  /** The defect of the parent's certificate in a block, if it has one. */
  #parentFault({ header, lastCommit }: CertifiedBlock["block"], parent: Decision) {
    const height = header.height - 1;
    if (height === 0) return lastCommit === undefined ? undefined : "no place here";
    if (lastCommit === undefined) return "no place";
    const { genesisHash } = this.#options.chain;
    const validators = this.setAt(height);
    return commitFault(lastCommit, {
      genesisHash,
      validators,
      height,
      blockHash: parent.blockHash,
    });
  }

  /** Checks that only faulty validators are convicted, and each only once. */
  #convict({ header, evidence }: CertifiedBlock["block"]): void {
    const { chain, culprits } = this.#options;
    const { oldest } = this.laws.at(header.height);
    for (const { publicKey, height } of evidence) {
      const age = header.height - height;
      if (age < 1 || height < oldest) this.#report(`evidence: convicts after ${age}`);
      const index = indexOfKey(chain, publicKey);
      if (!culprits.has(index)) this.#report(`evidence: convicts honest validator ${index}`);
      if (this.#convictions.has(index)) this.#report(`evidence: convicts ${index} once more`);
      this.#convictions.set(index, header.height);
    }
  }

  #verify(subject: string, certificate: CertifiedBlock["certificate"], head: ChainHead): void {
    const { height, blockHash } = head;
    const { genesisHash } = this.#options.chain;
    const claim = { genesisHash, validators: this.setAt(height), height, blockHash };
    const fault = commitFault(certificate, claim);
    if (fault !== undefined) this.#report(`certificate: ${subject}: ${fault}`);
    this.#checked = certificate;
  }
}

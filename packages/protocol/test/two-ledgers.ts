// Runs one chain through both ledgers, which must agree on each block's validity and state root. A bad block has
// correct roots wherever possible, so that only the broken rule can cause its rejection.

import { expect } from "vitest";
import { compareBytes, equalBytes, ZERO_HASH } from "../src/codec/bytes.ts";
import { decodeBlock, encodeBlock } from "../src/codec/chain.ts";
import { toHex } from "../src/codec/hex.ts";
import { isMarkerRow } from "../src/codec/out-point.ts";
import { certificateHashOf, validatorsHashOf } from "../src/crypto/ids.ts";
import type { Genesis } from "../src/genesis/types.ts";
import { type AppliedBlock, applyBlock } from "../src/ledger/apply-block.ts";
import { bondsOf } from "../src/ledger/block-members.ts";
import { buildBlock } from "../src/ledger/build-block.ts";
import { countMarkers } from "../src/ledger/markers.ts";
import { paramsAfter } from "../src/ledger/params.ts";
import { outPointKey } from "../src/ledger/utxo-view.ts";
import { ejectedOf } from "../src/ledger/validator-state.ts";
import type { Block, BlockHeader, Certificate, OutPoint, Transaction } from "../src/types/chain.ts";
import type { Evidence } from "../src/types/evidence.ts";
import type { ChainHead, Utxo } from "../src/types/ledger.ts";
import { type BlockPlan, type EvidencePlan, MAX_EVIDENCE_AGE, WALLETS } from "./block-plans.ts";
import {
  checkedOf,
  commitOf,
  type LedgerWorld,
  ledgerWorld,
  outputOf,
  sampleGenesis,
  VALIDATORS,
  walletOf,
} from "./ledger-fixtures.ts";
import {
  NaiveLedger,
  naiveEvidenceRoot,
  naiveTxRoot,
  type RootlessBlock,
} from "./naive/naive-ledger.ts";
import { plannedEvidence, plannedTx, spoil } from "./planned-blocks.ts";
import { plannedLate } from "./planned-rules.ts";
import { casesOf } from "./reached-cases.ts";

export class TwoLedgers {
  readonly #world: LedgerWorld;
  readonly #coins: Map<string, Utxo>;
  readonly #view = { utxo: (outPoint: OutPoint) => this.#coins.get(outPointKey(outPoint)) };
  readonly #naive: NaiveLedger;
  readonly #paidIds = new Set<string>();
  #head: ChainHead;
  #spentBefore: Utxo | undefined;
  accepted = 0;
  convicted = 0;
  /** Bonds that were paid back. */
  released = 0;
  /** The bonds that newcomers have locked, by number: 1, 10, 100. */
  readonly tiers = new Set<number>();
  /** Coins that validators have earned, fees and new ones. */
  earned = 0n;
  /** Why blocks were rejected, in the words of the naive ledger, and what valid ones did (reached-cases.ts). */
  readonly cases = new Set<string>();

  constructor(parameters: Partial<Genesis["parameters"]> = {}) {
    const genesis = sampleGenesis(WALLETS, {
      maxBlockBytes: 65_536,
      maxBlockTxs: 4,
      maxEvidenceAgeBlocks: MAX_EVIDENCE_AGE,
      maxEvidenceAgeMs: 4_000,
      // A wallet can afford Gold, and dividing this by 20 leaves a remainder.
      validatorBond: 50_007n,
      slotReward: 1_000_003n,
      rewardSlotMs: 4_000,
      ...parameters,
    });
    // Two of them have a bond, and the second is Silver.
    const validators = genesis.validators.map((one, i) => ({
      ...one,
      owner: i < 2 ? walletOf(i).address : undefined,
      tier: i === 1 ? ("Silver" as const) : undefined,
    }));
    this.#world = ledgerWorld({ ...genesis, validators });
    const { head, utxos, params } = this.#world;
    this.#head = head;
    this.#coins = new Map(utxos.map((utxo) => [outPointKey(utxo.outPoint), utxo]));
    const founders = VALIDATORS.map((one, i) => ({
      ...one,
      owner: validators[i]?.owner,
      bonds: i === 1 ? 10 : 1,
    }));
    this.#naive = new NaiveLedger(params, founders, {
      timestampMs: head.timestampMs,
      coins: utxos.map(({ address, value }) => [address, value] as const),
    });
  }

  get validators(): number {
    return this.#head.validatorState.nextValidators.length;
  }

  /** Runs one planned block through both, and returns why it is invalid. */
  play(plan: BlockPlan): string | undefined {
    const block = this.#blockOf(plan);
    // The real ledger gets decoded transactions, the naive one plain objects. Some planned evidence cannot be decoded.
    const { transactions } = decodeBlock(encodeBlock({ ...block, evidence: [] }));
    const onHead = { view: this.#view, head: this.#head, block: { ...block, transactions } };
    const real = applyBlock(onHead, this.#world.rules);
    const before = this.#naive.copy();
    const fault = this.#naive.apply(block);
    const verdict = real.ok ? "valid" : `${real.code}: ${real.reason}`;
    expect(real.ok, `naive says ${fault ?? "valid"}, applyBlock ${verdict}`).toBe(
      fault === undefined,
    );
    const cases = fault === undefined ? casesOf(block, before, this.#naive) : [fault];
    for (const name of cases) this.cases.add(name);
    if (real.ok) this.#notePayments(block);
    if (real.ok) this.#follow(real.value, before.minted);
    return fault;
  }

  #notePayments({ transactions }: Block): void {
    for (const terms of transactions.flatMap(({ body }) => body.terms ?? [])) {
      const id = `${toHex(terms.payer)}/${toHex(terms.paymentId)}`;
      if (this.#paidIds.has(id)) this.cases.add("an id is used again");
      this.#paidIds.add(id);
    }
  }

  /** Both ledgers have accepted a block. `minted` is the sum before it. */
  #follow({ created, spent, head, fees }: AppliedBlock, minted: bigint): void {
    for (const utxo of spent) this.#coins.delete(outPointKey(utxo.outPoint));
    for (const utxo of created) this.#coins.set(outPointKey(utxo.outPoint), utxo);
    const { feePot } = this.#head;
    this.#spentBefore = spent.find(({ outPoint }) => !isMarkerRow(outPoint)) ?? this.#spentBefore;
    this.#head = head;
    this.accepted += 1;
    const isNew = ({ height }: { height: number }): boolean => height === head.height;
    this.convicted += ejectedOf(head.validatorState).filter(isNew).length;
    const { members } = this.#naive.validators;
    for (const one of members.people()) if (one.registered > 0) this.tiers.add(one.bonds);
    this.released += members.paidOffAt(head.height).filter(({ bond }) => bond > 0n).length;
    this.earned += fees + feePot - head.feePot + (this.#naive.minted - minted);
    expect(equalBytes(head.stateRoot, this.#naive.stateRoot())).toBe(true);
    expect(head.supply).toBe(this.#naive.supply());
    expect(head.feePot).toBe(this.#naive.feePot);
    const bonds = bondsOf(head.validatorState.members);
    expect(bonds).toBe(this.#naive.bonds());
    const coins = head.supply + head.feePot + bonds + members.burned();
    const { supply, validatorState } = this.#world.head;
    expect(coins).toBe(supply + bondsOf(validatorState.members) + this.#naive.minted);
    expect(this.#coins.size).toBe(this.#naive.coins.size + this.#naive.markers.rows().length);
    expect(countMarkers(this.#view)).toBe(this.#naive.markers.payments.size);
  }

  /** An honest block of the transactions that are valid; buildBlock's own must be accepted. */
  build(plan: BlockPlan): void {
    const { rules, params } = this.#world;
    const present = { ...rules, params: paramsAfter(this.#head.validatorState, params) };
    const draft = {
      view: this.#view,
      head: this.#head,
      lastCommit: this.#lastCommit(plan),
      round: plan.round,
      proposer: this.#proposer(plan),
      timestampMs: this.#head.timestampMs + plan.stepMs,
      candidates: checkedOf(this.#transactions(plan), this.#view, present),
      evidence: this.#evidence(plan.evidence),
      latePrecommits: plannedLate(plan.late ?? [], this.#naive),
    };
    const { block, applied } = buildBlock(draft, this.#world.rules);
    expect(applyBlock({ ...draft, block }, this.#world.rules)).toEqual({
      ok: true,
      value: applied,
    });
    expect(this.#naive.copy().apply(block)).toBeUndefined();
  }

  #lastCommit({ commitRound, absent = 3 }: BlockPlan): Certificate | undefined {
    const { height, blockHash } = this.#head;
    if (height === 0) return undefined;
    const signers = this.#naive.validators.setAt(height).map((_, index) => index !== absent);
    const signatures = signers.filter(Boolean).map(() => new Uint8Array(64));
    return { ...commitOf(height, blockHash, commitRound), signers, signatures };
  }

  #proposer({ round }: BlockPlan): Uint8Array {
    const set = this.#naive.validators.setAt(this.#head.height + 1);
    return set[round % set.length]?.publicKey ?? ZERO_HASH;
  }

  /** In the required order, unless the plan breaks it. */
  #evidence(plans: readonly EvidencePlan[]): Evidence[] {
    const pieces = plans.map((plan) => plannedEvidence(plan, this.#head.height + 1));
    const sorted = pieces.sort((a, b) => compareBytes(a.publicKey, b.publicKey));
    const isTwice = plans.some(({ fault }) => fault === "twice");
    return sorted.filter(
      (piece, i) => isTwice || !equalBytes(piece.publicKey, sorted[i - 1]?.publicKey ?? ZERO_HASH),
    );
  }

  #transactions({ txs: plans, stepMs }: BlockPlan): Transaction[] {
    const pool = [...this.#coins.values()].filter(isSpendable);
    const timeMs = this.#head.timestampMs + stepMs;
    const context = { spentBefore: this.#spentBefore, chain: this.#naive, timeMs };
    const transactions: Transaction[] = [];
    for (const plan of plans) {
      const picked = [...new Set(plan.picks.map((pick) => pool.at(pick % pool.length) as Utxo))];
      const tx = plannedTx(plan, picked, context);
      // "again" leaves its inputs there, for a later transaction of the block to spend once more.
      if (plan.fault !== "again") for (const utxo of picked) pool.splice(pool.indexOf(utxo), 1);
      // Later transactions of the block may spend what this one makes.
      const made = tx.body.outputs.map((_, index) => outputOf(tx, index, this.#head.height + 1));
      pool.push(...made.filter(isSpendable));
      transactions.push(tx);
      if (pool.length === 0) break;
    }
    return transactions;
  }

  #blockOf(plan: BlockPlan): Block {
    const planned = this.#transactions(plan);
    const transactions = plan.fault === "reversed" ? planned.toReversed() : planned;
    const evidence = this.#evidence(plan.evidence);
    const lastCommit = this.#lastCommit(plan);
    const sets = this.#naive.validators;
    const place = {
      proposer: this.#proposer(plan),
      timestampMs: this.#head.timestampMs + plan.stepMs,
    };
    const latePrecommits = plannedLate(plan.late ?? [], this.#naive);
    const whole = { transactions, lastCommit, evidence, latePrecommits, header: place };
    const header: BlockHeader = {
      version: this.#naive.law.active.version + 1,
      height: this.#head.height + 1,
      round: plan.round,
      parentHash: this.#head.blockHash,
      lastCommitHash: lastCommit === undefined ? ZERO_HASH : certificateHashOf(lastCommit),
      validatorsHash: validatorsHashOf(sets.setAt(this.#head.height + 1)),
      nextValidatorsHash: validatorsHashOf(sets.setAt(this.#head.height + 2)),
      txRoot: naiveTxRoot(transactions),
      evidenceRoot: naiveEvidenceRoot(evidence, latePrecommits),
      stateRoot: honestRoot(this.#naive.copy(), whole),
      ...place,
    };
    return spoil({ ...whole, header }, plan.fault, this.#head);
  }
}

/** Plays blocks that must all be valid. */
export function playAll(
  ledgers: TwoLedgers,
  ...plans: readonly (BlockPlan | readonly BlockPlan[])[]
): void {
  for (const plan of plans.flat()) expect(ledgers.play(plan)).toBeUndefined();
}

/**
 * Whether the coin alone pays the largest planned fee and three outputs above the dust limit. A plan without a fault
 * must give a valid transaction, and a reward may be as small as 1 satoshi.
 */
const isSpendable = ({ value }: Utxo): boolean => value >= 10_000n;

/** The Byzantine proposer's root. If it has invented coins beyond 64 bits, any root will do. */
function honestRoot(culprit: NaiveLedger, block: RootlessBlock): Uint8Array {
  const root = culprit.rootWithoutRules(block);
  const sane = culprit.feePot >= 0n && culprit.supply() < 2n ** 64n;
  return sane ? root : ZERO_HASH;
}

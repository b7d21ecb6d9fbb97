// A second, deliberately naive ledger: a map of strings, bytes assembled by hand, the accumulator recomputed at every
// block, signatures by OpenSSL, and validators derived from the whole history (naive-validators.ts). It shares only
// types with src/ledger, so a mistake must be made twice to go unnoticed. The simulator also checks decided blocks with
// it.

import { createHash } from "node:crypto";
import type { LedgerParams } from "../../src/ledger/params.ts";
import type { Block, Certificate, LatePrecommit, Transaction } from "../../src/types/chain.ts";
import type { Evidence } from "../../src/types/evidence.ts";
import { verifyByOpenSsl } from "../crypto/verify-openssl.ts";
import { bitList, container, hexOf, little, precommitBytes, sha, tag } from "./naive-bytes.ts";
import { NaiveLate, naiveLateId } from "./naive-late.ts";
import { type Law, NaiveLaw } from "./naive-law.ts";
import { expiryFault, NaiveMarkers } from "./naive-markers.ts";
import { type Founder, keysOf, markOf } from "./naive-members.ts";
import { NaiveRewards, type Pay, payKey } from "./naive-rewards.ts";
import { NaiveValidators, naiveEvidenceId, setHash, wishesIn } from "./naive-validators.ts";
import { isSigned, wishIn } from "./naive-wishes.ts";

interface Coin {
  readonly value: bigint;
  readonly address: string;
  readonly height: number;
  /** What it adds to the accumulator: 1,024 lanes of two bytes, stretched once, when the coin is made. */
  readonly lanes: Uint16Array;
}

function newCoin(key: string, value: bigint, address: Uint8Array, height: number): Coin {
  const [txid = "", index = ""] = key.split("/");
  const element = Buffer.concat([
    tag("TIME/utxo/1"),
    Buffer.from(txid, "hex"),
    little(Number(index), 4),
    little(value, 8),
    address,
    little(height, 8),
  ]);
  const bytes = createHash("shake128", { outputLength: 2048 }).update(element).digest();
  const lanes = new Uint16Array(1024);
  for (let i = 0; i < 1024; i++) lanes[i] = (bytes[2 * i] ?? 0) + 256 * (bytes[2 * i + 1] ?? 0);
  return { value, address: hexOf(address), height, lanes };
}

function bodyBytes({ version, inputs, outputs, payload, terms }: Transaction["body"]): Buffer {
  const ins = Buffer.concat(inputs.flatMap(({ txid, index }) => [txid, little(index, 4)]));
  const outs = Buffer.concat(outputs.flatMap((o) => [little(o.value, 8), o.address]));
  if (terms === undefined) return container(little(version, 2), [ins], [outs], [payload]);
  const { references, payer, paymentId, expiresAtMs, fee, orderHash } = terms;
  const refs = Buffer.concat(references.flatMap((r) => [little(r.index, 2), r.reference]));
  const stated = [payer, paymentId, little(expiresAtMs, 8), little(fee, 8), orderHash];
  return container(little(version, 2), [ins], [outs], [payload], [refs], ...stated);
}

function txBytes({ body, witnesses }: Transaction): Buffer {
  const kind = body.terms === undefined ? [] : [little(1, 1)];
  const signed = Buffer.concat(witnesses.flatMap((w) => [...kind, w.publicKey, w.signature]));
  return container([bodyBytes(body)], [signed]);
}

function certificateBytes(c: Certificate): Buffer {
  const packed = bitList(c.signers);
  const fixed = [little(c.type, 1), little(c.height, 8), little(c.round, 4), c.blockHash];
  return Buffer.concat([
    ...fixed,
    little(53, 4),
    little(53 + packed.length, 4),
    packed,
    ...c.signatures,
  ]);
}

function tree(leaves: readonly Buffer[]): Buffer {
  if (leaves.length === 0) return sha();
  if (leaves.length === 1) return sha(Buffer.from([0]), leaves[0] as Buffer);
  let half = 1;
  while (half * 2 < leaves.length) half *= 2;
  return sha(Buffer.from([1]), tree(leaves.slice(0, half)), tree(leaves.slice(half)));
}

export const naiveTxRoot = (transactions: readonly Transaction[]): Buffer =>
  tree(transactions.map((tx) => sha(tag("TIME/witness/1"), txBytes(tx))));

/** What header.evidenceRoot must hold. */
export const naiveEvidenceRoot = (
  evidence: readonly Evidence[],
  late: readonly LatePrecommit[] = [],
): Buffer => tree([...evidence.map(naiveEvidenceId), ...late.map(naiveLateId)]);

const headerHash = (h: Block["header"]): Buffer =>
  sha(
    tag("TIME/header/2"),
    little(h.version, 2),
    little(h.height, 8),
    little(h.round, 4),
    h.parentHash,
    h.lastCommitHash,
    h.validatorsHash,
    h.nextValidatorsHash,
    h.txRoot,
    h.evidenceRoot,
    h.stateRoot,
    h.proposer,
    little(h.timestampMs, 8),
  );

const txidText = (tx: Transaction): string => hexOf(sha(tag("TIME/tx/1"), bodyBytes(tx.body)));

export interface RootlessBlock extends Omit<Block, "header"> {
  readonly header: Pick<Block["header"], "timestampMs" | "proposer">;
}

export class NaiveLedger {
  readonly coins = new Map<string, Coin>();
  feePot = 0n;
  /** Since the genesis. */
  minted = 0n;
  height = 0;
  timestampMs: number;
  tip: string;
  validators: NaiveValidators;
  law: NaiveLaw;
  late = new NaiveLate();
  markers = new NaiveMarkers();
  /** By address: the outpoint of its last reward under version 2. */
  lastRewards: ReadonlyMap<string, string> = new Map();
  #rewards: NaiveRewards;
  readonly #params: LedgerParams;
  readonly #verify: typeof verifyByOpenSsl;

  constructor(
    params: LedgerParams,
    set: readonly Founder[],
    start: {
      timestampMs: number;
      coins: readonly (readonly [address: Uint8Array, value: bigint])[];
      verify?: typeof verifyByOpenSsl;
    },
  ) {
    this.#params = params;
    this.#verify = start.verify ?? verifyByOpenSsl;
    this.tip = hexOf(params.genesisHash);
    this.validators = new NaiveValidators(set, this.tip, params);
    this.law = new NaiveLaw(params);
    this.#rewards = new NaiveRewards(params);
    this.timestampMs = start.timestampMs;
    for (const [i, [address, value]] of start.coins.entries()) {
      const key = `${this.tip}/${i}`;
      this.coins.set(key, newCoin(key, value, address, 0));
    }
  }

  supply(): bigint {
    return [...this.coins.values()].reduce((sum, coin) => sum + coin.value, 0n);
  }

  stateRoot(): Buffer {
    const totals = new Uint16Array(1024);
    const rows = this.markers.rows().map(([key, bytes, height]) => newCoin(key, 0n, bytes, height));
    for (const { lanes } of [...this.coins.values(), ...rows])
      for (let i = 0; i < 1024; i++) totals[i] = (totals[i] ?? 0) + (lanes[i] ?? 0);
    const sum = Buffer.alloc(2048);
    for (let i = 0; i < 1024; i++) sum.writeUInt16LE(totals[i] ?? 0, 2 * i);
    return sha(
      tag("TIME/state/2"),
      sha(sum),
      little(this.feePot, 8),
      little(this.supply(), 8),
      this.validators.hash(this.#rewards.bytes(), this.#ruleState()),
    );
  }

  #ruleState(): Buffer | undefined {
    const outpoints = [...this.lastRewards]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, key]) => key.split("/"))
      .flatMap(([txid = "", index]) => [Buffer.from(txid, "hex"), little(Number(index), 4)]);
    const uncounted = this.late.bytes(this.law.height);
    return this.law.bytes(uncounted, Buffer.concat(outpoints), this.validators.votes.bytes());
  }

  /** The root that a Byzantine proposer would put into the header of an invalid block. */
  rootWithoutRules(block: RootlessBlock): Buffer {
    const before = this.#coinsNow();
    for (const [position, tx] of block.transactions.entries())
      this.#applyWithoutRules(tx, position);
    this.#advance(block, before);
    return this.stateRoot();
  }

  #coinsNow(): { feePot: bigint; all: bigint } {
    return { feePot: this.feePot, all: this.supply() + this.feePot + this.bonds() };
  }

  /** Advances the validators, releases expired bonds, pays the rewards of a finished slot, and counts approvals. */
  #advance(block: RootlessBlock, before: { feePot: bigint; all: bigint }): void {
    const { timestampMs: timeMs } = block.header;
    const proposer = hexOf(block.header.proposer);
    const law = this.law.next();
    const { rulesVersion: version, slotReward } = law;
    const signatures = this.#countSignatures(block, law);
    this.validators.advance(block, law, (key) => this.#rewards.lastSigned(key));
    const height = this.height + 1;
    this.markers.end(height, timeMs);
    const { members } = this.validators;
    const gone = members.paidOffAt(height);
    for (const key of members.markedAt(height).map(markOf))
      this.coins.set(key, newCoin(key, 0n, Buffer.alloc(20), height));
    const people = members.known(height);
    const { pays, minted } = this.#rewards.due({ ...before, timeMs, proposer, people, slotReward });
    this.minted += minted;
    if (pays.length > 0) this.feePot -= before.feePot;
    const bonds = gone.flatMap(({ owner, bond }) => (bond > 0n ? [[owner, bond] as const] : []));
    for (const [i, pay] of bonds.entries()) this.#pay(pay, i);
    const paid = pays.map(([owner, value], i) => {
      const sum = value + this.#absorb(this.lastRewards.get(owner) ?? "");
      return [owner, this.#pay([owner, sum], bonds.length + i)] as const;
    });
    if (version >= 2 && paid.length > 0) {
      const kept = [...this.lastRewards].filter(
        ([address, key]) => this.coins.has(key) && people.some(({ owner }) => owner === address),
      );
      this.lastRewards = new Map([...kept, ...paid]);
    }
    this.#rewards.add({ timeMs, version, signatures, members: people.flatMap(keysOf) });
    const parent = { height: this.height, timeMs: this.timestampMs, hash: this.tip };
    const voters = this.validators.keysAt(height + 1);
    this.law.end({ parent, timeMs, wishes: wishesIn(block), voters });
  }

  /** The signatures that a block carries. */
  #countSignatures({ lastCommit, latePrecommits = [] }: RootlessBlock, law: Law) {
    if (lastCommit === undefined) return [];
    const { height } = this;
    const keys = this.validators.keysAt(height);
    const missing = keys.map((_, i) => lastCommit.signers[i] !== true);
    if (law.rulesVersion >= 2) this.late = this.late.with({ height, missing }, latePrecommits);
    const late = latePrecommits.flatMap(({ height: at, validatorIndex }) => {
      const key = this.validators.keysAt(at)[validatorIndex];
      return key === undefined ? [] : [{ key, height: at }];
    });
    return [...keys.filter((_, i) => !missing[i]).map((key) => ({ key, height })), ...late];
  }

  /** Creates the `index`th payout of the next block, and returns its outpoint. */
  #pay(pay: Pay, index: number): string {
    const key = payKey(pay, this.height + 1, index);
    this.coins.set(key, newCoin(key, pay[1], Buffer.from(pay[0], "hex"), this.height + 1));
    return key;
  }

  /** Removes a coin if it is unspent, and returns its value. */
  #absorb(key: string): bigint {
    const value = this.coins.get(key)?.value ?? 0n;
    this.coins.delete(key);
    return value;
  }

  /** Locked by validators. */
  bonds(): bigint {
    return this.validators.members.bonds(this.height);
  }

  #bondOf({ body }: Transaction): bigint {
    return BigInt(wishIn(body.payload)?.bonds ?? 0) * this.#params.validatorBond;
  }

  /** Spends and creates coins without checking any rule. */
  #applyWithoutRules(tx: Transaction, position: number): void {
    const { inputs, outputs, terms } = tx.body;
    const height = this.height + 1;
    for (const { txid, index } of inputs) this.feePot += this.#absorb(`${hexOf(txid)}/${index}`);
    this.feePot -= this.#bondOf(tx);
    const txid = txidText(tx);
    for (const [i, { value, address }] of outputs.entries()) {
      const key = `${txid}/${i}`;
      this.coins.set(key, newCoin(key, value, address, height));
      this.feePot -= value;
    }
    if (terms !== undefined) this.markers.add(terms, txid, { height, position });
  }

  copy(): NaiveLedger {
    const start = { timestampMs: this.timestampMs, coins: [], verify: this.#verify };
    const other = new NaiveLedger(this.#params, [], start);
    for (const [key, coin] of this.coins) other.coins.set(key, coin);
    other.feePot = this.feePot;
    other.minted = this.minted;
    other.#rewards = this.#rewards.copy();
    other.validators = this.validators.copy();
    other.law = this.law.copy();
    other.late = this.late;
    other.markers = this.markers.copy();
    other.lastRewards = this.lastRewards;
    other.height = this.height;
    other.tip = this.tip;
    return other;
  }

  /** Applies the block if it is valid. Otherwise returns why not. */
  apply(block: Block): string | undefined {
    const law = this.law.next();
    const fault =
      this.#headerFault(block, law) ??
      this.#bodyFault(block, law) ??
      this.#evidenceFault(block, law) ??
      this.#lateFault(block);
    if (fault !== undefined) return fault;
    const next = this.copy();
    const before = next.#coinsNow();
    for (const [position, tx] of block.transactions.entries()) {
      const txFault =
        next.#termsFault(tx, law, block.header.timestampMs) ?? next.#transactionFault(tx, law);
      if (txFault !== undefined) return txFault;
      next.#applyWithoutRules(tx, position);
    }
    const wishFault = this.#wishFault(block, law);
    if (wishFault !== undefined) return wishFault;
    next.#advance(block, before);
    if (!next.stateRoot().equals(block.header.stateRoot)) return "state root";
    this.coins.clear();
    for (const [key, coin] of next.coins) this.coins.set(key, coin);
    this.feePot = next.feePot;
    this.minted = next.minted;
    this.#rewards = next.#rewards;
    this.law = next.law;
    this.late = next.late;
    this.markers = next.markers;
    this.lastRewards = next.lastRewards;
    this.height += 1;
    this.timestampMs = block.header.timestampMs;
    this.tip = hexOf(headerHash(block.header));
    this.validators = next.validators;
    this.validators.hashes.push(this.tip);
    return undefined;
  }

  #wishFault(block: Block, law: Law): string | undefined {
    for (const { key, change, claim } of wishesIn(block)) {
      const fault =
        (change && this.law.fault(key, change, this.validators.keysAt(this.height + 2))) ??
        (claim && this.validators.claimFault(claim, law, this.timestampMs));
      if (fault !== undefined) return fault;
    }
    return this.validators.wishFault(block, law, (key) => this.#rewards.lastSigned(key));
  }

  #lateFault({ header, latePrecommits }: Block): string | undefined {
    if (latePrecommits === undefined) return undefined;
    const fault = this.late.fault(latePrecommits, header.height);
    if (fault !== undefined) return fault;
    const isSound = (one: LatePrecommit): boolean => {
      const blockHash = Buffer.from(this.validators.hashes[one.height] ?? "", "hex");
      const message = precommitBytes(this.#params.genesisHash, one, blockHash);
      const signer = this.validators.setAt(one.height)[one.validatorIndex];
      return signer !== undefined && this.#verify(one.signature, message, signer.publicKey);
    };
    return latePrecommits.every(isSound) ? undefined : "late signature";
  }

  #headerFault({ header, lastCommit }: Block, { rulesVersion }: Law): string | undefined {
    if (rulesVersion > 4) return "unknown rules";
    if (header.version !== rulesVersion + 1) return "version";
    if (header.height !== this.height + 1) return "height";
    if (hexOf(header.parentHash) !== this.tip) return "parent";
    if (header.timestampMs <= this.timestampMs) return "time";
    const set = this.validators.setAt(header.height);
    const next = this.validators.setAt(header.height + 1);
    if (hexOf(header.validatorsHash) !== hexOf(setHash(set))) return "validators";
    if (hexOf(header.nextValidatorsHash) !== hexOf(setHash(next))) return "next validators";
    if (!set.some((v) => hexOf(v.publicKey) === hexOf(header.proposer))) return "proposer";
    const named = hexOf(header.lastCommitHash);
    if (this.height === 0) {
      return lastCommit === undefined && named === "00".repeat(32) ? undefined : "first commit";
    }
    if (lastCommit === undefined || lastCommit.type !== 2) return "commit type";
    if (lastCommit.height !== this.height || hexOf(lastCommit.blockHash) !== this.tip)
      return "commit";
    const hash = sha(tag("TIME/cert/1"), certificateBytes(lastCommit));
    return named === hexOf(hash) ? undefined : "commit hash";
  }

  #bodyFault({ header, transactions }: Block, law: Law): string | undefined {
    if (transactions.length > this.#params.maxBlockTxs) return "count";
    const size = transactions.reduce((sum, tx) => sum + txBytes(tx).length, 0);
    let limit = law.maxBlockBytes;
    for (let i = 0; i < header.round && limit > 1; i++) limit = Math.floor(limit / 2);
    if (size > Math.max(limit, 65536)) return "size";
    return naiveTxRoot(transactions).equals(header.txRoot) ? undefined : "tx root";
  }

  #evidenceFault({ header, evidence, latePrecommits }: Block, law: Law): string | undefined {
    if (!naiveEvidenceRoot(evidence, latePrecommits).equals(header.evidenceRoot))
      return "evidence root";
    return this.validators.fault(evidence, { ...law, verify: this.#verify });
  }

  #termsFault({ body }: Transaction, law: Law, timeMs: number): string | undefined {
    const { version, outputs, terms } = body;
    if (version !== (terms === undefined ? 1 : 2)) return "tx version";
    if (terms === undefined) return undefined;
    if (law.rulesVersion < 4) return "terms before version 4";
    const indices = terms.references.map(({ index }) => index);
    const inOrder = [...outputs.keys()].filter((index) => indices.includes(index));
    if (indices.join() !== inOrder.join()) return "references";
    return this.markers.has(terms) ? "payment id used" : expiryFault(terms, timeMs);
  }

  #transactionFault(tx: Transaction, law: Law): string | undefined {
    const { inputs, outputs, payload, terms } = tx.body;
    const wish = wishIn(payload);
    if (payload.length !== 0) {
      const rules = { ...law, verify: this.#verify };
      if (wish === undefined || !isSigned(wish, tx.body, rules)) return "tx payload";
    }
    if (inputs.length < 1 || inputs.length > 512) return "tx inputs";
    if (outputs.length < 1 || outputs.length > 512) return "tx outputs";
    if (txBytes(tx).length > 65536) return "tx size";
    const keys = new Set(inputs.map(({ txid, index }) => `${hexOf(txid)}/${index}`));
    const coins = [...keys].flatMap((key) => this.coins.get(key) ?? []);
    if (coins.length < inputs.length) return "input";
    const owners = coins.map(({ address }) => address);
    const signers = terms === undefined ? owners : [...new Set([hexOf(terms.payer), ...owners])];
    const witnessFault = this.#witnessFault(tx, signers);
    if (witnessFault !== undefined) return witnessFault;
    const [available, paid] = [coins.reduce((sum, { value }) => sum + value, 0n), paidBy(tx)];
    if (paid >= 2n ** 64n || available >= 2n ** 64n) return "amounts";
    const fee = available - paid - this.#bondOf(tx);
    return terms !== undefined && terms.fee !== fee ? "stated fee" : priceFault(tx, fee, law);
  }

  #witnessFault(tx: Transaction, signers: readonly string[]): string | undefined {
    if (tx.witnesses.length !== signers.length) return "witness count";
    const txid = Buffer.from(txidText(tx), "hex");
    const message = Buffer.concat([tag("TIME/tx-sig/1"), this.#params.genesisHash, txid]);
    for (const [i, { publicKey, signature }] of tx.witnesses.entries()) {
      if (hexOf(sha(publicKey)).slice(0, 40) !== signers[i]) return "witness key";
      if (!this.#verify(signature, message, publicKey)) return "signature";
    }
    return undefined;
  }
}

const paidBy = ({ body }: Transaction): bigint =>
  body.outputs.reduce((sum, { value }) => sum + value, 0n);

/** Why the law does not allow a transaction's outputs, or this fee for it. */
export function priceFault(tx: Transaction, fee: bigint, law: Law): string | undefined {
  const { inputs, outputs, payload } = tx.body;
  if (outputs.some(({ value }) => value < law.dust)) return "dust";
  if (fee < law.minFee) return "fee";
  // In whole numbers: 1,000 × fee ≥ x is the same as rounding x / 1,000 up.
  if (law.rulesVersion < 2)
    return fee * 1000n < paidBy(tx) * BigInt(law.feePermille) ? "fee share" : undefined;
  const size = 22 + 132 * inputs.length + 28 * outputs.length + payload.length;
  const weight = size + 1000 * (outputs.length - inputs.length - 1);
  return fee * 1000n < law.minFee * BigInt(weight) ? "fee by weight" : undefined;
}

// What the plans of block-plans.ts describe, as transactions, evidence and blocks, with their faults in them.

import { ZERO_HASH } from "../src/codec/bytes.ts";
import { fromHex } from "../src/codec/hex.ts";
import { encodeMemberRequest } from "../src/codec/member-request.ts";
import {
  admissionSignBytes,
  approveSignBytes,
  exitSignBytes,
  memberVoteSignBytes,
  readySignBytes,
  registerSignBytes,
  rotateSignBytes,
  txSignBytes,
  withdrawSignBytes,
} from "../src/codec/sign-bytes.ts";
import { certificateHashOf, txidOf } from "../src/crypto/ids.ts";
import type { SigningKey } from "../src/crypto/keys.ts";
import { keyHashOf } from "../src/crypto/pure-keys.ts";
import { type LedgerParams, requiredFee, type TxShape } from "../src/ledger/params.ts";
import {
  type Block,
  type BlockHeader,
  type OutPoint,
  PREVOTE,
  type Transaction,
} from "../src/types/chain.ts";
import type { Evidence } from "../src/types/evidence.ts";
import type { ChainHead, Utxo } from "../src/types/ledger.ts";
import type { MemberRequest } from "../src/types/member-request.ts";
import { bondOfTier } from "../src/types/tiers.ts";
import {
  type BlockPlan,
  type EvidencePlan,
  MAX_EVIDENCE_AGE,
  type RequestPlan,
  type TxPlan,
  WALLETS,
} from "./block-plans.ts";
import {
  commitOf,
  doubleSigned,
  GENESIS_HASH,
  ownerOf,
  transfer,
  VALIDATOR_KEYS,
  walletOf,
} from "./ledger-fixtures.ts";
import type { NaiveLedger } from "./naive/naive-ledger.ts";
import { plannedTerms } from "./payment-plans.ts";
import {
  memberNodeOf,
  nodeKeyOf,
  ownerKeyOf,
  plannedChange,
  plannedMotion,
  plannedReport,
  SIGNERS,
  voterAt,
} from "./planned-rules.ts";
import { ADMISSION_KEY } from "./rule-plans.ts";

/** Evidence for the block of `height`, spoiled as planned. */
export function plannedEvidence(
  { fault, culprit, kind, age }: EvidencePlan,
  height: number,
): Evidence {
  const key = VALIDATOR_KEYS[culprit] as (typeof VALIDATOR_KEYS)[number];
  const heights = { future: height, old: height - MAX_EVIDENCE_AGE - 1, heightZero: 0 };
  const at = fault in heights ? heights[fault as keyof typeof heights] : height - age;
  const place = { kind, height: Math.max(0, at), round: age };
  const piece = doubleSigned(fault === "stranger" ? walletOf(5).key : key, place);
  const { first } = piece;
  if (fault === "sameBlock") return { ...piece, second: first };
  if (fault === "otherKind") {
    return { ...piece, kind: kind === "doublePrevote" ? "doublePrecommit" : "doublePrevote" };
  }
  if (fault !== "badSignature") return piece;
  return { ...piece, second: { ...piece.second, signature: first.signature } };
}

/** What a planned transaction may know of the chain. */
export interface PlanContext {
  readonly spentBefore: Utxo | undefined;
  readonly chain: NaiveLedger;
  /** Of its block. */
  readonly timeMs: number;
}

/** The key that a request names first. */
function askingKey({ fault, kind, who }: RequestPlan, chain: NaiveLedger): SigningKey {
  const isVote = kind === "approve" || kind === "memberVote";
  if (!isVote && kind !== "withdraw") return SIGNERS[who] as SigningKey;
  if (fault === "stranger") return walletOf(99).key;
  return isVote ? voterAt(chain, chain.height + 2, who) : ownerKeyOf(chain, who);
}

function plannedPayload(plan: RequestPlan, firstInput: OutPoint, chain: NaiveLedger): Uint8Array {
  const { fault } = plan;
  const input =
    fault === "otherInput" ? { ...firstInput, index: firstInput.index + 1 } : firstInput;
  const encoded = encodeMemberRequest(plannedRequest(plan, input, chain));
  // An approval becomes a revocation or the reverse, and a change of the members gets the next kind.
  if (fault === "flipped") return encoded.with(0, 19 - (encoded[0] ?? 0));
  if (fault === "malformed") return encoded.with(97, 1 + (encoded[97] ?? 0));
  return fault === "short" ? encoded.subarray(0, -1) : encoded;
}

function plannedRequest(plan: RequestPlan, input: OutPoint, chain: NaiveLedger): MemberRequest {
  const { fault, kind, who, back, tier = "Bronze" } = plan;
  const { hashes } = chain.validators;
  const key = askingKey(plan, chain);
  const { publicKey } = key;
  const signer = fault === "otherSigner" ? nodeKeyOf(who) : key;
  if (plan.motion !== undefined) {
    const vote = { change: plannedMotion(plan.motion), approves: plan.motion.revokes !== true };
    const signature = signer.sign(memberVoteSignBytes(GENESIS_HASH, input, vote));
    return { kind: "memberVote", publicKey, ...vote, signature };
  }
  if (kind === "withdraw") {
    const signature = signer.sign(withdrawSignBytes(GENESIS_HASH, input, memberNodeOf(who)));
    return { kind, publicKey, nodeKey: memberNodeOf(who), signature };
  }
  if (plan.claim !== undefined) return { publicKey, ...plannedReport(plan.claim, signer, chain) };
  if (plan.change !== undefined) {
    const change = plannedChange(plan.change, chain);
    const signature = signer.sign(approveSignBytes(GENESIS_HASH, input, change));
    return { kind: "approve", publicKey, change, signature };
  }
  if (kind === "exit")
    return { kind, publicKey, signature: signer.sign(exitSignBytes(GENESIS_HASH, input)) };
  if (kind === "ready") {
    const blockHash = fromHex(hashes.at(-1 - back) ?? hashes[0] ?? "", 32);
    const signature = signer.sign(readySignBytes(GENESIS_HASH, input, blockHash));
    return { kind, publicKey, blockHash, signature };
  }
  if (kind === "rotate") {
    const next = SIGNERS[(who + 1) % SIGNERS.length] as SigningKey;
    const keys = { publicKey, newKey: next.publicKey };
    const signBytes = rotateSignBytes(GENESIS_HASH, input, keys);
    const newSignature = next.sign(signBytes);
    return { kind, ...keys, signature: signer.sign(signBytes), newSignature };
  }
  const nodeKey = nodeKeyOf(fault === "nodeKey" ? 4 : who).publicKey;
  const owner = who === 4 ? keyHashOf(publicKey) : walletOf(who % WALLETS).address;
  const keys = { publicKey, nodeKey, owner, tier };
  const signed = fault === "otherTier" ? { ...keys, tier: "Silver" as const } : keys;
  const signBytes = registerSignBytes(GENESIS_HASH, input, signed);
  const nodeSignature = nodeKeyOf(who).sign(signBytes);
  const admittedBy = fault === "notAdmitted" ? key : ADMISSION_KEY;
  const admission = admittedBy.sign(admissionSignBytes(GENESIS_HASH, keys));
  return {
    kind: "register",
    ...keys,
    signature: signer.sign(signBytes),
    nodeSignature,
    admission,
  };
}

export function plannedTx(
  plan: TxPlan,
  picked: readonly Utxo[],
  { spentBefore, chain, timeMs }: PlanContext,
): Transaction {
  const { fault, to, request } = plan;
  const law = chain.law.next();
  const { validatorBond: bond, dust, minFee } = law;
  const inputs = fault === "twice" ? [...picked, ...picked] : [...picked];
  if (fault === "missing")
    inputs.push({ ...(picked[0] as Utxo), outPoint: { txid: ZERO_HASH, index: 3 } });
  if (fault === "spentBefore" && spentBefore !== undefined) inputs.push(spentBefore);
  const paidTier = request?.fault === "oneBond" ? undefined : request?.tier;
  const locked = request?.kind === "register" ? bondOfTier(paidTier ?? "Bronze", bond) : 0n;
  const sum = picked.reduce((total, { value }) => total + value, -locked);
  const [firstPicked] = picked;
  const payload = request && firstPicked && plannedPayload(request, firstPicked.outPoint, chain);
  const small = { dust: [dust - 1n], dustEdge: [dust] }[fault as string] ?? [];
  const most = mostPayable(sum, law, {
    inputs: inputs.length,
    outputs: plan.outputs + small.length,
    payloadBytes: payload?.length ?? 0,
  });
  let rest = most - BigInt(plan.fee) - (small[0] ?? 0n);
  if (fault === "feeEdge") rest = most + BigInt(plan.fee === 0 ? 1 : 0);
  if (fault === "feeLow") rest = sum - minFee + 1n;
  if (fault === "feeShare") rest = sum - sum / 1010n;
  if (fault === "overspend") rest = sum + 1_000n;
  const share = rest / BigInt(plan.outputs);
  const outputs = Array.from({ length: plan.outputs }, (_, i) => ({
    value: i === 0 ? rest - share * BigInt(plan.outputs - 1) : share,
    address: walletOf((to + i) % WALLETS).address,
  }));
  for (const value of small) outputs.push({ value, address: walletOf(to).address });
  if (fault === "overflow") outputs.push({ value: 2n ** 64n - 1n, address: walletOf(to).address });
  const safe = outputs.map((output) => ({
    ...output,
    value: output.value > 0n ? output.value : 1n,
  }));
  const fee = safe.reduce((left, { value }) => left - value, sum);
  const body = {
    ...(payload && { payload }),
    ...(plan.terms && { terms: plannedTerms(plan.terms, { timeMs, fee, outputs }) }),
    ...(fault === "version" && { version: plan.terms ? 1 : 2 }),
    ...(fault === "payload" && { payload: Uint8Array.of(7) }),
  };
  return withWitnessFault(transfer(inputs, fault === "noOutput" ? [] : safe, body), fault, picked);
}

function withWitnessFault(
  tx: Transaction,
  fault: TxPlan["fault"],
  picked: readonly Utxo[],
): Transaction {
  const [first, ...others] = tx.witnesses;
  if (first === undefined) return tx;
  if (fault === "noWitness") return { ...tx, witnesses: others };
  if (fault === "foreignKey") {
    const { key } = walletOf(99);
    const signature = key.sign(txSignBytes(GENESIS_HASH, txidOf(tx.body)));
    return { ...tx, witnesses: [{ publicKey: key.publicKey, signature }, ...others] };
  }
  if (fault === "badSignature") {
    const signature = ownerOf((picked[0] as Utxo).address).key.sign(ZERO_HASH);
    return { ...tx, witnesses: [{ ...first, signature }, ...others] };
  }
  return tx;
}

/** The largest sum of outputs for which inputs of `sum` still pay the least fee. */
function mostPayable(sum: bigint, law: LedgerParams, shape: Omit<TxShape, "outputsSum">): bigint {
  const outputsSum = (sum * 1000n) / 1001n;
  if ((law.rulesVersion ?? 1) >= 2) return sum - requiredFee({ ...shape, outputsSum }, law);
  return outputsSum < sum - law.minFee ? outputsSum : sum - law.minFee;
}

export function spoil(block: Block, fault: BlockPlan["fault"], head: ChainHead): Block {
  const other = new Uint8Array(32).fill(0xaa);
  const change = (header: Partial<BlockHeader>, rest: Partial<Block> = {}): Block => ({
    ...block,
    ...rest,
    header: { ...block.header, ...header },
  });
  const wrongCommit = commitOf(head.height, other);
  switch (fault) {
    case "version":
      return change({ version: 1 });
    case "otherRules":
      return change({ version: block.header.version === 2 ? 3 : 2 });
    case "height":
      return change({ height: head.height });
    case "parent":
      return change({ parentHash: other });
    case "time":
      return change({ timestampMs: head.timestampMs });
    case "validators":
      return change({ validatorsHash: other });
    case "nextValidators":
      return change({ nextValidatorsHash: other });
    case "proposer":
      return change({ proposer: other });
    case "commitHash":
      return change({ lastCommitHash: other });
    case "commitMissing":
      return change({}, { lastCommit: undefined });
    case "commitOther":
      return change(
        { lastCommitHash: certificateHashOf(wrongCommit) },
        { lastCommit: wrongCommit },
      );
    case "commitHeight": {
      const early = commitOf(head.height - 1, head.blockHash);
      return change({ lastCommitHash: certificateHashOf(early) }, { lastCommit: early });
    }
    case "commitType": {
      const polka = { ...commitOf(head.height, head.blockHash), type: PREVOTE } as const;
      return change({ lastCommitHash: certificateHashOf(polka) }, { lastCommit: polka });
    }
    case "txRoot":
      return change({ txRoot: other });
    case "stateRoot":
      return change({ stateRoot: other });
    case "evidenceRoot":
      return change({ evidenceRoot: other });
    case "none":
    case "reversed":
      return block;
  }
}

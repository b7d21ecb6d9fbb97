// Proves a block, or that a transaction is final, without trusting the node. It trusts only an anchor: the genesis, or
// one block (docs/reference/protocol.md#light-clients).

import { formatTime } from "@timecoin/protocol/codec/amount";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Receiver } from "@timecoin/protocol/crypto/address";
import { verifyCertificate } from "@timecoin/protocol/crypto/certificate";
import { blockHashOf, txidOf, validatorsHashOf, witnessIdOf } from "@timecoin/protocol/crypto/ids";
import { merkleRoot } from "@timecoin/protocol/crypto/merkle";
import { keyHashOf, verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis, genesisHashOf, validatorSetOf } from "@timecoin/protocol/genesis";
import {
  latestHeaderTime,
  type TrustedHeader,
  trustPeriodOf,
} from "@timecoin/protocol/ledger/light-client";
import { referenceOf } from "@timecoin/protocol/ledger/payment-terms";
import type {
  BlockHeader,
  Height,
  Transaction,
  UnixMs,
  ValidatorSet,
} from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { formatDuration } from "@timecoin/runtime/pure/duration";
import * as z from "zod";
import { codeOf, isNotShown } from "../client/error-code.ts";
import { ask, type RpcClient } from "../client/rpc-client.ts";
import type { PaidReference } from "../node/payment-schema.ts";
import {
  blockAt,
  followChain,
  followParents,
  lightBlockAt,
  missingBlockError,
} from "./follow-chain.ts";

/** A block whose hash comes from a source other than the node. */
export interface TrustedBlock {
  readonly height: Height;
  readonly hash: string;
}

/** What is trusted, and for how long. */
export interface Anchor {
  readonly genesisHash: Uint8Array;
  /** The header is that of the genesis. */
  readonly start: TrustedBlock | TrustedHeader;
  readonly periodOf: (header: TrustedHeader["header"]) => {
    readonly blocks: number;
    readonly ms: number;
  };
  /** How far a block's time may be ahead of the validators' clocks. */
  readonly precisionMs: number;
}

export function anchorOfGenesis(genesis: Genesis, trust: TrustedBlock | undefined): Anchor {
  const validators = validatorSetOf(genesis);
  const nextValidatorsHash = validatorsHashOf(validators);
  const header = { height: 0, timestampMs: genesis.timeMs, nextValidatorsHash };
  return {
    genesisHash: genesisHashOf(genesis),
    start: trust ?? { header, validators },
    periodOf: (trusted) => trustPeriodOf(genesis.parameters, trusted),
    precisionMs: genesis.parameters.precisionMs,
  };
}

export interface ProofRequest {
  readonly anchor: Anchor;
  /** Proves the block of this transaction, and that it holds it. */
  readonly txid: string | undefined;
  /** Also proves what the transaction pays to this receiver. With a reference, only the outputs that carry it count. */
  readonly receiver?: Receiver | undefined;
  /** The key hashes of the receiver's other addresses. */
  readonly own?: readonly Uint8Array[] | undefined;
  /** Without a txid, proves this block. Default: the newest. */
  readonly height?: Height | undefined;
  /** Accepts an anchor whose period is over. */
  readonly oldTrust: boolean;
  readonly nowMs: UnixMs;
}

export interface FinalityProof {
  readonly txid?: string;
  /** The sum of its outputs to the given address, in TIME. It includes that address's own change. */
  readonly received?: string;
  /** The same without change: 0 if that address or another own one has signed, or if the transaction pays out inherited coins. A shop compares it with the price. */
  readonly receivedFromOthers?: string;
  /** The parts of receivedFromOthers that carry a reference, each reference once. */
  readonly references?: readonly PaidReference[];
  readonly final: true;
  readonly height: Height;
  readonly hash: string;
  readonly time: string;
  /** Nothing proves that there is no newer block: a node that hides blocks would show an old one. */
  readonly ageSeconds: number;
  /** Absent if parent hashes prove the block, and no signature. */
  readonly signedBy?: string;
  /** The anchor, as HEIGHT:HASH. */
  readonly provenFrom: string;
  readonly blocksChecked: number;
}

type Trust = Pick<ProofRequest, "anchor" | "oldTrust" | "nowMs">;

const Place = z.object({ finality: z.object({ height: z.int().min(1).optional() }).optional() });

function refuseOtherBlock(
  client: RpcClient,
  { height, hash }: TrustedBlock,
  header: BlockHeader,
): void {
  const found = toHex(blockHashOf(header));
  if (found === hash && header.height === height) return;
  throw new CodedError(
    "TRUST_MISMATCH",
    `the trusted block is ${hash} at height ${height}; ${client.url} shows ${found}`,
  );
}

/** Where the chain is followed from. */
async function startOf(client: RpcClient, { start, genesisHash }: Anchor): Promise<TrustedHeader> {
  if ("header" in start) return start;
  const { header, validators, certificate } = await lightBlockAt(client, start.height).catch(
    (cause: unknown) => {
      if (!isNotShown(cause)) throw cause;
      throw missingBlockError(start.height, `${client.url} does not show the trusted block`, cause);
    },
  );
  refuseOtherBlock(client, start, header);
  const refuse = (what: string) => new CodedError("TRUST_MISMATCH", `${client.url} shows ${what}`);
  if (!equalBytes(validatorsHashOf(validators), header.validatorsHash))
    throw refuse("other validators than those of the trusted block");
  // Signatures cover the genesis hash. So this rules out another chain on which the same keys sign.
  const isOfChain =
    toHex(certificate.blockHash) === start.hash &&
    verifyCertificate(certificate, { genesisHash, validators, verify: verifyPure }).ok;
  if (!isOfChain) throw refuse("no valid certificate of the trusted block on this chain");
  return { header, validators };
}

/** @throws CodedError TRUST_OLD if this block is too old to prove the one at `height`. */
export function refuseOld(
  { header }: TrustedHeader,
  { anchor, nowMs }: Omit<Trust, "oldTrust">,
  height: Height,
): void {
  const most = anchor.periodOf(header);
  if (height - header.height <= most.blocks && nowMs - header.timestampMs <= most.ms) return;
  const blocks = Number.isFinite(most.blocks) ? ` or ${most.blocks} blocks` : "";
  throw new CodedError(
    "TRUST_OLD",
    `the trusted block is of height ${header.height} and ${new Date(header.timestampMs).toISOString()}. Its trust period of ${formatDuration(most.ms)}${blocks} is over, so validators that have left could forge a proof`,
  );
}

/** The height of the block that is to be proven. */
async function targetOf(client: RpcClient, { txid, height }: ProofRequest): Promise<Height> {
  if (txid === undefined) return height ?? (await ask(client, "getblockcount", {}, z.int().min(0)));
  const { finality } = await ask(client, "gettransaction", { txid }, Place);
  if (finality?.height !== undefined) return finality.height;
  throw new CodedError("PAYMENT_PENDING", `${txid} waits for a block at ${client.url}`);
}

/** @throws CodedError CHAIN_UNPROVEN if the node shows other transactions than those of the proven header. */
export async function transactionsOf(
  client: RpcClient,
  header: BlockHeader,
): Promise<readonly Transaction[]> {
  const { transactions, ...block } = await blockAt(client, header.height);
  const isWhole =
    equalBytes(blockHashOf(block.header), blockHashOf(header)) &&
    equalBytes(merkleRoot(transactions.map(witnessIdOf)), header.txRoot);
  if (isWhole) return transactions;
  const reason = `${client.url} shows another block ${header.height} than the proven one`;
  throw new CodedError("CHAIN_UNPROVEN", reason);
}

/** @throws CodedError CHAIN_UNPROVEN if the proven block does not hold the transaction. */
async function findIn(client: RpcClient, header: BlockHeader, txid: string): Promise<Transaction> {
  const transactions = await transactionsOf(client, header);
  const found = transactions.find(({ body }) => toHex(txidOf(body)) === txid);
  if (found !== undefined) return found;
  throw new CodedError("CHAIN_UNPROVEN", `${client.url}: block ${header.height} lacks ${txid}`);
}

/**
 * The block's hash covers the witnesses, whose keys are the payer's and those of the inputs' owners. It covers neither
 * the inputs' values nor who owns which, so if the receiver has signed, nothing proves that it has gained anything.
 */
function paidTo(
  receiver: Receiver,
  own: readonly Uint8Array[],
  { body, witnesses }: Transaction,
): Pick<FinalityProof, "received" | "receivedFromOthers" | "references"> {
  const wanted = receiver.reference && toHex(receiver.reference);
  const byReference = new Map<string, bigint>();
  let sum = 0n;
  for (const [index, { address, value }] of body.outputs.entries()) {
    const bytes = referenceOf(body, index);
    const reference = bytes && toHex(bytes);
    if (!equalBytes(address, receiver.address) || reference !== (wanted ?? reference)) continue;
    sum += value;
    if (reference !== undefined)
      byReference.set(reference, (byReference.get(reference) ?? 0n) + value);
  }
  const received = formatTime(sum);
  const payers = new Set(witnesses.map(({ publicKey }) => toHex(keyHashOf(publicKey))));
  const isPayer = [receiver.address, ...own].some((keyHash) => payers.has(toHex(keyHash)));
  // Nobody signs the payout of an inherited state, in which the receiver only keeps its old coins.
  const isInherited = witnesses.length === 0;
  if (isPayer || isInherited) return { received, receivedFromOthers: "0", references: [] };
  const references = Array.from(byReference, ([reference, value]) => ({
    reference,
    amount: formatTime(value),
    satoshi: value.toString(),
  }));
  return { received, receivedFromOthers: received, references };
}

interface Proof {
  readonly header: BlockHeader;
  /** These three are absent if parent hashes prove the block. */
  readonly start?: TrustedHeader;
  readonly validators?: ValidatorSet;
  readonly signedBy?: string;
  readonly blocksChecked: number;
}

async function proveEarlier(
  client: RpcClient,
  trust: TrustedBlock,
  height: Height,
): Promise<Proof> {
  const { header: trusted } = await blockAt(client, trust.height).catch((cause: unknown) => {
    if (codeOf(cause) !== "RPC_NOT_FOUND") throw cause;
    const reason = `${client.url} lacks the trusted block ${trust.height}, so it is behind or on another chain`;
    throw new CodedError("CHAIN_UNPROVEN", reason, { cause });
  });
  refuseOtherBlock(client, trust, trusted);
  const header = await followParents(client, trusted, height);
  return { header, blocksChecked: trust.height - height + 1 };
}

async function proveLater(client: RpcClient, height: Height, request: Trust): Promise<Proof> {
  const { anchor, oldTrust, nowMs } = request;
  if (height === 0) throw new CodedError("CLI_USAGE", `${client.url} has no block yet`);
  const start = await startOf(client, anchor);
  if (!oldTrust) refuseOld(start, request, start.header.height);
  const latestMs = latestHeaderTime(nowMs, anchor);
  const rules = { genesisHash: anchor.genesisHash, verify: verifyPure, latestMs };
  const { block, steps } = await followChain(client, start, height, rules);
  // The distance counts only now: a height that the node merely claims says nothing about the trusted block.
  if (!oldTrust) refuseOld(start, request, height);
  const signedBy = `${block.certificate.signatures.length} of ${block.validators.length} validators`;
  const { header, validators } = block;
  return { header, start, validators, signedBy, blocksChecked: steps };
}

/** @throws CodedError CHAIN_UNPROVEN, TRUST_MISMATCH, TRUST_OLD, and what the client throws. */
export function proveHeader(client: RpcClient, height: Height, trust: Trust): Promise<Proof> {
  const { start } = trust.anchor;
  return "hash" in start && height > 0 && height <= start.height
    ? proveEarlier(client, start, height)
    : proveLater(client, height, trust);
}

/** @throws CodedError CHAIN_UNPROVEN, TRUST_MISMATCH, TRUST_OLD, PAYMENT_PENDING, and what the client throws. */
export async function proveFinality(
  client: RpcClient,
  request: ProofRequest,
): Promise<FinalityProof> {
  const { anchor, txid, receiver, own = [], nowMs } = request;
  const trust = "hash" in anchor.start ? anchor.start : undefined;
  const height = await targetOf(client, request);
  const { header, signedBy, blocksChecked } = await proveHeader(client, height, request);
  const found = txid === undefined ? undefined : await findIn(client, header, txid);
  return {
    ...(txid === undefined ? {} : { txid }),
    ...(found === undefined || receiver === undefined ? {} : paidTo(receiver, own, found)),
    final: true,
    height,
    hash: toHex(blockHashOf(header)),
    time: new Date(header.timestampMs).toISOString(),
    ageSeconds: Math.round((nowMs - header.timestampMs) / 1000),
    ...(signedBy === undefined ? {} : { signedBy }),
    provenFrom: `${trust?.height ?? 0}:${trust?.hash ?? toHex(anchor.genesisHash)}`,
    blocksChecked,
  };
}

// The JSON views of blocks, transactions and outputs, with their zod schemas. Field names follow
// Bitcoin's RPC (txid, vout, confirmations). Hashes are lowercase hex. Amounts are strings, in
// decimal TIME and in satoshi, never floating point.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { blockSizeBytes, transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { decodeAddress, encodeAddress } from "@timecoin/protocol/crypto/address";
import { blockHashOf, idsOf } from "@timecoin/protocol/crypto/ids";
import { isNamed } from "@timecoin/protocol/crypto/payment-id";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { requestIn } from "@timecoin/protocol/ledger/member-proofs";
import { ejectedFrom } from "@timecoin/protocol/ledger/validator-state";
import type {
  CertifiedBlock,
  OutPoint,
  PaymentTerms,
  Satoshi,
  Transaction,
  TxOutput,
} from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { MemberRequest } from "@timecoin/protocol/types/member-request";
import { bondOfTier, TIERS } from "@timecoin/protocol/types/tiers";
import type { Ejected } from "@timecoin/protocol/types/validator-state";
import {
  changeView,
  MemberChangeViewSchema,
  memberChangeView,
  RulesSchema,
} from "@timecoin/sdk/validators/rules";
import * as z from "zod";
import { ID_SLICE, mapInSlices } from "./call-scheduler.ts";
import { amountFields, hash, height } from "./method.ts";
import type { NodeApi } from "./node-api.ts";
import { type FindCoin, listSenders, spentCoins } from "./spent-coins.ts";
import { storedBlock } from "./stored-block.ts";

export const amounts = (satoshi: Satoshi): { amount: string; satoshi: string } => ({
  amount: formatTime(satoshi),
  satoshi: satoshi.toString(),
});

export const addressText = (api: NodeApi, keyHash: Uint8Array): string =>
  encodeAddress(keyHash, addressNetworkOf(api.genesis.profile));

/** @throws CodedError ADDRESS_*. */
export const keyHashIn = (api: NodeApi, address: string, name = "address"): Uint8Array =>
  orThrow(decodeAddress(address, addressNetworkOf(api.genesis.profile)), `${name} `);

export const FREE_AFTER =
  "From rules version 2 on, the block time that must have passed too. Until a checkpoint follows the validator's last height, it is an estimate";

/** An ejected validator, and the height from which it no longer votes. */
export const ejectedView = ({ validator, height }: Ejected) => ({
  publicKey: toHex(validator.publicKey),
  nodeId: nodeIdOf(validator.nodeKey),
  height,
  outFrom: ejectedFrom({ height }),
});

const OutputView = z.strictObject({
  n: z.int().describe("Index of the output"),
  address: z.string().describe("The receiver"),
  ...amountFields,
  reference: z
    .string()
    .optional()
    .describe("32 hex digits: the reference in the address that was paid"),
});

const TermsView = z.strictObject({
  payer: z
    .string()
    .describe("The address that the payment id belongs to. It need not own an input"),
  paymentId: z.string().describe("32 hex digits"),
  expiresAtMs: z.int().describe("No block with a later time may hold the transaction"),
  fee: z.strictObject(amountFields).describe("The fee that it states"),
  orderHash: z.string().optional().describe("16 hex digits; absent if the payment is unnamed"),
});

const termsView = (api: NodeApi, terms: PaymentTerms): z.input<typeof TermsView> => ({
  payer: addressText(api, terms.payer),
  paymentId: toHex(terms.paymentId),
  expiresAtMs: terms.expiresAtMs,
  fee: amounts(terms.fee),
  ...(isNamed(terms) && { orderHash: toHex(terms.orderHash) }),
});

export const InputView = z.strictObject({
  txid: hash("Transaction whose output is spent"),
  vout: z.int().describe("Index of that output"),
  address: z
    .string()
    .optional()
    .describe(
      "The sender, who owns that output. Version 1: absent if the input is not signed. Version 2: absent if the signatures leave the owner open, and the node does not find the output",
    ),
});

const RequestView = z.strictObject({
  kind: z
    .enum(["register", "ready", "exit", "rotate", "approve", "report", "memberVote", "withdraw"])
    .describe(
      "approve is a vote on the rules, report shows that a validator signed a false header, memberVote is a vote on an admission or a removal, and withdraw is an exit that the bond's owner signs",
    ),
  publicKey: hash(
    "Key of the validator that it is about. memberVote: the voter. withdraw: the owner",
  ),
  nodeId: z.string().optional().describe("register, withdraw: the validator's node"),
  tier: z.enum(TIERS).optional().describe("register: its tier"),
  bond: z.strictObject(amountFields).optional().describe("register: what it locks"),
  owner: z.string().optional().describe("register: the address that gets the bond back"),
  newKey: hash("rotate: the key that replaces publicKey").optional(),
  change: RulesSchema.shape.scheduled.describe("approve: the change, as getrules shows it"),
  height: height("report: the height of the false header").optional(),
  memberChange: MemberChangeViewSchema.optional().describe("memberVote: the admission or removal"),
  approves: z.boolean().optional().describe("memberVote: false if it revokes an approval"),
});

function requestView(api: NodeApi, request: MemberRequest): z.input<typeof RequestView> {
  const common = { kind: request.kind, publicKey: toHex(request.publicKey) };
  switch (request.kind) {
    case "register":
      return {
        ...common,
        nodeId: nodeIdOf(request.nodeKey),
        tier: request.tier,
        bond: amounts(bondOfTier(request.tier, api.genesis.parameters.validatorBond)),
        owner: addressText(api, request.owner),
      };
    case "rotate":
      return { ...common, newKey: toHex(request.newKey) };
    case "approve":
      return { ...common, change: changeView(request.change) };
    case "report":
      return { ...common, height: request.header.height };
    case "memberVote":
      return {
        ...common,
        memberChange: memberChangeView(request.change),
        approves: request.approves,
      };
    case "withdraw":
      return { ...common, nodeId: nodeIdOf(request.nodeKey) };
    case "ready":
    case "exit":
      return common;
  }
}

export const TransactionView = z.strictObject({
  txid: hash("Transaction id"),
  version: z.int().describe("Version of the transaction format"),
  size: z.int().describe("Bytes"),
  vin: z.array(InputView).describe("The inputs"),
  vout: z.array(OutputView).describe("The outputs"),
  terms: TermsView.optional().describe("Which payment it makes; absent in version 1"),
  request: RequestView.optional().describe("A vote or a validator request; absent for a payment"),
});

/** @param isValid false unless the transaction is final or pending. */
export function transactionView(
  api: NodeApi,
  transaction: Transaction,
  findCoin: FindCoin,
  isValid = true,
): z.input<typeof TransactionView> {
  const { body } = transaction;
  const senders = listSenders(transaction, findCoin, isValid);
  const references = new Map(
    body.terms?.references.map((one) => [one.index, toHex(one.reference)]),
  );
  const input = ({ txid, index }: OutPoint, n: number) => {
    const sender = senders[n] && { address: addressText(api, senders[n]) };
    return { txid: toHex(txid), vout: index, ...sender };
  };
  const output = ({ value, address }: TxOutput, n: number) => ({
    n,
    address: addressText(api, address),
    ...amounts(value),
    ...(references.has(n) && { reference: references.get(n) }),
  });
  const request = body.payload.length === 0 ? undefined : requestIn(body.payload);
  return {
    txid: idsOf(transaction).txidHex,
    version: body.version,
    size: transactionSizeBytes(transaction),
    vin: body.inputs.map(input),
    vout: body.outputs.map(output),
    ...(body.terms && { terms: termsView(api, body.terms) }),
    ...(request?.ok === true && { request: requestView(api, request.value) }),
  };
}

export const BlockView = z.strictObject({
  hash: hash("Block hash"),
  height: height("Height"),
  confirmations: z.int().describe("1 for the newest block; every block is final"),
  round: z.int().describe("Round of its first proposal"),
  timeMs: z.int().describe("Milliseconds since the Unix epoch"),
  previousblockhash: hash("Parent"),
  nextblockhash: hash("Child").optional(),
  txroot: hash("Merkle root of the transactions"),
  stateroot: hash("State after the block"),
  evidence: z
    .array(
      z.strictObject({
        kind: z
          .enum(["doublePrevote", "doublePrecommit", "doubleProposal"])
          .describe("Which message it signed twice"),
        publicKey: hash("Validator key that signed both"),
        height: height("Height that it signed twice"),
        round: z.int().describe("Round in which it signed twice"),
      }),
    )
    .describe("Validators that the block ejects, and why"),
  proposer: hash("Validator key of the original proposer"),
  certificate: z
    .strictObject({
      round: z.int().describe("Round that decided the block"),
      signers: z.int().describe("Validators in the certificate"),
      validators: z.int().describe("Validators of that height"),
    })
    .describe("The quorum that made it final"),
  signed: z
    .string()
    .describe(
      "A digit for each validator, in the order of getlightblock: 1 if that certificate, or the one in the next block, has its signature",
    ),
  validatorsHash: hash("Hash of the validators of its height"),
  size: z.int().describe("Bytes"),
  nTx: z.int().describe("Number of transactions"),
  tx: z.array(z.union([hash("txid"), TransactionView])).describe("txids, or whole at verbosity 2"),
});

export const HeaderView = BlockView.omit({ size: true, tx: true });

export function headerView(
  api: NodeApi,
  { block, certificate }: CertifiedBlock,
): z.input<typeof HeaderView> {
  const { header, evidence, transactions } = block;
  const next = storedBlock(api, header.height + 1);
  const later = next?.block.lastCommit?.signers ?? [];
  return {
    hash: toHex(blockHashOf(header)),
    height: header.height,
    confirmations: api.head().height - header.height + 1,
    round: header.round,
    timeMs: header.timestampMs,
    previousblockhash: toHex(header.parentHash),
    ...(next === undefined ? {} : { nextblockhash: toHex(blockHashOf(next.block.header)) }),
    txroot: toHex(header.txRoot),
    stateroot: toHex(header.stateRoot),
    evidence: evidence.map((piece) => ({
      kind: piece.kind,
      publicKey: toHex(piece.publicKey),
      height: piece.height,
      round: piece.round,
    })),
    proposer: toHex(header.proposer),
    certificate: {
      round: certificate.round,
      signers: certificate.signers.filter(Boolean).length,
      validators: certificate.signers.length,
    },
    signed: certificate.signers.map((own, n) => Number(own || later[n] === true)).join(""),
    validatorsHash: toHex(header.validatorsHash),
    nTx: transactions.length,
  };
}

export async function blockView(
  api: NodeApi,
  certified: CertifiedBlock,
  isWhole: boolean,
): Promise<z.input<typeof BlockView>> {
  const { transactions } = certified.block;
  const findCoin = spentCoins(api);
  return {
    ...headerView(api, certified),
    size: blockSizeBytes(certified.block),
    tx: isWhole
      ? await mapInSlices(transactions, (transaction) =>
          transactionView(api, transaction, findCoin),
        )
      : await mapInSlices(transactions, (transaction) => idsOf(transaction).txidHex, ID_SLICE),
  };
}

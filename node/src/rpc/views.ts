// The JSON views of blocks, transactions and outputs, with their zod schemas. Field names follow
// Bitcoin's RPC (txid, vout, confirmations). Hashes are lowercase hex. Amounts are strings, in
// decimal TIME and in satoshi, never floating point.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { blockSizeBytes, transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { decodeAddress, encodeAddress } from "@timecoin/protocol/crypto/address";
import { blockHashOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { keyHashOf, nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { addressNetworkOf } from "@timecoin/protocol/genesis";
import { ejectedFrom } from "@timecoin/protocol/ledger/validator-state";
import type {
  CertifiedBlock,
  OutPoint,
  Satoshi,
  Transaction,
  TxOutput,
} from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { Ejected } from "@timecoin/protocol/types/validator-state";
import * as z from "zod";
import { mapInSlices } from "./call-scheduler.ts";
import { amountFields, hash, height } from "./method.ts";
import type { NodeFacts } from "./node-facts.ts";
import { storedBlock } from "./stored-block.ts";

export const amounts = (satoshi: Satoshi): { amount: string; satoshi: string } => ({
  amount: formatTime(satoshi),
  satoshi: satoshi.toString(),
});

export const addressText = (facts: NodeFacts, keyHash: Uint8Array): string =>
  encodeAddress(keyHash, addressNetworkOf(facts.genesis.profile));

/** @throws CodedError ADDRESS_*. */
export const keyHashIn = (facts: NodeFacts, address: string, name = "address"): Uint8Array =>
  orThrow(decodeAddress(address, addressNetworkOf(facts.genesis.profile)), `${name} `);

export const FREE_AFTER =
  "From rules version 2 on, the block time that must have passed too. Until a checkpoint follows the validator's last height, it is an estimate";

/** An ejected validator, and the height from which it no longer votes. */
export const ejectedView = ({ validator, height }: Ejected) => ({
  publicKey: toHex(validator.publicKey),
  nodeId: nodeIdOf(validator.nodeKey),
  height,
  outFrom: ejectedFrom({ height }),
});

const OutputView = z.strictObject({ n: z.int(), address: z.string(), ...amountFields });

export const TransactionView = z.strictObject({
  txid: hash("Transaction id"),
  version: z.int(),
  size: z.int().describe("Bytes"),
  vin: z.array(
    z.strictObject({
      txid: hash("Transaction whose output is spent"),
      vout: z.int(),
      address: z.string().optional().describe("The sender; absent if the input is not signed"),
    }),
  ),
  vout: z.array(OutputView),
});

export function transactionView(
  facts: NodeFacts,
  transaction: Transaction,
): z.input<typeof TransactionView> {
  const { body, witnesses } = transaction;
  const input = ({ txid, index }: OutPoint, n: number) => {
    const key = witnesses[n]?.publicKey;
    const sender = key && { address: addressText(facts, keyHashOf(key)) };
    return { txid: toHex(txid), vout: index, ...sender };
  };
  const output = ({ value, address }: TxOutput, n: number) => ({
    n,
    address: addressText(facts, address),
    ...amounts(value),
  });
  return {
    txid: toHex(txidOf(body)),
    version: body.version,
    size: transactionSizeBytes(transaction),
    vin: body.inputs.map(input),
    vout: body.outputs.map(output),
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
        kind: z.enum(["doublePrevote", "doublePrecommit", "doubleProposal"]),
        publicKey: hash("Validator key that signed both"),
        height: height("Height that it signed twice"),
        round: z.int(),
      }),
    )
    .describe("Validators that the block ejects, and why"),
  proposer: hash("Validator key of the original proposer"),
  certificate: z
    .strictObject({ round: z.int(), signers: z.int(), validators: z.int() })
    .describe("The quorum that made it final"),
  size: z.int().describe("Bytes"),
  nTx: z.int(),
  tx: z.array(z.union([hash("txid"), TransactionView])).describe("txids, or whole at verbosity 2"),
});

export const HeaderView = BlockView.omit({ size: true, tx: true });

export function headerView(
  facts: NodeFacts,
  { block, certificate }: CertifiedBlock,
): z.input<typeof HeaderView> {
  const { header, evidence, transactions } = block;
  const next = storedBlock(facts, header.height + 1);
  return {
    hash: toHex(blockHashOf(header)),
    height: header.height,
    confirmations: facts.head().height - header.height + 1,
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
    nTx: transactions.length,
  };
}

export async function blockView(
  facts: NodeFacts,
  certified: CertifiedBlock,
  isWhole: boolean,
): Promise<z.input<typeof BlockView>> {
  const { transactions } = certified.block;
  return {
    ...headerView(facts, certified),
    size: blockSizeBytes(certified.block),
    tx: [
      ...(await mapInSlices(transactions, (transaction) =>
        isWhole ? transactionView(facts, transaction) : toHex(txidOf(transaction.body)),
      )),
    ],
  };
}

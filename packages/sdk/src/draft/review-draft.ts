// Reads a draft's file, and verifies what a machine without a node can verify. The file's author is not trusted. Pure.

import { formatTime, parseTime } from "@timecoin/protocol/codec/amount";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { outPointText } from "@timecoin/protocol/codec/out-point";
import { decodeAddress } from "@timecoin/protocol/crypto/address";
import { payoutIdOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import type { Satoshi, TxOutput } from "@timecoin/protocol/types/chain";
import { CodedError, faultsOf, orThrow } from "@timecoin/protocol/types/errors";
import { MAX_TX_BYTES, MAX_TX_INPUTS } from "@timecoin/protocol/types/limits";
import { plainJson } from "@timecoin/protocol/types/pasted-spaces";
import { STORED_FORMATS, whyOtherVersion } from "@timecoin/protocol/types/stored-formats";
import * as z from "zod";
import { parseJson } from "../client/http-request.ts";
import { boundedArray } from "../client/rpc-client.ts";
import { sumOf, usualFeeLimit } from "./build-transfer.ts";
import { bodyIn, invalid, outputsOf, paymentIn, showTerms } from "./draft-file.ts";
import type { Draft, DraftInput, ProvenBody, Receiver } from "./draft-transfer.ts";
import { listSigningAddresses, notOwner } from "./send-transfer.ts";

/** Each coin may come from another transaction of the largest size. */
export const MAX_DRAFT_BYTES = 2 * MAX_TX_BYTES * (MAX_TX_INPUTS + 8);

const transactionHex = z.string().max(2 * MAX_TX_BYTES);

const Common = z.strictObject({
  genesisHash: z.string(),
  network: z.enum(["testnet", "mainnet"]),
  transaction: transactionHex,
  coins: boundedArray(
    z.strictObject({ address: z.string(), amount: z.string(), height: z.int().min(0) }),
    MAX_TX_INPUTS,
  ),
});
const DraftSchema = z.discriminatedUnion("type", [
  Common.extend({
    type: z.literal(STORED_FORMATS.draft),
    terms: z.unknown(),
    outputs: z.unknown(),
  }),
  Common.extend({
    type: z.literal(STORED_FORMATS.draft1),
    proofs: boundedArray(transactionHex, MAX_TX_INPUTS),
  }),
]);

/** The same text in whatever order an editor has left the fields. */
const sortedJson = (json: unknown): string | undefined =>
  JSON.stringify(json, (_name, value: unknown) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );

function draftIn(json: unknown): ProvenBody {
  if (json === undefined) throw invalid("it is not JSON; time-cli draft-payment writes drafts");
  const type = (json as { type?: unknown })?.type;
  const otherVersion = whyOtherVersion(STORED_FORMATS.draft, type);
  if (otherVersion !== undefined && type !== STORED_FORMATS.draft1) throw invalid(otherVersion);
  const parsed = DraftSchema.safeParse(json);
  if (!parsed.success) throw invalid(faultsOf(parsed.error));
  const file = parsed.data;
  const { network, coins } = file;
  const body = paymentIn(file.transaction);
  const stated = "proofs" in file ? undefined : { terms: file.terms, outputs: file.outputs };
  if (sortedJson(stated) !== sortedJson(showTerms({ body, network })))
    throw invalid("its terms or outputs are not those of its transaction");
  const proofs = "proofs" in file ? file.proofs : [];
  const makers = new Map(proofs.map((hex) => [toHex(txidOf(bodyIn(hex))), hex]));
  const inputs = body.inputs.map((outPoint, at): DraftInput => {
    const coin = coins[at];
    if (coin === undefined || coins.length > body.inputs.length)
      throw invalid(`it lists ${coins.length} coins for ${body.inputs.length} inputs`);
    const { address, amount, height } = coin;
    orThrow(decodeAddress(address, network), `the address of coin ${at} `);
    const value = orThrow(parseTime(amount), `the amount of coin ${at} `);
    return { outPoint, address, value, height, maker: makers.get(toHex(outPoint.txid)) };
  });
  return { genesisHash: fromHex(file.genesisHash, 32), network, body, inputs };
}

/**
 * Checks the form only. `path` is used in messages.
 * @throws CodedError DRAFT_INVALID
 */
export function parseDraft(text: string, path: string): ProvenBody {
  try {
    return draftIn(parseJson(plainJson(text)));
  } catch (cause) {
    if (!(cause instanceof CodedError)) throw cause;
    throw new CodedError("DRAFT_INVALID", `${path}: ${cause.message}`, { cause });
  }
}

/** @throws CodedError DRAFT_INVALID if the proof contradicts the coin. */
function isProven(coin: DraftInput, draft: ProvenBody, genesis: Genesis | undefined): boolean {
  const { outPoint, value, height = 0, maker } = coin;
  const address = orThrow(decodeAddress(coin.address, draft.network));
  if (equalBytes(outPoint.txid, payoutIdOf({ height, value, address }))) return true;
  let real: TxOutput | undefined;
  if (maker !== undefined) {
    const body = bodyIn(maker);
    if (equalBytes(txidOf(body), outPoint.txid)) real = body.outputs[outPoint.index];
  } else if (genesis !== undefined && equalBytes(outPoint.txid, draft.genesisHash)) {
    const allocation = genesis.allocations[outPoint.index];
    real = allocation && { address: allocation.address, value: allocation.amount };
  } else return false;
  if (real?.value === value && equalBytes(real.address, address)) return true;
  throw invalid(`coin ${outPointText(outPoint)} has another value or owner than the draft states`);
}

export interface ReviewTerms {
  /** The signer's addresses. What goes to them is change. */
  readonly own: readonly string[];
  /** Pins the network, and proves genesis coins. */
  readonly genesis: Genesis | undefined;
  readonly maxFee: Satoshi | undefined;
  /** Accept the stated value of a coin that has no proof. */
  readonly isTrusted: boolean;
}

export interface Review {
  /** For signWithKeys. */
  readonly draft: Draft;
  readonly receivers: readonly Receiver[];
  readonly change: readonly Receiver[];
  /** The number of coins whose values are taken on trust. */
  readonly unproven: number;
}

function requireChain({ genesisHash, network }: ProvenBody, genesis: Genesis): void {
  const isSame = equalBytes(genesisHashOf(genesis), genesisHash);
  if (isSame && addressNetworkOf(genesis.profile) === network) return;
  const reason = `the draft is for a ${network} with genesis ${toHex(genesisHash)}, not for ${genesis.chainId}`;
  throw new CodedError("CLI_CHAIN_MISMATCH", reason);
}

/** @throws CodedError DRAFT_INVALID, DRAFT_UNPROVEN, KEY_NOT_OWNER, FEE_TOO_HIGH or CLI_CHAIN_MISMATCH */
export function reviewDraft(draft: ProvenBody, terms: ReviewTerms): Review {
  const { body, inputs } = draft;
  const own = new Set(terms.own);
  if (terms.genesis !== undefined) requireChain(draft, terms.genesis);
  const foreign = listSigningAddresses(draft).find((address) => !own.has(address));
  if (foreign !== undefined) throw notOwner(foreign);
  const unproven = body.terms ? [] : inputs.filter((coin) => !isProven(coin, draft, terms.genesis));
  if (unproven[0] !== undefined && !terms.isTrusted) {
    const { outPoint } = unproven[0];
    const kind = equalBytes(outPoint.txid, draft.genesisHash) ? "genesis coin" : "coin";
    const reason = `nothing proves the value of ${kind} ${outPointText(outPoint)}`;
    throw new CodedError("DRAFT_UNPROVEN", reason);
  }
  const fee = sumOf(inputs) - sumOf(body.outputs);
  if (fee < 0n) throw invalid("the transaction pays more than its coins hold");
  if (fee !== (body.terms?.fee ?? fee))
    throw invalid("its coins do not add up to its outputs and fee");
  const outputs = outputsOf(draft);
  const receivers = outputs.filter(({ to }) => !own.has(to));
  const paid = receivers.length === 0 ? outputs : receivers;
  const amount = paid.reduce((sum, one) => sum + one.amount, 0n);
  const limit = terms.maxFee ?? usualFeeLimit(amount);
  if (fee > limit) {
    const reason = `the fee is ${formatTime(fee)} TIME for a payment of ${formatTime(amount)} TIME, above the limit of ${formatTime(limit)}`;
    throw new CodedError("FEE_TOO_HIGH", reason);
  }
  const change = outputs.filter(({ to }) => own.has(to));
  const signable = { ...draft, fee, change: 0n, locked: 0n };
  return { draft: signable, receivers, change, unproven: unproven.length };
}

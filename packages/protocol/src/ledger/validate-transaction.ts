// Validates one transaction, cheapest rule first: structure, amounts, inputs, then signatures. The result depends only
// on the transaction, the view and the parameters of the block (paramsAfter). The caller knows the block's time, and
// checks the expiry (checkExpiry).
//
// Each step has its own type: IdentifiedTx, PricedTx, CheckedTransaction. Only checkWitnesses creates the last, so code
// that requires it cannot be given an unchecked transaction.

import { formatTime, MAX_SATOSHI } from "../codec/amount.ts";
import { isMarkerRow } from "../codec/out-point.ts";
import { txSignBytes } from "../codec/sign-bytes.ts";
import { countsOf } from "../codec/transaction.ts";
import { sha256Text } from "../crypto/hash.ts";
import { idsOf } from "../crypto/ids.ts";
import { pooledConcat } from "../crypto/pooled-bytes.ts";
import { KEY_HASH_BYTES } from "../crypto/pure-keys.ts";
import type { VerifyFunction } from "../crypto/verify/verify.ts";
import type { HashHex, Satoshi, Transaction, TransactionIds } from "../types/chain.ts";
import { fail, ok, type Result } from "../types/errors.ts";
import type { ChainHead, Utxo } from "../types/ledger.ts";
import { MAX_TX_BYTES, MAX_TX_INPUTS, MAX_TX_OUTPUTS } from "../types/limits.ts";
import type { MemberRequest } from "../types/member-request.ts";
import { PAYMENT_ID_RULES } from "../types/rules.ts";
import { bondOfTier } from "../types/tiers.ts";
import { isProved, requestIn } from "./member-proofs.ts";
import {
  type LedgerParams,
  paramsAfter,
  requiredFee,
  TX_VERSION,
  TX_VERSION_WITH_TERMS,
} from "./params.ts";
import { areReferencesInOrder, type ExpiryErrorCode, listSigners } from "./payment-terms.ts";
import type { accumulate } from "./state-root.ts";
import { outPointText, type UtxoView } from "./utxo-view.ts";

export type TxErrorCode =
  | "TX_VERSION"
  | "TX_STRUCTURE"
  | "TX_PAYLOAD"
  | "TX_MEMBERSHIP"
  | "TX_TOO_LARGE"
  | "TX_DUPLICATE_INPUT"
  | "TX_DUST"
  | "TX_AMOUNT_OVERFLOW"
  | "TX_INPUT_MISSING"
  | "TX_INSUFFICIENT"
  | "TX_FEE_TOO_LOW"
  | "TX_FEE_MISMATCH"
  | "TX_PAYMENT_ID_USED"
  | ExpiryErrorCode
  | "TX_WITNESS_COUNT"
  | "TX_WITNESS_KEY"
  | "TX_SIGNATURE";

/** A transaction with its ids and encoded size, computed once. */
export interface IdentifiedTx extends TransactionIds {
  readonly tx: Transaction;
}

/** A transaction that satisfies every rule except the signatures. */
export interface PricedTx extends IdentifiedTx {
  readonly fee: Satoshi;
  /** The validator request in its payload; undefined for a transfer. */
  readonly request: MemberRequest | undefined;
  /** The outputs it spends, in the order of its inputs. */
  readonly spent: readonly Utxo[];
}

/** A type brand, absent at run time. */
declare const CHECKED: unique symbol;

/**
 * A transaction that satisfies every rule. An outpoint commits to the transaction that created it, so the inputs'
 * amounts and owners, and with them the fee and signatures, are valid in every view. Only these things can change:
 * whether the inputs are unspent, whether its payment id is unused, whether it has expired, whether a block may apply
 * its request (block-members.ts), and the parameters (isStillValid).
 */
export interface CheckedTransaction extends Omit<PricedTx, "spent"> {
  readonly [CHECKED]: true;
}

export interface TxRules {
  readonly params: LedgerParams;
  readonly verify: VerifyFunction;
  /** A hint that `verify` will soon be called for these transactions. It does not affect any result. */
  readonly verifyAhead?: ((transactions: readonly IdentifiedTx[]) => void) | undefined;
  /**
   * Whether the witnesses of the transaction with this witness id were verified for the same genesis. The id covers
   * the signatures, their keys and all that they sign, so they are not verified again. Every other rule is checked,
   * and so is a request, because the admission key can change.
   */
  readonly isVerified?: ((witnessId: HashHex) => boolean) | undefined;
  /** Stands in for merkleRoot over a block's witness ids, with the same results. */
  readonly txRoot?: ((witnessIds: readonly Uint8Array[]) => Uint8Array) | undefined;
  /** Stands in for `accumulate` of the state root, with the same results. */
  readonly accumulate?: typeof accumulate | undefined;
}

/** The same rules with the parameters of the block after `head`. */
export function rulesAfter(head: Pick<ChainHead, "validatorState">, rules: TxRules): TxRules {
  const params = paramsAfter(head.validatorState, rules.params);
  return params === rules.params ? rules : { ...rules, params };
}

export function identify(tx: Transaction): IdentifiedTx {
  const { txid, witnessId, id, txidHex, inputKeys, marker, sizeBytes } = idsOf(tx);
  return { tx, txid, witnessId, id, txidHex, inputKeys, marker, sizeBytes };
}

/** Checks every rule except the expiry and the witnesses. The fee is the inputs minus the outputs and a new validator's bond. */
export function checkSpend(
  identified: IdentifiedTx,
  view: UtxoView,
  params: LedgerParams,
): Result<PricedTx, TxErrorCode> {
  const shape = checkShape(identified, params);
  if (!shape.ok) return shape;
  const { outputsSum, request } = shape.value;
  const unused = checkPaymentId(identified, view);
  if (!unused.ok) return unused;
  const found = findSpent(identified.tx, view);
  if (!found.ok) return found;
  const spent = found.value;
  const inputsSum = spent.reduce((sum, { value }) => sum + value, 0n);
  if (inputsSum > MAX_SATOSHI) return fail("TX_AMOUNT_OVERFLOW", "the inputs exceed 64 bits");
  const bond = request?.kind === "register" ? bondOfTier(request.tier, params.validatorBond) : 0n;
  const fee = inputsSum - outputsSum - bond;
  if (fee < 0n) {
    const [has, needs] = [formatTime(inputsSum), formatTime(outputsSum)];
    const locks = bond === 0n ? "" : ` and the bond ${formatTime(bond)}`;
    return fail("TX_INSUFFICIENT", `the inputs hold ${has} TIME, the outputs ${needs}${locks}`);
  }
  const stated = identified.tx.body.terms?.fee ?? fee;
  if (stated !== fee)
    return fail("TX_FEE_MISMATCH", `states a fee of ${stated} satoshi, and would pay ${fee}`);
  const leastFee = requiredFeeOf(identified.tx, outputsSum, params);
  if (fee < leastFee)
    return fail("TX_FEE_TOO_LOW", `pays ${fee} satoshi, at least ${leastFee} are due`);
  const { tx, txid, witnessId, id, txidHex, inputKeys, marker, sizeBytes } = identified;
  return ok({
    tx,
    txid,
    witnessId,
    id,
    txidHex,
    inputKeys,
    marker,
    sizeBytes,
    fee,
    request,
    spent,
  });
}

/** Fails if the view has a marker of the transaction's payment. */
export function checkPaymentId(
  { marker }: Pick<TransactionIds, "marker">,
  view: UtxoView,
): Result<undefined, "TX_PAYMENT_ID_USED"> {
  return marker === undefined || view.utxo(marker) === undefined
    ? ok(undefined)
    : fail("TX_PAYMENT_ID_USED", "a final transaction of this payer has the same payment id");
}

const requiredFeeOf = (
  { body: { inputs, outputs, payload } }: Transaction,
  outputsSum: Satoshi,
  params: LedgerParams,
): Satoshi =>
  requiredFee(
    { inputs: inputs.length, outputs: outputs.length, outputsSum, payloadBytes: payload.length },
    params,
  );

/** Whether a transaction that was checked under other parameters satisfies these too. */
export function isStillValid(checked: CheckedTransaction, { params, verify }: TxRules): boolean {
  const shape = checkShape(checked, params);
  return (
    shape.ok &&
    checked.fee >= requiredFeeOf(checked.tx, shape.value.outputsSum, params) &&
    isRequestProved(checked, { params, verify })
  );
}

/** The outputs that a transaction spends, in the order of its inputs. */
export function findSpent(
  { body: { inputs } }: Transaction,
  view: UtxoView,
): Result<readonly Utxo[], "TX_INPUT_MISSING"> {
  // An array that grows by push() has room for 17 elements.
  const spent: Utxo[] = Array(inputs.length);
  let i = 0;
  for (const outPoint of inputs) {
    const utxo = isMarkerRow(outPoint) ? undefined : view.utxo(outPoint);
    if (utxo === undefined) {
      const reason = `input ${i} spends ${outPointText(outPoint)}, which is not unspent`;
      return fail("TX_INPUT_MISSING", reason);
    }
    spent[i++] = utxo;
  }
  return ok(spent);
}

interface Shape extends Pick<PricedTx, "request"> {
  readonly outputsSum: Satoshi;
}

/** The checks that need no view. */
function checkShape(
  { tx, inputKeys, sizeBytes }: IdentifiedTx,
  { dust, rulesVersion = 1 }: LedgerParams,
): Result<Shape, TxErrorCode> {
  const { version, inputs, outputs, payload, terms } = tx.body;
  const { witnesses } = countsOf(tx);
  const expected = terms === undefined ? TX_VERSION : TX_VERSION_WITH_TERMS;
  if (version !== expected) return fail("TX_VERSION", `version ${version}, not ${expected}`);
  if (terms !== undefined && rulesVersion < PAYMENT_ID_RULES) {
    const reason = `version ${version} needs rules version ${PAYMENT_ID_RULES}, and the chain has ${rulesVersion}`;
    return fail("TX_VERSION", reason);
  }
  if (inputs.length === 0 || inputs.length > MAX_TX_INPUTS) {
    return fail("TX_STRUCTURE", `${inputs.length} inputs, not 1 to ${MAX_TX_INPUTS}`);
  }
  if (outputs.length === 0 || outputs.length > MAX_TX_OUTPUTS) {
    return fail("TX_STRUCTURE", `${outputs.length} outputs, not 1 to ${MAX_TX_OUTPUTS}`);
  }
  if (terms !== undefined && !areReferencesInOrder(terms, outputs.length)) {
    return fail("TX_STRUCTURE", "the references do not name outputs in ascending order");
  }
  const request = payload.length === 0 ? ok(undefined) : requestIn(payload);
  if (!request.ok) return request;
  if (sizeBytes > MAX_TX_BYTES) {
    return fail("TX_TOO_LARGE", `${sizeBytes} bytes, at most ${MAX_TX_BYTES}`);
  }
  if (terms === undefined && witnesses !== inputs.length) {
    return fail("TX_WITNESS_COUNT", `${witnesses} witnesses for ${inputs.length} inputs`);
  }
  if (inputs.length > 1 && new Set(inputKeys).size !== inputs.length) {
    return fail("TX_DUPLICATE_INPUT", "an output is spent twice");
  }
  const small = outputs.findIndex(({ value }) => value < dust);
  if (small >= 0) return fail("TX_DUST", `output ${small} is below ${dust} satoshi`);
  const outputsSum = outputs.reduce((total, { value }) => total + value, 0n);
  return outputsSum > MAX_SATOSHI
    ? fail("TX_AMOUNT_OVERFLOW", "the outputs exceed 64 bits")
    : ok({ outputsSum, request: request.value });
}

type WitnessErrorCode = "TX_WITNESS_COUNT" | "TX_WITNESS_KEY" | "TX_SIGNATURE" | "TX_PAYLOAD";

/** The transaction as a checked one, if verifyWitnesses accepts it. */
export function checkWitnesses(
  priced: PricedTx,
  rules: TxRules,
): Result<CheckedTransaction, WitnessErrorCode> {
  const verified = verifyWitnesses(priced, rules);
  if (!verified.ok) return verified;
  const { tx, txid, witnessId, id, txidHex, inputKeys, marker, sizeBytes, fee, request } = priced;
  const checked = { tx, txid, witnessId, id, txidHex, inputKeys, marker, sizeBytes, fee, request };
  return ok(checked as CheckedTransaction);
}

/**
 * Verifies that each address of listSigners has signed this network's genesis hash and the txid, and that a request is
 * signed by the keys that it names.
 */
export function verifyWitnesses(
  { tx, txid, id, spent, request }: PricedTx,
  { params, verify, isVerified }: TxRules,
): Result<undefined, WitnessErrorCode> {
  const signBytes =
    isVerified?.(id) === true ? undefined : txSignBytes(params.genesisHash, txid, pooledConcat);
  const { witnesses } = tx;
  const signers = listSigners(
    tx.body,
    spent.map(({ address }) => address),
  );
  if (witnesses.length !== signers.length)
    return fail(
      "TX_WITNESS_COUNT",
      `${witnesses.length} witnesses for ${signers.length} addresses`,
    );
  let i = 0;
  for (const { publicKey, signature } of witnesses) {
    const owner = signers[i];
    if (owner === undefined || !isKeyOf(owner, publicKey)) {
      return fail("TX_WITNESS_KEY", `witness ${i} has a key of another address`);
    }
    if (signBytes !== undefined && !verify(signature, signBytes, publicKey)) {
      return fail("TX_SIGNATURE", `the signature of witness ${i} does not verify`);
    }
    i++;
  }
  return request === undefined || isRequestProved({ tx, request }, { params, verify })
    ? ok(undefined)
    : fail("TX_PAYLOAD", "its request is not signed by every key that must sign it");
}

function isRequestProved(
  { tx, request }: Pick<PricedTx, "tx" | "request">,
  { params, verify }: TxRules,
): boolean {
  const [firstInput] = tx.body.inputs;
  if (request === undefined || firstInput === undefined) return true;
  return isProved(request, firstInput, { ...params, verify });
}

function isKeyOf(address: Uint8Array, publicKey: Uint8Array): boolean {
  const keyHash = sha256Text(publicKey);
  for (let i = 0; i < KEY_HASH_BYTES; i++) if (address[i] !== keyHash.charCodeAt(i)) return false;
  return true;
}

// The RPC method getpayment, which finds a payment by its payer and id (docs/design/payments.md#paying-once). The markers,
// the history, the mempool and the head of one result are read in one step, so "unknown" holds for exactly that head.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { CANCELLATION_REFERENCE } from "@timecoin/protocol/crypto/address";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import {
  isNamed,
  markerOutPointOf,
  orderHashOf,
  paymentIdOf,
} from "@timecoin/protocol/crypto/payment-id";
import { findMarker, type Marker } from "@timecoin/protocol/ledger/markers";
import { referenceOf } from "@timecoin/protocol/ledger/payment-terms";
import type { CertifiedBlock, OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import { PAYMENT_ID_BYTES } from "@timecoin/protocol/types/limits";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { IdempotencyKey } from "@timecoin/sdk/records/payment-store";
import * as z from "zod";
import { mapInSlices } from "../call-scheduler.ts";
import { addressParam, type CallContext, defineMethod, hash, height } from "../method.ts";
import type { NodeApi } from "../node-api.ts";
import { completeFromMs, markersFromMs } from "../payment-coverage.ts";
import { addressText, keyHashIn } from "../views.ts";
import { MAX_WAIT_MS, waitAtMost } from "../wait.ts";

const MAX_PAYERS = 1_000;
/** After a start, a call waits this long for the history to open. */
const OPENING_MS = 2_000;
const CANCELLED_ORDER = orderHashOf([]);

const Params = z.strictObject({
  payer: z
    .union([addressParam, z.array(addressParam).min(1).max(MAX_PAYERS)])
    .describe(`The address that the payment id belongs to, or a list of up to ${MAX_PAYERS}`),
  paymentId: z
    .string()
    .overwrite(plainHex)
    .regex(/^[0-9a-f]{32}$/, "expected 32 hex digits")
    .optional()
    .describe("The payment id. Give this or idempotencyKey"),
  idempotencyKey: z
    .optional(IdempotencyKey)
    .describe("The name of the payment, from which the node computes the id for each payer"),
  timeoutMs: z
    .int()
    .min(0)
    .max(MAX_WAIT_MS)
    .default(0)
    .describe(
      "Wait up to this long for the payment to become final. The wait also ends at the next block after the node has dropped the pending transaction",
    ),
});

const PaymentState = z.strictObject({
  status: z
    .enum(["final", "pending", "unknown"])
    .describe(
      "With several payers, a paid payment comes first, then a pending one, then a cancelled one. An unknown payment may be pending at another node",
    ),
  payer: z.string().describe("Of the payment that was found, otherwise the first payer"),
  paymentId: z.string().describe("That payer's payment id, as 32 hex digits"),
  txid: hash(
    "The final or pending transaction. Absent for an unnamed payment without hex",
  ).optional(),
  orderHash: z.string().optional().describe("16 hex digits; absent if the payment is unnamed"),
  hex: z
    .string()
    .optional()
    .describe("The transaction; absent if its block is pruned or of an earlier chain"),
  expiresAtMs: z.int().optional().describe("Its expiry; absent if hex is"),
  height: height("If final: its block, or 0 if it was paid on an earlier chain").optional(),
  blockhash: hash("That block, if the node knows its hash").optional(),
  cancelled: z
    .boolean()
    .optional()
    .describe("If final: whether the transaction is a cancellation. Absent if txid is"),
  head: z
    .strictObject({ height: height("Its height"), timeMs: z.int().describe("Its time") })
    .describe("The newest block of the state that was read"),
  completeFromMs: z
    .int()
    .describe(
      "A named payment that became final on this chain at or after this time would have been found; 0 if every one would",
    ),
});

type PaymentState = z.input<typeof PaymentState>;
type Details = Omit<PaymentState, "payer" | "paymentId" | "head" | "completeFromMs">;

/** One payer's payment. */
interface Wanted {
  readonly payer: Uint8Array;
  readonly paymentId: Uint8Array;
  readonly marker: OutPoint;
}

/** @throws CodedError RPC_INVALID_PARAMS or ADDRESS_*. */
function listWanted(api: NodeApi, params: z.output<typeof Params>): Promise<Wanted[]> {
  const { paymentId: id, idempotencyKey: key } = params;
  if ((id === undefined) === (key === undefined))
    throw new CodedError("RPC_INVALID_PARAMS", "getpayment: give paymentId or idempotencyKey");
  return mapInSlices([params.payer].flat(), (address) => {
    const payer = keyHashIn(api, address, "payer");
    const paymentId =
      id === undefined ? paymentIdOf(payer, key ?? "") : fromHex(id, PAYMENT_ID_BYTES);
    return { payer, paymentId, marker: markerOutPointOf({ payer, paymentId }) };
  });
}

function describeTransaction(tx: Transaction): Omit<Details, "status"> {
  const { terms } = tx.body;
  invariant(terms !== undefined, "a payment's transaction has terms");
  return {
    txid: idsOf(tx).txidHex,
    ...(isNamed(terms) && { orderHash: toHex(terms.orderHash) }),
    hex: toHex(encodeTransaction(tx)),
    expiresAtMs: terms.expiresAtMs,
  };
}

function isUnnamedCancellation({ body }: Transaction): boolean {
  const reference = referenceOf(body, 0);
  return reference !== undefined && equalBytes(reference, CANCELLATION_REFERENCE);
}

/** @param newBlock saves reading the block, if it is the payment's. */
function describeFinal(api: NodeApi, marker: Marker, newBlock?: CertifiedBlock): Details {
  const { height: at, position, named } = marker;
  const isKept = at >= Math.max(1, api.store.base());
  const certified =
    newBlock?.certificate.height === at ? newBlock : isKept ? api.store.block(at) : undefined;
  const tx = certified?.block.transactions[position];
  const blockhash = certified
    ? toHex(certified.certificate.blockHash)
    : at && api.blockHashAt?.(at);
  return {
    status: "final",
    ...(tx && { ...describeTransaction(tx), cancelled: isUnnamedCancellation(tx) }),
    ...(named && {
      txid: toHex(named.txid),
      orderHash: toHex(named.orderHash),
      cancelled: equalBytes(named.orderHash, CANCELLED_ORDER),
    }),
    height: at,
    ...(typeof blockhash === "string" && { blockhash }),
  };
}

/** A payment whose marker has ended. */
function findInHistory(api: NodeApi, { marker }: Wanted): Marker | undefined {
  if (api.history?.range === undefined || markersFromMs(api) === 0) return undefined;
  const found = api.history.findNamed(marker);
  return found && { height: found.height, position: found.position, named: found };
}

function readState(
  api: NodeApi,
  wanted: readonly Wanted[],
  newBlock?: CertifiedBlock,
): PaymentState {
  const { height: headHeight, timestampMs } = api.head();
  const stateOf = ({ payer, paymentId }: Wanted, details: Details): PaymentState => ({
    ...details,
    payer: addressText(api, payer),
    paymentId: toHex(paymentId),
    head: { height: headHeight, timeMs: timestampMs },
    completeFromMs: completeFromMs(api),
  });
  let cancelled: PaymentState | undefined;
  for (const one of wanted) {
    const marker = findMarker(api.store, one.marker) ?? findInHistory(api, one);
    const state = marker && stateOf(one, describeFinal(api, marker, newBlock));
    if (state !== undefined && !state.cancelled) return state;
    cancelled ??= state;
  }
  for (const one of wanted) {
    const tx = api.mempool.getByPayment(one.marker)?.tx;
    if (tx !== undefined) return stateOf(one, { status: "pending", ...describeTransaction(tx) });
  }
  invariant(wanted[0] !== undefined, "there is a payer");
  return cancelled ?? stateOf(wanted[0], { status: "unknown" });
}

/** Resolves with the block that has one of the payments, or without one if the wait ends otherwise. */
async function waitForPayment(
  api: NodeApi,
  { wanted, timeoutMs }: { readonly wanted: readonly Wanted[]; readonly timeoutMs: number },
  context: CallContext,
): Promise<CertifiedBlock | undefined> {
  const isPending = ({ marker }: Wanted): boolean => api.mempool.getByPayment(marker) !== undefined;
  const pending = wanted.find(isPending);
  const end = await waitAtMost<CertifiedBlock | undefined>(api, timeoutMs, context, (finish) => [
    ...wanted.map(({ marker }) => api.onPaid(marker, ({ certified }) => finish(certified))),
    api.onCommit(() => {
      if (pending !== undefined && !isPending(pending)) finish(undefined);
    }),
  ]);
  return typeof end === "string" ? undefined : end;
}

export const GET_PAYMENT = defineMethod({
  name: "getpayment",
  summary:
    "Whether a payment is final, pending or unknown, whichever of its transactions makes it. It needs no key, and does not fail for an unknown payment or at its timeout.",
  params: Params,
  result: PaymentState,
  waits: true,
  async handle(api, params, context) {
    const wanted = await listWanted(api, params);
    const { timeoutMs } = params;
    const { history } = api;
    if (history !== undefined && history.range === undefined && markersFromMs(api) > 0)
      await waitAtMost(api, OPENING_MS, context, (finish) => [history.onChange(finish)]);
    const state = readState(api, wanted);
    if (state.status === "final" || timeoutMs === 0) return state;
    return readState(api, wanted, await waitForPayment(api, { wanted, timeoutMs }, context));
  },
});

// How every program pays: the SDK, time-cli, the node's wallet, the faucet and the operator (docs/design/payments.md).
// Each function here either returns one of the three results, or throws, and then this call has paid nothing.
//
// If a store has transactions that 0.3.0 signed for an idempotency key, they are decided first. Only when the chain
// excludes them all does the ledger's payment begin.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf, encodeAddress } from "@timecoin/protocol/crypto/address";
import { UNNAMED } from "@timecoin/protocol/crypto/payment-id";
import type { UnixMs } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { NAMED_MARKER_MS } from "@timecoin/protocol/types/limits";
import { codeOf } from "../client/error-code.ts";
import {
  type Draft,
  type DraftOrder,
  draftTransfer,
  type FeeTerms,
  keyHashIn,
} from "../draft/draft-transfer.ts";
import { notOwner, type PreparedTransfer } from "../draft/send-transfer.ts";
import { type Keyring, signWithKeys } from "../keys/signer.ts";
import { chainAt } from "../prove/check-block.ts";
import {
  claimKey,
  findKeyOf,
  type PaymentRecord,
  readRecord,
  refuseOtherOrder,
} from "../records/payment-records.ts";
import { Delivery } from "./delivery.ts";
import { getTransactionState, type PaymentState } from "./follow-transfer.ts";
import {
  getNamedPayment,
  LedgerPayment,
  type LedgerPlan,
  type NamedPlan,
} from "./ledger-payment.ts";
import {
  createSingleId,
  earliestTimeOf,
  expiryAfter,
  PREPARED_LIFETIME_MS,
} from "./payment-ids.ts";
import type { PaymentResult } from "./payment-result.ts";
import type { PaymentRoute } from "./payment-route.ts";
import { type PlainAttempt, PlainPayment } from "./plain-payment.ts";
import {
  checkSigned,
  decodePayment,
  describeSigned,
  type SignedBytes,
  signersOf,
} from "./signed-payment.ts";

interface Waiting {
  /** With "accepted", the result is "open" with `wasSeen` once a node has the payment. Default: "final". */
  readonly until?: "accepted" | "final" | undefined;
}

export interface PaymentPlan extends DraftOrder, Waiting, Pick<LedgerPlan, "isWithdrawn"> {
  readonly keyring: Keyring;
  readonly idempotencyKey?: string | undefined;
  /** No call with this idempotency key was made before this time. */
  readonly createdAtMs?: UnixMs | undefined;
}

/** An idempotency key, or the bytes of one attempt. */
export type PaymentName = { readonly idempotencyKey: string } | SignedBytes;

type Call = Partial<PaymentPlan>;

/** Another run has added an entry to the record, so the call begins again. */
const OVERTAKEN = new Error("the record has changed");

const addressesOf = ({ keyring }: Call, { network }: PaymentRoute): readonly string[] => [
  ...new Set(keyring?.publicKeys.map((publicKey) => addressOf(publicKey, network))),
];

function runLedger(
  route: PaymentRoute,
  call: Call,
  more: Pick<LedgerPlan, "given" | "named">,
  record?: PaymentRecord,
): Promise<PaymentResult> {
  const { spending, until = "final" } = call;
  const delivery = new Delivery(route, more.named?.idempotencyKey ?? more.given?.paymentId);
  const order = spending && { ...call, spending };
  const plan = {
    ...call,
    ...more,
    order,
    addresses: addressesOf(call, route),
    refuseForgotten: (state: PaymentState) => refuseForgotten(route, state, call, record),
  };
  return delivery.run(new LedgerPayment(route, delivery, plan), until);
}

/** The claim's payer comes first, because an attempt under its id may be open. */
export function listPayers(
  route: PaymentRoute,
  addresses: readonly string[],
  record: PaymentRecord | undefined,
) {
  const claimed = record?.claim && encodeAddress(fromHex(record.claim.payer), route.network);
  return [...new Set([claimed ?? [], addresses].flat())];
}

/** @throws CodedError HISTORY_INCOMPLETE if the key may have been paid before what the node remembers. */
async function refuseForgotten(
  route: PaymentRoute,
  state: PaymentState,
  call: Call,
  record?: PaymentRecord,
) {
  const { client, genesisHash } = route;
  const claim = record?.claim;
  const sinceMs = Math.min(call.createdAtMs ?? Infinity, claim?.createdAtMs ?? Infinity);
  if (sinceMs > state.head.timeMs - NAMED_MARKER_MS) return;
  const mayBeEarlier = claim?.createdAtMs !== sinceMs || claim.genesisHash !== genesisHash;
  const isInherited = mayBeEarlier && (await chainAt(client)).inheritsState === true;
  if (sinceMs >= state.completeFromMs && !isInherited) return;
  const lacking = isInherited ? "those of the earlier chain" : "older ones";
  const reason = `the payment may have been made since ${new Date(sinceMs).toISOString()}. ${client.url} knows the payments of the last 35 days, and lacks ${lacking}`;
  const action =
    "This call paid nothing. Repeat it at a node that has the whole history. If there is none, ask the receiver, and only then pay with a new idempotency key.";
  throw new CodedError("HISTORY_INCOMPLETE", reason, { action });
}

function planNamed(
  route: PaymentRoute,
  call: Call,
  idempotencyKey: string,
  record?: PaymentRecord,
): NamedPlan {
  const { store, genesisHash, network, nowMs } = route;
  let isClaimed = record?.claim !== undefined;
  return {
    idempotencyKey,
    payers: listPayers(route, addressesOf(call, route), record),
    async claim(address) {
      if (isClaimed || store === undefined || record === undefined) return undefined;
      const payer = toHex(keyHashIn(address, network));
      isClaimed = await claimKey(store, record, {
        genesisHash,
        payer,
        createdAtMs: Math.floor(nowMs()),
      });
      return isClaimed ? undefined : OVERTAKEN;
    },
  };
}

/** Of the attempts that were excluded when their key was claimed, those that a restore has made valid or final. */
async function listRevived({ client }: PaymentRoute, attempts: readonly PlainAttempt[]) {
  const revived: PlainAttempt[] = [];
  for (const attempt of attempts) {
    const { txid, body } = decodePayment(attempt.transfer.hex);
    const coins = await Promise.all(
      body.inputs.map(({ txid: maker, index: n }) =>
        client.call("gettxout", { txid: toHex(maker), n, includeMempool: false }),
      ),
    );
    if (!coins.includes(null) || typeof (await getTransactionState(client, txid)) === "object")
      revived.push(attempt);
  }
  return revived;
}

function runPlain(
  route: PaymentRoute,
  call: Call,
  plan: {
    readonly attempts: readonly PlainAttempt[];
    readonly isCancelled?: boolean;
    readonly maySubmit: () => Promise<boolean> | boolean;
  },
): Promise<PaymentResult> {
  const { keyring, leastFee, maxFee, spending, until = "final" } = call;
  const isCancelled =
    plan.isCancelled === true || (keyring !== undefined && spending === undefined);
  const delivery = new Delivery(route, call.idempotencyKey ?? plan.attempts[0]?.transfer.txid);
  const steps = new PlainPayment(route, delivery, {
    ...plan,
    isCancelled,
    isResumed: true,
    maySubmit: () => !isCancelled && call.isWithdrawn?.() !== true && plan.maySubmit(),
    cancelWith: keyring && { keyring, leastFee, maxFee },
  });
  return delivery.run(steps, until);
}

/** Undefined if the record has no transaction that is final or can still be. */
async function runRecorded(
  route: PaymentRoute,
  call: Call,
  record: PaymentRecord,
): Promise<PaymentResult | undefined> {
  const { idempotencyKey, plain, claim } = record;
  const newest = plain.at(-1);
  if (newest === undefined) return undefined;
  refuseOtherOrder(newest, route.genesisHash, call.spending);
  const attempts = claim === undefined ? plain : await listRevived(route, plain);
  if (attempts.length === 0) return undefined;
  // A call without the store may have paid the key since.
  const payers = [...new Set([...addressesOf(call, route), newest.transfer.from])];
  const isUnknown = () =>
    getNamedPayment(route, { payers, idempotencyKey }).then(
      ({ status }) => status === "unknown",
      (error: unknown) => codeOf(error) === "RULES_TOO_OLD" || Promise.reject(error),
    );
  const maySubmit = () => claim === undefined && plain.length === 1 && isUnknown();
  const result = await runPlain(route, call, {
    attempts,
    isCancelled: newest.isCancelled,
    maySubmit,
  });
  const goesOn =
    result.status === "conflict" && !newest.isCancelled && (call.keyring ?? claim) !== undefined;
  return goesOn ? undefined : result;
}

async function runNamed(
  route: PaymentRoute,
  call: Call,
  idempotencyKey: string,
): Promise<PaymentResult> {
  for (;;) {
    const record = route.store && (await readRecord(route.store, idempotencyKey));
    const recorded = record && (await runRecorded(route, { ...call, idempotencyKey }, record));
    if (recorded !== undefined) return recorded;
    const named = planNamed(route, call, idempotencyKey, record);
    if (named.payers.length === 0)
      throw new CodedError(
        "IDEMPOTENCY_UNKNOWN",
        `no payment with the key ${idempotencyKey} is on record`,
      );
    try {
      const result = await runLedger(route, call, { named }, record);
      const earlier = result.transfer.txid === "" ? record?.plain.at(-1)?.transfer : undefined;
      return earlier ? { ...result, transfer: earlier } : result;
    } catch (error) {
      if (error !== OVERTAKEN) throw error;
    }
  }
}

async function runExisting(
  route: PaymentRoute,
  call: Call,
  name: PaymentName,
): Promise<PaymentResult> {
  if (!("hex" in name)) return await runNamed(route, call, name.idempotencyKey);
  const { store, network, genesisHash } = route;
  const signed = checkSigned(genesisHash, name.hex);
  const [signers, addresses] = [signersOf(signed, network), addressesOf(call, route)];
  const needed = signed.body.terms ? signers.slice(0, 1) : signers;
  if (call.keyring && !needed.some((one) => addresses.includes(one)))
    throw notOwner(signers[0] ?? "");
  const described = describeSigned(signed, network);
  const given = { ...described, fee: described.fee || (name.fee ?? "") };
  if (signed.body.terms !== undefined) {
    const createdAtMs = Math.min(call.createdAtMs ?? Infinity, earliestTimeOf(signed.body.terms));
    return await runLedger(route, { ...call, createdAtMs }, { given });
  }
  const idempotencyKey = store && (await findKeyOf(store, signed.txid));
  const isRecorded =
    store && idempotencyKey && (await readRecord(store, idempotencyKey)).plain.length > 0;
  if (isRecorded) return await runNamed(route, call, idempotencyKey);
  return await runPlain(route, call, { attempts: [{ transfer: given }], maySubmit: () => true });
}

/** Makes a payment. With an idempotency key, all calls together pay once, and each returns that payment's result. */
export const makePayment = async (route: PaymentRoute, plan: PaymentPlan): Promise<PaymentResult> =>
  await (plan.idempotencyKey === undefined
    ? runLedger(route, plan, {})
    : runNamed(route, plan, plan.idempotencyKey));

/** Submits an attempt again, and signs nothing. By its idempotency key alone, it finds only what the store has. */
export const resumePayment = (
  route: PaymentRoute,
  name: PaymentName,
  waiting: Waiting = {},
): Promise<PaymentResult> => runExisting(route, waiting, name);

/** "final" means that the payment has won, and "conflict" that it can never be final. */
export const cancelPayment = (
  route: PaymentRoute,
  name: PaymentName,
  {
    keyring,
    leastFee,
    maxFee,
    createdAtMs,
  }: FeeTerms & Pick<PaymentPlan, "keyring" | "createdAtMs">,
): Promise<PaymentResult> => runExisting(route, { keyring, leastFee, maxFee, createdAtMs }, name);

/** Drafts a payment of one attempt, to be signed and submitted later. The first address is its payer. */
export async function draftPayment(
  route: PaymentRoute,
  order: DraftOrder & { readonly addresses: readonly string[] },
): Promise<Draft> {
  const addresses = [...new Set(order.addresses)];
  const [payer] = addresses.map((address) => keyHashIn(address, route.network));
  if (payer === undefined) throw new CodedError("FUNDS_INSUFFICIENT", "no address pays");
  const { hold, ...draft } = await draftTransfer(route, {
    ...order,
    addresses,
    name: Symbol(),
    identify: (headTimeMs) => ({
      payer,
      paymentId: createSingleId(),
      expiresAtMs: expiryAfter(headTimeMs, route.nowMs(), PREPARED_LIFETIME_MS),
      orderHash: UNNAMED,
    }),
  });
  route.coins.release(hold);
  return draft;
}

/** Drafts and signs such a payment, and sends nothing. */
export async function preparePayment(
  route: PaymentRoute,
  order: DraftOrder & { readonly keyring: Keyring },
): Promise<PreparedTransfer> {
  const keys = await order.keyring.unlock();
  const draft = await draftPayment(route, { ...order, addresses: addressesOf(order, route) });
  return await signWithKeys(draft, keys, route.signal);
}

// The records of payments in a store (docs/reference/wallet-files.md#payment-records). The ledger does not know the
// payments that clients of 0.3.0 made, so their records are read. Such a client may also still share the store, and does
// not ask the ledger. So a key is claimed before it is paid, with an entry in a format on which 0.3.0 fails.
//
// A store only gains entries. Those of one key are numbered, and a name can be added once, so of a claim and a
// transaction of 0.3.0 only one gets the next number.

import { sha256 } from "@noble/hashes/sha2.js";
import { toHex } from "@timecoin/protocol/codec/hex";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import {
  refuseOtherVersion,
  STORED_FORMATS,
  typeInJson,
} from "@timecoin/protocol/types/stored-formats";
import * as z from "zod/mini";
import { parseJson } from "../client/http-request.ts";
import type { Spending } from "../draft/draft-transfer.ts";
import { decodePayment } from "../pay/signed-payment.ts";
import { HashText } from "../validate.ts";
import type { PaymentStore } from "./payment-store.ts";

const Entry = z.strictObject({ idempotencyKey: z.string(), genesisHash: HashText });

const ClaimSchema = z.extend(Entry, {
  type: z.literal(STORED_FORMATS.payment),
  /** Its key hash. */
  payer: z.string().check(z.regex(/^[0-9a-f]{40}$/)),
  createdAtMs: z.int(),
});

/** False if the hex is damaged. */
function hasOwnTxid({ txid, hex }: { readonly txid: string; readonly hex: string }): boolean {
  try {
    return decodePayment(hex).txid === txid;
  } catch {
    return false;
  }
}

const PlainSchema = z.extend(Entry, {
  type: z.literal(STORED_FORMATS.payment1),
  orderHash: HashText,
  transfer: z
    .object({
      txid: HashText,
      hex: z.string(),
      from: z.string(),
      to: z.string(),
      amount: z.string(),
      receivers: z.exactOptional(z.int()),
      fee: z.string(),
      change: z.string(),
      inputs: z.int(),
    })
    .check(z.refine(hasOwnTxid)),
  isCancelled: z.boolean(),
  end: z.optional(
    z.union([
      z.strictObject({ height: z.int(), blockhash: z.string() }),
      z.strictObject({ conflictTxid: HashText, conflictHeight: z.int() }),
    ]),
  ),
});
const EntrySchema = z.union([ClaimSchema, PlainSchema]);

/** The ledger decides the payment from here on. Every earlier transaction of the key was excluded at that time. */
export type Claim = z.output<typeof ClaimSchema>;
/** What 0.3.0 knew of one transaction. A restore may have undone its `end`. */
export type PlainRecord = z.output<typeof PlainSchema>;

export interface PaymentRecord {
  readonly idempotencyKey: string;
  /** The last state of each transaction, the newest last. */
  readonly plain: readonly PlainRecord[];
  readonly claim: Claim | undefined;
  /** The number of the next entry. */
  readonly entries: number;
}

/** This many entries are asked for at once, so a few may be lost. */
const READ_AHEAD = 4;

const failure = (subject: string, reason: string, cause?: unknown): CodedError =>
  new CodedError("PAYMENT_STORE", `the record of ${subject}: ${reason}`, { cause });

async function guarded<T>(subject: string, use: () => Promise<T> | T): Promise<T> {
  try {
    return await use();
  } catch (cause) {
    throw failure(subject, reasonOf(cause), cause);
  }
}

const nameOf = (idempotencyKey: string, entry: number): string =>
  `payment/${idempotencyKey}/${entry}`;
const subjectOf = (idempotencyKey: string): string => `the payment with the key ${idempotencyKey}`;

/** Each entry has the whole state, so only the newest must be whole. @throws CodedError PAYMENT_STORE or FORMAT_VERSION. */
export async function readRecord(
  store: PaymentStore,
  idempotencyKey: string,
): Promise<PaymentRecord> {
  const subject = subjectOf(idempotencyKey);
  const texts: (string | null | undefined)[] = [];
  for (let found = READ_AHEAD; found > 1;) {
    const names = Array.from({ length: READ_AHEAD }, (_, at) =>
      nameOf(idempotencyKey, texts.length + at),
    );
    const next = await Promise.all(names.map((name) => guarded(subject, () => store.get(name))));
    found = next.findLastIndex((text) => typeof text === "string") + 1;
    texts.push(...next.slice(0, found));
  }
  const entries = texts.map((text) => EntrySchema.safeParse(parseJson(text ?? "")).data);
  const [newest, name] = [entries.at(-1), nameOf(idempotencyKey, texts.length - 1)];
  if (texts.length > 0 && newest === undefined) {
    const type = typeInJson(texts.at(-1) ?? "");
    if (type !== STORED_FORMATS.payment1) refuseOtherVersion(name, STORED_FORMATS.payment, type);
    throw failure(subject, `the entry ${name} is damaged`);
  }
  // A database that ignores letter case would return the entry of another key.
  if (newest !== undefined && newest.idempotencyKey !== idempotencyKey)
    throw failure(subject, `the entry ${name} is that of the key ${newest.idempotencyKey}`);
  const plain = new Map(
    entries.flatMap((one) => (one && "transfer" in one ? [[one.transfer.txid, one]] : [])),
  );
  const claim = newest && "payer" in newest ? newest : undefined;
  return { idempotencyKey, plain: [...plain.values()], claim, entries: texts.length };
}

/** The idempotency key under which 0.3.0 built this transaction, which a later one may have replaced. */
export async function findKeyOf(store: PaymentStore, txid: string): Promise<string | undefined> {
  return (await guarded(`payment ${txid}`, () => store.get(`transaction/${txid}`))) ?? undefined;
}

/** False if another run has added an entry since the record was read. @throws CodedError PAYMENT_STORE */
export async function claimKey(
  store: PaymentStore,
  { idempotencyKey, entries }: PaymentRecord,
  facts: Pick<Claim, "genesisHash" | "payer" | "createdAtMs">,
): Promise<boolean> {
  const [subject, name] = [subjectOf(idempotencyKey), nameOf(idempotencyKey, entries)];
  const text = `${JSON.stringify({ type: STORED_FORMATS.payment, idempotencyKey, ...facts })}\n`;
  const isAdded: unknown = await guarded(subject, () => store.add(name, text));
  if (typeof isAdded !== "boolean") throw failure(subject, "add() must return true or false");
  // Reading it back exposes a store that overwrites entries or loses them.
  const stored = await guarded(subject, () => store.get(name));
  if (typeof stored !== "string") throw failure(subject, `get() does not return the entry ${name}`);
  return stored === text;
}

function stateOf({ end, isCancelled }: PlainRecord): string {
  if (end === undefined) return "may be final, or may still become final";
  if ("height" in end) return `was seen to be final in block ${end.height}`;
  return isCancelled ? "was cancelled" : "has paid nothing so far";
}

function plainOrderHashOf(spending: Spending): string {
  const rows =
    spending.kind === "pay"
      ? spending.receivers.map(({ to, amount }) => `${to} ${amount}`).toSorted()
      : [spending.kind === "all" ? `${spending.to} all` : "merge"];
  return toHex(sha256(new TextEncoder().encode(rows.join("\n"))));
}

const OTHER_NETWORK =
  "Nothing was paid now. Do not pay with another key or store yet: if this network is a successor of that one, its balances include every payment up to its starting block (docs/incidents/applications.md#on-a-successor).";

/** @throws CodedError IDEMPOTENCY_MISMATCH if 0.3.0 has used the key for another order, or on another network. */
export function refuseOtherOrder(
  record: PlainRecord,
  genesisHash: string,
  spending: Spending | undefined,
): void {
  const { txid, amount, to, receivers } = record.transfer;
  const named = `the key ${record.idempotencyKey} belongs to payment ${txid}`;
  if (record.genesisHash !== genesisHash) {
    const reason = `${named} on the network with genesis ${record.genesisHash}, not ${genesisHash}. There it ${stateOf(record)}`;
    const details = { txid, genesisHash: record.genesisHash };
    throw new CodedError("IDEMPOTENCY_MISMATCH", reason, { details, action: OTHER_NETWORK });
  }
  if (spending === undefined || record.orderHash === plainOrderHashOf(spending)) return;
  const whom = receivers === undefined ? to : `${receivers} receivers`;
  const reason = `${named} of ${amount} TIME to ${whom}, which ${stateOf(record)}. Its receivers or amounts differ from these`;
  throw new CodedError("IDEMPOTENCY_MISMATCH", reason);
}

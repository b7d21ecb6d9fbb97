// Keeps payments by their idempotency keys (docs/reference/wallet-files.md#payment-records). A store only ever gains
// entries. Each change of a payment is a new entry with the next number, and a name can be added once, so two runs of
// one payment cannot both save a transaction, and neither needs a lock that a killed process would leave behind.

import { sha256 } from "@noble/hashes/sha2.js";
import { toHex } from "@timecoin/protocol/codec/hex";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import {
  refuseOtherVersion,
  STORED_FORMATS,
  typeInJson,
} from "@timecoin/protocol/types/stored-formats";
import * as z from "zod";
import { parseJson } from "../client/http-request.ts";
import type { Spending } from "../draft/draft-transfer.ts";
import type { PreparedTransfer } from "../draft/send-transfer.ts";
import type { Ancestry } from "../pay/lost-ancestors.ts";
import { memoryJournal, type PaymentJournal, type PaymentState } from "../pay/make-payment.ts";
import { decodePayment, type SignedPayment } from "../pay/signed-payment.ts";

/** A durable map from names to texts. Neither holds a secret. */
export interface PaymentStore {
  /** The text, or null or undefined if the name has none. */
  get(name: string): Promise<string | null | undefined> | string | null | undefined;
  /**
   * Stores the text unless the name has one, in one atomic step. True once it is stored durably; false if the name
   * was taken.
   */
  add(name: string, text: string): Promise<boolean> | boolean;
}

export const StoreArgument = z.custom<PaymentStore>((value) => {
  const { get, add } = (value ?? {}) as Partial<PaymentStore>;
  return typeof get === "function" && typeof add === "function";
}, "expected fileStore(), browserStore(), or an object with get() and add()");

export const IdempotencyKey = z
  .string("expected a text")
  .trim()
  .normalize()
  .regex(/^\P{Cc}{1,200}$/u, "expected 1 to 200 characters on one line");

const hash = z.string().regex(/^[0-9a-f]{64}$/);
const RecordSchema = z.strictObject({
  type: z.literal(STORED_FORMATS.payment),
  idempotencyKey: z.string(),
  genesisHash: hash,
  orderHash: hash,
  transfer: z.strictObject({
    txid: hash,
    hex: z.string(),
    ancestors: z.array(z.string()).exactOptional(),
    from: z.string(),
    to: z.string(),
    amount: z.string(),
    receivers: z.int().exactOptional(),
    fee: z.string(),
    change: z.string(),
    inputs: z.int(),
  }),
  isCancelled: z.boolean(),
  end: z
    .union([
      z.strictObject({ height: z.int(), blockhash: z.string() }),
      z.strictObject({ conflictTxid: hash, conflictHeight: z.int() }),
    ])
    .optional(),
});
type PaymentRecord = z.output<typeof RecordSchema>;

/** Equal for orders that pay the same. The fee, the paying keys and the order of the receivers may differ. */
function orderHashOf(spending: Spending): string {
  const rows =
    spending.kind === "pay"
      ? spending.receivers.map(({ to, amount }) => `${to} ${amount}`).toSorted()
      : [spending.kind === "all" ? `${spending.to} all` : "merge"];
  return toHex(sha256(new TextEncoder().encode(rows.join("\n"))));
}

/** Undefined if the hex is damaged. */
function txidIn(hex: string): string | undefined {
  try {
    return decodePayment(hex).txid;
  } catch {
    return undefined;
  }
}

function recordIn(text: string): PaymentRecord | undefined {
  const record = RecordSchema.safeParse(parseJson(text)).data;
  return record && txidIn(record.transfer.hex) === record.transfer.txid ? record : undefined;
}

/** This many entries are asked for at once. */
const READ_AHEAD = 4;

const claimName = (txid: string): string => `transaction/${txid}`;
const makersName = (txid: string): string => `makers/${txid}`;

/** Of the makers of one transaction. It is the hex of about 500 plain payments. */
const MAX_MAKERS_CHARACTERS = 256 * 1024;

const failure = (subject: string, reason: string, cause?: unknown): CodedError =>
  new CodedError("PAYMENT_STORE", `the record of ${subject}: ${reason}`, { cause });

async function guarded<T>(subject: string, use: () => Promise<T> | T): Promise<T> {
  try {
    return await use();
  } catch (cause) {
    throw failure(subject, reasonOf(cause), cause);
  }
}

function stateOf({ end, isCancelled }: PaymentRecord): string {
  if (end === undefined) return "may be final, or may still become final";
  if ("height" in end) return `was seen to be final in block ${end.height}`;
  return isCancelled ? "was cancelled" : "has paid nothing so far";
}

const OTHER_NETWORK =
  "Nothing was paid now. Do not pay with another key or store yet: if this network is a successor of that one, its balances include every payment up to its starting block (docs/incidents/applications.md#on-a-successor). An unrelated network needs its own store.";

/** The payment that has one idempotency key. Its methods throw CodedError PAYMENT_STORE or FORMAT_VERSION. */
export class StoredPayment {
  readonly #store: PaymentStore;
  readonly #key: string;
  #newest: PaymentRecord | undefined;
  #entries = 0;

  constructor(store: PaymentStore, idempotencyKey: string) {
    this.#store = store;
    this.#key = idempotencyKey;
  }

  /** The payment that built a transaction. Its bytes alone would not show that a later transaction has replaced it. */
  static async ofTransaction(
    store: PaymentStore,
    txid: string,
  ): Promise<StoredPayment | undefined> {
    const key = await guarded(`payment ${txid}`, () => store.get(claimName(txid)));
    const payment = typeof key === "string" ? new StoredPayment(store, key) : undefined;
    return (await payment?.read()) && payment;
  }

  /**
   * For signed bytes that have no idempotency key. After a restore, their coins may come from recorded payments, and
   * recorded payments may need their change. So bytes that do not become final are recorded for those payments.
   */
  static journalOfBytes(
    store: PaymentStore,
    payment: SignedPayment,
  ): PaymentJournal<SignedPayment> {
    const { txid, hex, ancestors = [] } = payment;
    const records = new StoredPayment(store, txid);
    return {
      ...memoryJournal(payment),
      ancestry: records.#ancestry,
      // The caller needs the payment's result more than the store's failure.
      onUnpaid: () => records.#saveMakers(txid, [hex, ...ancestors]).catch(() => undefined),
    };
  }

  get idempotencyKey(): string {
    return this.#key;
  }

  /** Its newest entry. Each has the whole state, so a few earlier ones may be lost or damaged. */
  async read(): Promise<PaymentRecord | undefined> {
    for (;;) {
      const names = Array.from({ length: READ_AHEAD }, (_, at) => this.#nameOf(this.#entries + at));
      const texts = await Promise.all(names.map((name) => this.#get(name)));
      const last = texts.findLastIndex((text) => typeof text === "string");
      if (last < 0) return this.#newest;
      this.#newest = this.#recordIn(names[last] ?? "", texts[last] ?? "");
      this.#entries += last + 1;
      if (last === 0) return this.#newest;
    }
  }

  #recordIn(name: string, text: string): PaymentRecord {
    refuseOtherVersion(name, STORED_FORMATS.payment, typeInJson(text));
    const record = recordIn(text);
    if (record === undefined) throw this.#failure(`the entry ${name} is damaged`);
    // A database that ignores letter case would return the entry of another key.
    if (record.idempotencyKey === this.#key) return record;
    throw this.#failure(`the entry ${name} is that of the key ${record.idempotencyKey}`);
  }

  /** The last state of each of its transactions, up to the last read. A lost or damaged entry is left out. */
  async #attempts(): Promise<readonly PaymentRecord[]> {
    const earlier: PaymentRecord[] = [];
    for (let entry = 0; entry < this.#entries - 1; entry++) {
      const record = recordIn((await this.#get(this.#nameOf(entry))) ?? "");
      if (record !== undefined) earlier.push(record);
    }
    const records = this.#newest === undefined ? earlier : [...earlier, this.#newest];
    return [...new Map(records.map((record) => [record.transfer.txid, record])).values()];
  }

  async #saveMakers(txid: string, makers: readonly string[]): Promise<void> {
    let characters = 0;
    const kept = makers.filter((hex) => (characters += hex.length) <= MAX_MAKERS_CHARACTERS);
    if (kept.length > 0) await this.#add(makersName(txid), kept.join(" "));
  }

  async #recorded(txid: string): Promise<readonly string[]> {
    const payment = await StoredPayment.ofTransaction(this.#store, txid);
    const attempts = payment === undefined ? [] : await payment.#attempts();
    const own = attempts.find(({ transfer }) => transfer.txid === txid);
    const makers = (await this.#get(makersName(txid)))?.split(" ") ?? [];
    const signed = own === undefined ? [] : [own.transfer.hex, ...(own.transfer.ancestors ?? [])];
    return [...signed, ...makers].filter((hex) => txidIn(hex) !== undefined);
  }

  async #conditionsOf(txid: string): ReturnType<Ancestry["conditionsOf"]> {
    const payment = await StoredPayment.ofTransaction(this.#store, txid);
    if (payment === undefined) return [];
    const newest = payment.#newest;
    if (newest?.transfer.txid !== txid || newest.isCancelled) return undefined;
    const others = (await payment.#attempts()).filter((record) => record !== newest);
    const conflicts = others.flatMap(({ end }) =>
      end && "conflictTxid" in end ? end.conflictTxid : [],
    );
    return conflicts.length === others.length ? conflicts : undefined;
  }

  /** False if a payment with another key has this transaction. Two equal payments would otherwise pay once. */
  async claim(txid: string): Promise<boolean> {
    const name = claimName(txid);
    if (await this.#add(name, this.#key)) return true;
    return (await this.#get(name)) === this.#key;
  }

  /**
   * Its `load` throws CodedError IDEMPOTENCY_MISMATCH if the key names another payment.
   * @param spending undefined to take whatever payment the key names; without one it throws IDEMPOTENCY_UNKNOWN.
   */
  journal(genesisHash: string, spending: Spending | undefined): PaymentJournal<PreparedTransfer> {
    const orderHash = spending && orderHashOf(spending);
    return {
      load: async () => {
        const record = await this.read();
        if (record !== undefined) this.#refuseOther(record, genesisHash, orderHash);
        else if (orderHash === undefined)
          throw new CodedError("IDEMPOTENCY_UNKNOWN", `no payment has the key ${this.#key}`);
        return record;
      },
      save: (state) => this.#save(state, genesisHash, orderHash ?? this.#newest?.orderHash ?? ""),
      attempts: () => this.#attempts(),
      saveMakers: (txid, makers) => this.#saveMakers(txid, makers),
      ancestry: this.#ancestry,
    };
  }

  get #ancestry(): Ancestry {
    return {
      recorded: (txid) => this.#recorded(txid),
      conditionsOf: (txid) => this.#conditionsOf(txid),
    };
  }

  #refuseOther(record: PaymentRecord, genesisHash: string, orderHash = record.orderHash): void {
    const { txid, amount, to, receivers } = record.transfer;
    const named = `the key ${this.#key} belongs to payment ${txid}`;
    if (record.genesisHash !== genesisHash) {
      const reason = `${named} on the network with genesis ${record.genesisHash}, not ${genesisHash}. There it ${stateOf(record)}`;
      const details = { txid, genesisHash: record.genesisHash };
      throw new CodedError("IDEMPOTENCY_MISMATCH", reason, { details, action: OTHER_NETWORK });
    }
    if (record.orderHash === orderHash) return;
    const whom = receivers === undefined ? to : `${receivers} receivers`;
    const reason = `${named} of ${amount} TIME to ${whom}, which ${stateOf(record)}. Its receivers or amounts differ from these`;
    throw new CodedError("IDEMPOTENCY_MISMATCH", reason);
  }

  async #save(
    { transfer, isCancelled, end }: PaymentState<PreparedTransfer>,
    genesisHash: string,
    orderHash: string,
  ): Promise<boolean> {
    const type = STORED_FORMATS.payment;
    const entry = { type, idempotencyKey: this.#key, genesisHash, orderHash };
    const record = RecordSchema.parse({ ...entry, transfer, isCancelled, end });
    const [name, text] = [this.#nameOf(this.#entries), `${JSON.stringify(record)}\n`];
    const isAdded = await this.#add(name, text);
    // Reading it back exposes a store that overwrites entries or loses them.
    const stored = await this.#get(name);
    if (typeof stored !== "string") throw this.#failure(`get() does not return the entry ${name}`);
    if (!isAdded || stored !== text) return false;
    [this.#newest, this.#entries] = [record, this.#entries + 1];
    return true;
  }

  async #add(name: string, text: string): Promise<boolean> {
    const isAdded: unknown = await guarded(this.#subject, () => this.#store.add(name, text));
    if (typeof isAdded === "boolean") return isAdded;
    throw this.#failure("add() must return true or false");
  }

  #get(name: string): Promise<string | null | undefined> {
    return guarded(this.#subject, () => this.#store.get(name));
  }

  #nameOf(entry: number): string {
    return `payment/${this.#key}/${entry}`;
  }

  get #subject(): string {
    return `the payment with the key ${this.#key}`;
  }

  #failure(reason: string): CodedError {
    return failure(this.#subject, reason);
  }
}

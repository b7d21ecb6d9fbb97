// The newest payments of the node's wallet, as sent-payments.json in the data directory. A payment is written before it
// is submitted, so a call that is repeated after a crash finds it. A file that cannot be read stops payments: without
// it, a repeat would pay twice.

import { join } from "node:path";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { readPlainFile } from "@timecoin/runtime/bounded-read";
import * as z from "zod";
import { errorCodeOf, replaceDurably, systemDisk } from "../adapters/disk.ts";
import { namingFullDisk } from "../adapters/disk-full.ts";

export const SENT_PAYMENTS_FILE = "sent-payments.json";
const MAX_PAYMENTS = 1_000;
/** More than this many transactions of the largest size. */
const MAX_BYTES = 160 * 1024 * 1024;

const satoshi = z.string().regex(/^\d{1,20}$/);

const SentPayment = z.strictObject({
  requestId: z.string().optional(),
  /** Equal for equal calls. */
  order: z.string(),
  atMs: z.int(),
  txid: z.string().regex(/^[0-9a-f]{64}$/),
  inputs: z.int(),
  satoshi,
  feeSatoshi: satoshi,
  /** The signed transaction. Release 0.2.0 dropped it once it was final. */
  hex: z.string().optional(),
});
export type SentPayment = z.output<typeof SentPayment>;

const FileSchema = z.strictObject({
  type: z.literal(STORED_FORMATS.sentPayments),
  payments: z.array(SentPayment),
});

const unusable = (path: string, reason: string, cause: unknown): CodedError =>
  new CodedError("WALLET_RECORD", `${path}: ${reason}`, { cause });

/** The oldest first. @throws CodedError WALLET_RECORD */
export function readSentPayments(dataDir: string): readonly SentPayment[] {
  const path = join(dataDir, SENT_PAYMENTS_FILE);
  try {
    return FileSchema.parse(JSON.parse(readPlainFile(path, MAX_BYTES).toString())).payments;
  } catch (cause) {
    if (errorCodeOf(cause) === "ENOENT") return [];
    throw unusable(path, cause instanceof z.ZodError ? "it is damaged" : reasonOf(cause), cause);
  }
}

/** @throws CodedError WALLET_RECORD, STORE_DISK_FULL. */
export function writeSentPayments(dataDir: string, payments: readonly SentPayment[]): void {
  const path = join(dataDir, SENT_PAYMENTS_FILE);
  const file = { type: STORED_FORMATS.sentPayments, payments: payments.slice(-MAX_PAYMENTS) };
  try {
    replaceDurably(systemDisk, path, Buffer.from(`${JSON.stringify(file)}\n`));
  } catch (cause) {
    throw namingFullDisk(unusable(path, reasonOf(cause), cause));
  }
}

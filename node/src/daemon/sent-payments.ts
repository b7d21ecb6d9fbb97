// The payments that the node's wallet made under 0.3.0 or earlier, which the ledger does not know by their request ids.
// They are in sent-payments.json in the data directory, which is only read. A file that cannot be read stops payments:
// without it, a repeat would pay twice.

import { join } from "node:path";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { readPlainFile } from "@timecoin/runtime/bounded-read";
import * as z from "zod";
import { errorCodeOf } from "../adapters/disk.ts";

export const SENT_PAYMENTS_FILE = "sent-payments.json";
/** More than its 1,000 transactions of the largest size. */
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

/** The oldest first. @throws CodedError WALLET_RECORD */
export function readSentPayments(dataDir: string): readonly SentPayment[] {
  const path = join(dataDir, SENT_PAYMENTS_FILE);
  try {
    return FileSchema.parse(JSON.parse(readPlainFile(path, MAX_BYTES).toString())).payments;
  } catch (cause) {
    if (errorCodeOf(cause) === "ENOENT") return [];
    const reason = cause instanceof z.ZodError ? "it is damaged" : reasonOf(cause);
    throw new CodedError("WALLET_RECORD", `${path}: ${reason}`, { cause });
  }
}

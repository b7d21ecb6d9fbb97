// The node's error catalogue: every code, its meaning and the next step. The entries are grouped by
// area, and docs/reference/errors.md is generated from them.

import { API_ERRORS } from "./api-errors.ts";
import { BACKUP_ERRORS } from "./backup-errors.ts";
import { CHAIN_ERRORS } from "./chain-errors.ts";
import { CHAOS_ERRORS } from "./chaos-errors.ts";
import { CONSOLE_ERRORS } from "./console-errors.ts";
import type { ErrorEntry } from "./error-entry.ts";
import { FAUCET_ERRORS } from "./faucet-errors.ts";
import { HISTORY_ERRORS } from "./history-errors.ts";
import { LINK_ERRORS } from "./link-errors.ts";
import { PAYMENT_ERRORS } from "./payment-errors.ts";
import { SIGNER_ERRORS } from "./signer-errors.ts";
import { WALLET_ERRORS } from "./wallet-errors.ts";

export const ERRORS = {
  ...CHAIN_ERRORS,
  ...API_ERRORS,
  ...HISTORY_ERRORS,
  ...PAYMENT_ERRORS,
  ...WALLET_ERRORS,
  ...FAUCET_ERRORS,
  ...CONSOLE_ERRORS,
  ...LINK_ERRORS,
  ...SIGNER_ERRORS,
  ...BACKUP_ERRORS,
  ...CHAOS_ERRORS,
} as const satisfies Record<string, ErrorEntry>;

export type ErrorCode = keyof typeof ERRORS;

// The exit codes of time-cli, documented in docs/reference/cli.md, and what belongs to each. Pure.

import type { ErrorCode } from "@timecoin/protocol/types/errors";

export const EXIT_CODES = {
  ok: { number: 0, meaning: "Done." },
  failed: { number: 1, meaning: "An unexpected failure; please report it." },
  usage: { number: 2, meaning: "The command line, an address or an amount is not valid." },
  file: { number: 3, meaning: "A file cannot be read or written, or is damaged." },
  unreachable: {
    number: 4,
    meaning:
      "The node or signer does not respond, or another program does. With PAYMENT_UNKNOWN or NODE_PAYMENT_UNKNOWN, the payment may still become final.",
  },
  refused: { number: 5, meaning: "The node, the signer or the ledger's rules reject the request." },
  notFound: {
    number: 6,
    meaning:
      "The node knows no such block, transaction, validator, link or ban, or the signer no such key.",
  },
  timeout: {
    number: 7,
    meaning:
      "Not final in time, or paid and the result could not be shown. The transaction did not fail: follow it, and do not pay again.",
  },
} as const satisfies Record<string, { number: number; meaning: string }>;

/** The exit codes of a verdict. */
export const VERDICT_CODES = { Passed: 0, Failed: 1, Inconclusive: 2 } as const;

type ExitName = keyof typeof EXIT_CODES;

const NAMES: Readonly<Partial<Record<ErrorCode, ExitName>>> = {
  CLI_USAGE: "usage",
  AMOUNT_INVALID: "usage",
  ADDRESS_CHECKSUM: "usage",
  ADDRESS_REFERENCE: "usage",
  ADDRESS_LENGTH: "usage",
  ADDRESS_NETWORK: "usage",
  ADDRESS_PREFIX: "usage",
  CURSOR_NETWORK: "usage",
  CLI_FILE: "file",
  CLI_FILE_EXISTS: "file",
  KEY_FILE_DAMAGED: "file",
  KEY_FILE_UNREADABLE: "file",
  PHRASE_INVALID: "usage",
  PASSPHRASE_WRONG: "usage",
  RECEIVERS_INVALID: "usage",
  WALLET_FILE_DAMAGED: "file",
  WALLET_FILE_BUSY: "file",
  DRAFT_INVALID: "file",
  PAYMENT_STORE: "file",
  IDEMPOTENCY_MISMATCH: "usage",
  IDEMPOTENCY_UNKNOWN: "notFound",
  GENESIS_INVALID: "file",
  PARTY_INVALID: "file",
  FOUNDING_REFUSED: "file",
  CHAOS_EXPERIMENT: "usage",
  CHAOS_TARGET: "usage",
  CHAOS_QUORUM: "usage",
  CHAOS_ALERTS: "usage",
  CHAOS_COMMAND: "usage",
  CHAOS_REPORT: "file",
  CHAOS_INCOMPARABLE: "usage",
  ADMIN_TOKEN_FILE: "file",
  ADMIN_IDENTITY: "unreachable",
  ADMIN_UNREACHABLE: "unreachable",
  ADMIN_NOT_FOUND: "notFound",
  KEY_IN_SIGNER: "usage",
  SIGNER_UNREACHABLE: "unreachable",
  SIGNER_PROTOCOL: "unreachable",
  SIGNER_KEY_UNKNOWN: "notFound",
  FAUCET_UNREACHABLE: "unreachable",
  FAUCET_PENDING: "timeout",
  RPC_UNREACHABLE: "unreachable",
  RPC_BAD_ANSWER: "unreachable",
  VALIDATOR_UNKNOWN: "notFound",
  RPC_NOT_FOUND: "notFound",
  RPC_TIMEOUT: "timeout",
  RPC_STOPPING: "timeout",
  LOAD_NOT_RETURNED: "timeout",
  PAYMENT_PENDING: "timeout",
  PAYMENT_UNKNOWN: "unreachable",
  NODE_PAYMENT_UNKNOWN: "unreachable",
};

/** An error that is not listed counts as a rejection. */
export const exitCodeOf = (code: string): number =>
  EXIT_CODES[NAMES[code as ErrorCode] ?? "refused"].number;

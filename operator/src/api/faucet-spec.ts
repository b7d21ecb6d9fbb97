/** The faucet of a Devnet or Testnet, and its status (docs/guides/applications/faucet.md). No field of it restarts a member. */
import { FAUCET_DEFAULTS } from "@timecoin/runtime/daemon/faucet-settings";
import { z } from "zod";
import { corsOrigins, peers, trustedProxies } from "./access-spec.ts";
import { atomic, dateTime, duration, type Rule, text } from "./schema-parts.ts";

/** In TIME. A new treasury has about 100,000, and a validator's bond is 1,000. */
export const DEFAULT_TOTAL_LIMIT = "10000";
export const DEFAULT_TREASURY_RESERVE = "10000";

const wholeTime = text(
  10,
  /^[1-9][0-9]{0,9}$/,
  'must be a whole number of TIME above 0, e.g. "1000"',
);

export const FaucetSpecSchema = z
  .object({
    amount: wholeTime
      .optional()
      .describe(`TIME for a request that names no amount. Defaults to ${FAUCET_DEFAULTS.amount}`),
    maxAmount: wholeTime
      .optional()
      .describe(`Most TIME for one request. Defaults to ${FAUCET_DEFAULTS.maxAmount}`),
    addressLimit: wholeTime
      .optional()
      .describe(
        `Most TIME for one address in a period. Defaults to ${FAUCET_DEFAULTS.addressLimit}`,
      ),
    clientLimit: wholeTime
      .optional()
      .describe(
        "Most TIME for one client, which is an IP address, in a period. If unset, one client may use up the total",
      ),
    totalLimit: wholeTime
      .optional()
      .describe(
        `Most TIME for all addresses in a period. If the faucet has less, the treasury pays it this much, at most once in a period. Defaults to ${DEFAULT_TOTAL_LIMIT}`,
      ),
    period: duration("1m", "720h")
      .optional()
      .describe(`The period of the limits. Defaults to ${FAUCET_DEFAULTS.period}`),
    treasuryReserve: text(
      10,
      /^(0|[1-9][0-9]{0,9})$/,
      'must be a whole number of TIME, e.g. "10000"',
    )
      .optional()
      .describe(
        `TIME that the treasury keeps for bonds and fees, and does not pay to the faucet. Defaults to ${DEFAULT_TREASURY_RESERVE}`,
      ),
    corsOrigins: corsOrigins(
      "Origins of the web pages that may ask for coins, or * for all. If unset, no page may",
    ),
    trustedProxies: trustedProxies(
      "Addresses or ranges of the proxies whose X-Forwarded-For header names the client. If unset, all clients behind a proxy count as one",
    ),
    idleTimeout: duration("1s", "24h")
      .optional()
      .describe(
        "How long the faucet keeps an idle connection open. Must exceed the load balancer's idle timeout. Defaults to 620s",
      ),
    from: peers
      .optional()
      .describe("Who may call the faucet, in addition to the pods of this namespace")
      .meta(atomic),
  })
  .optional()
  .describe(
    "Runs a faucet, which gives test coins to whoever can reach it. {} has the defaults. Not on Mainnet. The node image must have `timed faucet`",
  );

export type FaucetSpec = NonNullable<z.output<typeof FaucetSpecSchema>>;

export const NO_FAUCET_ON_MAINNET: Required<Rule> = {
  rule: "!has(self.spec.faucet) || self.spec.chain.profile != 'Mainnet'",
  message: "a Mainnet must not have a faucet",
  fieldPath: ".spec.faucet",
};

const REASONS = [
  "Ready",
  "WaitingForChain",
  "Suspended",
  "Starting",
  "PodFailing",
  "Refilling",
  "RefillLimit",
  "TreasuryEmpty",
  "TreasuryMissing",
  "Refused",
] as const;
export type FaucetReason = (typeof REASONS)[number];

export const MAX_FAUCET_MESSAGE = 1024;

export const FaucetStatusSchema = z
  .object({
    ready: z.boolean().describe("Whether the faucet runs, and has coins for a usual request"),
    reason: z
      .string()
      .max(64)
      .describe(`Its state: ${REASONS.join(", ")}`),
    message: z.string().max(MAX_FAUCET_MESSAGE).describe("Its state for people, and the next step"),
    url: z.string().max(200).optional().describe("URL of the faucet within the cluster"),
    address: z.string().max(64).optional().describe("Address of its account. Anyone may pay to it"),
    balance: z.string().max(32).optional().describe("TIME in its account. Up to a minute old"),
    refilledAt: dateTime.optional().describe("When the treasury last paid it"),
  })
  .optional()
  .describe("The faucet, if spec.faucet is set. No condition of the network depends on it");

export type FaucetStatus = NonNullable<z.output<typeof FaucetStatusSchema>>;

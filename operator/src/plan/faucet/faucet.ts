/** The state of a network's faucet: whether it can run, whether its pod does, and whether it has coins. Pure. */

import { formatTime, SATOSHI_PER_TIME } from "@timecoin/protocol/codec/amount";
import { FAUCET_DEFAULTS } from "@timecoin/runtime/daemon/faucet-settings";
import type { FaucetStatus } from "../../api/faucet-spec.ts";
import {
  DEFAULT_TOTAL_LIMIT,
  DEFAULT_TREASURY_RESERVE,
  type FaucetReason,
  type FaucetSpec,
  MAX_FAUCET_MESSAGE,
} from "../../api/faucet-spec.ts";
import { durationMs } from "../../api/quantity.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import type { Facts } from "../facts.ts";
import { findsNoData } from "../keys/custody.ts";
import { STARTING } from "../permits/rollout.ts";
import type { PodFacts } from "../pod-facts.ts";
import { originsFault, proxiesFault } from "../validation/spec-checks.ts";
import type { RefillRecord } from "./facts.ts";

export interface FaucetState {
  readonly ready: boolean;
  readonly reason: FaucetReason;
  readonly message: string;
}

export const notReady = (reason: FaucetReason, message: string): FaucetState => ({
  ready: false,
  reason,
  message,
});

export const REFILLING = notReady("Refilling", "the treasury refills it");

/** The address and the balance stay in the status while the faucet is not ready. */
export const updateFaucetStatus = (
  before: FaucetStatus | undefined,
  found: FaucetStatus,
): FaucetStatus => ({
  ...before,
  ...found,
  message: found.message.slice(0, MAX_FAUCET_MESSAGE),
});

/** Amounts are in satoshi. */
export interface RefillTerms {
  /** A faucet that has less gets this much. */
  readonly amount: bigint;
  readonly periodMs: number;
  readonly reserve: bigint;
}

const satoshiOf = (time: string): bigint => BigInt(time) * SATOSHI_PER_TIME;

export const refillTermsOf = (faucet: FaucetSpec): RefillTerms => ({
  amount: satoshiOf(faucet.totalLimit ?? DEFAULT_TOTAL_LIMIT),
  periodMs: durationMs(faucet.period ?? FAUCET_DEFAULTS.period),
  reserve: satoshiOf(faucet.treasuryReserve ?? DEFAULT_TREASURY_RESERVE),
});

/** Why nothing may be created for the faucet. An older CRD, or one without its rules, may have admitted a bad spec. */
export function whyFaucetCannotRun(facts: Facts, faucet: FaucetSpec): FaucetState | undefined {
  const fault =
    facts.network.spec.chain.profile === "Mainnet"
      ? "a Mainnet must not have a faucet: remove spec.faucet"
      : (originsFault("spec.faucet.corsOrigins", faucet.corsOrigins) ??
        proxiesFault("spec.faucet.trustedProxies", faucet.trustedProxies));
  if (fault !== undefined) return notReady("Refused", fault);
  const hasChain = facts.genesis.state === "Present" && !findsNoData(facts);
  return hasChain ? undefined : notReady("WaitingForChain", "the network has no genesis");
}

/**
 * Undefined if the pod is ready.
 * @param refusal why the Deployment has no pod, or "".
 */
export function podState(pod: PodFacts | undefined, refusal: string): FaucetState | undefined {
  if (pod === undefined)
    return refusal === ""
      ? notReady("Starting", "its pod is being created")
      : notReady("Refused", `its pod cannot be created: ${refusal}`);
  if (pod.ready) return undefined;
  const { name, crash, running, noNode, waiting } = pod;
  if (crash !== undefined)
    return notReady(
      "PodFailing",
      `pod ${name} has ended with ${crash.cause}: see kubectl logs ${name}`,
    );
  if (running) return notReady("Starting", `pod ${name} connects to the network's RPC Service`);
  if (noNode === "" && STARTING.has(waiting)) return notReady("Starting", `pod ${name} starts`);
  return notReady("PodFailing", `pod ${name} cannot start: ${noNode || waiting}`);
}

/** @param obstacle why the faucet has less than it should. */
export const reportFunds = (
  faucet: FaucetSpec,
  balance: bigint,
  obstacle: FaucetState | undefined,
  refill: RefillRecord | undefined,
): FaucetStatus => ({
  ...judgeBalance(faucet, balance, obstacle),
  balance: formatTime(balance),
  ...(refill && { refilledAt: rfc3339(refill.atMs) }),
});

function judgeBalance(
  faucet: FaucetSpec,
  balance: bigint,
  obstacle: FaucetState | undefined,
): FaucetState {
  const usual = [
    faucet.amount ?? FAUCET_DEFAULTS.amount,
    faucet.maxAmount,
    faucet.addressLimit,
    faucet.clientLimit,
  ];
  const canPay =
    balance >= refillTermsOf(faucet).amount ||
    usual.some((time) => time !== undefined && balance > satoshiOf(time));
  const has = `it has ${formatTime(balance)} TIME`;
  const message = obstacle === undefined ? has : `${has}; ${obstacle.message}`;
  if (canPay) return { ready: true, reason: "Ready", message };
  return notReady(obstacle?.reason ?? "Refilling", message);
}

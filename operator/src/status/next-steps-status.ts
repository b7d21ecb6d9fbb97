/** Every stalled network has a next step. A cause that names no step gets the usual step of its reason. */

import { type Reason, UPGRADE_FAULTS } from "../api/conditions.ts";
import type { Kstatus } from "../api/kstatus.ts";
import type { NetworkHead } from "../api/network.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import { MAX_NEXT_STEPS, type NextAction, nextStep } from "../api/next-steps.ts";

const USUAL_STEPS: Readonly<Record<string, NextAction>> = {
  InvalidSpec: "CorrectSpec",
  RulesRefused: "CorrectSpec",
  BelowMinimum: "CorrectSpec",
  BelowReserve: "CorrectSpec",
  DigestUnchanged: "ChangeImage",
  TreasuryMissing: "RestoreKeys",
  TreasuryEmpty: "FundTreasury",
  DataAtRisk: "SaveData",
} satisfies Partial<Record<Reason, NextAction>>;

export function nextStepsStatus(
  network: NetworkHead,
  { status, reason, nextSteps = [] }: Kstatus["Stalled"],
): Pick<NetworkStatus, "nextSteps"> {
  // An outdated CRD may lack this field too. The message has the step.
  if (status !== "True" || reason === "CrdOutdated") return {};
  if (nextSteps.length > 0) return { nextSteps: nextSteps.slice(0, MAX_NEXT_STEPS) };
  const action = reason in UPGRADE_FAULTS ? "ChangeImage" : (USUAL_STEPS[reason] ?? "Investigate");
  return { nextSteps: [nextStep(network, action)] };
}

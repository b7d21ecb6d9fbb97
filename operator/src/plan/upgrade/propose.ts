/** Decides the next status of the upgrade, and which check pods should exist. The rollout restarts the members. */

import type { Proposal, UpgradeDecision } from "../decision.ts";
import type { Situation } from "../situation.ts";
import { freezeUpgrade } from "./checked-upgrade.ts";
import { digestUnchanged } from "./digest-unchanged.ts";

export function proposeUpgrade(situation: Situation): Proposal {
  const { facts, lostUpgrade, isDormant, upgradeProgress } = situation;
  return {
    state: { upgrade: chooseUpgrade(situation) },
    findings: {
      upgrade: upgradeProgress,
      lostUpgrade: isDormant ? undefined : lostUpgrade?.progress,
      digestUnchanged: digestUnchanged(facts.network),
    },
  };
}

function chooseUpgrade(situation: Situation): UpgradeDecision {
  const { facts, accepted, firstRules, migration } = situation;
  const isBlocked = situation.whyBlocked("AdvanceUpgrade") !== undefined;
  const upgrade = situation.lostUpgrade ?? (isBlocked ? freezeUpgrade(facts) : situation.upgrade);
  if (firstRules !== undefined)
    return { ...upgrade, checks: accepted.status === "True" ? firstRules.checks : [] };
  if (migration === undefined) return upgrade;
  return {
    ...upgrade,
    // The image of the rules-0 build never becomes the stable one.
    status: facts.network.status.upgrade && upgrade.status,
    checks: [...(upgrade.checks ?? []), ...migration.checks],
    ...(migration.progress && { progress: migration.progress }),
  };
}

/** Combines the upgrade to spec.image with the checks that precede a restart. */

import { imageName } from "../../desired/upgrade/member-image.ts";
import type { UpgradeDecision } from "../decision.ts";
import type { Facts } from "../facts.ts";
import type { ScalingInput } from "../membership/scaling.ts";
import { permitHolder } from "../permits/holder.ts";
import { planAtHeight } from "./at-height.ts";
import { withOwnImages } from "./own-image.ts";
import { withSettingsChecks } from "./settings-check.ts";
import { planUpgrade } from "./upgrade.ts";

/** Keeps the upgrade as it is, but drops the open measurement: an interrupted period says nothing about a canary. */
export function freezeUpgrade({ network: { status } }: Facts): UpgradeDecision {
  return { status: status.upgrade && { ...status.upgrade, reading: undefined } };
}

/** The next step towards spec.image, with the checks of the validators' own images and of new settings. */
export const planCheckedUpgrade = (facts: Facts, chainHealth: ScalingInput): UpgradeDecision =>
  withSettingsChecks(facts, withOwnImages(facts, planSpecImage(facts, chainHealth)));

function planSpecImage(facts: Facts, chainHealth: ScalingInput): UpgradeDecision {
  const holder = permitHolder(facts.network, "ChangeImage");
  if (holder === undefined)
    return (
      planAtHeight(facts, chainHealth) ??
      planUpgrade(facts, chainHealth.health, chainHealth.quorate)
    );
  const { spec, status } = facts.network;
  const frozen = freezeUpgrade(facts);
  if (status.upgrade?.stable === imageName(spec.image)) return frozen;
  const message = `the image has changed; ${holder.message}`;
  return { ...frozen, progress: { status: "True", reason: "RollingOut", message } };
}

/**
 * Handles a spec with `atHeight` but no `status.upgrade`: the status was lost, or the network was applied again. The
 * workloads would be built with the spec's image, which may be wrong for the chain's height. So none is written until
 * the pods have shown how far the upgrade has come (docs/design/rollouts.md#at-a-height).
 */

import type { ConditionState } from "../../api/condition.ts";
import type { UpgradeStatus } from "../../api/upgrade-status.ts";
import { imageName } from "../../desired/upgrade/member-image.ts";
import type { UpgradeDecision } from "../decision.ts";
import type { Facts } from "../facts.ts";
import { isCurrent } from "./upgrade.ts";

export interface LostUpgrade extends UpgradeDecision {
  /** The reconstructed status; undefined if there are no pods to derive it from. */
  readonly status: UpgradeStatus | undefined;
  readonly progress: ConditionState;
}

/** Undefined if the status exists, or if the spec's image is right for all members. */
export function reconstructLostUpgrade({
  network: { spec, status },
  members,
}: Facts): LostUpgrade | undefined {
  const { atHeight } = spec.upgrade;
  if (atHeight === undefined || status.upgrade !== undefined) return undefined;
  const target = imageName(spec.image);
  if (members.every(({ pod }) => pod === undefined)) {
    if (members.every(({ claim }) => (claim?.signsFor ?? "") === "")) return undefined;
    const message = `no member is started: nothing shows whether the chain has reached height ${atHeight}, after which ${target} is to run. If it has, remove spec.upgrade.atHeight. If not, name the old image in the same change, and ask for the upgrade again once the network is Ready`;
    return { status: undefined, progress: { status: "False", reason: "ImageWithheld", message } };
  }
  const others = members.flatMap((each) => (isCurrent(each) ? [] : (each.pod ?? [])));
  const old = others.find(({ image }) => image !== target);
  if (old === undefined) return undefined;
  const set = others.find(({ stopHeight }) => stopHeight !== undefined);
  const stable = (set ?? old).image;
  const switched = members.filter(({ pod }) => pod !== undefined && pod.image !== stable);
  const names = switched.map(({ member }) => member.name);
  const image = switched[0]?.pod?.image;
  const message = `the upgrade at height ${atHeight} is resumed`;
  return {
    status: {
      stable,
      stopHeight: set?.stopHeight ?? (image === undefined ? undefined : atHeight),
      ...(image === undefined ? {} : { assigned: [{ image, members: names }] }),
    },
    progress: { status: "True", reason: "Preparing", message },
  };
}

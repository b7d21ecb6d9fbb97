/**
 * The operator's schema may be newer than the members' image, which refuses keys that it does not know. So before a
 * member restarts for other settings, its image parses its new configuration in a check pod. That pod is the only
 * record of the result, and stays until the whole group has the settings.
 */
import { settingsHashOf } from "../../desired/member/additions.ts";
import { type Check, checkName } from "../../desired/upgrade/check-pod.ts";
import { pinnedImageOf } from "../../desired/upgrade/member-image.ts";
import type { UpgradeDecision } from "../decision.ts";
import type { CheckFacts, Facts } from "../facts.ts";

interface Pending {
  readonly check: Check;
  readonly members: readonly string[];
  readonly pod: CheckFacts | undefined;
}

/** One for each group and image with a pod that lacks the group's settings. */
function pendingOf({ network, members, checks }: Facts): readonly Pending[] {
  if (!network.spec.upgrade.prepare) return [];
  const hashes = new Map<string, string | undefined>();
  const pending = new Map<string, Pending>();
  for (const { member, pod, wanted } of members) {
    if (pod === undefined || wanted === undefined) continue;
    if (pod.templateHash === wanted.templateHash) continue;
    if (!hashes.has(member.group)) hashes.set(member.group, settingsHashOf(network.spec, member));
    const settings = hashes.get(member.group);
    if (settings === undefined || settings === pod.settingsHash) continue;
    const own = { member, worker: "", image: pinnedImageOf(network, member.name), settings };
    const name = checkName(network, own);
    const { check = own, members: others = [] } = pending.get(name) ?? {};
    const found = checks.find((each) => each.name === name);
    pending.set(name, { check, members: [...others, member.name], pod: found });
  }
  return [...pending.values()];
}

/** Why an image refuses the settings of a group; undefined if none does. */
export function settingsCheckFault(facts: Facts): string | undefined {
  const failed = pendingOf(facts).find(({ pod }) => (pod?.failure ?? "") !== "");
  if (failed?.pod === undefined) return undefined;
  const { check, pod } = failed;
  return `template.settings of group ${check.member.group} were checked with ${check.image}, and pod ${pod.name} failed: ${pod.failure}. Correct them, or delete that pod to try again. If they or spec.expose.rpc.trustedProxies need a newer image, roll that out first`;
}

/** The decision with these checks, and with the members that wait for one. */
export function withSettingsChecks(facts: Facts, upgrade: UpgradeDecision): UpgradeDecision {
  const pending = pendingOf(facts);
  if (pending.length === 0) return upgrade;
  const checks = [...(upgrade.checks ?? []), ...pending.map(({ check }) => check)];
  const open = pending.filter(({ pod }) => pod?.hasPassed !== true);
  const [first] = open;
  if (first === undefined) return { ...upgrade, checks };
  const waiting = [...(upgrade.waiting ?? []), ...open.flatMap(({ members }) => members)];
  const why = first.pod?.noNode ? `: ${first.pod.noNode}` : "";
  const message = `the settings of group ${first.check.member.group} are checked with ${first.check.image}${why}`;
  const progress = upgrade.progress ?? { status: "True", reason: "Preparing", message };
  return { ...upgrade, checks, waiting, progress };
}

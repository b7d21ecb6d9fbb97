/**
 * An upgrade at a height (docs/adr/0055): the image is checked, the members are set to stop after that height, and
 * each gets the new image once it is there. It stops nobody: it writes `status.upgrade`, the workloads follow from that
 * in the next pass, and rollout.ts replaces the pods. Called by plan.ts, and by the plugin.
 */
import type { Verdict } from "../../api/condition.ts";
import type { UpgradeStatus } from "../../api/upgrade-status.ts";
import { imageName } from "../../desired/member-image.ts";
import { type Facts, hasStoppedAtHeight, type MemberFacts } from "../facts.ts";
import { takesPart } from "../failing.ts";
import type { Health } from "../health.ts";
import { preparationOf } from "../preparation.ts";
import { outdatedMembers } from "../rollout.ts";
import { isCurrent, type UpgradeDecision } from "../upgrade.ts";

interface Judged {
  readonly health: Health;
  readonly quorate: Verdict;
}

interface Scene extends Judged {
  readonly facts: Facts;
  readonly before: UpgradeStatus;
  readonly target: string;
  /** The last height of the old image. */
  readonly stopHeight: number;
  /** Of the chain. */
  readonly height: number;
  readonly members: readonly MemberFacts[];
}

/** A member that is ready and has not got the last block is waited for so long. */
const LAST_BLOCK_MS = 30_000;
/** A new image that has decided no block so long after its last start has failed. */
const FIRST_BLOCK_MS = 300_000;

const nameOf = ({ member }: MemberFacts) => member.name;
const busy = (reason: Verdict["reason"], message: string): Verdict => ({
  status: "True",
  reason,
  message,
});
const rests = (reason: Verdict["reason"], message: string): Verdict => ({
  status: "False",
  reason,
  message,
});

/** Undefined where there is no such upgrade. */
export function planAtHeight(facts: Facts, judged: Judged): UpgradeDecision | undefined {
  const { spec, status } = facts.network;
  const { atHeight } = spec.upgrade;
  const target = imageName(spec.image);
  const before = status.upgrade;
  if (before === undefined) return atHeight === undefined ? undefined : foundAgain(facts, atHeight);
  if (before.stable === target) return undefined;
  const [switched] = before.stopHeight === undefined ? [] : (before.assigned ?? []);
  if (atHeight === undefined) {
    if (before.stopHeight === undefined) return undefined;
    const progress = busy("RollingOut", "spec.upgrade.atHeight was taken away");
    return { status: { stable: switched?.image ?? before.stable }, progress };
  }
  const height = judged.health.height ?? status.chain?.height ?? 0;
  const members = facts.members.filter(({ standing }) => !["Left", "Ejected"].includes(standing));
  const scene = { ...judged, facts, before, target, stopHeight: atHeight, height, members };
  if (switched === undefined) return approaching(scene);
  const past = { ...scene, stopHeight: before.stopHeight ?? atHeight };
  const checking = switched.image === target ? undefined : preparing(past, before);
  return checking ?? switching(past, switched.members);
}

/** Without a status all members would be rolled to the spec's image. The pods say how far the upgrade has come. */
function foundAgain(facts: Facts, stopHeight: number): UpgradeDecision | undefined {
  const target = imageName(facts.network.spec.image);
  const stable = outdatedMembers(facts).find(({ pod }) => pod?.image !== target)?.pod?.image;
  if (stable === undefined) return undefined;
  const members = facts.members.filter(({ pod }) => pod?.image === target).map(nameOf);
  const assigned = members.length === 0 ? [] : [{ image: target, members }];
  return {
    status: { stable, target, stopHeight, assigned },
    progress: busy("Preparing", `the upgrade at height ${stopHeight} is taken up`),
    waiting: facts.members.map(nameOf),
  };
}

/** Undefined once the image has passed its checks. `kept`: what stays of the status meanwhile. */
function preparing(scene: Scene, kept: UpgradeStatus, isHeld = false): UpgradeDecision | undefined {
  const { facts, health, target, members } = scene;
  const { checks, passed, failure } = preparationOf(facts);
  const waits = (progress: Verdict): UpgradeDecision => ({
    status: { ...kept, target, stage: "Preparing" },
    progress,
    checks,
    waiting: members.filter((each) => takesPart(health, each)).map(nameOf),
  });
  if (failure !== undefined)
    return waits(rests("PreparationFailed", `no member was stopped for ${target}: ${failure}`));
  const count = `${target} is pulled and checked; ${passed} of ${checks.length} checks have passed`;
  if (passed < checks.length) return waits(busy("Preparing", count));
  const held = `${target} has passed its check. No member is set to stop while spec.upgrade.hold is set`;
  return isHeld ? waits(rests("Held", held)) : undefined;
}

/** A pod that does not run is replaced before it does. */
export const isSetToStop = ({ pod }: MemberFacts, stopHeight: number): boolean =>
  pod?.running !== true || pod.stopHeight === stopHeight;

/** No member has the new image yet. */
function approaching(scene: Scene): UpgradeDecision {
  const { facts, before, target, stopHeight, height, members } = scene;
  const { stable } = before;
  const { hold } = facts.network.spec.upgrade;
  const isPrepared = before.stage === "AwaitingHeight" && before.target === target && !hold;
  const set = members.filter((each) => isSetToStop(each, stopHeight)).length;
  const willStop = isPrepared && before.stopHeight === stopHeight && set === members.length;
  if (height > stopHeight || (height === stopHeight && !willStop)) {
    const message = `the chain reached height ${stopHeight} before all members were set to stop there, so they keep ${stable}. Name a later spec.upgrade.atHeight. Take it away where ${target} can run beside the old version`;
    return { status: { stable }, progress: rests("HeightPassed", message) };
  }
  const checking = isPrepared ? undefined : preparing(scene, { stable }, hold);
  if (checking !== undefined) return checking;
  const there = members.filter(hasStoppedAtHeight);
  const late = members.filter((each) => each.pod?.ready === true && !there.includes(each));
  const hasWaited = there.some(({ answer }) => (answer?.commitAgeMs ?? Infinity) >= LAST_BLOCK_MS);
  if (willStop && height === stopHeight && there.length > 0 && (late.length === 0 || hasWaited))
    return switching(scene, []);
  const message = `${set} of ${members.length} members are set to stop after height ${stopHeight} and go on with ${target}; the chain is at ${height}`;
  return {
    status: { stable, target, stage: "AwaitingHeight", stopHeight },
    progress: busy("AwaitingHeight", message),
  };
}

/** `earlier`: the members that have reached the height before this pass. */
function switching(scene: Scene, earlier: readonly string[]): UpgradeDecision {
  const { facts, quorate, before, target, stopHeight, height, members } = scene;
  const isThere = (each: MemberFacts) =>
    earlier.includes(nameOf(each)) || (each.answer?.height ?? 0) >= stopHeight;
  const names = facts.members.filter(isThere).map(nameOf);
  const assigned = [{ image: target, members: names }];
  const status = {
    stable: before.stable,
    target,
    stage: "Switching" as const,
    stopHeight,
    assigned,
  };
  const started = members.filter((each) => isCurrent(each) && each.pod?.image === target);
  const goesOn = height > stopHeight && quorate.status === "True";
  const away = members.filter((each) => !started.includes(each) || each.pod?.ready !== true);
  if (goesOn && away.length === 0) return { status: { stable: target } };
  const failure = goesOn ? undefined : failureOf(facts, started);
  if (failure !== undefined) {
    const back = height > stopHeight ? "" : `, or ${before.stable} again`;
    const message = `${target} has failed after height ${stopHeight}: ${failure}. Name a corrected image${back}. Members that run get it only by a suspension: docs/operations/upgrading.md says how`;
    return { status: { ...status, failure }, progress: rests("Degraded", message) };
  }
  const count = `${started.length} of ${members.length} members have ${target}`;
  const behind = members.find((each) => !isThere(each));
  const message = `${count}; it waits ${awaited(behind, away[0], stopHeight)}`;
  return { status, progress: busy("Switching", message) };
}

function awaited(behind: MemberFacts | undefined, away: MemberFacts | undefined, height: number) {
  if (behind !== undefined)
    return `until ${nameOf(behind)} has reached height ${height} with the old image. Bring it back, or take spec.upgrade.atHeight away`;
  return away === undefined ? `for block ${height + 1}` : `until ${nameOf(away)} is ready`;
}

/** Why no block comes; undefined while one still may. */
function failureOf({ nowMs }: Facts, started: readonly MemberFacts[]): string | undefined {
  const crashed = started.find(({ pod }) => pod?.halted === true || (pod?.restarts ?? 0) > 0);
  if (crashed !== undefined) return `${nameOf(crashed)} has crashed`;
  const isLate = ({ pod }: MemberFacts) => nowMs - (pod?.createdAtMs ?? nowMs) > FIRST_BLOCK_MS;
  return started.length > 0 && started.every(isLate) ? "no blocks are decided" : undefined;
}

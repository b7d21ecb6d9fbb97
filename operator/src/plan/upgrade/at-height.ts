/**
 * An upgrade at a height (docs/design/rollouts.md#at-a-height): the image is checked, the members are configured to
 * stop after that height, and each gets the new image once it is there. This only decides `status.upgrade`. The next
 * reconcile builds the workloads from it, and rollout.ts replaces the pods.
 */

import type { ConditionState } from "../../api/condition.ts";
import type { UpgradeStatus } from "../../api/upgrade-status.ts";
import { shareOf } from "../../api/wording.ts";
import { imageName, pinned, switchedIn } from "../../desired/upgrade/member-image.ts";
import type { UpgradeDecision } from "../decision.ts";
import { type Facts, hasStoppedAtHeight, type MemberFacts } from "../facts.ts";
import { takesPart } from "../health/failing.ts";
import { credibleHeight, type Health, isChainHalted } from "../health/health.ts";
import { isKeyLost } from "../keys/lost-keys.ts";
import { preparationOf } from "./preparation.ts";
import { isCurrent } from "./upgrade.ts";

interface ChainHealth {
  readonly health: Health;
  readonly quorate: ConditionState;
}

interface UpgradeInput extends ChainHealth {
  readonly facts: Facts;
  readonly before: UpgradeStatus;
  readonly target: string;
  /** The last height of the old image. */
  readonly stopHeight: number;
  /** The chain's height; undefined while too few validators respond. */
  readonly height: number | undefined;
  readonly members: readonly MemberFacts[];
}

type Switched = NonNullable<ReturnType<typeof switchedIn>>;

/** How long to wait for a ready member that lacks the last block. */
const LAST_BLOCK_MS = 30_000;
/** A new image has failed if no block is decided this long after its last pod started. */
const FIRST_BLOCK_MS = 300_000;

const nameOf = ({ member }: MemberFacts) => member.name;
const busy = (reason: ConditionState["reason"], message: string): ConditionState => ({
  status: "True",
  reason,
  message,
});
const waitsForUser = (reason: ConditionState["reason"], message: string): ConditionState => ({
  status: "False",
  reason,
  message,
});

/** Undefined if there is no such upgrade. */
export function planAtHeight(facts: Facts, chainHealth: ChainHealth): UpgradeDecision | undefined {
  const { spec, status } = facts.network;
  const { atHeight } = spec.upgrade;
  const target = imageName(spec.image);
  const before = status.upgrade;
  if (before === undefined) return undefined;
  const switched = switchedIn(before);
  const stopHeight = switched === undefined ? atHeight : before.stopHeight;
  if (stopHeight === undefined)
    return before.stopHeight === undefined ? undefined : cancelled(before.stable);
  const height = credibleHeight(facts);
  const members = facts.members.filter(
    (each) => !["Left", "Ejected"].includes(each.chainState) && !isKeyLost(facts, each),
  );
  const input = { ...chainHealth, facts, before, target, stopHeight, height, members };
  if (switched !== undefined) return afterSwitch(input, switched);
  return before.stable === target ? undefined : approaching(input);
}

const cancelled = (stable: string): UpgradeDecision => ({
  status: { stable },
  progress: busy(
    "RollingOut",
    `the upgrade at a height has ended; the members continue with ${stable}`,
  ),
});

/** An image can have several names. Compare the digests if both have one, and otherwise the tags. */
function mayBeSame({ network }: Facts, one: string, other: string): boolean {
  const [tag, digest] = pinned(network, one).split("@");
  const [otherTag, otherDigest] = pinned(network, other).split("@");
  return digest === undefined || otherDigest === undefined
    ? tag === otherTag
    : digest === otherDigest;
}

/** Some members already have `image`. They get a different one from the spec only if the chain is halted. */
function afterSwitch(input: UpgradeInput, { image, members: names }: Switched): UpgradeDecision {
  const { facts, health, before, target, stopHeight, members } = input;
  const { spec, status } = facts.network;
  // One member's report is enough here, because it can only withhold an image.
  const highest = Math.max(health.height ?? 0, status.chain?.height ?? 0);
  const isPassed = before.wasDeciding === true || highest > stopHeight;
  const mayPass =
    before.failure === undefined && members.some(({ pod }) => pod?.running && pod.image === image);
  const isBack = target !== image && mayBeSame(facts, target, before.stable);
  if (isBack && !isPassed && !mayPass) return cancelled(before.stable);
  if (spec.upgrade.atHeight === undefined) return cancelled(image);
  if (target === image) return switching(input, names);
  if (!isBack && (!isPassed || isChainHalted(facts, health)))
    return preparing(input, before) ?? switching(input, names);
  const message = `no member gets ${target}: ${image} ${isPassed ? "has decided" : "may decide"} blocks above height ${stopHeight}. Name ${image} again. Or remove spec.upgrade.atHeight: ${target} is then checked and tried on a canary`;
  const continues = switching({ ...input, target: image }, names);
  return { status: continues.status, progress: waitsForUser("ImageWithheld", message) };
}

/** Undefined once the image has passed its checks. `kept`: the part of the status to keep until then. */
function preparing(
  input: UpgradeInput,
  kept: UpgradeStatus,
  isHeld = false,
): UpgradeDecision | undefined {
  const { facts, health, target, members } = input;
  const isSet = kept.stopHeight !== undefined;
  const { checks, passed, failure } = preparationOf(facts);
  const stopNote = isSet && switchedIn(kept) === undefined ? `; ${setText(input)}` : "";
  const waits = (progress: ConditionState): UpgradeDecision => ({
    status: { ...kept, target, stage: "Preparing" },
    progress: { ...progress, message: `${progress.message}${stopNote}` },
    checks,
    waiting: members.filter((each) => takesPart(health, each)).map(nameOf),
  });
  if (failure !== undefined)
    return waits(waitsForUser("PreparationFailed", `no member gets ${target}: ${failure}`));
  const count = `${target} is pulled and checked; ${shareOf(passed, checks.length, "check", ["has", "have"])} passed`;
  if (passed < checks.length) return waits(busy("Preparing", count));
  const held = `${target} has passed its check. No member gets it while spec.upgrade.hold is set`;
  return isHeld ? waits(waitsForUser("Held", held)) : undefined;
}

/** A pod that is not running counts as set: it is replaced before it runs. */
export const isSetToStop = ({ pod }: MemberFacts, stopHeight: number): boolean =>
  pod?.running !== true || pod.stopHeight === stopHeight;

function setText({ members, stopHeight, height }: UpgradeInput): string {
  const set = members.filter((each) => isSetToStop(each, stopHeight)).length;
  const chain = height === undefined ? NO_HEIGHT : `the chain is at ${height}`;
  return `${shareOf(set, members.length, "member", ["is", "are"])} set to stop after height ${stopHeight}; ${chain}`;
}

const NO_HEIGHT = "too few validators respond to determine the height of the chain";

/** No member has the new image yet. A configured stop height stays, even if the image is held or not checked yet. */
function approaching(input: UpgradeInput): UpgradeDecision {
  const { facts, before, target, stopHeight, height, members } = input;
  const { stable } = before;
  const { hold } = facts.network.spec.upgrade;
  const isPrepared = before.stage === "AwaitingHeight" && before.target === target && !hold;
  const isSet = before.stopHeight !== undefined;
  if (height === undefined && !isSet)
    return { status: before, progress: busy("Preparing", NO_HEIGHT) };
  const willStop =
    before.stopHeight === stopHeight && members.every((each) => isSetToStop(each, stopHeight));
  if ((height ?? 0) > stopHeight || (height === stopHeight && !willStop)) {
    const message = `the chain reached height ${stopHeight} before all members were set to stop there, so they keep ${stable}. Name a later spec.upgrade.atHeight. Remove it if ${target} can run alongside the old version`;
    return { status: { stable }, progress: waitsForUser("HeightPassed", message) };
  }
  const kept = isSet ? { stable, stopHeight } : { stable };
  const checking = isPrepared ? undefined : preparing(input, kept, hold);
  if (checking !== undefined) return checking;
  const there = members.filter(hasStoppedAtHeight);
  const late = members.filter((each) => each.pod?.ready === true && !there.includes(each));
  const hasWaited = there.some(
    ({ response }) => (response?.commitAgeMs ?? Infinity) >= LAST_BLOCK_MS,
  );
  if (willStop && height === stopHeight && there.length > 0 && (late.length === 0 || hasWaited))
    return switching(input, []);
  return {
    status: { stable, target, stage: "AwaitingHeight", stopHeight },
    progress: busy("AwaitingHeight", `${target} is checked; ${setText(input)}`),
  };
}

/** `earlier`: the members that have reached the height before this reconcile. */
function switching(input: UpgradeInput, earlier: readonly string[]): UpgradeDecision {
  const { facts, quorate, before, target, stopHeight, height, members } = input;
  const isThere = (each: MemberFacts) =>
    earlier.includes(nameOf(each)) || (each.response?.height ?? 0) >= stopHeight;
  const names = facts.members.filter(isThere).map(nameOf);
  const assigned = [{ image: target, members: names }];
  const isAbove = (height ?? 0) > stopHeight;
  const isPassed = isAbove || before.wasDeciding === true;
  const status = {
    stable: before.stable,
    target,
    stage: "Switching" as const,
    stopHeight,
    assigned,
    ...(isPassed ? { wasDeciding: true } : {}),
  };
  const started = members.filter((each) => isCurrent(each) && each.pod?.image === target);
  const continues = isAbove && quorate.status === "True";
  const away = members.filter((each) => !started.includes(each) || each.pod?.ready !== true);
  if (continues && away.length === 0) return { status: { stable: target } };
  const failure = continues ? undefined : failureOf(facts, started);
  if (failure !== undefined) {
    const back = isPassed ? "" : `, or ${before.stable} again`;
    const message = `${target} has failed after height ${stopHeight}: ${failure}. Name a corrected image${back}. Running members get it only through a suspension: docs/guides/kubernetes/upgrading.md#upgrade-at-a-height says how`;
    return { status: { ...status, failure }, progress: waitsForUser("Degraded", message) };
  }
  const count = `${shareOf(started.length, members.length, "member", ["has", "have"])} ${target}`;
  const behind = members.find((each) => !isThere(each));
  const message = `${count}; it waits ${awaited(behind, away[0], stopHeight)}`;
  return { status, progress: busy("Switching", message) };
}

function awaited(behind: MemberFacts | undefined, away: MemberFacts | undefined, height: number) {
  if (behind !== undefined)
    return `until ${nameOf(behind)} has reached height ${height} with the old image. Bring it back, or remove spec.upgrade.atHeight`;
  return away === undefined ? `for block ${height + 1}` : `until ${nameOf(away)} is ready`;
}

/** Why the new image decides no blocks; undefined while it still may. */
function failureOf({ nowMs }: Facts, started: readonly MemberFacts[]): string | undefined {
  const crashed = started.find(({ pod }) => pod?.halted === true || (pod?.restarts ?? 0) > 0);
  if (crashed !== undefined) return `${nameOf(crashed)} has crashed`;
  const isLate = ({ pod }: MemberFacts) => nowMs - (pod?.createdAtMs ?? nowMs) > FIRST_BLOCK_MS;
  return started.length > 0 && started.every(isLate) ? "no blocks are decided" : undefined;
}

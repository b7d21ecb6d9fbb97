/**
 * `plan`: which members a spec would stop, in which order, and whether the first may stop now. A change is sent to the
 * API server as a dry run. The order and the decision come from the operator's own functions in plan/.
 */

import type { ConditionState } from "../api/condition.ts";
import { isFenced } from "../api/lifecycle-spec.ts";
import type { TimeCoinNetwork } from "../api/network.ts";
import { counted } from "../api/wording.ts";
import { restartAnnotations, restartsIn } from "../desired/member/restarts.ts";
import { imageName, imageOf, isPromoted } from "../desired/upgrade/member-image.ts";
import type { KubeObject } from "../kube/types.ts";
import { objectIn } from "../observe/object-facts.ts";
import { type Facts, isValidator, isVoter, type MemberFacts } from "../plan/facts.ts";
import { healthOf } from "../plan/health/health.ts";
import { canEverStopOne } from "../plan/health/quorum.ts";
import { dataAtRisk } from "../plan/keys/at-risk.ts";
import { expiryMsOf } from "../plan/lifecycle/lifecycle.ts";
import { gapOf, unnamedState } from "../plan/membership/gap.ts";
import { isToLeave, sharesOf } from "../plan/membership/shares.ts";
import { mayStop } from "../plan/permits/arbiter.ts";
import { outdatedMembers, rolloutOrder } from "../plan/permits/rollout.ts";
import { parametersText } from "../plan/rules/parameters.ts";
import { isSignerOutdated } from "../plan/signers/signer-state.ts";
import { isSetToStop, planAtHeight } from "../plan/upgrade/at-height.ts";
import { digestUnchanged } from "../plan/upgrade/digest-unchanged.ts";
import { reconstructLostUpgrade } from "../plan/upgrade/lost-status.ts";
import { preparationOf } from "../plan/upgrade/preparation.ts";
import { planUpgrade, upgradeOrder } from "../plan/upgrade/upgrade.ts";
import { specFault } from "../plan/validation/spec-checks.ts";
import { patchArgs } from "./changes.ts";
import { PluginError } from "./errors.ts";
import { votesPreview } from "./member-votes.ts";
import { columns, type Output } from "./output.ts";
import { turnText } from "./parties.ts";
import { FACT_KINDS, reportedFacts } from "./reported-facts.ts";
import { rulesPreview } from "./rules-preview.ts";
import {
  childrenBy,
  conditionIn,
  type MemberView,
  networkBy,
  type View,
  warningsOf,
} from "./view.ts";

export interface Proposal {
  readonly tag?: string;
  readonly patch?: string;
  readonly filename?: string;
}

interface Step {
  readonly action: string;
  readonly subject: string;
  readonly why: string;
}

/** `--json` calls a new pod "replace". To people, replacing a validator means that it leaves the chain. */
export const verbOf = ({ action }: Step): string => (action === "replace" ? "restart" : action);

/** @param objects the network's children of FACT_KINDS. */
export function planOf(
  network: TimeCoinNetwork,
  members: readonly MemberView[],
  objects: readonly KubeObject[],
): { readonly steps: readonly Step[]; readonly obstacles: readonly string[] } {
  const now = reportedFacts(network, members, objects);
  // Without the upgrade's status, every member's desired image is the spec's.
  const done = { ...network, status: { ...network.status, upgrade: undefined } };
  const steps = stepsOf(
    now,
    reportedFacts(done, members, objects),
    awaitingRestart(network, objects),
  );
  const ignored = digestUnchanged(now.network);
  const warnings = ignored === undefined ? [] : [`warning: ${ignored.message}`];
  const waits = [...unnamedText(now), ...obstaclesOf(now, steps), ...turnNotes(now, steps)];
  return { steps, obstacles: [...warnings, ...waits] };
}

/** In a consortium, a validator stops or leaves only in its party's turn. */
function turnNotes({ network, members, nowMs }: Facts, steps: readonly Step[]): readonly string[] {
  if (network.spec.consortium === undefined) return [];
  const voters = members.filter(isVoter).map(({ member }) => member);
  const shares = sharesOf(network.spec.validators, voters);
  const shrinks = [...shares].some(
    ([name, to]) => voters.filter(({ group }) => group === name).length > to,
  );
  const stops = steps.some(({ subject }) => voters.some(({ name }) => name === subject));
  const scales = steps.some(({ action }) => action === "scale");
  return stops || (scales && shrinks)
    ? [`each validator waits for a turn of this party: ${turnText(network.status, nowMs)}`]
    : [];
}

export async function showPlan(view: View, proposal: Proposal): Promise<Output> {
  const network = await proposed(view, proposal);
  const { steps, obstacles } = planOf(network, view.members, await childrenBy(view, FACT_KINDS));
  const { changes: ruleChanges, notes: ofRules } = rulesPreview(view.network, network);
  const ofVotes = votesPreview(view.network, network, view.members);
  const notes = [...warningsOf(view.network), ...ofRules, ...ofVotes, ...obstacles];
  const rows = steps.map((step, i) => [`${i + 1}.`, verbOf(step), step.subject, step.why]);
  const lines = steps.length === 0 ? ["no member is started or stopped"] : columns(rows);
  const parameters = view.network.status.rules?.parameters;
  const admission = view.network.status.rules?.admitsByVote ? "; admission by vote" : "";
  const active = parameters ? [`active parameters: ${parametersText(parameters)}${admission}`] : [];
  return {
    value: { steps, notes, parameters, ruleChanges },
    lines: [...lines, ...notes, ...active],
  };
}

/** A tag with a digest replaces spec.image.digest. */
const tagPatch = (tag: string): string =>
  JSON.stringify({ spec: { image: tag.includes("@") ? { tag, digest: null } : { tag } } });

async function proposed({ kubectl, network }: View, proposal: Proposal): Promise<TimeCoinNetwork> {
  const { tag, filename, patch = tag && tagPatch(tag) } = proposal;
  if (patch === undefined && filename === undefined) return network;
  // An apply rejects an unknown field, but a patch only warns about it.
  const args =
    patch === undefined
      ? ["apply", `--filename=${filename}`]
      : [...patchArgs(network.name, patch), "--warnings-as-errors"];
  const next = await networkBy(kubectl, [...args, "--dry-run=server"]);
  if (next.uid === network.uid) return next;
  throw new PluginError(
    "PLUGIN_USAGE",
    `${filename} has network ${next.name}, not ${network.name}`,
  );
}

/** The names of the pods that were started before the last request to restart them. */
function awaitingRestart(
  network: TimeCoinNetwork,
  objects: readonly KubeObject[],
): ReadonlySet<string | undefined> {
  const requests = new Map(
    objects
      .filter(({ kind }) => kind === "StatefulSet")
      .map(({ metadata, spec }) => {
        const template = objectIn(objectIn(spec, "template"), "metadata");
        return [`${metadata.name}-0`, restartsIn(objectIn(template, "annotations"))];
      }),
  );
  const pods = objects.filter(({ kind, metadata: { name = "", annotations = {} } }) => {
    const wanted = restartAnnotations(network, requests.get(name) ?? {});
    return kind === "Pod" && Object.entries(wanted).some(([key, at]) => annotations[key] !== at);
  });
  return new Set(pods.map(({ metadata }) => metadata.name));
}

function stepsOf(
  now: Facts,
  end: Facts,
  restarting: ReadonlySet<string | undefined>,
): readonly Step[] {
  const { name, spec, status } = now.network;
  if (now.nowMs >= (expiryMsOf(now.network) ?? Number.POSITIVE_INFINITY)) {
    return [{ action: "delete", subject: name, why: "its ttl has expired" }];
  }
  const hasPods = now.members.some(({ pod }) => pod !== undefined);
  if (spec.suspend) return hasPods ? [{ action: "stop", subject: "all", why: "spec.suspend" }] : [];
  if (specFault(now) !== undefined || heightProgress(now)?.reason === "ImageWithheld") return [];
  const { awaited, from } = spec.chain.genesis;
  if (awaited !== undefined && from === undefined)
    return [{ action: "start", subject: "all", why: "once this party has accepted a genesis" }];
  if (!hasPods) return [{ action: "start", subject: "all", why: "none has a pod" }];
  const isUpgrade = status.upgrade !== undefined && status.upgrade.stable !== imageName(spec.image);
  const upgrade = isUpgrade ? upgradeSteps(now, end) : [];
  if (isUpgrade && spec.upgrade.atHeight !== undefined) return [...upgrade, ...scaleSteps(now)];
  const idle = outdatedMembers(end).filter(({ pod }) => pod?.running !== true);
  const others = [...idle, ...rolloutOrder(end)]
    .filter(({ member }) => !upgrade.some(({ subject }) => subject === member.name))
    .map(({ member, pod, signer }) => {
      const subject = member.name;
      if (isFenced(spec, member)) return { action: "stop", subject, why: "it is fenced" };
      const hasSigner = pod?.signer !== undefined;
      if (member.role === "Validator" && hasSigner !== (spec.validators.signer !== undefined))
        return {
          action: "replace",
          subject,
          why: `its key moves to its ${hasSigner ? "node" : "signer"}`,
        };
      const outdated = isSignerOutdated(signer) ? "signer" : "pod";
      const why = restarting.has(pod?.name)
        ? "a restart was requested"
        : `its ${outdated} differs from the spec`;
      return { action: "replace", subject, why };
    });
  return [...others, ...upgrade, ...scaleSteps(now)];
}

function upgradeSteps(now: Facts, end: Facts): readonly Step[] {
  const { spec, status } = now.network;
  const image = imageName(spec.image);
  const isPrepared = status.upgrade?.target === image && status.upgrade.stage !== "Preparing";
  const workers = new Set(isPrepared ? [] : preparationOf(now).checks.map(({ worker }) => worker));
  const order = upgradeOrder(now, healthOf(now));
  const hasImage = ({ member }: MemberFacts) => imageOf(now.network, member.name) === image;
  // Those that were given the image first stay the canaries.
  const canaries = order
    .filter(isVoter)
    .toSorted((a, b) => Number(hasImage(b)) - Number(hasImage(a)))
    .slice(0, spec.upgrade.canary);
  const isHeld = spec.upgrade.hold && !isPromoted(spec);
  const outdated = new Set(outdatedMembers(end).map(({ member }) => member.name));
  const whyOf = (each: MemberFacts) => {
    if (canaries.includes(each)) return `${image}, as a canary`;
    return isHeld ? `${image}, once it is promoted` : image;
  };
  const checks = [...workers].map((worker) => ({
    action: "check",
    subject: worker || "a worker",
    why: image,
  }));
  if (spec.upgrade.atHeight !== undefined) return heightSteps(now, checks, spec.upgrade.atHeight);
  return [
    ...checks,
    ...order
      .filter(({ member }) => outdated.has(member.name))
      .map((each) => ({ action: "replace", subject: each.member.name, why: whyOf(each) })),
  ];
}

/** The progress that the operator would report for an upgrade at a height, if there is one. */
function heightProgress(facts: Facts): ConditionState | undefined {
  const quorate = conditionIn(facts.network.status, "Quorate") as ConditionState | undefined;
  return (
    reconstructLostUpgrade(facts) ??
    (quorate && planAtHeight(facts, { health: healthOf(facts), quorate }))
  )?.progress;
}

function heightSteps(now: Facts, checks: readonly Step[], height: number): readonly Step[] {
  if (heightProgress(now)?.reason === "HeightPassed") return [];
  const image = imageName(now.network.spec.image);
  const old = now.members.filter(({ pod }) => pod?.image !== image);
  const why = `so that it stops after height ${height}`;
  const byHand = canEverStopOne(healthOf(now).total) ? "" : ", once you delete its pod";
  const restarts = old
    .filter((each) => !isSetToStop(each, height))
    .map((each) => ({
      action: "restart",
      subject: each.member.name,
      why: isVoter(each) ? `${why}${byHand}` : why,
    }));
  const all = {
    action: "replace",
    subject: counted(old.length, "member"),
    why: `${image}, at once`,
  };
  const wait = { action: "wait", subject: "all", why: `until they have reached height ${height}` };
  return old.length === 0 ? [] : [...checks, ...restarts, wait, all];
}

function scaleSteps({ network: { spec, status }, members }: Facts): readonly Step[] {
  // A validator that was voted out keeps its position until it is set to leave.
  const isKept = ({ member }: MemberFacts): boolean =>
    status.votedOut?.some(({ name }) => name === member.name) === true &&
    !isToLeave(spec.validators, member);
  const voters = members
    .filter((each) => isVoter(each) || isKept(each))
    .map(({ member }) => member);
  const ofValidators = Array.from(sharesOf(spec.validators, voters), ([subject, to]) => ({
    subject,
    from: voters.filter(({ group }) => group === subject).length,
    to,
  }));
  const groups = (status.groups ?? []).filter(({ role }) => role === "FullNode");
  const names = new Set([...groups, ...spec.fullNodes].map(({ name }) => name));
  const ofFullNodes = Array.from(names, (subject) => ({
    subject,
    from: groups.find(({ name }) => name === subject)?.desired ?? 0,
    to: members.filter(({ member }) => member.group === subject).length,
  }));
  const leaving = voters.filter((member) => isToLeave(spec.validators, member));
  return [
    ...leaving.map(({ name }) => ({ action: "remove", subject: name, why: "it is set to leave" })),
    ...[...ofValidators, ...ofFullNodes].flatMap(({ subject, from, to }) =>
      from === to
        ? []
        : [{ action: "scale", subject, why: `from ${from} to ${counted(to, "member")}` }],
    ),
  ];
}

function faultsOf(facts: Facts): readonly string[] {
  const fault = specFault(facts);
  const refusal =
    fault && `error: the operator refuses this spec (${fault.reason}): ${fault.message}`;
  return [refusal, dataAtRisk(facts)?.message].filter((text) => text !== undefined);
}

function unnamedText(facts: Facts): readonly string[] {
  const { unnamed } = gapOf(facts, facts.members.filter(isValidator), healthOf(facts));
  return unnamed.length === 0 ? [] : [unnamedState(facts, unnamed).message];
}

function obstaclesOf(facts: Facts, steps: readonly Step[]): readonly string[] {
  const { spec, status } = facts.network;
  if (spec.paused) return ["nothing happens while spec.paused is set"];
  const faults = faultsOf(facts);
  if (faults.length > 0) return faults;
  const atHeight = heightProgress(facts);
  if (atHeight?.reason === "Preparing") return [];
  const blocked = conditionIn(status, "DisruptionBlocked");
  if (atHeight !== undefined)
    return [atHeight.message, ...(blocked?.status === "True" ? [blocked.message] : [])];
  const quorate = conditionIn(status, "Quorate") as ConditionState | undefined;
  const stops = steps.filter(({ action }) => action !== "remove");
  const [first] = stops.flatMap(({ subject }) =>
    facts.members.filter(({ member, pod }) => member.name === subject && pod?.running === true),
  );
  if (quorate === undefined || first === undefined) return [];
  const { progress } = planUpgrade(facts, healthOf(facts), quorate);
  if (progress?.status === "False" || progress?.reason === "RollingBack") return [progress.message];
  // Only the operator knows which external validators are signing.
  if (spec.consortium !== undefined) return [`margin ${status.quorum?.knownMargin ?? "not known"}`];
  if (status.quorum?.total !== status.validators?.active)
    return [`margin ${status.quorum?.margin}`];
  const ruling = mayStop(facts, first, quorate);
  const { name } = first.member;
  return [
    ruling.allowed ? `the chain can spare ${name}` : `${name} waits: ${ruling.state.message}`,
  ];
}

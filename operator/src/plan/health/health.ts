/**
 * The health of the chain: who signs, whether blocks are decided, and whether a fault is tolerated. It is derived from
 * the members' own responses. A report of fresh blocks counts once enough members make it that one of them must be
 * honest.
 */

import type { ConditionState } from "../../api/condition.ts";
import { counted, shareOf } from "../../api/wording.ts";
import { partiesOf } from "../consortium/parties.ts";
import {
  type Facts,
  isValidator,
  isVoter,
  type MemberFacts,
  SIGNING_WINDOW,
  STALE_MS,
  type Voter,
} from "../facts.ts";
import { emptyBlockMsOf, isShared, othersOf } from "../keys/external-validators.ts";
import { crowdedRegion } from "../membership/regions.ts";
import { reportsSignerFailure, usesSigner } from "../signers/signer-state.ts";
import { quorumOf, reserveOf, toleratedFaults } from "./quorum.ts";

export interface Health {
  /** Validators of the chain, including external ones. */
  readonly total: number;
  readonly needed: number;
  readonly reserve: number;
  /** Names of the validators that were seen to sign within the last STALE_MS. */
  readonly signing: ReadonlySet<string>;
  /** External validators that sign. */
  readonly othersSigning: number;
  /** Members that vote and have responded. */
  readonly responded: number;
  /** Highest height that a member reported; undefined while none responds. */
  readonly height: number | undefined;
}

/** The genesis hash that responses must have. If the genesis is lost, the status still has it. */
const chainHash = ({ genesis, network }: Facts): string | undefined =>
  genesis.state === "Present" ? genesis.genesis.hash : network.status.chain?.genesisHash;

/** The response, if it is recent enough and about this chain. */
export function validResponse(facts: Facts, { response }: Voter, maxAgeMs: number) {
  if (response === undefined || response.ageMs > maxAgeMs) return undefined;
  return response.genesisHash === chainHash(facts) ? response : undefined;
}

/**
 * The validators that sign, by responses at most `maxAgeMs` old. On a busy chain, a distant validator is several heights
 * behind. It counts if enough members confirm its own report.
 */
export function signingMembers(facts: Facts, maxAgeMs: number): ReadonlySet<string> {
  const height = highestHeight(facts, maxAgeMs) ?? 0;
  const signing = facts.members.filter(isVoter).filter((member) => {
    const response = validResponse(facts, member, maxAgeMs);
    if (response?.lastSignedHeight === undefined || reportsSignerFailure(member)) return false;
    if (response.lastSignedHeight > height - SIGNING_WINDOW) return true;
    return response.signsByOwnReport && facts.chain?.membersSigningNow?.includes(nameOf(member));
  });
  return new Set(signing.map(({ member }) => member.name));
}

function highestHeight(facts: Facts, maxAgeMs: number): number | undefined {
  const heights = facts.members
    .map((member) => validResponse(facts, member, maxAgeMs)?.height)
    .filter((height) => height !== undefined);
  return heights.length === 0 ? undefined : Math.max(...heights);
}

const nameOf = ({ member }: MemberFacts): string => member.name;

/**
 * An unready pod that has not responded for this long no longer counts as signing. Ready reports it after the same
 * time.
 */
const SILENT_UNREADY_MS = 30_000;

/** The member's last response, if it is recent enough to show whether the member signs. */
export const signingResponse = (facts: Facts, member: MemberFacts) =>
  validResponse(facts, member, member.pod?.ready === false ? SILENT_UNREADY_MS : STALE_MS);

/** The pod has only the roster's key, and the chain has replaced that key, for example at a thief's request. */
const hasOnlyReplacedKey = ({ member, pod, isKeyCurrent }: MemberFacts): boolean =>
  isKeyCurrent === false && pod?.nextKey === undefined && pod?.keyNumber === member.keyNumber;

/** On a halted chain the last signatures stay recent, so a validator must also be able to sign again. */
function signs(facts: Facts, member: MemberFacts): boolean {
  const response = signingResponse(facts, member);
  if (response?.signedAgeMs === undefined || response.isStateLost) return false;
  if (hasOnlyReplacedKey(member)) return false;
  return response.signedAgeMs <= STALE_MS && !reportsSignerFailure(member);
}

export function healthOf(facts: Facts): Health {
  const validators = facts.members.filter(isVoter);
  const othersSigning = facts.chain?.othersSigning ?? 0;
  const total = validators.length + othersOf(facts);
  return {
    total,
    needed: quorumOf(total),
    reserve: reserveOf(total, facts.network.spec.disruption.reserve),
    signing: new Set(validators.filter((each) => signs(facts, each)).map(nameOf)),
    othersSigning,
    responded: validators.filter((member) => validResponse(facts, member, STALE_MS) !== undefined)
      .length,
    height: highestHeight(facts, STALE_MS),
  };
}

/** The number of signing validators, including external ones. */
export const signersOf = ({ signing, othersSigning }: Health): number =>
  signing.size + othersSigning;

/** How many votes there are beyond those needed. */
export interface QuorumFigures {
  readonly signing: number;
  /** Never below 0 while blocks are decided: each of them proves a quorum. */
  readonly margin: number;
}

export function quorumFigures(health: Health, quorate: ConditionState): QuorumFigures {
  const { needed } = health;
  const seen = signersOf(health);
  const count = quorate.status === "True" ? Math.max(seen, needed) : seen;
  return { signing: count, margin: count - needed };
}

/** How long a block may be overdue before Quorate changes from True. */
const GRACE_MS = 30_000;

/**
 * The condition Quorate as it is reported: with a grace period if it was True. The arbiter uses `quorateState`, which
 * has none. A reported halt stays while the unresponsive validators alone are no quorum. Example: of 50 validators, 34
 * must respond before a halt is reported, and it becomes Unknown if fewer than 17 do. So members that respond
 * intermittently do not make it flap.
 */
export function reportedQuorate(facts: Facts, health: Health): ConditionState {
  const before = facts.network.status.conditions?.find(({ type }) => type === "Quorate");
  const state = quorateState(facts, health, before?.status === "True" ? GRACE_MS : 0);
  const { responded, needed, total } = health;
  const down = facts.members.filter((each) => isVoter(each) && each.pod?.running !== true).length;
  // No response is needed to know that.
  if (state.reason === "ProbesUnanswered" && total - down < needed) {
    const message = `no block can be decided: ${shareOf(down, total, "validator", ["does", "do"])} not run${whyPodsWait(facts)}${whoWaits(facts)}`;
    return { status: "False", reason: "NoRecentCommit", message };
  }
  const isStillHalted =
    before?.reason === "NoRecentCommit" &&
    state.reason === "ProbesUnanswered" &&
    total - responded < needed;
  if (!isStillHalted) return state;
  const message = `no block is decided, and only ${shareOf(responded, total, "validator", ["responds", "respond"])}${whyPodsWait(facts)}${whoWaits(facts)}`;
  return { status: "False", reason: "NoRecentCommit", message };
}

/** How long a healthy chain may take for a block. */
export const blockLimitMs = (facts: Facts): number => 2 * emptyBlockMsOf(facts) + 3_000;

/** Whether blocks are decided. `graceMs`: how long a block may be overdue. */
export function quorateState(facts: Facts, health: Health, graceMs = 0): ConditionState {
  const { responded, needed, total } = health;
  const notYet = notStarted(facts, health);
  if (notYet !== undefined) return notYet;
  const limitMs = blockLimitMs(facts) + graceMs;
  // Old blocks that they have just synced look like fresh ones.
  if (total - lostStates(facts).length < needed) {
    const message = `no block can be decided${whoWaits(facts)}`;
    return { status: "False", reason: "NoRecentCommit", message };
  }
  const ageMs = credibleCommitAgeMs(facts);
  if (ageMs !== undefined && ageMs <= limitMs) {
    const message = `blocks are decided; ${shareOf(needed, total, "validator", ["is", "are"])} needed for that`;
    return { status: "True", reason: "CommitsFresh", message };
  }
  // External validators cannot be probed.
  if (ageMs === undefined && isShared(facts.network)) {
    const late = facts.members.find((each) => validResponse(facts, each, STALE_MS)?.isCatchingUp);
    const message =
      late === undefined
        ? `too few members respond to determine whether blocks are decided${whyPodsWait(facts)}`
        : `${late.member.name} must catch up before it can report whether blocks are decided`;
    return { status: "Unknown", reason: "ProbesUnanswered", message };
  }
  if (responded + othersOf(facts) < needed) {
    const message = `${shareOf(responded, total, "validator", ["responds", "respond"])}, ${counted(needed, "is", "are")} needed to determine the chain's state${whyPodsWait(facts)}`;
    return { status: "Unknown", reason: "ProbesUnanswered", message };
  }
  const message = `no block was decided for more than ${limitMs} ms${whoWaits(facts)}${whereToLook(facts)}`;
  return { status: "False", reason: "NoRecentCommit", message };
}

/**
 * Whether the chain has decided nothing for a while. Members that are ready but unresponsive may still be deciding
 * blocks.
 */
export function isChainHalted(facts: Facts, health: Health): boolean {
  // The status of a large network reports even a short halt for a minute, so check the responses first.
  if (quorateState(facts, health, GRACE_MS).status === "True") return false;
  const reported = facts.network.status.conditions?.find(({ type }) => type === "Quorate");
  if (reported === undefined || reported.status === "True") return false;
  if (facts.nowMs - Date.parse(reported.lastTransitionTime) < GRACE_MS) return false;
  const ready = facts.members.filter((each) => isVoter(each) && each.pod?.ready === true).length;
  return reported.status === "False" || ready + othersOf(facts) < health.needed;
}

/** A chain of which no block was ever seen. */
function notStarted(facts: Facts, { height }: Health): ConditionState | undefined {
  const hasRun = facts.members.some((each) => isValidator(each) && each.workload !== undefined);
  const no = (message: string): ConditionState => ({
    status: "False",
    reason: "NotStarted",
    message,
  });
  if (chainHash(facts) === undefined && !hasRun) return no("the chain has no genesis yet");
  if ((height ?? facts.network.status.chain?.height ?? 0) > 0) return undefined;
  return no(`no block was decided yet${whyPodsWait(facts)}${whoWaits(facts)}${whereToLook(facts)}`);
}

/** The members cannot distinguish a halted chain from one that they cannot reach. */
function whereToLook({ network }: Facts): string {
  if (!isShared(network)) return "";
  const field = network.spec.consortium === undefined ? "externalPeers" : "consortium.partners";
  return `; or the members have not caught up with the external validators: check spec.${field}`;
}

/** The validators that do not know what their keys have signed, and so wait for blocks. */
export const lostStates = (facts: Facts): readonly MemberFacts[] =>
  facts.members
    .filter(isVoter)
    .filter((member) => validResponse(facts, member, STALE_MS)?.isStateLost === true);

/** If validators with a lost sign state wait for blocks, names them. repairs.ts has the remedy. */
function whoWaits(facts: Facts): string {
  const lost = lostStates(facts);
  if (lost.length === 0) return "";
  const names = lost.map(({ member }) => member.name).join(", ");
  const total = facts.members.filter(isVoter).length + othersOf(facts);
  const rest = total - lost.length;
  const wait =
    lost.length === 1
      ? `; the sign state of ${names} is lost, so it waits for blocks`
      : `; the sign states of ${names} are lost, so they wait for blocks`;
  if (rest >= quorumOf(total)) return wait;
  return `${wait}, and ${rest === 0 ? "no validator can" : `the other ${rest} cannot`} decide any`;
}

/** Why validator pods are not running, if one of them gives a reason. */
function whyPodsWait(facts: Facts): string {
  const waiting = facts.members.filter(isVoter).filter(({ pod }) => (pod?.waiting ?? "") !== "");
  const [first] = waiting;
  if (first?.pod === undefined) return "";
  return `; ${counted(waiting.length, "pod waits", "pods wait")}, ${first.pod.name} for ${first.pod.waiting}`;
}

/**
 * The commit age that f + 1 validators report or beat, so that one of them is honest. On a shared chain, every member
 * that has caught up counts.
 */
function credibleCommitAgeMs(facts: Facts): number | undefined {
  const witnesses = isShared(facts.network) ? facts.members : facts.members.filter(isVoter);
  const ages = witnesses
    .map((member) => validResponse(facts, member, STALE_MS))
    .filter((response) => response?.isCatchingUp !== true || !isShared(facts.network))
    .map((response) =>
      response?.commitAgeMs === undefined ? undefined : response.ageMs + response.commitAgeMs,
    )
    .filter((age) => age !== undefined)
    .toSorted((a, b) => a - b);
  return ages[toleratedFaults(witnesses.length)];
}

/** The height that f + 1 validators have reached, so that one of them is honest. Undefined while fewer respond. */
export function credibleHeight(facts: Facts): number | undefined {
  const validators = facts.members.filter(isVoter);
  const heights = validators.flatMap(
    (member) => validResponse(facts, member, STALE_MS)?.height ?? [],
  );
  return heights.toSorted((a, b) => b - a)[toleratedFaults(validators.length)];
}

export function faultTolerantState(
  facts: Facts,
  health: Health,
  quorate: ConditionState,
): ConditionState {
  const { total, needed, reserve } = health;
  if (quorate.reason === "NotStarted") {
    return { status: "Unknown", reason: "NotApplicable", message: quorate.message };
  }
  if (total < 4) {
    const message = `${counted(total, "validator tolerates", "validators tolerate")} no fault; the smallest tolerant network has 4`;
    return { status: "False", reason: "TooFewValidators", message };
  }
  if (quorate.status === "Unknown") return quorate;
  const { signing, margin: spare } = quorumFigures(health, quorate);
  if (spare < Math.max(1, reserve)) {
    const message = `${signing} of ${total} ${signing === 1 ? "signs" : "sign"}, ${needed} are needed: no further fault is tolerated`;
    return { status: "False", reason: "NoReserve", message };
  }
  if (quorate.reason === "NoRecentCommit") {
    return {
      status: "False",
      reason: "NoReserve",
      message: "no block is decided: no further fault is tolerated",
    };
  }
  const party = partiesOf(facts).find((each) => each.validators.length > toleratedFaults(total));
  if (party !== undefined) {
    const message = `party ${party.name} has ${party.validators.length} of ${total} validators; its loss stops the chain. Give each party less than a third of them, which takes at least four parties`;
    return { status: "False", reason: "PartyTooLarge", message };
  }
  const crowded = crowdedDomain(facts, toleratedFaults(total), (worker) => worker);
  if (crowded !== undefined) {
    const message = `node ${crowded.name} runs ${crowded.count} of ${total} validators; its loss stops the chain. Add nodes, and spread the members with spec.template.scheduling.topologySpread`;
    return { status: "False", reason: "DomainTooLarge", message };
  }
  const region = crowdedRegion(facts, toleratedFaults(total));
  if (region !== undefined) {
    const message = `region ${region.name} has ${region.count} of ${total} validators; its loss stops the chain. Give each region less than a third of them with spec.validators.groups`;
    return { status: "False", reason: "DomainTooLarge", message };
  }
  const zone = crowdedDomain(facts, toleratedFaults(total), (worker) => facts.zones?.get(worker));
  if (zone !== undefined) {
    const message = `zone ${zone.name} runs ${zone.count} of ${total} validators; its loss stops the chain. Spread them over at least four zones with spec.template.scheduling.topologySpread`;
    return { status: "False", reason: "DomainTooLarge", message };
  }
  return { status: "True", reason: "ReserveHeld", message: `${spare} more may fail` };
}

/** The worker or zone with the most voters, if it has more than may fail. */
function crowdedDomain(
  facts: Facts,
  tolerated: number,
  domainOf: (worker: string) => string | undefined,
) {
  const counts = new Map<string, number>();
  for (const voter of facts.members.filter(isVoter)) {
    const pods = usesSigner(voter) ? [voter.pod, voter.signer?.pod] : [voter.pod];
    const domains = pods.map((pod) => (pod?.nodeName ? domainOf(pod.nodeName) : undefined));
    for (const domain of new Set(domains))
      if (domain !== undefined) counts.set(domain, (counts.get(domain) ?? 0) + 1);
  }
  const [worst] = [...counts].toSorted(([a, x], [b, y]) => y - x || (a < b ? -1 : 1));
  return worst !== undefined && worst[1] > tolerated
    ? { name: worst[0], count: worst[1] }
    : undefined;
}

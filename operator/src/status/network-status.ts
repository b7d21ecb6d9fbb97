/**
 * Builds the status of a network in every reconcile, from observations only. worth-writing.ts decides when it is
 * written.
 */

import { type ConditionState, conditionOf } from "../api/condition.ts";
import type { ConditionType } from "../api/conditions.ts";
import { KSTATUS_TYPES, stalled } from "../api/kstatus.ts";
import type { NetworkHead } from "../api/network.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import { rfc3339 } from "../api/rfc3339.ts";
import { endpointsOf } from "../desired/access/services.ts";
import { tagIn } from "../desired/upgrade/member-image.ts";
import { revocationsOf } from "../plan/backup/revoked-recipients.ts";
import { copiedFromOf } from "../plan/copy/copy.ts";
import { type Facts, isStopped, isValidator, isVoter, type MemberFacts } from "../plan/facts.ts";
import { takesPart } from "../plan/health/failing.ts";
import { credibleHeight, quorumFigures } from "../plan/health/health.ts";
import { provenOf } from "../plan/health/trusted-block.ts";
import { findsNoData } from "../plan/keys/custody.ts";
import { voidDeclarations } from "../plan/keys/lost-keys.ts";
import { expiryMsOf } from "../plan/lifecycle/lifecycle.ts";
import { sharesOf } from "../plan/membership/shares.ts";
import { entriesForPartners } from "../plan/peers/peers.ts";
import { isInVault, usesSigner } from "../plan/signers/signer-state.ts";
import { pinnedImagesOf } from "../plan/upgrade/preparation.ts";
import { isUpdated } from "../plan/upgrade/upgrade.ts";
import { exemptReferencesOf } from "../plan/validation/grants.ts";
import { accessStatus } from "./access-status.ts";
import { bucketReport, restorableOf } from "./backup-status.ts";
import type { Assessment } from "./conditions.ts";
import { consortiumStatus } from "./consortium-status.ts";
import { networkKstatus } from "./network-kstatus.ts";
import { nextStepsStatus } from "./next-steps-status.ts";
import { keysSaved } from "./saved-keys-status.ts";
import { summaryOf } from "./summary.ts";

const CONDITION_ORDER: readonly (ConditionType | "BackedUp" | "KeysSaved")[] = [
  "Ready",
  "Accepted",
  "Quorate",
  "FaultTolerant",
  "Progressing",
  "DisruptionBlocked",
  "ScaleRefused",
  "DiskFull",
  "StorageAtRisk",
  "MembershipAtRisk",
  "RulesOutdated",
  "BackedUp",
  "KeysSaved",
];

export function networkStatus(facts: Facts, assessment: Assessment): NetworkStatus {
  const { network, members, nowMs } = facts;
  const previous = network.status.conditions ?? [];
  const context = { previous, generation: network.generation, now: rfc3339(nowMs) };
  const expiryMs = expiryMsOf(network);
  const validators = members.filter(isVoter);
  const kstatus = networkKstatus(facts, assessment);
  const summary = summaryOf(facts, assessment, kstatus);
  const bucket = bucketReport(assessment, { kstatus, summary });
  const { doing, detail } = bucket.summary ?? summary;
  const Progressing = { ...assessment.conditions.Progressing, message: detail };
  const states = {
    ...assessment.conditions,
    Progressing,
    KeysSaved: keysSaved(facts, assessment.storedKeys),
    ...kstatus,
    ...bucket.states,
  };
  const ready = validators.filter(isReady).length;
  return {
    observedGeneration: network.generation,
    observedAt: rfc3339(nowMs),
    ...(network.status.operator === undefined ? {} : { operator: network.status.operator }),
    doing,
    ...chainStatus(facts, assessment),
    ...copyStatus(facts),
    ...rulesStatus(assessment),
    ...votesStatus(facts, assessment),
    ...endpointsStatus(facts),
    ...accessStatus(facts, assessment.httpRoute),
    ...(assessment.faucet === undefined ? {} : { faucet: assessment.faucet }),
    restorable: restorableOf(facts, bucket.fields.backup, states),
    ...bucket.fields,
    ...keysStatus(facts, assessment),
    ...(expiryMs === undefined ? {} : { expiresAt: rfc3339(expiryMs) }),
    quorum: quorumStatus(facts, assessment),
    ...consortiumStatus(facts, assessment),
    validators: {
      active: validators.length,
      ready,
      updated: validators.filter((each) => worksUpdated(facts, assessment, each)).length,
      summary: `${ready}/${validators.length}`,
    },
    ...signersStatus(facts),
    groups: groupsOf(facts, assessment),
    ...(assessment.storage.status && { storage: assessment.storage.status }),
    version: {
      current: currentVersion(facts),
      target: network.ignoredTag ?? network.spec.image.tag,
    },
    ...(assessment.upgrade.status === undefined ? {} : { upgrade: assessment.upgrade.status }),
    ...pinsStatus(facts, assessment),
    exemptReferences: [...exemptReferencesOf(network)],
    ...permitsStatus(assessment),
    ...nextStepsStatus(network, states.Stalled),
    conditions: [...CONDITION_ORDER, ...KSTATUS_TYPES].map((type) =>
      conditionOf(type, states[type], context),
    ),
  };
}

/**
 * The status if the network could not be observed. `observedAt` stays, because the rest of the status is that old.
 * `observedGeneration` advances, because kstatus ignores Stalled otherwise.
 */
export function unobservedStatus(
  network: NetworkHead,
  { reason, message }: Omit<ConditionState, "status">,
  nowMs: number,
): NetworkStatus {
  const { generation } = network;
  const { nextSteps: _outdated, ...status } = network.status;
  const previous = status.conditions ?? [];
  const context = { previous, generation, now: rfc3339(nowMs) };
  const conditions = CONDITION_ORDER.map((type) => {
    if (type === "Ready" || type === "Accepted")
      return conditionOf(type, { status: "False", reason, message }, context);
    const unknown = { status: "Unknown", reason: "NotApplicable", message } as const;
    const kept = previous.find((each) => each.type === type) ?? conditionOf(type, unknown, context);
    // DETAIL shows this message.
    return type === "Progressing" ? { ...kept, message: message.slice(0, 2048) } : kept;
  });
  const kstatus = stalled({ reason, message });
  const derived = KSTATUS_TYPES.map((type) => conditionOf(type, kstatus[type], context));
  return {
    ...status,
    observedGeneration: generation,
    doing: reason,
    ...nextStepsStatus(network, kstatus.Stalled),
    conditions: [...conditions, ...derived],
  };
}

function keysStatus(
  facts: Facts,
  { storedKeys }: Assessment,
): Pick<NetworkStatus, "storedKeys" | "revoked"> {
  const revoked = revocationsOf(facts);
  return { ...(storedKeys && { storedKeys }), ...(revoked && { revoked }) };
}

function pinsStatus(facts: Facts, { upgrade }: Assessment): Pick<NetworkStatus, "pinnedImages"> {
  const pinnedImages = pinnedImagesOf(facts, upgrade.status);
  return pinnedImages.length === 0 ? {} : { pinnedImages };
}

/** Partners need the peer addresses before the genesis exists. */
function endpointsStatus(facts: Facts): Pick<NetworkStatus, "endpoints"> {
  const peers = entriesForPartners(facts);
  if (peers.length > 0) return { endpoints: { ...endpointsOf(facts.network), peers } };
  return facts.genesis.state === "Present" ? { endpoints: endpointsOf(facts.network) } : {};
}

/** While its Secret is lost or damaged, its pods show where the key belongs. */
function belongsInSecret({ identity, pod, signer }: MemberFacts): boolean {
  if (identity.state === "Present") return !isInVault(identity);
  return signer?.pod?.hasKeyFile === true || (pod !== undefined && pod.signer === undefined);
}

function signersStatus({ members }: Facts): Pick<NetworkStatus, "signers"> {
  if (members.every(({ signer }) => signer === undefined)) return {};
  const keysInSecrets = members
    .filter(isValidator)
    .filter(belongsInSecret)
    .map(({ member }) => member.name);
  return { signers: { inUse: members.filter(usesSigner).length, keysInSecrets } };
}

const isReady = ({ pod }: MemberFacts) => pod?.ready === true;

const worksUpdated = (facts: Facts, { health }: Assessment, subject: MemberFacts) =>
  isUpdated(facts, subject) && takesPart(health, subject);

/**
 * The CRD makes spec.chain immutable once `status.chain` exists. So it is written before the genesis is created, and
 * stays if the genesis is lost.
 */
function chainStatus(
  facts: Facts,
  { health, isGenesisDue }: Assessment,
): Pick<NetworkStatus, "chain"> {
  const before = facts.network.status.chain;
  if (facts.genesis.state !== "Present") {
    if (before?.genesisHash !== undefined) return { chain: before };
    return isGenesisDue ? { chain: {} } : {};
  }
  if (findsNoData(facts)) return {};
  const genesisHash = facts.genesis.genesis.hash;
  // Members without a vote are the only witnesses of a chain that they are about to join.
  const height = facts.members.some(isVoter) ? credibleHeight(facts) : health.height;
  if (height === undefined) {
    return { chain: before?.genesisHash === genesisHash ? before : { genesisHash } };
  }
  const observedAt = rfc3339(facts.nowMs);
  return { chain: { genesisHash, height, observedAt, ...provenOf(facts) } };
}

const permitsStatus = ({ disruptions, experiment, task }: Assessment) => ({
  disruptions: [...disruptions],
  ...(experiment === undefined ? {} : { experiment }),
  ...(task === undefined ? {} : { task }),
});

function copyStatus(facts: Facts): Pick<NetworkStatus, "copiedFrom"> {
  const copiedFrom = copiedFromOf(facts);
  return copiedFrom === undefined ? {} : { copiedFrom };
}

function rulesStatus({ rules, findings: { vote } }: Assessment): Pick<NetworkStatus, "rules"> {
  if (rules?.status === undefined) return {};
  return { rules: { ...rules.status, ...(vote && { waiting: vote.message.slice(0, 2048) }) } };
}

function votesStatus(
  facts: Facts,
  { votes }: Assessment,
): Pick<NetworkStatus, "votes" | "votedOut" | "voidKeyLost"> {
  const { genesis, members, network } = facts;
  const voidKeyLost = [...voidDeclarations(facts)];
  const names = members.filter((each) => each.isVotedOut).map(({ member }) => member.name);
  const votedOut =
    genesis.state === "Present"
      ? genesis.genesis.roster.validators
          .filter(({ name }) => names.includes(name))
          .map(({ name, nodeID }) => ({ name, nodeId: nodeID }))
      : (network.status.votedOut ?? []);
  return {
    ...(votes.length > 0 && { votes: [...votes] }),
    ...(votedOut.length > 0 && { votedOut }),
    ...(voidKeyLost.length > 0 && { voidKeyLost }),
  };
}

function quorumStatus(
  { network }: Facts,
  { health, conditions }: Assessment,
): NonNullable<NetworkStatus["quorum"]> {
  const { total, needed, reserve } = health;
  const { signing, margin } = quorumFigures(health, conditions.Quorate);
  // Only new blocks show the partners' votes.
  const isKnown = network.spec.consortium === undefined || conditions.Quorate.status === "True";
  return {
    total,
    needed,
    signing,
    margin,
    ...(isKnown && { knownMargin: margin }),
    reserve,
    allowedDisruptions: Math.max(0, margin - reserve),
  };
}

function groupsOf(facts: Facts, assessment: Assessment): NonNullable<NetworkStatus["groups"]> {
  const { network, members } = facts;
  const validators = members.filter(isValidator).map(({ member }) => member);
  const groups = [
    ...[...sharesOf(network.spec.validators, validators)]
      // A missing group's name may have been given to full nodes. The list takes a name once.
      .filter(([name]) => network.spec.fullNodes.every((each) => each.name !== name))
      .map(([name, desired]) => ({ name, desired, role: "Validator" as const })),
    ...network.spec.fullNodes.map(({ name, replicas }) => ({
      name,
      desired: replicas ?? members.filter(({ member }) => member.group === name).length,
      role: "FullNode" as const,
    })),
  ];
  return groups.map(({ name, role, desired }) => {
    const own = members.filter(({ member }) => member.group === name);
    const ready = own.filter(isReady).length;
    return {
      name,
      role,
      desired,
      ready,
      updated: own.filter((each) => worksUpdated(facts, assessment, each)).length,
    };
  });
}

/** The image tag that every member runs. A new one counts once all run it, and it stays while they restart with it. */
function currentVersion(facts: Facts): string {
  const { spec, status } = facts.network;
  const pods = facts.members.filter((each) => !isStopped(facts, each)).map(({ pod }) => pod);
  const tags = new Set(pods.flatMap((pod) => (pod === undefined ? [] : [tagIn(pod.image)])));
  const before = spec.suspend ? "" : (status.version?.current ?? "");
  const [tag = before] = tags;
  const isProven = tag === before || pods.every((pod) => pod?.running === true);
  return tags.size <= 1 && isProven ? tag : "";
}

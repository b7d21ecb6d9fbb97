/**
 * Data at risk: what would be lost permanently if a member's pod stopped now. A deleted claim exists until its pod
 * ends, and a pod may hold the last copy of a deleted key or genesis. The plan never touches such a member, and the
 * disruption budget protects it from drains.
 */
import type { ConditionState } from "../../api/condition.ts";
import { claimName, genesisName, keysName, workloadName } from "../../desired/names.ts";
import { type Facts, isVoter, type MemberFacts } from "../facts.ts";
import { hasLostVolume, lostVolumeOf } from "../health/lost-volume.ts";
import { signerHasKey } from "../signers/signer-state.ts";
import { hasRun, isKeyLost } from "./lost-keys.ts";
import { nextKeyRisk } from "./next-key.ts";

/** One sentence for each object that the member's next pod would lack; empty if it may stop. */
export function risksOf(facts: Facts, subject: MemberFacts): readonly string[] {
  const { member, claim, pod, node } = subject;
  if (facts.leftovers.length > 0) return [];
  if (pod === undefined) return signerRisks(facts, subject);
  const { name } = facts.network;
  const claimText = `PersistentVolumeClaim ${claimName(name, member.name)}`;
  if (claim?.deleting === true) return [`${claimText} is being deleted`];
  if (hasLostVolume(subject) && pod.running) return [lostVolumeOf(facts, subject)];
  const nodeText = `TimeCoinNode ${workloadName(name, member.name)}`;
  const ofNode =
    node?.deleting === true ? [`${nodeText} is being deleted, and a finalizer holds it`] : [];
  if (isKeyLost(facts, subject)) return ofNode;
  const ofNextKey = nextKeyRisk(facts, subject);
  // A full node can get a new key, but cannot start while its Secret is being deleted.
  if (!isVoter(subject)) return [...ofNode, ...leavingMounts(facts, subject), ...ofNextKey];
  return [
    ...ofNode,
    ...(claim === undefined && hasRun(pod) ? [`${claimText} is gone`] : []),
    ...keyRisk(facts, subject),
    ...ofNextKey,
    ...genesisRisk(facts),
  ];
}

/** The risks for which the pod of the member's signer may have the last copy. */
export function signerRisks(facts: Facts, subject: MemberFacts): readonly string[] {
  if (!signerHasKey(subject) || isKeyLost(facts, subject)) return [];
  return [...(isVoter(subject) ? keyRisk(facts, subject) : []), ...nextKeyRisk(facts, subject)];
}

/** The pods that mount the member's keys. The validator key is in the first. */
export const podsWithKeys = (subject: MemberFacts): readonly string[] =>
  [signerHasKey(subject) ? subject.signer?.pod : undefined, subject.pod].flatMap(
    (pod) => pod?.name ?? [],
  );

/** The pods that may have the last copy of what `risksOf` names. */
export const podsAtRisk = (facts: Facts, subject: MemberFacts): readonly string[] =>
  podsWithKeys(subject).filter(
    (name) => name === subject.pod?.name || signerRisks(facts, subject).length > 0,
  );

function leavingMounts(facts: Facts, subject: MemberFacts): readonly string[] {
  const { identity } = subject;
  const { genesis } = facts;
  return [
    ...(identity.state === "Present" && identity.deleting === true ? keyRisk(facts, subject) : []),
    ...(genesis.state === "Present" ? genesisRisk(facts) : []),
  ];
}

function keyRisk({ genesis, network }: Facts, subject: MemberFacts): readonly string[] {
  const { member, identity, pod } = subject;
  if (identity.state !== "Present" && !hasRun(pod) && !signerHasKey(subject)) return [];
  const text = `Secret ${keysName(network.name, member)}`;
  if (identity.state === "Missing") return [`${text} is gone`];
  if (identity.state === "Damaged") return [`${text} ${identity.reason}`];
  if (identity.state !== "Present") return [];
  if (identity.deleting === true) return [`${text} is being deleted`];
  if (genesis.state !== "Present") return [];
  const entry = genesis.genesis.roster.validators.find(({ name }) => name === member.name);
  const isOther = entry !== undefined && entry.publicKey !== identity.identity.publicKey;
  return isOther ? [`${text} holds another key than before`] : [];
}

function genesisRisk({ genesis, network }: Facts): readonly string[] {
  const text = `ConfigMap ${genesisName(network.name)}`;
  if (genesis.state === "Missing") return [`${text} is gone`];
  if (genesis.state === "Invalid") return [`${text} cannot serve as the genesis`];
  return genesis.deleting === true ? [`${text} is being deleted`] : [];
}

export const isAtRisk = (facts: Facts, member: MemberFacts) => risksOf(facts, member).length > 0;

/** Which members have data at risk, and where to read how to save it; undefined if none has. */
export function dataAtRisk(facts: Facts): ConditionState | undefined {
  const subjects = facts.members.filter((member) => isAtRisk(facts, member));
  if (subjects.length === 0) return undefined;
  const objects = new Set(subjects.flatMap((member) => risksOf(facts, member)));
  const pods = subjects.flatMap((member) => podsAtRisk(facts, member));
  const message = `${[...objects].join("; ")}. A pod that had it may hold the last copy, so nothing here stops ${pods.join(", ")}. Do not delete or drain ${pods.length === 1 ? "it" : "them"} before you have saved the data: docs/incidents/README.md says how`;
  return { status: "True", reason: "DataAtRisk", message };
}

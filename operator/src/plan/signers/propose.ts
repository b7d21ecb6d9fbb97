/**
 * Decides what happens to the signers (docs/design/custody.md#signer-pods).
 *
 * 1. A signer that no running node uses is written and replaced at once.
 * 2. Any other is written only after the workload of its node, and stopped only under that validator's permit.
 * 3. A signer is removed only once nothing of its node names it, and never while its key is only in Vault.
 */

import { isRestoreOpen } from "../../api/backup-spec.ts";
import { VALIDATOR_GROUP } from "../../api/group-spec.ts";
import { createsKeysInVault } from "../../desired/signers/vault-key.ts";
import type { SignersDecision } from "../actions.ts";
import type { Proposal } from "../decision.ts";
import { type Facts, listNames, type MemberFacts, RECENT_MS, STALE_MS } from "../facts.ts";
import { validResponse } from "../health/health.ts";
import { BUSY_MS } from "../pace.ts";
import type { Situation } from "../situation.ts";
import { hasNeverStarted } from "../validation/spec-checks.ts";
import { isKeyGoing, isUnused } from "./evictions.ts";
import { isInVault, signerHasKey, signerTrouble, usesSigner } from "./signer-state.ts";

export function proposeSigners(situation: Situation): Proposal {
  const { facts, scaling, signersToEvict } = situation;
  const subjects = facts.members.filter(({ signer }) => signer !== undefined);
  if (subjects.length === 0 && facts.otherSigners === undefined) return {};
  const isRefused = situation.specFault !== undefined;
  const isAsked = facts.network.spec.validators.signer !== undefined;
  const namesOf = (holds: (each: MemberFacts) => boolean) => listNames(subjects.filter(holds));
  const mayWrite = (each: MemberFacts) =>
    (!isRefused && (each.signer?.workload === undefined || isUnused(facts, each))) ||
    (followsNode(each) && !isKeyGoing(each));
  const signers: SignersDecision = {
    keep: namesOf((each) => isAsked && (!isRefused || each.signer?.workload !== undefined)),
    applyWorkloads: namesOf(
      (each) => isUnwritten(each) && mayWrite(each) && !awaitsNode(facts, each),
    ),
    evict: signersToEvict,
    serve: namesOf(
      (each) => validResponse(facts, each, STALE_MS)?.signerProblem?.code === "SIGNER_OTHER_CHAIN",
    ),
    replaceClaims: namesOf((each) => isAsked && isStranded(facts, each)),
    removeWorkloads: namesOf(
      (each) =>
        facts.network.lastBlock !== undefined &&
        each.identity.state !== "Unknown" &&
        each.signer?.wanted === undefined &&
        !signerHasKey(each),
    ),
    remove: isRefused
      ? []
      : [
          ...namesOf((each) => !isAsked && hasMovedBack(each)),
          ...findFormerSigners(facts, scaling.progress !== undefined),
        ],
  };
  return {
    actions: { signers },
    findings: situation.causes === undefined ? {} : { signerTroubles: describeTroubles(facts) },
    requeueAfterMs: signersToEvict.length > 0 ? BUSY_MS : undefined,
  };
}

const isUnwritten = ({ signer }: MemberFacts): boolean =>
  signer?.wanted !== undefined && signer.workload?.intent !== signer.wanted.intent;

/**
 * A signer prefers the worker of its node's pod, and then stays there with its volume. In a restore, the node's volume
 * gets its worker long before the node has a pod.
 */
const awaitsNode = ({ network }: Facts, { signer, pod }: MemberFacts): boolean =>
  isRestoreOpen(network.status.restore) && signer?.workload === undefined && pod === undefined;

const followsNode = ({ workload, wanted }: MemberFacts): boolean =>
  wanted !== undefined && workload?.intent === wanted.intent;

const hasMovedBack = (subject: MemberFacts): boolean =>
  subject.identity.state === "Present" &&
  !isInVault(subject.identity) &&
  !isKeyGoing(subject) &&
  !usesSigner(subject) &&
  subject.workload?.usesSigner !== true;

/** Without the roster, a validator that has joined would look like a former one. */
function findFormerSigners(facts: Facts, isScaling: boolean): readonly string[] {
  const { genesis, network, otherSigners } = facts;
  const names = [...(otherSigners?.keys() ?? [])];
  if (genesis.state !== "Present") return hasNeverStarted(facts) ? names : [];
  const next = `${VALIDATOR_GROUP}-${genesis.genesis.roster.nextNumber}`;
  const awaitsKey = isScaling && createsKeysInVault(network.spec) && !network.spec.suspend;
  return names.filter((name) => name !== next || !awaitsKey);
}

/** The signer's state is given up only while its node has its own, and stays on its worker. */
function isStranded(facts: Facts, subject: MemberFacts): boolean {
  const { pod, claim } = subject.signer ?? {};
  if (claim?.deleting !== false || (claim.capacityBytes === undefined && claim.isLost !== true))
    return false;
  return (
    /volume|unschedulable/i.test(pod?.noNode ?? "") &&
    subject.pod?.ready === true &&
    validResponse(facts, subject, RECENT_MS)?.isStateLost === false &&
    facts.cordons?.some(({ member }) => member === subject.member.name) === false
  );
}

const describeTroubles = (facts: Facts): readonly string[] => [
  ...facts.members.flatMap((each) => signerTrouble(facts, each.member.name, each) ?? []),
  ...[...(facts.otherSigners ?? [])].flatMap(
    ([name, signer]) => signerTrouble(facts, name, { signer }) ?? [],
  ),
];

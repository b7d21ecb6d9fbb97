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
import type { Decision, Findings, SignersDecision } from "../decision.ts";
import { type Facts, type MemberFacts, RECENT_MS, STALE_MS } from "../facts.ts";
import { validResponse } from "../health/health.ts";
import { canEverStopOne } from "../health/quorum.ts";
import { isAtRisk } from "../keys/at-risk.ts";
import { hasNeverStarted } from "../validation/spec-checks.ts";
import {
  dependsOnSigner,
  isInVault,
  isSignerOutdated,
  isSignerWritten,
  signerHasKey,
  signerTrouble,
  usesSigner,
} from "./signer-state.ts";

const BUSY_MS = 1_000;

export function withSigners(facts: Facts, decision: Decision): Decision {
  const subjects = facts.members.filter(({ signer }) => signer !== undefined);
  if (subjects.length === 0 && facts.otherSigners === undefined) return decision;
  const findings = withTroubles(facts, decision.findings);
  const isRefused = findings.specFault !== undefined;
  const isAsked = facts.network.spec.validators.signer !== undefined;
  const namesOf = (holds: (each: MemberFacts) => boolean) =>
    subjects.filter(holds).map(({ member }) => member.name);
  const isFree = (each: MemberFacts) =>
    !isRefused && !dependsOnSigner(each) && !isAtRisk(facts, each) && !isKeyGoing(each);
  const mayWrite = (each: MemberFacts) =>
    (each.signer?.workload === undefined && !isRefused) ||
    isFree(each) ||
    (followsNode(each) && !isKeyGoing(each));
  // No permit is ever granted there. The user has replaced the node's pod, and so has chosen this moment.
  const isByHand = (each: MemberFacts) =>
    !canEverStopOne(decision.health.total) &&
    !isAtRisk(facts, each) &&
    each.pod?.templateHash === each.wanted?.templateHash &&
    each.signer?.pod?.templateHash !== "";
  const signers: SignersDecision = {
    keep: namesOf((each) => isAsked && (!isRefused || each.signer?.workload !== undefined)),
    applyWorkloads: namesOf(
      (each) => isUnwritten(each) && mayWrite(each) && !awaitsNode(facts, each),
    ),
    evict: namesOf(
      (each) =>
        isSignerOutdated(each.signer) &&
        isSignerWritten(each.signer) &&
        (isFree(each) || isByHand(each)),
    ),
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
      : [...namesOf((each) => !isAsked && hasMovedBack(each)), ...formerSigners(facts, decision)],
  };
  const requeueAfterMs = signers.evict.length > 0 ? BUSY_MS : decision.requeueAfterMs;
  // The budget of a network that can spare no validator would refuse these evictions.
  const withoutVote = [
    ...new Set([
      ...decision.budget.withoutVote,
      ...namesOf((each) => signers.evict.includes(each.member.name) && dependsOnSigner(each)),
    ]),
  ];
  return {
    ...decision,
    signers,
    findings,
    requeueAfterMs,
    budget: { ...decision.budget, withoutVote },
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

/** The signer's pod may then have the last copy, even if the node has no pod. */
const isKeyGoing = ({ identity }: MemberFacts): boolean =>
  identity.state === "Present" && identity.deleting === true;

const hasMovedBack = (subject: MemberFacts): boolean =>
  subject.identity.state === "Present" &&
  !isInVault(subject.identity) &&
  !isKeyGoing(subject) &&
  !usesSigner(subject) &&
  subject.workload?.usesSigner !== true;

/** Without the roster, a validator that has joined would look like a former one. */
function formerSigners(facts: Facts, { isScaling }: Decision): readonly string[] {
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

function withTroubles(facts: Facts, findings: Findings): Findings {
  const { causes } = findings;
  if (causes === undefined) return findings;
  const signers = [
    ...facts.members.flatMap((each) => signerTrouble(facts, each.member.name, each) ?? []),
    ...[...(facts.otherSigners ?? [])].flatMap(
      ([name, signer]) => signerTrouble(facts, name, { signer }) ?? [],
    ),
  ];
  const old = facts.members.find(({ signer }) => signer?.pod?.lacksCommand === true);
  const message =
    old && findings.upgrade === undefined ? signerTrouble(facts, old.member.name, old) : undefined;
  return {
    ...findings,
    causes: { ...causes, signers },
    ...(message !== undefined && {
      imageTooOld: { status: "False", reason: "ImageTooOld", message },
    }),
  };
}

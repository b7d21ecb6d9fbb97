/** What the facts show of a validator's signer (docs/design/custody.md#signer-pods). */

import { firstFaults } from "@timecoin/protocol/types/errors";
import { signerName } from "../../desired/names.ts";
import {
  type Facts,
  hasStoppedAtHeight,
  type IdentityFacts,
  isValidator,
  type MemberFacts,
  type SignerPodFacts,
  STALE_MS,
} from "../facts.ts";

type Workload = Pick<MemberFacts, "workload" | "wanted" | "pod">;

/** Whether its node uses a signer, or its next pod will. */
export const usesSigner = ({ pod, workload }: MemberFacts): boolean =>
  pod === undefined ? workload?.usesSigner === true : pod.signer !== undefined;

/** Whether stopping its signer may cost a vote. */
export function dependsOnSigner(subject: MemberFacts): boolean {
  const { pod } = subject;
  return pod?.signer !== undefined && pod.running && !pod.deleting && !hasStoppedAtHeight(subject);
}

export const isInVault = (key: IdentityFacts | undefined): boolean =>
  key?.state === "Present" && key.identity.vaultKey !== undefined;

/** Its pod must be replaced, and has not been stopped yet. */
export function isSignerOutdated(signer: Workload | undefined): boolean {
  const { pod, wanted } = signer ?? {};
  return (
    pod?.deleting === false && wanted !== undefined && pod.templateHash !== wanted.templateHash
  );
}

/** Its next pod will be current. */
export const isSignerWritten = (signer: Workload | undefined): boolean =>
  signer?.workload?.observed === true && signer.workload.intent === signer.wanted?.intent;

/** Its pod is current and ready. */
export const isSignerReady = (signer: Workload | undefined): boolean =>
  signer?.pod?.ready === true && signer.pod.templateHash === signer.wanted?.templateHash;

/** A node may give up its local key for it. */
export const canTakeKey = (signer: MemberFacts["signer"]): boolean =>
  isSignerReady(signer) && signer?.vaultProblem === undefined;

/** Its signer's pod has a copy of a validator key. */
export const signerHasKey = ({ signer }: MemberFacts): boolean =>
  signer?.pod?.hasKeyFile === true && (signer.pod.running || signer.pod.restarts > 0);

/** These show a second node or a lost response, and may end with the next block. */
const PASSING: ReadonlySet<string> = new Set(["SIGNER_AHEAD", "SIGNER_BUSY"]);

/** Its node has reported, at most `maxAgeMs` ago, that it can get no signature. */
export function reportsSignerFailure({ response }: MemberFacts, maxAgeMs = STALE_MS): boolean {
  const { signerProblem, ageMs = 0 } = response ?? {};
  return signerProblem !== undefined && !PASSING.has(signerProblem.code) && ageMs <= maxAgeMs;
}

/** Its node uses a signer, and that cannot be relied on now. */
export const lacksSigner = (subject: MemberFacts): boolean =>
  usesSigner(subject) && (subject.signer?.pod?.ready !== true || reportsSignerFailure(subject));

/** The validators that keep their local keys until their signers are ready. */
export const awaitingSigners = ({ network, members }: Facts): readonly MemberFacts[] =>
  network.spec.validators.signer === undefined
    ? []
    : members.filter(
        (each) =>
          isValidator(each) &&
          each.pod !== undefined &&
          !usesSigner(each) &&
          !canTakeKey(each.signer),
      );

/** The fields of spec.validators.signer.vault that are not named like their flags. */
const FIELDS: Readonly<Record<string, string>> = {
  "auth-mount": "authMount",
  "ca-file": "caConfigMapRef",
  "token-file": "tokenSecretRef",
  "jwt-file": "role",
  key: "keyPrefix",
};

/** A signer names its flags, which the user sets through the spec. */
const withFieldNames = (problem: string): string =>
  problem.replace(/--vault-([a-z-]+)/g, (_, flag: string) => `vault.${FIELDS[flag] ?? flag}`);

/** How long a signer may take to start before that is reported. */
const START_MS = 30_000;

/** What is wrong with the signer of this validator; undefined if nothing is known to be. */
export function signerTrouble(
  facts: Facts,
  name: string,
  { signer, response }: Partial<Pick<MemberFacts, "signer" | "response">>,
): string | undefined {
  if (signer === undefined) return undefined;
  const { pod, workload } = signer;
  const who = `the signer of ${name}`;
  if (pod === undefined && workload?.observed === true)
    return `${who} has no pod: see kubectl describe statefulset ${signerName(facts.network.name, name)}`;
  const ofPod = pod?.deleting === false && !pod.running ? whyNotRunning(pod) : undefined;
  if (ofPod !== undefined) return `${who} ${ofPod}`;
  const reported = response?.signerProblem;
  const problem = reported ? `${reported.code}: ${reported.reason}` : signer.problem;
  const isLate = pod?.deleting === false && !pod.ready && facts.nowMs - pod.createdAtMs > START_MS;
  if (problem !== undefined && !(isLate && !pod.running))
    return `${who} does not work (${withFieldNames(problem)})${heldUpText(facts, signer)}`;
  if (signer.vaultProblem !== undefined)
    return `${who} cannot use Vault (${withFieldNames(signer.vaultProblem)})`;
  return isLate ? `${who} is not ready: see kubectl describe pod ${pod.name}` : undefined;
}

/** No rollout runs beside a task, even if the task waits for the repair. */
function heldUpText({ network }: Facts, signer: Workload): string {
  const { task } = network.status;
  return task !== undefined && isSignerOutdated(signer)
    ? `, and gets its new settings once task ${task.name} ends or is deleted`
    : "";
}

function whyNotRunning({ name, crash, noNode, waiting }: SignerPodFacts): string | undefined {
  if (crash !== undefined)
    return `has crashed with ${crash.cause}: read kubectl logs --previous ${name}`;
  if (noNode !== "") return `finds no node (${noNode})`;
  return /Image|Error/.test(waiting) ? `cannot start (${waiting})` : undefined;
}

/** Why the spec's signers cannot hold the validators' keys; undefined if they can. */
export function signerSpecFault({ network, members, genesis }: Facts): string | undefined {
  const { vault } = network.spec.validators.signer ?? {};
  if (vault !== undefined)
    return URL.canParse(vault.address)
      ? undefined
      : "spec.validators.signer.vault.address has an impossible host or port";
  const names = members
    .filter(({ identity, nextIdentity }) => isInVault(identity) || isInVault(nextIdentity))
    .map(({ member }) => member.name);
  // A new genesis takes each validator's newest key, which these facts lack.
  return names.length === 0 || genesis.state !== "Present" ? undefined : needsVault(names);
}

export const needsVault = (names: readonly string[]): string =>
  `spec.validators.signer.vault is needed, because only Vault has the key of ${firstFaults(names).join(", ")}. Set it again. To leave Vault, first set its createKeys to false and run a RotateKey task for each validator`;

/** The action RotateKey: restarts a validator with a second key, and sends that key to the chain. It runs no pod. */

import { keysName } from "../../../desired/names.ts";
import { createsKeysInVault } from "../../../desired/signers/vault-key.ts";
import { keyStorageWait } from "../../../plan/backup/stored-keys.ts";
import type { Facts, MemberFacts } from "../../../plan/facts.ts";
import { podsWithKeys } from "../../../plan/keys/at-risk.ts";
import { nextKeyFault } from "../../../plan/keys/next-key.ts";
import {
  dependsOnSigner,
  isInVault,
  isSignerOutdated,
  isSignerReady,
  signerTrouble,
  usesSigner,
} from "../../../plan/signers/signer-state.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { findTreasury, whyNoTreasury } from "../../shared/treasury.ts";
import {
  type ActionModule,
  acting,
  type Step,
  type TaskContext,
  type TaskInput,
} from "../action.ts";
import { planForMember } from "../member-plan.ts";
import { prepared, type Subjects, starting, stopping, withSubjects } from "../member-steps.ts";
import { failed, refused, running } from "../states.ts";
import { makeNextKey, rotate } from "./keys.ts";
import { type RotationFindings, rotationOf } from "./plan.ts";

type Input = TaskInput<RotationFindings>;

export const ROTATE_KEY: ActionModule<RotationFindings> = {
  read,
  plan: (input) => planForMember(input, rotationOf),
  prepares: () => true,
  next: (input) => withSubjects(input, next),
};

async function read(context: TaskContext): Promise<RotationFindings> {
  const { options, view, task } = context;
  const { member = "" } = task.spec;
  const listed = listedOf(options, view, member);
  const subject = view.facts.members.find((each) => each.member.name === member);
  const own = options.collector.responseOf(view.key, member, subject?.pod?.uid ?? "")?.status;
  if (subject === undefined) return { listed, own };
  if (task.status.startTime !== undefined) {
    const rotated = { ...subject.member, keyNumber: task.status.plan?.keyNumber };
    const nextKey = await options.custody.identityOf(view.facts.network, rotated, 0);
    return { listed, own, nextKey };
  }
  const treasuryFault = await whyNoTreasury(options, context);
  if (subject.signer === undefined || treasuryFault !== undefined)
    return { listed, own, treasuryFault };
  return { listed, own, treasuryAddress: await findTreasury(options, context) };
}

function listedOf(
  { collector }: ReconcileOptions,
  { key, facts: { genesis } }: NetworkView,
  member: string,
) {
  const list = collector.listOf(key);
  if (genesis.state !== "Present" || list?.genesisHash !== genesis.genesis.hash) return undefined;
  const own = genesis.genesis.roster.validators.find(({ name }) => name === member)?.publicKey;
  if (own === undefined) return undefined;
  return list.members.find(({ publicKey, formerKey }) => publicKey === own || formerKey === own);
}

function next(input: Input, subjects: Subjects): Step {
  const { facts, task, findings } = input;
  const [subject] = subjects;
  if (task.status.step === "Preparing") return creatingKey(input, subject);
  if (task.status.step === "Rotating") return rotating(input, subject);
  // A pod cannot start without a Secret that it mounts. Ending the task lets the member run with its old key.
  const fault = nextKeyFault(facts, subject, findings.nextKey);
  if (fault !== undefined)
    return refused(`${fault}. The key was not sent to the chain. Create a new task`);
  if (task.status.step === "Starting")
    return starting(input, subjects, running("the key is changed next", { step: "Rotating" }));
  return stopping(input, subjects) ?? startingWithBothKeys(facts, subject);
}

const withSignerTrouble = (facts: Facts, subject: MemberFacts, doing: string): string =>
  [doing, signerTrouble(facts, subject.member.name, subject) ?? []].flat().join(": ");

/** A signer that must mount the new key is replaced while its node is down. */
const startingWithBothKeys = (facts: Facts, subject: MemberFacts): Step =>
  usesSigner(subject) && !isSignerReady(subject.signer)
    ? running(withSignerTrouble(facts, subject, `${subject.member.name} waits for its signer`))
    : running(`${subject.member.name} starts with both keys`, { step: "Starting" });

/** The Secret of the next key must exist and be valid before a pod mounts it. */
function creatingKey({ facts, plan, findings }: Input, subject: MemberFacts): Step {
  const { nextKey = { state: "Unknown" } } = findings;
  const { member, identity } = subject;
  const secret = keysName(facts.network.name, { ...member, keyNumber: plan.keyNumber });
  if (nextKey.state === "Unknown" || identity.state !== "Present")
    return running(`the key of ${member.name} is not known`);
  // An outdated signer creates no key, and its rollout waits for this task.
  const awaitsRollout =
    createsKeysInVault(facts.network.spec) &&
    dependsOnSigner(subject) &&
    isSignerOutdated(subject.signer);
  if (nextKey.state === "Missing" && awaitsRollout)
    return refused(
      `the signer of ${member.name} must get its new settings first. ${member.name} keeps its key. Create a new task, which starts after that rollout`,
    );
  const creating = withSignerTrouble(facts, subject, `creating Secret ${secret}`);
  if (nextKey.state === "Missing") return acting(creating, "MakeKey", makeNextKey, subject);
  const fault = nextKeyFault(facts, subject, nextKey);
  if (fault !== undefined) return failed(`${fault}. Delete it`);
  const unstored = keyStorageWait(facts, member.name, nextKey);
  return unstored === undefined ? prepared(subject) : running(unstored);
}

/**
 * A key is sent to the chain only if it is in its Secret, in the running node, and with spec.backup.keys in the bucket
 * (docs/design/custody.md#rotation).
 */
function rotating({ facts, task, plan, findings }: Input, subject: MemberFacts): Step {
  const { listed, own, nextKey = { state: "Unknown" } } = findings;
  const { name, keyNumber } = subject.member;
  const secret = keysName(facts.network.name, { name, keyNumber: plan.keyNumber });
  if (keyNumber === plan.keyNumber) {
    const where = isInVault(subject.identity)
      ? `in Vault that is named in Secret ${secret}. Back up Vault and that Secret`
      : `in Secret ${secret}. Back it up`;
    const message = `${name} has the key ${where}. Its pod is replaced once more, to drop the old key`;
    return { reason: "Done", message };
  }
  if (subject.chainState === "Ejected") return refused(`evidence has ejected ${name}`);
  const holder =
    podsWithKeys(subject)
      .map((pod) => `pod ${pod}`)
      .join(" or ") || `the pod of ${name}`;
  const saved = nextKey.state === "Present" ? nextKey.identity.publicKey : undefined;
  if (listed?.formerKey !== undefined) {
    const onChain = `the chain has key ${listed.publicKey} for ${name}`;
    if (saved !== listed.publicKey && nextKey.state !== "Unknown")
      return refused(
        `${onChain}, and Secret ${secret} does not hold it. If that Secret was lost, restore it: ${holder} may have the last copy (docs/incidents/README.md). Otherwise someone who knew the old key has changed it, and has the vote of ${name} now (docs/incidents/stolen-key.md)`,
      );
    return running(
      `${onChain}. It waits until ${name} has that block. If ${name} has lost its data, delete task ${task.name} and restore ${name}: it still gets the new key`,
    );
  }
  const fault = nextKeyFault(facts, subject, nextKey);
  if (fault !== undefined)
    return refused(
      `${fault}. The change may be on its way to the chain, so save the key from ${holder} (docs/incidents/README.md)`,
    );
  if (subject.pod?.ready !== true || own === undefined)
    return running(`the change of the key waits: ${name} is not ready, or does not respond`);
  if (saved === undefined || own.nextKey !== saved)
    return refused(`${name} does not hold the key in Secret ${secret}. Create a new task`);
  const unstored = keyStorageWait(facts, name, nextKey);
  if (unstored !== undefined) return running(unstored);
  // With this mark the member keeps both keys for a while, if the task is deleted.
  if (facts.network.status.task?.isRotating !== true) return running("the key is changed next");
  const sending = withSignerTrouble(facts, subject, "sending the new key to the chain");
  return acting(sending, "Rotate", rotate, subject);
}

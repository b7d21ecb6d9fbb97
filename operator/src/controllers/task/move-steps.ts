/**
 * The steps of a Move task while its member is stopped (docs/design/backups.md#moves). A claim cannot be renamed, so
 * the data goes to a transfer claim and from there to a new claim with the old name. Pure.
 *
 * A claim is deleted only after a pod has moved its data away. `timed chain move` leaves its source unable to start a
 * node, so the sign state is in one place at a time. The progress is recorded on the claims, where the next task finds it.
 */

import { claimName, transferName } from "../../desired/names.ts";
import type { MemberFacts, TransferFacts } from "../../plan/facts.ts";
import { type Leg, moverName } from "./move-pod.ts";
import { running } from "./states.ts";
import { describeWorker, nextStep, type Step, type TaskInput } from "./steps.ts";

/** A Move stops and starts its member as every task does. */
export const nextMoveStep = (input: TaskInput): Step => nextStep(input, moving);

function moving(input: TaskInput, subject: MemberFacts): Step {
  const { facts, plan } = input;
  const { member, claim, transfer } = subject;
  const carrier = `claim ${transferName(facts.network.name, member.name)}`;
  const isOld = claim?.uid === plan.deletesClaim;
  const isCarrying = transfer !== undefined && !transfer.deleting;
  if (isCarrying && transfer.takenFrom !== undefined)
    return afterFirstCopy(input, subject, transfer);
  if (!isCarrying && claim !== undefined && !isOld) {
    const result = `moved ${member.name} to a claim of ${plan.size}`;
    return running("the work is done", { step: "Starting", result });
  }
  if (!isOld || claim?.deleting === true || transfer?.deleting === true)
    return failed(input, `someone has deleted the claim of ${member.name}, or ${carrier}`);
  if (transfer === undefined)
    return {
      ...running(`creating ${carrier}`),
      act: { kind: "Move", move: { kind: "MakeTransfer", subject } },
    };
  return (
    copying(input, subject, "out") ?? {
      ...running(`${carrier} holds the data`),
      act: { kind: "Move", move: { kind: "MarkTransfer", subject } },
    }
  );
}

function afterFirstCopy(input: TaskInput, subject: MemberFacts, transfer: TransferFacts): Step {
  const { facts, task } = input;
  const { member, claim } = subject;
  const data = `claim ${claimName(facts.network.name, member.name)}`;
  if (claim?.uid === transfer.takenFrom && claim?.deleting === false)
    return { ...running(`deleting the old ${data}`), act: { kind: "DeleteClaim", subject } };
  // Even a finished pod keeps its claims from being deleted.
  const worker = facts.workers.find(({ name }) => name === moverName(task, member, "out"));
  if (worker !== undefined)
    return {
      ...running(`removing pod ${worker.name}`),
      ...(worker.deleting ? {} : { act: { kind: "RemoveWorker", worker } }),
    };
  if (claim === undefined)
    return {
      ...running(`creating ${data}`),
      act: { kind: "Move", move: { kind: "MakeLargerClaim", subject } },
    };
  if (claim.deleting)
    return running(`${data} is being deleted. If it stays, look at its finalizers`);
  return (
    copying(input, subject, "in") ?? {
      ...running("deleting the transfer claim"),
      act: { kind: "Move", move: { kind: "DeleteTransfer", subject } },
    }
  );
}

/** Undefined once the pod of this leg has succeeded. */
function copying(input: TaskInput, subject: MemberFacts, leg: Leg): Step | undefined {
  const name = moverName(input.task, subject.member, leg);
  const worker = input.facts.workers.find((each) => each.name === name);
  const starts = running(`pod ${name} starts`);
  if (worker === undefined)
    return { ...starts, act: { kind: "Move", move: { kind: "StartMover", subject, leg } } };
  if (worker.binding === "Gated") return { ...starts, act: { kind: "ReleaseWorker", worker } };
  if (worker.hasFailed)
    return failed(
      input,
      `pod ${name} has failed: ${worker.message}. To try again, delete that pod`,
    );
  return worker.hasPassed ? undefined : running(describeWorker(worker));
}

const failed = ({ task }: TaskInput, message: string): Step => ({
  reason: "Failed",
  message: `${message}. Until then ${task.spec.member} stays stopped (docs/guides/kubernetes/move-member.md#if-a-move-fails)`,
});

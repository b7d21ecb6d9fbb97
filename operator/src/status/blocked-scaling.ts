/** A join or an exit that may wait forever although the network is Ready. no-progress.ts bounds that wait. */

import type { Reason } from "../api/conditions.ts";
import { type Advice, advice, nextStep } from "../api/next-steps.ts";
import { counted } from "../api/wording.ts";
import { claimName } from "../desired/names.ts";
import { type Facts, isStopped, isValidator, isVoter, type MemberFacts } from "../plan/facts.ts";
import { cannotStart } from "../plan/health/chain-copy.ts";
import { stepForFailing } from "../plan/health/failing.ts";
import { isKeyLost } from "../plan/keys/lost-keys.ts";
import { awaitsRemoval } from "../plan/membership/keyless-removal.ts";
import { lacksSigner } from "../plan/signers/signer-state.ts";
import { mayBeLastCopy } from "../plan/storage/copies.ts";
import type { Assessment } from "./conditions.ts";

/** The reasons of ScaleRefused that usually end by themselves, but have no bound. */
const OPEN_ENDED: ReadonlySet<Reason> = new Set([
  "AwaitingKeyStorage",
  "ChainRefused",
  "LastCompleteCopy",
  "ProbeUnanswered",
]);

/** A new validator that could not sign if it had a vote. */
export const unreadyNewcomer = (facts: Facts): MemberFacts | undefined =>
  facts.members
    .filter((each) => isValidator(each) && ["New", "Registered"].includes(each.chainState))
    .filter(
      (each) => each.workload !== undefined && !isStopped(facts, each) && !isKeyLost(facts, each),
    )
    .find(
      (each) =>
        each.pod?.ready !== true || lacksSigner(each) || each.response?.isStateLost === true,
    );

export function isScalingBlocked(facts: Facts, { conditions, isScaling }: Assessment): boolean {
  const { Progressing, ScaleRefused } = conditions;
  if (!isScaling || facts.network.status.task !== undefined) return false;
  const newcomer = unreadyNewcomer(facts);
  // Progressing is not checked here, because it reports each replacement of the newcomer's pod as a rollout.
  if (newcomer !== undefined && (newcomer.pod?.ready !== true || lacksSigner(newcomer)))
    return true;
  if (Progressing.reason !== "Scaling") return false;
  if (OPEN_ENDED.has(ScaleRefused.reason)) return true;
  const lacksVotes =
    ScaleRefused.status === "True"
      ? ScaleRefused.reason === "QuorumReserve"
      : newcomer !== undefined;
  // The chain may need a day to remove a validator whose key is lost, and the join continues after that.
  return lacksVotes && !awaitsRemoval(facts);
}

/** No archive can sync from a validator that cannot start, so the user copies that validator's PVC before deleting it. */
export function lastCopyAdvice(facts: Facts, { conditions }: Assessment): Advice | undefined {
  const { network, members, snapshots = [] } = facts;
  const { reason, message } = conditions.ScaleRefused;
  if (reason !== "LastCompleteCopy") return undefined;
  const member = members.find(
    (each) => !isVoter(each) && cannotStart(facts, each) && mayBeLastCopy(facts, each),
  )?.member.name;
  if (member === undefined) return advice(message, nextStep(network, "AddArchive"));
  const copy = `${network.name}-${member}-old-blocks`;
  const runs = snapshots.filter(
    ({ spec }) => spec.member === member && spec.backup?.claimName.startsWith(copy) === true,
  );
  const object = claimName(network.name, member);
  const deletion = nextStep(network, "DeleteClaim", { member, object });
  const copied = runs.find(({ status }) => status.lastBlock !== undefined)?.spec.backup;
  if (copied !== undefined)
    return advice(`the blocks of ${member} now have a copy in PVC ${copied.claimName}`, deletion);
  return advice(
    `${member} may have the last copy of the old blocks, and cannot serve them without its key`,
    nextStep(network, "SnapshotMember", { member, object: copy }),
    ...(runs.length > 0 ? [deletion] : []),
  );
}

/** For a cause that the operator cannot see. */
export function blockedScalingAdvice(facts: Facts, { conditions }: Assessment): Advice {
  const { reason, message } = conditions.ScaleRefused;
  if (reason === "AwaitingKeyStorage") {
    const actions = ["RepairBucket", "CorrectSpec"] as const;
    return { message, nextSteps: actions.map((action) => nextStep(facts.network, action)) };
  }
  const { others = 0, othersSigning = 0 } = facts.chain ?? {};
  const silent = others - othersSigning;
  const external = `; ${counted(silent, "external validator does", "external validators do")} not sign`;
  const newcomer = unreadyNewcomer(facts);
  return advice(
    `${conditions.Progressing.message}${silent > 0 ? external : ""}`,
    newcomer ? stepForFailing(facts, newcomer) : nextStep(facts.network, "Investigate"),
  );
}

/** The plan of a Move task. Pure. */

import { quantityBytes, quantityText } from "../../../api/quantity.ts";
import { templateOf } from "../../../desired/member/member-template.ts";
import { claimName, transferName } from "../../../desired/names.ts";
import type { MemberFacts } from "../../../plan/facts.ts";
import { rpcWarnings } from "../../../plan/permits/tasks.ts";
import { usedBytesOf } from "../../../plan/storage/growth.ts";
import { isInTransfer } from "../../../plan/storage/transfer.ts";
import type { Proposal } from "../action.ts";
import type { MemberInput } from "../member-plan.ts";
import { refused, waiting } from "../states.ts";

export interface MoveFindings {
  /** The StorageClass that the task names is missing. Checked only until the task starts. */
  readonly lacksTransferClass?: boolean;
}

export function moveOf(input: MemberInput<MoveFindings>): Proposal {
  const { facts, spec, subject } = input;
  const { member, claim, transfer } = subject;
  const { name } = member;
  const own = templateOf(facts.network.spec, member).storage.size;
  const wanted = spec.move?.size ?? transfer?.size ?? own;
  const made = newClaimSizeOf(subject);
  const size = made ?? wanted;
  const fault = moveFault(input, wanted, own);
  if (fault !== undefined) return refused(fault);
  const [data, carrier] = [claimName, transferName].map((of) => of(facts.network.name, name));
  if (transfer?.deleting === true) return waiting(`claim ${carrier} is being deleted`);
  const there = [
    `Stop ${name}.`,
    `Move its data, with its sign state, from claim ${data} to claim ${carrier}.`,
  ];
  return {
    members: [name],
    size,
    deletesClaim: transfer?.takenFrom ?? claim?.uid ?? "",
    steps: [
      ...(isInTransfer(subject) ? [`Claim ${carrier} holds the data of ${name} already.`] : there),
      made === undefined
        ? `Delete the old claim ${data}, and create it again with ${size}.`
        : `Claim ${data} was created again already, with ${size}. For another size, move ${name} again afterwards.`,
      `Move the data there, delete claim ${carrier}, and start ${name}.`,
    ],
    risks: [
      `${name} is down while its data is copied twice.`,
      `If you delete this task after the first copy, ${name} stays down until another Move task has finished.`,
      ...rpcWarnings(facts, [name]),
    ],
  };
}

/** Set if an earlier task has created the new claim. It stays, because it may hold the data already. */
function newClaimSizeOf({ claim, transfer }: MemberFacts): string | undefined {
  if (transfer?.takenFrom === undefined || claim?.sizeBytes === undefined) return undefined;
  return claim.deleting || claim.uid === transfer.takenFrom
    ? undefined
    : quantityText(claim.sizeBytes);
}

function moveFault(
  { spec: { move }, findings, subject }: MemberInput<MoveFindings>,
  size: string,
  own: string,
): string | undefined {
  const { member, claim, transfer } = subject;
  if (quantityBytes(size) < quantityBytes(own))
    return `${size} is less than the ${own} that the network's spec gives ${member.name}`;
  if (isInTransfer(subject)) return undefined;
  if (claim === undefined || claim.deleting || claim.signsFor === "")
    return `${member.name} has no claim with data`;
  if (findings.lacksTransferClass === true)
    return `StorageClass ${move?.transferClassName} does not exist`;
  const usedBytes = usedBytesOf(subject) ?? 0;
  if (quantityBytes(size) < usedBytes)
    return `${size} cannot hold the data of ${member.name}, which is about ${quantityText(usedBytes)}. Set a larger move.size`;
  const isNoLarger = quantityBytes(size) <= (claim.sizeBytes ?? 0);
  return isNoLarger && move?.size === undefined && transfer === undefined
    ? `the claim of ${member.name} has the size of the network's spec already. Set move.size`
    : undefined;
}

/**
 * A member whose data a Move task carries through a transfer claim (docs/design/backups.md#moves). These rules follow
 * from that claim alone, so they also hold if the task or the network's status is deleted.
 */

import { traitsOf } from "../../api/task-traits.ts";
import { transferName } from "../../desired/names.ts";
import type { Facts, MemberFacts } from "../facts.ts";

/** Its data may be only on the transfer claim. It gets no pod and no empty claim, and its sign state is not lost. */
export const isInTransfer = ({ transfer }: MemberFacts): boolean =>
  transfer?.takenFrom !== undefined && !transfer.deleting;

/** What to do about a transfer claim that no task works on; undefined if the member has none. */
export function unfinishedMove({ network, tasks }: Facts, subject: MemberFacts) {
  const { member, transfer, pod } = subject;
  const isMoving = tasks.some(
    ({ spec, status }) =>
      traitsOf(spec).movesData && spec.member === member.name && status.startTime !== undefined,
  );
  if (transfer === undefined || transfer.deleting || isMoving) return undefined;
  // No Move can continue without its source, so the member needs a Restore. That task leaves the transfer claim alone.
  const hasSource = subject.claim !== undefined && subject.claim.isLost !== true;
  if (!hasSource && !isInTransfer(subject)) return undefined;
  const claim = `claim ${transferName(network.name, member.name)}`;
  return pod?.ready === true && !isInTransfer(subject)
    ? `a move of ${member.name} was given up, and has left ${claim}: delete that claim, or create a Move task again`
    : `a move of ${member.name} is unfinished, and ${claim} may hold its only data: create a Move task for it again`;
}

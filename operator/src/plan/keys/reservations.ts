/**
 * A validator gets no pod before its key is reserved for it, so a key never runs twice. No pod is ever stopped because
 * of a reservation (docs/design/custody.md#reservations).
 */

import type { ConditionState } from "../../api/condition.ts";
import { nextStep } from "../../api/next-steps.ts";
import { reservationName } from "../../api/reservation.ts";
import { counted } from "../../api/wording.ts";
import type { Facts } from "../facts.ts";

/** The members whose next pod would get a key that is not reserved for it. */
export const findUnreserved = ({ reservations }: Facts): readonly string[] =>
  [...(reservations ?? [])]
    .filter(([, { state, isInUse }]) => state !== "Held" && !isInUse)
    .map(([name]) => name);

/** The check of Accepted: whether someone else in the cluster has the key of a validator. */
export function keysReserved({ reservations, network }: Facts): ConditionState | undefined {
  const [first, ...more] = [...(reservations ?? [])].filter(([, { state }]) => state === "Taken");
  if (first === undefined) return undefined;
  const [name, { key, holder, isInUse, isUnreserved = false }] = first;
  const who =
    holder === undefined
      ? "someone else"
      : `${holder.member} of network ${holder.namespace}/${holder.network}`;
  const wayOut = isUnreserved
    ? ""
    : `. If they are gone and no operator serves that network any more: kubectl delete tckey ${reservationName(key)}`;
  const effect = isInUse
    ? `Both may sign, and the chain ejects a validator that signs twice. Delete one of the two networks now`
    : `${name} gets no pod until that member's StatefulSet and pod are gone${wayOut}`;
  const rest =
    more.length === 0
      ? ""
      : ` (${counted(more.length, "more key is", "more keys are")} taken, too)`;
  const message = `${who} has the key of ${name} on this chain${rest}. ${effect}`;
  const nextSteps = [nextStep(network, "StopDuplicate", { member: name })];
  return { status: "False", reason: "DuplicateKey", message, nextSteps };
}

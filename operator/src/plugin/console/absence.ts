/**
 * Why a member may not respond: by a plan, or because of a failure. A plan explains an absence only until its deadline,
 * and never hides a failure that the operator has found.
 */
import type { Absence } from "@timecoin/console/api";
import * as z from "zod";
import type { NetworkStatus } from "../../api/network-status.ts";
import type { KubeObject } from "../../kube/types.ts";
import { conditionIn, type MemberView } from "../view.ts";

/** A pod that is not ready after this time has failed to start. */
const START_MS = 300_000;
/** A member that starts or restarts has these reasons on its way. */
const PASSING: ReadonlySet<string> = new Set(["NoPod", "Stopping", "Waiting", "NotReady"]);

const PodStatus = z.object({
  conditions: z.array(z.object({ type: z.string(), status: z.string() })).default([]),
  containerStatuses: z.array(z.object({ restartCount: z.int() })).default([]),
});

export interface AbsenceContext {
  readonly status: NetworkStatus;
  readonly member: MemberView;
  readonly pod: KubeObject | undefined;
  readonly nowMs: number;
}

/** The pod is read too, because the operator defers the first status of a member. */
function isStarting({ status, member, pod, nowMs }: AbsenceContext): boolean {
  if (pod === undefined)
    return member.conditions === undefined || ["Creating", "Resuming"].includes(status.doing ?? "");
  const { conditions = [], containerStatuses = [] } = PodStatus.safeParse(pod.status).data ?? {};
  return (
    nowMs - Date.parse(pod.metadata.creationTimestamp ?? "") < START_MS &&
    !conditions.some((each) => each.type === "Ready" && each.status === "True") &&
    containerStatuses.every(({ restartCount }) => restartCount === 0)
  );
}

export function explainAbsence(context: AbsenceContext): Absence | undefined {
  const { status, member, nowMs } = context;
  const ready = conditionIn(member, "Ready");
  const { reason, message = "" } = ready?.status === "False" ? ready : {};
  if (reason === "Fenced") return { plan: reason, detail: "it is stopped on purpose" };
  if (reason === "Suspended") return { plan: reason, detail: message };
  const failure = reason === undefined ? undefined : { detail: `${reason}: ${message}` };
  if (reason !== undefined && !PASSING.has(reason)) return failure;
  // Only this reason has a message that adds something: why the pod cannot start.
  const detail = reason === "Waiting" ? message : "";
  const permit = status.disruptions?.find((each) => each.member === member.name);
  if (permit !== undefined && nowMs < Date.parse(permit.deadline))
    return { plan: "Restarting", detail };
  if (reason === "Stopping") return { plan: reason, detail: message };
  return isStarting(context) ? { plan: "Starting", detail } : failure;
}

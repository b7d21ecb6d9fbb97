/**
 * The scheduling fields of a member's pod spec. Fields that the network does not set are omitted, so that absent and
 * empty give the same pod.
 */
import type { JsonObject } from "../../api/manifest.ts";
import { roleSelector } from "../labels.ts";
import type { Member } from "../names.ts";
import { withoutEmpty } from "../without-empty.ts";
import type { MemberTemplate } from "./member-template.ts";

/** `labelSelector` selects the pods among which it is spread. */
export function schedulingOf(
  network: string,
  member: Member,
  { scheduling }: Pick<MemberTemplate, "scheduling">,
  labelSelector: object = { matchLabels: roleSelector(network, member.role) },
): JsonObject {
  const { topologySpread, priorityClassName, nodeSelector, affinity, tolerations } = scheduling;
  return withoutEmpty({
    nodeSelector,
    affinity,
    tolerations,
    priorityClassName,
    topologySpreadConstraints: topologySpread.map((spread) => ({
      ...spread,
      // Otherwise drained and control plane nodes count as empty domains, and block scheduling on all others.
      ...(spread.whenUnsatisfiable === "DoNotSchedule" ? { nodeTaintsPolicy: "Honor" } : {}),
      labelSelector,
    })),
  });
}

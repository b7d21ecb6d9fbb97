/**
 * Where a member's pod may run, as fields of its spec. What the network does not ask for is left out, so that
 * absent and empty are one and the same pod.
 */
import type { JsonMap } from "../api/manifest.ts";
import { roleSelector } from "./labels.ts";
import type { MemberTemplate } from "./member-template.ts";
import type { Member } from "./names.ts";
import { withoutEmpty } from "./without-empty.ts";

export function schedulingOf(
  network: string,
  member: Member,
  { scheduling }: Pick<MemberTemplate, "scheduling">,
): JsonMap {
  const { topologySpread, priorityClassName, nodeSelector, affinity, tolerations } = scheduling;
  const labelSelector = { matchLabels: roleSelector(network, member.role) };
  return withoutEmpty({
    nodeSelector,
    affinity,
    tolerations,
    priorityClassName,
    topologySpreadConstraints: topologySpread.map((spread) => ({
      ...spread,
      // A drained node and a control plane are empty places where nobody may go: they would hold up all others.
      ...(spread.whenUnsatisfiable === "DoNotSchedule" ? { nodeTaintsPolicy: "Honor" } : {}),
      labelSelector,
    })),
  });
}

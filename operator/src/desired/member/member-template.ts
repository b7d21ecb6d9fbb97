/** A member's effective template: the network's, with the overrides of its group and of the member itself. */
import type { Additions } from "../../api/additions-spec.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import type { Member } from "../names.ts";

/** Settings and pod parts must be checked first: additions.ts. */
export type MemberTemplate = Omit<NetworkSpec["template"], keyof Additions>;

export function templateOf(
  { template, validators, fullNodes }: Pick<NetworkSpec, "template" | "validators" | "fullNodes">,
  member: Member,
): MemberTemplate {
  const groups = member.role === "Validator" ? validators.groups : fullNodes;
  const { template: own, region } = groups?.find(({ name }) => name === member.group) ?? {};
  const override = validators.members.find(({ name }) => name === member.name);
  const { storage } = template;
  return {
    metadata: own?.metadata ?? template.metadata,
    scheduling: inRegion(own?.scheduling ?? template.scheduling, region),
    resources: override?.resources ?? own?.resources ?? template.resources,
    storage: {
      ...storage,
      size: own?.storage?.size ?? storage.size,
      className: own?.storage?.className ?? storage.className,
      grow: own?.storage?.grow ?? storage.grow,
    },
  };
}

type Scheduling = MemberTemplate["scheduling"];

const REGION_LABEL = "topology.kubernetes.io/region";

/**
 * Nodes without a region label also match, so that the same spec runs on kind. Node selector terms are ORed, so each
 * gets the region requirement.
 */
function inRegion(scheduling: Scheduling, region: string | undefined): Scheduling {
  if (region === undefined) return scheduling;
  const { affinity } = scheduling;
  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const requirements = [
    { key: REGION_LABEL, operator: "In" as const, values: [region] },
    { key: REGION_LABEL, operator: "DoesNotExist" as const },
  ];
  const nodeSelectorTerms = (required?.nodeSelectorTerms ?? [{}]).flatMap((term) =>
    requirements.map((requirement) => ({
      ...term,
      matchExpressions: [...(term.matchExpressions ?? []), requirement],
    })),
  );
  const nodeAffinity = {
    ...affinity?.nodeAffinity,
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms },
  };
  return { ...scheduling, affinity: { ...affinity, nodeAffinity } };
}

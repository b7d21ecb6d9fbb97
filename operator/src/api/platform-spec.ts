/**
 * What the cluster requires of a network's pods. The operator detects most of it, so every field is optional and has
 * no default.
 */
import { parseIpRange } from "@timecoin/protocol/types/ip-range";
import { z } from "zod";
import type { LabelSelector } from "./affinity.ts";
import { atomic, text } from "./schema-parts.ts";
import { MetadataSchema } from "./template-spec.ts";

const RANGE = "must be a CIDR range, e.g. 198.18.0.0/15";

export const PlatformSchema = z
  .object({
    runAsUser: z
      .int()
      .min(1)
      .max(2 ** 31 - 1)
      .optional()
      .describe(
        "UID of all pods. Defaults to the first UID that OpenShift assigns to the namespace, or else 1000. A change restarts the members",
      ),
    egress: z
      .enum(["Auto", "Always", "Never"])
      .optional()
      .describe(
        "When the operator's NetworkPolicies have egress rules. Auto, the default: if other NetworkPolicies restrict the pods' egress. Always also denies all other egress",
      ),
    clusterRanges: z
      .array(
        text(43, /^[0-9a-fA-F.:]+\/[0-9]{1,3}$/, RANGE).refine(
          (range) => parseIpRange(range) !== undefined,
          RANGE,
        ),
      )
      .max(16)
      .optional()
      .describe(
        "Pod CIDR ranges outside the private ranges. Members apply no per-address limits or bans to them. Ignored if consortium or expose.p2p.type is set. A change restarts the members",
      )
      .meta(atomic),
    jobMetadata: MetadataSchema.optional().describe(
      "Labels and annotations of the pods that run to completion: runners, tasks and image checks. They override those of template.metadata",
    ),
  })
  .optional()
  .describe("What the cluster requires of the pods, if the operator cannot detect it");

export interface PodUser {
  readonly uid: number;
  readonly gid: number;
}

/** What the operator has detected in the namespace of a network. */
export interface NamespaceFacts {
  /** Undefined if the platform assigns no user. */
  readonly assignedUser?: PodUser | undefined;
  /** The pod selectors of the NetworkPolicies, other than the operator's, that restrict egress. */
  readonly egressSelectors?: readonly z.output<typeof LabelSelector>[];
}

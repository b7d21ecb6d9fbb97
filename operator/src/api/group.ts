/**
 * TimeCoinGroup: a group of full nodes, as an object with a scale subresource for `kubectl scale` and autoscalers. The
 * replica count has one owner: the network's spec if it sets one, otherwise this object
 * (docs/design/rollouts.md#groups).
 */
import { z } from "zod";
import { MAX_FULL_NODES } from "./group-spec.ts";
import type { Rule } from "./schema-parts.ts";

export const GROUP_KIND = "TimeCoinGroup";

const replicas = z.int().min(0).max(MAX_FULL_NODES);

export const GroupSpecSchema = z.object({
  replicas: replicas.describe("Number of full nodes. `kubectl scale` sets it"),
  fixedReplicas: replicas
    .optional()
    .describe(
      "The replica count in the network's spec, if it sets one. The operator writes this field",
    ),
});

export const GroupStatusSchema = z.object({
  replicas: z.int().min(0).describe("Members that have a pod"),
  readyReplicas: z.int().min(0).describe("Pods that are ready"),
  selector: z.string().max(1_024).describe("Label selector of the pods, for an autoscaler"),
});

export const GROUP_RULES: readonly Required<Rule>[] = [
  {
    rule: "!has(self.spec.fixedReplicas) || self.spec.replicas == self.spec.fixedReplicas",
    message:
      "the network's spec sets this number. Change it there, or remove replicas from this group in spec.fullNodes",
    fieldPath: ".spec.replicas",
  },
  {
    rule: "has(self.spec.fixedReplicas) || self.spec.replicas > 0",
    message:
      "a group that is scaled here keeps one full node, because clients may depend on it. For none, set replicas to 0 in the network's spec.fullNodes",
    fieldPath: ".spec.replicas",
  },
];

/**
 * Builds the CustomResourceDefinitions from the schemas in src/api, and adds what belongs to a whole object: names,
 * printer columns, subresources, and rules that span spec, status and metadata.
 */

import { stringify } from "yaml";
import { SERVING_GROUP_RULES } from "../src/api/access-spec.ts";
import {
  CHAOS_KIND,
  ChaosSpecSchema,
  ChaosStatusSchema,
  MAX_CHAOS_NAME,
} from "../src/api/chaos.ts";
import { SOURCE_NAME_DIFFERS } from "../src/api/external-spec.ts";
import { NO_FAUCET_ON_MAINNET } from "../src/api/faucet-spec.ts";
import { GROUP_KIND, GROUP_RULES, GroupSpecSchema, GroupStatusSchema } from "../src/api/group.ts";
import { GROUP_NAMES_DIFFER } from "../src/api/group-spec.ts";
import { UNOBSERVED } from "../src/api/kstatus.ts";
import {
  FENCES_LEAVE_A_QUORUM,
  NO_TTL_ON_MAINNET,
  ONE_IMAGE_AT_A_HEIGHT,
} from "../src/api/lifecycle-spec.ts";
import { MAX_NETWORK_NAME, NetworkSpecSchema } from "../src/api/network-spec.ts";
import { NetworkStatusSchema } from "../src/api/network-status.ts";
import { NodeSpecSchema, NodeStatusSchema } from "../src/api/node.ts";
import {
  NAMED_BY_ITS_KEY,
  RESERVATION_KIND,
  ReservationSpecSchema,
} from "../src/api/reservation.ts";
import type { Rule } from "../src/api/schema-parts.ts";
import { MAX_TASK_NAME, TASK_KIND, TaskSpecSchema, TaskStatusSchema } from "../src/api/task.ts";
import { HEIGHT_IS_AHEAD } from "../src/api/upgrade-spec.ts";
import { PRUNE_PROTECTION } from "../src/desired/keys/prune-protection.ts";
import { type Schema, structuralFaults, structuralSchemaOf } from "./structural-schema.ts";

interface Column {
  readonly name: string;
  readonly type: "string" | "integer" | "date";
  readonly jsonPath: string;
  readonly priority?: number;
}

interface Definition {
  readonly kind: string;
  readonly plural: string;
  readonly shortNames: readonly string[];
  readonly description: string;
  readonly spec: Schema;
  readonly status?: Schema;
  readonly scope?: "Cluster";
  /** Rules over the whole object. Each needs a fieldPath, or users see "<nil>" in front of the message. */
  readonly rules: readonly Required<Rule>[];
  readonly columns: readonly Column[];
  /** The scale subresource, for `kubectl scale`. */
  readonly scale?: {
    readonly specReplicasPath: string;
    readonly statusReplicasPath: string;
    readonly labelSelectorPath?: string;
  };
}

const GROUP = "timecoin.dev";
const VERSION = "v1alpha1";

const conditionPath = (type: string, field = "status") =>
  `.status.conditions[?(@.type=="${type}")].${field}`;

const age: Column = { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" };

/** A field that is mutable until the operator creates the genesis, which sets status.chain. */
const fixedWithGenesis = (field: string, why: string) => ({
  rule: `self.spec.${field} == oldSelf.spec.${field} || !has(oldSelf.status) || !has(oldSelf.status.chain)`,
  message: `spec.${field} is immutable once the network has its genesis: ${why}`,
  fieldPath: `.spec.${field}`,
});

const nameOfAtMost = (characters: number) => ({
  rule: `self.metadata.name.size() <= ${characters}`,
  message: `the name must have at most ${characters} characters`,
  fieldPath: ".metadata.name",
});

export const DEFINITIONS: readonly Definition[] = [
  {
    kind: "TimeCoinNetwork",
    plural: "timecoinnetworks",
    shortNames: ["tcn"],
    description: "A Byzantine-fault-tolerant chain: its validators, full nodes, keys and genesis.",
    spec: structuralSchemaOf(NetworkSpecSchema),
    status: { ...structuralSchemaOf(NetworkStatusSchema), default: UNOBSERVED },
    rules: [
      fixedWithGenesis("chain", "a different chain needs a new network"),
      NO_TTL_ON_MAINNET,
      NO_FAUCET_ON_MAINNET,
      SOURCE_NAME_DIFFERS,
      FENCES_LEAVE_A_QUORUM,
      ONE_IMAGE_AT_A_HEIGHT,
      GROUP_NAMES_DIFFER,
      HEIGHT_IS_AHEAD,
      fixedWithGenesis("template.storage.className", "a claim cannot change its class"),
      {
        rule: `self.metadata.name.size() <= ${MAX_NETWORK_NAME} && self.metadata.name.matches('^[a-z]([a-z0-9-]*[a-z0-9])?$')`,
        message: `the name must start with a letter and have at most ${MAX_NETWORK_NAME} lowercase letters, digits and dashes`,
        fieldPath: ".metadata.name",
      },
      {
        rule: "!has(self.spec.latency) || (has(self.spec.chain.genesis.create.faultInjection) && self.spec.chain.genesis.create.faultInjection)",
        message: "latency needs chain.genesis.create.faultInjection",
        fieldPath: ".spec.latency",
      },
      {
        rule: "self.spec.expose.rpc.servedBy != 'FullNodes' || self.spec.fullNodes.exists(group, !has(group.replicas) || group.replicas > 0)",
        message: "servedBy FullNodes needs a group in fullNodes that has replicas",
        fieldPath: ".spec.expose.rpc.servedBy",
      },
      ...SERVING_GROUP_RULES,
    ],
    columns: [
      { name: "Ready", type: "string", jsonPath: conditionPath("Ready") },
      { name: "Quorate", type: "string", jsonPath: conditionPath("Quorate") },
      { name: "Margin", type: "integer", jsonPath: ".status.quorum.knownMargin" },
      { name: "Validators", type: "string", jsonPath: ".status.validators.summary" },
      { name: "Restorable", type: "string", jsonPath: ".status.restorable" },
      { name: "Doing", type: "string", jsonPath: ".status.doing" },
      { name: "Height", type: "integer", jsonPath: ".status.chain.height" },
      { name: "Version", type: "string", jsonPath: ".status.version.current" },
      { name: "Seen", type: "date", jsonPath: ".status.observedAt" },
      age,
      { name: "Detail", type: "string", jsonPath: conditionPath("Progressing", "message") },
    ],
    scale: {
      specReplicasPath: ".spec.validators.replicas",
      statusReplicasPath: ".status.validators.active",
    },
  },
  {
    kind: "TimeCoinNode",
    plural: "timecoinnodes",
    shortNames: ["tcnode"],
    description: "One member of a TimeCoinNetwork. The operator writes it.",
    spec: structuralSchemaOf(NodeSpecSchema),
    status: structuralSchemaOf(NodeStatusSchema),
    rules: [],
    columns: [
      { name: "Role", type: "string", jsonPath: ".spec.role" },
      { name: "Ready", type: "string", jsonPath: conditionPath("Ready") },
      { name: "Signing", type: "string", jsonPath: conditionPath("Signing") },
      { name: "Node", type: "string", jsonPath: ".status.nodeID", priority: 1 },
      { name: "Disk", type: "string", jsonPath: ".status.disk.summary", priority: 1 },
      age,
      { name: "Detail", type: "string", jsonPath: conditionPath("Ready", "message") },
    ],
  },
  {
    kind: GROUP_KIND,
    plural: "timecoingroups",
    shortNames: ["tcg"],
    description:
      "A group of full nodes of a TimeCoinNetwork, as a target for scaling. The operator creates it.",
    spec: structuralSchemaOf(GroupSpecSchema),
    status: structuralSchemaOf(GroupStatusSchema),
    rules: GROUP_RULES,
    columns: [
      { name: "Desired", type: "integer", jsonPath: ".spec.replicas" },
      { name: "Ready", type: "integer", jsonPath: ".status.readyReplicas" },
      { name: "Fixed", type: "integer", jsonPath: ".spec.fixedReplicas" },
      age,
    ],
    scale: {
      specReplicasPath: ".spec.replicas",
      statusReplicasPath: ".status.replicas",
      labelSelectorPath: ".status.selector",
    },
  },
  {
    kind: CHAOS_KIND,
    plural: "timecoinchaos",
    shortNames: ["tcx"],
    description: "One run of an experiment on a TimeCoinNetwork: faults, a load, and a verdict.",
    spec: structuralSchemaOf(ChaosSpecSchema),
    status: { ...structuralSchemaOf(ChaosStatusSchema), default: UNOBSERVED },
    rules: [nameOfAtMost(MAX_CHAOS_NAME)],
    columns: [
      { name: "Network", type: "string", jsonPath: ".status.network" },
      { name: "State", type: "string", jsonPath: conditionPath("Complete", "reason") },
      { name: "Step", type: "string", jsonPath: ".status.step.name" },
      { name: "Verdict", type: "string", jsonPath: ".status.verdict" },
      { name: "Why", type: "string", jsonPath: conditionPath("Passed", "message"), priority: 1 },
      age,
    ],
  },
  {
    kind: TASK_KIND,
    plural: "timecointasks",
    shortNames: ["tct"],
    description: "A one-time operation on a TimeCoinNetwork, with safety checks.",
    spec: structuralSchemaOf(TaskSpecSchema),
    status: { ...structuralSchemaOf(TaskStatusSchema), default: UNOBSERVED },
    rules: [nameOfAtMost(MAX_TASK_NAME)],
    columns: [
      { name: "Network", type: "string", jsonPath: ".spec.networkRef.name" },
      { name: "Action", type: "string", jsonPath: ".spec.action" },
      { name: "Member", type: "string", jsonPath: ".spec.member" },
      { name: "State", type: "string", jsonPath: conditionPath("Complete", "reason") },
      { name: "Why", type: "string", jsonPath: conditionPath("Complete", "message"), priority: 1 },
      age,
    ],
  },
  {
    kind: RESERVATION_KIND,
    plural: "timecoinkeyreservations",
    shortNames: ["tckey"],
    description:
      "The one member in the cluster that may sign with a validator key on a chain. The operator writes it.",
    scope: "Cluster",
    spec: structuralSchemaOf(ReservationSpecSchema),
    rules: [NAMED_BY_ITS_KEY],
    columns: [
      { name: "Namespace", type: "string", jsonPath: ".spec.holder.namespace" },
      { name: "Network", type: "string", jsonPath: ".spec.holder.network" },
      { name: "Member", type: "string", jsonPath: ".spec.holder.member" },
      age,
    ],
  },
];

/** Throws RangeError if the schema is not structural. */
export function crdOf(definition: Definition): Schema {
  const { kind, plural, shortNames, description, spec, status, rules, columns, scale } = definition;
  const parts = { spec, ...(status === undefined ? {} : { status }) };
  const faults = Object.entries(parts).flatMap(([name, part]) => structuralFaults(part, name));
  const subresources = { status: {}, ...(scale === undefined ? {} : { scale }) };
  if (faults.length > 0) throw new RangeError(`${kind}: ${faults.join("; ")}`);
  const schema = {
    type: "object",
    description,
    properties: {
      apiVersion: { type: "string" },
      kind: { type: "string" },
      metadata: { type: "object", properties: { name: { type: "string" } } },
      ...parts,
    },
    required: ["spec"],
    ...(rules.length === 0 ? {} : { "x-kubernetes-validations": rules }),
  };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    // Deleting a CRD deletes all objects of its kind.
    metadata: { name: `${plural}.${GROUP}`, annotations: PRUNE_PROTECTION },
    spec: {
      group: GROUP,
      scope: definition.scope ?? "Namespaced",
      names: { kind, listKind: `${kind}List`, plural, singular: kind.toLowerCase(), shortNames },
      versions: [
        {
          name: VERSION,
          served: true,
          storage: true,
          ...(status === undefined ? {} : { subresources }),
          additionalPrinterColumns: columns,
          schema: { openAPIV3Schema: schema },
        },
      ],
    },
  };
}

export interface GeneratedFile {
  /** Relative to the repository's root. */
  readonly path: string;
  readonly text: string;
}

/** crds/*.yaml, one file for each CRD. */
export function generateCrds(): GeneratedFile[] {
  return DEFINITIONS.map((definition) => {
    const yaml = stringify(crdOf(definition), { lineWidth: 100, aliasDuplicateObjects: false });
    const head = "# Generated from operator/src/api; do not edit.\n";
    return { path: `crds/${definition.plural}.yaml`, text: `${head}${yaml}` };
  });
}

/** docs/reference/crd.md and conditions.md, from the same schemas and tables as the CRDs. */
import {
  CHAOS_CONDITIONS,
  type ConditionTable,
  NETWORK_CONDITIONS,
  NODE_CONDITIONS,
  TASK_CONDITIONS,
} from "../src/api/conditions.ts";
import { NEXT_STEPS } from "../src/api/next-steps.ts";
import { DEFINITIONS } from "./crd.ts";
import { isSchema, type Schema } from "./structural-schema.ts";

interface Field {
  readonly path: string;
  readonly schema: Schema;
}

export function crdReference(): string {
  const sections = DEFINITIONS.map(({ kind, shortNames, description, spec, status, rules }) => {
    const fields = [
      ...fieldsOf({ path: "spec", schema: spec }),
      ...fieldsOf({ path: "status", schema: status ?? {} }),
    ];
    return [
      `## ${kind} (${shortNames.join(", ")})`,
      description,
      "",
      ...rules.map(({ message }) => `Rule: ${message}.\n`),
      "| field | type | default | meaning | rule |",
      "|---|---|---|---|---|",
      ...rowsOf(fields),
      "",
    ].join("\n");
  });
  return [
    "# Custom resources, timecoin.dev/v1alpha1",
    "",
    "Generated from operator/src/api; do not edit. The API server rejects or prunes a field that is not listed, and rejects an object that breaks a rule. `affinity` and `conditions` are the standard Kubernetes types.",
    "",
    ...sections,
  ].join("\n");
}

/** Standard Kubernetes types. The page leaves their subfields to `kubectl explain`. */
const STANDARD_TYPES = /\.(affinity|conditions)$/;

/** The subfields of an object, or of the items of a list. */
function subfieldsOf({ properties, items }: Schema): Schema {
  if (isSchema(items)) return subfieldsOf(items);
  return isSchema(properties) ? properties : {};
}

/** Every field below `parent`, depth first. */
function fieldsOf(parent: Field): Field[] {
  if (STANDARD_TYPES.test(parent.path)) return [];
  return Object.entries(subfieldsOf(parent.schema)).flatMap(([name, schema]) => {
    const field = { path: `${prefixOf(parent)}${name}`, schema: schema as Schema };
    return [field, ...fieldsOf(field)];
  });
}

const prefixOf = ({ path, schema }: Field) => `${path}${isSchema(schema["items"]) ? "[]" : ""}.`;

/** One row per field. Subfields that several fields share are listed once, under the shortest path. */
function rowsOf(fields: readonly Field[]): string[] {
  const shapeOf = ({ schema }: Field) => JSON.stringify(subfieldsOf(schema));
  const shared = fields
    .filter((field) => fieldsOf(field).length > 1)
    .toSorted((a, b) => a.path.length - b.path.length);
  const skipped: string[] = [];
  return fields.flatMap((field) => {
    if (skipped.some((prefix) => field.path.startsWith(prefix))) return [];
    const first = shared.find((other) => shapeOf(other) === shapeOf(field)) ?? field;
    if (first === field) return [rowOf(field, "")];
    skipped.push(prefixOf(field));
    return [rowOf(field, `. Same fields as \`${first.path}\``)];
  });
}

function rowOf({ path, schema }: Field, note: string): string {
  const meaning = typeof schema["description"] === "string" ? cell(schema["description"]) : "";
  const rules = [schema, schema["items"]].filter(isSchema).flatMap(ruleMessagesOf).join("; ");
  return `| \`${path}\` | ${typeText(schema)} | ${defaultText(schema)} | ${meaning}${note} | ${rules} |`;
}

function typeText(schema: Schema): string {
  const { type, minimum, maximum, maxItems } = schema;
  const choices = schema["enum"];
  if (Array.isArray(choices)) return choices.join(", ");
  if (schema["x-kubernetes-int-or-string"] === true) return "quantity";
  if (schema["additionalProperties"] !== undefined) return "map of strings";
  if (type === "array") return `list, at most ${figure(maxItems)}`;
  const bounds =
    minimum === undefined && maximum === undefined ? "" : ` ${figure(minimum)}..${figure(maximum)}`;
  return `${typeof type === "string" ? type : ""}${bounds}`;
}

const figure = (value: unknown) => (typeof value === "number" ? value.toString() : "");

function defaultText(schema: Schema): string {
  const { default: value, properties } = schema;
  return value === undefined || isSchema(properties) ? "" : `\`${JSON.stringify(value)}\``;
}

function ruleMessagesOf(schema: Schema): string[] {
  const rules = schema["x-kubernetes-validations"];
  return Array.isArray(rules)
    ? rules.filter(isSchema).map((rule) => cell(String(rule["message"])))
    : [];
}

const cell = (text: string) => text.replaceAll("|", "\\|");

export function conditionsReference(): string {
  return [
    "# Conditions",
    "",
    "Generated from operator/src/api/conditions.ts; do not edit.",
    "",
    "An object always has all conditions of its kind. `Ready` gives the first reason why the network is not ready. A condition that does not apply has status Unknown and reason NotApplicable. Degradation is reported once it has lasted 30 to 60 seconds, so that a slow machine does not page anybody; recovery is reported immediately. With more than 31 validators, `Ready`, `Quorate` and `FaultTolerant` stay unchanged for at least a minute after one of them has degraded. `status.observedAt` is updated at least once a minute. An older value means that no operator is managing the network, and that the rest of the status is stale.",
    "",
    "A `kubectl get` column can only show a field, so it cannot flag READY as stale. The SEEN column of `kubectl get tcn` is the age of `status.observedAt`. Trust the other columns only while it is under 150 s. The same applies to `kubectl get tcnode` and `kubectl wait`. `kubectl timecoin status` warns of a stale status. A network whose class no operator has ever served has no conditions, so READY and SEEN are empty.",
    "",
    "The DOING column is `status.doing`, and DETAIL is the message of `Progressing`. DOING is the reason of `Progressing`, with `,Scaling` appended if validators join or leave during another change. If there is a problem, it replaces `Complete`: `DiskFull`, `MemberCrashing`, `NoPeers`, `MemberDown` (a pod is not running), `Slow` (blocks take more than twice the empty-block interval plus 3 s), or the reason of `Accepted`, `Ready` or `Reconciling`. `GenesisMismatch` and `StateLost` also replace `Creating`. A party that has left its consortium shows `Left`. DOING is for people; programs should wait for conditions.",
    "",
    "Networks, tasks and experiments follow kstatus, which `helm --wait` (Helm 4) and Flux use. An object is InProgress while `status.observedGeneration` (0 until an operator has seen it) is not its generation, or while `Reconciling` is True. It is Failed while `Stalled` is True. Otherwise it is Current, except that a network whose `Ready` is not True, also a suspended one, stays InProgress.",
    "",
    ...sectionsOf("TimeCoinNetwork", NETWORK_CONDITIONS),
    ...nextStepsSection(),
    ...sectionsOf("TimeCoinNode", NODE_CONDITIONS),
    ...sectionsOf("TimeCoinChaos", CHAOS_CONDITIONS),
    ...sectionsOf("TimeCoinTask", TASK_CONDITIONS),
  ].join("\n");
}

const nextStepsSection = (): string[] => [
  "## Next steps",
  "While a network is `Stalled`, `status.nextSteps` lists what you can do. Take the first step that is possible, because later steps may lose more. Then read the status again.",
  "",
  "| action | meaning |",
  "|---|---|",
  ...Object.entries(NEXT_STEPS).map(
    ([action, { meaning, guide }]) => `| [\`${action}\`](../${guide}) | ${meaning} |`,
  ),
  "",
];

const sectionsOf = (kind: string, table: ConditionTable): string[] =>
  Object.entries(table).flatMap(([type, { question, good, reasons }]) => [
    `## ${kind}: ${type}`,
    `${question} ${good} when healthy.`,
    "",
    "| reason | meaning |",
    "|---|---|",
    ...Object.entries(reasons).map(([reason, meaning]) => `| \`${reason}\` | ${meaning} |`),
    "",
  ]);

/** docs/reference/crd.md and conditions.md, from the same schemas and tables as the CRDs. */
import {
  CHAOS_CONDITIONS,
  type ConditionTable,
  NETWORK_CONDITIONS,
  NODE_CONDITIONS,
  TASK_CONDITIONS,
} from "../src/api/conditions.ts";
import { DEFINITIONS } from "./crd.ts";
import { isSchema, type Schema } from "./structural-schema.ts";

interface Row {
  readonly path: string;
  readonly type: string;
  readonly fallback: string;
  readonly meaning: string;
  /** The messages of the field's validation rules. */
  readonly ruleMessages: readonly string[];
}

export function crdReference(): string {
  const sections = DEFINITIONS.map(({ kind, shortNames, description, spec, status, rules }) => {
    const rows = [...rowsOf(spec, "spec"), ...rowsOf(status ?? {}, "status")];
    const lines = rows.map(
      ({ path, type, fallback, meaning, ruleMessages }) =>
        `| \`${path}\` | ${type} | ${fallback} | ${meaning} | ${ruleMessages.join("; ")} |`,
    );
    return [
      `## ${kind} (${shortNames.join(", ")})`,
      description,
      "",
      ...rules.map(({ message }) => `Rule: ${message}.\n`),
      "| field | type | default | meaning | rule |",
      "|---|---|---|---|---|",
      ...lines,
      "",
    ].join("\n");
  });
  return [
    "# Custom resources, timecoin.dev/v1alpha1",
    "",
    "Generated from operator/src/api; do not edit. The API server rejects or prunes a field that is not listed, and rejects an object that breaks a rule.",
    "",
    ...sections,
  ].join("\n");
}

/** Standard pod fields. The page leaves their subfields to `kubectl explain`. */
const KUBERNETES_OWN: ReadonlySet<string> = new Set(["affinity"]);

function rowsOf(schema: Schema, path: string): Row[] {
  const row = {
    path,
    type: typeText(schema),
    fallback: defaultText(schema),
    meaning: typeof schema["description"] === "string" ? cell(schema["description"]) : "",
    ruleMessages: [schema, schema["items"]].filter(isSchema).flatMap(ruleMessagesOf),
  };
  const own = path.includes(".") ? [row] : [];
  const { properties, items } = schema;
  if (KUBERNETES_OWN.has(path.slice(path.lastIndexOf(".") + 1))) return [row];
  if (isSchema(properties)) return [...own, ...childRows(properties, path)];
  if (!isSchema(items)) return own;
  const inner = items["properties"];
  return isSchema(inner) ? [...own, ...childRows(inner, `${path}[]`)] : own;
}

const childRows = (properties: Schema, path: string): Row[] =>
  Object.entries(properties).flatMap(([name, child]) =>
    isSchema(child) ? rowsOf(child, `${path}.${name}`) : [],
  );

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
    "The DOING column is `status.doing`, and DETAIL is the message of `Progressing`. DOING is the reason of `Progressing`, with `,Scaling` appended if validators join or leave during another change. If there is a problem, it replaces `Complete`: `MemberCrashing`, `NoPeers`, `MemberDown` (a pod is not running), `Slow` (blocks take more than twice the empty-block interval plus 3 s), or the reason of `Accepted`, `Ready` or `Reconciling`. DOING is for people; programs should wait for conditions.",
    "",
    "Networks, tasks and experiments follow kstatus, which `helm --wait` (Helm 4) and Flux use. An object is InProgress while `status.observedGeneration` (0 until an operator has seen it) is not its generation, or while `Reconciling` is True. It is Failed while `Stalled` is True. Otherwise it is Current, except that a network whose `Ready` is not True, also a suspended one, stays InProgress.",
    "",
    ...sectionsOf("TimeCoinNetwork", NETWORK_CONDITIONS),
    ...sectionsOf("TimeCoinNode", NODE_CONDITIONS),
    ...sectionsOf("TimeCoinChaos", CHAOS_CONDITIONS),
    ...sectionsOf("TimeCoinTask", TASK_CONDITIONS),
  ].join("\n");
}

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

// docs/reference/crd.md: every field of the custom resources, from the same schemas as the CRDs.

import { DEFINITIONS } from "../../operator/gen/crd.ts";
import { isSchema, type Schema } from "../../operator/gen/structural-schema.ts";
import { type Field, fieldEntries } from "./field-entries.ts";
import { code, type Entry, entryList, linkTo, pageHead, sentence } from "./markdown.ts";

const INTRO =
  "The API server rejects or prunes a field that is not listed, and rejects an object that breaks a rule. " +
  "`[]` in a path stands for each item of a list. " +
  "A value marked hex has 64 lowercase hex digits. To change a field marked immutable, delete the experiment or task and apply it again. " +
  "`affinity` and `conditions` are the standard Kubernetes types, and [Conditions](conditions.md) lists the reasons.";

/** The page leaves their subfields to `kubectl explain`. */
const STANDARD_TYPES = ["affinity", "conditions"];

/** A longer list begins with links to its top-level fields. */
const MAX_ENTRIES_WITHOUT_LINKS = 40;

/** The properties of an object, or of the items of a list. */
function propertiesOf({ properties, items }: Schema): Schema {
  if (isSchema(items)) return propertiesOf(items);
  return isSchema(properties) ? properties : {};
}

function typeOf(schema: Schema): string {
  const { type, minimum, maximum, maxItems } = schema;
  const choices = schema["enum"];
  if (Array.isArray(choices)) return choices.map((one) => code(String(one))).join(", ");
  if (schema["x-kubernetes-int-or-string"] === true) return "quantity";
  if (schema["additionalProperties"] !== undefined) return "map of strings";
  if (typeof maxItems === "number") return `list, at most ${maxItems}`;
  const name = typeof type === "string" ? type : "";
  if (typeof minimum !== "number")
    return typeof maximum === "number" ? `${name} ≤ ${maximum}` : name;
  return typeof maximum === "number" ? `${name} ${minimum}..${maximum}` : `${name} ≥ ${minimum}`;
}

const defaultOf = ({ default: value, properties }: Schema): string =>
  value === undefined || isSchema(properties) ? "" : `default ${code(JSON.stringify(value))}`;

function rulesOf(schema: Schema): string[] {
  const rules = schema["x-kubernetes-validations"];
  return Array.isArray(rules) ? rules.filter(isSchema).map((rule) => String(rule["message"])) : [];
}

/** A rule that many fields have becomes a note beside the name, which the page explains once. */
const COMMON_RULES: readonly (readonly [RegExp, string])[] = [
  [/^must be a duration such as 500ms, 1.5s, 1m30s or 1h$/, "[duration](config.md#durations)"],
  [/^must be 64 lowercase hex digits$/, "hex"],
  [/^only \w+ can be changed: delete the \w+ and apply it again$/, "immutable"],
];

const noteOf = (rule: string): string | undefined =>
  COMMON_RULES.find(([pattern]) => pattern.test(rule))?.[1];

function fieldOf(name: string, schema: Schema): Field {
  const { description, items } = schema;
  const rules = [schema, items].filter(isSchema).flatMap(rulesOf);
  const properties = STANDARD_TYPES.includes(name) ? {} : propertiesOf(schema);
  return {
    name,
    isList: isSchema(items),
    facts: [typeOf(schema), ...rules.flatMap((rule) => noteOf(rule) ?? []), defaultOf(schema)],
    lines: [
      typeof description === "string" ? sentence(description) : "",
      ...rules
        .filter((rule) => noteOf(rule) === undefined)
        .map((rule) => `*Rule:* ${sentence(rule)}`),
    ],
    subfields: Object.entries(properties).map(([key, child]) => fieldOf(key, child as Schema)),
  };
}

/** The `spec` or the `status` of a kind. */
function partOf(kind: string, part: string, all: readonly Entry[]): string[] {
  const entries = all.filter(({ name }) => name.split(".")[0] === part);
  if (entries.length === 0) return [];
  const links = entries
    .filter(({ name }) => name.split(".").length === 2)
    .map(({ name, anchor }) => linkTo({ name: name.slice(part.length + 1), anchor }));
  return [
    `### ${kind} ${part}\n`,
    ...(entries.length > MAX_ENTRIES_WITHOUT_LINKS ? [`${links.join(", ")}\n`] : []),
    entryList(entries),
  ];
}

export function crdReference(): string {
  const entries = fieldEntries(
    DEFINITIONS.map(({ kind, shortNames, spec, status }) => ({
      owner: `a ${kind}`,
      anchorPrefix: shortNames[0] ?? kind,
      fields: [
        fieldOf("spec", { description: "The desired state", ...spec }),
        ...(status ? [fieldOf("status", { description: "The observed state", ...status })] : []),
      ],
    })),
  );
  const sections = DEFINITIONS.flatMap(({ kind, shortNames, description, rules }, i) => {
    const ruleList = rules.map(({ message }) => `- ${sentence(message)}\n`).join("");
    return [
      `## ${kind} (${shortNames.join(", ")})\n\n${description}\n`,
      ...partOf(kind, "spec", entries[i] ?? []),
      ...(ruleList === "" ? [] : [`### ${kind} rules\n\n${ruleList}`]),
      ...partOf(kind, "status", entries[i] ?? []),
    ];
  });
  const title = "Custom resources, timecoin.dev/v1alpha1";
  return [pageHead(title, "operator/src/api", INTRO), ...sections].join("\n");
}

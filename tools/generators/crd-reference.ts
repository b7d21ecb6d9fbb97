// docs/reference/crd.md: every field of the custom resources, from the same schemas as the CRDs.

import { DEFINITIONS } from "../../operator/gen/crd.ts";
import { isSchema, type Schema } from "../../operator/gen/structural-schema.ts";
import { type Field, fieldEntries } from "./field-entries.ts";
import { anchorOf, code, type Entry, entryList, linkTo, pageHead, sentence } from "./markdown.ts";

const INTRO =
  "The API server rejects or prunes a field that is not listed, and rejects an object that breaks a rule. " +
  "`[]` in a path stands for each item of a list. " +
  "A name, key, label or path must be valid for what it names. A quantity has the Kubernetes form, such as `500m` or `10Gi`. " +
  "A value marked hex has 64 lowercase hex digits. To change a field marked immutable, delete the experiment or task and apply it again. " +
  "`affinity` and `conditions` are the standard Kubernetes types.";

/** The page leaves their subfields to `kubectl explain`. */
const STANDARD_TYPES = ["affinity", "conditions"];

/** A longer list begins with links to its top-level fields. */
const MAX_ENTRIES_WITHOUT_LINKS = 40;

/** The properties of an object, or of the items of a list. */
function propertiesOf({ properties, items }: Schema): Schema {
  if (isSchema(items)) return propertiesOf(items);
  return isSchema(properties) ? properties : {};
}

/** In a status, the lower bound of a count or a height is left out, since no user sets it. */
function typeOf(schema: Schema, isStatus: boolean): string {
  const { type, minimum, maximum, maxItems } = schema;
  const choices = schema["enum"];
  if (Array.isArray(choices)) return choices.map((one) => code(String(one))).join(", ");
  if (schema["x-kubernetes-int-or-string"] === true) return "quantity";
  if (schema["additionalProperties"] !== undefined) return "map of strings";
  if (typeof maxItems === "number") return `list, at most ${maxItems}`;
  const name = typeof type === "string" ? type : "";
  if (isStatus && minimum === 0 && maximum === undefined) return name;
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

/** A rule that many fields have becomes a note beside the name. An empty note leaves it to the introduction. */
const SHORT_RULES: readonly (readonly [RegExp, string])[] = [
  [/^must be a duration such as 500ms, 1.5s, 1m30s or 1h$/, "[duration](config.md#durations)"],
  [/^must be 64 lowercase hex digits$/, "hex"],
  [/^must be (\d+ lowercase hex digits)$/, "$1"],
  [/^must be between (\w+) and (\w+)$/, "$1 to $2"],
  [/^must be a quantity of (at least \w+), e\.g\. .*$/, "$1"],
  [/^must be a (quantity|key|label key|label value|path in Vault), e\.g\. .*$/, ""],
  [/^must be the name of an? ([A-Z]\w+|object|role|network)(, e\.g\. \S+)?$/, ""],
  [/^only \w+ can be changed: delete the \w+ and apply it again$/, "immutable"],
];

/** These rules are listed once under their names, and the fields link there. */
const SHARED_RULES: Readonly<Record<string, RegExp>> = {
  "TIME address": /^must be an address of 38 characters /,
  "whole TIME": /^must be a whole number of TIME above 0,/,
  "reserved labels": /^labels under .* are reserved /,
  "reserved annotations": /^annotations under .* are reserved /,
  "one selector": /^a peer is either an ipBlock/,
  "peer host": /^must be a lowercase DNS name or an IP address /,
  "immutable class": /^template\.storage\.className is immutable:/,
};

function noteOf(rule: string): string | undefined {
  const [pattern, note = ""] = SHORT_RULES.find(([one]) => one.test(rule)) ?? [];
  if (pattern !== undefined) return rule.replace(pattern, note);
  const [name] = Object.entries(SHARED_RULES).find(([, one]) => one.test(rule)) ?? [];
  return name === undefined ? undefined : `[${name}](#${anchorOf("rule", name)})`;
}

const ruleLine = (rule: string): string => `*Rule:* ${sentence(rule)}`;

const ownRulesOf = (schema: Schema): string[] =>
  [schema, schema["items"]].filter(isSchema).flatMap(rulesOf);

const allRulesOf = (schema: Schema): string[] => [
  ...ownRulesOf(schema),
  ...Object.values(propertiesOf(schema)).filter(isSchema).flatMap(allRulesOf),
];

function sharedRules(): string {
  const all = [...new Set(DEFINITIONS.flatMap(({ spec }) => allRulesOf(spec)))];
  const entries = Object.entries(SHARED_RULES).map(([name, pattern]) => ({
    anchor: anchorOf("rule", name),
    name,
    lines: all.filter((rule) => pattern.test(rule)).map(ruleLine),
  }));
  return `## Shared rules\n\nA field that has one of these rules links to it.\n\n${entryList(entries)}`;
}

/** The schema's description of `conditions` repeats the page on conditions. */
function meaningOf(name: string, { description }: Schema): string {
  if (name === "conditions") return "See [Conditions](conditions.md).";
  return typeof description === "string" ? sentence(description) : "";
}

function fieldOf(name: string, schema: Schema, isStatus: boolean): Field {
  const rules = ownRulesOf(schema);
  const notes = new Set(rules.flatMap((rule) => noteOf(rule) ?? []));
  const properties = STANDARD_TYPES.includes(name) ? {} : propertiesOf(schema);
  return {
    name,
    isList: isSchema(schema["items"]),
    facts: [typeOf(schema, isStatus), ...notes, defaultOf(schema)],
    lines: [
      meaningOf(name, schema),
      ...rules.filter((rule) => noteOf(rule) === undefined).map(ruleLine),
    ],
    subfields: Object.entries(properties).map(([key, child]) =>
      fieldOf(key, child as Schema, isStatus),
    ),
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
        fieldOf("spec", { description: "The desired state", ...spec }, false),
        ...(status
          ? [fieldOf("status", { description: "The observed state", ...status }, true)]
          : []),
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
  return [pageHead(title, "operator/src/api", INTRO), ...sections, sharedRules()].join("\n");
}

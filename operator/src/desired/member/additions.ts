/**
 * The checked settings and pod parts of one group. Whatever has a fault is returned empty, so no manifest ever has a
 * refused part, even one that is written while the spec is refused, as in a suspension.
 */
import { shortened } from "@timecoin/protocol/types/user-text";
import type { z } from "zod";
import type { Additions } from "../../api/additions-spec.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { readSettings, type Settings } from "../../api/node-settings.ts";
import { type PartPath, type PodParts, PodPartsSchema } from "../../api/pod-parts.ts";
import { proxySettings } from "../access/rpc-access.ts";
import { intentHash } from "../intent-hash.ts";
import type { Member } from "../names.ts";
import { type Breach, breachesOf } from "./pod-part-rules.ts";

export type GroupRef = Pick<Member, "role" | "group">;

/** spec.template, then the group's own if it has one. */
function templatesOf(spec: NetworkSpec, { role, group }: GroupRef) {
  const [list, groups] =
    role === "Validator"
      ? (["spec.validators.groups", spec.validators.groups ?? []] as const)
      : (["spec.fullNodes", spec.fullNodes] as const);
  const index = groups.findIndex(({ name }) => name === group);
  const own = groups[index]?.template;
  const templates: { readonly path: string; readonly fields: Additions }[] = [
    { path: "spec.template", fields: spec.template },
    ...(own === undefined ? [] : [{ path: `${list}[${index}].template`, fields: own }]),
  ];
  return templates;
}

export const settingsOf = (spec: NetworkSpec, group: GroupRef): Settings =>
  readSettings(
    templatesOf(spec, group).flatMap(({ path, fields: { settings: value } }) =>
      value === undefined ? [] : [{ path: `${path}.settings`, value }],
    ),
  );

/** Undefined if the group has no settings. Its trusted proxies count as one, because an older image refuses them too. */
export function settingsHashOf(spec: NetworkSpec, group: GroupRef): string | undefined {
  const values = { ...settingsOf(spec, group).values, ...proxySettings(spec, group) };
  return Object.keys(values).length === 0 ? undefined : intentHash(values).slice(0, 16);
}

export interface CheckedParts {
  readonly parts: PodParts;
  readonly fault?: string;
  /** The field of the spec that a part comes from, such as spec.template.sidecars[0].name. */
  readonly fieldOf: (at: PartPath) => string;
}

const SECTIONS = PodPartsSchema.keyof().options;
const MAX_FAULT_LENGTH = 600;

/** Each section that the group sets replaces that of spec.template. */
export function podPartsOf(spec: NetworkSpec, group: GroupRef): CheckedParts {
  const templates = templatesOf(spec, group);
  const sourceOf = (section: unknown) =>
    templates.findLast(({ fields }) => fields[section as keyof Additions] !== undefined);
  const fieldOf = (at: PartPath): string =>
    at.reduce<string>(
      (path, step) => (typeof step === "number" ? `${path}[${step}]` : `${path}.${String(step)}`),
      sourceOf(at[0])?.path ?? "spec.template",
    );
  const written = SECTIONS.map((section) => [section, sourceOf(section)?.fields[section]]);
  const { data, error } = PodPartsSchema.safeParse(Object.fromEntries(written));
  const [breach] =
    data === undefined ? (error?.issues ?? []).map(breachIn) : breachesOf(data, spec);
  if (breach === undefined) return { parts: data ?? {}, fieldOf };
  const fault = shortened(`${fieldOf(breach[0])}: ${breach[1]}`, MAX_FAULT_LENGTH);
  return { parts: {}, fault, fieldOf };
}

const breachIn = (issue: z.core.$ZodIssue): Breach =>
  issue.code === "unrecognized_keys"
    ? [[...issue.path, ...issue.keys.slice(0, 1)], "is unknown, or not allowed in a member's pod"]
    : [issue.path, issue.message.replace(/^Invalid input: /, "")];

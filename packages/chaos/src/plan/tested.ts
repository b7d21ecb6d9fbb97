// What a run tested: builds, settings and hardware. Pipelines publish reports, so nothing here is a secret, a path, a
// host name or an address. Reports of other releases are read with these schemas, so they only grow. Pure.

import * as z from "zod";

const Build = z.object({
  /** As the nodes report it. */
  version: z.string(),
  /** Ends in "-dirty" if the sources had uncommitted changes. */
  commit: z.string().optional(),
  /** Only in a cluster. */
  image: z.string().optional(),
  members: z.array(z.string()).readonly(),
});
export type Build = z.output<typeof Build>;

/** By dotted name, such as `chain.minBlockMs`. */
const Settings = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));
export type Settings = z.output<typeof Settings>;

const Machine = z.object({
  /** The CPU's model, or a worker's instance type; "" if it is unknown. */
  model: z.string(),
  cores: z.number(),
  memoryBytes: z.number(),
  /** Such as linux/amd64. */
  platform: z.string(),
});
export type Machine = z.output<typeof Machine>;

/** One entry for each worker that runs members. */
const Workers = z.array(Machine.extend({ members: z.array(z.string()).readonly() })).readonly();

/** What only the operator knows of a network. It has no workers if the operator may not read them. */
export const Setup = z.object({ settings: Settings, workers: Workers.optional() });
export type Setup = z.output<typeof Setup>;

export const Tested = z.object({
  place: z.enum(["Devnet", "Cluster"]),
  /** At the start of the run. */
  builds: z.array(Build).readonly(),
  /** Only if a member ended the run with another build. */
  buildsAtEnd: z.array(Build).readonly().optional(),
  settings: Settings,
  /** On a devnet, the runner's machine also runs the members. */
  hardware: z.object({ runner: Machine, workers: Workers.optional() }),
});
export type Tested = z.output<typeof Tested>;

/** The numbers, texts and flags in nested objects, by dotted name. Lists and bytes may be addresses or keys, and are left out. */
export function flatSettings(value: unknown, name = ""): Settings {
  if (typeof value === "bigint") return { [name]: value.toString() };
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean")
    return { [name]: value };
  const isNested =
    typeof value === "object" &&
    value !== null &&
    !Array.isArray(value) &&
    !ArrayBuffer.isView(value);
  if (!isNested) return {};
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, inner]) =>
      Object.entries(flatSettings(inner, name === "" ? key : `${name}.${key}`)),
    ),
  );
}

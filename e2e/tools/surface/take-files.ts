// What the checkout's files declare: CRDs, chart values, npm scripts, programs, and the schemas of the files
// that users write. Schemas are imported through the package exports.

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import { GenesisFileSchema } from "@timecoin/protocol/genesis";
import * as backup from "@timecoin/sdk/node/backup";
import { NodeConfigSchema } from "@timecoin/sdk/node/config";
import { NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import { EVENTS } from "@timecoin/sdk/node/subscription-schema";
import { parse } from "yaml";
import * as z from "zod";
import { manifestOf, ROOT, readText } from "./programs.ts";
import { type Direction, defaultEntries, type JsonSchema, schemaEntries } from "./shapes.ts";
import type { NamedEntry } from "./surface.ts";

interface Crd {
  readonly spec: {
    readonly group: string;
    readonly scope: string;
    readonly names: { readonly kind: string };
    readonly versions: readonly {
      readonly name: string;
      readonly served: boolean;
      readonly subresources?: Readonly<Record<string, unknown>>;
      readonly additionalPrinterColumns?: readonly {
        readonly name: string;
        readonly type: string;
        readonly jsonPath: string;
        readonly priority?: number;
      }[];
      readonly schema: { readonly openAPIV3Schema: JsonSchema };
    }[];
  };
}

function* crdEntries({ spec }: Crd): Generator<NamedEntry> {
  const kind = `crds ${spec.names.kind}`;
  yield [kind, { type: `${spec.scope} in ${spec.group}` }];
  for (const name of Object.values<unknown>(spec.names).flat())
    yield [`${kind} name ${String(name)}`, {}];
  for (const version of spec.versions.filter(({ served }) => served)) {
    const prefix = `${kind} ${version.name}`;
    for (const [name, settings] of Object.entries(version.subresources ?? {})) {
      yield [`${prefix} subresource ${name}`, {}];
      yield* defaultEntries(`${prefix} subresource ${name}`, settings);
    }
    for (const { name, type, jsonPath, priority = 0 } of version.additionalPrinterColumns ?? [])
      yield [`${prefix} column ${name}`, { type, default: { jsonPath, priority } }];
    for (const [name, schema] of Object.entries(version.schema.openAPIV3Schema.properties ?? {}))
      yield* schemaEntries(`${prefix} ${name}`, schema, name === "status" ? "output" : "input");
  }
}

function* chartEntries(chart: string): Generator<NamedEntry> {
  yield [`charts ${chart}`, {}];
  const schemaFile = `charts/${chart}/values.schema.json`;
  if (!existsSync(join(ROOT, schemaFile))) return;
  const { properties = {} } = JSON.parse(readText(schemaFile)) as JsonSchema;
  for (const [key, schema] of Object.entries(properties)) {
    // The spec of a network has the schema of its CRD.
    const own = key === "spec" ? { type: "object" } : schema;
    // Helm fills in from values.yaml what the schema requires.
    for (const [name, { type }] of schemaEntries(`charts ${chart} ${key}`, own, "input"))
      yield [name, { type }];
  }
  // A release changes the tag of the image, and no default with that.
  const values = readText(`charts/${chart}/values.yaml`).replaceAll(
    manifestOf(".").version,
    "VERSION",
  );
  yield* defaultEntries(`charts ${chart} values`, parse(values));
}

function* packageEntries(): Generator<NamedEntry> {
  const { scripts = {}, workspaces = [] } = manifestOf(".");
  for (const script of Object.keys(scripts)) yield [`packages npm run ${script}`, {}];
  for (const folder of workspaces) {
    const { name, bin = {} } = manifestOf(folder);
    for (const program of Object.keys(bin)) yield [`packages ${name} bin ${program}`, {}];
  }
}

function zodEntries(name: string, schema: z.ZodType, io: Direction): Generator<NamedEntry> {
  return schemaEntries(
    name,
    z.toJSONSchema(schema, { io, unrepresentable: "any" }) as JsonSchema,
    io,
  );
}

/** The --json output of `timed backup`. */
const BACKUP_RESULTS = {
  create: backup.BackupCreated,
  list: backup.BackupList,
  check: backup.BackupChecked,
  genesis: backup.BackupGenesis,
  restore: backup.BackupRestored,
  prune: backup.Pruned,
  failure: backup.BackupFailed,
};

export function* takeFiles(): Generator<NamedEntry> {
  for (const file of readdirSync(join(ROOT, "crds")).filter((name) => name.startsWith("timecoin")))
    yield* crdEntries(parse(readText(`crds/${file}`)) as Crd);
  for (const chart of readdirSync(join(ROOT, "charts"))) yield* chartEntries(chart);
  yield* packageEntries();
  yield* zodEntries("files scenario", ExperimentSpec, "input");
  yield* zodEntries("files genesis", GenesisFileSchema, "input");
  yield* zodEntries("config file", NodeConfigSchema, "input");
  yield* zodEntries("http status schema", NodeStatusSchema, "output");
  for (const [command, schema] of Object.entries(BACKUP_RESULTS))
    yield* zodEntries(`json timed backup ${command}`, schema, "output");
  for (const [topic, schema] of Object.entries(EVENTS))
    yield* zodEntries(`rpc subscription ${topic}`, schema, "output");
}

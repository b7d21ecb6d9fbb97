// The outputs that have a schema, which lists optional fields that no single run shows.

import * as backup from "@timecoin/sdk/node/backup";
import { EVENTS } from "@timecoin/sdk/node/subscription-schema";
import * as z from "zod";
import { type Entry, type JsonSchema, schemaEntries } from "./shapes.ts";

const zodEntries = (name: string, schema: z.ZodType): Generator<Entry> =>
  schemaEntries(name, z.toJSONSchema(schema, { unrepresentable: "any" }) as JsonSchema);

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

export function* takeSchemas(): Generator<Entry> {
  for (const [command, schema] of Object.entries(BACKUP_RESULTS))
    yield* zodEntries(`json timed backup ${command}`, schema);
  for (const [topic, schema] of Object.entries(EVENTS))
    yield* zodEntries(`http subscription ${topic}`, schema);
}

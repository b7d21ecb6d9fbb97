// What the programs return, as a flat list of named entries, and the comparison of two such lists. Pure.
// A name is a path: "json time-cli send.txid". Each value of an enum is an entry of its own.

export interface Entry {
  /** A JSON type, an HTTP status or an exit code. Absent if only null was observed. */
  readonly type?: string | undefined;
  /** The field may be absent. */
  readonly optional?: true | undefined;
}

export type NamedEntry = readonly [name: string, entry: Entry];
export type Surface = ReadonlyMap<string, Entry>;

function describeChanges(before: Entry, now: Entry | undefined): string[] {
  if (now === undefined) return ["was removed"];
  const changes: string[] = [];
  if (before.type !== undefined && now.type !== undefined && before.type !== now.type)
    changes.push(`changed from ${before.type} to ${now.type}`);
  if (now.optional === true && before.optional !== true) changes.push("may now be absent");
  return changes;
}

/** One line for each difference that can break a user. An addition makes none. */
export const breakingChanges = (snapshot: Surface, current: Surface): string[] =>
  [...snapshot].flatMap(([name, entry]) =>
    describeChanges(entry, current.get(name)).map((change) => `${name} ${change}`),
  );

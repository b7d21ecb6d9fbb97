// Shortens a list for one line of the verdict. Pure.

const MAX_LISTED = 3;

/** Semicolons separate the items, because an item may contain commas. */
export function firstFew(items: readonly string[]): string {
  const listed = items.slice(0, MAX_LISTED).join("; ");
  return items.length > MAX_LISTED ? `${listed} and ${items.length - MAX_LISTED} more` : listed;
}

/** Helpers for messages: counts with the matching singular or plural. */

/** "1 member", "2 members". A verb may follow the noun: `counted(n, "pod is", "pods are")`. */
export const counted = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`;

/** "1 of 4 members is", "2 of 4 members are", "0 of 1 member is". */
export function shareOf(
  part: number,
  whole: number,
  noun: string,
  [one, many]: readonly [string, string],
): string {
  return `${part} of ${counted(whole, noun)} ${part === 1 || whole === 1 ? one : many}`;
}

/** "val-1 has", "val-1, val-2 have". At most five are named. */
export function named(names: readonly string[], one: string, many: string): string {
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : "";
  return `${names.slice(0, MAX_NAMED).join(", ")}${more} ${names.length === 1 ? one : many}`;
}

const MAX_NAMED = 5;

/**
 * The message for an unknown member. `kubectl get` prefixes names with the network's, but a spec takes them without.
 */
export function noSuchMember(network: string, name: string, members: readonly string[]): string {
  const meant = members.find((each) =>
    [`${network}-${each}`, `${network}-${each}-0`].includes(name),
  );
  const hint = meant === undefined ? "" : `: name it ${meant}`;
  return `network ${network} has no member ${name}${hint}`;
}

// Round-robin over the entries of a map, which keeps them in the order of their insertion.

/** Moves the first entry to the end, and returns it. */
export function rotate<K, V>(map: Map<K, V>): readonly [K, V] | undefined {
  const first = map.entries().next().value;
  // A map of one entry would allocate a new table for every other turn.
  if (first === undefined || map.size === 1) return first;
  map.delete(first[0]);
  map.set(first[0], first[1]);
  return first;
}

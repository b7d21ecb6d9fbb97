// Maps a long list in slices and yields to the event loop between them, for responses that can have
// thousands of items.

/** A few milliseconds' worth of the most expensive items, which are whole transactions. */
const SLICE = 16;

export async function mapInSlices<T, R>(
  items: readonly T[],
  map: (item: T) => R,
): Promise<readonly R[]> {
  const mapped: R[] = [];
  for (const [index, item] of items.entries()) {
    if (index > 0 && index % SLICE === 0) await new Promise((resolve) => setImmediate(resolve));
    mapped.push(map(item));
  }
  return mapped;
}

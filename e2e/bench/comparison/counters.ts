// Reads counters from the text that nodes serve to Prometheus. Pure.

export const total = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0);

/** The sum of one counter over all series whose labels contain `labels`. */
export function counterOf(metrics: string, name: string, labels = ""): number {
  const series = metrics.matchAll(new RegExp(`^${name}\\{([^}]*)\\} (\\S+)$`, "gm"));
  const counted = [...series].filter(([, found]) => found?.includes(labels));
  return total(counted.map(([, , value]) => Number(value)));
}

/** The sums of one counter by the values of one label, over all series whose labels contain `labels`. */
export function countersBy(
  metrics: string,
  name: string,
  label: string,
  labels = "",
): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  const series = metrics.matchAll(new RegExp(`^${name}\\{([^}]*)\\} (\\S+)$`, "gm"));
  for (const [, found = "", value] of series) {
    const key = new RegExp(`${label}="([^"]*)"`).exec(found)?.[1];
    if (key === undefined || !found.includes(labels)) continue;
    sums.set(key, (sums.get(key) ?? 0) + Number(value));
  }
  return sums;
}

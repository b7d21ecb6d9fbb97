// Reads samples from the text that a program serves at /metrics. Pure. The text may come from an untrusted member, so
// the time is linear in its length, and a line that is no sample is skipped.

export type MetricLabels = Readonly<Record<string, string>>;

export interface MetricSample {
  /** Values are as they are written, with their escapes. */
  readonly labels: MetricLabels;
  readonly value: number;
}

const AFTER_NAME = /^(?:\{(.*)\})? ([^\s}]+)(?: -?\d+)?$/;
const LABEL = /,?(\w+)="((?:[^"\\]|\\.)*)"/gy;

/** The samples of one metric that have all the `wanted` labels, in the order of the text. */
export function metricSamples(
  text: string,
  name: string,
  wanted: MetricLabels = {},
): readonly MetricSample[] {
  const samples: MetricSample[] = [];
  for (const line of text.split("\n")) {
    if (!line.startsWith(name)) continue;
    const [, pairs = "", value] = AFTER_NAME.exec(line.slice(name.length)) ?? [];
    if (value === undefined) continue;
    const labels: MetricLabels = Object.fromEntries(
      [...pairs.matchAll(LABEL)].map(([, key = "", content = ""]) => [key, content]),
    );
    if (Object.entries(wanted).every(([key, content]) => labels[key] === content))
      samples.push({ labels, value: Number(value.replace(/Inf$/, "Infinity")) });
  }
  return samples;
}

/** The sum of those samples; 0 if there is none yet. */
export const metricSum = (text: string, name: string, wanted?: MetricLabels): number =>
  metricSamples(text, name, wanted).reduce((sum, { value }) => sum + value, 0);

/** Their sums by the values of one label. */
export function metricSumsBy(
  text: string,
  name: string,
  label: string,
  wanted?: MetricLabels,
): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  for (const { labels, value } of metricSamples(text, name, wanted)) {
    const key = labels[label];
    if (key !== undefined) sums.set(key, (sums.get(key) ?? 0) + value);
  }
  return sums;
}

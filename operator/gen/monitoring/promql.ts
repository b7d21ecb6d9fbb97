/** Small builders of the PromQL that alerts and dashboards share. */

import { NETWORK_LABELS } from "../../src/monitoring/metric-table.ts";

/** Label lists for `by` and `on`. */
export const NETWORK = NETWORK_LABELS.join(", ");
export const MEMBER = `${NETWORK}, timecoin_dev_member`;

/** Returns a function that selects a metric's series within `scope`, a list of label matchers. */
export const selectorIn =
  (scope: string) =>
  (metric: string, ...matchers: string[]): string =>
    `${metric}{${[scope, ...matchers].join(", ")}}`;

export const quantile = (q: number, by: string, buckets: string, window: string): string =>
  `histogram_quantile(${q}, sum by (${by === "" ? "le" : `${by}, le`}) (rate(${buckets}[${window}])))`;

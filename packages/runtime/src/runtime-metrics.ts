// A correction to the Node.js metrics of prom-client, for the node and the operator.

/** Gauges with the suffix of a counter. `promtool check metrics` accepts such a name only without a type. */
const MISNAMED = ["handles", "requests", "resources"].map((what) => `nodejs_active_${what}_total`);

/** Exports them as `untyped`, with the same names and values. */
export function untypeMisnamedGauges(registry: {
  getSingleMetric(name: string): object | undefined;
}): void {
  for (const name of MISNAMED)
    Object.assign(registry.getSingleMetric(name) ?? {}, { type: "untyped" });
}

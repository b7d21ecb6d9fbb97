/**
 * Generates every file derived from the operator's schemas: the CRDs, their copies in the CRD chart, the charts' values
 * schemas, the alerts and the dashboards. `npm run gen` includes this; it can also run alone.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { chartSchemas } from "./chart-values.ts";
import { type GeneratedFile, generateCrds } from "./crd.ts";
import { dashboardFiles } from "./monitoring/dashboard-files.ts";
import { ruleFiles } from "./monitoring/rule-files.ts";

const ROOT = join(import.meta.dirname, "../..");

/** Helm keeps the CRDs when the chart is uninstalled, because deleting a CRD deletes every network. */
const KEEP = "    helm.sh/resource-policy: keep\n";

function chartCopy({ path, text }: GeneratedFile): GeneratedFile {
  const kept = text.replace("\n  annotations:\n", `\n  annotations:\n${KEEP}`);
  // Rules and patterns contain braces that Helm would read as template actions.
  const escaped = kept.replaceAll("{{", '{{ "{{" }}');
  return { path: `charts/timecoin-crds/templates/${basename(path)}`, text: escaped };
}

export function operatorFiles(): GeneratedFile[] {
  const crds = generateCrds();
  const values = Object.entries(chartSchemas()).map(([chart, schema]) => ({
    path: `charts/${chart}/values.schema.json`,
    text: `${JSON.stringify(schema, null, 2)}\n`,
  }));
  return [...crds, ...crds.map(chartCopy), ...values, ...ruleFiles(), ...dashboardFiles()];
}

if (import.meta.main) {
  for (const { path, text } of operatorFiles()) {
    mkdirSync(dirname(join(ROOT, path)), { recursive: true });
    writeFileSync(join(ROOT, path), text);
    console.log(`wrote ${path}`);
  }
}

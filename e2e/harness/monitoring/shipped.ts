// Reads the monitoring files that users get: the alerts as the chart renders them, the dashboards and the runbooks.
import { globSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { parse } from "yaml";
import { OPERATOR_NAMESPACE } from "../../../tools/network/operator-release.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { run } from "../../../tools/programs/run-command.ts";

export interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly for: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

export interface RuleFile {
  readonly groups: readonly { readonly name: string; readonly rules: readonly Rule[] }[];
}

export const integrationPath = (name: string): string => fromRoot("integrations/prometheus", name);

export const rulesOf = ({ groups }: RuleFile): readonly Rule[] =>
  groups.flatMap(({ rules }) => rules);

export const plainRules = (): readonly Rule[] =>
  rulesOf(parse(readFileSync(integrationPath("rules.yaml"), "utf8")) as RuleFile);

/** The `spec` of the chart's PrometheusRule, which is also a rules file. */
export async function chartRules(helmPath: string, values: object): Promise<RuleFile> {
  const chart = ["template", "timecoin-operator", fromRoot("charts/timecoin-operator")];
  const kind = ["--api-versions", "monitoring.coreos.com/v1/PrometheusRule"];
  const only = ["-n", OPERATOR_NAMESPACE, "--show-only", "templates/alerts.yaml", "-f", "-"];
  const options = { input: JSON.stringify(values), timeoutMs: 60_000 };
  const { stdout } = await run(helmPath, [...chart, ...kind, ...only], options);
  return (parse(stdout) as { spec: RuleFile }).spec;
}

/** As `followGuide` names it. */
export const runbookPageOf = ({ annotations }: Rule): string =>
  `runbooks/${basename(annotations["runbook"] ?? "")}`;

interface DashboardJson {
  readonly uid: string;
  readonly panels: readonly {
    readonly title: string;
    readonly targets?: readonly { readonly expr: string; readonly instant?: boolean }[];
  }[];
  readonly annotations: { readonly list: readonly { name: string; expr: string }[] };
  readonly templating: { readonly list: readonly { name: string; query: string }[] };
}

export interface DashboardQuery {
  readonly name: string;
  readonly expr: string;
  readonly isInstant: boolean;
}

/** Every query of every panel, annotation and variable, with Grafana's variables replaced by `values`. */
export function dashboardQueries(values: Readonly<Record<string, string>>): DashboardQuery[] {
  return globSync(fromRoot("charts/timecoin-operator/dashboards/*.json")).flatMap((path) => {
    const { uid, panels, annotations, templating } = JSON.parse(
      readFileSync(path, "utf8"),
    ) as DashboardJson;
    const query = (title: string, text: string, isInstant = false): DashboardQuery => ({
      name: `${uid}: ${title}`,
      expr: text.replaceAll(/\$(\w+)/g, (variable, name: string) => values[name] ?? variable),
      isInstant,
    });
    return [
      ...panels.flatMap(({ title, targets = [] }) =>
        targets.map(({ expr, instant }) => query(title, expr, instant)),
      ),
      ...annotations.list.map(({ name, expr }) => query(name, expr)),
      ...templating.list.flatMap(({ name, query: text }) => {
        const [, series, label] = /^label_values\((.*), (\w+)\)$/.exec(text) ?? [];
        return series === undefined
          ? []
          : query(name, `count_values("value", ${series}) by (${label})`);
      }),
    ];
  });
}

/**
 * The three forms of the alerts: data with placeholders for the chart, a plain rules file with the defaults filled in,
 * and the reference page. The chart's templates/alerts.yaml fills the placeholders as `plainRule` does.
 */

import { stringify } from "yaml";
import { REHEARSAL_PATTERN } from "../../src/api/rehearsal-name.ts";
import { MUTABLE_ALERTS } from "../../src/monitoring/muting.ts";
import type { GeneratedFile } from "../crd.ts";
import {
  ALERT_LIST,
  type Alert,
  type AlertName,
  OPERATOR_SCOPE,
  runbookOf,
  SCOPE,
  select,
  THRESHOLD,
  WINDOW,
} from "./alerts.ts";
import { NETWORK } from "./promql.ts";

const GENERATED = "Generated from operator/gen/monitoring/alerts.ts by `npm run gen`.";
const SETTLE = "$(settle)";
/** How long alerts stay muted after a suspension or an experiment, while the members come back. */
const DEFAULT_SETTLE = "3m";

const isSilentWhileSuspended = ({ area, ignoresSuspension }: Alert): boolean =>
  area !== "safety" && ignoresSuspension !== true;

function expressionOf(name: AlertName, alert: Alert): string {
  const suspended = select("timecoin_operator_network_suspended");
  const muted = select("timecoin_operator_experiment_muted_alert", `alert="${name}"`);
  const mutes = [
    isSilentWhileSuspended(alert) ? `max_over_time(${suspended}[${SETTLE}])` : [],
    // The last sample counts, so an experiment that checks the alert ends the muting by an earlier one.
    MUTABLE_ALERTS.includes(name)
      ? `min by (${NETWORK}) (last_over_time(${muted}[${SETTLE}]))`
      : [],
  ].flat();
  if (mutes.length === 0) return alert.expr.join("\n");
  return [
    "(",
    ...alert.expr.map((line) => `  ${line}`),
    ")",
    ...mutes.map((mute) => `unless on (${NETWORK}) ${mute} == 1`),
  ].join("\n");
}

const ruleOf = (name: AlertName, alert: Alert) => ({
  alert: name,
  expr: expressionOf(name, alert),
  for: alert.for,
  labels: { severity: alert.severity, area: alert.area },
  annotations: {
    summary: alert.summary,
    description: alert.description,
    runbook: `docs/runbooks/${runbookOf(name)}`,
  },
});

function plainRule(name: AlertName, alert: Alert): object {
  const rule = ruleOf(name, alert);
  const expr = rule.expr
    .replaceAll(SCOPE, `timecoin_dev_network!="", timecoin_dev_network!~"${REHEARSAL_PATTERN}"`)
    .replaceAll(OPERATOR_SCOPE, "")
    .replaceAll(SETTLE, DEFAULT_SETTLE)
    .replaceAll(WINDOW, alert.window ?? "")
    .replaceAll(THRESHOLD, String(alert.threshold?.value));
  return { ...rule, expr };
}

const yamlOf = (head: string, content: object): string =>
  `${head.replaceAll(/^/gm, "# ")}\n${stringify(content, { lineWidth: 0, aliasDuplicateObjects: false })}`;

function reference(): string {
  const items = ALERT_LIST.map(([name, alert]) => {
    const { threshold } = alert;
    const silencers = [
      isSilentWhileSuspended(alert) ? "suspension" : [],
      MUTABLE_ALERTS.includes(name) ? "experiment" : [],
    ];
    const settings = Object.entries({
      for: alert.for,
      window: alert.window ?? "",
      threshold:
        threshold === undefined
          ? ""
          : `${threshold.value} (${threshold.meaning}${threshold.below === undefined ? "" : `; below ${threshold.below}`})`,
      "muted by": silencers.flat().join(", "),
    })
      .filter(([, value]) => value !== "")
      .map(([key, value]) => `*${key}:* ${value}`);
    const head = `**[${name}](${runbookOf(name)})** (${alert.severity}; ${alert.area})`;
    return `- ${head} <br>${alert.summary} <br>${settings.join("; ")}`;
  });
  return [
    `<!-- ${GENERATED} Do not edit. -->\n`,
    "# Alerts and runbooks\n",
    "Each alert links to its runbook, and has a severity and an area. If no alert fires, start from [a symptom](../incidents/troubleshooting.md). " +
      "[Monitoring](../guides/production/monitoring.md#alerts) says how to install and change the alerts.\n",
    "The runbooks' commands need [the plugin](../guides/kubernetes/plugin.md), and kubectl set to the alert's `namespace`. " +
      "Set `NETWORK` to its label `timecoin_dev_network`, and `MEMBER` to `timecoin_dev_member`.\n",
    "An alert fires once its condition has held for the time `for`. `window` is the period over which it measures.\n",
    ...items,
    "",
  ].join("\n");
}

export function ruleFiles(): GeneratedFile[] {
  const plain = ALERT_LIST.map(([name, alert]) => plainRule(name, alert));
  const templates = ALERT_LIST.map(([name, alert]) => ({
    rule: ruleOf(name, alert),
    window: alert.window,
    threshold: alert.threshold?.value,
  }));
  return [
    {
      path: "integrations/prometheus/rules.yaml",
      text: yamlOf(
        `${GENERATED}\nIf you run no operator, delete TimeCoinOperatorDown from your copy.`,
        {
          groups: [{ name: "timecoin", rules: plain }],
        },
      ),
    },
    {
      path: "charts/timecoin-operator/files/alerts.yaml",
      text: yamlOf(`${GENERATED} Do not edit.`, { settle: DEFAULT_SETTLE, alerts: templates }),
    },
    { path: "docs/runbooks/README.md", text: reference() },
  ];
}

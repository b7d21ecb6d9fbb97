/** Builds the dashboards' JSON with Grafana's foundation SDK. The chart ships the same files as ConfigMaps. */

import * as common from "@grafana/grafana-foundation-sdk/common";
import * as grafana from "@grafana/grafana-foundation-sdk/dashboard";
import { DataqueryBuilder, PromQueryFormat } from "@grafana/grafana-foundation-sdk/prometheus";
import * as stat from "@grafana/grafana-foundation-sdk/stat";
import * as timeline from "@grafana/grafana-foundation-sdk/statetimeline";
import * as table from "@grafana/grafana-foundation-sdk/table";
import * as graph from "@grafana/grafana-foundation-sdk/timeseries";
import type { GeneratedFile } from "../crd.ts";
import { DASHBOARDS, type Dashboard, type Panel } from "./dashboards.ts";

const DATASOURCE = { type: "prometheus", uid: "$datasource" };
const GRID_WIDTH = 24;
const TAG = "timecoin";

/** Grafana's first step has no lower bound. */
const colours = (base: string, ...steps: grafana.Threshold[]) =>
  new grafana.ThresholdsConfigBuilder()
    .mode(grafana.ThresholdsMode.Absolute)
    .steps([{ value: null, color: base }, ...steps]);

const statOf = ({ limit }: Panel) =>
  new stat.PanelBuilder()
    .height(4)
    .graphMode(common.BigValueGraphMode.None)
    .reduceOptions(new common.ReduceDataOptionsBuilder().calcs(["lastNotNull"]))
    .thresholds(
      limit === undefined ? colours("text") : colours("green", { value: limit, color: "red" }),
    );

const graphOf = () =>
  new graph.PanelBuilder()
    .height(8)
    .showPoints(common.VisibilityMode.Never)
    .tooltip(new common.VizTooltipOptionsBuilder().mode(common.TooltipDisplayMode.Multi))
    .legend(
      new common.VizLegendOptionsBuilder()
        .showLegend(true)
        .displayMode(common.LegendDisplayMode.List)
        .placement(common.LegendPlacement.Bottom),
    );

const timelineOf = ({ states = ["0", "1"] }: Panel) =>
  new timeline.PanelBuilder()
    .height(8)
    .mergeValues(true)
    .mappings([
      {
        type: grafana.MappingType.ValueToText,
        options: {
          0: { text: states[0], color: "orange" },
          1: { text: states[1], color: "green" },
        },
      },
    ]);

/** The query's name becomes the title of its value column, which is hidden if it has none. */
function tableOf({ queries }: Panel) {
  const [column = ""] = Object.keys(queries);
  const options = {
    excludeByName: { Time: true, Value: column === "" },
    renameByName: { Value: column, timecoin_dev_network: "network" },
  };
  return new table.PanelBuilder().height(8).withTransformation({ id: "organize", options });
}

function queryOf({ kind }: Panel, [legend, expr]: [string, string], index: number) {
  const query = new DataqueryBuilder().refId(String.fromCodePoint(65 + index)).expr(expr);
  if (kind === "table") return query.instant().format(PromQueryFormat.Table);
  return (kind === "stat" ? query.instant() : query.range()).legendFormat(legend);
}

const BUILDERS = { stat: statOf, graph: graphOf, timeline: timelineOf, table: tableOf };

function panelOf(panel: Panel, id: number, width: number) {
  const built = BUILDERS[panel.kind](panel)
    .id(id)
    .title(panel.title)
    .datasource(DATASOURCE)
    .span(width)
    .targets(Object.entries(panel.queries).map((query, index) => queryOf(panel, query, index)));
  if (panel.unit !== undefined) built.unit(panel.unit);
  if (panel.description !== undefined) built.description(panel.description);
  if (panel.empty !== undefined) built.noValue(panel.empty);
  return built;
}

/** Five panels share one line; more continue on the next, four to a line. */
function widthOf(index: number, count: number): number {
  const inLine = count > 5 ? 4 : count;
  const edge = (position: number) => Math.round((GRID_WIDTH * position) / inLine);
  return edge(index + 1) - edge(index);
}

function variableOf(name: string, query: string, isFleet: boolean) {
  const variable = new grafana.QueryVariableBuilder(name)
    .datasource(DATASOURCE)
    .query(query)
    .refresh(grafana.VariableRefresh.OnTimeRangeChanged)
    .sort(grafana.VariableSort.NaturalAsc);
  return isFleet ? variable.multi(true).includeAll(true).allValue(".+") : variable;
}

function build({ uid, title, variables, annotations, rows }: Dashboard): grafana.Dashboard {
  const links = new grafana.DashboardLinkBuilder("TimeCoin")
    .type(grafana.DashboardLinkType.Dashboards)
    .tags([TAG])
    .includeVars(true)
    .keepTime(true);
  const dashboard = new grafana.DashboardBuilder(title)
    .uid(uid)
    .tags([TAG])
    .refresh("30s")
    .time({ from: "now-1h", to: "now" })
    .tooltip(grafana.DashboardCursorSync.Crosshair)
    .link(links)
    .withVariable(new grafana.DatasourceVariableBuilder("datasource").type("prometheus"));
  for (const [name, query] of Object.entries(variables))
    dashboard.withVariable(variableOf(name, query, !("network" in variables)));
  for (const [name, expr] of Object.entries(annotations)) {
    const annotation = new grafana.AnnotationQueryBuilder().name(name).datasource(DATASOURCE);
    const tags = "timecoin_dev_network,timecoin_dev_member,cause,kind,experiment";
    dashboard.annotation(annotation.expr(expr).titleFormat(name).tagKeys(tags).iconColor("orange"));
  }
  let id = 0;
  for (const [heading, panels] of Object.entries(rows)) {
    dashboard.withRow(new grafana.RowBuilder(heading).id(++id));
    for (const [index, panel] of panels.entries())
      dashboard.withPanel(panelOf(panel, ++id, widthOf(index, panels.length)));
  }
  return dashboard.build();
}

export const dashboardFiles = (): GeneratedFile[] =>
  DASHBOARDS.map((dashboard) => ({
    path: `charts/timecoin-operator/dashboards/${dashboard.uid}.json`,
    text: `${JSON.stringify(build(dashboard), null, 2)}\n`,
  }));

// The verdict and its report files, for both a directory and a ConfigMap. Pure.

import type { ExperimentSpec } from "../plan/experiment.ts";
import { type ApplicationFacts, withApplication } from "./application.ts";
import { chartOf } from "./drawing/chart.ts";
import { judge } from "./judge.ts";
import { junitOf } from "./junit.ts";
import type { Observations } from "./observations.ts";
import { pageOf } from "./page/page.ts";
import { type Report, type RunName, reportOf } from "./report.ts";

export const REPORT_FILES = ["junit.xml", "report.json", "chart.svg", "report.html"] as const;

export interface ReportFiles {
  readonly report: Report;
  readonly files: Readonly<Record<(typeof REPORT_FILES)[number], string>>;
}

/** Every file is a function of report.json, so a reader of that file can make the others again. */
export const filesOf = (report: Report): ReportFiles["files"] => ({
  "junit.xml": junitOf(report),
  "report.json": `${JSON.stringify(report, null, 2)}\n`,
  "chart.svg": chartOf(report),
  "report.html": pageOf(report),
});

export function reportFilesOf(
  run: RunName,
  spec: ExperimentSpec,
  seen: Observations,
  application?: ApplicationFacts,
): ReportFiles {
  const ofNetwork = reportOf(run, spec, seen, judge(spec, seen));
  const report = application === undefined ? ofNetwork : withApplication(ofNetwork, application);
  return { report, files: filesOf(report) };
}

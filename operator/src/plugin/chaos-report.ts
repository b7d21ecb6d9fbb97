/** The result of `chaos run`: the same report files, output and exit codes as `time-cli chaos run`. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import { REPORT_FILES, reportDirectory } from "@timecoin/chaos/experiment-file";
import {
  type ApplicationFacts,
  applicationLines,
  withApplication,
} from "@timecoin/chaos/verdict/application";
import type { Report } from "@timecoin/chaos/verdict/report";
import { filesOf, type ReportFiles } from "@timecoin/chaos/verdict/report-files";
import { checkLines, Summary, summaryLines } from "@timecoin/chaos/verdict/summary";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { EXIT_CODES, exitCodeOf, VERDICT_CODES } from "@timecoin/runtime/daemon/cli-exit-codes";
import { parseJson } from "@timecoin/sdk/client/http";
import type { TimeCoinChaos } from "../api/chaos.ts";
import type { KubeObject } from "../kube/types.ts";
import { PluginError } from "./errors.ts";
import type { Kubectl } from "./kubectl.ts";
import { conditionIn } from "./view.ts";

function onDisk(work: () => void): void {
  try {
    work();
  } catch (cause) {
    throw new CodedError("CLI_FILE", reasonOf(cause), { cause });
  }
}

/** A file that was too large for the ConfigMap is replaced by a note. */
const FILES = REPORT_FILES.flatMap((file) => [file, `${file}.omitted`]);

/** Removes an earlier run's report, which would be mistaken for this run's if it produces none. */
export function clearReport(directory: string): void {
  for (const file of FILES) onDisk(() => rmSync(join(directory, file), { force: true }));
}

/** Returns the report's directory, or null if the run has no report. */
export async function saveReport(
  kubectl: Kubectl,
  { name, namespace, uid, status }: TimeCoinChaos,
  out = reportDirectory(name, new Date().toISOString()),
): Promise<string | null> {
  if (status.reportRef === undefined) return null;
  const args = ["get", "configmaps", status.reportRef.configMap, `--namespace=${namespace}`];
  const report = JSON.parse(await kubectl.run([...args, "--output=json"])) as KubeObject;
  if (report.metadata.ownerReferences?.[0]?.uid !== uid)
    throw new PluginError("PLUGIN_NO_VERDICT", `the report of ${name} belongs to another run`);
  const stored: Record<string, string> = Object.assign({}, report.data, report["binaryData"]);
  onDisk(() => mkdirSync(out, { recursive: true }));
  for (const file of FILES) {
    const packed = stored[`${file}.gz`];
    const content = packed === undefined ? stored[file] : gunzipSync(Buffer.from(packed, "base64"));
    if (content !== undefined) onDisk(() => writeFileSync(join(out, file), content));
  }
  return resolve(out);
}

/** Undefined if the run has no such file, because it was too large. */
function savedFile(directory: string | null, name: string): string | undefined {
  return directory !== null && existsSync(join(directory, name))
    ? join(directory, name)
    : undefined;
}

/** What only the plugin knows about a run. */
export interface Additions {
  readonly application: ApplicationFacts | undefined;
  /** Replaces the runner's command for repeating the run. */
  readonly replay: string | undefined;
  /** Added to the settings that the report names. */
  readonly settings?: Readonly<Record<string, string>>;
}

/**
 * Makes the report's files again with the additions, and returns false if it cannot: report.json was too large for the
 * ConfigMap, or is from a runner of another version.
 */
function amendReport(directory: string, { application, replay, settings }: Additions): boolean {
  let files: ReportFiles["files"];
  try {
    const stored = JSON.parse(readFileSync(join(directory, "report.json"), "utf8")) as Report;
    const { tested } = stored;
    const report = {
      ...stored,
      ...(tested && { tested: { ...tested, settings: { ...settings, ...tested.settings } } }),
      replay: replay ?? stored.replay,
    };
    files = filesOf(application === undefined ? report : withApplication(report, application));
  } catch {
    return false;
  }
  clearReport(directory);
  for (const file of REPORT_FILES) onDisk(() => writeFileSync(join(directory, file), files[file]));
  return true;
}

function verdictOf({ status }: TimeCoinChaos, application: ApplicationFacts | undefined) {
  const { verdict: outcome = "Inconclusive", checks = [], injection = [] } = status;
  const reasons = outcome === "Passed" ? [] : [conditionIn(status, "Passed")?.message ?? ""];
  if (application === undefined) return { outcome, reasons, checks };
  const steps = [{ injections: injection.map(({ cleared }) => ({ isCleared: cleared })) }];
  const { steps: _, ...verdict } = withApplication(
    { outcome, reasons, checks, steps },
    application,
  );
  return verdict;
}

export function showVerdict(chaos: TimeCoinChaos, saved: string | null, additions: Additions) {
  const { name, spec } = chaos;
  const { application, replay } = additions;
  const isAmended = saved !== null && (application ?? replay) && amendReport(saved, additions);
  // A report without the application's check could say Passed of a run that failed.
  const isMisleading = saved !== null && application !== undefined && isAmended !== true;
  if (isMisleading) clearReport(saved);
  const directory = isMisleading ? null : saved;
  const verdict = verdictOf(chaos, application);
  const { outcome, reasons, checks } = verdict;
  const [json, page] = [savedFile(directory, "report.json"), savedFile(directory, "report.html")];
  const summary = Summary.safeParse(json && parseJson(readFileSync(json, "utf8"))).data;
  const none = isMisleading
    ? "none, because the runner's report is too large or of another version, and cannot take the application's check"
    : "none";
  return {
    exitCode: VERDICT_CODES[outcome],
    value: { name, seed: spec?.seed, ...verdict, directory },
    lines: [
      `${name}: ${outcome}`,
      ...reasons.map((reason) => `  ${reason}`),
      ...(checks.length === 0 ? [] : ["", ...checkLines(checks)]),
      ...(summary === undefined ? [] : summaryLines(summary)),
      ...applicationLines(application),
      `report: ${directory ?? none}`,
      ...(page === undefined ? [] : [`open:   ${page}`]),
    ],
  };
}

/** Never 1, which means that the network failed the experiment. */
export function exitCodeWithoutVerdict(error: unknown): number {
  if (error instanceof CodedError) return exitCodeOf(error.code);
  const code = error instanceof PluginError ? error.code : undefined;
  if (code === "PLUGIN_KUBECTL") return EXIT_CODES.unreachable.number;
  return code === "PLUGIN_EXISTS" ? EXIT_CODES.refused.number : VERDICT_CODES.Inconclusive;
}

/** The result of `chaos run`: the same report files, output and exit codes as `time-cli chaos run`. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import { REPORT_FILES, reportDirectory } from "@timecoin/chaos/experiment-file";
import { checkLines, Summary, summaryLines } from "@timecoin/chaos/verdict/summary";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { parseJson } from "@timecoin/sdk/http";
import { EXIT_CODES, exitCodeOf, VERDICT_CODES } from "@timecoin/sdk/node/cli-exit-codes";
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

/** Undefined if the run has no such file: it was too large, or the runner is older. */
function savedFile(directory: string | null, name: string): string | undefined {
  return directory !== null && existsSync(join(directory, name))
    ? join(directory, name)
    : undefined;
}

export function showVerdict({ name, spec, status }: TimeCoinChaos, directory: string | null) {
  const { verdict: outcome = "Inconclusive", checks = [] } = status;
  const reasons = outcome === "Passed" ? [] : [conditionIn(status, "Passed")?.message];
  const [json, page] = [savedFile(directory, "report.json"), savedFile(directory, "report.html")];
  const summary = Summary.safeParse(json && parseJson(readFileSync(json, "utf8"))).data;
  return {
    exitCode: VERDICT_CODES[outcome],
    value: { name, seed: spec?.seed, outcome, reasons, checks, directory },
    lines: [
      `${name}: ${outcome}`,
      ...reasons.map((reason) => `  ${reason}`),
      ...(checks.length === 0 ? [] : ["", ...checkLines(checks)]),
      ...(summary === undefined ? [] : summaryLines(summary)),
      `report: ${directory ?? "none"}`,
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

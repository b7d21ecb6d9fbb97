// Runs a real Prometheus on loopback, with its data in a temporary folder.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, openSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { logPath } from "../../../tools/cluster/cache.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { endWithThisProcess } from "../child-processes.ts";
import { freePort } from "../processes/free-port.ts";
import { monitoringProgram } from "./programs.ts";

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

type Point = readonly [seconds: number, value: string];

interface QueryResponse {
  readonly error?: string;
  readonly data?: {
    readonly result: readonly { metric: Record<string, string>; value?: Point; values?: Point[] }[];
  };
}

/** A moment, or a range with a sample every `stepMs`. */
export type QueryTime =
  number | { readonly fromMs: number; readonly toMs: number; readonly stepMs: number };

/** All samples of a query's result, now or at the given time. Throws if Prometheus refuses it. */
export async function queryPrometheus(
  url: string,
  query: string,
  time: QueryTime = Date.now(),
): Promise<Sample[]> {
  const [path, times] =
    typeof time === "number"
      ? ["query", { time }]
      : ["query_range", { start: time.fromMs, end: time.toMs, step: time.stepMs }];
  const seconds = Object.entries(times).map(([name, ms]): [string, string] => [
    name,
    `${ms / 1_000}`,
  ]);
  const response = await fetch(`${url}/api/v1/${path}`, {
    method: "POST",
    body: new URLSearchParams([["query", query], ...seconds]),
    signal: AbortSignal.timeout(30_000),
  });
  const { error, data } = (await response.json()) as QueryResponse;
  if (data === undefined) throw new Error(`Prometheus refused ${query}: ${error}`);
  return data.result.flatMap(({ metric: labels, value, values = value ? [value] : [] }) =>
    values.map(([, text]) => ({ labels, value: Number(text.replace("Inf", "Infinity")) })),
  );
}

export interface Prometheus extends AsyncDisposable {
  readonly url: string;
}

/** `config` is the content of prometheus.yml. `files` are written beside it, for it to name. */
export async function startPrometheus(
  config: object,
  files: Readonly<Record<string, string>> = {},
): Promise<Prometheus> {
  const program = await monitoringProgram("prometheus");
  const cwd = mkdtempSync(join(tmpdir(), "timecoin-prometheus-"));
  for (const [name, text] of Object.entries({ ...files, "prometheus.yml": stringify(config) }))
    writeFileSync(join(cwd, name), text);
  const address = `127.0.0.1:${await freePort()}`;
  const flags = ["--config.file=prometheus.yml", "--storage.tsdb.path=data"];
  const child = spawn(program, [...flags, `--web.listen-address=${address}`], {
    cwd,
    stdio: ["ignore", "ignore", openSync(logPath("prometheus"), "a")],
  });
  endWithThisProcess(child);
  const closed = once(child, "close");
  const prometheus = {
    url: `http://${address}`,
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await closed;
      rmSync(cwd, { recursive: true, force: true });
    },
  };
  try {
    await waitFor(`Prometheus (log: ${logPath("prometheus")})`, 60_000, async () => {
      const { ok, status } = await fetch(`${prometheus.url}/-/ready`);
      return ok ? { done: true } : { waiting: `status ${status}` };
    });
  } catch (error) {
    await prometheus[Symbol.asyncDispose]();
    throw error;
  }
  return prometheus;
}

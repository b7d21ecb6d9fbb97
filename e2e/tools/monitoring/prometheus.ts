// Runs a real Prometheus on loopback, with its data in a temporary folder.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, openSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { endWithThisProcess } from "../child-processes.ts";
import { logPath } from "../cluster/cache.ts";
import { freePort } from "../processes/free-port.ts";
import { waitFor } from "../wait-for.ts";
import { monitoringProgram } from "./programs.ts";

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

interface QueryResponse {
  readonly error?: string;
  readonly data?: {
    readonly result: readonly { metric: Record<string, string>; value: [number, string] }[];
  };
}

/** The result of an instant query, now or at the given time. Throws if Prometheus refuses it. */
export async function queryPrometheus(
  url: string,
  query: string,
  atMs?: number,
): Promise<Sample[]> {
  const time = atMs === undefined ? {} : { time: `${atMs / 1000}` };
  const response = await fetch(`${url}/api/v1/query`, {
    method: "POST",
    body: new URLSearchParams({ query, ...time }),
    signal: AbortSignal.timeout(30_000),
  });
  const { error, data } = (await response.json()) as QueryResponse;
  if (data === undefined) throw new Error(`Prometheus refused ${query}: ${error}`);
  return data.result.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }));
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

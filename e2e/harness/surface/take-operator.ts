// What the operator and the plugin show, on the fake API server: routes, and the plugin's
// --json output and exit codes.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { KINDS } from "@timecoin/operator/kube/kinds";
import { runPlugin } from "@timecoin/operator/plugin/program";
import { OperatorBench } from "@timecoin/operator/test/operator-bench";
import { LevelControl } from "@timecoin/runtime/level-control";
import { closeLevelPort, openLevelPort } from "@timecoin/runtime/level-port";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { freePort } from "../processes/free-port.ts";
import { LONGEST_RUN_MS, start } from "./programs.ts";
import { type Entry, valueEntries } from "./shapes.ts";

/** The operator as a process. It has no network, so it calls nothing but the fake API server. */
export async function takeOperator(folder: string): Promise<Entry[]> {
  const bench = await OperatorBench.start();
  const cluster = { server: bench.fake.endpoint.server.origin, "insecure-skip-tls-verify": true };
  const kubeconfig = {
    clusters: [{ name: "fake", cluster }],
    users: [{ name: "fake", user: { token: "fake" } }],
    contexts: [{ name: "fake", context: { cluster: "fake", user: "fake" } }],
    "current-context": "fake",
  };
  writeFileSync(join(folder, "kubeconfig"), JSON.stringify(kubeconfig));
  const port = String(await freePort());
  const get = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${port}${path}`);
  const operator = start(folder, [
    "timecoin-operator",
    "--kubeconfig=kubeconfig",
    // The API server runs in this busy process. An operator that lost its Lease would restart, and SIGTERM would kill it.
    "--leader-elect=off",
    "--http-port",
    port,
  ]);
  const entries: Entry[] = [];
  try {
    await waitFor("a ready operator", LONGEST_RUN_MS, async () => {
      const response = await get("/readyz");
      return response.ok ? { done: true } : { waiting: await response.text() };
    });
    for (const path of ["/healthz", "/readyz", "/metrics"])
      entries.push([`http operator GET ${path} status`, String((await get(path)).status)]);
  } finally {
    operator.kill("SIGTERM");
    const { exitCode, signal } = await operator;
    entries.push(["exits timecoin-operator SIGTERM", String(exitCode ?? signal)]);
    await bench.close();
  }
  return entries;
}

/** kubectl that reads from the fake API server and changes nothing. Each pod's port leads to `url`. */
function kubectlOn(bench: OperatorBench, url: string) {
  return {
    run([verb, plurals = "", name]: readonly string[]): Promise<string> {
      const items = Object.values(KINDS)
        .filter(({ plural }) => plurals.split(",").includes(plural))
        .flatMap((kind) => bench.fake.table.all(kind));
      const named = items.find(({ metadata }) => metadata.name === name);
      return Promise.resolve(verb === "logs" ? "" : JSON.stringify(named ?? { items }));
    },
    show: (): Promise<void> => Promise.resolve(),
    forward: <T>(_pod: string, _port: number, work: (url: string) => Promise<T>): Promise<T> =>
      work(new URL(url).origin),
    proxy: <T>(work: (socketPath: undefined) => Promise<T>): Promise<T> => work(undefined),
  };
}

/** One member with a real log level port. */
async function takeLogLevel(bench: OperatorBench): Promise<Entry[]> {
  const log = { setLevel: (): void => undefined, warn: (): void => undefined };
  const port = await freePort();
  const levels = new LevelControl({ configured: "info", log });
  const server = await openLevelPort({ levels, log, port });
  const containerStatuses = [{ name: "timed", state: { running: {} } }];
  bench.change("Pod", "demo-val-0-0", (pod) => ({
    ...pod,
    status: { ...pod.status, containerStatuses },
  }));
  try {
    const args = ["log-level", "demo", "debug", "--member=val-0", "--for=1m"];
    return await commandEntries(kubectlOn(bench, `http://127.0.0.1:${port}`), "log-level", args);
  } finally {
    closeLevelPort(server);
  }
}

async function commandEntries(
  kubectl: ReturnType<typeof kubectlOn>,
  name: string,
  args: readonly string[],
): Promise<Entry[]> {
  let text = "";
  const out = (more: string): void => void (text += more);
  const exitCode = await runPlugin({ connect: () => kubectl, out, err: out }, ["--json", ...args]);
  const isJson = text.startsWith("{") || text.startsWith("[");
  return [
    [`exits kubectl-timecoin ${name}`, String(exitCode)],
    ...(isJson ? valueEntries(`json kubectl-timecoin ${name}`, JSON.parse(text)) : []),
  ];
}

/** `folder` has the key files of small-chain.ts. */
export async function takePlugin(folder: string, opsUrl: string): Promise<Entry[]> {
  const bench = await OperatorBench.start();
  const entries: Entry[] = [];
  const take = async (name: string, ...args: readonly string[]): Promise<void> => {
    entries.push(...(await commandEntries(kubectlOn(bench, opsUrl), name, args)));
  };
  try {
    bench.applyNetwork();
    await bench.converge();
    for (const name of ["status", "hold", "resume", "restart", "keys", "top"])
      await take(name, name, "demo");
    entries.push(...(await takeLogLevel(bench)));
    await take("fence", "fence", "demo", "val-0");
    await take("keys --export", "keys", "demo", "val-0", "--export", join(folder, "exported.json"));
    await take("diagnose", "diagnose", "demo", "--out", join(folder, "diagnosis.json"));
    await take("error", "restart", "demo", "no-such-member");
    await take("wrong command line", "status");
    bench.applyNetwork({ spec: { image: { repository: "registry.example/timed", tag: "2" } } });
    await take("plan", "plan", "demo");
    await bench.reconcile();
    await take("promote", "promote", "demo");
    bench.applyNetwork({ spec: { validators: { replicas: 4, keys: { source: "Import" } } } });
    const keys = [
      "--validator-key",
      join(folder, "validator.json"),
      "--node-key",
      join(folder, "node.json"),
    ];
    await take("import", "import", "demo", "val-0", ...keys);
  } finally {
    await bench.close();
  }
  return entries;
}

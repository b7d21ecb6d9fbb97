// The shipped monitoring files, checked by the programs that read them: promtool, Prometheus and Alertmanager.

import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createMetrics } from "@timecoin/node/adapters/metrics";
import { rehearsalName } from "@timecoin/operator/api/rehearsal-name";
import { OperatorMetrics } from "@timecoin/operator/metrics";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { run } from "../../tools/programs/run-command.ts";
import { type MonitoringProgram, monitoringProgram } from "../harness/monitoring/programs.ts";
import { queryPrometheus, startPrometheus } from "../harness/monitoring/prometheus.ts";
import { dashboardQueries, integrationPath, plainRules } from "../harness/monitoring/shipped.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { withNetwork } from "../harness/processes/local-network.ts";
import { type AlertCase, CASES, HEALTHY, type State } from "./alert-cases.ts";

const STEP_SECONDS = 30;
/** The network is healthy for this long before each case. */
const START_SECONDS = 600;
/** The cases take much CPU time, beside other test files. */
const PROMTOOL_MS = 1_200_000;
const folder = mkdtempSync(join(tmpdir(), "timecoin-alerts-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function errorsOf(name: MonitoringProgram, args: string[], input?: string) {
  // By default, promtool spends two fifths of its time collecting garbage.
  const options = { input, env: { GOGC: "1000" }, timeoutMs: PROMTOOL_MS, allowFailure: true };
  const { exitCode, stdout, stderr } = await run(await monitoringProgram(name), args, options);
  return exitCode === 0 ? "" : `exit code ${exitCode}\n${stdout}${stderr}`;
}

/** promtool lets a query load 10,000 samples, and one rule loads 1,080 for each network. */
const CASES_AT_ONCE = 8;
const OF_NETWORK = 'namespace="chain"';

const minutesOf = ({ firing }: AlertCase): number => Math.max(...Object.keys(firing).map(Number));

/** One value for each scrape, in promtool's notation. */
function inputSeries(alertCase: AlertCase) {
  const { minutes, after = {}, ...change } = alertCase;
  const endSeconds = START_SECONDS + 60 * minutesOf(alertCase);
  const times = Array.from({ length: endSeconds / STEP_SECONDS + 1 }, (_, i) => i * STEP_SECONDS);
  const stateAt = (seconds: number): State => {
    if (seconds < START_SECONDS) return {};
    return seconds < START_SECONDS + 60 * minutes ? change : after;
  };
  return (["gauges", "rates"] as const).flatMap((kind) => {
    const healthy: NonNullable<State[typeof kind]> = HEALTHY[kind];
    return Object.keys({ ...healthy, ...change[kind] }).map((series) => {
      let total = 0;
      const values = times.map((seconds) => {
        const { [series]: given = healthy[series] } = stateAt(seconds)[kind] ?? {};
        const value = typeof given === "function" ? given(seconds, START_SECONDS) : (given ?? NaN);
        if (Number.isNaN(value)) return "stale";
        return kind === "gauges" ? value : (total += value * STEP_SECONDS);
      });
      return { series, values: values.join(" ") };
    });
  });
}

/**
 * Evaluating a rule costs little more for many networks than for one, so cases of a similar length run side by side.
 * A case that changes a series which all networks share runs alone.
 */
function batchesOf(cases: readonly AlertCase[]): AlertCase[][] {
  const byLength = cases.toSorted((a, b) => minutesOf(a) - minutesOf(b));
  const batchOf = ({ name, gauges, rates }: AlertCase, index: number) =>
    Object.keys({ ...gauges, ...rates }).every((series) => series.includes(OF_NETWORK))
      ? Math.floor(index / CASES_AT_ONCE)
      : name;
  return [...Map.groupBy(byLength, batchOf).values()];
}

/** Each case gets a namespace of its own. An alert that has none of these counts for every case. */
function testOf(byLength: readonly AlertCase[]) {
  const namespaceOf = (index: number) => `namespace="chain-${index}"`;
  // The longest case provides the shared series.
  const inputs = new Map(
    byLength.flatMap((each, index) =>
      inputSeries(each).map(({ series, values }) => [
        series.replace(OF_NETWORK, namespaceOf(index)),
        values,
      ]),
    ),
  );
  const checks = byLength.flatMap(({ name, firing }, index) => {
    const [own, shared] = [namespaceOf(index), 'namespace!~"chain-.*"'].map(
      (scope) => `ALERTS{alertstate="firing", ${scope}, case!="${name}"}`,
    );
    return Object.entries(firing).map(([minute, names]) => ({
      // promtool names a failed check only by its expression.
      expr: `group by (alertname) (${own} or ${shared})`,
      eval_time: `${START_SECONDS + 60 * Number(minute)}s`,
      exp_samples: names.map((alert) => ({ labels: `{alertname="TimeCoin${alert}"}`, value: 1 })),
    }));
  });
  return {
    interval: `${STEP_SECONDS}s`,
    input_series: [...inputs].map(([series, values]) => ({ series, values })),
    promql_expr_test: checks,
  };
}

it(
  "fires and clears each alert with its default times, and no other alert",
  async () => {
    const tests = batchesOf(CASES).map(testOf);
    const file = join(folder, "cases.yaml");
    const rules = [integrationPath("rules.yaml")];
    writeFileSync(
      file,
      JSON.stringify({ rule_files: rules, evaluation_interval: `${STEP_SECONDS}s`, tests }),
    );
    expect(await errorsOf("promtool", ["test", "rules", file])).toBe("");
    const fired = CASES.flatMap(({ firing }) => Object.values(firing).flat());
    expect(new Set(fired.map((name) => `TimeCoin${name}`))).toEqual(
      new Set(plainRules().map(({ alert }) => alert)),
    );
  },
  PROMTOOL_MS,
);

it("raises no alert for the copy of a rehearsal", async () => {
  const cases = CASES.filter(({ firing }) => Object.values(firing).flat().includes("MemberHalted"));
  const test = testOf(cases.slice(0, 1).map((one) => ({ ...one, firing: { 1: [] } })));
  const file = join(folder, "rehearsal.yaml");
  const errorsAs = (network: string) => {
    const text = JSON.stringify({ rule_files: [integrationPath("rules.yaml")], tests: [test] });
    writeFileSync(file, text.replaceAll("demo", network));
    return errorsOf("promtool", ["test", "rules", file]);
  };
  expect(await errorsAs(rehearsalName(randomUUID()))).toBe("");
  expect(await errorsAs("rehearsal-qa")).toContain("TimeCoinMemberHalted");
});

it("has a runbook in four parts for each alert, and a symptom that leads to it", () => {
  const index = readFileSync("docs/incidents/troubleshooting.md", "utf8");
  for (const {
    alert,
    annotations: { runbook = "" },
  } of plainRules()) {
    expect(existsSync(runbook), runbook).toBe(true);
    const headings = readFileSync(runbook, "utf8").match(/(?<=^#+ ).*/gm);
    expect(headings).toEqual([alert, "Meaning", "Impact", "Diagnosis", "Mitigation"]);
    expect(index).toContain(runbook.replace("docs", ".."));
  }
});

it("passes promtool's check with the metrics of both programs, and queries no others", async () => {
  const operator = new OperatorMetrics({
    watchAges: () => new Map([["Pod", 1]]),
    isLeader: () => true,
    networksServedElsewhere: () => 0,
    eventsDropped: () => 0,
    objectSeries: () => [],
  });
  operator.created("network");
  const texts = [await operator.text(), await createMetrics({ runtime: true }).text()];
  for (const text of texts) expect(await errorsOf("promtool", ["check", "metrics"], text)).toBe("");
  const queries = [...plainRules(), ...dashboardQueries({})].map(({ expr }) => expr).join();
  const names = queries.match(/\b(timecoin_(?!dev_)|process_|nodejs_|event_loop)\w+/g) ?? [];
  const isExported = (name: string) =>
    texts.some((text) => text.includes(`# TYPE ${name.replace(/_(bucket|count)$/, "")} `));
  expect(names.filter((name) => !isExported(name))).toEqual([]);
});

it("scrapes a real node with the example, and accepts every query of the dashboards", async () => {
  await withNetwork({ validators: 1, emptyBlockIntervalMs: 200 }, async (network) => {
    await network.startAndReach(2, 60_000);
    const example = readFileSync(integrationPath("prometheus-without-kubernetes.yaml"), "utf8");
    const address = `127.0.0.1:${network.node(0).plan.opsPort}`;
    const config = parse(example.replace("127.0.0.1:24103", address).replaceAll("30s", "1s"));
    const rules = readFileSync(integrationPath("rules.yaml"), "utf8");
    await using prometheus = await startPrometheus(config, { "rules.yaml": rules });
    const values = async (query: string) =>
      (await queryPrometheus(prometheus.url, query)).map(({ value }) => value);
    await expect.poll(() => values("timecoin_empty_block_interval_seconds")).toEqual([0.2]);
    expect(await values("timecoin_mempool_limit_txs")).toEqual([20_000]);
    expect(await values("0 < timecoin_disk_free_bytes < bool timecoin_disk_size_bytes")).toEqual([
      1,
    ]);
    expect(await values('timecoin_p2p_bytes_total{direction="in", type="vote"}')).toEqual([0]);
    expect(await errorsOf("promtool", ["check", "metrics"], await network.node(0).metrics())).toBe(
      "",
    );
    const variables = {
      namespace: "servers",
      namespaces: ".+",
      network: "testnet",
      member: "node-1",
    };
    const queries = dashboardQueries({ ...variables, __rate_interval: "1m", __range: "1h" });
    const results = await Promise.all(
      queries.map(async ({ name, expr }) => [name, await values(expr)]),
    );
    expect(results).toContainEqual(["timecoin-network: Validators", [1]]);
  });
});

it("lets a halt inhibit only its network's alerts of liveness, and pages for critical ones", async () => {
  const address = `127.0.0.1:${await freePort()}`;
  const flags = [
    `--config.file=${integrationPath("alertmanager.yaml")}`,
    `--storage.path=${folder}`,
  ];
  const listen = [`--web.listen-address=${address}`, "--cluster.listen-address="];
  const child = spawn(await monitoringProgram("alertmanager"), [...flags, ...listen], {
    stdio: "ignore",
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const url = `http://${address}/api/v2/alerts`;
  const alertOf = (name: string, network: string) => {
    const { labels } = plainRules().find(({ alert }) => alert === `TimeCoin${name}`) ?? {};
    return {
      labels: {
        ...labels,
        alertname: `TimeCoin${name}`,
        namespace: "chain",
        timecoin_dev_network: network,
      },
    };
  };
  const inHalted = [
    "ChainHalted",
    "NoMargin",
    "MemberDown",
    "MemberHalted",
    "DiskAlmostFull",
    "DiskFilling",
    "SignerFailing",
  ];
  const alerts = [
    ...inHalted.map((name) => alertOf(name, "halted")),
    alertOf("MemberDown", "other"),
  ];
  const request = {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(alerts),
  };
  await expect.poll(async () => (await fetch(url, request)).status).toBe(200);
  const delivered = async () => {
    const active = (await (await fetch(`${url}?inhibited=false`)).json()) as {
      labels: Record<string, string>;
      receivers: { name: string }[];
    }[];
    return active
      .map(
        ({ labels, receivers }) =>
          `${labels["timecoin_dev_network"]} ${labels["alertname"]} ${receivers[0]?.name}`,
      )
      .toSorted();
  };
  await expect
    .poll(delivered)
    .toEqual([
      "halted TimeCoinChainHalted pager",
      "halted TimeCoinDiskAlmostFull pager",
      "halted TimeCoinMemberHalted pager",
      "halted TimeCoinSignerFailing tickets",
      "other TimeCoinMemberDown tickets",
    ]);
});

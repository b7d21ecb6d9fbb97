// Experiments from file to verdict, on real daemons, with time-cli and its exit codes. They mostly wait, so three run at
// a time. Other test files would slow the blocks that their verdicts judge.

import { execFile } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readSection } from "@timecoin/protocol/test/manual";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { blocksOf } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { run as runCommand } from "../../tools/programs/run-command.ts";
import { startPrometheus } from "../harness/monitoring/prometheus.ts";
import { TIME_CLI, TIMED } from "../harness/processes/local-network.ts";

const EXPERIMENT = `
baseline: 1s
load: {ratePerSecond: 20, conflictingPermille: 50, invalidPermille: 50}
steps:
- name: far
  for: 5s
  faults: [{target: {all: true}, network: {delay: 100ms, direction: Egress}}]
- name: cut
  for: 5s
  faults: [{target: {size: MaxTolerated}, partition: {}}]
- name: frozen
  for: 5s
  faults: [{target: {count: 1}, process: {action: Pause}}]
`;

/** As a regular expression or as PromQL, it would select other alerts or none. */
const ODD_NAME = 'Down "for" good\\ (.*|é)';

/** A Prometheus that scrapes the devnet of the run that reports to `out`, configured as the guide shows. */
function prometheusFor(out: string) {
  const guide = readSection("docs/guides/testing/experiments.md#test-your-alerts");
  const [, config = ""] = /^```yaml\n(# prometheus\.yml\n.*?)^```$/ms.exec(guide) ?? [];
  const down = "up == 0";
  const rules = [
    // One late scrape on a busy machine must not fire it before the first fault.
    { alert: "MemberDown", expr: down, for: "1s", labels: { team: 'a"b' } },
    { alert: ODD_NAME, expr: down, for: "10m", labels: { team: 'a"b' } },
    { alert: "OfAnotherTeam", expr: down, labels: { team: "other" } },
  ];
  return startPrometheus(parse(config.replace("/PATH/TO/OUT", join(directory, out))) as object, {
    "rules.yml": stringify({ groups: [{ name: "test", rules }] }),
  });
}

interface Report {
  readonly outcome: string;
  readonly reasons: readonly string[];
  readonly checks: readonly {
    readonly name: string;
    readonly result: string;
    readonly note?: string;
  }[];
  readonly load: { readonly final: number };
  readonly steps: readonly { readonly injections: readonly { readonly hasBitten: boolean }[] }[];
}

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "timecoin-chaos-"));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function shell(line: string) {
  return new Promise<{ status: number; stdout: string; stderr: string }>((resolve) => {
    execFile("bash", ["-euc", line], (error, stdout, stderr) => {
      resolve({ status: Number(error?.code ?? 0), stdout, stderr });
    });
  });
}

/** Runs a command line that writes its report to `out`. */
const run = (command: string, out: string) => shell(`${command} --out '${join(directory, out)}'`);

const CLI = `'${process.execPath}' '${TIME_CLI}'`;

/** A devnet removes TIMECOIN_* from the environment of its nodes, so each process sets these itself. */
const PRUNING = `NODE_OPTIONS="\${NODE_OPTIONS:-} --import=data:text/javascript,${encodeURIComponent(
  `if (process.argv.includes("--config")) Object.assign(process.env, {
    TIMECOIN_STORE_RETAIN_BLOCKS: "18",
    TIMECOIN_STORE_SNAPSHOT_EVERY_BLOCKS: "6",
    TIMECOIN_STORE_KEEP_HEADERS: "false",
  })`,
)}"`;

function chaos(text: string, out: string, environment = "") {
  const file = join(directory, `${out}.yaml`);
  writeFileSync(file, text);
  return run(`${environment} ${CLI} chaos run '${file}' --devnet`, out);
}

const reportIn = (out: string): Report =>
  JSON.parse(readFileSync(join(directory, out, "report.json"), "utf8")) as Report;

/** Saves the guide's program where it finds the SDK. */
function savedApplication(): string {
  const guide = readSection(
    "docs/guides/testing/experiments.md#test-your-application-under-faults",
  );
  writeFileSync(join(directory, "pay.js"), /^```js\n(.*?)^```$/ms.exec(guide)?.[1] ?? "");
  symlinkSync(fromRoot("node_modules"), join(directory, "node_modules"));
  return join(directory, "pay.js");
}

it.concurrent("passes the tutorial's experiment, which kills the leader three times, with the guide's application", async () => {
  const [block = ""] = blocksOf("guides/testing/tutorial.md", "Run an experiment on a devnet");
  expect(blocksOf("guides/testing/experiments.md", "On a devnet")).toEqual([
    `${block.trim()} -- node pay.js\n`,
  ]);
  const { status, stdout, stderr } = await shell(
    `${block.trim().replace("npm run -s time-cli --", CLI)} --out '${join(directory, "good")}' -- '${process.execPath}' '${savedApplication()}'`,
  );
  const read = (name: string): string => readFileSync(join(directory, "good", name), "utf8");
  const report = reportIn("good");
  expect([report.outcome, report.reasons, status], stderr).toEqual(["Passed", [], 0]);
  const kill = { kind: "process", hasBitten: true };
  expect(report.steps.flatMap(({ injections }) => injections)).toMatchObject([kill, kill, kill]);
  expect(report.load.final).toBeGreaterThan(100);
  expect(read("junit.xml")).toContain('failures="0" errors="0"');
  expect(stdout).toMatch(
    /^build: \d+\.\d+\.\d+.*\nhardware: .* GiB, .*\nsettings: validators 4, /m,
  );
  expect(stdout).toMatch(/^Application +Pass +exit code 0 /m);
  for (const text of [stdout, read("junit.xml"), read("report.html")])
    expect(text).toMatch(/the shop has all [1-9]\d+ payments/);
  expect(read("chart.svg")).toContain("</svg>");
  expect(read("report.html")).toContain("<title>leader-crash: Passed</title>");
  expect(stdout).toMatch(/^step crash 3: process Kill at node-\d: proved$/m);
  const [offered = 0, ...parts] =
    /^load: .*superseded.*invalid$/m.exec(stdout)?.[0].match(/\d+/g) ?? [];
  expect([parts.length, parts.reduce((sum, part) => sum + Number(part), 0)]).toEqual([
    3,
    Number(offered),
  ]);
  expect(existsSync(join(directory, "good", "devnet"))).toBe(false);
  // A later run that has no verdict must not leave the earlier report in place.
  await chaos("no experiment", "good");
  expect(readdirSync(join(directory, "good"))).toEqual([]);
});

it.concurrent("proves loss by pings and a DNS fault, and ejects more Byzantine validators than are tolerated", async () => {
  const text = `
allowQuorumLoss: true
baseline: 1s
steps:
- {name: lossy, for: 4s, faults: [{target: {all: true}, network: {delay: 10ms, lossPermille: 70}}]}
- {name: far, for: 3s, faults: [{target: {all: true}, latency: {preset: aws-13}}]}
- name: no-names
  for: 4s
  faults: [{target: {count: 1}, process: {action: Kill}}, {target: {all: true}, dns: {action: Fail}}]
- {name: byzantine, for: 4s, faults: [{target: {size: MinBreaking}, byzantine: {behaviour: DoubleVote}}]}
`;
  const { status, stderr } = await chaos(text, "more");
  const report = reportIn("more");
  expect([report.reasons, status], stderr).toEqual([[], 0]);
  expect(report.steps.flatMap(({ injections }) => injections)).toMatchObject([
    { during: expect.stringMatching(/ms; [1-9]\d* of \d+; /) as string },
    { kind: "latency" },
    { kind: "process" },
    { kind: "dns", during: "3 of 3" },
    { kind: "byzantine", after: "2 of 2" },
  ]);
});

it.concurrent("delays, cuts off and freezes members, proves their alerts, and fails only the target that cannot be met", async () => {
  await using prometheus = await prometheusFor("bad");
  const alerts = {
    prometheus: prometheus.url,
    firing: ["MemberDown"],
    silent: [ODD_NAME, "OfAnotherTeam"],
    matchers: [{ name: "team", value: 'a"b' }],
    fireWithin: "5s",
    clearWithin: "30s",
  };
  const withAlerts = (change: object) =>
    `${EXPERIMENT}alerts: ${JSON.stringify({ ...alerts, ...change })}\n`;
  const { status, stderr } = await chaos(`${withAlerts({})}slo: {finalityP99: 1ms}`, "bad");
  const report = reportIn("bad");
  expect([report.outcome, status], stderr).toEqual(["Failed", 1]);
  expect(report.checks.filter(({ result }) => result !== "Pass")).toMatchObject([
    ...["far", "cut", "frozen"].map((step) => ({ name: `FinalityP99 during ${step}` })),
    { name: "FinalityP99" },
  ]);
  expect(report.steps.flatMap(({ injections }) => injections)).toMatchObject([
    { kind: "network", hasBitten: true },
    { kind: "partition", hasBitten: true },
    { kind: "process", hasBitten: true },
  ]);
  expect(existsSync(join(directory, "bad", "devnet", "node-1", "node.log"))).toBe(true);
  const kept = readdirSync(join(directory, "bad"), { recursive: true, encoding: "utf8" });
  expect(kept.filter((path) => /-key|token|accounts\//.test(path))).toEqual([]);
  expect(report.checks.filter(({ name }) => name.startsWith("Alert"))).toMatchObject([
    { name: "AlertFires MemberDown", observed: expect.stringContaining(" for node-") as string },
    { name: "AlertClears MemberDown" },
    { name: `AlertSilent ${ODD_NAME}`, note: expect.stringContaining("needs 10m") as string },
    { name: "AlertSilent OfAnotherTeam" },
  ]);
  expect(readFileSync(join(directory, "bad", "report.html"), "utf8")).toContain(
    '<path class="tl-firing"',
  );
  const unknown = await chaos(withAlerts({ firing: ["MemberDwon"] }), "unknown");
  expect([unknown.status, unknown.stderr]).toEqual([
    2,
    expect.stringContaining("no alerting rule named MemberDwon"),
  ]);
  expect(existsSync(join(directory, "unknown"))).toBe(false);
});

it.concurrent("prints the plan of the tutorial's experiment", async () => {
  const [block = ""] = blocksOf("guides/testing/tutorial.md", "Check a file without running it");
  const { status, stdout, stderr } = await shell(block.replace("npm run -s time-cli --", CLI));
  expect(status, stderr).toBe(0);
  expect(readFileSync(fromRoot("docs/guides/testing/tutorial.md"), "utf8")).toContain(
    `\n${stdout}\`\`\``,
  );
});

it.concurrent("starts nothing for an experiment that it refuses", async () => {
  const { status, stderr } = await chaos(EXPERIMENT.replace("count: 1", "count: 2"), "refused");
  expect([status, stderr]).toEqual([2, expect.stringContaining("CHAOS_QUORUM")]);
  const line = `${CLI} chaos run e2e/scenarios/leader-crash.yaml --devnet --out '${join(directory, "refused")}'`;
  await using taken = createServer().listen(0, "127.0.0.1");
  await once(taken, "listening");
  for (const [words, code] of [
    ["-- no-such-program --json", "error CHAOS_COMMAND"],
    [`--base-port ${(taken.address() as AddressInfo).port}`, "PORT_IN_USE"],
  ] as const)
    expect((await shell(`${line} ${words}`)).stderr).toContain(code);
  expect(existsSync(join(directory, "refused"))).toBe(false);
});

it.concurrent("wipes and damages disks, and the members come back", async () => {
  const text = `
baseline: 1s
load: {ratePerSecond: 20}
steps:
- {name: wipe, for: 3s, faults: [{target: {count: 1}, disk: {action: Wipe}}]}
- {name: damage, for: 3s, faults: [{target: {count: 1}, disk: {action: Damage}}]}
`;
  const { status, stderr } = await chaos(text, "disks");
  const report = reportIn("disks");
  expect([report.reasons, status], stderr).toEqual([[], 0]);
  expect(report.steps.flatMap(({ injections }) => injections)).toMatchObject([
    { during: "no answer", after: "Empty" },
    { during: "no answer", after: "Damaged" },
  ]);
});

/** Runs the guide's command, with this checkout as the old build. The new one runs `prelude` first. */
function upgrade(text: string, out: string, prelude: string) {
  const [file, program] = [join(directory, `${out}.yaml`), join(directory, `${out}.mjs`)];
  writeFileSync(file, text);
  writeFileSync(program, `${prelude};\nawait import(${JSON.stringify(TIMED)});\n`);
  const [block = ""] = blocksOf("guides/testing/builds.md", "Run it on a devnet");
  const words = {
    "time-cli": CLI,
    "upgrade.yaml": `'${file}'`,
    OLD: `'${TIMED}'`,
    NEW: `'${program}'`,
  };
  const replaced = new Map(Object.entries(words));
  const command = block.trim().replace(/\S+/g, (word) => replaced.get(word) ?? word);
  return run(`${PRUNING} ${command}`, out);
}

it.concurrent("restarts and upgrades all members under a delay, which applies again to each, and outlasts their retention", async () => {
  const text = `
baseline: 1s
load: {ratePerSecond: 20}
steps:
- {name: roll, for: 3m, change: Rollout, faults: &delay [{target: {all: true}, network: {delay: 50ms}}]}
- {name: up, for: 3m, change: Upgrade, upgrade: {observe: 2s}, faults: *delay}
`;
  const { status, stderr } = await upgrade(text, "roll", 'process.env.BUILD_VERSION = "9.9.9"');
  const report = reportIn("roll");
  expect([report.reasons, status], stderr).toEqual([[], 0]);
  const finished = { change: { made: 4, isFinished: true } };
  expect(report.steps).toMatchObject([finished, finished]);
  expect(report.checks.find(({ name }) => name === "Upgraded")?.note).toContain("9.9.9 after");
  // A member prunes down to its retention when it starts.
  expect(report.checks.find(({ name }) => name === "NoFork")?.note).toMatch(/node-\d from \d+/);
});

/** Runs a block of the guide to comparisons in a folder of its own, on devnets of one validator. */
function followComparing(name: string, candidate: string) {
  const cwd = join(directory, name);
  mkdirSync(cwd);
  const step = "{name: skew, for: 1s, faults: [{target: {all: true}, clock: {skew: 10ms}}]}";
  const text = `{allowQuorumLoss: true, baseline: 500ms, load: {ratePerSecond: 20}, steps: [${step}]}`;
  writeFileSync(join(cwd, "short.yaml"), text);
  const env = { EXPERIMENT: "short.yaml", OLD: TIMED, NEW: candidate };
  const follow = (heading: string, flags: string, interruptAt = "no line has this") => {
    const [block = ""] = blocksOf("guides/testing/builds.md", heading);
    return runCommand("bash", ["-euc", `exec ${block.trim().replace("time-cli", CLI)} ${flags}`], {
      cwd,
      env,
      timeoutMs: 120_000,
      allowFailure: true,
      onLine: (line, interrupt) => (line.text.includes(interruptAt) ? interrupt() : undefined),
    });
  };
  return { cwd, follow };
}

it.concurrent("stops a comparison at Ctrl-C, leaves no process, and compares the reports that it kept", async () => {
  const { cwd, follow } = followComparing("interrupted", TIMED);
  const stopped = await follow("Run both builds", "-n 1", "pair 2, candidate: baseline:");
  expect([stopped.exitCode, stopped.stdout], stopped.stderr).toEqual([
    2,
    expect.stringContaining("short: Too few runs to tell\n  the comparison was interrupted\n"),
  ]);
  expect((await shell("ps -axww -o args=")).stdout).not.toContain(cwd);
  for (const side of ["baseline", "candidate"])
    expect(readdirSync(join(cwd, "comparison", side))).toEqual(["001"]);
  const stored = await follow("Compare stored reports", "");
  expect([stored.exitCode, stored.stdout], stored.stderr).toEqual([
    2,
    expect.stringContaining("need at least 3 pairs"),
  ]);
  expect(readFileSync(join(cwd, "stricter", "comparison.md"), "utf8")).toMatch(/candidate:\S* `\d/);
  const again = await follow("Run both builds", "");
  expect([again.exitCode, again.stderr]).toEqual([3, expect.stringContaining("CLI_FILE_EXISTS")]);
});

it.concurrent("calls a build worse whose nodes exit, and names no private path", async () => {
  const { cwd, follow } = followComparing("crashing", "broken.js");
  const program =
    'if (process.argv[2] === "--version") console.log("9.0.0"); else process.exit(70);';
  writeFileSync(join(cwd, "broken.js"), program);
  const { exitCode, stdout, stderr } = await follow("Run both builds", "-n 1");
  expect([exitCode, stdout], stderr).toEqual([
    1,
    expect.stringContaining("short: Worse\n  1 of 1 runs of the candidate failed NoCrash"),
  ]);
  const json = readFileSync(join(cwd, "comparison", "comparison.json"), "utf8");
  expect(json).toContain("exit code 70; its log: devnet/node-1/node.log");
  expect(json).not.toContain(directory);
});

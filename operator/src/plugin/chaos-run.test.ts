// `chaos run` on the fake API server. Each test plays the operator, with the operator's own statuses and reports.
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RunResult } from "@timecoin/chaos/plan/runner-protocol";
import { afterEach, beforeEach, expect, it } from "vitest";
import { FakeApiServer } from "../../test/fake-apiserver/server.ts";
import { clientOf, NAMESPACE } from "../../test/kube-harness.ts";
import { parseChaos, type TimeCoinChaos } from "../api/chaos.ts";
import { rfc3339 } from "../api/rfc3339.ts";
import { storeReport } from "../controllers/chaos/report.ts";
import {
  finished,
  type RunState,
  refused,
  statusOf,
  unfinished,
} from "../controllers/chaos/states.ts";
import { isAlreadyExists } from "../kube/errors.ts";
import { KINDS } from "../kube/kinds.ts";
import type { KubeObject } from "../kube/types.ts";
import { PluginError } from "./errors.ts";
import { runPlugin } from "./program.ts";

const FILE = "e2e/scenarios/leader-crash.yaml";
const kind = KINDS.TimeCoinChaos;

let fake: FakeApiServer;
let folder: string;
/** What happens to an experiment without a verdict, each time the plugin polls. */
let operator: (chaos: TimeCoinChaos) => RunState | Promise<RunState>;

beforeEach(async () => {
  fake = await FakeApiServer.start();
  folder = mkdtempSync(join(tmpdir(), "timecoin-chaos-"));
  operator = ending("Passed");
});
afterEach(async () => {
  rmSync(folder, { recursive: true });
  await fake.close();
});

const stored = () => fake.table.all(kind)[0] as KubeObject;
const change = (fields: object) =>
  fake.table.put({ kind, object: { ...stored(), ...fields }, ownership: new Map() });

const ending =
  (verdict: RunResult["verdict"], files: RunResult["files"] = {}) =>
  async (chaos: TimeCoinChaos) => {
    const result: RunResult = {
      verdict,
      reasons: ["the reason"],
      checks: [{ name: "NoFork", result: "Pass", observed: "0", limit: "0" }],
      injected: "AllBit",
      files: { "junit.xml": "<a/>", "report.json": verdict, ".profile": "not a report", ...files },
    };
    const configMap = await storeReport(clientOf(fake), chaos, result);
    return finished("Finished", result, { reportRef: { configMap } });
  };

async function kubectl(args: readonly string[], input = ""): Promise<unknown> {
  const [verb, what = "", name = "", , patch = ""] = args;
  const [http, ref] = [clientOf(fake), { kind, namespace: NAMESPACE, name }];
  if (verb === "create") {
    const sent = JSON.parse(input) as KubeObject;
    const metadata = { namespace: NAMESPACE, ...sent.metadata };
    return await http.create(kind, { ...sent, metadata }).catch((error: unknown) => {
      throw isAlreadyExists(error) ? new PluginError("PLUGIN_KUBECTL", "(AlreadyExists)") : error;
    });
  }
  if (verb === "delete") {
    const url = new URL(what.replace("--raw=", ""), fake.endpoint.server);
    return await (await fetch(url, { method: "DELETE", body: input })).json();
  }
  if (verb === "patch")
    return await http.mergePatch(ref, JSON.parse(patch.replace("--patch=", "")));
  const namespace =
    args.find((each) => each.startsWith("--namespace="))?.split("=")[1] ?? NAMESPACE;
  if (what === "configmaps") return await http.get({ kind: KINDS.ConfigMap, namespace, name });
  const chaos = parseChaos(stored()) as TimeCoinChaos;
  if (chaos.status.verdict === undefined)
    change({ status: statusOf(chaos, await operator(chaos), rfc3339(Date.now())) });
  return await http.get({ kind, namespace, name });
}

const chaosRun = (...words: readonly string[]) => chaos("run", "--out", folder, ...words);

async function chaos(...words: readonly string[]) {
  const [out, err]: [string[], string[]] = [[], []];
  const refuse = () => Promise.reject(new Error("no pod responds"));
  const run = async (args: readonly string[], options?: { input?: string }) =>
    JSON.stringify(await kubectl(args, options?.input));
  const code = await runPlugin(
    {
      connect: () => ({ run, show: refuse, forward: refuse, proxy: refuse }),
      out: (text) => out.push(text),
      err: (text) => err.push(text),
    },
    ["chaos", ...words],
  );
  return { code, out: out.join(""), err: err.join("") };
}

const failure = (code: number, words: string) => ({
  code,
  out: "",
  err: expect.stringContaining(words),
});

it.each([
  ["Passed", 0],
  ["Failed", 1],
  ["Inconclusive", 2],
] as const)("ends %s with code %i, and saves the report", async (outcome, exitCode) => {
  operator = ending(outcome);
  const { code, out } = await chaosRun(FILE, "--json");
  expect([code, JSON.parse(out)]).toMatchObject([exitCode, { outcome, directory: folder }]);
  expect(readdirSync(folder)).toEqual(["junit.xml", "report.json"]);
  expect(readFileSync(join(folder, "report.json"), "utf8")).toBe(outcome);
});

it("saves a page that fits the ConfigMap only packed, and shows an older runner's load and proofs", async () => {
  const readings = { metric: "members that answer", before: "1", during: "0", after: "1" };
  const injections = [
    { kind: "process", members: ["val-1"], ...readings, hasBitten: true, isCleared: true },
  ];
  const finalityMs = { p50: 200, p99: 900, max: 1_000 };
  const load = { offered: 10, final: 8, pending: 0, refused: 0, withheld: 0, finalityMs };
  const report = JSON.stringify({ load, steps: [{ name: "crash", repetition: 1, injections }] });
  const page = "<p>a row</p>".repeat(100_000);
  operator = ending("Passed", { "report.json": report, "report.html": page });
  const { out } = await chaosRun(FILE);
  expect(readFileSync(join(folder, "report.html"), "utf8")).toBe(page);
  expect(out).toContain(`
step crash: process at val-1: proved
  members that answer: 1 before, 0 during, 1 after

load: 10 offered = 8 final + 2 invalid or superseded
finality of final payments, halts included: p50 200ms, p99 900ms, max 1s

report: ${folder}
open:   ${join(folder, "report.html")}
`);
});

it("validates a file for a cluster's members, and creates nothing", async () => {
  const { code, out } = await chaos(
    "validate",
    "e2e/scenarios/rolling-crash.yaml",
    "--validators",
    "7",
  );
  expect([code, out]).toEqual([0, expect.stringMatching(/process Kill +val-\d, val-\d\n/)]);
  expect(fake.table.all(kind)).toEqual([]);
  expect(await chaos("validate", FILE, "--validators", "3")).toEqual(failure(2, "CHAOS_QUORUM"));
  expect(await chaos("validate", "missing.yaml")).toEqual(failure(3, "CLI_FILE"));
  const file = join(folder, "long.yaml");
  writeFileSync(
    file,
    "steps: [{name: a, for: 50s, faults: [{target: {count: 1}, process: {action: Pause}}]}]",
  );
  expect(await chaos("validate", file)).toEqual(failure(2, "pauses a pod for more than 45 s"));
});

it("creates an experiment whose steps have a load and no faults", async () => {
  const file = join(folder, "ladder.yaml");
  const steps = [{ name: "fast", for: "5s", load: { ratePerSecond: 50 } }];
  writeFileSync(file, JSON.stringify({ load: { ratePerSecond: 5 }, steps }));
  expect((await chaosRun(file)).code).toBe(0);
  expect(stored()).toMatchObject({ spec: { steps } });
});

it("takes a module and a seed", async () => {
  expect((await chaosRun("e2e/scenarios/random.ts", "--seed", "7")).code).toBe(0);
  expect(stored()).toMatchObject({ metadata: { name: "random" }, spec: { seed: 7 } });
});

it("sends the file as it is written, to the namespace that it names", async () => {
  const file = join(folder, "own.yaml");
  writeFileSync(file, readFileSync(FILE, "utf8").replace("{ name:", "{ namespace: qa, name:"));
  expect((await chaosRun(file)).code).toBe(0);
  expect(stored()).toMatchObject({ metadata: { namespace: "qa" }, spec: { baseline: "5s" } });
});

it("makes a new run from the export of a restored one", async () => {
  const file = join(folder, "export.yaml");
  const history = `annotations: { timecoin.dev/record: "{}", a: b }, labels: { velero.io/restore-name: r }`;
  writeFileSync(file, readFileSync(FILE, "utf8").replace("{ name:", `{ ${history}, name:`));
  expect((await chaosRun(file)).code).toBe(0);
  const { annotations, labels } = stored().metadata;
  expect([annotations, labels]).toEqual([{ a: "b" }, {}]);
});

it("replaces a finished run only with --replace, and keeps nothing of its verdict", async () => {
  await chaosRun(FILE);
  expect(await chaosRun(FILE)).toEqual(failure(5, "PLUGIN_EXISTS"));
  operator = () => refused({ reason: "PolicyForbids", message: "forbidden" });
  const out = "leader-crash: Inconclusive\n  forbidden\nreport: none\n";
  expect(await chaosRun(FILE, "--replace")).toMatchObject({ code: 2, out });
  expect(readdirSync(folder)).toEqual([]);
});

it("never replaces an unfinished run", async () => {
  await chaosRun(FILE);
  change({ status: {} });
  operator = () => unfinished("Running", "the runner responds");
  expect(await chaosRun(FILE, "--replace")).toEqual(failure(5, "has not finished"));
});

it("takes neither the verdict nor the report of another run", async () => {
  operator = (chaos) => ending("Passed")({ ...chaos, uid: "another" });
  expect(await chaosRun(FILE)).toEqual(failure(2, "belongs to another run"));
  operator = (chaos) => {
    change({ metadata: { ...stored().metadata, uid: "another" } });
    return ending("Passed")(chaos);
  };
  expect(await chaosRun(FILE, "--replace")).toEqual(failure(2, "was deleted or replaced"));
});

it("aborts on Ctrl-C, which also ends kubectl, and waits for the report", async () => {
  const hit = { step: "crash", repetition: 1, kind: "Kill", members: ["val-1"], power: 1 };
  const running = unfinished("Running", "the runner responds", {
    resolved: [{ ...hit, predicted: "SafeAndLive" }],
  });
  operator = () => {
    operator = (chaos) => (chaos.spec?.abort ? ending("Inconclusive")(chaos) : running);
    // Only the plugin's listener: other tests share this process.
    process.listeners("SIGINT").at(-1)?.("SIGINT");
    throw new PluginError("PLUGIN_KUBECTL", "kubectl get: no output");
  };
  const { code, out, err } = await chaosRun(FILE);
  expect(code).toBe(2);
  expect(err + out).toBe(`==> created experiment chain/leader-crash; Ctrl-C aborts it
==> kubectl get: no output; trying again
==> Running: the runner responds
==> step crash, run 1: Kill at val-1
==> aborting: clearing the faults, then the report follows; press Ctrl-C again to stop waiting
==> Finished: the verdict is Inconclusive
leader-crash: Inconclusive
  the reason

check   result  observed  allowed
NoFork  Pass    0         0

report: ${folder}
`);
});

it("gives no error the exit code of Failed", async () => {
  expect(await chaosRun("package.json")).toEqual(failure(2, "CHAOS_EXPERIMENT"));
  expect(await chaosRun("missing.yaml", "--json")).toEqual(failure(3, '"code":"CLI_FILE"'));
  operator = () => Promise.reject(new Error("a bug"));
  expect(await chaosRun(FILE)).toEqual(failure(2, "a bug"));
});

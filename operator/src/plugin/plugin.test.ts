import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { afterEach, beforeEach, expect, it } from "vitest";
import { FakeDisks } from "../../test/fake-disks.ts";
import { Founder } from "../../test/founder.ts";
import { OperatorBench } from "../../test/operator-bench.ts";
import { parseNetwork } from "../api/network.ts";
import { KINDS } from "../kube/kinds.ts";
import type { JsonObject } from "../kube/types.ts";
import { PluginError } from "./errors.ts";
import { planOf } from "./preview.ts";
import { runPlugin } from "./program.ts";
import { FACT_KINDS } from "./reported-facts.ts";
import { membersIn } from "./view.ts";

const SPEC = { fullNodes: [{ name: "rpc", replicas: 1 }], upgrade: { canary: 0 } };
let bench: OperatorBench;
let folder: string;
let calls: string[];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "timecoin-plugin-"));
  calls = [];
  bench = await OperatorBench.start();
  bench.applyNetwork({ spec: SPEC });
  await bench.converge();
});
afterEach(async () => {
  rmSync(folder, { recursive: true });
  await bench.close();
});

/** kubectl on the fake API server, which has one network. */
async function run(args: readonly string[]): Promise<string> {
  const [verb, plurals = "", name = "", , patch = ""] = args;
  calls.push(`${verb} ${plurals}`);
  if (verb === "patch") {
    if (patch.includes("suspnd") && args.includes("--warnings-as-errors"))
      throw new PluginError("PLUGIN_KUBECTL", 'unknown field "spec.suspnd"');
    const sent = JSON.parse(patch.replace("--patch=", "")) as JsonObject | JsonObject[];
    // The one JSON patch is that of the fences; its last step sets their list.
    const merge = Array.isArray(sent)
      ? { spec: { validators: { members: sent.at(-1)?.["value"] ?? [] } } }
      : sent;
    await bench.patchForeign("TimeCoinNetwork", name, merge);
  }
  const items = Object.values(KINDS)
    .filter(({ plural }) => plurals.split(",").includes(plural))
    .flatMap((kind) => bench.fake.table.all(kind));
  return JSON.stringify(items.find(({ metadata }) => metadata.name === name) ?? { items });
}

async function plugin(...args: readonly string[]) {
  let text = "";
  const out = (more: string) => {
    text += more;
  };
  const refuse = () => Promise.reject(new Error("no pod responds"));
  const connect = () => ({ run, show: refuse, forward: refuse, proxy: refuse });
  const code = await runPlugin({ connect, out, err: out }, args);
  return { code, text };
}

it.each([
  ['The TimeCoinNetwork "demo" is invalid: spec.validators: lift another fence first', false],
  ['Error from server (NotFound): timecoinnetworks "demo" not found', true],
])("hints at name and permissions only if no rule rejected %s", (words, hints) => {
  const { action } = new PluginError("PLUGIN_KUBECTL", `kubectl patch: ${words}`);
  expect(action.includes("your permissions")).toBe(hints);
});

it("shows a member without peers instead of healthy conditions, also under a new operator", async () => {
  bench.cluster.alone.add("demo-rpc-0-0");
  await bench.reconcile();
  bench.elapse(30_000);
  await bench.converge();
  await bench.converge();
  bench.restart();
  await bench.converge();
  const { text } = await plugin("status", "demo");
  expect(text).toMatch(/rpc-0 +NoPeers/);
  expect(text).toMatch(/state +NoPeers: rpc-0 has no peers: a NetworkPolicy/);
  expect(text).not.toMatch(/Complete|Ready=True|current spec/);
  bench.cluster.alone.clear();
  await bench.converge();
  expect((await plugin("status", "demo")).text).toContain("Complete: all members run");
});

it("shows a consortium's parties as text, and the wait for this party's turn", async () => {
  expect((await plugin("status", "demo")).text).not.toMatch(/party|turn/i);
  expect((await plugin("restart", "demo")).text).not.toContain("turn");
  const inMinutes = (minutes: number) => new Date(Date.now() + 60_000 * minutes).toISOString();
  const parties = [
    { name: "north", kind: "Own", validators: 1, signing: 1, approvals: 1 },
    { name: "south", kind: "Partner", validators: 2, signing: 1, approvals: 0 },
    { name: "a\u001b[2J", kind: "Unlisted", validators: 1, signing: 1, approvals: 1 },
  ];
  const report = (turn: JsonObject) =>
    bench.change("TimeCoinNetwork", "demo", (network) => ({
      ...network,
      spec: { ...network.spec, consortium: { party: "north" } },
      status: { ...network.status, consortium: { parties, turn } },
    }));
  report({ party: "south", endsAt: inMinutes(300), ownAt: inMinutes(600) });
  const wait = "south has the turn for another 5 h; this party's turn begins in 10 h";
  const { text } = await plugin("status", "demo");
  expect(text).toMatch(/north +this party +1 +1 +0\n/);
  expect(text).toMatch(/south +partner +2 +1 +2 +1 silent; its loss halts the chain\n/);
  expect(text).toContain(String.raw`a\u{1b}[2J`);
  expect(text).toContain(wait);
  expect(JSON.parse((await plugin("status", "demo", "--json")).text)).toMatchObject({
    party: "north",
    consortium: { parties },
  });
  for (const line of ["plan demo", "restart demo", "fence demo val-1"])
    expect((await plugin(...line.split(" "))).text, line).toContain(wait);
  report({ party: "north", endsAt: inMinutes(-300), ownAt: inMinutes(-600) });
  expect((await plugin("status", "demo")).text).toContain("of north, ended 5 h ago");
  report({ party: "south", endsAt: inMinutes(300) });
  expect((await plugin("status", "demo")).text).toContain("no validator of this party reports");
});

it("reports no margin and no start while a party awaits its genesis", async () => {
  await bench.close();
  const north = await Founder.start("north");
  ({ bench } = north);
  await north.apply();
  const { text } = await plugin("status", "demo");
  expect(text).toContain("AwaitingGenesis");
  expect(text).not.toContain("margin");
  expect((await plugin("plan", "demo")).text).toContain("once this party has accepted a genesis");
});

it("shows each member's free space and days left", async () => {
  const disks = new FakeDisks(bench);
  disks.daysLeft = 214;
  for (let i = 0; i < 2; i++) await bench.converge();
  expect((await plugin("status", "demo")).text).toMatch(
    /val-3 .*1\.4\.0 +10Gi free, 214 days left/,
  );
});

it("plans a vote for a change of spec.rules", async () => {
  const { text } = await plugin("plan", "demo", "--patch", '{"spec":{"rules":{"version":2}}}');
  expect(text).toContain("the validators vote");
});

it("shows the chain's parameters, and what a change of spec.rules does to them", async () => {
  const planFor = async (parameters: object, ...flags: string[]) => {
    const patch = JSON.stringify({ spec: { rules: { version: NEWEST_RULES, parameters } } });
    const before = bench.object("TimeCoinNetwork", "demo")?.spec ?? {};
    const { text } = await plugin("plan", "demo", "--patch", patch, ...flags);
    // This kubectl has no dry run.
    bench.change("TimeCoinNetwork", "demo", (network) => ({ ...network, spec: before }));
    return text;
  };
  const parameters = { minFee: "0.50", minValidators: 4 };
  expect(await planFor(parameters)).toMatch(/\nminFee changes from 0.0+1 TIME to 0.5 TIME\nactive/);
  expect(JSON.parse(await planFor(parameters, "--json"))).toMatchObject({
    parameters: { minValidators: 4 },
    ruleChanges: [{ name: "minFee", to: "0.5" }],
  });
  bench.applyNetwork({ spec: { ...SPEC, rules: { version: NEWEST_RULES, parameters } } });
  await bench.settle();
  expect(await planFor({ minFee: null })).toContain("minFee stays 0.5 TIME");
  bench.applyNetwork({ spec: SPEC });
  await bench.settle();
  expect((await plugin("status", "demo")).text).toMatch(/parameters +minFee 0.5 TIME, dust /);
  const activated = bench.events.find(({ reason }) => reason === "RulesActivated");
  expect(activated?.note).toContain("minFee 0.5 TIME");
  // A new operator that reaches no member keeps them.
  for (const pod of bench.names("Pod")) bench.cluster.mute.add(pod);
  bench.restart();
  await bench.converge();
  expect((await plugin("status", "demo")).text).toContain("minFee 0.5 TIME");
});

it("warns of a new tag beside the old digest, and plans a tag with a new one", async () => {
  const digestOf = (digit: string) => `sha256:${digit.repeat(64)}`;
  const image = { repository: "registry.example/timed", tag: "1.4.0", digest: digestOf("a") };
  bench.applyNetwork({ spec: { ...SPEC, image } });
  await bench.settle();
  expect((await plugin("plan", "demo", "--tag", "9.9.9")).text).toMatch(
    /^no member is started or stopped\nwarning: the tag 9.9.9 is ignored/,
  );
  const { text } = await plugin("plan", "demo", "--tag", `9.9.9@${digestOf("b")}`);
  expect([text.match(/restart/g)?.length, text.includes("is ignored")]).toEqual([5, false]);
});

it("shows a tree with the margin, and warns of a stale status", async () => {
  const { text } = await plugin("status", "demo");
  expect(text).toContain("│  └─ val-3  Ready  SignedRecently  registry.example/timed:1.4.0");
  expect(text).toMatch(/margin +1 \(4 of 4 sign, 3 are needed/);
  expect(text).not.toContain("warning");
  bench.change("TimeCoinNetwork", "demo", (network) => ({
    ...network,
    status: { ...network.status, observedAt: "2020-01-01T00:00:00Z" },
  }));
  expect((await plugin("status", "demo")).text).toContain("the status is stale");
});

it.each([
  [{}, 0],
  [{ logLevel: "debug" }, 5],
  [{ image: { repository: "registry.example/timed", tag: "2" } }, 5],
] as const)("plans for %j what the operator then does", async (change, count) => {
  bench.applyNetwork({ spec: { ...SPEC, ...change } });
  const { text } = await plugin("plan", "demo", "--json");
  const { steps } = JSON.parse(text) as { steps: { action: string; subject: string }[] };
  const replaced = steps.filter(({ action }) => action === "replace");
  await bench.settle();
  expect(replaced.map(({ subject }) => `demo-${subject}-0`)).toEqual(bench.cluster.evicted);
  expect(replaced).toHaveLength(count);
  expect(calls.filter((call) => !call.startsWith("get"))).toEqual([]);
});

it("treats members without a status as starting, not as missing their keys", async () => {
  for (const name of ["demo-val-1", "demo-rpc-0"])
    bench.change("TimeCoinNode", name, (node) => ({ ...node, status: {} }));
  expect((await plugin("plan", "demo")).text).toMatch(
    /^no member is started or stopped\nactive parameters: .*\n$/,
  );
  expect((await plugin("status", "demo")).text).toMatch(/val-1 +NoStatusYet/);
  expect((await plugin("keys", "demo")).text).toContain("no status yet");
  bench.applyNetwork({ spec: { ...SPEC, logLevel: "debug" } });
  expect((await plugin("plan", "demo")).text.match(/restart/g)).toHaveLength(5);
});

it("reports a key that the operator found missing", async () => {
  bench.remove("Secret", "demo-val-1-keys");
  bench.later(6_000);
  await bench.reconcile();
  expect((await plugin("plan", "demo")).text).toContain("Secret demo-val-1-keys is gone");
});

it("plans nothing for a misspelt field", async () => {
  const { text } = await plugin("plan", "demo", "--patch", '{"spec":{"suspnd":true}}');
  expect(text).toContain("unknown field");
});

it("restarts every member once if none is named", async () => {
  await plugin("restart", "demo");
  await bench.settle();
  expect(bench.cluster.evicted.toSorted()).toEqual(bench.names("Pod"));
});

it("holds an upgrade until it is resumed", async () => {
  await plugin("hold", "demo");
  await bench.patchForeign("TimeCoinNetwork", "demo", { spec: { image: { tag: "2" } } });
  await bench.settle();
  expect(bench.condition("Progressing").reason).toBe("Held");
  expect(bench.cluster.evicted).toEqual([]);
  await plugin("resume", "demo");
  await bench.settle();
  expect(bench.condition("Progressing").reason).toBe("Complete");
  expect(bench.cluster.evicted).toHaveLength(5);
});

it("keeps other fences, and says why a second one waits", async () => {
  await plugin("fence", "demo", "val-1");
  await bench.converge();
  await plugin("fence", "demo", "val-2");
  expect((await plugin("plan", "demo")).text).toContain("needs 3 others that sign; 2 do");
  await plugin("fence", "demo", "val-1", "--lift");
  const validators = { members: [{ name: "val-2", state: "Stop" }] };
  expect(bench.object("TimeCoinNetwork", "demo")?.spec).toMatchObject({ validators });
});

it("keeps a fenced validator's other overrides, and does not fence one that is leaving", async () => {
  const own = { name: "val-1", resources: { requests: { cpu: 2 } } };
  const members = [{ name: "val-2", state: "Leave" as const }, own];
  bench.applyNetwork({ spec: { ...SPEC, validators: { replicas: 4, members } } });
  await plugin("fence", "demo", "val-1");
  await plugin("fence", "demo", "val-1", "--lift");
  expect((await plugin("fence", "demo", "val-2", "--lift")).text).toContain("is set to leave");
  expect(bench.object("TimeCoinNetwork", "demo")?.spec).toMatchObject({ validators: { members } });
  expect((await plugin("plan", "demo")).text).toMatch(/remove +val-2/);
});

it("calls no further member a canary once the canary has the image", async () => {
  const image = { repository: "registry.example/timed", tag: "2.0.0" };
  bench.applyNetwork({ spec: { ...SPEC, image, upgrade: { canary: 1, observe: "1h" } } });
  expect((await plugin("plan", "demo")).text.match(/as a canary/g)).toHaveLength(1);
  const parsed = parseNetwork(bench.object("TimeCoinNetwork", "demo"));
  if (!parsed.ok) throw new Error(parsed.reason);
  const { status } = parsed.network;
  const target = "registry.example/timed:2.0.0";
  const assigned = [{ image: target, members: ["val-2"] }];
  const upgrade = {
    stable: status.upgrade?.stable ?? "",
    target,
    stage: "Rolling" as const,
    assigned,
  };
  const network = { ...parsed.network, status: { ...status, upgrade } };
  const all = (kind: keyof typeof KINDS) => bench.fake.table.all(KINDS[kind]);
  const { steps } = planOf(network, membersIn(all("TimeCoinNode")), FACT_KINDS.flatMap(all));
  const canaries = steps.filter(({ why }) => why.endsWith("as a canary"));
  expect(canaries.map(({ subject }) => subject)).toEqual(["val-2"]);
});

it("plans an upgrade at a height, says what it waits for, and refuses a height that has passed", async () => {
  const image = { repository: "registry.example/timed", tag: "2.0.0" };
  const planFor = async (atHeight: number) => {
    bench.applyNetwork({ spec: { ...SPEC, image, upgrade: { atHeight } } });
    return (await plugin("plan", "demo")).text;
  };
  expect(await planFor(1)).toMatch(/^no member is started or stopped\n[^]*reached height 1 before/);
  expect(await planFor(900)).toMatch(/check[^]*restart +val-0[^]*wait .*900[^]*restart +5 members/);
  await bench.turns(60);
  const { text } = await plugin("plan", "demo");
  expect(text).toContain("5 of 5 members are set to stop after height 900");
  expect(text).not.toContain("so that it stops");
  expect((await plugin("promote", "demo")).text).toContain("no canary to promote");
});

it("rejects commands that do not apply to the network", async () => {
  for (const line of [
    "fence demo val-9",
    "fence demo rpc-0",
    "promote demo",
    "keys demo --export x",
  ]) {
    const { code, text } = await plugin(...line.split(" "), "--json");
    expect([code, JSON.parse(text)]).toMatchObject([1, { error: { code: "PLUGIN_USAGE" } }]);
  }
});

it("reads a Secret for an export only, and overwrites no file", async () => {
  const [bundle, key] = [join(folder, "bundle"), join(folder, "key")];
  const secret = bench.object("Secret", "demo-val-0-keys");
  expect((await plugin("keys", "demo")).text).toContain(
    secret?.metadata.labels?.["timecoin.dev/public-key"],
  );
  await plugin("plan", "demo");
  await plugin("diagnose", "demo", "--out", bundle);
  expect(readFileSync(bundle, "utf8")).toContain("no pod responds");
  expect(readFileSync(bundle, "utf8")).not.toContain("NODE_OPTIONS");
  expect(calls.join()).not.toContain("secrets");
  const exporting = ["keys", "demo", "val-0", "--export", key, "--json"];
  expect(JSON.parse((await plugin(...exporting)).text)).toEqual({ file: key });
  expect(readFileSync(key, "base64")).toBe(secret?.data?.["validator.json"]);
  expect(statSync(key).mode & 0o777).toBe(0o600);
  expect((await plugin(...exporting)).text).toContain("PLUGIN_FILE");
});

it("completes commands, options, networks and members", async () => {
  const lines = {
    res: "resume\nrestart\nrestore-keys\nrestore",
    "chaos ": "run\nvalidate\nscenarios",
    "chaos run --r": "--replace",
    "fence --l": "--lift",
    "-n x top ": "demo",
    "logs -f demo r": "rpc-0",
  };
  for (const [line, offered] of Object.entries(lines)) {
    expect((await plugin("__complete", ...line.split(" "))).text).toBe(`${offered}\n:4\n`);
  }
  expect((await plugin("__complete", "chaos", "run", "")).text).toBe(":0\n");
});

import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { DialAgent, failureOf } from "@timecoin/console/server/dial-agent";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { parseNetwork } from "../../api/network.ts";
import { KINDS } from "../../kube/kinds.ts";
import { collectionPath, objectPath } from "../../kube/paths.ts";
import type { JsonObject } from "../../kube/types.ts";
import { FACT_KINDS } from "../reported-facts.ts";
import { membersIn } from "../view.ts";
import { READ_PATHS } from "./cluster-reads.ts";
import { KubernetesSource } from "./cluster-source.ts";
import {
  consortiumOf,
  hasWork,
  memberFactsOf,
  memberVotesOf,
  operatorWorkOf,
  summaryIn,
  summaryOf,
} from "./network-facts.ts";

const LATENCY = { preset: "aws-13", regions: [{ name: "London" }, { name: "Tokyo" }] };
let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.applyNetwork();
  await bench.converge();
});
afterEach(() => bench.close());

function shown(target = {}) {
  const all = (kind: keyof typeof KINDS) => bench.fake.table.all(KINDS[kind]);
  const parsed = parseNetwork(bench.object("TimeCoinNetwork", "demo"));
  if (!parsed.ok) throw new Error(parsed.reason);
  // The bench's clock is not the machine's.
  const network = {
    ...parsed.network,
    status: { ...parsed.network.status, observedAt: new Date().toISOString() },
  };
  const members = membersIn(all("TimeCoinNode"));
  const work = operatorWorkOf(
    network,
    members,
    hasWork(network) ? FACT_KINDS.flatMap(all) : undefined,
    target,
  );
  return { work, members: memberFactsOf(network, members, all("Pod")), network };
}

async function change(spec: JsonObject): Promise<void> {
  await bench.patchForeign("TimeCoinNetwork", "demo", { spec });
  await bench.reconcile();
}

it("has nothing to say of a network at rest, and names each member's version and region", async () => {
  expect(shown().work).toMatchObject({ doing: "Complete", steps: [], help: undefined });
  await bench.patchForeign("TimeCoinNetwork", "demo", { spec: { latency: LATENCY } });
  const { members, network } = shown();
  expect(members.map(({ region }) => region)).toEqual(["London", "Tokyo", "London", "Tokyo"]);
  expect(members[0]).toMatchObject({ imageTag: network.spec.image.tag, absence: undefined });
});

it("shows the order of a rollout that is paused, and the command that lets it go on", async () => {
  await change({ paused: true, restartedAt: "2030-01-01T00:00:00Z" });
  const { steps, help } = shown().work;
  expect(steps.map(({ subject }) => subject).toSorted()).toEqual([
    "val-0",
    "val-1",
    "val-2",
    "val-3",
  ]);
  expect(steps.map(({ action, why }) => `${action}: ${why}`)).toEqual(
    Array(4).fill("restart: a restart was requested"),
  );
  expect(help?.command).toMatch(
    /^kubectl patch tcn demo --type=merge -p '\{"spec":\{"paused":false\}\}' -n /,
  );
});

it("heads a rollout that advances as such, and takes no other change for a restart", async () => {
  await change({ logLevel: "debug" });
  const { doing, steps } = shown().work;
  expect(doing).toBe("RollingOut");
  expect(steps.at(-1)?.why).toBe("its pod differs from the spec");
});

it("offers to lift a fence that has used up the margin", async () => {
  await change({ validators: { members: [{ name: "val-2", state: "Stop" }] } });
  await bench.settle();
  const { work, members } = shown();
  expect(members[2]?.absence?.plan).toBe("Fenced");
  expect(work.help?.command).toContain("kubectl timecoin fence demo val-2 --lift");
});

it("gives the reason of a blocked rollout once, and a command for the console's own cluster", async () => {
  await change({ validators: { members: [{ name: "val-2", state: "Stop" }] } });
  await bench.settle();
  await change({ restartedAt: "2030-01-01T00:00:00Z" });
  expect(shown().work.doing).toBe("RolloutWaiting");
  for (let turn = 0; turn < 10; turn++) {
    if (turn === 5) bench.elapse(60_000);
    bench.cluster.turn();
    await bench.reconcile();
  }
  const { work } = shown({ context: "Ann's", kubeconfig: "/a/b" });
  expect(work.doing).toBe("RolloutBlocked");
  expect(JSON.stringify(work).match(/needs 3 others that sign/g)).toHaveLength(1);
  expect(work.help?.command).toMatch(/ --kubeconfig=\/a\/b --context='Ann'\\''s'$/);
});

it("takes a wait for the turn for no failure, and counts no signers of a halted chain", () => {
  const { network } = shown();
  expect(consortiumOf(network)).toBeUndefined();
  const nodeId = "a".repeat(40);
  const partners = [{ name: "south", nodes: [`${nodeId}@south.example:24100`] }];
  const parties = [{ name: "south", kind: "Partner" as const, validators: 1, signing: 1 }];
  const having = (changed: object & { type: string }) => ({
    ...network,
    spec: { ...network.spec, consortium: { party: "north", partners } },
    status: {
      ...network.status,
      doing: "RollingOut",
      consortium: { parties },
      conditions: network.status.conditions?.map((each) =>
        each.type === changed.type ? { ...each, ...changed } : each,
      ),
    },
  });
  const awaitsTurn = { type: "DisruptionBlocked", status: "True", reason: "AwaitingTurn" };
  expect(operatorWorkOf(having(awaitsTurn), [], undefined)).toMatchObject({
    doing: "RolloutWaiting",
    obstacles: [{ reason: "AwaitingTurn", tone: "busy" }],
  });
  expect(consortiumOf(having(awaitsTurn))).toMatchObject({
    partners: [{ name: "south", nodeIds: [nodeId] }],
    parties: [{ signing: 1, isTooLarge: false }],
  });
  const halted = { type: "Quorate", status: "False", reason: "NoRecentCommit" };
  expect(consortiumOf(having(halted))?.parties).toMatchObject([{ signing: undefined }]);
});

it("shows no margin and no health that the report does not prove", () => {
  const { network } = shown();
  const summaryWith = (changes: object) =>
    summaryOf({ ...network, status: { ...network.status, ...changes } });
  expect(summaryWith({}).quorum).toMatchObject({ signing: 4, unknown: 0 });
  const conditions = [{ type: "Quorate", status: "False", reason: "NoRecentCommit", message: "" }];
  expect(summaryWith({ conditions }).quorum).toMatchObject({ signing: 0, unknown: 4 });
  const quorum = { ...network.status.quorum, signing: 2 };
  expect(summaryWith({ conditions, quorum }).quorum).toMatchObject({ signing: 2, unknown: 0 });
  const stale = summaryWith({ observedAt: new Date(Date.now() - 600_000).toISOString() });
  expect(stale.reportAgeMs).toBeGreaterThanOrEqual(600_000);
  expect(stale.quorum).toMatchObject({ signing: 0, unknown: 4 });
  expect(stale.conditions.map(({ tone }) => tone)).not.toContain("good");
});

it("passes on the open votes, warns of a key that admits, and takes a removal by vote for a failure", () => {
  const { network } = shown();
  const workWith = (reason: string) => {
    const conditions = network.status.conditions?.map((each) =>
      each.type === "MembershipAtRisk" ? { ...each, status: "True" as const, reason } : each,
    );
    const status = { ...network.status, conditions };
    return operatorWorkOf({ ...network, status }, [], undefined);
  };
  expect(workWith("SingleKeyAdmits")).toMatchObject({
    obstacles: [{ reason: "SingleKeyAdmits", tone: "open" }],
    help: undefined,
  });
  expect(workWith("VotedOut").obstacles).toMatchObject([{ reason: "VotedOut", tone: "bad" }]);
  const counts = { isWanted: true, approvals: 1, missing: 2, missingFrom: [] };
  const votes = [{ kind: "Remove" as const, nodeId: "a".repeat(40), ...counts }];
  expect(memberVotesOf(network)).toEqual([]);
  expect(memberVotesOf({ ...network, status: { votes } })).toEqual([{ ...votes[0], shares: [] }]);
});

it("names the missing right of a port forward, and the namespace that lacks a network", async () => {
  const proxy = join(mkdtempSync(join(tmpdir(), "console-")), "proxy");
  const server = createServer(({ url }, response) => {
    response.statusCode = url?.endsWith("/demo") ? 200 : 404;
    response.end(JSON.stringify(bench.object("TimeCoinNetwork", "demo")));
  }).on("upgrade", (_request, socket) => socket.end("HTTP/1.1 403 Forbidden\r\n\r\n"));
  await once(server.listen(proxy), "listening");
  const source = new KubernetesSource({ title: "", proxy, namespace: undefined, target: {} });
  onTestFinished(() => {
    source.close();
    server.close();
    rmSync(dirname(proxy), { recursive: true });
  });
  const member = new DialAgent(() => source.dial("a/demo", "val-0", "ops"));
  expect(await member.send("/status", { timeoutMs: 60_000 }).catch(failureOf)).toBe(
    "you lack the rights get and create on pods/portforward",
  );
  await expect(source.network("a/other")).rejects.toThrow("the namespace a has no network other");
});

it("lists a network that it cannot read, with the reason", () => {
  const object = { ...bench.object("TimeCoinNetwork", "demo"), spec: { chain: 5 } };
  expect(summaryIn(object as never)).toMatchObject({
    name: "demo",
    warning: expect.stringContaining("chain"),
  });
});

it("lets the proxy pass no Secret, log or exec", () => {
  const passes = (path: string): boolean =>
    READ_PATHS.some((pattern) => new RegExp(pattern).test(path));
  const [pod, secret] = [KINDS.Pod, KINDS.Secret].map((kind) => ({
    kind,
    namespace: "a",
    name: "b",
  }));
  if (pod === undefined || secret === undefined) throw new Error("two references are needed");
  expect(
    [collectionPath(pod), objectPath(pod), collectionPath({ kind: KINDS.TimeCoinNetwork })].map(
      passes,
    ),
  ).not.toContain(false);
  expect(
    [
      collectionPath(secret),
      objectPath(secret),
      "/api/v1/secrets",
      objectPath(pod, "log"),
      objectPath(pod, "exec"),
    ].map(passes),
  ).not.toContain(true);
});

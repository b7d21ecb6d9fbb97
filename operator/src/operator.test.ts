import { readFileSync } from "node:fs";
import { pino } from "pino";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { networkObject } from "../test/facts-fixture.ts";
import { FakeApiServer } from "../test/fake-apiserver/server.ts";
import { FakeCluster } from "../test/fake-cluster.ts";
import { silent } from "../test/kube-harness.ts";
import { parseConfig } from "./config.ts";
import { startHttpServer } from "./http-server.ts";
import { KINDS } from "./kube/kinds.ts";
import type { NodeProbe } from "./observe/health/collector.ts";
import { WATCHED } from "./observe/stores.ts";
import { buildOperator } from "./operator.ts";

let fake: FakeApiServer;
let cluster: FakeCluster;

beforeEach(async () => {
  fake = await FakeApiServer.start();
  cluster = new FakeCluster(fake);
});
afterEach(() => fake.close());

const environment = { POD_NAME: "operator-0", POD_NAMESPACE: "chain" };

const operatorOf = (probe: NodeProbe = cluster, logger = silent) =>
  buildOperator({
    config: parseConfig([], environment),
    endpoint: fake.endpoint,
    logger,
    onLost: () => {
      throw new Error("lost the lease");
    },
    probe,
  });

function networkCondition(type: string): string | undefined {
  const row = fake.table.row(KINDS.TimeCoinNetwork, "chain", "demo");
  const conditions = row?.object.status?.["conditions"] as
    | { type: string; status: string }[]
    | undefined;
  return conditions?.find((each) => each.type === type)?.status;
}

/** Applies the network, and lets the cluster turn until it is Ready. */
async function bringUp(): Promise<void> {
  const object = networkObject();
  const creationTimestamp = new Date().toISOString().replace(/\.\d+Z$/, "Z");
  const metadata = { ...object.metadata, creationTimestamp };
  fake.table.put({
    kind: KINDS.TimeCoinNetwork,
    object: { ...object, metadata },
    ownership: new Map(),
  });
  const ready = () => {
    cluster.turn();
    return networkCondition("Ready");
  };
  await expect.poll(ready, PATIENT).toBe("True");
}

const PATIENT = { interval: 50, timeout: 60_000 };

const leaseHolder = () =>
  fake.table.row(KINDS.Lease, "chain", "timecoin-operator-default")?.object.spec?.[
    "holderIdentity"
  ];

/** A running operator whose members can be made to hold their responses back. */
function startOperator() {
  const seen = { lists: 0, held: 0 };
  const release = Promise.withResolvers<void>();
  let isHolding = false;
  const stop = new AbortController();
  const done = operatorOf({
    async status(target) {
      if (isHolding) {
        seen.held++;
        await release.promise;
      }
      return await cluster.status(target);
    },
    firstStart: (target, token) => cluster.firstStart(target, token),
    safety: () => cluster.safety(),
    finality: () => cluster.finality(),
    rpc(target) {
      seen.lists++;
      return cluster.rpc(target);
    },
  }).run(stop.signal);
  return {
    seen,
    stop,
    holdResponses() {
      isHolding = true;
    },
    async end() {
      stop.abort();
      release.resolve();
      await done;
    },
  };
}

describe("two operators", () => {
  it("the one that stops frees the Lease while its members have not responded", async () => {
    const leader = startOperator();
    await bringUp();
    leader.holdResponses();
    await expect.poll(() => leader.seen.held, PATIENT).toBeGreaterThan(0);
    leader.stop.abort();
    await expect.poll(leaseHolder, PATIENT).toBeUndefined();
    await leader.end();
  });

  it("the new leader acts by what it asked as the standby", async () => {
    const leader = startOperator();
    await bringUp();
    const standby = startOperator();
    await expect.poll(() => standby.seen.lists, PATIENT).toBeGreaterThan(0);
    standby.holdResponses();
    await leader.end();
    const budget = () => fake.table.row(KINDS.PodDisruptionBudget, "chain", "demo-validators");
    fake.table.remove(budget() ?? expect.unreachable());
    await expect.poll(budget, PATIENT).toBeDefined();
    await standby.end();
  });

  it("the standby writes nothing, also if something is to be repaired", async () => {
    const leader = startOperator();
    await bringUp();
    await leader.end();
    const lease = fake.table.row(KINDS.Lease, "chain", "timecoin-operator-default");
    const budget = fake.table.row(KINDS.PodDisruptionBudget, "chain", "demo-validators");
    if (lease === undefined || budget === undefined) expect.unreachable();
    const spec = { holderIdentity: "another", leaseDurationSeconds: 3_600 };
    fake.table.put({ ...lease, object: { ...lease.object, spec } });
    fake.table.remove(budget);
    fake.seen.length = 0;
    const standby = startOperator();
    await expect.poll(() => standby.seen.lists, PATIENT).toBeGreaterThan(0);
    await standby.end();
    const writes = fake.seen.filter(({ method }) => method !== "GET");
    expect(writes.filter(({ url }) => !url.includes("selfsubjectaccessreviews"))).toEqual([]);
  });
});

describe("the whole operator", () => {
  it("takes the Lease, brings a network up, and leaves in order", async () => {
    const operator = operatorOf();
    const stop = new AbortController();
    const done = operator.run(stop.signal);
    await bringUp();
    expect(operator.isReady()).toBe(true);
    const metrics = await operator.metrics.text();
    const pair = 'namespace="chain",timecoin_dev_network="demo"';
    expect(metrics).toContain(
      `timecoin_operator_network_quorum_margin{network="chain/demo",${pair}}`,
    );
    expect(metrics).toContain(
      `network_condition{${pair},type="Accepted",status="True",reason="Valid"} 1`,
    );
    expect(metrics).toContain('reconcile_total{controller="task",result="terminal"} 0');
    expect(metrics).toContain("timecoin_operator_leader 1");
    expect(metrics).toContain('timecoin_operator_watch_age_seconds{kind="Pod"}');
    stop.abort();
    await done;
    expect(leaseHolder()).toBeUndefined();
    // Nothing that left the process holds a seed, but for the Secrets themselves.
    const secrets = fake.table.all(KINDS.Secret).map(({ data = {} }) => {
      const file = Buffer.from(
        data["node.json"] ?? data["treasury.json"] ?? "",
        "base64",
      ).toString();
      return (JSON.parse(file) as { seed: string }).seed;
    });
    // Of four validators and the treasury.
    expect(secrets).toHaveLength(5);
    const sent = fake.seen.filter(({ url }) => !url.includes("/secrets")).map(({ body }) => body);
    for (const seed of secrets) expect(sent.join("\n")).not.toContain(seed);
  });

  it("works without the right to list nodes", async () => {
    const forbidden = { type: "status", status: 403, reason: "Forbidden" } as const;
    fake.faults.inject({ path: /\/nodes$/, times: Number.POSITIVE_INFINITY }, forbidden);
    const operator = operatorOf();
    const stop = new AbortController();
    const done = operator.run(stop.signal);
    await bringUp();
    expect(operator.isReady()).toBe(true);
    stop.abort();
    await done;
  });

  it("names a CRD that is missing, and takes the Lease only once that is there", async () => {
    const missing = { type: "status", status: 404, reason: "NotFound" } as const;
    fake.faults.inject({ path: /timecointasks$/, times: Number.POSITIVE_INFINITY }, missing);
    const lines: string[] = [];
    const operator = operatorOf(cluster, pino({}, { write: (line: string) => lines.push(line) }));
    const stop = new AbortController();
    const done = operator.run(stop.signal);
    const reported = () =>
      lines.filter((line) => line.includes("CRD timecointasks.timecoin.dev is"));
    await expect.poll(() => reported().length, PATIENT).toBeGreaterThan(1);
    expect([operator.isReady(), leaseHolder()]).toEqual([false, undefined]);
    fake.faults.clear();
    await expect.poll(leaseHolder, PATIENT).toBeDefined();
    stop.abort();
    await done;
  });

  it("ends at once if it is stopped before it leads", async () => {
    const stop = new AbortController();
    stop.abort();
    await operatorOf().run(stop.signal);
    expect(fake.table.all(KINDS.Lease)).toEqual([]);
  });
});

describe("settings", () => {
  it("come from flags before the environment", () => {
    const settings = parseConfig(["--http-port", "9000"], {});
    expect(settings).toMatchObject({
      httpPort: 9000,
      watchNamespace: undefined,
      operatorClass: "default",
      leaderElection: true,
      clusterDomain: "cluster.local",
    });
  });
});

describe("the HTTP server", () => {
  it("serves probes and metrics, and nothing else", async () => {
    let ready = false;
    const metrics = { contentType: "text/plain", text: async () => "m 1\n" };
    const server = await startHttpServer({ port: 0, isReady: () => ready, metrics });
    const address = server.address();
    const port = typeof address === "object" && address !== null ? address.port : 0;
    const get = async (path: string, method = "GET") => {
      const response = await fetch(`http://127.0.0.1:${port}${path}`, { method });
      return response.status;
    };
    expect(await get("/healthz")).toBe(200);
    expect(await get("/readyz")).toBe(503);
    ready = true;
    expect(await get("/readyz")).toBe(200);
    expect(await get("/metrics")).toBe(200);
    expect(await get("/metrics", "POST")).toBe(405);
    expect(await get("/")).toBe(404);
    server.closeAllConnections();
    server.close();
  });
});

interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

describe("the chart's rights", () => {
  const template = new URL("../../charts/timecoin-operator/templates/_names.tpl", import.meta.url);
  const text = readFileSync(template, "utf8");
  const block = /define "timecoin-operator.rules" -}}\n([\s\S]*?)\n{{- end }}/.exec(text)?.[1];
  const rules = parse(block ?? "") as Rule[];
  const verbsOf = (group: string, resource: string) =>
    rules
      .filter(
        ({ apiGroups, resources }) => apiGroups.includes(group) && resources.includes(resource),
      )
      .flatMap(({ verbs }) => verbs);

  it.each(WATCHED)("let it watch %s", (name) => {
    const { group, plural } = KINDS[name];
    expect(verbsOf(group, plural)).toEqual(expect.arrayContaining(["get", "list", "watch"]));
  });

  it("are Secrets by name only, nothing of RBAC, and no wildcard", () => {
    expect(verbsOf("", "secrets")).toEqual(["get", "create", "patch"]);
    const words = rules.flatMap(({ apiGroups, resources, verbs }) => [
      ...apiGroups,
      ...resources,
      ...verbs,
    ]);
    expect(words).not.toContain("*");
    expect(words).not.toContain("rbac.authorization.k8s.io");
    expect(verbsOf("", "pods")).not.toContain("delete");
    // It deletes a network whose ttl is over, and can change no spec.
    expect(verbsOf("timecoin.dev", "timecoinnetworks")).toEqual(["get", "list", "watch", "delete"]);
  });
});

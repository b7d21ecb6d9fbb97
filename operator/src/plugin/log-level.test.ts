// `log-level` against real log level ports, behind a server that forwards ports as the API server does.
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { type AddressInfo, connect as dial } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LevelControl } from "@timecoin/runtime/level-control";
import { closeLevelPort, openLevelPort } from "@timecoin/runtime/level-port";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { type WebSocket, WebSocketServer } from "ws";
import { OperatorBench } from "../../test/operator-bench.ts";
import { KINDS } from "../kube/kinds.ts";
import { PluginError } from "./errors.ts";
import type { Kubectl, Target } from "./kubectl.ts";
import { runPlugin } from "./program.ts";

interface FakePod {
  readonly name: string;
  readonly namespace: string;
  readonly watches: string | undefined;
  readonly levels: LevelControl;
  /** Undefined if log.serveLevel is false. */
  server: Server | undefined;
  container: object;
}

const folder = mkdtempSync(join(tmpdir(), "timecoin-level-"));
const socketPath = join(folder, "proxy");
/** Closes each connection at once, as `kubectl port-forward` does if the pod refuses it. */
const closing = createServer().on("connection", (socket) => socket.destroy());
const proxy = createServer();
let bench: OperatorBench;
let pods: Map<string, FakePod>;
let calls: string[];
let allows: { proxy: boolean; forward: boolean };

const portOf = (server: Server): number => (server.address() as AddressInfo).port;
const levelsOf = (prefix: string): string[] =>
  [...pods.values()]
    .filter(({ name }) => name.startsWith(prefix))
    .map(({ levels }) => levels.state().level);

function podNamed(name: string): FakePod {
  const pod = pods.get(name);
  if (pod === undefined) throw new Error(`no pod ${name}`);
  return pod;
}

/** An operator's pod has `watches`. */
async function addPod(name: string, namespace: string, watches?: string): Promise<void> {
  const log = { setLevel: () => undefined, warn: () => undefined };
  const levels = new LevelControl({ configured: "info", log });
  const server = await openLevelPort({ levels, log, port: 0 });
  const container = { started: true, state: { running: {} } };
  pods.set(name, { name, namespace, watches, levels, server, container });
}

function relay(socket: WebSocket, { server }: FakePod): void {
  for (const channel of [0, 1]) socket.send(Buffer.of(channel, 0xc5, 0x5d));
  if (server === undefined) {
    socket.send(Buffer.from("\u0001dial tcp4 127.0.0.1:24005: connect: connection refused"));
    return socket.close();
  }
  const pod = dial(portOf(server), "127.0.0.1");
  socket.on("message", (message: Buffer) => pod.write(message.subarray(1)));
  pod.on("data", (data: Buffer) => socket.send(Buffer.concat([Buffer.of(0), data])));
  pod.on("close", () => socket.close());
}

beforeAll(async () => {
  bench = await OperatorBench.start();
  bench.applyNetwork();
  await bench.converge();
  new WebSocketServer({ server: proxy, verifyClient: () => allows.proxy }).on(
    "connection",
    (socket, { url = "" }) => {
      const [, namespace, name = ""] =
        /namespaces\/(.*)\/pods\/(.*)\/portforward\?ports=24005$/.exec(url) ?? [];
      if (podNamed(name).namespace === namespace) relay(socket, podNamed(name));
      else socket.close();
    },
  );
  await once(proxy.listen(socketPath), "listening");
  await once(closing.listen(0, "127.0.0.1"), "listening");
});
afterAll(async () => {
  proxy.close();
  closing.close();
  rmSync(folder, { recursive: true });
  await bench.close();
});
beforeEach(async () => {
  [pods, calls, allows] = [new Map(), [], { proxy: true, forward: true }];
  for (const { metadata } of bench.fake.table.all(KINDS.Pod))
    await addPod(metadata.name ?? "", metadata.namespace ?? "");
  for (const name of ["operator-a", "operator-b"]) await addPod(name, "system", "");
});
afterEach(() => {
  for (const { server } of pods.values()) closeLevelPort(server);
});

function objectOf({ name, namespace, watches, container }: FakePod): object {
  const status = {
    name: watches === undefined ? "timed" : "operator",
    image: "old:1",
    ...container,
  };
  const env = [{ name: "TIMECOIN_OPERATOR_WATCH_NAMESPACE", value: watches || undefined }];
  return {
    metadata: { name, namespace },
    spec: { containers: [{ env }] },
    status: { phase: "Running", containerStatuses: [status] },
  };
}

function get({ namespace }: Target, args: readonly string[]): object | undefined {
  const [, plural, selector = ""] = args;
  if (plural === KINDS.TimeCoinNetwork.plural) return bench.object("TimeCoinNetwork", selector);
  if (plural !== "pods") return { items: bench.fake.table.all(KINDS.TimeCoinNode) };
  const found = [...pods.values()].filter((pod) =>
    selector.includes("timecoin-operator")
      ? pod.watches !== undefined &&
        (args.includes("--all-namespaces") || pod.namespace === namespace)
      : pod.watches === undefined,
  );
  return { items: found.map(objectOf) };
}

const connect = (target: Target): Kubectl => ({
  run(args) {
    calls.push(args[0] ?? "");
    return Promise.resolve(JSON.stringify(get(target, args)));
  },
  show: () => Promise.resolve(),
  forward(pod, _port, work) {
    calls.push("port-forward");
    if (allows.forward) return work(`http://127.0.0.1:${portOf(podNamed(pod).server ?? closing)}`);
    return Promise.reject(new PluginError("PLUGIN_KUBECTL", 'cannot create "pods/portforward"'));
  },
  proxy(work) {
    calls.push("proxy");
    return work(socketPath);
  },
});

async function plugin(line: string) {
  const texts = { out: "", err: "" };
  const out = (text: string) => void (texts.out += text);
  const err = (text: string) => void (texts.err += text);
  return { code: await runPlugin({ connect, out, err }, line.split(" ")), ...texts };
}

it("changes all members through one kubectl, and writes no object", async () => {
  const { code, out } = await plugin("log-level demo DEBUG --for 10m");
  expect([code, levelsOf("demo"), levelsOf("operator")]).toEqual([
    0,
    Array(4).fill("debug"),
    ["info", "info"],
  ]);
  expect(out).toMatch(/^MEMBER +LEVEL +CONFIGURED +RETURNS\nval-0 +debug +info +in \d+m/);
  expect(calls).toEqual(["get", "get", "get", "proxy"]);
});

it("changes the named members only, and shows all levels", async () => {
  const { out } = await plugin("log-level demo warn --member val-1 --member VAL-3,val-1");
  expect(out.match(/warn +info +at its next start/g)).toHaveLength(2);
  expect(JSON.parse((await plugin("log-level demo --json")).out)).toEqual(
    ["info", "warn", "info", "warn"].map((level, index) => ({
      name: `val-${index}`,
      level,
      configured: "info",
      remainingMs: null,
    })),
  );
});

it.each([true, false])(
  "names each member that it could not change (proxy: %s)",
  async (isAllowed) => {
    allows.proxy = isAllowed;
    closeLevelPort(podNamed("demo-val-0-0").server);
    podNamed("demo-val-0-0").server = undefined;
    podNamed("demo-val-1-0").container = { state: { waiting: { reason: "CrashLoopBackOff" } } };
    closeLevelPort(podNamed("demo-val-2-0").server);
    pods.delete("demo-val-2-0");
    const { code, out, err } = await plugin("log-level demo debug --json");
    expect(JSON.parse(out)).toMatchObject([
      { name: "val-0", error: expect.stringContaining("it has no log level port") },
      { name: "val-1", error: "it is not running: CrashLoopBackOff" },
      { name: "val-2", error: "it has no pod" },
      { name: "val-3", level: "debug" },
    ]);
    const message = "the level was not changed on 3 of 4: val-0, val-1, val-2";
    expect([code, JSON.parse(err)]).toMatchObject([
      1,
      { error: { code: "PLUGIN_INCOMPLETE", message } },
    ]);
    expect(calls.includes("port-forward")).toBe(!isAllowed);
    podNamed("demo-val-0-0").container = { state: { running: {} } };
    expect((await plugin("log-level demo")).out).toContain("val-0: it is still starting");
  },
);

it("changes nothing for a user who may not forward ports, and quotes the refusal", async () => {
  allows = { proxy: false, forward: false };
  const { code, out } = await plugin("log-level demo debug");
  expect([code, levelsOf("demo")]).toEqual([1, Array(4).fill("info")]);
  expect(out).toContain('val-3: cannot create "pods/portforward"');
});

it.each(["", " -n system", " -n served"])(
  "changes all replicas of the operator%s",
  async (flag) => {
    const { code, out } = await plugin(`log-level --operator debug${flag}`);
    expect([code, levelsOf("operator"), levelsOf("demo")]).toEqual([
      0,
      ["debug", "debug"],
      Array(4).fill("info"),
    ]);
    expect(out).toMatch(/^operator-b +debug/m);
  },
);

it("does not guess among operators, or take one that serves another namespace", async () => {
  await addPod("operator-c", "team", "team");
  expect((await plugin("log-level --operator debug")).err).toMatch(
    /PLUGIN_NO_OPERATOR.*pass -n system or -n team/,
  );
  expect(levelsOf("operator")).toEqual(["info", "info", "info"]);
  await plugin("log-level --operator debug -n served");
  expect(levelsOf("operator")).toEqual(["debug", "debug", "info"]);
});

it.each([
  ["", "name a network"],
  [" demo loud", "'loud' is not a log level; expected debug or info or warn or error"],
  [" demo debug --for soon", "such as 1m30s"],
  [" demo debug --for 0", "expected 1 to 604800 seconds"],
  [" demo debug --for 169h", "expected 1 to 604800 seconds"],
  [" demo --for 1m", "--for needs a level"],
  [" demo debug --operator", "--operator takes no network"],
  [" --operator debug --member val-0", "cannot be used with"],
])("rejects log-level%s before it starts kubectl", async (line, complaint) => {
  expect(await plugin(`log-level${line}`)).toEqual({
    code: 2,
    out: "",
    err: expect.stringContaining(complaint),
  });
  expect(calls).toEqual([]);
});

it("changes nobody if one named member is unknown", async () => {
  const { code, err } = await plugin("log-level demo debug --member val-0,val-9");
  expect([code, levelsOf("demo")]).toEqual([1, Array(4).fill("info")]);
  expect(err).toMatch(/PLUGIN_USAGE.*val-9/);
});

it.each([
  ["demo d", "debug"],
  ["--operator w", "warn"],
  ["demo debug --member val-2", "val-2"],
  ["demo --member val-2 e", "error"],
  ["demo debug --for 10", "10m"],
  ["demo debug --m", "--member"],
])("completes log-level %s", async (line, offered) => {
  expect((await plugin(`__complete log-level ${line}`)).out).toBe(`${offered}\n:4\n`);
});

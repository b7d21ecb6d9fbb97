// The daemon's HTTP listeners: operations, RPC, the admin API over TLS, and a pod's log level port.
// Each has its own port and connection slots, so that the clients of one cannot exhaust another.
// All their code is loaded at the start, because loading it for a request would pause consensus.

import type { RequestListener } from "node:http";
import { type InvariantError, ok, type Result } from "@timecoin/protocol/types/errors";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { LevelControl } from "@timecoin/runtime/level-control";
import { closeLevelPort, openLevelPort } from "@timecoin/runtime/level-port";
import { parsePeerAddress } from "@timecoin/runtime/peer-address";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { type HttpListener, listenHttp } from "../adapters/http/http-server.ts";
import { PausedConnections } from "../adapters/http/paused-connections.ts";
import type { NodeLog } from "../adapters/log.ts";
import type { PromMetrics } from "../adapters/metrics.ts";
import { systemClock, threadCpuMs } from "../adapters/system-clock.ts";
import type { NodeIdentity } from "../adapters/ws-transport/handshake/node-identity.ts";
import type { WsTransport } from "../adapters/ws-transport/ws-transport.ts";
import type { Driver } from "../driver/driver.ts";
import type { Faults } from "../faults/open-faults.ts";
import type { AdminAppOptions } from "../ops/admin-app.ts";
import type { AdminControls, Reloaded } from "../ops/admin-controls.ts";
import { createOpsApp, type OpsAppOptions } from "../ops/ops-app.ts";
import type { NodeApi } from "../rpc/node-api.ts";
import type { Refusals } from "../rpc/refusals.ts";
import { busyBody, createRpcApp } from "../rpc/rpc-app.ts";
import { SubscriptionServer } from "../rpc/subscriptions/subscription-server.ts";
import type { PeersFile } from "./peers-file.ts";
import { ConfigReload } from "./reload.ts";
import type { ShutdownSteps } from "./shutdown-steps.ts";

interface Tools {
  readonly config: NodeConfig;
  readonly log: NodeLog;
  readonly metrics: PromMetrics;
}

interface OpsOptions
  extends Pick<OpsAppOptions, "grantFirstStart" | "serveBackup" | "receiveChunk"> {
  readonly status: () => NodeStatus;
  readonly isStarted: () => boolean;
  /** Sets the gauges that are read at the time of a scrape. */
  readonly measure: () => void;
}

export async function openOps(
  { config, log, metrics }: Tools,
  { status, isStarted, measure, ...routes }: OpsOptions,
): Promise<HttpListener> {
  const { contentType } = metrics;
  const text = (): Promise<string> => {
    measure();
    return metrics.text();
  };
  const app = createOpsApp({
    facts: { nowMs: () => Date.now(), isStarted, status },
    takesTurns: config.ops.takeTurns,
    metrics: { contentType, text },
    ...routes,
    log: log.child({ part: "ops" }),
  });
  return await listenHttp(app, { what: "operations", ...config.ops });
}

interface LevelOptions extends Pick<Tools, "config" | "log"> {
  readonly env: Readonly<Record<string, string | undefined>>;
}

/**
 * The control of the log level, and its port. A pod has the port by default, so the operator need not
 * configure it: that would restart every member, and an older image would reject the key.
 */
export async function openLevels(
  { config, log, env }: LevelOptions,
  steps: ShutdownSteps,
): Promise<LevelControl> {
  const { level: configured, serveLevel = env["KUBERNETES_SERVICE_HOST"] !== undefined } =
    config.log;
  const levels = new LevelControl({ configured, log: log.child({ part: "admin" }) });
  if (serveLevel) {
    const server = await openLevelPort({ levels, log });
    steps.add("log level port", () => closeLevelPort(server));
  }
  return levels;
}

export interface RpcOptions extends Tools {
  readonly api: NodeApi;
  readonly isReady: () => boolean;
  readonly refusals: Refusals;
  readonly crash: (error: InvariantError) => void;
}

function rpcAppOf({ config, log, ...options }: RpcOptions): RequestListener {
  const monotonicMs = (): number => systemClock.monotonicMs();
  const paused = new PausedConnections(monotonicMs);
  return createRpcApp({
    ...options,
    ...config.rpc,
    log: log.child({ part: "rpc" }),
    monotonicMs,
    cpuMs: threadCpuMs,
    slowDown: (socket, refusedCalls, isFlood) => paused.pause(socket, refusedCalls, isFlood),
    delay: (refusedCalls, isFlood) => paused.delay(refusedCalls, isFlood),
  });
}

export async function openRpc(
  options: RpcOptions & { readonly faults: Faults | undefined },
): Promise<HttpListener> {
  const { config, log, api, faults } = options;
  const app = rpcAppOf(options);
  const subscriptions = new SubscriptionServer({
    ...options,
    ...config.rpc,
    log: log.child({ part: "rpc" }),
    monotonicMs: () => systemClock.monotonicMs(),
    cpuMs: threadCpuMs,
  });
  return await listenHttp(faults?.rpc(app, api) ?? app, {
    what: "RPC",
    ...config.rpc,
    webSockets: subscriptions,
    onFull: () => {
      options.refusals.count("connections", "total");
      return busyBody("the node has too many connections");
    },
  });
}

/**
 * Uses the peer links' certificate, so a client that knows the node id can authenticate the node.
 */
async function openAdmin(
  { config, log, identity, faults, rpc, requestStop }: ControlOptions,
  controls: AdminControls,
  token: AdminAppOptions["token"],
): Promise<HttpListener> {
  // Express is 1.2 MB of code, which a node without an admin API never needs.
  const { createAdminApp } = await import("../ops/admin-app.ts");
  const { nodeWallet } = await import("./node-wallet.ts");
  const app = createAdminApp({
    rpc: rpcAppOf({ ...rpc, api: { ...rpc.api, wallet: nodeWallet(rpc), requestStop } }),
    controls,
    token,
    log: log.child({ part: "admin" }),
    addMore: faults && ((routes) => faults.addRoutes(routes)),
  });
  const { host, port } = config.admin;
  return await listenHttp(app, { what: "admin", host, port, tls: identity.serverOptions() });
}

interface ControlOptions {
  readonly config: NodeConfig;
  readonly readConfig: () => Result<NodeConfig>;
  readonly log: NodeLog;
  readonly requestStop: () => void;
  readonly levels: LevelControl;
  readonly identity: NodeIdentity;
  readonly transport: WsTransport;
  readonly peersFile: PeersFile | undefined;
  readonly driver: Driver;
  readonly rpc: RpcOptions;
  readonly faults: Faults | undefined;
  readonly lifecycle: { draining: boolean; readonly stopping: AbortController };
}

interface Control {
  /** Undefined if no token file is configured. */
  readonly admin: HttpListener | undefined;
  readonly reload: () => Result<Reloaded>;
}

/**
 * Sets up runtime control: configuration reload, and the admin API if a token file is configured.
 * Apart from bans, their changes last only until the process exits.
 * @throws CodedError ADMIN_TOKEN_FILE, and what opening a listener throws.
 */
export async function openControl(options: ControlOptions): Promise<Control> {
  const configuration = new ConfigReload(options);
  const reload = (): Result<Reloaded> => configuration.reload();
  if (options.config.admin.tokenFile === undefined) return { admin: undefined, reload };
  const controls = adminControls(options, reload);
  const admin = await openAdmin(options, controls, () => configuration.token);
  return { admin, reload };
}

/** The source of an address in the address book, when that source is not a peer. */
const OPERATOR = "operator";

function adminControls(options: ControlOptions, reload: () => Result<Reloaded>): AdminControls {
  const { levels, transport, driver, lifecycle } = options;
  return {
    bans: transport.bans,
    levels,
    peers: () =>
      driver.peers.all().map(({ peer }) => ({
        id: peer.id,
        address: peer.address,
        linkIp: peer.linkIp,
        role: peer.role,
        inbound: !peer.outbound,
        connectedAtMs: peer.connectedAtMs,
      })),
    addPeer: (address) => {
      const parsed = parsePeerAddress(address);
      if (!parsed.ok) return parsed;
      transport.learn([address], OPERATOR);
      return ok(address);
    },
    dropPeer: (id) => {
      const isLinked = transport.peers().some((peer) => peer.id === id);
      if (isLinked) transport.disconnect(id, "dropped by the operator", 0);
      return isLinked;
    },
    isDraining: () => lifecycle.draining,
    setDraining: (isDraining) => {
      lifecycle.draining = isDraining || lifecycle.stopping.signal.aborted;
    },
    reload,
  };
}

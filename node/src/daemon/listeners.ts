// The daemon's HTTP listeners: operations, RPC, and the admin API over TLS. Each has its own port
// and connection slots, so that the clients of one cannot exhaust another.

import type { InvariantError } from "@timecoin/protocol/types/errors";
import type { NodeConfig } from "@timecoin/sdk/node/config";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { type HttpListener, listenHttp } from "../adapters/http/http-server.ts";
import type { NodeLog } from "../adapters/log.ts";
import type { PromMetrics } from "../adapters/metrics.ts";
import { systemClock, threadCpuMs } from "../adapters/system-clock.ts";
import type { NodeIdentity } from "../adapters/ws-transport/handshake/node-identity.ts";
import type { Faults } from "../faults/open-faults.ts";
import type { AdminFacts } from "../ops/admin-facts.ts";
import type { BearerToken } from "../ops/bearer-token.ts";
import { createOpsApp } from "../ops/ops-app.ts";
import type { NodeFacts } from "../rpc/node-facts.ts";
import { createRpcApp } from "../rpc/rpc-app.ts";
import { measureSync } from "./status/sync-state.ts";

interface Tools {
  readonly config: NodeConfig;
  readonly log: NodeLog;
  readonly metrics: PromMetrics;
}

interface OpsOptions {
  readonly status: () => NodeStatus;
  readonly isStarted: () => boolean;
}

export async function openOps(
  { config, log, metrics }: Tools,
  { status, isStarted }: OpsOptions,
): Promise<HttpListener> {
  const { contentType } = metrics;
  const text = (): Promise<string> => {
    measureSync(metrics, status().sync);
    return metrics.text();
  };
  const app = createOpsApp({
    facts: { nowMs: () => Date.now(), isStarted, status },
    metrics: { contentType, text },
    log: log.child({ part: "ops" }),
  });
  return await listenHttp(app, { what: "operations", ...config.ops });
}

export interface RpcOptions extends Tools {
  readonly facts: NodeFacts;
  readonly isReady: () => boolean;
  readonly crash: (error: InvariantError) => void;
}

const rpcAppOf = ({ config, log, ...options }: RpcOptions) =>
  createRpcApp({
    ...options,
    ...config.rpc,
    log: log.child({ part: "rpc" }),
    monotonicMs: () => systemClock.monotonicMs(),
    cpuMs: threadCpuMs,
  });

export async function openRpc(options: RpcOptions): Promise<HttpListener> {
  return await listenHttp(rpcAppOf(options), { what: "RPC", ...options.config.rpc });
}

interface AdminListenerOptions {
  readonly config: NodeConfig;
  readonly log: NodeLog;
  readonly identity: NodeIdentity;
  readonly facts: AdminFacts;
  readonly token: () => BearerToken;
  readonly faults: Faults | undefined;
  readonly rpc: RpcOptions;
}

/**
 * Uses the peer links' certificate, so a client that knows the node id can authenticate the node.
 */
export async function openAdmin(options: AdminListenerOptions): Promise<HttpListener> {
  const { config, log, identity, facts, token, faults, rpc } = options;
  // Loaded lazily: express is 1.2 MB of code that a node without an admin token does not need.
  const { createAdminApp } = await import("../ops/admin-app.ts");
  const { nodeWallet } = await import("./node-wallet.ts");
  const app = createAdminApp({
    rpc: rpcAppOf({ ...rpc, facts: { ...rpc.facts, wallet: nodeWallet(rpc) } }),
    facts,
    token,
    log: log.child({ part: "admin" }),
    addMore: faults && ((routes) => faults.addRoutes(routes)),
  });
  const { host, port } = config.admin;
  return await listenHttp(app, { what: "admin", host, port, tls: identity.serverOptions() });
}

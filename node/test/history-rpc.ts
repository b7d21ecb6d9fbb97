// The RPC and the subscriptions of a node, on a real store and its history.

import type { Genesis } from "@timecoin/protocol/genesis";
import { GENESIS_HASH, sampleGenesis } from "@timecoin/protocol/test/ledger-fixtures";
import { expect, onTestFinished } from "vitest";
import { listenHttp } from "../src/adapters/http/http-server.ts";
import type { PaymentHistory } from "../src/history/api.ts";
import type { Store } from "../src/ports.ts";
import { blockHashesOf } from "../src/rpc/block-hashes.ts";
import { createRpcApp } from "../src/rpc/rpc-app.ts";
import { SUBSCRIPTION_LIMITS } from "../src/rpc/subscriptions/limits.ts";
import { SubscriptionServer } from "../src/rpc/subscriptions/subscription-server.ts";
import { FakeNode } from "./fake-node.ts";
import { RecordedMetrics } from "./recorded-metrics.ts";

/** Returns the URL. It sends a heartbeat every 20 ms. */
export async function serveHistory(
  store: Store,
  history: PaymentHistory,
  state?: Genesis["state"],
): Promise<string> {
  const { api } = new FakeNode();
  const ignore = (): void => {};
  const options = {
    api: {
      ...api,
      history,
      genesis: { ...api.genesis, timeMs: sampleGenesis().timeMs, ...(state && { state }) },
      genesisHash: GENESIS_HASH,
      store,
      head: () => store.head() ?? api.head(),
      blockHashAt: blockHashesOf(store),
    },
    log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    metrics: new RecordedMetrics(),
    corsOrigins: [],
    monotonicMs: () => performance.now(),
    cpuMs: () => 0,
    crash: expect.unreachable as (error: unknown) => void,
  };
  const limits = { maxSubscribers: 9, maxSubscribedAddresses: 99, maxBatch: 2, maxBodyBytes: 4096 };
  const webSockets = new SubscriptionServer({
    ...options,
    ...limits,
    limits: { ...SUBSCRIPTION_LIMITS, heartbeatMs: 20 },
  });
  const app = createRpcApp({ ...options, ...limits, isReady: () => true });
  const listener = await listenHttp(app, { what: "RPC", host: "127.0.0.1", port: 0, webSockets });
  onTestFinished(() => listener.close(0));
  return listener.url;
}

export async function take<T>(events: AsyncIterable<T>, count: number): Promise<T[]> {
  const taken: T[] = [];
  for await (const event of events) if (taken.push(event) === count) break;
  return taken;
}

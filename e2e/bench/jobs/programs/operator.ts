// The operator with its default settings, for a fake cluster: `operator API_URL PROBE_URL`. The pods of that cluster
// have addresses at which nothing runs, so every request for a member goes to PROBE_URL (cluster-front.ts).

import { Agent } from "node:http";
import { parseConfig } from "@timecoin/operator/config";
import { operatorLogger } from "@timecoin/operator/logger";
import type { NodeProbe } from "@timecoin/operator/observe/health/collector";
import { buildOperator } from "@timecoin/operator/operator";
import { fetchWith, send } from "@timecoin/sdk/client/http";
import type { ProbeRequest } from "../cluster-front.ts";

const [apiUrl = "", probeUrl = ""] = process.argv.slice(2);
const HTTP = { fetch: fetchWith(new Agent({ keepAlive: true })), timeoutMs: 60_000 };

async function ask<T>(request: ProbeRequest): Promise<T> {
  const { status, text } = await send(probeUrl, HTTP, JSON.stringify(request));
  if (status !== 200) throw new Error(text);
  return (JSON.parse(text) as { result: T }).result;
}

const probe: NodeProbe = {
  status: ({ address }) => ask({ kind: "status", address }),
  safety: ({ address }) => ask({ kind: "safety", address }),
  finality: ({ address }) => ask({ kind: "finality", address }),
  firstStart: ({ address }, token) => ask({ kind: "firstStart", address, token }),
  rpc: ({ address }) => ({
    url: address,
    call: (method, params) => ask({ kind: "rpc", address, method, params }),
  }),
};

const config = parseConfig([], { POD_NAME: "operator-0", POD_NAMESPACE: "timecoin-system" });
await buildOperator({
  config,
  endpoint: { server: new URL(apiUrl), requestOptions: async () => ({ headers: {} }) },
  logger: operatorLogger(config),
  onLost: () => process.exit(1),
  probe,
}).run(new AbortController().signal);

// Observing a node must not pause it. Loading a module stops its event loop, so no request may load one.

import { readFileSync } from "node:fs";
import { adminUrlOf, opsUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { RPC_METHODS } from "@timecoin/node/rpc/method-table";
import { type AdminCall, callAdmin } from "@timecoin/sdk/client/admin-client";
import { RemoteError } from "@timecoin/sdk/client/rpc-client";
import { expect, it } from "vitest";
import { fromRoot } from "../../tools/network/product-images.ts";
import { withNetwork } from "../harness/processes/local-network.ts";

const LOG_LOADS = `
import { writeSync } from "node:fs";
import { registerHooks } from "node:module";
import { isMainThread } from "node:worker_threads";
if (isMainThread) registerHooks({ load: (url, context, next) => (writeSync(2, "loads " + url + "\\n"), next(url, context)) });`;

const OPS_PATHS = ["status", "metrics", "livez", "startupz", "readyz", "caught-up", "safe-to-stop"];

const ADMIN_CALLS: readonly AdminCall[] = [
  ...["rounds", "faults", "links", "disk", "peers", "bans", "drain", "log-level"].map(
    (path): AdminCall => ({ method: "GET", path: `/${path}` }),
  ),
  { method: "PUT", path: "/faults/slow", body: { ttlMs: 60_000, network: { delayMs: 1 } } },
  { method: "DELETE", path: "/faults/slow" },
  { method: "POST", path: "/reload" },
];

it("loads no module for a request of the runner, the operator, Prometheus or the console", async () => {
  const plan = {
    validators: 1,
    faultInjection: true,
    // A bundle would hide when it first runs a module.
    entry: fromRoot("node/src/timed.ts"),
    nodeFlags: ["--import", `data:text/javascript,${encodeURIComponent(LOG_LOADS)}`],
  };
  await withNetwork(plan, async (network) => {
    const node = network.node(0);
    const loads = (): readonly string[] => node.log().match(/^loads .*/gm) ?? [];
    node.start();
    await node.waitForLog("node started", 120_000);
    const atStart = loads();
    expect(atStart.join()).toContain("daemon/listeners.ts");

    for (const path of OPS_PATHS) await (await fetch(`${opsUrlOf(node.plan)}/${path}`)).text();
    const token = readFileSync(network.paths.adminToken(node.plan.name), "utf8").trim();
    const admin = { url: adminUrlOf(node.plan), nodeId: (await node.answer()).self.nodeId, token };
    for (const call of ADMIN_CALLS) await callAdmin(admin, call);
    await node.waitForHeight(1, 120_000);
    const refusal = (error: unknown): void => expect(error).toBeInstanceOf(RemoteError);
    for (const { name } of RPC_METHODS.filter((method) => /^(get|list)/.test(method.name)))
      for (const params of [[], [1]]) await node.rpc(name, params).catch(refusal);

    expect(loads().slice(atStart.length)).toEqual([]);
  });
});

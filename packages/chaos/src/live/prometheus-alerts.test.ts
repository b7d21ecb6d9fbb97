// The Prometheus client against a server of the test's own. e2e/process/chaos.test.ts uses a real Prometheus.

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { Alerts } from "../plan/alerts.ts";
import { PrometheusAlerts } from "./prometheus-alerts.ts";

async function serving(status: number, body: unknown) {
  const paths: string[] = [];
  const server = createServer((request, response) => {
    paths.push(request.url?.split("?")[0] ?? "");
    response.writeHead(status, { location: "/login" }).end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const prometheus = `http://127.0.0.1:${(server.address() as AddressInfo).port}/prefix/`;
  const alerts = Alerts.parse({ prometheus, firing: ["Down"] });
  return { source: new PrometheusAlerts(alerts, { namespace: "qa", name: "demo" }), paths };
}

it("leaves out the alerts of other networks", async () => {
  const alert = { alertname: "Down", alertstate: "firing", namespace: "qa" };
  const result = [
    { ...alert, timecoin_dev_network: "demo", timecoin_dev_member: "val-1" },
    { ...alert, timecoin_dev_network: "other", timecoin_dev_member: "val-2" },
    { ...alert, namespace: "timecoin-system", alertstate: "pending" },
  ].map((metric) => ({ metric }));
  const { source, paths } = await serving(200, { status: "success", data: { result } });
  expect(await source.active()).toEqual([
    { name: "Down", state: "Firing", member: "val-1" },
    { name: "Down", state: "Pending", member: undefined },
  ]);
  expect(paths).toEqual(["/prefix/api/v1/query"]);
});

it.each([
  [400, { status: "error", errorType: "bad_data", error: "bad regexp" }, /request: bad regexp$/],
  [200, { private: "page" }, /sent status 200 and no response of its API for \/api\/v1\/query$/],
  [302, {}, /cannot be reached: .*a redirect is not followed/],
])("never takes status %i with %j for silence", async (status, body, reason) => {
  const { source, paths } = await serving(status, body);
  await expect(source.active()).rejects.toThrow(reason);
  expect(paths).toHaveLength(1);
});

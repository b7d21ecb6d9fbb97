import { expect, it } from "vitest";
import { podFactsOf, runsAnything } from "./read.ts";

it("does not take an injected sidecar for the node", () => {
  const containers = [
    { name: "proxy", image: "proxy:9", state: { running: {} } },
    { name: "timed", image: "timed:1", state: { waiting: { reason: "CrashLoopBackOff" } } },
  ];
  const status = { containerStatuses: containers };
  const pod = { apiVersion: "v1", kind: "Pod", metadata: {}, spec: { containers }, status };
  expect(podFactsOf(pod)).toMatchObject({ running: false, image: "timed:1" });
  expect(runsAnything(pod)).toBe(true);
});

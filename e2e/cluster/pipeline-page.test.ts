// Runs docs/ci.md from creation to deletion, and the troubleshooting guide's commands on the same network.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { followGuide } from "../tools/network/guides.ts";
import { waitFor } from "../tools/wait-for.ts";
import { useCluster } from "./setup.ts";

const WAIT_MS = 360_000;
/** No load and no time limits, because other test files share the cores. */
const EXPERIMENT = `
baseline: 1s
steps: [{name: cut, for: 10s, faults: [{target: {count: 1}, partition: {}}]}]
slo: {noProgress: 60s}
`;

const fixture = useCluster("pipeline");

it("creates, tests and deletes a network, and leaves no key or claim", async () => {
  const { kube, product } = fixture();
  const atHand = mkdtempSync(join(tmpdir(), "timecoin-pipeline-"));
  onTestFinished(() => rmSync(atHand, { recursive: true }));
  writeFileSync(join(atHand, "cut.yaml"), EXPERIMENT);
  const follow = (page: string, heading: string) =>
    followGuide(kube, heading, {
      page,
      member: "val-0",
      tag: product.tag,
      atHand,
      variables: { IMAGE: product.repository, EXPERIMENT: "cut.yaml" },
      timeoutMs: WAIT_MS,
    });

  await follow("ci.md", "Create");
  expect(await follow("ci.md", "Wait")).toContain("demo-rpc.pipeline.svc");
  expect(await follow("troubleshooting", "Ready is False")).toMatch(/^Accepted=True Valid: /m);
  expect(await follow("troubleshooting", "The chain is halted")).toContain("val-3");
  expect(await follow("ci.md", "Test")).toContain("Passed");
  expect(await follow("ci.md", "Collect")).toContain("diagnosis.json");
  await follow("ci.md", "Delete");
  await waitFor("the network's keys and claims are gone", WAIT_MS, async () => {
    const selector = ["-l", "timecoin.dev/network=demo", "-o", "name"];
    const { stdout } = await kube.run(["get", "secrets,pvc", ...selector]);
    return stdout.trim() === "" ? { done: undefined } : { waiting: stdout };
  });
});

import type { Genesis } from "@timecoin/protocol/genesis";
import { fakeStatus } from "@timecoin/sdk/test/fake-status";
import { afterEach, expect, it, vi } from "vitest";
import { ChaosTwin } from "../../test/chaos-twin.ts";
import { runExperiment } from "../experiment-run.ts";
import { ExperimentSpec } from "../plan/experiment.ts";
import { reportFilesOf } from "../verdict/report-files.ts";
import { Summary, summaryLines } from "../verdict/summary.ts";
import { type TestedOptions, withTested } from "./with-tested.ts";

afterEach(() => vi.unstubAllGlobals());

const RUN = { name: "trial", seed: 1, startedAt: "2026-01-01T00:00:00.000Z", replay: "again" };
const SPEC = ExperimentSpec.parse({
  steps: [
    { name: "one", for: "5s", faults: [{ target: { count: 1 }, process: { action: "Kill" } }] },
  ],
});
const PARAMETERS = { minFee: 5n, admissionKey: new Uint8Array(32), minBlockMs: 50 };
const WORKER = { model: "m7g.large", cores: 2, memoryBytes: 2 ** 33, platform: "linux/arm64" };

/** The members a, b and c report these versions. `during` changes them while the experiment runs. */
async function filesOf(versions: Record<string, string>, during: Record<string, string> = {}) {
  vi.stubGlobal("fetch", (url: string) => {
    const version = versions[new URL(url).hostname];
    const status = version === undefined ? {} : fakeStatus({ version, commit: "a".repeat(40) });
    return Promise.resolve(Response.json(status));
  });
  const { nodeId } = fakeStatus().self;
  const options: TestedOptions = {
    place: "Cluster",
    members: ["a", "b", "c"].map((name) => ({ name, publicKey: name, nodeId, power: 1 })),
    urlOf: (name) => `http://${name}`,
    genesis: { profile: "Testnet", parameters: PARAMETERS as Genesis["parameters"] },
    setup: { settings: { logLevel: "<warn>" }, workers: [{ ...WORKER, members: ["a", "b", "c"] }] },
    originOf: (name) => ({ commit: "of the host", image: `timed:${versions[name]}` }),
  };
  const network = new ChaosTwin();
  const hooks = { stop: new AbortController().signal, say: () => undefined };
  const seen = await withTested(options, () => {
    Object.assign(versions, during);
    return runExperiment({ spec: SPEC, network, clock: network.clock, ...hooks });
  });
  return reportFilesOf(RUN, SPEC, seen);
}

it("names the build, the settings and the hardware in every form of the report, as text", async () => {
  const { report, files } = await filesOf({ a: "1<2", b: "1<2", c: "1<2" });
  expect(report.tested?.settings).toEqual({
    validators: 3,
    "chain.profile": "Testnet",
    "chain.minBlockMs": 50,
    "chain.minFee": "5",
    logLevel: "<warn>",
  });
  expect(summaryLines(Summary.parse(JSON.parse(files["report.json"])))).toEqual(
    expect.arrayContaining([
      "build: 1<2, commit aaaaaaaaaaaa, image timed:1<2",
      "workers: 1 × m7g.large, 2 cores, 8 GiB, linux/arm64",
      expect.stringMatching(/^settings: validators 3, .*logLevel <warn>$/),
    ]),
  );
  for (const file of ["junit.xml", "report.html"] as const)
    for (const text of ["1&lt;2, commit aaaaaaaaaaaa, image timed:1&lt;2", "&lt;warn&gt;", "m7g"])
      expect(files[file]).toContain(text);
});

it("names the builds at the end only if a member has changed its build", async () => {
  const upgraded = await filesOf({ a: "1", b: "1", c: "1" }, { b: "2" });
  expect(upgraded.report.tested).toMatchObject({
    builds: [{ version: "1", members: ["a", "b", "c"] }],
    buildsAtEnd: [
      { version: "1", members: ["a", "c"] },
      { version: "2", image: "timed:2", members: ["b"] },
    ],
  });
  const late = await filesOf({ a: "1", b: "1" }, { c: "1" });
  expect(late.report.tested).not.toHaveProperty("buildsAtEnd");
});

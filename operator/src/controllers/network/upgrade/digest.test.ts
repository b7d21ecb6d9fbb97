// The status reports the version that runs, and a digest decides that.

import { afterEach, beforeEach, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import { podFactsOf } from "../../../observe/object-facts.ts";

const repository = "registry.example/timed";
const [OLD, NEW] = ["a", "b"].map((digit) => `sha256:${digit.repeat(64)}`);

let bench: OperatorBench;

async function apply(
  image: { tag: string; digest?: string | undefined },
  upgrade = {},
): Promise<void> {
  bench.applyNetwork({
    spec: { image: { repository, ...image }, upgrade: { canary: 0, ...upgrade } },
  });
  await bench.settle();
  await bench.converge();
}

const version = () => bench.object("TimeCoinNetwork", "demo")?.status?.["version"];
const images = () => [
  ...new Set(
    bench
      .names("Pod")
      .map((name) => podFactsOf(bench.object("Pod", name) ?? expect.unreachable()).image),
  ),
];

function expectIgnored(): void {
  expect([bench.cluster.evicted, images()]).toEqual([[], [`${repository}:1.4.0@${OLD}`]]);
  expect(version()).toEqual({ current: "1.4.0", target: "9.9.9" });
  expect(bench.condition("Progressing")).toMatchObject({
    status: "False",
    reason: "DigestUnchanged",
  });
  expect(bench.condition("Stalled")).toMatchObject({ status: "True", reason: "DigestUnchanged" });
  expect(bench.condition("Ready").status).toBe("True");
}

beforeEach(async () => {
  bench = await OperatorBench.start();
  await apply({ tag: "1.4.0", digest: OLD });
});
afterEach(() => bench.close());

it("ignores a new tag beside the old digest, also without a status, until the digest follows", async () => {
  await apply({ tag: "9.9.9", digest: OLD });
  expectIgnored();
  expect(bench.events).toContainEqual(
    expect.objectContaining({ type: "Warning", reason: "DigestUnchanged" }),
  );
  bench.change("TimeCoinNetwork", "demo", (network) => ({ ...network, status: {} }));
  bench.restart();
  await bench.converge();
  await apply({ tag: `9.9.9@${OLD}` });
  expectIgnored();
  await apply({ tag: `9.9.9@${NEW}` });
  expect([version(), images()]).toEqual([
    { current: "9.9.9", target: "9.9.9" },
    [`${repository}:9.9.9@${NEW}`],
  ]);
  expect(bench.condition("Progressing").reason).toBe("Complete");
});

it("reads TAG@DIGEST as the two fields, and refuses two different digests", async () => {
  await apply({ tag: `1.4.0@${OLD}`, digest: OLD });
  expect([bench.condition("Progressing").reason, version()]).toEqual([
    "Complete",
    { current: "1.4.0", target: "1.4.0" },
  ]);
  bench.applyNetwork({ spec: { image: { repository, tag: `1.5.0@${NEW}`, digest: OLD } } });
  await bench.converge();
  expect(bench.condition("Accepted").message).toContain(
    "spec.image.digest: differs from the digest in spec.image.tag",
  );
  expect(bench.cluster.evicted).toEqual([]);
});

it("gives the digest another tag once that is promoted", async () => {
  await apply({ tag: "1.4", digest: OLD }, { promoted: `${repository}:1.4@${OLD}` });
  await apply({ tag: "1.4", digest: OLD });
  expect([bench.condition("Progressing").reason, version()]).toEqual([
    "Complete",
    { current: "1.4", target: "1.4" },
  ]);
});

it("does not try a failed digest again under another tag", async () => {
  bench.cluster.crashingTags.add("crashing");
  await apply({ tag: "crashing", digest: NEW });
  const evicted = [...bench.cluster.evicted];
  await apply({ tag: "fixed", digest: NEW });
  expect([bench.condition("Progressing").reason, bench.cluster.evicted]).toEqual([
    "RolledBack",
    evicted,
  ]);
  expect(bench.condition("Stalled").message).toContain("the tag fixed is ignored");
});

// A CRD without a field of the permit to stop a member, while a rollout is due.
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ApiFailure } from "../../../test/fake-apiserver/failure.ts";
import { Writes } from "../../../test/fake-apiserver/writes.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
  bench.applyNetwork();
  await bench.converge();
});
afterEach(async () => {
  vi.restoreAllMocks();
  await bench.close();
});

function forgetField(way: "drops" | "refuses"): void {
  const apply: Writes["apply"] = Reflect.get(Writes.prototype, "apply");
  vi.spyOn(Writes.prototype, "apply").mockImplementation(function (this: Writes, route, body) {
    const { status } = body as { status?: { disruptions?: { podUID?: string }[] } };
    for (const permit of status?.disruptions ?? []) {
      const message = `failed to create typed patch object (demo): .status.disruptions[id="${way}"].podUID: field not declared in schema`;
      if (way === "refuses") throw new ApiFailure({ status: 500, reason: "", message });
      delete permit.podUID;
    }
    return apply.call(this, route, body);
  });
}

it.each(["drops", "refuses"] as const)(
  "is reported where the server %s the field, and nothing changes until it is upgraded",
  async (way) => {
    forgetField(way);
    bench.applyNetwork({ spec: { logLevel: "debug" } });
    await bench.converge();
    const text = /older than this operator: it has no field status.disruptions.*podUID. Upgrade/;
    for (const type of ["Ready", "Accepted"]) {
      expect(bench.condition(type)).toMatchObject({ status: "False", reason: "CrdOutdated" });
      expect(bench.condition(type).message).toMatch(text);
    }
    expect(bench.lines.filter((line) => text.test(JSON.stringify(line)))).toHaveLength(1);
    bench.restart();
    bench.applyNetwork({ spec: { logLevel: "debug", validators: { replicas: 5 } } });
    await bench.converge();
    expect([bench.cluster.evicted, bench.names("StatefulSet").length]).toEqual([[], 4]);
    vi.restoreAllMocks();
    await bench.settle();
    expect([bench.condition("Ready").status, bench.cluster.evicted.length]).toEqual(["True", 4]);
  },
);

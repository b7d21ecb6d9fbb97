import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { memoryFlags } from "./memory-flags.ts";
import { sharedMachineFlags, slowerPaceOf, startLimitMs } from "./shared-machine.ts";

it.each([
  { validators: 31, cores: 1, paceMs: undefined },
  { validators: 50, cores: 2, paceMs: 3_000 },
  { validators: 100, cores: 2, paceMs: 5_000 },
  { validators: 100, cores: 16, paceMs: undefined },
])(
  "gives $validators validators on $cores cores the pace $paceMs",
  ({ validators, cores, paceMs }) => {
    const pace = slowerPaceOf(validators, cores);
    expect([pace?.minBlockMs, pace?.emptyBlockIntervalMs]).toEqual([paceMs, paceMs]);
  },
);

it("waits for a start in step with the nodes, and above 100 nodes in step with the links", () => {
  const limitsMs = [4, 100, 200].map((nodes) => startLimitMs(60_000, nodes));
  expect(limitsMs).toEqual([60_000, 240_000, 960_000]);
});

it("starts nodes with no flag for which V8 rejects saved bytecode", () => {
  const tagWith = (...flags: readonly string[]) =>
    execFileSync(process.execPath, [...flags, "-p", "v8.cachedDataVersionTag()"]).toString();
  expect(tagWith(...sharedMachineFlags(100), ...memoryFlags({}))).toBe(tagWith());
});

import { expect, it } from "vitest";
import { slowerPaceOf } from "./shared-machine.ts";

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

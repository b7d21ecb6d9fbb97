import { expect, it } from "vitest";
import { targetsOf } from "./targets.ts";

it.each([
  { validators: 50, fullNodes: 0, limits: [60, 2.2] },
  { validators: 50, fullNodes: 50, limits: [undefined, 2.2] },
  { validators: 100, fullNodes: 0, limits: [200, 5.5] },
])("limits the start and the interval of $validators + $fullNodes members", (members) => {
  const { quorate, interval } = targetsOf(members);
  expect([quorate?.limit, interval(5_000).limit]).toEqual(members.limits);
});

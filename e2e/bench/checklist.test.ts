import { expect, it } from "vitest";
import { Checklist } from "./checklist.ts";
import { problemsOf } from "./small-form.ts";

async function problemsWith(actual: readonly number[], underFault?: number) {
  const list = new Checklist(() => undefined);
  for (const value of actual) list.check("the height", [value], [1]);
  if (underFault !== undefined)
    await list.control("a halt", (check) => check("the height", underFault, 1));
  return problemsOf(list.result([])).join();
}

it("holds if every check does and the control fails", async () => {
  expect(await problemsWith([1, 1], 0)).toBe("");
});

it("fails with a failed check, and without any check", async () => {
  expect(await problemsWith([1, 2], 0)).toMatch(/^failed checks: 1 /);
  expect(await problemsWith([], 0)).toMatch(/^checks: 0 /);
});

it("fails if the control holds, or was never taken", async () => {
  expect(await problemsWith([1], 1)).toMatch(/^it cannot fail/);
  expect(await problemsWith([1])).toMatch(/^it cannot fail/);
});

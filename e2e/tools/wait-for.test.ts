import { expect, it } from "vitest";
import { waitWhileProgressing } from "./wait-for.ts";

function probeOf(reasons: string[]) {
  return () => {
    const waiting = reasons.shift();
    return Promise.resolve(waiting === undefined ? { done: "over" } : { waiting });
  };
}

it("waits beyond its timeout while each reason is new", async () => {
  expect(await waitWhileProgressing("steps", 0, probeOf(["a", "b", "c"]))).toBe("over");
});

it("takes a loop for a hang", async () => {
  const wait = waitWhileProgressing("steps", 0, probeOf(["a", "b", "a"]));
  await expect(wait).rejects.toThrow("last seen: a");
});

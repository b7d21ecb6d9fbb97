import { expect, it } from "vitest";
import { counted, named, noSuchMember, shareOf } from "./wording.ts";

it("makes noun and verb agree with the number", () => {
  const is = ["is", "are"] as const;
  expect([
    counted(0, "member"),
    counted(1, "pod is", "pods are"),
    shareOf(1, 4, "member", is),
    shareOf(2, 4, "member", is),
    shareOf(0, 1, "member", is),
    named(["a"], "has", "have"),
    named(["a", "b", "c", "d", "e", "f"], "has", "have"),
  ]).toEqual([
    "0 members",
    "1 pod is",
    "1 of 4 members is",
    "2 of 4 members are",
    "0 of 1 member is",
    "a has",
    "a, b, c, d, e and 1 more have",
  ]);
});

it.each([
  ["demo-val-1", ": name it val-1"],
  ["demo-val-1-0", ": name it val-1"],
  ["val-9", ""],
])("suggests the member meant by %s", (name, hint) => {
  expect(noSuchMember("demo", name, ["val-0", "val-1"])).toBe(
    `network demo has no member ${name}${hint}`,
  );
});

import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { chaosSecretName, claimName, keysName, treasuryName } from "./names.ts";

const policy = readFileSync(
  new URL("../../../charts/timecoin-operator/templates/deletion-guard.yaml", import.meta.url),
  "utf8",
);

it("the chart's deletion guard knows keys, claims and the treasury by name, and needs no label", () => {
  expect(policy).not.toMatch(/objectSelector|metadata\.\??labels/);
  const [, ofNetwork] = /'(-\(.*?\$)'/.exec(policy) ?? [];
  const isGuarded = (name: string) => new RegExp(`^demo${ofNetwork}`).test(name);
  const guarded = [
    keysName("demo", { name: "val-0" }),
    keysName("demo", { name: "val-0", keyNumber: 2 }),
    claimName("demo", "val-12"),
    treasuryName("demo"),
  ];
  const others = [
    keysName("demo", { name: "rpc-0" }),
    claimName("demo-2", "val-0"),
    chaosSecretName("demo"),
  ];
  expect([...guarded, ...others].filter(isGuarded)).toEqual(guarded);
});

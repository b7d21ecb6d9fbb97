import { expect, it } from "vitest";
import { parse } from "yaml";
import { ExperimentBuilder, on } from "./builder.ts";
import { FaultShapes } from "./fault-shapes.ts";

const one = on({ count: 1 });

it("builds what the same experiment says in YAML", () => {
  const built = new ExperimentBuilder({ seed: 7 })
    .step("crash", "20s", [one.process("Kill"), one.clock("-2s")], { repeat: 3 })
    .step("lie", "5s", [one.dns(), one.partition(), one.byzantine("Silent")])
    .build();
  expect(built).toEqual(
    parse(`
seed: 7
steps:
- name: crash
  for: 20s
  repeat: 3
  faults:
  - {target: {count: 1}, process: {action: Kill}}
  - {target: {count: 1}, clock: {skew: -2s}}
- name: lie
  for: 5s
  faults:
  - {target: {count: 1}, dns: {action: Fail}}
  - {target: {count: 1}, partition: {}}
  - {target: {count: 1}, byzantine: {behaviour: Silent}}
`),
  );
});

it("has every kind of fault", () => {
  expect(Object.keys(one)).toEqual(Object.keys(FaultShapes));
});

it("names the field that is wrong", () => {
  const builder = new ExperimentBuilder().step("crash", "soon", [one.process("Kill")]);
  expect(() => builder.build()).toThrow(/steps.*for/);
});

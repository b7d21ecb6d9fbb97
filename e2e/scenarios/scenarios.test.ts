import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { checkPlan, hitsOf } from "@timecoin/chaos/plan/check-plan";
import { kindOf, signsTwice } from "@timecoin/chaos/plan/experiment";
import { FaultShapes } from "@timecoin/chaos/plan/fault-shapes";
import { experimentOf, parseExperiment } from "@timecoin/chaos/plan/parse-experiment";
import { predict } from "@timecoin/chaos/plan/prediction";
import { inRegions } from "@timecoin/chaos/plan/targets";
import { twinMembers } from "@timecoin/chaos/test/chaos-twin";
import { readSection } from "@timecoin/protocol/test/manual";
import { orThrow } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { experiment as everything } from "./everything.ts";
import { experiment as random } from "./random.ts";

const files = readdirSync(import.meta.dirname).filter((name) => name.endsWith(".yaml"));

it.each(files)("%s can be run on four validators, and is called like its file", (file) => {
  const read = parseExperiment(readFileSync(join(import.meta.dirname, file), "utf8"), "");
  expect(read).toMatchObject({ ok: true, value: { name: file.replace(".yaml", "") } });
  if (read.ok)
    expect(checkPlan(read.value.spec, inRegions(read.value.spec, twinMembers(4)))).toEqual({
      ok: true,
    });
});

function specOf(file: string) {
  const text = readFileSync(join(import.meta.dirname, file), "utf8");
  return orThrow(parseExperiment(text, file)).spec;
}

it("has every kind of fault, and more that vote twice than may fail", () => {
  const faults = files.flatMap((file) => specOf(file).steps.flatMap((step) => step.faults));
  expect(new Set(faults.map(kindOf))).toEqual(new Set(Object.keys(FaultShapes)));
  expect(faults.some((one) => signsTwice(one) && one.target.size === "MinBreaking")).toBe(true);
});

it.each(files)("%s is predicted as in the tutorial", (file) => {
  const spec = specOf(file);
  const members = inRegions(spec, twinMembers(4));
  const draw = { spec, members, leader: members[0]?.publicKey };
  const stays = spec.steps.every(
    (step) => predict(orThrow(hitsOf(step, 1, draw)), members) === "SafeAndLive",
  );
  const section = readSection("docs/guides/testing/tutorial.md#pick-a-scenario");
  const [losing = ""] = /(?<=These scenarios lose the quorum:)[^.]+/.exec(section) ?? [];
  expect(losing.includes(`\`${file.replace(".yaml", "")}\``)).toBe(!stays);
});

it.each([random, everything])(
  "draws experiments that keep the quorum, by any seed",
  (experiment) => {
    for (let seed = 0; seed < 200; seed++) {
      const made = experimentOf(experiment(seed), "random");
      expect(
        made.ok ? checkPlan(made.value.spec, inRegions(made.value.spec, twinMembers(7))) : made,
      ).toEqual({ ok: true });
    }
    expect(experiment(1)).toEqual(experiment(1));
    expect(experiment(1)).not.toEqual(experiment(2));
  },
);

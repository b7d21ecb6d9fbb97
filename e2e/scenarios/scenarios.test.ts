import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { checkPlan } from "../../node/src/chaos/plan/check-plan.ts";
import { experimentOf, parseExperiment } from "../../node/src/chaos/plan/parse-experiment.ts";
import { inRegions } from "../../node/src/chaos/plan/targets.ts";
import { twinMembers } from "../../node/test/chaos-twin.ts";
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

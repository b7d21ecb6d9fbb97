// e2e/process/rolling-upgrade.test.ts asks the real previous release.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { afterAll, expect, it } from "vitest";
import { findNewestRules, withSupportedRules } from "./supported-rules.ts";

const directory = mkdtempSync(join(tmpdir(), "timecoin-builds-"));
afterAll(() => rmSync(directory, { recursive: true }));

function buildThatPrints(name: string, text: string): string {
  const entry = join(directory, `${name}.js`);
  writeFileSync(entry, `console.error(${JSON.stringify(text)}); process.exit(1);`);
  return entry;
}

const OLD = buildThatPrints("old", "error GENESIS_INVALID: parameters.rulesVersion: Too big");
const BROKEN = buildThatPrints("broken", "TypeError: rulesVersion is not a function");
const env = { TIMECOIN_CACHE: join(tmpdir(), "timecoin-test-cache") };

it("steps down for a build that refuses the newest rules, but not for one that crashes", async () => {
  expect(await findNewestRules([undefined, BROKEN], env)).toBe(NEWEST_RULES);
  expect(await findNewestRules([BROKEN, OLD], env)).toBe(3);
});

it("reports that it has chosen older rules", () => {
  expect(withSupportedRules({ validators: 4 }, NEWEST_RULES, 3)).toEqual({
    network: { validators: 4, parameters: { rulesVersion: "3" } },
    note: "rules version 3 is tested, because a build does not support version 4",
  });
});

it("keeps the rules that the user has named, or refuses them before any run", () => {
  const network = { validators: 4, parameters: { rulesVersion: "4" } };
  expect(withSupportedRules(network, 4, 3)).toEqual({ network });
  expect(() => withSupportedRules(network, 3)).toThrow("does not support rules version 4");
});

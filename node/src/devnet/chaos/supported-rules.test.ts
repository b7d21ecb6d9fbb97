// e2e/process/rolling-upgrade.test.ts asks the real previous release.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { afterAll, expect, it } from "vitest";
import { withSupportedRules } from "./supported-rules.ts";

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

it("steps down for a build that refuses the newest rules, and reports that", async () => {
  expect(await withSupportedRules({ validators: 4 }, [undefined, BROKEN, OLD], env)).toEqual({
    network: { validators: 4, parameters: { rulesVersion: "3" } },
    note: "rules version 3 is tested, because a build does not support version 4",
  });
});

it.each([
  ["for a build that crashes under them", {}, BROKEN],
  ["if the user has named them", { parameters: { rulesVersion: `${NEWEST_RULES}` } }, OLD],
  ["of a copy", { state: "state" }, OLD],
])("keeps the rules %s", async (_, options, build) => {
  const network = { validators: 4, ...options };
  expect(await withSupportedRules(network, [build], env)).toEqual({ network });
});

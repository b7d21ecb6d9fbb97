import { join } from "node:path";
import { expect, it } from "vitest";
import { run } from "./run-command.ts";

/** The program must not try to install anything, even if the tests run as root. */
const NOT_ROOT = "--import=data:text/javascript,process.getuid=()=>1000";

it.each([
  ["", /^error CLUSTER_PACKAGES_REFUSED: .*\nnext: Install chromium .* set CHROMIUM .*\n$/],
  ["/no/browser", /^error CLUSTER_SETTING: .*\/no\/browser does not exist\nnext: .*\n$/],
])("names the next step without a browser and dpkg, if CHROMIUM is %j", async (path, message) => {
  const args = [NOT_ROOT, join(import.meta.dirname, "browser.ts")];
  const env = { PATH: import.meta.dirname, CHROMIUM: path };
  const result = await run(process.execPath, args, { env, timeoutMs: 120_000, allowFailure: true });
  expect(result.stderr).toMatch(message);
  expect(result.exitCode).toBe(1);
});

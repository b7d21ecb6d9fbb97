import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";

const MODULE = new URL("restart.ts", import.meta.url).href;

/** Prints its pid, and restarts the first time. */
const PROGRAM = `
  const { ownIdentity, restartInPlace } = await import("${MODULE}");
  console.log(process.pid, process.argv.at(-1), ownIdentity("pod"));
  if (process.env.IS_SECOND === "yes") process.exit(0);
  process.env.IS_SECOND = "yes";
  restartInPlace();
  console.log("still here");
`;

/** The one thread of the pool is busy, so a line that is left to it is not written before the restart. */
const LOGGING = `
  const { pbkdf2 } = await import("node:crypto");
  const { restartInPlace } = await import("${MODULE}");
  const { operatorLogger } = await import("${new URL("logger.ts", import.meta.url).href}");
  if (process.env.IS_SECOND === "yes") process.exit(0);
  process.env.IS_SECOND = "yes";
  pbkdf2("", "", 1e9, 32, "sha256", () => undefined);
  operatorLogger({ logLevel: "info", instance: "pod" }).error("the lease is lost");
  restartInPlace();
`;

it("has written its last log line before it restarts", () => {
  const env = { ...process.env, UV_THREADPOOL_SIZE: "1" };
  const args = ["--input-type=module", "--eval", LOGGING];
  const { stdout } = spawnSync(process.execPath, args, { encoding: "utf8", env, timeout: 60_000 });
  expect(stdout).toContain("the lease is lost");
});

it("replaces this process with one of the same program and arguments", () => {
  const args = ["--input-type=module", "--eval", PROGRAM, "--", "argument"];
  const { stdout, pid } = spawnSync(process.execPath, args, { encoding: "utf8" });
  const [first = "", ...rest] = stdout.trimEnd().split("\n");
  expect(first).toMatch(new RegExp(`^${pid} argument pod_\\S{36}$`));
  expect(rest).toEqual([first]);
});

// The plugin as krew installs it: checked, unpacked outside the checkout, and started through a link.
import { execFileSync, spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";

it("runs from the archive that its manifest names", () => {
  const cwd = mkdtempSync(join(tmpdir(), "timecoin-krew-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const page = readFileSync("docs/guides/kubernetes/plugin.md", "utf8");
  const section = page.slice(page.indexOf("Without a checkout"));
  const [, command] = /```sh\n(.*)\n```/.exec(section) ?? [];
  execFileSync("bash", ["-c", `${command} --out '${cwd}'`]);
  const { spec } = parse(readFileSync(join(cwd, "timecoin.yaml"), "utf8"));
  const [{ uri, sha256, bin }] = spec.platforms as [Record<"uri" | "sha256" | "bin", string>];
  expect(dirname(uri)).toBe("https://downloads.example/timecoin");
  expect(hash("sha256", readFileSync(join(cwd, basename(uri))))).toBe(sha256);

  execFileSync("tar", ["-xzf", basename(uri)], { cwd });
  expect(readFileSync(join(cwd, "THIRD-PARTY-NOTICES.txt"), "utf8")).toMatch(/^commander \d/m);
  // The working directory and the time differ, and the archive does not.
  execFileSync(process.execPath, [resolve("tools/packaging/pack.ts"), "plugin", "--out", "again"], {
    cwd,
  });
  expect(hash("sha256", readFileSync(join(cwd, "again", basename(uri))))).toBe(sha256);
  symlinkSync(bin, join(cwd, "link"));
  const env = { PATH: `${dirname(process.execPath)}:${process.env["PATH"]}`, KUBECTL: "false" };
  const run = (program: string, ...args: string[]) =>
    spawnSync(join(cwd, program), args, { cwd, env, encoding: "utf8" });
  expect(run("kubectl_complete-timecoin", "sta").stdout).toBe("status\n:4\n");
  const manual = run("link", "--help").stdout.trimEnd().split("\n").at(-1) ?? "";
  expect(readFileSync(join(manual, "guides/kubernetes/plugin.md"), "utf8")).toBe(page);
  const { status, stderr } = run("link", "chaos", "run", "ring");
  expect([status, stderr]).toEqual([4, expect.stringContaining("PLUGIN_KUBECTL: kubectl config")]);
});

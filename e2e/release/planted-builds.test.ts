// Builds with a planted defect must get the right verdict from the installed package, and an unchanged build must be
// cleared. Each build is a timed.js that runs its defect, and then the installed timed.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Comparison } from "@timecoin/chaos/compare/comparison";
import type { Report } from "@timecoin/chaos/verdict/report";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { execa } from "execa";
import { afterAll, beforeAll, expect, it } from "vitest";
import { blocksOf } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";

const project = mkdtempSync(join(tmpdir(), "timecoin-planted-"));
afterAll(() => rmSync(project, { recursive: true, force: true }));

const INSTALLED = "node_modules/@timecoin/node";

/** Each runs in a node's process, with the path of its configuration in `config`. */
const DEFECTS = {
  unchanged: "",
  // The runner asks for the rounds at the end of a step.
  crashing: `
    const genesis = JSON.parse(fs.readFileSync(path.join(config, "../../genesis.json"), "utf8"));
    if (genesis.parameters.rulesVersion === ${NEWEST_RULES} && config.includes("node-1"))
      subscribe("http.server.request.start", ({ request }) => request.url === "/rounds" && process.exit(1));`,
  slow: `
    if (fs.existsSync(config + ".started")) await new Promise((resolve) => setTimeout(resolve, 20_000));
    fs.writeFileSync(config + ".started", "");`,
  leaking: `
    const kept = [];
    setInterval(() => kept.length < 300 && kept.push(Buffer.alloc(2 ** 20, 1)), 50).unref();`,
};

const programWith = (defect: string): string => `
  import { subscribe } from "node:diagnostics_channel";
  import fs from "node:fs";
  import path from "node:path";
  const [, , command, , config] = process.argv;
  if (command === "run") { ${defect} }
  await import("../${INSTALLED}/lib/timed.js");`;

const EXPERIMENTS = {
  "quiet.yaml": {
    baseline: "1s",
    steps: [{ name: "quiet", for: "3s" }],
    recovery: { within: "10s" },
  },
  // The delay sets the pace, so a busy machine changes the finality little.
  "crash.yaml": {
    baseline: "1s",
    load: { ratePerSecond: 15 },
    steps: [
      {
        name: "crash",
        for: "6s",
        faults: [
          { target: { members: ["node-4"] }, process: { action: "Kill" } },
          { target: { count: 3 }, network: { delay: "100ms", direction: "Egress" } },
        ],
      },
    ],
  },
};

beforeAll(async () => {
  const pack = fromRoot("tools/packaging/pack.ts");
  const { stdout: tarball } = await execa(process.execPath, [pack, "node", "--out", project]);
  writeFileSync(join(project, "package.json"), '{"type":"module"}');
  await execa("npm", ["install", "--prefer-offline", "--no-audit", tarball], { cwd: project });
  for (const [name, defect] of Object.entries(DEFECTS)) {
    mkdirSync(join(project, name));
    writeFileSync(join(project, name, "timed.js"), programWith(defect));
  }
  for (const [file, experiment] of Object.entries(EXPERIMENTS))
    writeFileSync(join(project, file), JSON.stringify(experiment));
});

async function chaos<Output>(...args: readonly string[]) {
  const { exitCode, stdout } = await execa(
    join(project, "node_modules/.bin/time-cli"),
    ["--json", "chaos", ...args, "--devnet"],
    { cwd: project, reject: false, stderr: "inherit" },
  );
  return { exitCode, ...(JSON.parse(stdout) as Output) };
}

async function compare(candidate: keyof typeof DEFECTS) {
  const builds = ["--baseline", INSTALLED, "--candidate", candidate];
  const result = await chaos<Comparison>("compare", "crash.yaml", ...builds, "--tolerance", "30");
  const compared = result.figures.map(({ name }) => name);
  const worse = result.figures.filter((one) => one.result === "Worse").map(({ name }) => name);
  return { ...result, compared, worse };
}

it("fails a build that crashes only under the newest rules", async () => {
  const run = await chaos<Pick<Report, "outcome" | "reasons">>(
    "run",
    "quiet.yaml",
    "--timed",
    "crashing",
  );
  expect([run.exitCode, run.outcome]).toEqual([1, "Failed"]);
  expect(run.reasons).toContainEqual(expect.stringMatching(/^NoCrash: .*node-1/));
});

it.each([
  ["slow", "catch-up"],
  ["leaking", "memory"],
] as const)("finds the %s build worse in its %s", async (build, figure) => {
  const { exitCode, verdict, reasons, worse } = await compare(build);
  expect([exitCode, verdict], reasons.join("\n")).toEqual([1, "Worse"]);
  expect(worse).toContain(figure);
});

it("finds a slower setting worse, with the command of the guide", async () => {
  const [block = ""] = blocksOf("guides/testing/builds.md", "Compare two settings");
  const words = block.trim().replace('"$EXPERIMENT" --devnet', "crash.yaml").split(" ").slice(2);
  const { exitCode, warnings, reasons } = await chaos<Comparison>(...words);
  expect([exitCode, reasons]).toEqual([
    1,
    expect.arrayContaining([expect.stringContaining("finality")]),
  ]);
  expect(warnings).toEqual(["the runs had different settings: chain.minBlockMs is 50 or 1000"]);
});

it("clears an unchanged build in every figure", async () => {
  const { exitCode, verdict, reasons, compared } = await compare("unchanged");
  expect([exitCode, verdict], reasons.join("\n")).toEqual([0, "NotWorse"]);
  expect(compared).toEqual(
    expect.arrayContaining(["median finality", "longest halt", "catch-up", "CPU time", "memory"]),
  );
});

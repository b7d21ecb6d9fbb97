// What the simulator's command line returns to pipelines and people.

import { testSeed } from "@timecoin/protocol/test/seed";
import { describe, expect, it } from "vitest";
import { COUNTERS } from "../checks/coverage.ts";
import { simCli } from "./cli.ts";
import { readOptions } from "./cli-options.ts";

async function call(...args: string[]) {
  const logged: string[] = [];
  const errors: string[] = [];
  const code = await simCli(args, {
    log: (line) => logged.push(line),
    error: (line) => errors.push(line),
  });
  return { code, logged, errors };
}

const outcome = (logged: readonly string[]) => {
  const { runsPerSecond, ...rest } = JSON.parse(logged.at(-1) ?? "") as Record<string, number>;
  expect(runsPerSecond).toBeGreaterThan(0);
  return rest;
};

/** The options in a replay command. */
const lineIn = (line: string) => ({
  seed: /--seed (\d+)/.exec(line)?.[1] ?? "none",
  heights: /--heights (\d)/.exec(line)?.[1] ?? "none",
  plan: /--plan '(.*)'$/.exec(line)?.[1] ?? "none",
});

/** The kind of a failure, without its position. */
const kindIn = (line: string | undefined): string => {
  const kind = /^(?:stuck|unsafe: [a-z ]+)(?=:)/.exec(line ?? "")?.[0];
  if (kind === undefined) throw new Error(`no failure in: ${line}`);
  return kind;
};

/** More culprits than the protocol tolerates, so that the run fails. */
const PLOTTERS = [0, 1].map((index) => ({ index, kind: "plotter" }));
const BROKEN = ["--plan", JSON.stringify({ culprits: PLOTTERS })];

describe("simCli", () => {
  it("ends with one JSON line and 0 if all runs are safe and live", async () => {
    const { code, logged, errors } = await call("--seed", "7", "--runs", "3", "--json");
    expect(code).toBe(0);
    expect(errors).toEqual([]);
    expect(logged).toHaveLength(1);
    const none = { unsafe: 0, stuck: 0, forked: 0, halted: 0 };
    expect(outcome(logged)).toMatchObject({ runs: 3, ...none, seed: 7, lastSeed: 9 });
  });

  it.each(["fast", "whole"])(
    "%s: returns 1 with the replay command, and a smaller run that fails in the same way",
    async (mode) => {
      const way = ["--mode", mode, ...BROKEN];
      // --json turns shrinking off.
      const { code, errors } = await call("--seed", "3", "--runs", "12", "--json", ...way);
      expect(code).toBe(1);
      const [first, again] = (errors[0] ?? "").split("\n");
      const kind = kindIn(first);
      const { seed } = lineIn(again ?? "");
      const repeated = await call("--seed", seed, ...way);
      expect(repeated.logged[0]).toMatch(/^1 runs of 4 nodes to height 8: \d+ unsafe, \d+ stuck/);
      expect(repeated.errors[0]).toBe(errors[0]);
      const smallest = repeated.errors[1] ?? "";
      expect(smallest).toMatch(
        /^ {2}smallest: npm run sim -- --seed \d+ --nodes 4 --heights [124] /,
      );
      const { heights, plan } = lineIn(smallest);
      const shrunk = await call(
        "--seed",
        seed,
        "--heights",
        heights,
        "--plan",
        plan,
        "--mode",
        mode,
        "--json",
      );
      expect(shrunk.code).toBe(1);
      expect(kindIn(shrunk.errors[0])).toBe(kind);
      expect(shrunk.errors[0]).toContain(`--plan '${plan}'`);
    },
  );

  it("gives the same result with one job and with several", async () => {
    const args = ["--runs", "4", "--nodes", "4,5", "--heights", "3", ...BROKEN, "--json"];
    const alone = await call(...args);
    const together = await call(...args, "--jobs", "2");
    expect(outcome(alone.logged)).toMatchObject({ runs: 8, seed: 1, lastSeed: 4 });
    expect(alone.errors).not.toEqual([]);
    expect(outcome(together.logged)).toEqual(outcome(alone.logged));
    expect(together.errors).toEqual(alone.errors);
  });

  it("mixes sizes by seed, and prints the coverage counters", async () => {
    const runs = 6;
    const { code, logged, errors } = await call("--nodes", "mixed", "--runs", `${runs}`);
    expect({ code, errors }).toEqual({ code: 0, errors: [] });
    expect(logged[0]).toMatch(new RegExp(`^${runs} runs of mixed nodes`));
    expect(logged[1]).toMatch(/^met: relocks \d+, /);
    const { coverage } = JSON.parse(logged[2] ?? "") as { coverage: Record<string, number> };
    expect(Object.keys(coverage)).toEqual([...COUNTERS]);
  });

  it("fails with --covers if a counter stays at zero", async () => {
    const { code, errors } = await call("--only-faults", "none", "--covers", "--json");
    expect(code).toBe(1);
    expect(errors).toContain("not met in these runs: roundsAbove64");
  });

  it("draws only the faults of --only-faults", async () => {
    const { code, errors } = await call(
      "--only-faults",
      "deaths,jitterMs",
      "--runs",
      "6",
      ...BROKEN,
      "--json",
    );
    const { errors: none } = await call("--only-faults", "loss,cuts", "--runs", "6", "--json");
    expect([code, none]).toEqual([1, []]);
    expect(errors[0]).toContain("--only-faults deaths,jitterMs");
  });

  it("traces a run, and takes the day's seeds for the given time", async () => {
    const traced = await call("--trace", "--heights", "1");
    expect(traced.logged.some((line) => / ms {2}v0 {2}SIGNS prevote 1\/0 of /.test(line))).toBe(
      true,
    );
    expect(traced.logged.some((line) => line.includes("COMMITS 1: precommits"))).toBe(true);
    const quick = ["--nodes", "7", "--heights", "1", "--only-faults", "none", "--json"];
    const timed = await call("--seconds", "1", "--seed", "commit", ...quick);
    expect(timed.code).toBe(0);
    const { runs, seed } = outcome(timed.logged);
    expect(runs).toBeGreaterThan(0);
    expect(seed).toBe(testSeed());
    expect(readOptions(["--seed", "today"], Date.UTC(1970, 0, 3, 12), console)).toMatchObject({
      seed: 20_000_000,
    });
  });

  it("finds forks with one culprit too many, which is not a failure", async () => {
    const { code, logged } = await call("--faulty", "f+1", "--runs", "12", "--json");
    expect(code).toBe(0);
    expect(outcome(logged)["forked"]).toBeGreaterThan(0);
  });

  it.each([
    [["--runs", "0"], "--runs"],
    [["--seed", "x"], "--seed"],
    [["--nodes", "1.5"], "--nodes"],
    [["--faulty", "2f"], "--faulty"],
    [["--plan", "[]"], "--plan"],
    [["--plan", "{"], "--plan"],
    [["--plan", '{"crashes":[]}'], '--plan has no "crashes", but: delayMs'],
    [["--only-faults", "rain"], "expected one of: startHeight"],
    [["--without", "deaths,rain"], "--without"],
    [["--mode", "half"], "expected one of: fast, whole"],
    [["--members", "--nodes", "7"], "cannot be used with option '--nodes"],
    [["--rules", "--members"], "'--rules' cannot be used"],
    [["--plan", '{"rulesVersion":5}'], "is 1, 2, 3 or 4"],
    [["--twins", "--mode", "whole"], "'--twins' cannot be used"],
    [["--pauses", "--signers"], "'--pauses' cannot be used"],
    [["--takeover", "--rules"], "'--takeover' cannot be used"],
    [["--takeover", "--nodes", "3"], "--takeover needs a culprit"],
    [["--signers", "--mode", "timed"], "--signers cannot be used"],
    [["--plant", "a weed"], "--plant"],
    [["--dance"], "dance"],
  ])("returns 2 to %j", async (args, message) => {
    const { code, logged, errors } = await call(...args);
    expect([code, logged]).toEqual([2, []]);
    expect(errors[0]).toContain(message);
  });
});

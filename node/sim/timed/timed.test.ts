// Timed runs repeat exactly, the view-change clock measures the right interval, and modelled costs slow the nodes down.
// Figures belong to the benchmarks, except for two small tables that reveal any change of timing.

import { execFileSync } from "node:child_process";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { MAX_VALIDATORS } from "@timecoin/protocol/types/limits";
import { describe, expect, it } from "vitest";
import { chainOf, payment } from "../world/chain.ts";
import { timedCommand } from "./command.ts";
import { type Costs, HANDLED, measuredCosts } from "./costs.ts";
import { type RoundZeroCell, roundZeroCell } from "./round-zero.ts";
import { type RunOptions, runTimed } from "./run.ts";
import { scalingMarkdown, scalingRow } from "./scaling.ts";
import { roundZeroMarkdown, viewChangeMarkdown } from "./tables.ts";
import { TABLE_RUN, viewChangeCell } from "./view-change.ts";
import { ViewChangeClock } from "./view-change-clock.ts";

/** All work is free, so only links and the protocol take time. */
function noCosts(): Costs {
  const free = { baseUs: 0, perByteUs: 0, perPeerUs: 0, perTxUs: 0 };
  const disk = { us: 0, waitMs: 0, perTxUs: 0 };
  return {
    handle: Object.fromEntries(HANDLED.map((type) => [type, free])) as Costs["handle"],
    send: free,
    receive: free,
    handshakeUs: 0,
    verifyUs: 0,
    signUs: 0,
    ownVote: free,
    ownProposal: free,
    decide: free,
    guard: disk,
    log: disk,
    store: disk,
    upkeepUsPerSecond: 0,
  };
}

const options = (changed: Partial<RunOptions>): RunOptions => ({
  ...TABLE_RUN,
  seed: 1,
  nodes: 4,
  delayMs: 50,
  heights: 8,
  warmUpHeights: 2,
  costs: noCosts(),
  ...changed,
});

/** Round figures, so that a new measurement changes no test. */
const ROUND_COSTS: Costs = {
  ...noCosts(),
  receive: { baseUs: 10, perByteUs: 0, perPeerUs: 0, perTxUs: 0 },
  send: { baseUs: 20, perByteUs: 0, perPeerUs: 0, perTxUs: 0 },
  verifyUs: 40,
  signUs: 20,
  log: { us: 80, waitMs: 1 },
};

describe("a timed run", () => {
  it.each([undefined, "silent", "equivocating"] as const)("repeats: %s", (adversary) => {
    const run = options({ adversary, nodes: 7, costs: ROUND_COSTS });
    expect(runTimed(run)).toEqual(runTimed(run));
  });

  it("without faults decides in round 0, in three delays", () => {
    const { heights, viewChanges } = runTimed(options({ lateShare: 0 }));
    expect(viewChanges).toEqual([]);
    expect(heights).toHaveLength(8);
    for (const { decidedRound, tookMs } of heights) {
      expect(decidedRound).toBe(0);
      expect(tookMs).toBeGreaterThan(3 * 0.8 * 50);
      expect(tookMs).toBeLessThan(4 * 1.2 * 50);
    }
  });

  it("loses a round of T_propose plus one delay if the silent validator leads", () => {
    const { viewChanges } = runTimed(options({ adversary: "silent", heights: 20 }));
    const failed = viewChanges.filter(({ ledByCulprit }) => ledByCulprit);
    expect(failed.length).toBeGreaterThan(0);
    for (const { tookMs, round } of failed) {
      expect(round).toBe(0);
      expect(tookMs).toBeGreaterThan(300 + 0.8 * 50);
    }
  });

  it("waits for a withholding leader while parts arrive, and then for one T_propose at most", () => {
    const run = options({ adversary: "withholding", lateShare: 0, inOrder: true, heights: 4 });
    const { heights, viewChanges } = runTimed(run);
    expect(viewChanges).toMatchObject([{ round: 0, ledByCulprit: true }]);
    expect(viewChanges[0]?.tookMs).toBeLessThan(300 + 2 * 1.2 * 50);
    // The parts take 250 ms. The nil votes and the next round take four delays.
    expect(Math.max(...heights.map(({ tookMs }) => tookMs))).toBeGreaterThan(300 + 250 + 4 * 40);
  });

  it("ends once the equivocators are convicted, and their rounds fail without a timeout", () => {
    const run = options({ adversary: "equivocating", nodes: 10, heights: 40, delayMs: 2 });
    const { heights, viewChanges } = runTimed(run);
    expect(heights.length).toBeLessThan(40);
    const failed = viewChanges.filter(({ ledByCulprit }) => ledByCulprit);
    expect(failed.length).toBeGreaterThan(0);
    expect(Math.max(...failed.map(({ tookMs }) => tookMs))).toBeLessThan(100);
  });
});

describe("modelled costs", () => {
  const medianMs = (changed: Partial<RunOptions>): number => {
    const took = runTimed(options({ lateShare: 0, ...changed })).heights.map((h) => h.tookMs);
    return took.sort((a, b) => a - b)[took.length >> 1] ?? 0;
  };

  it("lengthen a height by its signature checks, and more so on one shared core", () => {
    const costs = { ...noCosts(), verifyUs: 5_000 };
    const [free, own, shared] = [
      medianMs({}),
      medianMs({ costs }),
      medianMs({ costs, cores: 1 }),
    ] as const;
    // Two quorums of votes, this node's own among them, are checked one after the other.
    expect(own).toBeGreaterThan(free + 4 * 5);
    expect(shared).toBeGreaterThan(own + 4 * 5);
  });

  it("appear in the report, by kind of work", () => {
    const { stretch } = runTimed(options({ costs: ROUND_COSTS }));
    const { verify, sign, link, disk, handle } = stretch.cpuMs;
    expect(handle).toBe(0);
    // Per height: two votes from each of four nodes, and one proposal.
    const signed = sign / 0.02 / stretch.heights;
    expect(signed).toBeGreaterThan(8);
    expect(signed).toBeLessThan(10);
    expect(verify).toBeGreaterThan(signed * 3 * 0.04 * stretch.heights * 0.9);
    expect([link > 0, disk > 0]).toEqual([true, true]);
  });

  it("delay a large block by its size over the bandwidth, for each receiver in a quorum", () => {
    const paysAtMs = Array<number>(500).fill(600);
    const slow = { paysAtMs, heights: 6, consensus: { compactFromBytes: 2 ** 24 } };
    const [fast, narrow] = [
      runTimed(options({ ...slow, lateShare: 0 })),
      runTimed(options({ ...slow, lateShare: 0, megabitsPerSecond: 4 })),
    ];
    const longest = ({ heights }: typeof fast): number =>
      Math.max(...heights.map(({ tookMs }) => tookMs));
    const each = encodeTransaction(payment(chainOf(4), { from: 0, to: 1, outputs: 1 })).length;
    const largestBytes = each * Math.max(...narrow.heights.map((h) => h.transactions));
    expect(largestBytes).toBeGreaterThan(20_000);
    const onceMs = (largestBytes * 8) / 4_000;
    expect(longest(narrow)).toBeGreaterThan(longest(fast) + 2 * onceMs);
  });
});

describe("the table of costs", () => {
  it("has a row for each message and task, and names its source", () => {
    const { costs, machine, date, command } = measuredCosts();
    expect(Object.keys(costs.handle).toSorted()).toEqual([...HANDLED].toSorted());
    for (const line of [...Object.values(costs.handle), costs.send, costs.receive]) {
      expect(line.baseUs + line.perByteUs + line.perPeerUs + line.perTxUs).toBeGreaterThan(0);
    }
    expect([machine, date, command].every((text) => text.length > 0)).toBe(true);
  });
});

describe("the view-change clock", () => {
  it("runs from the first entry into the failed round until a quorum is in the next", () => {
    const clock = new ViewChangeClock(4);
    clock.entered(0, 1, 0, 10);
    clock.entered(1, 1, 0, 20);
    clock.entered(2, 1, 0, 30);
    clock.entered(0, 1, 1, 310);
    clock.entered(1, 1, 1, 330);
    expect(clock.viewChanges()).toEqual([]);
    clock.entered(2, 1, 2, 350);
    expect(clock.viewChanges()).toEqual([{ height: 1, round: 0, tookMs: 340 }]);
    expect(clock.lastRound(1)).toBe(2);
    expect(clock.startedMs(1)).toBe(10);
  });
});

describe("the tables", () => {
  it("show the view changes of four nodes", () => {
    const cells = (["silent", "equivocating"] as const).map((adversary) =>
      viewChangeCell({
        nodes: 4,
        adversary,
        placement: "drawn",
        delayMs: 50,
        costs: ROUND_COSTS,
        seeds: [1, 2, 3],
        heights: 12,
      }),
    );
    expect(cells).toMatchInlineSnapshot(`
      [
        {
          "adversary": "silent",
          "delayMs": 50,
          "faulty": 1,
          "heights": 36,
          "honestLedMaxMs": 0,
          "honestLedViewChanges": 0,
          "maxMs": 369,
          "nodes": 4,
          "p50Ms": 368,
          "p99Ms": 369,
          "placement": "drawn",
          "viewChanges": 3,
          "worstHeightMs": 536,
          "worstRounds": 2,
        },
        {
          "adversary": "equivocating",
          "delayMs": 50,
          "faulty": 1,
          "heights": 15,
          "honestLedMaxMs": 293,
          "honestLedViewChanges": 2,
          "maxMs": 111,
          "nodes": 4,
          "p50Ms": 109,
          "p99Ms": 111,
          "placement": "drawn",
          "viewChanges": 3,
          "worstHeightMs": 452,
          "worstRounds": 3,
        },
      ]
    `);
    expect(viewChangeMarkdown(cells)).toContain(`${cells[0]?.p50Ms} / ${cells[0]?.p99Ms}`);
  });

  it("show round zero of four nodes", () => {
    const cells: readonly RoundZeroCell[] = [2, 100].map((delayMs) =>
      roundZeroCell({ nodes: 4, delayMs, costs: ROUND_COSTS, heights: 40, seed: 1 }),
    );
    expect(cells).toMatchInlineSnapshot(`
      [
        {
          "delayMs": 2,
          "heights": 40,
          "inRoundZero": 40,
          "maxMs": 14,
          "nodes": 4,
          "p50Ms": 11,
          "share": 1,
        },
        {
          "delayMs": 100,
          "heights": 40,
          "inRoundZero": 40,
          "maxMs": 507,
          "nodes": 4,
          "p50Ms": 316,
          "share": 1,
        },
      ]
    `);
    expect(roundZeroMarkdown(cells)).toContain("100.00 %");
  });

  it("show the scaling of a network", () => {
    const row = scalingRow({
      nodes: 4,
      delayMs: "regions",
      votes: "leader",
      cores: 2,
      megabitsPerSecond: 1_000,
      heights: 3,
      warmUpHeights: 2,
      emptyBlockIntervalMs: 1_000,
      lateShare: 0,
      inOrder: true,
      seed: 1,
    });
    expect(row.intervalMs).toBeGreaterThan(999);
    expect(row.cpuMsPerBlock).toBeGreaterThan(row.busiestMsPerBlock);
    expect(scalingMarkdown([row])).toContain("| 4 | leader | regions | 2 for all |");
  });
});

describe("the command", () => {
  const run = async (...args: string[]) => {
    const lines: string[] = [];
    const out = {
      log: (line: string) => lines.push(line),
      error: (line: string) => lines.push(line),
    };
    return { code: await timedCommand(["--mode", "timed", ...args], out), text: lines.join("\n") };
  };

  it("prints a table, or one line of JSON", async () => {
    const { code, text } = await run("--nodes", "4", "--heights", "2", "--json");
    expect(code).toBe(0);
    expect(JSON.parse(text.split("\n").at(-1) ?? "")).toMatchObject({ rows: [{ nodes: 4 }] });
  });

  it("prints the cells of a table that are asked for", async () => {
    const part = ["--nodes", "4", "--delays", "2,50", "--scale", "0.002"];
    const { text } = await run("--table", "round-zero", ...part);
    expect(text).toMatch(/\| n \| δ = 2 ms \| δ = 50 ms \|\n.*\n\| 4 \|[^\n]*$/);
  });

  it("refuses a wrong option, and names it", async () => {
    for (const wrong of [["--table", "all"], ["--votes", "some"], ["--nodes", "x"], ["--what"]]) {
      const { code, text } = await run(...wrong);
      expect(code).toBe(2);
      expect(text).toContain(wrong[0]);
    }
  });
});

describe("the bound on validators", () => {
  it("is raised only in a process that requests it before the limits are loaded", () => {
    const script = [
      'import { admitValidators } from "./command.ts";',
      "admitValidators(400);",
      'const { MAX_VALIDATORS } = await import("@timecoin/protocol/types/limits");',
      "console.log(MAX_VALIDATORS);",
    ].join("\n");
    const args = ["--input-type=module", "--eval", script];
    const output = execFileSync(process.execPath, args, { cwd: import.meta.dirname });
    expect(output.toString().trim()).toBe("400");
    expect(MAX_VALIDATORS).toBeLessThan(400);
  });
});

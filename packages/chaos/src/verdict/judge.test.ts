// Every check of the verdict, turned to Fail by one change to a run that is otherwise good.

import { beforeAll, describe, expect, it } from "vitest";
import { ChaosTwin } from "../../test/chaos-twin.ts";
import { runExperiment } from "../experiment-run.ts";
import { type ExperimentInput, ExperimentSpec } from "../plan/experiment.ts";
import { judge } from "./judge.ts";
import type { BlockFact, LoadFacts, MemberFacts, Observations, Payment } from "./observations.ts";
import { refusedPayments } from "./payments.ts";
import { loadSummary, seriesOf } from "./report.ts";
import { reportFilesOf } from "./report-files.ts";
import { unreadBlocksOf } from "./unread-blocks.ts";

const INPUT: ExperimentInput = {
  baseline: "5s",
  load: { ratePerSecond: 1, conflictingPermille: 10, invalidPermille: 10 },
  steps: [
    {
      name: "crash",
      for: "20s",
      faults: [{ target: { members: ["node-2"] }, process: { action: "Kill" } }],
    },
  ],
  slo: { blockIntervalP99: "2s", finalityP50: "2s", finalityP99: "3s", viewChange: "1s" },
};
const SPEC = ExperimentSpec.parse(INPUT);

/** One payment in each of the blocks 5 to 14 and 16; a pair of which one is final; a false one. */
function payments(): LoadFacts {
  const plain = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 11].map((n): Payment => {
    const dueAtMs = (n + 3) * 1_000;
    return { txid: `tx ${n + 5}`, kind: "Plain", dueAtMs, isAccepted: true };
  });
  const pair = (txid: string, rival: string): Payment => ({
    txid,
    rival,
    kind: "Conflicting",
    dueAtMs: 13_000,
    isAccepted: true,
  });
  const invalid: Payment = { txid: "bad", kind: "Invalid", dueAtMs: 9_000, isAccepted: false };
  return {
    payments: [...plain, pair("tx 15", "other"), pair("other", "tx 15"), invalid],
    withheld: 0,
  };
}

let good: Observations;
beforeAll(async () => {
  const network = new ChaosTwin();
  const { signal } = new AbortController();
  const { clock } = network;
  const seen = await runExperiment({
    spec: SPEC,
    network,
    clock,
    stop: signal,
    say: () => undefined,
  });
  const contents = seen.chain.contents.map((block) => ({
    ...block,
    txids: block.height >= 5 && block.height <= 16 ? [`tx ${block.height}`] : [],
  }));
  good = { ...seen, chain: { ...seen.chain, contents }, load: payments() };
});

/** The run with one member's facts changed. */
const withMember = (change: (facts: MemberFacts) => Partial<MemberFacts>): Observations => {
  const [first, ...rest] = good.chain.members;
  if (first === undefined) throw new Error("no member answered");
  return { ...good, chain: { ...good.chain, members: [{ ...first, ...change(first) }, ...rest] } };
};

const withBlock = (change: Partial<BlockFact>): Observations =>
  withMember(({ blocks }) => ({
    blocks: blocks.map((block) => (block.height === 7 ? { ...block, ...change } : block)),
  }));

const withPayment = (txid: string, change: Partial<Payment>): Observations => {
  const load = payments();
  const changed = load.payments.map((one) => (one.txid === txid ? { ...one, ...change } : one));
  return { ...good, load: { ...load, payments: changed } };
};

const allDueAt = (dueAtMs: number): Observations => ({
  ...good,
  load: { payments: payments().payments.map((one) => ({ ...one, dueAtMs })), withheld: 0 },
});

/** Without the blocks that were seen from one moment to another. */
const withoutBlocks = (fromMs: number, toMs: number): Observations => ({
  ...good,
  head: good.head.filter(({ atMs }) => atMs < fromMs || atMs >= toMs),
});

const MUTATIONS: readonly (readonly [check: string, mutate: () => Observations])[] = [
  ["NoFork", () => withBlock({ hash: "another" })],
  ["NoFork", () => withBlock({ isCertified: false })],
  ["NoDoubleSign", () => withBlock({ hash: "another" })],
  [
    "NoDoubleSign",
    () => {
      const [first, ...rest] = good.chain.contents;
      if (first === undefined) throw new Error("there are no blocks");
      const contents = [{ ...first, convicted: ["key of node-3"] }, ...rest];
      return { ...good, chain: { ...good.chain, contents } };
    },
  ],
  [
    "MonotonicHeight",
    () => {
      const seen = good.heights["node-1"] ?? [];
      const heights = { ...good.heights, "node-1": [...seen, { atMs: 30_000, height: 3 }] };
      return { ...good, heights };
    },
  ],
  ["EqualStateRoot", () => withMember(({ state }) => ({ state: { ...state, stateRoot: "x" } }))],
  ["CoinsConserved", () => withMember(({ state }) => ({ state: { ...state, coins: 1_001n } }))],
  ["LostTransactions", () => withPayment("tx 9", { txid: "gone" })],
  [
    "OneWinner",
    () => {
      const contents = good.chain.contents.map((block) =>
        block.height === 16 ? { ...block, txids: ["other"] } : block,
      );
      return { ...good, chain: { ...good.chain, contents } };
    },
  ],
  ["InvalidRefused", () => withPayment("bad", { isAccepted: true })],
  ["Progress during crash", () => withoutBlocks(5_000, 25_200)],
  [
    "Progress during crash",
    // The first look after the start finds a block that was decided before it.
    () => {
      const { head } = withoutBlocks(4_900, 25_200);
      const position = head.findIndex(({ atMs }) => atMs >= 25_200);
      const late = { atMs: 5_050, height: (head[position - 1]?.height ?? 0) + 1 };
      return { ...good, head: head.toSpliced(position, 0, late) };
    },
  ],
  ["NoProgress", () => withoutBlocks(5_500, 22_000)],
  ["BlockIntervalP99", () => ({ ...good, endedAtMs: good.endedAtMs + 3_000 })],
  ["FinalityP50", () => allDueAt(0)],
  ["FinalityP50 during crash", () => allDueAt(5_500)],
  ["FinalityP99", () => withPayment("tx 14", { dueAtMs: 5_000 })],
  ["FinalityP99 during crash", () => withPayment("tx 14", { dueAtMs: 5_000 })],
  ["BlockIntervalP99 during crash", () => ({ ...good, head: good.head.slice(0, 10) })],
  [
    "CatchUp",
    () => {
      const steps = good.steps.map((step) => ({ ...step, backMs: { "node-2": undefined } }));
      return { ...good, steps };
    },
  ],
  [
    "AllMembersAnswer",
    () => ({ ...good, chain: { ...good.chain, members: good.chain.members.slice(1) } }),
  ],
  ["ValidAccepted", () => withPayment("tx 9", { txid: "refused", isAccepted: false })],
  [
    "Healed",
    () => {
      const steps = good.steps.map((step) => ({
        ...step,
        injections: step.injections.map((one) => ({ ...one, isHealed: false })),
      }));
      return { ...good, steps };
    },
  ],
  [
    "ViewChange",
    () => ({ ...good, steps: good.steps.map((step) => ({ ...step, viewChangesMs: [20, 1_001] })) }),
  ],
  ["NoCrash", () => ({ ...good, crashes: ["node-1 ended with exit code 70"] })],
];

describe("the verdict", () => {
  it("is Passed on a good run", () => {
    const { outcome, reasons, checks } = judge(SPEC, good);
    expect([outcome, ...reasons]).toEqual(["Passed"]);
    const names = new Set(checks.map(({ name }) => name));
    const untested = [...names].filter((name) => MUTATIONS.every(([check]) => check !== name));
    expect(untested).toEqual([]);
  });

  it.each(MUTATIONS)("fails by %s", (check, mutate) => {
    const verdict = judge(SPEC, mutate());
    expect(verdict.outcome).toBe("Failed");
    const failed = verdict.checks.filter(({ result }) => result === "Fail");
    expect(failed.map(({ name }) => name)).toContain(check);
  });

  it("is Inconclusive where a check had nothing to look at", () => {
    const verdict = judge(SPEC, { ...good, load: { payments: [], withheld: 0 } });
    expect(verdict.outcome).toBe("Inconclusive");
    expect(verdict.reasons).toContain("LostTransactions: there were no samples");
  });

  it("is Failed where a member ends by itself, also after a fault that did not end", () => {
    const [step] = good.steps;
    if (step === undefined) throw new Error("no step was run");
    const injections = step.injections.map((one) => ({ ...one, isCleared: false }));
    const seen = { ...good, steps: [{ ...step, injections }] };
    expect(judge(SPEC, seen).outcome).toBe("Inconclusive");
    const crashes = ["node-2 ended with exit code 70"];
    expect(judge(SPEC, { ...seen, crashes }).outcome).toBe("Failed");
    expect(judge(SPEC, { ...good, crashes, isStopped: true }).outcome).toBe("Failed");
  });

  it("is never Passed where it was stopped and a check did not hold", () => {
    const seen = { ...withoutBlocks(5_500, 22_000), isStopped: true };
    const { outcome, reasons, checks } = judge(SPEC, seen);
    expect(outcome).toBe("Inconclusive");
    expect(reasons.join()).toContain("NoProgress: 17s, which proves nothing");
    expect(checks.filter(({ result }) => result === "Fail")).toEqual([]);
  });

  it("counts a payment that never became final as one that still waits", () => {
    const verdict = judge(SPEC, withPayment("tx 9", { txid: "refused", isAccepted: false }));
    expect(verdict.reasons).toEqual([
      "ValidAccepted: 1: refused (no answer), allowed 0",
      expect.stringMatching(/^FinalityP99 during crash: .*never became final/),
      expect.stringMatching(
        /^FinalityP99: \d+ms \(payments that never became final .*: 1\), allowed 3s$/,
      ),
    ]);
  });

  it("blames no member for what a fault made it sign", () => {
    const [step] = good.steps;
    const [crash] = step?.injections ?? [];
    if (step === undefined || crash === undefined) throw new Error("no fault was injected");
    const lie = { ...crash, kind: "byzantine", members: ["node-3"] };
    const [first, ...rest] = good.chain.contents;
    if (first === undefined) throw new Error("there are no blocks");
    const contents = [{ ...first, convicted: ["key of node-3"] }, ...rest];
    const seen = { ...good, chain: { ...good.chain, contents } };
    const told = (byzantineMembers: string[]) => ({
      ...seen,
      steps: [{ ...step, injections: [crash, lie] }],
      byzantineMembers,
    });
    expect(judge(SPEC, told(["node-3"])).outcome).toBe("Passed");
    // It was only instructed to be silent, for example.
    expect(judge(SPEC, told([])).reasons[0]).toMatch(/^NoDoubleSign/);
  });

  it("is Inconclusive where the load ran out of coins, although the chain was to go on", () => {
    const load = { payments: good.load?.payments ?? [], withheld: 7 };
    expect(judge(SPEC, { ...good, load })).toMatchObject({
      outcome: "Inconclusive",
      reasons: [expect.stringContaining("7 payments were not sent")],
    });
  });
});

describe("the report", () => {
  const run = { name: "a <run>", seed: 1, startedAt: "2026-01-01T00:00:00.000Z", replay: "again" };

  it("is a junit.xml and a chart", async () => {
    const broken = withBlock({ hash: "another" });
    await expect(reportFilesOf(run, SPEC, broken).files["junit.xml"]).toMatchFileSnapshot(
      "golden/junit.xml",
    );
    await expect(reportFilesOf(run, SPEC, good).files["chart.svg"]).toMatchFileSnapshot(
      "golden/chart.svg",
    );
  });

  it("counts payments that met a busy network apart from refused ones", () => {
    const unsent = { kind: "Plain", dueAtMs: 0, isAccepted: false } as const;
    const busy = { ...unsent, txid: "busy", isBusy: true };
    const load = { payments: [busy, { ...unsent, txid: "refused" }], withheld: 0 };
    expect(loadSummary(good, load)).toMatchObject({ offered: 2, busy: 1, refused: 1, pending: 0 });
  });

  it("excuses busy payments only if none was rejected and the network still accepts some", () => {
    const busy: Payment = {
      txid: "busy",
      kind: "Plain",
      dueAtMs: 0,
      isAccepted: false,
      isBusy: true,
    };
    const taken = { ...busy, txid: "taken", isAccepted: true, isBusy: false };
    const check = (sent: readonly Payment[], more = {}) =>
      refusedPayments({ ...good, load: { payments: sent, withheld: 0, ...more } })[0];
    const flowing = { acceptedInDrain: 1 };
    expect(check([taken, busy], flowing)).toMatchObject({ result: "Pass", samples: 1 });
    expect(check([taken], { acceptedInDrain: 0 })?.result).toBe("Pass");
    expect(check([taken, { ...busy, refusal: "TX_FEE" }], flowing)?.result).toBe("Fail");
    expect(check([taken, busy], { acceptedInDrain: 0 })?.result).toBe("Fail");
    expect(check([busy])?.result).toBe("Fail");
  });

  it("counts payments by their fate", () => {
    expect(loadSummary(good, payments())).toMatchObject({
      offered: 14,
      accepted: 13,
      final: 12,
      pending: 0,
      refused: 0,
      withheld: 0,
    });
    expect(seriesOf(good).finality.length).toBeGreaterThan(5);
  });
});

describe("blocks that could not be read", () => {
  function without(from: number, to: number, seen = good): Observations {
    const contents = seen.chain.contents.filter(({ height }) => height < from || height > to);
    const rest = { ...seen, chain: { ...seen.chain, contents } };
    return { ...rest, unreadBlocks: unreadBlocksOf(rest) };
  }

  it("make the run Inconclusive, and their payments unknown", () => {
    const seen = without(6, 8);
    const { outcome, reasons, checks } = judge(SPEC, seen);
    expect([outcome, reasons[0]]).toEqual([
      "Inconclusive",
      "blocks could not be read from any member: 6 to 8",
    ]);
    for (const name of ["NoFork", "LostTransactions", "FinalityP99"])
      expect(checks.find((check) => check.name === name)?.result).toBe("NotMeasured");
    expect(loadSummary(seen, payments())).toMatchObject({ final: 9, unknown: 3, pending: 0 });
  });

  it("excuse neither a fork nor the loss of a later payment", () => {
    const firstReason = (seen: Observations) => judge(SPEC, without(6, 8, seen)).reasons[0];
    expect(firstReason(withBlock({ hash: "another" }))).toMatch(/^NoFork: 3/);
    expect(firstReason(withPayment("tx 14", { txid: "lost" }))).toBe(
      "LostTransactions: 1, allowed 0",
    );
  });

  it("are no loss if no member responds, and the verdict counts the members that it does not name", () => {
    const seen = without(1, Infinity, { ...good, chain: { ...good.chain, members: [] } });
    expect(judge(SPEC, seen).checks.filter(({ result }) => result === "Fail")).toMatchObject([
      { name: "AllMembersAnswer", observed: "4: node-1; node-2; node-3 and 1 more" },
    ]);
  });
});

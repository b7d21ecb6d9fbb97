import { describe, expect, it } from "vitest";
import { twinMembers } from "../../test/chaos-twin.ts";
import { type ExperimentInput, ExperimentSpec } from "../plan/experiment.ts";
import { nodeFaultsOf } from "../plan/node-fault.ts";
import { type Hit, predict } from "../plan/prediction.ts";
import { injectionOf } from "./proof.ts";
import type { Reading } from "./reading.ts";

type FaultInput = Omit<ExperimentInput["steps"][number]["faults"][number], "target">;

const MEMBERS = twinMembers(7);

/** A fault that hits this many of seven members. */
function hit(fault: FaultInput, count: number): Hit {
  const faults = [{ target: { count }, ...fault }];
  const spec = ExperimentSpec.parse({ steps: [{ name: "a", for: "1s", faults }] });
  const [parsed] = spec.steps[0]?.faults ?? [];
  if (parsed === undefined) throw new Error("no fault");
  return { fault: parsed, members: MEMBERS.slice(0, count) };
}

/** The fault that the first target receives. */
const told = (one: Hit) => one.members.flatMap((target) => nodeFaultsOf(one, target, MEMBERS))[0];

const reading = (change: Partial<Reading>): Reading => ({
  answering: 2,
  links: 10,
  signing: 2,
  convicted: 0,
  acting: 0,
  faulty: 0,
  rttMs: 2,
  trips: [],
  tallies: [],
  ...change,
});

/** Whether a fault bit and is over, where this was read during and after it. */
function proof(fault: FaultInput, during: Partial<Reading>, after: Partial<Reading> = {}) {
  const readings = { before: reading({}), during: reading(during), after: reading(after) };
  const { hasBitten, isCleared } = injectionOf(hit(fault, 2), readings);
  return [hasBitten, isCleared];
}

const KILL = { process: { action: "Kill" } } as const;
const DELAY = { network: { delay: "100ms" } };
const CUT = { partition: {} };
const SILENT = { byzantine: { behaviour: "Silent" } } as const;
const CLOCK = { clock: { skew: "-2s" } };
const DISK = { disk: { action: "Slow", delay: "20ms" } } as const;
const CULPRIT = { byzantine: { behaviour: "DoubleVote" } } as const;

describe("a fault", () => {
  it.each([
    [KILL, { answering: 0 }, {}, [true, true]],
    // A member that was started again and stays away has a fault of its own.
    [KILL, { answering: 1 }, { answering: 1 }, [false, true]],
    [SILENT, { signing: 0, acting: 2 }, {}, [true, true]],
    // Another fault has taken its signatures away.
    [SILENT, { signing: 0 }, {}, [false, true]],
    [SILENT, { signing: 1, acting: 2 }, { signing: 0, faulty: 1 }, [false, false]],
    [CULPRIT, {}, { convicted: 2 }, [true, true]],
    [CULPRIT, {}, { convicted: 1, faulty: 1 }, [false, false]],
    [CLOCK, { acting: 2 }, {}, [true, true]],
    [DISK, { acting: 1 }, { faulty: 1 }, [false, false]],
    [{ disk: { action: "Full" } }, { answering: 0 }, {}, [true, true]],
    [{ disk: { action: "Full" } }, { acting: 2 }, {}, [false, true]],
    [{ dns: { action: "Fail" } }, {}, {}, [false, true]],
    [{ byzantine: { behaviour: "Nil" } }, { acting: 2 }, {}, [true, true]],
    [CUT, { links: 0 }, {}, [true, true]],
    [CUT, { links: 1 }, { links: 9, faulty: 1 }, [false, false]],
  ] as const)("%j with %j during and %j after it is %j", (fault, during, after, expected) => {
    expect(proof(fault, during, after)).toEqual(expected);
  });

  it("has not healed while a damaged block is still missing", () => {
    const disks = [0, 1].map((lostBlocks) => ({ found: "Damaged", lostBlocks }) as const);
    const readings = {
      before: reading({}),
      during: reading({ answering: 0 }),
      after: reading({ disks }),
    };
    expect(injectionOf(hit({ disk: { action: "Damage" } }, 2), readings)).toMatchObject({
      hasBitten: true,
      isHealed: false,
    });
  });

  it("is sent to the members in milliseconds, with the peers named", () => {
    const delay = { network: { delay: "2s", jitter: "5ms", direction: "Egress" } } as const;
    expect(told(hit(delay, 1))).toEqual({
      network: { delayMs: 2_000, jitterMs: 5, direction: "Egress" },
    });
    expect(told(hit(CUT, 5))).toEqual({
      partition: { peers: ["id of node-6", "id of node-7"], direction: "Both" },
    });
    expect(told(hit(CLOCK, 1))).toEqual({ clock: { skewMs: -2_000 } });
    expect(told(hit(DISK, 1))).toEqual({ disk: { action: "Slow", delayMs: 20 } });
    expect(told(hit(KILL, 1))).toBeUndefined();
  });
});

describe("a fault of the links", () => {
  /** Both targets have these round trips to the five others, in turn. The slowest ping took `lateMs` longer. */
  const trips = (rttsMs: readonly number[], lateMs = 0) => ({
    trips: MEMBERS.slice(0, 2).flatMap((from) =>
      MEMBERS.slice(2).map((to, n) => {
        const rttMs = rttsMs[n % rttsMs.length] ?? 0;
        return { from, to, rttMs, slowestMs: rttMs + lateMs, pings: 5 };
      }),
    ),
  });
  type Counts = Record<string, number>;
  const counted = (fault: FaultInput, first: Counts, second = first) => {
    const lossPermille = fault.network?.lossPermille;
    return { tallies: [first, second].map((counts) => [{ counts, lossPermille }]) };
  };
  const injection = (fault: FaultInput, during: Partial<Reading>, beforeMs = [2], afterMs = [2]) =>
    injectionOf(hit(fault, 2), {
      before: reading(trips(beforeMs)),
      during: reading(during),
      after: reading(trips(afterMs)),
    });

  it.each([
    ["it shows", [2], [203], [2], [true, true]],
    ["the machine was busy before it", [3, 232, 180], [203], [1, 15], [true, true]],
    ["the machine was busy after it", [2], [203], [90], [true, true]],
    ["only one direction of two is slow", [2], [102], [2], [false, true]],
    ["noise makes most links slow, and not all", [2], [250, 250, 30], [2], [false, true]],
    ["the links are as slow without it", [203], [203], [203], [false, true]],
    ["they stay slow", [2], [203], [203], [true, false]],
  ])("proves a delay, or not, where %s", (...[, before, during, after, expected]) => {
    const seen = { ...trips(during), ...counted(DELAY, { delayMs: 9 }) };
    const { hasBitten, isCleared } = injection(DELAY, seen, before, after);
    expect([hasBitten, isCleared]).toEqual(expected);
  });

  it("does not take noise for a delay that a target has not made", () => {
    const seen = { ...trips([203]), ...counted(DELAY, { delayMs: 9 }, {}) };
    expect(injection(DELAY, seen).hasBitten).toBe(false);
  });

  const ALL = {
    network: {
      delay: "100ms",
      jitter: "5ms",
      lossPermille: 20,
      duplicatePermille: 20,
      reorderPermille: 20,
      bytesPerSecond: 50_000,
    },
  };
  const ALL_COUNTS = {
    frames: 1_000,
    delayMs: 1_000,
    jitterMs: 1_000,
    lossPermille: 17,
    duplicatePermille: 22,
    reorderPermille: 20,
    bytesPerSecond: 1_000,
  };

  it.each(["nothing", ...Object.keys(ALL_COUNTS)])("needs each effect: without %s", (name) => {
    const seen = { ...trips([203]), ...counted(ALL, ALL_COUNTS, { ...ALL_COUNTS, [name]: 0 }) };
    expect(injection(ALL, seen).hasBitten).toBe(name === "nothing");
  });

  it("needs both CPU time and memory taken, where both are named", () => {
    const both = { stress: { cpuPercent: 50, memoryBytes: 1 } };
    const bit = (memoryBytes: number) =>
      injection(both, counted(both, { cpuPercent: 1, memoryBytes })).hasBitten;
    expect([bit(1), bit(0)]).toEqual([true, false]);
  });

  it("lets a tiny rate hit nothing in a short step and says so, but not in a long one", () => {
    const tiny = { network: { lossPermille: 1 } };
    const after = (frames: number) =>
      injection(tiny, { ...trips([2]), ...counted(tiny, { frames }) });
    expect(after(200)).toMatchObject({
      hasBitten: true,
      during: "0 of 10 (too few pings to tell); 0 (0.4 expected)",
    });
    expect([after(0).hasBitten, after(10_000).hasBitten]).toEqual([false, false]);
  });

  it("needs late pings where the rate is high, whatever the nodes have counted", () => {
    const lossy = { network: { delay: "100ms", lossPermille: 200 } };
    const counts = counted(lossy, { frames: 1_000, delayMs: 1_000, lossPermille: 200 });
    const bit = (lateMs: number) =>
      injection(lossy, { ...trips([203], lateMs), ...counts }).hasBitten;
    expect([bit(200), bit(10)]).toEqual([true, false]);
  });
});

describe("predict", () => {
  const live = (...hits: readonly Hit[]): boolean => predict(hits, MEMBERS) === "SafeAndLive";

  it("asks for progress as long as a quorum runs and is connected", () => {
    expect([live(hit(KILL, 2)), live(hit(KILL, 3))]).toEqual([true, false]);
    expect([live(hit(CUT, 2)), live(hit(CUT, 3)), live(hit(CUT, 5))]).toEqual([true, false, true]);
    expect([live(hit(DISK, 7)), live(hit(CLOCK, 3))]).toEqual([true, false]);
    expect([live(hit(DELAY, 7)), live(hit({ network: { delay: "3s" } }, 7))]).toEqual([
      true,
      false,
    ]);
  });

  it("lets a ring lose one member, and not two that part it", () => {
    const ring = hit({ partition: { from: "AllButNeighbours" } }, 7);
    expect(told(ring)?.partition?.peers).toEqual(MEMBERS.slice(2, 6).map(({ nodeId }) => nodeId));
    const opposite = { ...hit(KILL, 1), members: MEMBERS.slice(3, 4) };
    expect([live(ring, opposite), live(ring, opposite, hit(KILL, 1))]).toEqual([true, false]);
  });

  it("adds up what happens at the same time", () => {
    const last = { ...hit(KILL, 1), members: MEMBERS.slice(6) };
    expect([live(hit(KILL, 2), hit(CUT, 2)), live(last, hit(CUT, 2))]).toEqual([true, false]);
  });
});

describe("a fault via Chaos Mesh, which no node lists", () => {
  const via = "ChaosMesh";

  it("has cut only where the links are gone, and is over only where they are back", () => {
    expect(proof({ ...CUT, via }, { links: 0 })).toEqual([true, true]);
    expect(proof({ ...CUT, via }, { links: 1 })).toEqual([false, true]);
    expect(proof({ ...CUT, via }, { links: 0 }, { links: 9 })).toEqual([true, false]);
  });

  it("has delayed only where each link is slow", () => {
    const slow = { network: { delay: "100ms", direction: "Egress" }, via } as const;
    const of = (...all: number[]) => {
      const from = MEMBERS[0] ?? expect.unreachable();
      const trips = MEMBERS.slice(1, 4).map((to, position) => {
        const rttMs = all[position] ?? 2;
        return { from, to, rttMs, slowestMs: rttMs, pings: 5 };
      });
      return reading({ trips });
    };
    const hasBitten = (during: Reading) =>
      injectionOf(hit(slow, 1), { before: of(), during, after: of() }).hasBitten;
    expect([of(102, 102, 101), of(102, 102, 2), of()].map(hasBitten)).toEqual([true, false, false]);
  });
});

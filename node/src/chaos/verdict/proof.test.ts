import { describe, expect, it } from "vitest";
import { twinMembers } from "../../../test/chaos-twin.ts";
import { type ExperimentInput, ExperimentSpec } from "../plan/experiment.ts";
import { nodeFaultsOf } from "../plan/node-fault.ts";
import { type Hit, predict } from "../plan/prediction.ts";
import { injectionOf, type Reading } from "./proof.ts";

type FaultInput = Omit<ExperimentInput["steps"][number]["faults"][number], "target">;

const MEMBERS = twinMembers(7);

/** A fault that hits so many of seven members. */
function hit(fault: FaultInput, count: number): Hit {
  const faults = [{ target: { count }, ...fault }];
  const spec = ExperimentSpec.parse({ steps: [{ name: "a", for: "1s", faults }] });
  const [parsed] = spec.steps[0]?.faults ?? [];
  if (parsed === undefined) throw new Error("no fault");
  return { fault: parsed, members: MEMBERS.slice(0, count) };
}

/** What the first target is told. */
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
const LIAR = { byzantine: { behaviour: "DoubleVote" } } as const;

describe("a fault", () => {
  it.each([
    [KILL, { answering: 0 }, {}, [true, true]],
    // A member that was started again and stays away has a fault of its own.
    [KILL, { answering: 1 }, { answering: 1 }, [false, true]],
    [DELAY, { rttMs: 203, faulty: 2 }, {}, [true, true]],
    // One of them has lost it.
    [DELAY, { rttMs: 203, faulty: 1 }, {}, [false, true]],
    // Only one direction of two.
    [DELAY, { rttMs: 102, faulty: 2 }, {}, [false, true]],
    [
      { network: { delay: "100ms", direction: "Egress" } },
      { rttMs: 102, faulty: 2 },
      {},
      [true, true],
    ],
    [DELAY, { rttMs: 203, faulty: 2 }, { rttMs: 203 }, [true, false]],
    [DELAY, { rttMs: Number.NaN, faulty: 2 }, { rttMs: Number.NaN }, [false, false]],
    [SILENT, { signing: 0 }, {}, [true, true]],
    [SILENT, { signing: 1 }, { signing: 0, faulty: 1 }, [false, false]],
    [LIAR, {}, { convicted: 2 }, [true, true]],
    [LIAR, {}, { convicted: 1, faulty: 1 }, [false, false]],
    [CLOCK, { acting: 2 }, {}, [true, true]],
    [DISK, { acting: 1 }, { faulty: 1 }, [false, false]],
    [{ disk: { action: "Full" } }, { answering: 0 }, {}, [true, true]],
    [{ disk: { action: "Full" } }, { acting: 2 }, {}, [false, true]],
    [{ dns: { action: "Fail" } }, {}, {}, [false, true]],
    [{ stress: { cpuPercent: 50 } }, { acting: 2 }, {}, [true, true]],
    [{ network: { duplicatePermille: 5 } }, { acting: 1 }, {}, [false, true]],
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

  it("is told to the members in milliseconds, with the peers named", () => {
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

// The table of net.faults: which faults each size of network gets.

import { type ViewChange, viewChangesOf } from "@timecoin/chaos/verdict/view-changes";
import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { groups, oneWay, ring, silentAndClosed } from "../../harness/processes/faults/cuts.ts";
import { doubleSpends } from "../../harness/processes/faults/double-spends.ts";
import { cutAndHealed, linkNeighboursOnly } from "../../harness/processes/faults/link-faults.ts";
import {
  ALL_KILLED,
  DISK_FAULTS,
  frozen,
  joinsLate,
  KILLED_IN_FIRST_SECONDS,
  killedAndTimed,
  killedPermanently,
  PROCESS_FAULTS,
  WIPED_AND_HELD,
} from "../../harness/processes/faults/node-faults.ts";
import type { Fault, Timing, Trial, TrialPlan } from "../../harness/processes/faults/trial.ts";
import { roundEntriesOf } from "../../harness/processes/round-log.ts";

export interface FaultRow {
  readonly name: string;
  /** At a scale of 1 or less. */
  readonly plans: (scale: number) => readonly TrialPlan[];
  /** What its faults must time. */
  readonly timings?: readonly Timing[];
  /** Its networks run four at a time beside two busy loops, and from the sources, so that they start slowly. */
  readonly isCrowded?: boolean;
}

/** Timeouts adapt to the slowest twentieth of recent block checks. From here on that excludes the slow start. */
export const SETTLED_HEIGHT = 21;

/** From the nodes' debug logs. */
export function viewChangesIn({ network: { nodes } }: Trial): readonly ViewChange[] {
  const entries = nodes.flatMap((node, index) => roundEntriesOf(index, node.log()));
  return viewChangesOf(entries, quorumPower(nodes.length));
}

/** Larger networks get longer intervals: a block of 31 daemons takes about 2 s of CPU time in all. */
const kills = (validators: number, intervalMs: number, paymentPauseMs: number): TrialPlan => ({
  network: { validators, emptyBlockIntervalMs: intervalMs, logLevel: "debug" },
  settledHeight: SETTLED_HEIGHT,
  paymentPauseMs,
  faults: ({ running }) => [
    ...running.map(killedAndTimed),
    frozen("the leader", 10_000),
    frozen("f nodes", 10_000),
  ],
  inspect(trial) {
    const logs = trial.network.nodes.map((node) => node.log());
    const changes = viewChangesIn(trial).filter(({ height }) => height > trial.firstHeight + 1);
    for (const { tookMs } of changes) trial.time("viewChangeMs", tookMs);
    trial.expect(changes.length > 0, "no view change, though leaders were frozen");
    trial.expect(!logs.some((log) => log.includes("signature refused")), "a signature was refused");
  },
});

/** Two gaps of three leave the circle connected. e2e/process/partial-links.test.ts has the same with four nodes. */
const CIRCLE: TrialPlan = {
  network: { validators: 20, emptyBlockIntervalMs: 1_000 },
  prepare: (network) => linkNeighboursOnly(network, 4),
  settledHeight: 3,
  faults: () => [killedPermanently([0, 1, 2, 10, 11, 12], 20)],
};

const firstMinute = (seed: number): TrialPlan => ({
  network: { validators: 4 },
  seed,
  absent: 4,
  settledHeight: 0,
  faults: () => [KILLED_IN_FIRST_SECONDS],
});

/** One node joins after a quarter of the time, and all are killed after half of it. */
function* randomFaults({ rng, down, network }: Trial, forMs: number): Generator<Fault> {
  const faults = network.nodes.length > 3 ? [...PROCESS_FAULTS, ...DISK_FAULTS] : PROCESS_FAULTS;
  const beganMs = performance.now();
  if (down.size > 0) yield joinsLate(forMs / 4);
  while (performance.now() < beganMs + forMs / 2) yield rng.pick(faults);
  yield ALL_KILLED;
  while (performance.now() < beganMs + forMs) yield rng.pick(faults);
}

const random = (validators: number, intervalMs: number, forMs: number): TrialPlan => ({
  network: { validators, emptyBlockIntervalMs: intervalMs },
  options: ["--store-snapshot-every-blocks", "20"],
  // Of three, all are needed from the first block on.
  absent: validators > 3 ? 1 : 0,
  settledHeight: 3,
  paymentPauseMs: 100,
  maxQuietMs: 2_000,
  faults: (trial) => randomFaults(trial, forMs),
});

const wipes = (count: number): TrialPlan => ({
  network: { validators: 4, emptyBlockIntervalMs: 200 },
  settledHeight: 10,
  paymentPauseMs: 100,
  maxQuietMs: 3_000,
  faults: () => Array.from({ length: count }, () => WIPED_AND_HELD),
});

const halves = (nodes: number) => silentAndClosed("50/50", groups(nodes, nodes >> 1));

/** 33/67 leaves a quorum on one side, and 50/50 leaves none. */
const shapes = (nodes: number) => [
  ...silentAndClosed("33/67", groups(nodes, Math.floor((nodes - 1) / 3))),
  ...halves(nodes),
  { name: "one-way", cuts: oneWay(nodes, nodes >> 1), isClosed: false },
  ...silentAndClosed("ring", ring(nodes)),
];

const cuts = (validators: number, faults: readonly Fault[]): TrialPlan => ({
  network: { validators, emptyBlockIntervalMs: 500 },
  hasCuttableLinks: true,
  settledHeight: 5,
  faults: () => faults,
});

export const PROCESSES_ROW: FaultRow = {
  name: "consensus.processes",
  timings: ["restartMs", "viewChangeMs"],
  plans: (scale) =>
    [
      kills(4, 500, 200),
      kills(7, 1_000, 500),
      kills(15, 1_500, 2_000),
      CIRCLE,
      kills(31, 3_000, 10_000),
    ].slice(0, Math.ceil(5 * scale)),
};

export const FAULT_ROWS: readonly FaultRow[] = [
  PROCESSES_ROW,
  {
    name: "chain.first-minute",
    isCrowded: true,
    plans: (scale) => Array.from({ length: Math.ceil(200 * scale) }, (_, i) => firstMinute(i + 1)),
  },
  {
    name: "net.convergence",
    plans: (scale) => [3, 7, 15].map((n) => random(n, n < 15 ? 300 : 1_000, 400_000 * scale)),
  },
  { name: "net.rejoin", plans: (scale) => [wipes(Math.ceil(12 * scale))] },
  {
    name: "net.partition",
    timings: ["progressShare", "linksMs"],
    plans: (scale) => [
      cuts(7, [
        ...shapes(7).map((shape) => cutAndHealed(shape, 20_000 * scale)),
        ...halves(7).map((shape) => cutAndHealed(shape, 3_000 * scale, 6)),
      ]),
    ],
  },
  {
    name: "net.double-spend",
    plans: (scale) => [cuts(4, [doubleSpends(Math.ceil(10_000 * scale), shapes(4))])],
  },
];

// What the driver and the core take for each input: production nodes in one process, measured as they run (meter.ts),
// at several sizes and with blocks of many transactions. The figures of a type become a line over its frames' bytes, or
// over the number of peers where its frames have one size.

import { createLog } from "@timecoin/node/internal/adapters/log";
import { createMetrics } from "@timecoin/node/internal/adapters/metrics";
import { assertOk } from "@timecoin/node/sim/command/run-report";
import { simulate } from "@timecoin/node/sim/modes/simulation";
import { type CostLine, type Costs, costOf, HANDLED } from "@timecoin/node/sim/timed/costs";
import { devnetRun } from "@timecoin/node/sim/timed/devnet";
import { decodeFrame } from "@timecoin/protocol/codec/frames";
import { type Action, Meter, type Sample } from "./meter.ts";
import { rounded } from "./stopwatch.ts";

const SIZES = [
  { nodes: 4, heights: 400 },
  { nodes: 16, heights: 80 },
  { nodes: 50, heights: 24 },
] as const;
/** Of each run: code that is not compiled yet is no daemon's. */
const WARM_UP_SHARE = 0.4;
/** The longest of a hundred are those in which something else had the core. */
const TRIMMED_SHARE = 0.01;
const ROUNDS = 3;
/** A figure of fewer is chance. */
const MIN_SAMPLES = 8;
const PAYMENTS = 600;

/** Messages that none of these runs sends are taken for others of their size. */
const SELDOM = [
  ["roundCertificate", "certificate"],
  ["evidence", "vote"],
  ["proposing", "status"],
  ["ruleSupport", "status"],
  ["getProposal", "vote"],
  ["getBlocks", "vote"],
  ["blocks", "peers"],
  ["reach", "peers"],
  ["heightReports", "peers"],
] as const;

interface Measured extends Sample {
  readonly peers: number;
}

type Handling = Pick<Costs, "handle" | "ownVote" | "ownProposal" | "decide">;

/** @param sendUs what the driver itself takes for each frame that it sends: charged with the frame. */
export function measureHandling(sendUs: number, say: (line: string) => void): Handling {
  const rounds = Array.from({ length: ROUNDS }, (_, round) => {
    say(`handling, round ${round + 1} of ${ROUNDS}`);
    return [
      ...SIZES.flatMap((size) => run(size, sendUs)),
      ...run({ nodes: 4, heights: 60, wallets: PAYMENTS, compactFromBytes: 2 ** 24 }, sendUs),
      ...run({ nodes: 4, heights: 60, wallets: PAYMENTS, compactFromBytes: 1 }, sendUs),
    ];
  });
  const points = pointsOf(rounds).filter(({ count }) => count >= MIN_SAMPLES);
  const empty = points.filter(({ txs }) => txs < 1);
  const lines = new Map(
    HANDLED.map((type) => [type, lineOf(empty.filter(of(type, "nothing")))] as const),
  );
  for (const [type, like] of SELDOM) {
    const isSeen = empty.some(of(type, "nothing"));
    if (!isSeen) lines.set(type, lineOf(empty.filter(of(like, "nothing"))));
  }
  const ownVote = lineOf(beyond(lines, empty.filter(of("vote", "vote"))));
  // A proposal is voted for at once, and a leader votes for its own.
  const votedFor = empty.filter(of("proposal", "vote"));
  lines.set("proposal", lineOf(without(ownVote, votedFor)));
  const built = beyond(lines, empty.filter(of("timer", "several")));
  const ownProposal = lineOf(without(ownVote, built));
  const perTx = (type: Sample["type"], action: Action): number =>
    perTxOf(points.filter(of(type, action)));
  const handle = Object.fromEntries(
    [...lines].map(([type, line]) => {
      const perTxUs = perTx(type, type === "proposal" || type === "blockTxs" ? "vote" : "nothing");
      return [type, { ...line, perTxUs }];
    }),
  ) as Costs["handle"];
  return {
    // A part carries transactions for a compact proposal, as a response does.
    handle: { ...handle, blockPart: handle.blockTxs },
    ownVote,
    ownProposal: { ...ownProposal, perTxUs: perTx("timer", "several") },
    decide: {
      ...lineOf(beyond(lines, empty.filter(of("vote", "decide")))),
      perTxUs: perTx("vote", "decide"),
    },
  };
}

/** What tasks took beyond handling their input. */
const beyond = (
  lines: ReadonlyMap<Sample["type"], CostLine>,
  points: readonly Point[],
): readonly Point[] =>
  points.map((point) => ({ ...point, us: point.us - at(lines.get(point.type), point) }));

const without = (line: CostLine, points: readonly Point[]): readonly Point[] =>
  points.map((point) => ({ ...point, us: point.us - at(line, { ...point, bytes: 0 }) }));

/** From the fullest blocks, and from empty ones of as many nodes where there are any. */
function perTxOf(points: readonly Point[]): number {
  const full = points.filter(({ txs }) => txs >= 1).toSorted((a, b) => b.txs - a.txs)[0];
  if (full === undefined) return 0;
  const empty = points.find(({ txs, peers }) => txs < 1 && peers === full.peers);
  return rounded(Math.max(0, full.us - (empty?.us ?? 0)) / full.txs);
}

interface RunSize {
  readonly nodes: number;
  readonly heights: number;
  readonly wallets?: number;
  readonly compactFromBytes?: number;
}

function run(size: RunSize, sendUs: number): readonly Measured[] {
  const { nodes, heights, wallets, compactFromBytes = 16 * 1024 } = size;
  const meter = new Meter(decodeFrame);
  const log = createLog({ level: "info", format: "json", stream: { write: () => undefined } });
  // Every account pays once, a hundred every two seconds.
  const paysAtMs = Array.from(
    { length: wallets ?? 0 },
    (_, i) => 2_000 * (1 + Math.floor(i / 100)),
  );
  // Under load, proposals are compact only if payments travel by gossip, as they do over links of version 3.
  const oldNodes = compactFromBytes === 1 ? [...Array(nodes).keys()] : [];
  const report = simulate({
    ...devnetRun({ nodes, delayMs: 2, paysAtMs, consensus: { compactFromBytes } }, { oldNodes }),
    heights,
    mode: "whole",
    judges: "nothing",
    ports: (ports) => meter.ports(ports, { log, metrics: createMetrics({ runtime: false }) }),
  });
  assertOk(report);
  const from = wallets === undefined ? Math.floor(meter.samples.length * WARM_UP_SHARE) : 0;
  return meter.samples
    .slice(from)
    .map((sample) => ({ ...sample, us: sample.us - sample.sends * sendUs, peers: nodes - 1 }));
}

/** One figure: a type and action at one size of the network and of frames. */
interface Point {
  readonly type: Sample["type"];
  readonly action: Action;
  readonly peers: number;
  readonly bytes: number;
  readonly txs: number;
  readonly us: number;
  readonly count: number;
}

const of = (type: Sample["type"], action: Action) => (point: Point) =>
  point.type === type && point.action === action;

/** Frames of about one size together; of each, the least of the rounds. */
function pointsOf(rounds: readonly (readonly Measured[])[]): readonly Point[] {
  const best = new Map<string, Point>();
  for (const samples of rounds) {
    const groups = Map.groupBy(samples, ({ type, action, peers, bytes, txs }) =>
      [type, action, peers, sizeClass(bytes), sizeClass(txs)].join("/"),
    );
    for (const [key, group] of groups) {
      const point = pointOf(group);
      if (point.us < (best.get(key)?.us ?? Infinity)) best.set(key, point);
    }
  }
  return [...best.values()];
}

const sizeClass = (size: number): number => Math.round(2 * Math.log2(1 + size));

function pointOf(group: readonly Measured[]): Point {
  const mean = (values: readonly number[]): number =>
    values.reduce((a, b) => a + b, 0) / values.length;
  const times = group.map(({ us }) => us).sort((a, b) => a - b);
  const kept = times.slice(0, Math.max(1, Math.floor(times.length * (1 - TRIMMED_SHARE))));
  const [first] = group;
  if (first === undefined) throw new RangeError("an empty group");
  const { type, action, peers } = first;
  return {
    type,
    action,
    peers,
    bytes: mean(group.map(({ bytes }) => bytes)),
    txs: mean(group.map(({ txs }) => txs)),
    us: mean(kept),
    count: group.length,
  };
}

const at = (line: CostLine | undefined, { bytes, peers }: Point): number =>
  line === undefined ? 0 : costOf(line, { bytes, peers });

/** The straight line through the points: over bytes where these differ, otherwise over peers. */
function lineOf(points: readonly Point[]): CostLine {
  const most = Math.max(0, ...points.map(({ bytes }) => bytes));
  const least = Math.min(most, ...points.map(({ bytes }) => bytes));
  const isBySize = most > 2 * least + 8;
  const { base, slope } = fit(
    points.map(({ bytes, peers, us }) => ({ x: isBySize ? bytes : peers, y: us })),
  );
  return {
    baseUs: rounded(base),
    perByteUs: isBySize ? rounded(slope) : 0,
    perPeerUs: isBySize ? 0 : rounded(slope),
    perTxUs: 0,
  };
}

/** Least squares of what the line is off in proportion; never below 0, as nothing costs less with more. */
function fit(points: readonly { readonly x: number; readonly y: number }[]) {
  const weighted = points.map(({ x, y }) => ({ x, y, weight: 1 / Math.max(0.1, y) ** 2 }));
  const total = weighted.reduce((sum, { weight }) => sum + weight, 0);
  if (total === 0) return { base: 0, slope: 0 };
  const mean = (of: (point: { x: number; y: number }) => number): number =>
    weighted.reduce((sum, point) => sum + point.weight * of(point), 0) / total;
  const [x, y] = [mean((point) => point.x), mean((point) => point.y)];
  const spread = mean((point) => (point.x - x) ** 2);
  const slope = spread < 1e-9 ? 0 : mean((point) => (point.x - x) * (point.y - y)) / spread;
  if (slope <= 0) return { base: y, slope: 0 };
  const base = y - slope * x;
  if (base >= 0) return { base, slope };
  return { base: 0, slope: mean((point) => point.x * point.y) / mean((point) => point.x ** 2) };
}

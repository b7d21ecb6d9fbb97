// The observations of a healthy run whose pace a test dictates: how long a block takes, and how long a payment needs,
// at each moment. Every fault is proved, and the members are back one second after each step.

import { orThrow } from "@timecoin/protocol/types/errors";
import { hitsOf } from "../src/plan/check-plan.ts";
import type { ExperimentSpec } from "../src/plan/experiment.ts";
import { predict } from "../src/plan/prediction.ts";
import type { HeightSeen, Observations, Payment, StepFacts } from "../src/verdict/observations.ts";
import { unprovedInjection } from "../src/verdict/proof.ts";
import { twinMembers } from "./chaos-twin.ts";

const BACK_MS = 1_000;
const DRAIN_MS = 10_000;

export interface Pace {
  readonly blockMs: number;
  /** A payment is in the first block that comes this long after it was due, or later. */
  readonly paymentMs: number;
}

export const QUIET: Pace = { blockMs: 200, paymentMs: 150 };

function stepsOf(spec: ExperimentSpec, members: Observations["members"]): readonly StepFacts[] {
  let atMs = spec.baseline;
  const proved = { hasBitten: true, isCleared: true, isHealed: true };
  return spec.steps.flatMap((step) =>
    Array.from({ length: step.repeat }, (_, index): StepFacts => {
      const draw = { spec, members, leader: members[0]?.publicKey };
      const hits = orThrow(hitsOf(step, index + 1, draw));
      const startedAtMs = atMs;
      atMs += step.for + BACK_MS;
      return {
        name: step.name,
        repetition: index + 1,
        injectedFromMs: startedAtMs,
        startedAtMs,
        endedAtMs: startedAtMs + step.for,
        prediction: predict(hits, members),
        injections: hits.map((hit) => ({ ...unprovedInjection(hit), ...proved })),
        viewChangesMs: [],
        oneWayMs: 0,
        backMs: Object.fromEntries(members.map(({ name }) => [name, BACK_MS])),
      };
    }),
  );
}

/** @param paceIn the pace of what begins this long after the start of a step. Outside the steps, the run is quiet. */
export function pacedRun(
  spec: ExperimentSpec,
  paceIn: (step: string, sinceMs: number) => Pace,
  members = twinMembers(4),
): Observations {
  const steps = stepsOf(spec, members);
  const paceAt = (atMs: number): Pace => {
    const step = steps.find((one) => atMs >= one.startedAtMs && atMs < one.endedAtMs);
    return step === undefined ? QUIET : paceIn(step.name, atMs - step.startedAtMs);
  };
  const loadEndMs = (steps.at(-1)?.endedAtMs ?? 0) + BACK_MS;
  const head: HeightSeen[] = [];
  for (let atMs = 0; atMs <= loadEndMs + DRAIN_MS; atMs += paceAt(atMs).blockMs)
    head.push({ atMs, height: head.length + 1 });
  const rate = spec.load?.ratePerSecond ?? 0;
  const payments = Array.from({ length: (loadEndMs * rate) / 1_000 }, (_, n): Payment => {
    return { txid: `tx ${n}`, kind: "Plain", dueAtMs: (n * 1_000) / rate, isAccepted: true };
  });
  const byHeight = Map.groupBy(payments, ({ dueAtMs }) => {
    const readyAtMs = dueAtMs + paceAt(dueAtMs).paymentMs;
    return head.find(({ atMs }) => atMs >= readyAtMs)?.height;
  });
  const contents = head.map(({ height }) => ({
    height,
    stateRoot: "root",
    txids: byHeight.get(height)?.map(({ txid }) => txid) ?? [],
    convicted: [],
  }));
  const signers = members.map(({ publicKey }) => publicKey);
  const blocks = head.map(({ height }) => {
    return { height, hash: `#${height}`, isCertified: true, round: 0, signers };
  });
  const state = { height: head.length, stateRoot: "root", coins: 1n };
  return {
    members,
    head,
    heights: Object.fromEntries(members.map(({ name }) => [name, head])),
    steps,
    crashes: [],
    chain: {
      contents,
      members: members.map((member) => ({ member, blocks, state })),
      startCoins: 1n,
    },
    load: spec.load && { payments, withheld: 0 },
    endedAtMs: head.at(-1)?.atMs ?? 0,
    cutShort: undefined,
    isStopped: false,
  };
}

// Proves each effect of a fault by the nodes' own counters (docs/design/experiments.md#proofs). A random effect must
// occur about as often as its rate predicts. Pure.

import type { Hit } from "../plan/prediction.ts";
import { fewestOf, isListedNoMore, type Proof, type Reading, type Tally } from "./reading.ts";

const sumOf = (tallies: readonly Tally[], of: (tally: Tally) => number): number =>
  tallies.reduce((sum, tally) => sum + of(tally), 0);

const countOf = (tallies: readonly Tally[], name: string): number =>
  sumOf(tallies, ({ counts }) => counts[name] ?? 0);

/** Each target must show the effect. A latency map may not affect every target, so its targets are counted together. */
const groupsOf = ({ fault }: Hit, { tallies }: Reading): Reading["tallies"] =>
  fault.latency === undefined && tallies.length > 0 ? tallies : [tallies.flat()];

function sureProof(hit: Hit, effect: string, metric: string): Proof {
  return {
    metric,
    format: ({ tallies }) => {
      const idle = tallies.filter((own) => countOf(own, effect) === 0).length;
      const count = countOf(tallies.flat(), effect);
      return count > 0 && idle > 0 ? `${count} (none at ${idle} of the targets)` : String(count);
    },
    hasBitten: ({ during }) => groupsOf(hit, during).every((own) => countOf(own, effect) > 0),
    isCleared: isListedNoMore,
  };
}

/** A low rate may legitimately affect nothing in a short step. It is then enough that frames matched the rule. */
function chanceProof(hit: Hit, effect: string, metric: string, permille?: number): Proof {
  const expectedOf = (tallies: readonly Tally[]): number =>
    sumOf(
      tallies,
      (one) => ((one.counts.frames ?? 0) * (permille ?? one.lossPermille ?? 0)) / 1_000,
    );
  const isLikely = (tallies: readonly Tally[]): boolean =>
    expectedOf(tallies) > 0 && countOf(tallies, effect) >= fewestOf(expectedOf(tallies));
  return {
    metric,
    format: ({ tallies }) => {
      const [count, expected] = [countOf(tallies.flat(), effect), expectedOf(tallies.flat())];
      return expected === 0 ? String(count) : `${count} (${expected.toFixed(1)} expected)`;
    },
    hasBitten: ({ during }) => [during.tallies.flat(), ...groupsOf(hit, during)].every(isLikely),
    isCleared: isListedNoMore,
  };
}

export function countProofs(hit: Hit): readonly Proof[] {
  const { network, latency, stress } = hit.fault;
  const regions = hit.members.map(({ region }) => region);
  const links = (latency?.links ?? []).filter(
    ({ from, to, symmetric }) => regions.includes(from) || (symmetric && regions.includes(to)),
  );
  const ofLinks = (name: "jitter" | "lossPermille") =>
    links.find((link) => link[name] !== undefined);
  const sure = (setting: unknown, effect: string, metric: string): readonly Proof[] =>
    setting === undefined ? [] : [sureProof(hit, effect, metric)];
  const byChance = (
    effect: "duplicatePermille" | "reorderPermille",
    metric: string,
  ): readonly Proof[] =>
    network?.[effect] === undefined ? [] : [chanceProof(hit, effect, metric, network[effect])];
  const isLossy = (network?.lossPermille ?? ofLinks("lossPermille")) !== undefined;
  return [
    ...sure(network?.delay ?? latency, "delayMs", "frames delayed"),
    ...sure(network?.jitter ?? ofLinks("jitter"), "jitterMs", "frames with jitter"),
    ...(isLossy ? [chanceProof(hit, "lossPermille", "frames sent again")] : []),
    ...byChance("duplicatePermille", "frames doubled"),
    ...byChance("reorderPermille", "frames out of order"),
    ...sure(network?.bytesPerSecond, "bytesPerSecond", "frames throttled"),
    ...sure(stress?.cpuPercent, "cpuPercent", "threads that take CPU time"),
    ...sure(stress?.memoryBytes, "memoryBytes", "threads that hold memory"),
  ];
}

// Draws the Byzantine validators of a run. Usually there are f, adjacent so that they lead in a row, and one fewer for
// each machine that loses its disk. Each has one kind, and many have extra behaviours.

import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import type { Rng } from "../world/rng.ts";
import { CULPRIT_KINDS, type CulpritKind, SIDELINES } from "./culprit-kinds.ts";
import { silentOnes } from "./dead-links.ts";
import type { Culprit, FaultPlan } from "./plan.ts";

/** The probability that the culprits are plotters: with f + 1 of them, and with f. */
const PLOTS_BEYOND = 0.7;
const PLOTS = 0.25;
/** How often all are only silent, so that every honest validator is needed. */
const SILENT = 0.15;
/** The possible numbers of extra behaviours of a culprit. */
const EXTRA_BEHAVIOUR_COUNTS = [0, 1, 2, 3] as const;

export interface CulpritSetting extends Pick<FaultPlan, "wipes" | "deadLinks"> {
  readonly seed: number;
  readonly nodes: number;
  readonly kind?: CulpritKind | undefined;
  readonly faulty?: "f" | "f+1" | undefined;
}

export function drawCulprits(setting: CulpritSetting, rng: Rng): readonly Culprit[] {
  const { nodes, kind, faulty, wipes, deadLinks, seed } = setting;
  if (deadLinks.length > 0) {
    return silentOnes(seed, nodes).map((index) => ({ index, kind: "silent" }));
  }
  const isBeyond = faulty === "f+1";
  const count = Math.max(0, faultyPower(nodes) + (isBeyond ? 1 : 0) - wipes.length);
  const [wiped] = wipes;
  const starts = nodes - wipes.length - Math.max(1, count) + 1;
  const first = wiped === undefined ? rng.int(nodes) : wiped.machine + 1 + rng.int(starts);
  const isSilent = !isBeyond && rng.chance(SILENT);
  const isPlot = count > 1 && rng.chance(isBeyond ? PLOTS_BEYOND : PLOTS);
  const drawKind = (): CulpritKind => {
    if (isSilent) return "silent";
    return isPlot ? "plotter" : rng.pick(CULPRIT_KINDS);
  };
  return Array.from({ length: count }, (_, i) => ({
    kind: kind ?? drawKind(),
    index: (first + i) % nodes,
    // More than f culprits are meant to fork the chain, so they must not be detected earlier.
    also: kind === undefined && !isBeyond && !isSilent ? drawExtraBehaviours(rng) : [],
  }));
}

const drawExtraBehaviours = (rng: Rng): readonly CulpritKind[] =>
  Array.from({ length: rng.pick(EXTRA_BEHAVIOUR_COUNTS) }, () => rng.pick(SIDELINES));

// The scene of a fair run, as data drawn from its seed (fair.ts): where the validators are, how busy the chain is, and
// what the adversary does.

import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import type { CulpritKind } from "../faults/culprit-kinds.ts";
import { drawRulesVersion } from "../faults/draw.ts";
import type { Culprit } from "../faults/plan.ts";
import { newRng, type Rng } from "../world/rng.ts";

/** The longest one-way delay, with its jitter. */
const MAX_DELAY_MS = 100;
export const NEAR_MS = 1;

/** near: one data center. remote: one or two validators outside it. regions: two or three. scattered: every link differs. */
const LAYOUTS = ["near", "remote", "regions", "scattered"] as const;
export type Layout = (typeof LAYOUTS)[number];

/** The kinds of each culprit; the last is its main one. */
const TACTICS = {
  none: [],
  starve: ["starver"],
  hurry: ["hurrier"],
  starveAndCensor: ["censor", "starver"],
  voteNil: ["spoiler"],
  lure: ["lurer"],
  split: ["splitter"],
  stall: ["staller"],
} as const satisfies Record<string, readonly CulpritKind[]>;
export type Tactic = keyof typeof TACTICS;
const DRAWN_TACTICS: readonly Tactic[] = [...(Object.keys(TACTICS) as Tactic[]), "starve", "stall"];

/** The layout in which a tactic does the most harm, and how often that layout replaces the drawn one. */
const SUITED_LAYOUTS: Partial<Record<Tactic, Layout>> = {
  starve: "remote",
  hurry: "remote",
  voteNil: "remote",
  stall: "near",
};
const SUITED = 0.5;

export interface FairScene {
  readonly layout: Layout;
  /** By from × nodes + to: the one-way delay above NEAR_MS. */
  readonly farMs: readonly number[];
  readonly jitterMs: number;
  /** busy: a payment for every block. full: more than the blocks hold. */
  readonly load: "idle" | "busy" | "full";
  readonly rulesVersion: number;
  readonly voteRelay: "auto" | "leader";
  readonly tactic: Tactic;
  readonly culprits: readonly Culprit[];
  /** The targeted validator. Undefined targets whichever leads next. */
  readonly victim: number | undefined;
  /** Whether stallers announce large blocks, and sometimes build one. */
  readonly announces: boolean;
}

/** Parts that replace the drawn ones. */
export type FairChoice = Partial<
  Pick<FairScene, "layout" | "load" | "tactic" | "rulesVersion" | "announces">
>;

export function drawFairScene(seed: number, nodes: number, choice: FairChoice = {}): FairScene {
  const rng = newRng(seed, "fair");
  const drawn = {
    layout: rng.pick([...LAYOUTS, "remote"] as const),
    load: rng.pick(["idle", "busy", "busy", "full"] as const),
    tactic: rng.pick(DRAWN_TACTICS),
    announces: rng.chance(0.6),
  };
  const { tactic, load, announces } = { ...drawn, ...choice };
  const suited = SUITED_LAYOUTS[tactic];
  const layout =
    choice.layout ?? (suited !== undefined && rng.chance(SUITED) ? suited : drawn.layout);
  // The leader order is a hash of the keys, so the indices need no shuffle. The victim is the last validator.
  const first = rng.int(nodes - faultyPower(nodes));
  const [kind, ...also] = TACTICS[tactic].toReversed();
  const indices = Array.from({ length: faultyPower(nodes) }, (_, i) => first + i);
  const culprits = kind === undefined ? [] : indices.map((index) => ({ index, kind, also }));
  const jitterMs = rng.pick([0.5, 3]);
  // Culprits may have better links than anybody, so that their messages overtake those of others.
  const fastest = layout !== "near" && tactic !== "stall" && rng.chance(0.5) ? indices : [];
  return {
    layout,
    farMs: drawDelays(layout, { nodes, mostMs: MAX_DELAY_MS - NEAR_MS - jitterMs, fastest }, rng),
    jitterMs,
    load: loadFor(tactic, load),
    rulesVersion: choice.rulesVersion ?? drawRulesVersion(seed),
    voteRelay: rng.chance(0.2) ? "leader" : "auto",
    tactic,
    culprits,
    victim: rng.chance(0.6) ? nodes - 1 : undefined,
    announces: tactic === "stall" && announces,
  };
}

/** Pace is judged on a busy chain, and only an idle one has a leader that waits. */
function loadFor(tactic: Tactic, drawn: FairScene["load"]): FairScene["load"] {
  if (tactic === "lure") return "idle";
  return tactic === "stall" && drawn === "idle" ? "busy" : drawn;
}

interface Area {
  readonly nodes: number;
  readonly mostMs: number;
  /** Validators whose links take half as long. */
  readonly fastest: readonly number[];
}

function drawDelays(layout: Layout, { nodes, mostMs, fastest }: Area, rng: Rng): readonly number[] {
  const regionCount = rng.pick([2, 3]);
  const remotes = rng.pick([1, 1, 2]);
  const regions = Array.from({ length: nodes }, (_, index) => {
    if (layout === "remote") return index >= nodes - remotes ? index : 0;
    return { near: 0, regions: rng.int(regionCount), scattered: index }[layout];
  });
  const leastMs = layout === "scattered" ? 0 : rng.pick([0.2, 0.4, 0.9, 0.9]) * mostMs;
  const spanMs = layout === "scattered" ? mostMs : Math.min(mostMs - leastMs, 0.25 * mostMs);
  const drawnMs = Array.from({ length: nodes * nodes }, () => leastMs + rng.next() * spanMs);
  return drawnMs.map((_, at) => {
    const [from, to] = [Math.floor(at / nodes), at % nodes];
    if (regions[from] === regions[to]) return 0;
    // Symmetric, because nodes estimate a peer's clock from the midpoint of a round trip.
    const ms = drawnMs[Math.min(from, to) * nodes + Math.max(from, to)] ?? 0;
    return Math.floor(fastest.includes(from) || fastest.includes(to) ? ms / 2 : ms);
  });
}

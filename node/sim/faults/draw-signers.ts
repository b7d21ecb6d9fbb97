// Draws which honest validators have a signer, and its faults. At least one has, and every signer takes time.

import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import type { Rng } from "../world/rng.ts";
import type { FaultPlan, SignerPlan } from "./plan.ts";

const DELAYS_MS = [1, 2, 2, 5, 5, 10, 20] as const;
/** Longer than a block takes, and than the first rounds allow. */
const LONG_DELAYS_MS = [60, 150, 400] as const;
const LONG_DELAY = 0.1;
/** How often a run that tolerates one more fault has a second node. */
const SECOND_NODE = 0.7;

export interface SignerSetting {
  /** The validators that may have a signer. */
  readonly candidates: readonly number[];
  readonly healAtMs: number;
}

/** Signers with a moderate delay, and with faults until they heal. */
export function drawSigners(setting: SignerSetting, rng: Rng): readonly SignerPlan[] {
  const { candidates, healAtMs } = setting;
  if (candidates.length === 0) return [];
  const first = rng.pick(candidates);
  const share = rng.pick([0, 0, 0.5, 1]);
  const others = candidates.filter((index) => index !== first && rng.chance(share));
  return [first, ...others].map((machine) => ({
    machine,
    delayMs: rng.pick(DELAYS_MS),
    ...(healAtMs > 0 && (machine === first || rng.chance(0.5)) && drawTroubles(healAtMs, rng)),
  }));
}

function drawTroubles(healAtMs: number, rng: Rng): Partial<SignerPlan> {
  const moment = () => Math.floor(healAtMs * rng.next() * rng.next());
  const moments = (share: number) =>
    Array.from({ length: rng.chance(share) ? 1 + rng.int(3) : 0 }, moment);
  const shares = [0, 0.03, 0.1];
  return {
    timeoutMs: rng.pick([100, 100, 500, 3_000]),
    straggle: rng.pick(shares),
    loss: rng.pick([0.05, 0.1, 0.25]),
    deaths: rng.pick([...shares, 0.3]),
    seals: moments(0.3).map((fromMs) => ({ fromMs, toMs: fromMs + rng.int(1_000) })),
    wipesAtMs: moments(0.25),
    // In pairs, so that the key ends in the signer.
    movesAtMs: moments(0.25)
      .slice(0, 2)
      .flatMap((atMs) => [atMs, moment()]),
    isStolen: rng.chance(0.4),
  };
}

/** The signers of a run with this plan. Some are very slow, and one may have two nodes. */
export function drawSignersOfPlan(
  plan: FaultPlan & { readonly nodes: number },
  rng: Rng,
): readonly SignerPlan[] {
  const { nodes, culprits, wipes, deadLinks, storms, healAtMs } = plan;
  const all = Array.from({ length: nodes }, (_, index) => index);
  const candidates = all.filter((one) => !culprits.some(({ index }) => index === one));
  const longMs = healAtMs > 0 && rng.chance(LONG_DELAY) ? rng.pick(LONG_DELAYS_MS) : undefined;
  // Two nodes may keep each other from signing, so their validator is one of the f that the chain can do without.
  const isSpare = culprits.length + wipes.length < faultyPower(nodes) && deadLinks.length === 0;
  const hasSecond = rng.chance(SECOND_NODE) && isSpare && healAtMs > 0;
  return drawSigners({ candidates, healAtMs }, rng).map((drawn, i) => {
    // A storm's timeouts never grow beyond 30 ms.
    const signer = { ...drawn, delayMs: storms.length > 0 ? 1 : (longMs ?? drawn.delayMs) };
    if (i > 0 || !hasSecond) return signer;
    const sides = rng.chance(0.5) ? all.map(() => rng.int(3) - 1) : [];
    // Only the signer's state stands between two nodes, so it is neither lost nor bypassed.
    const secondNode = { sides, hasLease: rng.chance(0.3) };
    return { ...signer, wipesAtMs: [], movesAtMs: [], secondNode };
  });
}

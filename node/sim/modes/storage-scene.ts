// The scene of a storage run, as data drawn from its seed (storage.ts): what each node keeps and lacks, which validators
// are distant, when the chain is busy, and which validator stops.

import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import type { Height } from "@timecoin/protocol/types/chain";
import { newRng, type Rng, shuffled } from "../world/rng.ts";

/** The blocks that exist at the start: several times the longest retention. */
export const HISTORY_BLOCKS = 360;
const MAX_OTHER_NODES = 5;
const LATE_NODES = 2;
export const MAX_FULL_NODES = 1 + MAX_OTHER_NODES + LATE_NODES;

export interface NodePlan {
  /** How many blocks of the history it has. */
  readonly height: Height;
  /** 0 keeps all. */
  readonly retainBlocks: number;
  readonly startAtMs: number;
  /** A block that its disk has lost. */
  readonly lostHeight?: Height;
  /** It joins by snapshot, and trusts the newest block, or one that is older than all snapshots. */
  readonly trusts?: "newest" | "old";
}

export interface StorageScene {
  /** The validators, and then the full nodes. The first full node is an archive. */
  readonly nodes: readonly NodePlan[];
  readonly snapshotEveryBlocks: number;
  /** Up to f validators, and sometimes the archive. */
  readonly distant: readonly number[];
  /** The one-way delay of their links. */
  readonly farMs: number;
  readonly voteRelay: "auto" | "leader";
  readonly load: { readonly fromMs: number; readonly toMs: number; readonly everyMs: number };
  /** A validator that freezes sends nothing more, but its links stay open. */
  readonly stop:
    | { readonly index: number; readonly atMs: number; readonly kind: "crash" | "freeze" }
    | undefined;
}

export function drawStorageScene(seed: number, validators: number): StorageScene {
  const rng = newRng(seed, "storage");
  const snapshotEveryBlocks = rng.pick([10, 15, 25]);
  const pruning = { height: HISTORY_BLOCKS, retainBlocks: 3 * snapshotEveryBlocks, startAtMs: 0 };
  const indices = shuffled(
    Array.from({ length: validators }, (_, index) => index),
    rng,
  );
  const distant = indices.slice(0, 1 + rng.int(faultyPower(validators)));
  // Turns rely on a validator after 10 s.
  const fromMs = rng.pick([3_000, 12_000]);
  const farMs = rng.pick([5, 40, 100, 150, 150]);
  // After some seconds of load, a validator at 150 ms is skipped as a leader. Only then is it in no certificate.
  const toMs = fromMs + (farMs > 100 ? 9_000 : 3_000) + rng.int(1_500);
  const stop = {
    index: rng.pick(rng.chance(0.6) ? distant : indices),
    atMs: toMs - rng.int(1_000),
    kind: rng.pick(["crash", "crash", "freeze"] as const),
  };
  return {
    nodes: [
      ...indices.map(() => pruning),
      { ...pruning, retainBlocks: 0 },
      ...Array.from({ length: rng.pick([0, 0, 1, MAX_OTHER_NODES]) }, () => pruning),
      ...Array.from({ length: 1 + rng.int(LATE_NODES) }, () =>
        drawLateNode({ ...pruning, startAtMs: 2_000 + rng.int(toMs) }, rng),
      ),
    ],
    snapshotEveryBlocks,
    distant: rng.chance(0.3) ? [...distant, validators] : distant,
    farMs,
    voteRelay: rng.chance(0.25) ? "leader" : "auto",
    load: { fromMs, toMs, everyMs: rng.pick([50, 50, 50, 200]) },
    stop: rng.chance(0.8) && faultyPower(validators) > 0 ? stop : undefined,
  };
}

/** A node that lacks blocks which the validators have pruned. */
function drawLateNode(pruning: NodePlan, rng: Rng): NodePlan {
  const archive = { ...pruning, retainBlocks: 0 };
  const returning = { ...pruning, height: 1 + rng.int(120) };
  return rng.pick<NodePlan>([
    returning,
    returning,
    returning,
    { ...archive, height: 0 },
    { ...archive, lostHeight: 1 + rng.int(120) },
    { ...pruning, height: 0, trusts: "newest" },
    { ...pruning, height: 0, trusts: "old" },
  ]);
}

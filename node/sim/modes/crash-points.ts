// Crashes a node at every durability boundary: before each disk change for the write-ahead log and the sign state,
// around each store batch, and before each frame. For each crash it tries every possible disk state: of the unsynced
// data nothing, only names, half or all survives, and a batch is lost or written. It assumes that a database batch is
// atomic, which level-store.test.ts checks by killing the real one.

import { ALL_CRASHES, type CrashKeeps } from "../../test/memory/memory-disk.ts";
import type { BatchKeeps } from "../../test/memory/memory-store.ts";
import type { PointKind } from "../world/process-gate.ts";
import { type PlannedDeath, playCrash } from "./crash-scenario.ts";
import { playMemberCrash } from "./member-crashes.ts";

export interface CrashPointsOptions {
  /** The script in which a validator joins and another changes its key. */
  readonly members?: boolean;
  /** Tries only every `stride`-th crash. The default 1 tries all. */
  readonly stride?: number;
  /** A planted bug: log and sign state are gone after each death. */
  readonly forgetful?: boolean;
  /** A planted bug: no disk makes anything durable. */
  readonly lyingDisks?: boolean;
}

export interface CrashPointsReport {
  /** The number of crash points of all nodes in the script, by the kind of operation that follows. */
  readonly points: Readonly<Record<Exclude<PointKind, "sync">, number>>;
  /** The number of possible crashes, and of those that were tried. */
  readonly deaths: number;
  readonly tried: number;
  /** The tried crashes after which the node came back and signed again, and all nodes continued on one chain. */
  readonly recovered: number;
  readonly doubleSigns: number;
  /** At most MAX_FAILURES, each with the crash that causes it. */
  readonly failures: readonly string[];
}

type Death = Omit<PlannedDeath, "forgetful" | "lyingDisks">;

const MAX_FAILURES = 20;
/** At every nth point all nodes lose power at once. At others, the restart crashes too. */
const ALL_EVERY = 5;
const AGAIN_EVERY = 3;
/** A second crash cycles through this many crash points of the restart. */
const START_POINTS = 12;
const MAX_DOWN_MS = 400;

/** Trying all crashes takes minutes. A stride of 100 takes seconds. */
export function crashPoints(options: CrashPointsOptions = {}): CrashPointsReport {
  const { stride = 1, forgetful = false, lyingDisks = false } = options;
  const points = { disk: 0, send: 0, store: 0 };
  const deaths: Death[] = [];
  const play = (death?: PlannedDeath) =>
    options.members === true ? playMemberCrash(death) : playCrash(death?.node ?? 0, death);
  const { traces, failure } = play();
  if (failure !== undefined) throw new Error(`the script fails without a death: ${failure}`);
  for (const [node, trace] of traces.entries()) {
    for (const kind of trace) points[kind === "sync" ? "disk" : kind]++;
    deaths.push(...trace.flatMap((kind, point) => deathsAt(node, point, kind)));
  }
  const failures: string[] = [];
  let [tried, recovered, doubleSigns] = [0, 0, 0];
  for (let i = 0; i < deaths.length; i += stride) {
    const death = deaths[i];
    if (death === undefined) break;
    const outcome = play({ ...death, forgetful, lyingDisks });
    tried++;
    doubleSigns += outcome.doubleSigns;
    if (outcome.failure === undefined) recovered++;
    else if (failures.length < MAX_FAILURES) {
      failures.push(`${JSON.stringify(death)}: ${outcome.failure}`);
    }
  }
  return { points, deaths: deaths.length, tried, recovered, doubleSigns, failures };
}

/** Every crash at one point: alone, at some points with all other nodes, at some twice. */
function deathsAt(node: number, point: number, kind: PointKind): readonly Death[] {
  // No write is pending before a frame, but both extremes are tried anyway.
  const disks: readonly CrashKeeps[] = kind === "send" ? ["nothing", "everything"] : ALL_CRASHES;
  const batches: readonly BatchKeeps[] = kind === "send" ? ["lost"] : ["lost", "kept"];
  const downMs = (point * 37) % MAX_DOWN_MS;
  const alone = disks.flatMap((disk) =>
    batches.map((batch) => ({
      node,
      point,
      losses: { disk, batch },
      downMs,
      all: false,
      again: undefined,
    })),
  );
  const all = alone.slice(0, point % ALL_EVERY === 0 ? 4 : 0);
  const again = alone.slice(0, point % AGAIN_EVERY === 0 ? 2 : 0);
  return [
    ...alone,
    ...all.map((death) => ({ ...death, all: true })),
    ...again.map((death) => ({ ...death, again: point % START_POINTS })),
  ];
}

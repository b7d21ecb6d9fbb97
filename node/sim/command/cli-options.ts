// The options of the simulator's command line.

import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { MAX_VALIDATORS } from "@timecoin/protocol/types/limits";
import { testSeed } from "../../../scripts/test-runner/seed.ts";
import { drawFaults } from "../faults/draw.ts";
import type { FaultName, PlanChange } from "../faults/plan.ts";
import { FAULT_NAMES } from "../faults/weights.ts";
import { TWINS_VALIDATORS } from "../modes/twins-scenario.ts";
import { plantedName } from "../planted/plant.ts";
import { PLANTED_BUGS } from "../planted/planted-bugs.ts";
import { LEAST_NODES } from "../takeover/scene.ts";
import { DEFAULT_MODE, MIXED_SIZES, MODES, type Mode, type RunRequest } from "./run-request.ts";
import { wholeNumber } from "./tool-options.ts";

export interface CliOptions extends Omit<RunRequest, "nodes"> {
  /** The number of runs of each size, unless `seconds` is set. */
  readonly runs: number;
  readonly seconds: number | undefined;
  readonly sizes: readonly number[];
  readonly jobs: number;
  /** A coverage counter at zero is a failure. */
  readonly covers: boolean;
  readonly json: boolean;
  readonly trace: boolean;
  /** Run at the lowest priority. */
  readonly idle: boolean;
}

const text = { type: "string" } as const;
const flag = { type: "boolean", default: false } as const;

const OPTIONS = {
  seed: { ...text, default: "1" },
  runs: { ...text, default: "1" },
  nodes: { ...text, default: "4" },
  heights: { ...text, default: "8" },
  jobs: { ...text, default: "1" },
  mode: { ...text, default: DEFAULT_MODE },
  seconds: text,
  minutes: text,
  faulty: { ...text, default: "f" },
  plan: { ...text, default: "{}" },
  "only-faults": text,
  without: { ...text, default: "" },
  plant: text,
  covers: flag,
  json: flag,
  trace: flag,
  twins: flag,
  members: flag,
  rules: flag,
  fair: flag,
  pauses: flag,
  storage: flag,
  takeover: flag,
  signers: flag,
  idle: flag,
  whole: flag,
  deep: flag,
} as const;

/** Flags that still work, with the warning for each. */
export const DEPRECATED_FLAGS: ReadonlyMap<string, string> = new Map([
  ["--whole", "--whole is deprecated: use --mode whole"],
  ["--deep", "--deep is deprecated and has no effect: every run makes the same checks"],
]);

export const USAGE = `npm run sim -- [--seed N|commit|today] [--nodes 4,7|mixed] [--heights H] [--mode fast|whole|timed]
  [--runs N | --seconds S | --minutes M] [--jobs N|all] [--idle] [--json] [--trace] [--covers]
  [--only-faults a,b] [--without a,b] [--plan JSON] [--faulty f|f+1] [--twins|--members|--rules|--fair|--pauses|--storage|--takeover]
  [--signers] [--plant "bug"]
  Tables of timed runs have options of their own: npm run sim -- --table scaling --help
  What each option does: node/sim/README.md`;

/** @throws RangeError or TypeError with the reason if an option is wrong. */
export function readOptions(args: readonly string[], nowMs: number): CliOptions {
  const { values } = parseArgs({ args: [...args], options: OPTIONS });
  const { faulty, covers, json, trace, twins, members, rules, fair, signers, idle } = values;
  // The bug must be planted before the simulator is loaded, which main.ts does.
  if (values.plant !== plantedName()) {
    throw new RangeError(`--plant is one of: ${PLANTED_BUGS.map(({ name }) => name).join("; ")}`);
  }
  if (faulty !== "f" && faulty !== "f+1") throw new RangeError("--faulty is f or f+1");
  if (values.whole && values.mode !== "whole" && args.some((arg) => arg.startsWith("--mode"))) {
    throw new RangeError("--whole is --mode whole: no other --mode");
  }
  const mode = modeOf(values.whole ? "whole" : values.mode);
  if (twins && (mode !== DEFAULT_MODE || faulty !== "f")) {
    throw new RangeError("--twins is four fast nodes, one of them twinned: no --mode, no f+1");
  }
  if (signers && (twins || mode === "timed"))
    throw new RangeError("--signers works with neither --twins nor --mode timed");
  if (members && (twins || mode !== DEFAULT_MODE || faulty !== "f")) {
    throw new RangeError("--members is fast nodes that come and go: no --mode, no f+1, no --twins");
  }
  if ((twins || members) && args.some((arg) => /^--(nodes|heights)\b/.test(arg))) {
    throw new RangeError("--twins and --members have sizes of their own: no --nodes, no --heights");
  }
  if (rules && (twins || members || faulty !== "f")) {
    throw new RangeError("--rules is a fixed set with f faulty: no f+1, no --twins, no --members");
  }
  checkSceneOptions(args, values.nodes);
  const only = values["only-faults"];
  return {
    seed: seedOf(values.seed, nowMs),
    runs: wholeNumber("runs", values.runs, 1),
    seconds: secondsOf(values),
    sizes: twins || members ? [TWINS_VALIDATORS] : sizesOf(values.nodes),
    heights: twins || members ? 1 : wholeNumber("heights", values.heights, 1),
    jobs: values.jobs === "all" ? availableParallelism() : wholeNumber("jobs", values.jobs, 1),
    faulty,
    change: changeOf(values.plan),
    only: only === undefined ? undefined : faultsIn("only-faults", only),
    without: faultsIn("without", values.without),
    covers,
    json,
    trace,
    mode,
    twins,
    members,
    rules,
    fair,
    pauses: values.pauses,
    storage: values.storage,
    takeover: values.takeover,
    signers,
    idle,
  };
}

/** Runs with `--fair`, `--pauses`, `--storage` or `--takeover` draw a scene instead of a fault plan. */
function checkSceneOptions(args: readonly string[], nodes: string): void {
  const has = (pattern: RegExp): boolean => args.some((arg) => pattern.test(arg));
  const hasPlan = has(/^--(twins|members|rules|mode|whole|faulty|plan|only-faults|without)\b/);
  const takes = "it takes only --nodes and --heights";
  if (args.includes("--fair") && hasPlan)
    throw new RangeError(`--fair draws its own links and culprits: ${takes}`);
  if (args.includes("--pauses") && (hasPlan || has(/^--(fair|signers)\b/)))
    throw new RangeError(`--pauses draws its own links and faults: ${takes}`);
  if (args.includes("--storage") && (hasPlan || has(/^--(fair|pauses|heights)\b/)))
    throw new RangeError("--storage draws its own links and full nodes: it takes only --nodes");
  if (!args.includes("--takeover")) return;
  if (hasPlan || has(/^--(fair|pauses|storage|signers|heights)\b/))
    throw new RangeError("--takeover draws its own culprits and votes: it takes only --nodes");
  if (sizesOf(nodes).some((size) => size < LEAST_NODES))
    throw new RangeError(`--takeover needs a culprit: --nodes lists sizes from ${LEAST_NODES} on`);
}

const sizesOf = (given: string): readonly number[] =>
  given === "mixed" ? [MIXED_SIZES] : given.split(",").map(sizeOf);

function sizeOf(given: string): number {
  const size = wholeNumber("nodes", given, 1);
  if (size <= MAX_VALIDATORS) return size;
  throw new RangeError(`--nodes is at most ${MAX_VALIDATORS}, not ${size}`);
}

function modeOf(given: string): Mode {
  const mode = MODES.find((known) => known === given);
  if (mode === undefined) throw new RangeError(`--mode is one of: ${MODES.join(", ")}`);
  return mode;
}

/** Allows ten million runs a day. */
const SEEDS_A_DAY = 10_000_000;
const DAY_MS = 86_400_000;

function seedOf(given: string, nowMs: number): number {
  if (given === "commit") return testSeed();
  if (given === "today") return Math.floor(nowMs / DAY_MS) * SEEDS_A_DAY;
  return wholeNumber("seed", given, 0);
}

function secondsOf(values: { readonly seconds?: string; readonly minutes?: string }) {
  if (values.minutes !== undefined) return wholeNumber("minutes", values.minutes, 1) * 60;
  return values.seconds === undefined ? undefined : wholeNumber("seconds", values.seconds, 1);
}

/** "none" and the empty string mean no faults. */
function faultsIn(option: string, given: string): readonly FaultName[] {
  const names = given === "" || given === "none" ? [] : given.split(",");
  return names.map((name) => {
    const fault = FAULT_NAMES.find((known) => known === name);
    if (fault !== undefined) return fault;
    throw new RangeError(`--${option} knows no "${name}", but: ${FAULT_NAMES.join(", ")}`);
  });
}

const kindOf = (value: unknown): string => (Array.isArray(value) ? "list" : typeof value);

function changeOf(json: string): PlanChange {
  let change: unknown;
  try {
    change = JSON.parse(json);
  } catch {
    throw new RangeError("--plan is JSON: parts of a fault plan as a failing run prints them");
  }
  if (typeof change !== "object" || change === null || Array.isArray(change)) {
    throw new RangeError("--plan is a JSON object");
  }
  const drawn = new Map<string, unknown>(Object.entries(drawFaults({ seed: 0, nodes: 1 })));
  for (const [part, value] of Object.entries(change)) {
    if (!drawn.has(part)) {
      throw new RangeError(`--plan has no "${part}", but: ${[...drawn.keys()].join(", ")}`);
    }
    const kind = kindOf(drawn.get(part));
    if (kindOf(value) !== kind) throw new RangeError(`--plan: "${part}" is a ${kind}`);
  }
  if ("rulesVersion" in change && ![1, 2, 3].some((one) => one === change.rulesVersion))
    throw new RangeError('--plan: "rulesVersion" is 1, 2 or 3');
  return change;
}

// The operator against two models (operator/test/model). operator.planner: its pure plan against StatefulSets, budget,
// evictions and chain. operator.restores: its controllers against losses and restores. operator.recovery: that same
// model with all features, and a user who follows the status. Then each fault below is planted,
// and the model must notice it.

import { availableParallelism } from "node:os";
import { resultOf } from "../../tools/run-command.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { atLeast, exactly, figure } from "../figure.ts";
import { inParallel } from "../in-parallel.ts";

type Replacement = readonly [file: string, text: string, replacement: string];
type Faults = Readonly<Record<string, readonly Replacement[]>>;

/** A file of operator/src/plan, the text of a guard in it, and its replacement. */
export const GUARDS = {
  "enough others sign": ["permits/arbiter.ts", "othersSigning < needed", "false"],
  "the reserve": ["permits/arbiter.ts", "health, wantedReserve(facts))", "health, 0)"],
  "a silent member needs no reserve": [
    "permits/arbiter.ts",
    "!isJoiner && isKnown",
    "false && isKnown",
  ],
  "a crashed member does not count": ["permits/arbiter.ts", " && !isGoing(other)", ""],
  "a stop waits for a task": ["permits/holder.ts", '["Experiment", "Task"]', '["Experiment"]'],
  "a stop waits for an experiment": ["permits/holder.ts", '["Experiment", "Task"]', '["Task"]'],
  "responses are fresh": ["health/health.ts", "response.ageMs > maxAgeMs", "false"],
  "a second ruling before the eviction": ["permits/rollout.ts", "if (stop.allowed)", "if (true)"],
  "the controller has seen the template": [
    "permits/rollout.ts",
    "subject.workload?.observed !== true",
    "false",
  ],
  "the member is back": ["permits/rollout.ts", "if (hasReturned(facts, subject))", "if (true)"],
  "its signature is new": ["permits/rollout.ts", "hasSignedSinceRestart(subject)", "true"],
  "a permit gives way": [
    "permits/rollout.ts",
    "if (givesWay(facts, subject, quorate))",
    "if (false)",
  ],
  "a pod that does not run goes first": ["permits/rollout.ts", "base.evict !== undefined", "false"],
  "the image is checked": ["upgrade/preparation.ts", "network.spec.upgrade.prepare", "false"],
  "a failing member goes first": [
    "upgrade/upgrade.ts",
    "failing !== undefined && mayGive",
    "false",
  ],
  "a joiner gets time to sign": ["upgrade/canary.ts", "chain?.lastJoinHeight ?? 0", "0"],
  "a change of the set needs fresh responses": [
    "membership/scaling.ts",
    "fresh < needed ? waits(",
    "false ? waits(",
  ],
  "a change of the set keeps the reserve": [
    "membership/scaling.ts",
    "total, wantedReserve(facts)",
    "total, 0",
  ],
  "the changes of an epoch": [
    "membership/scaling.ts",
    "chain.setChanges < chain.maxSetChanges",
    "true",
  ],
  "scaling waits for a rollout": ["permits/holder.ts", '"Task", "Rollout"]', '"Task"]'],
  "scaling waits for an experiment": [
    "permits/holder.ts",
    '"Experiment", "Task", "Rollout"]',
    '"Task", "Rollout"]',
  ],
  "only one that has left is removed": [
    "membership/scaling.ts",
    '=== "Left" && mayGo',
    '.startsWith("Le") && mayGo',
  ],
  "the least size of the set": ["membership/gap.ts", "total - 1 < least", "false"],
  "a scale-down keeps the spec's reserve": ["membership/gap.ts", "!isScaleDown ||", "true ||"],
  "an exit may be on its way": ["membership/gap.ts", "- exits, reserve) + exits", ", reserve)"],
  "a join may be on its way": [
    "membership/gap.ts",
    'isOpen && chainState === "Registered"',
    "false",
  ],
  "the budget keeps the quorum": ["drain/budget.ts", "rule.needed - othersSigning", "0"],
  "the budget keeps the reserve": ["drain/budget.ts", "health, health.reserve)", "health, 0)"],
  "ready is not signing": ["drain/budget.ts", "!signs(each) &&", "false &&"],
  "the budget takes no old signature": ["drain/budget.ts", "<= RECENT_MS", "<= 60_000"],
  "a task asks the arbiter": ["permits/tasks.ts", "if (stop.allowed)", "if (true)"],
  "a second ruling before a task's stop": [
    "permits/tasks.ts",
    "holder !== undefined &&",
    "true ||",
  ],
  "a task has the whole budget": ["permits/tasks.ts", ", needed: decision.budget.active", ""],
  "no member starts beside a worker": ["permits/tasks.ts", "isWorked ? open :", ""],
  "an experiment has the whole budget": ["permits/experiments.ts", "needed: budget.active, ", ""],
  "all sign before an experiment": ["permits/experiments.ts", " && signing.has(member.name)", ""],
} as const;

/** Like GUARDS, for the model of several parties. */
export const PARTY_GUARDS = {
  "a stop waits for the turn": ["consortium/turns.ts", "if (wait !== undefined)", "if (false)"],
  "the turn is this party's": ["consortium/turns.ts", "=> member !== undefined", "=> true"],
  "a validator that has just returned does not count": [
    "consortium/turns.ts",
    "returned <= spare",
    "true",
  ],
  "an exit waits for the turn": ["membership/scaling.ts", "total < health.total ?", "false ?"],
  "the budget is closed between turns": [
    "consortium/turn-budget.ts",
    "if (first === undefined) return held",
    "if (first === undefined) return decision",
  ],
  "a drain asks the arbiter": ["consortium/turn-budget.ts", "quorate).allowed", "quorate)"],
  "a validator that is cut off can be repaired": [
    "permits/arbiter.ts",
    "if (isCutOff(facts, subject))",
    "if (false)",
  ],
} as const;

const CUSTODY = "plan/keys/custody.ts";

/** Files of operator/src, each with a text in it and its replacement. */
export const RESTORE_FAULTS: Faults = {
  "pods have --init": [
    ["desired/member/pod-template.ts", "input, trustFlags(trust))", 'input, ["--init"])'],
    ["observe/object-facts.ts", 'args.includes("--init")', "false"],
  ],
  "a restored claim is a first one": [
    ["plan/facts.ts", "genesis.genesis.firstClaims[name] === claim.uid", "true"],
  ],
  "a copy of a pod runs timed init": [["desired/task/bound-pod.ts", "process.exit(1);", ""]],
  "any profile begins again": [[CUSTODY, 'spec.chain.profile === "Devnet" && ', ""]],
  "a backup is ignored": [[CUSTODY, " && (facts.backup ?? spec.backup) === undefined", ""]],
  "keys that have served a chain are ignored": [
    [CUSTODY, "identity.signsFor !== undefined", "false"],
  ],
  "the expected genesis is ignored": [
    [CUSTODY, "if (spec.expectedGenesisHash !== undefined) return false;", ""],
  ],
  "a restored request counts": [["api/network.ts", "=== identity.uid", "!== undefined"]],
};

/** Like RESTORE_FAULTS. With each of them, some recovery does harm or never ends. */
export const RECOVERY_FAULTS: Faults = {
  "a lost key blocks the other validators": [
    ["plan/keys/lost-keys.ts", "isGivenUp(facts, subject) &&", "false &&"],
  ],
  "the treasury withdraws no validator": [
    ["plan/membership/scaling.ts", "nextWithdrawal(facts, health)", "undefined"],
  ],
  "no validator votes out a lost key": [["plan/votes/wanted.ts", "...ownRemovals(facts)", "...[]"]],
  "a restore needs every key": [
    ["plan/keys/lost-keys.ts", '["StateLost", "KeyMissing"]', '["StateLost"]'],
    ["controllers/task/recover-quorum/plan.ts", "!lacksKey(facts, each) &&", ""],
  ],
  "a party's restore needs its light client": [
    ["plan/backup/restore.ts", "credibleHeight(facts)", "provenOf(facts).decidedHeight"],
  ],
  "a party cannot restore behind pruned partners": [
    [
      "controllers/task/restore/plan.ts",
      "!hasTrustedBlock(facts)",
      "!facts.network.status.chain?.trustedBlock",
    ],
  ],
  "a restore takes a partner's backup": [["plan/backup/choice.ts", "seriesOfOthers(input)", "[]"]],
  "a restore leaves out the shipped blocks": [
    ["plan/backup/restore.ts", "untilHeight: backup.height", "untilHeight: backup.fullHeight"],
  ],
  "the record of stored keys lacks a new validator": [
    [
      "controllers/network/backup/stored-keys.ts",
      "keyHashesIn(network, items)",
      'keyHashesIn(network, items.filter((item) => facts.members.some(({ member }) => item.metadata.name.includes("-" + member.name + "-"))))',
    ],
  ],
  "keys that vanish from the bucket are not stored again": [
    ["plan/backup/stored-keys.ts", " && isRecent(facts, upload)", ""],
  ],
  "an outdated manifest retires validators": [
    ["plan/backup/outdated-spec.ts", "tooFewValidators(facts) ?? ", ""],
  ],
  "an outdated manifest brings back an older image": [
    ["plan/backup/outdated-spec.ts", " ?? olderImage(facts, restore.image)", ""],
  ],
};

/** The features that a planted fault needs. Its trial skips the seeds without them, which saves several minutes. */
const NEEDED_FEATURES: Readonly<Record<string, readonly string[]>> = {
  "the treasury withdraws no validator": ["keys=stolen", "rules=admitByKey"],
  "no validator votes out a lost key": ["keys=lostWithTreasury", "rules=admitByVote"],
  "a restore needs every key": ["keys=lost"],
  "a party's restore needs its light client": ["restore=true", "others=parties", "age=old"],
  "a party cannot restore behind pruned partners": [
    "restore=true",
    "others=parties",
    "retention=true",
  ],
  "a restore takes a partner's backup": ["restore=true", "bucket=shared"],
  "a restore leaves out the shipped blocks": ["restore=true", "others=none", "shipping=intact"],
  "the record of stored keys lacks a new validator": ["storedKeys=true", "change=scaleUp"],
  "keys that vanish from the bucket are not stored again": ["expiry=keys"],
  "an outdated manifest retires validators": ["manifest=outdated", "rules=admitByKey"],
  "an outdated manifest brings back an older image": ["manifest=outdated"],
};

interface Model {
  /** With its first arguments. */
  readonly program: readonly string[];
  /** What the program counts, and how many a whole run has. */
  readonly unit: "states" | "histories";
  readonly count: number;
  readonly faults: Readonly<Record<string, readonly (string | Replacement)[]>>;
  /** Matches the failures that count as noticing a fault. */
  readonly noticed: RegExp;
}

const PLANNER: Model = {
  program: ["operator/test/model/trial.ts", "one"],
  unit: "states",
  count: 1_000_000,
  faults: GUARDS,
  noticed: /./,
};

const PARTIES: Model = {
  ...PLANNER,
  program: ["operator/test/model/trial.ts", "parties"],
  faults: PARTY_GUARDS,
};

const RESTORES: Model = {
  program: ["operator/test/model/restore-trial.ts"],
  unit: "histories",
  count: 300,
  faults: RESTORE_FAULTS,
  noticed: /twice|unasked/,
};

type Trial = Record<Model["unit"], number> & { readonly failure: string };

const violations = (failure = "") => figure("violations", Number(failure !== ""), exactly(0));

/** The first planted fault is also the control. */
async function explore(
  { program, unit, count: wholeCount, faults, noticed }: Model,
  count: number,
  say: Say,
  names = Object.keys(faults),
): Promise<SmallRun> {
  const trial = (...args: readonly string[]) => resultOf<Trial>([...program, ...args], say);
  const { failure, ...counts } = await trial(`${count}`);
  const failures: string[] = [];
  for (const name of failure === "" ? names : []) {
    // It ends at its first failure.
    const planted = await trial(`${wholeCount}`, ...(faults[name]?.flat() ?? []));
    say(`"${name}": ${planted.failure || "not noticed"} (${planted[unit]} ${unit})`);
    failures.push(planted.failure);
  }
  const found = failures.filter((text) => noticed.test(text));
  return {
    figures: [
      figure(unit, counts[unit], atLeast(count)),
      violations(failure),
      figure("planted faults noticed", found.length, exactly(names.length)),
    ],
    detail: failure || JSON.stringify(counts),
    control: { fault: `the planted fault of "${names[0]}"`, figure: violations(failures[0]) },
  };
}

/** The model of one party, then that of several. */
async function explorePlanner(say: Say, scale: number): Promise<SmallRun> {
  const one = await explore(PLANNER, PLANNER.count * scale, say);
  const several = await explore(PARTIES, PARTIES.count * scale, say);
  const figures = several.figures.map((each) => ({ ...each, name: `parties: ${each.name}` }));
  return {
    ...one,
    figures: [...one.figures, ...figures],
    detail: `${one.detail}; parties: ${several.detail}`,
  };
}

interface RecoveryTrial {
  readonly histories: number;
  readonly pairs: { readonly valid: number; readonly covered: readonly number[] };
  readonly actions: Readonly<Record<string, number>>;
  readonly outcomes: Readonly<Record<string, number>>;
  readonly failures: readonly { readonly seed: number; readonly failure: string }[];
}

const RECOVERIES = 2_000;
/** Fewer histories are not worth the start of another process. */
const MIN_SHARE = 10;

/** A larger young generation saves two thirds of the time for garbage collection. */
const RECOVERY_TRIAL = [
  "--min-semi-space-size=64",
  "--max-semi-space-size=64",
  "operator/test/model/recovery-trial.ts",
];

function recoveryTrial(say: Say, seeds: readonly number[], fault = ""): Promise<RecoveryTrial> {
  const selection = [seeds.join(), ...(NEEDED_FEATURES[fault] ?? [])].join(":");
  return resultOf([...RECOVERY_TRIAL, selection, ...(RECOVERY_FAULTS[fault]?.flat() ?? [])], say);
}

/** Divides the seeds among the cores, and adds up the results. */
async function runRecoveries(say: Say, seeds: readonly number[]): Promise<RecoveryTrial> {
  const processes = Math.min(availableParallelism(), Math.ceil(seeds.length / MIN_SHARE));
  const shares = Map.groupBy(seeds, (seed) => seed % processes).values();
  const trials = await Promise.all([...shares].map((share) => recoveryTrial(say, share)));
  const total = (field: "outcomes" | "actions") => {
    const sums: Record<string, number> = {};
    for (const [name, count] of trials.flatMap((trial) => Object.entries(trial[field])))
      sums[name] = (sums[name] ?? 0) + count;
    return sums;
  };
  const covered = [...new Set(trials.flatMap(({ pairs }) => pairs.covered))];
  return {
    histories: trials.reduce((sum, { histories }) => sum + histories, 0),
    pairs: { valid: trials[0]?.pairs.valid ?? 0, covered },
    outcomes: total("outcomes"),
    actions: total("actions"),
    failures: trials.flatMap(({ failures }) => failures),
  };
}

async function exploreRecoveries(
  say: Say,
  count: number,
  names = Object.keys(RECOVERY_FAULTS),
): Promise<SmallRun> {
  const seeds = Array.from({ length: count }, (_, i) => i + 1);
  const { histories, pairs, outcomes, actions, failures } = await runRecoveries(say, seeds);
  // A planted fault counts only in a history that passes without it.
  const passing = seeds.filter((seed) => failures.every((each) => each.seed !== seed));
  const planted: (string | undefined)[] = [];
  await inParallel(passing.length > 0 ? names : [], availableParallelism(), async (name) => {
    const [found] = (await recoveryTrial(say, passing, name)).failures;
    say(`"${name}": ${found ? `seed ${found.seed}: ${found.failure}` : "not noticed"}`);
    planted[names.indexOf(name)] = found?.failure;
  });
  const failed = (kind: RegExp) => failures.filter(({ failure }) => kind.test(failure)).length;
  // An exception does not count, because it may only show that the replacement is invalid code.
  const noticed = planted.filter((text = "") => /^(safety|wait|advice):/.test(text));
  // The rarest pairs have their effects in one of about 200 histories.
  const allPairs = count < RECOVERIES ? undefined : exactly(pairs.valid);
  return {
    figures: [
      figure("histories", histories, atLeast(count)),
      figure("valid pairs of features covered", pairs.covered.length, allPairs),
      figure("histories that end Ready", outcomes["Ready"] ?? 0, atLeast(1)),
      figure("violations", failures.length, exactly(0)),
      figure("violations of safety, or errors", failed(/^(?!wait:|advice:)/), exactly(0)),
      figure("endless waits", failed(/^wait:/), exactly(0)),
      figure("advice that fails", failed(/^advice:/), exactly(0)),
      figure("planted faults noticed", noticed.length, exactly(names.length)),
    ],
    detail: JSON.stringify({ outcomes, actions, failures: failures.map(({ seed }) => seed) }),
    control: { fault: `the planted fault of "${names[0]}"`, figure: violations(planted[0]) },
  };
}

export const MODEL_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.planner",
    target:
      "1,000,000 states: the operator never goes below quorum and reserve, every safe request ends, and each removed guard is noticed; the same for the quorum with up to four parties",
    what: "the plan against a model of rollouts, scaling, drains, tasks, experiments, crashes and late responses",
    measure: explorePlanner,
    small: (say) => explore(PLANNER, 1_000, say, ["enough others sign"]),
  },
  {
    name: "operator.restores",
    target:
      "300 histories: no key signs twice, no chain begins again unasked, and each planted fault is noticed",
    what: "the controllers against a model in which any earlier objects come back, with or without their volumes",
    measure: (say, scale) => explore(RESTORES, RESTORES.count * scale, say),
    small: (say) => explore(RESTORES, 3, say, ["pods have --init"]),
  },
  {
    name: "operator.recovery",
    target:
      "2,000 histories that cover every valid pair of features: no violation of safety, no endless wait, no advice that fails, and each planted fault is noticed",
    what: "the controllers against a model with signers, pruning, buckets, stored keys, parties, planned changes, and lost and stolen keys, whose user follows status.nextSteps",
    measure: (say, scale) => exploreRecoveries(say, Math.ceil(RECOVERIES * scale)),
    small: (say) => exploreRecoveries(say, 3, ["a lost key blocks the other validators"]),
  },
];

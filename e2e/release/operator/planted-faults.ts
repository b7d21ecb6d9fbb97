// Faults that the tests of the operator's models (operator/test/model) plant in its source. A model must notice each.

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
  "a stop waits for a task": [
    "permits/holder.ts",
    "task !== undefined &&",
    'step !== "StopMember" && task !== undefined &&',
  ],
  "a stop waits for an experiment": [
    "permits/holder.ts",
    "experiment !== undefined &&",
    'step !== "StopMember" && experiment !== undefined &&',
  ],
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
  "scaling waits for a rollout": ["blockers.ts", 'blocks: ["ChangeValidators"]', "blocks: []"],
  "scaling waits for an experiment": [
    "permits/holder.ts",
    "experiment !== undefined &&",
    'step !== "ChangeValidators" && experiment !== undefined &&',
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
  "a task has the whole budget": ["drain/propose.ts", "hasTask ? {", "false ? {"],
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
    "if (first === undefined) return { isOpen: false }",
    "if (first === undefined) return { isOpen: true }",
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
export const NEEDED_FEATURES: Readonly<Record<string, readonly string[]>> = {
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

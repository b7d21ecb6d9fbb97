// Draws the fault plan of a run. Each part has a random stream of its own, named after it, so a part that is added,
// left out or replaced changes no other. The order of WEIGHTS is the order of drawing: a draw may look at what is
// before it.

import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import { EPOCH_BLOCKS } from "@timecoin/protocol/ledger/epochs";
import { PAYMENT_FAULTS, WALLETS } from "../world/chain.ts";
import type { DiskTrouble } from "../world/disks.ts";
import { newRng, type Rng } from "../world/rng.ts";
import type { CulpritKind } from "./culprit-kinds.ts";
import { drawDeadLinks, silentOnes } from "./dead-links.ts";
import { drawAttempts } from "./draw-attempts.ts";
import { drawCulprits } from "./draw-culprits.ts";
import { drawFloods } from "./draw-floods.ts";
import { drawRoundCuts } from "./draw-round-cuts.ts";
import { drawSignersOfPlan } from "./draw-signers.ts";
import type { Death, FaultName, FaultPlan, Partition, Payment, PlanChange } from "./plan.ts";
import { UNTRUSTED_PEER_KINDS } from "./untrusted-peer.ts";
import { CALM, FAULT_NAMES, shareOf } from "./weights.ts";

export interface FaultOptions {
  readonly seed: number;
  readonly nodes: number;
  /** Makes all culprits of one kind. */
  readonly kind?: CulpritKind | undefined;
  /** Up to f validators are Byzantine, or f + 1, which may break agreement. */
  readonly faulty?: "f" | "f+1" | undefined;
  /** These faults in every run, and no other. */
  readonly only?: readonly FaultName[] | undefined;
  readonly without?: readonly FaultName[] | undefined;
  /** These faults in every run, unless `only` or `without` leaves them out. */
  readonly always?: readonly FaultName[] | undefined;
  /** At least one honest validator has a signer. */
  readonly signers?: boolean | undefined;
  readonly change?: PlanChange | undefined;
}

/** How many times an amnesia culprit loses its sign state before the run heals. */
const FORGETS = 4;
const LATE_MS = 5_000;
/** Base delays, and how long after the start a run with such a delay may heal. */
const PACES = [
  { delayMs: 1, healMs: 2_500 },
  { delayMs: 5, healMs: 3_000 },
  { delayMs: 20, healMs: 4_500 },
  { delayMs: 50, healMs: 6_500 },
] as const;
const LEAST_HEAL_MS = 400;
const STORM_MS = 3_000;
/** Below the message delay that the genesis allows, and four times the allowed clock difference. */
const SLOW_WAY_MS = 400;
/** The number of outputs of a large payment. */
const LARGE_OUTPUTS = 500;
/** How often a partition isolates one validator, which can receive but not send. */
const MUTE = 0.2;
/** How often a disk is lost late in a long chain, when there is most to catch up on. */
const WIPED_LATE = 0.4;
/** How often a lost disk is replaced by an older copy, and how often that machine also starts late. */
const OLD_COPY = 0.5;
const LATE_COPY = 0.7;
/** How often a crash hits the run's chosen victim. */
const VICTIM = 0.6;
/** How often a crash happens during a disk operation, and at which kind of crash point. */
const AT_DISK = 0.5;
const DISK_POINTS = ["disk", "sync", "sync"] as const;
/** How often the next process dies soon, too. */
const AGAIN = 0.5;
/** In runs with payments: how often one is invalid, and how often one spends a coin again later. */
const BAD_PAYMENTS = 0.4;
/** How often clients flood a run whose Byzantine validators abuse forwarding. */
const ABUSED_FLOODS = 0.7;
/** How often a chain has version 1 of the rules, one of the others version 2, and one of the rest version 3. */
const OLD_RULES = 0.25;
const LAST_WALLET = WALLETS - 1;

const NOTHING: FaultPlan = {
  delayMs: 1,
  healAtMs: 0,
  rulesVersion: 4,
  clockErrorMs: 20,
  inRegions: false,
  spread: 0,
  lateShare: 0,
  isUnordered: false,
  dialDelays: 1,
  lineMegabits: 0,
  jitterMs: 0,
  loss: 0,
  prevoteLoss: 0,
  precommitLoss: 0,
  straggle: 0,
  farMs: 0,
  unevenLinks: [],
  slowWays: [],
  bandwidth: 0,
  deadLinks: [],
  partitions: [],
  roundCuts: [],
  stalls: [],
  storms: [],
  cuts: [],
  culprits: [],
  strangers: [],
  lateStarts: [],
  deaths: [],
  powerLossesAtMs: [],
  troubles: [],
  wipes: [],
  forgets: [],
  clocks: [],
  jumps: [],
  payments: [],
  attempts: [],
  floods: [],
  forwardLoss: 0,
  signers: [],
  startHeight: 0,
};

/** Parts that are drawn for every plan, because they follow from other parts. */
const ALWAYS: ReadonlySet<FaultName> = new Set<FaultName>(["forgets"]);

export function drawRulesVersion(seed: number): number {
  const rng = newRng(seed, "rulesVersion");
  return [1, 2, 3].find(() => rng.chance(OLD_RULES)) ?? 4;
}

/** The plan of a run; parts in `change` replace what was drawn. */
export function drawFaults(options: FaultOptions): FaultPlan {
  const { seed, nodes, only, without = [], always = [], faulty, kind } = options;
  const plan: { -readonly [K in keyof FaultPlan]: FaultPlan[K] } = { ...NOTHING };
  const pace = newRng(seed, "pace");
  const { delayMs, healMs } = pace.pick(PACES);
  plan.delayMs = delayMs;
  plan.healAtMs = LEAST_HEAL_MS + pace.int(healMs);
  plan.rulesVersion = drawRulesVersion(seed);
  const isCalm = newRng(seed, "calm").chance(CALM);
  const chanceOf = (name: FaultName): number => {
    if (ALWAYS.has(name) || (name === "signers" && options.signers === true)) return 1;
    if (only !== undefined) return only.includes(name) ? 1 : 0;
    if (without.includes(name)) return 0;
    if (always.includes(name)) return 1;
    if (name === "wipes" && plan.startHeight > 0) return WIPED_LATE;
    if (name === "lateStarts" && oldCopyIn(plan) !== undefined) return LATE_COPY;
    if (name === "floods" && abusesForwarding(plan)) return ABUSED_FLOODS;
    return shareOf(name, isCalm);
  };
  for (const name of FAULT_NAMES) {
    const rng = newRng(seed, name);
    if (!rng.chance(chanceOf(name)) && !isForced(name, options, plan)) continue;
    // Signers must fit the culprits that the run really has.
    const before = name === "signers" ? { ...plan, ...options.change } : plan;
    Object.assign(plan, { [name]: DRAWS[name]({ ...before, seed, nodes, faulty, kind }, rng) });
  }
  return settled({ ...plan, ...options.change });
}

/** The wipe that restores an old copy of a disk, if any. */
const oldCopyIn = ({ wipes }: FaultPlan) => wipes.find(({ isOld }) => isOld);

const abusesForwarding = ({ culprits }: FaultPlan): boolean =>
  culprits.some(({ kind }) => kind === "censor" || kind === "flooder");

/** Culprits are always drawn if the options ask for them or dead links need them. */
const isForced = (
  name: FaultName,
  { faulty, kind }: FaultOptions,
  { deadLinks }: FaultPlan,
): boolean =>
  name === "culprits" && (kind !== undefined || faulty === "f+1" || deadLinks.length > 0);

/** Makes the parts of a plan consistent. */
function settled(plan: FaultPlan): FaultPlan {
  const { culprits, lateStarts, storms, forgets } = plan;
  const lastMs = Math.max(0, ...lateStarts.map(({ atMs }) => atMs), ...storms.map((s) => s.toMs));
  // Only validators that are still amnesia culprits lose their sign state.
  const isAmnesiac = (index: number): boolean =>
    culprits.some((culprit) => culprit.kind === "amnesia" && culprit.index === index);
  // Timeouts of a storm would end each round before anything could arrive.
  const links = { delayMs: 1, jitterMs: 1, farMs: 0, unevenLinks: [], slowWays: [], bandwidth: 0 };
  return {
    ...plan,
    ...(storms.length > 0 ? links : {}),
    healAtMs: Math.max(plan.healAtMs, lastMs),
    forgets: forgets.filter(({ machine }) => isAmnesiac(machine)),
  };
}

/** The parts that are drawn so far, and the options of the run. */
type Setting = FaultPlan & Pick<FaultOptions, "seed" | "nodes" | "faulty" | "kind">;
type Draw<T> = (setting: Setting, rng: Rng) => T;

/** A random time before healing. Early times are more likely, because most runs end long before they heal. */
const momentIn = ({ healAtMs }: Setting, rng: Rng): number =>
  Math.floor(healAtMs * rng.next() * rng.next());

/** Draws a list whose length is one of `counts`. */
const some =
  <T>(counts: readonly number[], draw: Draw<T>): Draw<readonly T[]> =>
  (setting, rng) =>
    Array.from({ length: rng.pick(counts) }, () => draw(setting, rng));

const among =
  <T>(...choices: readonly T[]): Draw<T> =>
  (_setting, rng) =>
    rng.pick(choices);

/** The duration of an undisturbed run. A later fault might come too late. */
const usualMs = ({ delayMs }: Setting): number => 8 * (20 + 4 * delayMs);

const machineAt: Draw<{ readonly machine: number; readonly atMs: number }> = (setting, rng) => ({
  machine: rng.int(setting.nodes),
  atMs: momentIn(setting, rng),
});

function spanIn(setting: Setting, rng: Rng) {
  const fromMs = momentIn(setting, rng);
  return { fromMs, toMs: fromMs + rng.int(setting.healAtMs - fromMs) };
}

const DRAWS: { readonly [K in FaultName]: Draw<FaultPlan[K]> } = {
  startHeight: () => EPOCH_BLOCKS - 4,
  storms: (_setting, rng) => {
    const fromMs = rng.int(200);
    return [{ fromMs, toMs: fromMs + STORM_MS }];
  },
  deadLinks: ({ seed, nodes }, rng) => drawDeadLinks(nodes, silentOnes(seed, nodes), rng),
  wipes: drawWipes,
  culprits: drawCulprits,
  jitterMs: ({ delayMs }, rng) => delayMs * rng.pick([0.2, 1, 2]),
  loss: among(0.02, 0.1, 0.25),
  prevoteLoss: among(0.15, 0.3, 0.45),
  precommitLoss: among(0.3, 0.6, 0.9),
  straggle: among(0.02, 0.1),
  // With missing links, such a distance would take minutes per height.
  farMs: ({ deadLinks }, rng) => rng.pick(deadLinks.length > 0 ? [110, 200] : [110, 200, 300, 800]),
  unevenLinks: ({ nodes }, rng) => {
    const factors = Array.from({ length: nodes * nodes }, () => rng.pick([0.2, 1, 1, 1, 3]));
    // Symmetric, because nodes estimate a peer's clock from the midpoint of a round trip.
    return factors.map((factor, at) => {
      const [from, to] = [Math.floor(at / nodes), at % nodes];
      return from < to ? factor : (factors[to * nodes + from] ?? 1);
    });
  },
  slowWays: ({ nodes }, rng) => {
    const slow = Array.from({ length: nodes }, () => (rng.chance(0.4) ? rng.int(SLOW_WAY_MS) : 0));
    return Array.from({ length: nodes * nodes }, (_, at) => slow[Math.floor(at / nodes)] ?? 0);
  },
  bandwidth: among(100, 400),
  partitions: some([1, 1, 2, 4], drawPartition),
  roundCuts: ({ nodes, culprits }, rng) => {
    const areSilent = culprits.every(({ kind }) => kind === "silent");
    return drawRoundCuts(nodes, areSilent ? culprits.map(({ index }) => index) : [], rng);
  },
  stalls: some([1, 1, 2, 3], (setting, rng) => ({
    machine: rng.int(setting.nodes),
    ...spanIn(setting, rng),
  })),
  cuts: some([2, 6], (setting, rng) => ({
    atMs: momentIn(setting, rng),
    a: rng.int(setting.nodes),
    b: rng.int(setting.nodes),
  })),
  strangers: some([1, 1, 3], among(...UNTRUSTED_PEER_KINDS)),
  lateStarts: (setting, rng) => {
    const copied = oldCopyIn(setting);
    // The first blocks that the node then catches up on lack its signature, and later ones have it.
    if (copied !== undefined) return [{ ...copied, atMs: rng.int(copied.atMs) }];
    return Array.from({ length: rng.pick([1, 1, 2]) }, () => ({
      machine: rng.int(setting.nodes),
      atMs: rng.int(LATE_MS),
    }));
  },
  deaths: drawDeaths,
  powerLossesAtMs: some([1, 2], momentIn),
  troubles: some([1, 2], (setting, rng) => {
    const { machine, atMs: fromMs } = machineAt(setting, rng);
    const toMs = Math.min(setting.healAtMs, fromMs + rng.int(2_000));
    return { machine, fromMs, toMs, trouble: rng.pick<DiskTrouble>(["EIO", "ENOSPC"]) };
  }),
  forgets: (setting, rng) =>
    setting.culprits
      .filter(({ kind }) => kind === "amnesia")
      .flatMap(({ index }) =>
        Array.from({ length: FORGETS }, () => ({ machine: index, atMs: momentIn(setting, rng) })),
      ),
  clocks: ({ nodes, culprits }, rng) => {
    const machines = nodes + culprits.filter(({ kind }) => kind === "twins").length;
    return Array.from({ length: machines }, () => ({
      rate: rng.pick([1, 1, 1, 0.99, 1.01]),
      skewMs: rng.int(81) - 40,
    }));
  },
  jumps: some([1, 2], (setting, rng) => ({
    ...machineAt(setting, rng),
    byMs: rng.pick([-5_000, -300, 300, 5_000]),
  })),
  payments: drawPayments,
  attempts: (setting, rng) => drawAttempts(setting.nodes, usualMs(setting), rng),
  floods: drawFloods,
  forwardLoss: ({ floods }) => (floods.length > 0 ? 1 : 0),
  signers: drawSignersOfPlan,
};

/** Up to f. They hit adjacent machines, counting down, which leaves a row of machines for the culprits. */
function drawWipes(setting: Setting, rng: Rng): FaultPlan["wipes"] {
  const { nodes, faulty, deadLinks } = setting;
  if (faultyPower(nodes) === 0 || faulty === "f+1" || deadLinks.length > 0) return [];
  const moment = (): number => rng.int(Math.min(setting.healAtMs, usualMs(setting)));
  const first = { atMs: moment(), machine: rng.int(nodes), isOld: rng.chance(OLD_COPY) };
  const others = Array.from({ length: rng.int(faultyPower(nodes)) }, (_, i) => ({
    atMs: moment(),
    machine: (first.machine + nodes - 1 - i) % nodes,
    isOld: rng.chance(OLD_COPY),
  }));
  return [first, ...others];
}

/** Most crashes hit one machine, because damage to its log shows only at the next restart. */
function drawDeaths(setting: Setting, rng: Rng): readonly Death[] {
  const victim = rng.int(setting.nodes);
  return Array.from({ length: rng.pick([1, 2, 3, 5]) }, () => {
    const { machine, atMs } = machineAt(setting, rng);
    const death: Death = {
      machine: rng.chance(VICTIM) ? victim : machine,
      atMs,
      afterPoints: rng.int(60),
      ...(rng.chance(AT_DISK) ? { kind: rng.pick(DISK_POINTS) } : {}),
    };
    // Soon, so that the restart finds any damage from the first crash.
    return rng.chance(AGAIN) ? { ...death, againAfterPoints: rng.int(rng.pick([15, 60])) } : death;
  });
}

function drawPartition(setting: Setting, rng: Rng): Partition {
  const { nodes } = setting;
  const mute = rng.chance(MUTE) ? rng.int(nodes) : -1;
  return {
    ...spanIn(setting, rng),
    groups: Array.from({ length: nodes }, (_, index) =>
      mute === -1 ? rng.int(2) : Number(index !== mute),
    ),
    bridge: mute === -1 && rng.chance(0.25) ? rng.int(nodes) : -1,
    isOneWay: mute !== -1 || rng.chance(0.3),
    isRing: rng.chance(0.15),
    flapMs: rng.pick([0, 0, 200]),
    breaksLinks: rng.chance(0.5),
  };
}

/** A few payments, and one coin that is spent at two nodes: on the two sides of a partition, if there is one. */
function drawPayments(setting: Setting, rng: Rng): readonly Payment[] {
  const { nodes, partitions, bandwidth } = setting;
  const count = bandwidth > 0 ? WALLETS : rng.pick([1, 2, 4]);
  const outputs = bandwidth > 0 ? LARGE_OUTPUTS : 1;
  const [partition] = partitions;
  const inGroup = (group: number): number => {
    const members = [...(partition?.groups.keys() ?? [])].filter(
      (machine) => partition?.groups[machine] === group,
    );
    return members.length === 0 ? rng.int(nodes) : rng.pick(members);
  };
  const pay = (from: number, machine: number, atMs: number): Payment => ({
    atMs,
    machine,
    from,
    to: rng.int(WALLETS),
    outputs,
  });
  const anywhere = (from: number, atMs: number): Payment => pay(from, rng.int(nodes), atMs);
  const bad = rng.chance(BAD_PAYMENTS)
    ? [{ ...anywhere(LAST_WALLET, rng.int(400)), fault: rng.pick(PAYMENT_FAULTS) }]
    : [];
  // A further spend of the same coin, after one of the first two is in a block.
  const again = rng.chance(BAD_PAYMENTS) ? [anywhere(0, 500 + rng.int(setting.healAtMs))] : [];
  const good = Array.from({ length: count }, (_, from) => from).flatMap((from) => {
    if (from > 0) return [pay(from, rng.int(nodes), rng.int(400))];
    const atMs = partition === undefined ? rng.int(400) : partition.fromMs + rng.int(20);
    return [pay(0, inGroup(0), atMs), pay(0, inGroup(1), atMs)];
  });
  return [...good, ...bad, ...again];
}

/** Random histories of the model in world.ts. Each must be safe, and every change in it must complete. */
import * as fc from "fast-check";
import { MIN_VALIDATORS } from "./chain.ts";
import type { Seat } from "./cluster.ts";
import { keptIn } from "./judge.ts";
import { WRITES } from "./operator.ts";
import { World } from "./world.ts";

const KINDS = ["good", "good", "missing", "crash", "mute", "slow"];

/** `dice` and `member` are any whole numbers. */
type Event = (world: World, dice: number, member: number) => void;

/** Events that advance time or delay a component. Every history has these. */
const PACE = {
  reconcile: (world) => world.reconcile(),
  poll: (world) => world.chain.poll(),
  tick: (world) => world.tick(),
  run: (world, dice) => world.run(dice % 30),
  step: (world, dice) => world.run(dice % 4),
  /** Several reconciles between two blocks. */
  rush: (world, dice) => {
    world.chain.poll();
    for (let i = 0; i <= dice % 4; i++) {
      world.reconcile();
      world.cluster.control();
    }
  },
} satisfies Record<string, Event>;

function runUntil(world: World, isThere: () => boolean): void {
  for (let i = 0; i < 15 && !isThere(); i++) world.run(1);
}

/** Each history has only some of these. With all of them, a network would hardly ever be idle. */
const EVENTS = {
  die: (world, dice) => world.die(dice % WRITES),
  silence: (world, dice) => {
    for (let i = 0; i < dice % 12; i++) world.tick();
    world.reconcile();
    world.reconcile();
    world.cluster.control();
    world.reconcile();
  },
  image: (world, dice) => world.setTag(`${KINDS[dice % KINDS.length]}-${dice}`),
  restart: (world, dice) => world.change({ restartedAt: `${dice}` }),
  policy: (world, dice) => {
    const onDegraded = dice % 2 === 0 ? "Hold" : "Rollback";
    world.change({
      upgrade: { observe: "3s", onDegraded, canary: dice % 3, hold: dice % 5 === 0 },
    });
  },
  pace: (world, dice) => {
    world.cluster.startMs = (dice % 3) * 3_000;
  },
  crash: (world, dice, member) => world.crash(member, (dice % 19) * 1_000),
  freeze: (world, dice, member) => world.freeze(member, (dice % 41) * 1_000),
  sicken: (world, _, member) => world.sicken(member),
  fence: (world, dice, member) => world.fence(...[member, 0].slice(0, dice % 3)),
  suspend: (world, dice) => world.change({ suspend: dice % 4 === 0 }),
  drain: (world, dice, member) => world.drain(member, dice % 3 === 0),
  scale: (world, dice) =>
    world.scale(Math.min(11, Math.max(3, world.cluster.seats.length - 3 + (dice % 6)))),
  loseRequest: (world) => {
    world.chain.request = undefined;
  },
  // These three hit the moment between a decision and its effect, which random events rarely do.
  crashInRestart: (world, dice, member) => {
    world.change({ restartedAt: `${world.cluster.nowMs}-${dice}` });
    world.reconcile();
    // Only a new pod fixes it.
    world.crash(member, 1e9);
  },
  crashInTask: (world, dice, member) => {
    world.holders.applyTask("Snapshot", world.seat(dice));
    runUntil(world, () => world.operator.network.status.task?.held.length === 1);
    world.crash(member, 9_000);
  },
  drainInJoin: (world, _, member) => {
    const { length } = world.cluster.seats;
    world.scale(Math.min(11, length + 1));
    runUntil(world, () => world.chain.request?.kind === "Begin");
    for (const index of [member, world.cluster.seats.length - 1]) world.drain(index);
  },
  task: (world, dice, member) =>
    world.holders.applyTask(dice % 2 === 0 ? "Snapshot" : "Restore", world.seat(member)),
  experiment: (world, dice, member) =>
    world.holders.applyExperiment(dice % 3 === 0 ? undefined : world.seat(member), dice % 2 === 0),
  abort: (world, dice) => {
    world.holders[dice % 2 === 0 ? "task" : "experiment"] = undefined;
  },
} satisfies Record<string, Event>;

const ALL: Record<keyof typeof PACE | keyof typeof EVENTS, Event> = { ...PACE, ...EVENTS };
const namesOf = <T extends object>(events: T) => Object.keys(events) as (keyof T)[];

const history = fc.record({
  replicas: fc.constantFrom(4, 5, 7, 8, 10),
  reserve: fc.constantFrom(undefined, 0, 1, 2),
  onDrain: fc.constantFrom(undefined, "Wait", "Replace"),
  events: fc.subarray(namesOf(EVENTS), { minLength: 3 }).chain((some) => {
    const name = fc.oneof(fc.constantFrom(...namesOf(PACE)), fc.constantFrom(...some));
    const dice = fc.noBias(fc.nat(9_999));
    return fc.array(fc.tuple(name, dice, dice), { maxLength: 160, size: "max" });
  }),
});

/** Describes what is unfinished, or returns "". Reverts a scale-down that is correctly refused. */
function openIn(world: World): string {
  const { replicas } = world.operator.network.spec.validators;
  const { reserve = 0 } = world.operator.network.spec.disruption;
  const size = world.cluster.seats.length;
  if (size > replicas) {
    const isLeast = size === MIN_VALIDATORS || keptIn(size - 1, reserve) < keptIn(size, reserve);
    const isReported = world.condition("ScaleRefused")?.reason.startsWith("Below") === true;
    if (isLeast && isReported) world.scale(size);
  }
  if (world.tags.some((tag) => tag !== "fix") || world.signers < size) return "the fix";
  if (size !== replicas) return "scaling";
  if (world.draining.size > 0 || world.cluster.seats.some(({ isBound }) => isBound))
    return "a drain";
  if (world.holders.task !== undefined) return "a task";
  if (world.holders.experiment !== undefined) return "an experiment";
  return world.condition("Progressing")?.reason === "Complete" ? "" : "the status";
}

const isBroken = ({ pod }: Seat) =>
  pod !== undefined && (pod.isSick || /:(missing|crash|mute|fenced)/.test(pod.template));

/** What the owner does if a broken validator makes a change unsafe. */
function stepIn(world: World): void {
  const { spec, status } = world.operator.network;
  const broken = world.cluster.seats.filter(isBroken);
  // The task waits for that validator, and the fix waits for the task.
  if (status.task !== undefined && broken.length > 0) world.holders.task = undefined;
  // Its successor cannot join without its vote, and on a cordoned worker it gets no new pod.
  if (world.condition("ScaleRefused")?.reason === "QuorumReserve")
    for (const seat of broken) delete seat.isBound;
  // Only a suspension stops the running members of a halted chain.
  const suspend = broken.length > 0 && world.cluster.nowMs - world.chain.blockAtMs > 200_000;
  if (suspend !== spec.suspend) world.change({ suspend });
}

/** Failures stop, and the owner sets a good image. With `grows`, a slow join runs during that upgrade. */
function settle(world: World, grows: boolean): void {
  world.change({ upgrade: { observe: "3s" }, suspend: false });
  world.fence();
  world.setTag("fix");
  if (grows) world.scale(world.cluster.seats.length + 1);
  for (let left = grows ? 60 : 0; left > 0; left--) {
    world.run(1);
    if (world.chain.request?.kind === "Begin") world.chain.request = undefined;
  }
  for (let i = 0; i < 100 && (i === 0 || world.condition("Ready")?.reason !== "RolledBack"); i++) {
    world.run(10);
    if (openIn(world) === "") return;
    if (i % 6 === 5) stepIn(world);
  }
  const messages = ["Progressing", "DisruptionBlocked"].map(
    (type) => world.condition(type)?.message,
  );
  throw new Error(`${openIn(world)} does not end: ${world.tags.join()}; ${messages.join("; ")}`);
}

/** The number of decisions, and of checked actions of each kind. */
export type Counts = World["operator"]["counts"] & { drains: number };

/** Throws with the seed and the history that fails. */
export async function checkHistories(
  parameters: Pick<fc.Parameters, "numRuns" | "seed" | "endOnFailure">,
  before: Counts = { states: 0, stops: 0, drains: 0, joins: 0, exits: 0, tasks: 0, experiments: 0 },
): Promise<Counts> {
  const counts = { ...before };
  const property = fc.property(history, ({ replicas, reserve, onDrain, events }) => {
    const world = new World(replicas, reserve, onDrain);
    world.change({ upgrade: { observe: "3s" } });
    for (const [name, dice, member] of events) ALL[name](world, dice, member);
    settle(world, events.length % 5 === 0);
    const own = { ...world.operator.counts, drains: world.drains };
    for (const name of namesOf(own)) counts[name] += own[name];
  });
  await fc.assert(property, parameters);
  return counts;
}

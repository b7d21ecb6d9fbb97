/** Random histories of the model in consortium.ts. Each must be safe, and every change in it must complete. */
import * as fc from "fast-check";
import { MIN_VALIDATORS } from "./chain.ts";
import type { Pod, Seat } from "./cluster.ts";
import { Consortium, type Party } from "./consortium.ts";
import type { Counts } from "./histories.ts";
import { WRITES } from "./operator.ts";

/** `dice` and `member` are any whole numbers. */
type Event = (world: Consortium, party: Party, dice: number, member: number) => void;

const onPod =
  (change: (pod: Pod, nowMs: number, dice: number) => Partial<Pod>): Event =>
  ({ nowMs }, party, dice, member) => {
    const { pod } = party.seat(member);
    if (pod !== undefined) Object.assign(pod, change(pod, nowMs, dice));
  };

/** Events that advance time or delay an observation. Every history has these. */
const PACE = {
  reconcile: (_, { operator }) => operator.reconcile(),
  poll: (_, { nodes }) => nodes.poll(),
  tick: (world) => world.tick(),
  run: (world, _, dice) => world.run(dice % 40),
  step: (world, _, dice) => world.run(dice % 4),
} satisfies Record<string, Event>;

const EVENTS = {
  die: (_, { operator }, dice) => operator.reconcile(dice % WRITES),
  /** It comes back, and decides on what it saw before. */
  away: (world, party, dice) => {
    party.awayUntilMs = world.nowMs + 40_000;
    world.run(dice % 40);
    party.operator.reconcile();
    party.awayUntilMs = 0;
  },
  restartAll: ({ parties, nowMs }) => {
    for (const party of parties) party.change({ restartedAt: `${nowMs}` });
  },
  restart: ({ nowMs }, party) => party.change({ restartedAt: `${nowMs}` }),
  image: (_, party, dice) => party.change({ image: imageOf(`good-${dice}`) }),
  pace: (_, { cluster, nodes }, dice, member) => {
    cluster.startMs = (dice % 5) * 8_000;
    cluster.stopMs = (member % 7) * 1_000;
    nodes.skewMs = ((dice % 7) - 3) * 1_000;
  },
  crash: onPod(({ restarts }, nowMs, dice) => ({
    upAtMs: nowMs + (dice % 41) * 1_000,
    restarts: restarts + 1,
  })),
  freeze: onPod((_, nowMs, dice) => ({ thawsAtMs: nowMs + (dice % 41) * 1_000 })),
  sicken: onPod(() => ({ isSick: true })),
  heal: onPod(() => ({ isSick: false })),
  cutOff: onPod(() => ({ isCutOff: true })),
  drain: (_, party, __, member) => party.drain(member),
  task: (_, party, __, member) => party.holders.applyTask("Snapshot", party.seat(member)),
  scale: (world, party, dice) => rescale(world, party, 1 + (dice % 3)),
  /** One party scales down while another's validator stops, and a third one's is frozen. */
  exitInStop: (world, party, dice, member) => {
    const [stopping, frozen] = [world.party(dice), world.party(dice + 1).seat(member).pod];
    if (frozen !== undefined) frozen.thawsAtMs = world.nowMs + 150_000;
    stopping.cluster.stopMs = 6_000;
    stopping.change({ restartedAt: `${world.nowMs}` });
    for (let i = 0; i < 140 && !world.seats.some(({ terminating }) => terminating); i++)
      world.run(1);
    rescale(world, party, 1);
    world.run(6);
  },
  drainAll: ({ parties }, _, __, member) => {
    for (const party of parties) party.drain(member);
  },
  /** A silent validator recovers just as its operator stops it, while the others wait to restart theirs. */
  recoverInStop: (world, party, _, member) => {
    const seat = party.seat(member);
    const { pod } = seat;
    if (pod === undefined) return;
    pod.isSick = true;
    party.cluster.stopMs = 6_000;
    world.run(5 + (member % 20));
    for (const each of world.parties) each.change({ restartedAt: `${world.nowMs}` });
    for (let i = 0; i < 70 && seat.pod === pod; i++) world.run(1);
    pod.isSick = false;
  },
} satisfies Record<string, Event>;

const imageOf = (tag: string) => ({ repository: "registry.example/timed", tag });

const scale = (party: Party, replicas: number): void =>
  party.change({ validators: { replicas, allowNoFaultTolerance: true } });

/**
 * Skipped while an exit is pending: a spec that reverts it would hide it from the operator
 * (docs/design/rollouts.md#scaling).
 */
function rescale({ chain }: Consortium, party: Party, replicas: number): void {
  const isLeaving = (seat: Seat) =>
    seat.observed === "Voting" && !chain.comingVoters.includes(seat);
  if (!party.cluster.seats.some(isLeaving)) scale(party, replicas);
}

const ALL: Record<keyof typeof PACE | keyof typeof EVENTS, Event> = { ...PACE, ...EVENTS };
const namesOf = <T extends object>(events: T) => Object.keys(events) as (keyof T)[];

const history = fc.record({
  sizes: fc.constantFrom([1, 1, 1, 1], [2, 1, 1, 1], [2, 2, 2, 1], [3, 2, 2], [2, 2]),
  reserve: fc.constantFrom(undefined, 0),
  onDrain: fc.constantFrom(undefined, "Wait", "Replace"),
  events: fc.subarray(namesOf(EVENTS), { minLength: 3 }).chain((some) => {
    const name = fc.oneof(fc.constantFrom(...namesOf(PACE)), fc.constantFrom(...some));
    const dice = fc.noBias(fc.nat(9_999));
    return fc.array(fc.tuple(name, dice, dice, dice), { maxLength: 80, size: "max" });
  }),
});

/** Describes what a party has not finished, or returns "". */
function openIn({ chain }: Consortium, party: Party): string {
  const { cluster, holders, operator, draining } = party;
  if (cluster.seats.length > operator.network.spec.validators.replicas)
    if (chain.voters.length === MIN_VALIDATORS) scale(party, cluster.seats.length);
  if (cluster.seats.some((seat) => !cluster.canSign(seat))) return "a repair";
  if (cluster.seats.some(({ pod }) => pod?.template.includes("last") !== true)) return "a restart";
  if (draining.size > 0) return "a drain";
  if (holders.task !== undefined) return "a task";
  return party.condition("Progressing")?.status === "False" ? "" : "the status";
}

/** What the owners do if broken validators make a change unsafe for long. */
function stepIn({ parties, chain, nowMs }: Consortium): void {
  for (const { cluster, holders } of parties) {
    const broken = cluster.seats.filter(({ pod }) => pod?.isSick === true || pod?.isCutOff);
    // The task waits for that validator, and its repair waits for the task.
    if (broken.length > 0) holders.task = undefined;
    // On a halted chain an operator replaces one pod and waits for its signature, so the owner deletes the others.
    if (nowMs - chain.blockAtMs > 200_000) for (const seat of broken) seat.pod = undefined;
  }
}

/** Failures stop, and every party restarts its validators, which repairs the silent ones. */
function settle(world: Consortium): void {
  for (const party of world.parties) party.change({ restartedAt: "last" });
  for (let i = 0; i < 120; i++) {
    world.run(30);
    if (world.parties.every((party) => openIn(world, party) === "")) return;
    if (i % 8 === 7) stepIn(world);
  }
  const open = world.parties.map((party) => [
    openIn(world, party),
    ...["Progressing", "DisruptionBlocked"].map((type) => party.condition(type)?.message),
  ]);
  throw new Error(`a change of a party does not end: ${JSON.stringify(open)}`);
}

/** Throws with the seed and the history that fails. */
export async function checkPartyHistories(
  parameters: Pick<fc.Parameters, "numRuns" | "seed" | "endOnFailure">,
  before: Counts = { states: 0, stops: 0, drains: 0, joins: 0, exits: 0, tasks: 0, experiments: 0 },
): Promise<Counts> {
  const counts = { ...before };
  const property = fc.property(history, ({ sizes, reserve, onDrain, events }) => {
    const world = new Consortium(sizes, { reserve, onDrain });
    for (const [name, party, dice, member] of events)
      ALL[name](world, world.party(party), dice, member);
    settle(world);
    for (const { operator, drains } of world.parties) {
      const own = { ...operator.counts, drains };
      for (const name of namesOf(own)) counts[name] += own[name];
    }
  });
  await fc.assert(property, parameters);
  return counts;
}

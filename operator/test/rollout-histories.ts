/** Random histories of the model in rollout-world.ts. Each must be safe, and a good image must end it. */
import * as fc from "fast-check";
import { RolloutWorld } from "./rollout-world.ts";

const KINDS = ["good", "good", "missing", "crash", "mute", "slow"];

/** `dice` is any whole number, `member` the index of one. */
const EVENTS = {
  pass: (world) => world.pass(),
  die: (world) => world.pass(true),
  ask: (world) => world.ask(),
  tick: (world) => world.tick(),
  control: (world) => world.control(),
  run: (world, dice) => world.run(dice % 30),
  step: (world, dice) => world.run(dice % 4),
  silence: (world, dice) => {
    for (let i = 0; i < dice % 12; i++) world.tick();
    for (const act of ["pass", "pass", "control", "pass"] as const) world[act]();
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
    world.startMs = (dice % 3) * 3_000;
  },
  crash: (world, dice, member) => world.crash(member, (dice % 19) * 1_000),
  sicken: (world, _, member) => world.sicken(member),
  fence: (world, dice, member) => world.fence(...[...new Set([member, 0])].slice(0, dice % 3)),
  suspend: (world, dice) => world.change({ suspend: dice % 4 === 0 }),
  drain: (world, _, member) => world.drain(member),
} satisfies Record<string, (world: RolloutWorld, dice: number, member: number) => void>;

const names = Object.keys(EVENTS) as (keyof typeof EVENTS)[];
const history = fc.record({
  replicas: fc.constantFrom(4, 5, 7, 10),
  reserve: fc.constantFrom(undefined, 0, 2),
  events: fc.array(fc.tuple(fc.constantFrom(...names), fc.nat(9_999)), {
    maxLength: 80,
    size: "max",
  }),
});

function settle(world: RolloutWorld): void {
  world.change({ upgrade: { observe: "3s" } });
  world.change({ suspend: false });
  world.fence();
  world.setTag("fix");
  for (let i = 0; i < 50 && (i === 0 || world.condition("Ready")?.reason !== "RolledBack"); i++) {
    world.run(10);
    const isDone = world.condition("Progressing")?.reason === "Complete";
    if (isDone && world.tags.every((tag) => tag === "fix")) return;
  }
  const said = ["Progressing", "DisruptionBlocked"].map((type) => world.condition(type)?.message);
  throw new Error(`the fix does not end: ${world.tags.join()}; ${said.join("; ")}`);
}

/** Throws with the seed and the history that fails. */
export function checkHistories(
  parameters: Pick<fc.Parameters, "numRuns" | "seed" | "endOnFailure">,
) {
  const counts = { passes: 0, stops: 0 };
  const property = fc.property(history, ({ replicas, reserve, events }) => {
    const world = new RolloutWorld(replicas, reserve);
    world.change({ upgrade: { observe: "3s" } });
    for (const [name, dice] of events) EVENTS[name](world, dice, dice % replicas);
    settle(world);
    counts.passes += world.passes;
    counts.stops += world.stops.length;
  });
  fc.assert(property, parameters);
  return counts;
}

/** Random histories of losses and restores for restore-world.ts. */

import * as fc from "fast-check";
import { TASK_LABEL } from "../../src/desired/labels.ts";
import { sha256Of } from "../../src/observe/keys/genesis-reader.ts";
import { RestoreWorld, type Subset } from "./restore-world.ts";

const QUORUM = 3;
const ALL: Subset = () => true;
const ofKinds =
  (...kinds: readonly string[]): Subset =>
  ({ kind }) =>
    kinds.includes(kind);

/** The same dice choose the same subset: a usual one, whole kinds, or single objects. */
function subsetOf(dice: number): Subset {
  const isDrawn = (name: string) => sha256Of(`${dice} ${name}`) < "b";
  const subsets: readonly Subset[] = [
    ALL,
    ALL,
    ofKinds("Secret", "ConfigMap", "TimeCoinNetwork"),
    ofKinds("Secret", "TimeCoinNetwork"),
    ({ kind }) => kind !== "TimeCoinNetwork",
    ({ kind }) => isDrawn(kind),
    ({ kind, metadata }) => isDrawn(`${kind} ${metadata.name}`),
  ];
  return subsets[dice % subsets.length] ?? ALL;
}

/** Now, any write, or the last write of a pod that works on a claim, or else of the genesis. */
function momentOf(world: RestoreWorld, dice: number): number {
  const ofWorker = world.lastWriteOf(({ metadata }) => TASK_LABEL in (metadata.labels ?? {}));
  const ofGenesis = world.lastWriteOf(({ metadata }) => metadata.name === "demo-genesis");
  return [world.now, dice % (world.now + 1), ofWorker || ofGenesis][dice % 3] ?? 0;
}

async function run(world: RestoreWorld, steps: number): Promise<void> {
  for (let i = 0; i < steps; i++) await world.step();
}

type Event = (world: RestoreWorld, a: number, b: number) => Promise<void> | void;

const EVENTS = {
  run: (world, a) => run(world, 1 + (a % 8)),
  crash: (world, a) => world.step(a % 12),
  lose: (world, a) => world.lose(subsetOf(a)),
  restore: (world, a, b) => world.restore(momentOf(world, a), subsetOf(b), a % 2 === 0),
  async loseNamespace(world, a, b) {
    const moment = momentOf(world, a);
    world.lose(ALL);
    if (b % 5 === 0) {
      world.applyFromGit();
      await run(world, a % 4);
    }
    world.restore(moment, subsetOf(b), a % 4 === 0);
    await run(world, 5);
  },
  async loseQuorum(world, a) {
    const moment = world.now;
    world.lose(({ metadata }) => /-val-[01]-data$/.test(metadata.name ?? ""));
    world.restore(moment, ofKinds("PersistentVolumeClaim"), false);
    await run(world, 3 + (a % 3));
    await world.recoverQuorum();
  },
  async beginAgain(world) {
    const moment = world.now;
    world.lose(ALL);
    world.restore(moment, ofKinds("Secret", "ConfigMap", "TimeCoinNetwork"), false);
    world.askToBeginAgain();
    await run(world, 5);
  },
  recoverQuorum: (world) => world.recoverQuorum(),
  applyFromGit: (world) => world.applyFromGit(),
  pin: (world) => world.pin(),
  askToBeginAgain: (world) => world.askToBeginAgain(),
  makeBackupClaim: (world) => world.makeBackupClaim(),
} satisfies Record<string, Event>;

type Name = keyof typeof EVENTS;
const HARMLESS: readonly Name[] = ["run", "crash", "applyFromGit", "pin", "askToBeginAgain"];
const NAMES = [
  ...(Object.keys(EVENTS) as Name[]),
  "run",
  "loseNamespace",
  "loseNamespace",
] as const;

const dice = fc.noBias(fc.nat(99_999));
const history = fc.record({
  profile: fc.constantFrom("Testnet", "Testnet", "Devnet"),
  firstSteps: fc.noBias(fc.nat(16)),
  events: fc.array(fc.tuple(fc.noBias(fc.constantFrom(...NAMES)), dice, dice), {
    minLength: 3,
    maxLength: 7,
  }),
});

/** Throws with the seed and the history that fails. */
export async function checkRestores(
  parameters: Pick<fc.Parameters, "numRuns" | "seed" | "endOnFailure">,
): Promise<void> {
  const property = fc.property(history, async ({ firstSteps, events, profile }) => {
    const spec = { chain: { id: "demo-1", profile }, rules: { version: 1 } };
    const world = await RestoreWorld.start(spec, { waitBlocks: 3 });
    try {
      await run(world, firstSteps);
      for (const [name, a, b] of events) await EVENTS[name](world, a, b);
      world.applyFromGit();
      const isUnharmed = events.every(([name]) => HARMLESS.includes(name));
      await run(world, isUnharmed ? 16 : 8);
      const { status, message } = world.bench.condition("Ready");
      if (isUnharmed && status !== "True") throw new Error(`it does not start: ${message}`);
      const signers = world.nodes.running.filter(({ state }) => !state.isLost);
      if (status === "True" && signers.length < QUORUM)
        throw new Error("it is Ready although no quorum can sign");
    } finally {
      await world.close();
    }
  });
  await fc.assert(property, parameters);
}

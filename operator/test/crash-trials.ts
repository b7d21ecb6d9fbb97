/**
 * Crashes the operator during changes to a network. Each change runs once without a crash, then once for each write,
 * with a crash just before that write; requests already sent to the chain stay sent. The next operator must reach the
 * same final state.
 */
import type { NetworkSpecInput } from "../src/api/network-spec.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { KubeObject } from "../src/kube/types.ts";
import { Crash, OperatorBench, OWNED } from "./operator-bench.ts";
import { TaskBench } from "./task-bench.ts";

type Spec = Partial<NetworkSpecInput>;

export interface Change {
  /** The existing network, if any. */
  readonly from?: Spec;
  /** All members start or stop, so the chain may halt. */
  readonly isWhole?: true;
  /** What the user does. */
  readonly ask: (bench: OperatorBench) => void | Promise<void>;
  /** Reconciles to completion; may be called again after a crash. `uid` is that of the original network. */
  readonly finish?: (bench: OperatorBench, uid: string) => Promise<void>;
}

const apply = (spec: Spec) => (bench: OperatorBench) => bench.applyNetwork({ spec });
const size = (replicas: number): Spec => ({ validators: { replicas } });

export async function settled(bench: OperatorBench): Promise<void> {
  await bench.settle();
  await bench.converge();
}

export const CHANGES = {
  // Two members cover every kind of write, and one member waiting for another.
  create: {
    isWhole: true,
    ask: apply({ validators: { replicas: 2, allowNoFaultTolerance: true } }),
  },
  rollout: {
    from: {},
    ask: apply({
      image: { repository: "registry.example/timed", tag: "2.0.0" },
      upgrade: { canary: 0 },
    }),
  },
  "scale-up": { from: size(4), ask: apply(size(5)) },
  "scale-down": { from: size(5), ask: apply(size(4)) },
  rotation: {
    from: {},
    ask: (bench) => new TaskBench(bench).apply({ action: "RotateKey", member: "val-2" }),
    finish: async (bench) => {
      await new TaskBench(bench).finish();
      await settled(bench);
    },
  },
  // The operator writes nothing when a user deletes a network, but does when the ttl expires.
  deletion: {
    isWhole: true,
    from: {},
    ask: (bench) => {
      const template = { storage: { deletionPolicy: "Delete" } } as const;
      bench.applyNetwork({ spec: { template, ttl: "1h" } });
      bench.makeOld();
    },
    finish: async (bench, uid) => {
      await bench.converge();
      await bench.collect(uid);
    },
  },
  "return after a deletion": {
    isWhole: true,
    from: {},
    ask: (bench) => bench.reapplyNetwork(),
    finish: async (bench, uid) => {
      await bench.collect(uid);
      await settled(bench);
    },
  },
} as const satisfies Record<string, Change>;

/** Whether `work` finished before the operator crashed. */
export const endsWithoutCrash = (work: Promise<void>): Promise<boolean> =>
  work.then(
    () => true,
    (error: unknown) => {
      if (error instanceof Crash) return false;
      throw error;
    },
  );

/** What differs randomly between runs: hashes, keys, UIDs and times. */
const RANDOM_PARTS = /[0-9a-f-]{36}[0-9a-f]*|[0-9a-f]{10,}|\d{4}-\d\d-\d\dT[\d:.]+Z/g;

function lineOf({ kind, metadata, spec }: KubeObject): string {
  const { name, labels, annotations, ownerReferences } = metadata;
  const own = kind === "Pod" ? { ...spec, nodeName: undefined } : spec;
  const text = JSON.stringify({ labels, annotations, ownerReferences, spec: own });
  return `${kind} ${name} ${text.replace(RANDOM_PARTS, "#")}`;
}

/** The irreplaceable objects, with their UIDs. */
const irreplaceableOf = (bench: OperatorBench): readonly string[] =>
  (["Secret", "PersistentVolumeClaim", "ConfigMap"] as const)
    .flatMap((kind) => bench.fake.table.all(KINDS[kind]))
    .filter(({ kind, metadata }) => kind !== "ConfigMap" || metadata.name?.endsWith("-genesis"))
    .map(({ metadata }) => `${metadata.name} ${metadata.uid}`);

/** The final state, one fact per line: all objects, the conditions, the chain's requests, and the evicted pods. */
function endOf(bench: OperatorBench, isWhole: boolean): string[] {
  const kinds = ["TimeCoinNetwork", "Pod", ...OWNED] as const;
  const { evicted, stalls } = bench.cluster;
  const chain = bench.cluster.chainOf("demo");
  const isThere = bench.names("TimeCoinNetwork").length > 0;
  const conditions = isThere ? ["Accepted", "Ready", "Quorate", "Progressing"] : [];
  return [
    ...kinds.flatMap((kind) => bench.fake.table.all(KINDS[kind]).map(lineOf)),
    ...conditions.map((type) => `${type} ${bench.condition(type).reason}`),
    chain === undefined
      ? "no chain"
      : `${chain.voters.length} validators after ${chain.requests.length} requests`,
    `stopped: ${evicted.toSorted().join()}`,
    ...(isWhole || stalls.length === 0 ? [] : ["the chain halted"]),
  ];
}

/** Runs a change in which the first operator may make `allowed` writes. `writes` counts those of all operators. */
async function play({ from, ask, finish = settled, isWhole }: Change, allowed: number) {
  const bench = await OperatorBench.start();
  try {
    if (from !== undefined) {
      bench.applyNetwork({ spec: from });
      await settled(bench);
    }
    const uid = bench.object("TimeCoinNetwork", "demo")?.metadata.uid ?? "";
    const before = bench.writes;
    bench.cluster.stalls.length = 0;
    await ask(bench);
    bench.writesLeft = allowed;
    await endsWithoutCrash(finish(bench, uid));
    const hasDied = bench.writesLeft < 0;
    const irreplaceable = irreplaceableOf(bench);
    bench.restart();
    await finish(bench, uid);
    const now = irreplaceableOf(bench);
    const isRemade = (one: string): boolean =>
      !now.includes(one) && now.some((other) => other.split(" ")[0] === one.split(" ")[0]);
    const remade = irreplaceable.filter(isRemade).map((one) => `recreated: ${one}`);
    return {
      end: [...endOf(bench, isWhole === true), ...remade],
      writes: bench.writes - before,
      hasDied,
    };
  } finally {
    await bench.close();
  }
}

export interface CrashTrial {
  /** The final state without a crash. */
  readonly end: readonly string[];
  readonly deaths: number;
  /** One for each crash that led to a different final state, with the lines that differ. */
  readonly failures: readonly string[];
}

/** Crashes the operator before every `stride`-th write of the change. */
export async function crashTrial(change: Change, stride = 1): Promise<CrashTrial> {
  const { end, writes } = await play(change, Infinity);
  const failures: string[] = [];
  let deaths = 0;
  for (let allowed = stride - 1; allowed < writes; allowed += stride) {
    const other = await play(change, allowed);
    deaths += Number(other.hasDied);
    const differing = [
      ...end.filter((line) => !other.end.includes(line)).map((line) => `- ${line}`),
      ...other.end.filter((line) => !end.includes(line)).map((line) => `+ ${line}`),
    ];
    if (differing.length > 0) failures.push([`after ${allowed} writes:`, ...differing].join("\n"));
  }
  return { end, deaths, failures };
}

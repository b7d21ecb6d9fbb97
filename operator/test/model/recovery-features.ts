/** The features that a history of operator.recovery draws, and the spec that has them. */

import { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import { nodeIdOf, publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import type { NetworkSpecInput } from "../../src/api/network-spec.ts";
import { newAgeIdentity } from "../age-identity.ts";
import { VAULT } from "../fake-signers.ts";
import { BANK_ADDRESS } from "../joint-chain.ts";
import { entryOf, seedsOf } from "../key-holder.ts";

const FEATURES = {
  signers: ["none", "files", "vault"],
  retention: [false, true],
  archive: [false, true],
  /** Another network of the chain writes to a shared bucket, too. */
  bucket: ["none", "own", "shared"],
  /** The namespace is lost, and the user sets spec.restore. */
  restore: [false, true],
  move: [false, true],
  /** One external validator beside four members, or four other parties beside one member. */
  others: ["none", "external", "parties"],
  /** An old chain is older than the trust period. */
  age: ["young", "old"],
  /** A key is created after the keys were saved, or is lost together with its saved copy. */
  keys: ["saved", "unsaved", "lost"],
} as const;

/** How the network is operated. These have their own generator, so a new value leaves the faults of a seed as they are. */
const OPERATIONS = {
  /** spec.backup.keys. The user then keeps no file of keys. */
  storedKeys: [false, true],
  change: ["none", "scaleUp", "scaleDown", "rotate", "upgrade"],
  /** The change ends before the first fault, or begins just before it. */
  timing: ["calm", "amidFaults"],
  /** What vanishes from the bucket a day before the faults, as with an expiry rule. */
  expiry: ["none", "keys", "everything"],
  /** During a restore, the manifest has fewer validators and an older image, or it is applied without spec.restore. */
  manifest: ["current", "outdated", "reapplied"],
} as const;

type Table = Readonly<Record<string, readonly unknown[]>>;
type ValuesOf<Of extends Table> = { readonly [Name in keyof Of]: Of[Name][number] };
type Drawn = ValuesOf<typeof FEATURES>;
type Operations = ValuesOf<typeof OPERATIONS>;

export const NO_OPERATIONS: Operations = {
  storedKeys: false,
  change: "none",
  timing: "calm",
  expiry: "none",
  manifest: "current",
};

/** Version 3 with an admission key or with admission by vote, and version 2 with images that have or lack version 3. */
const RULES = ["admitByKey", "admitByVote", "version2", "oldImages"] as const;
/** How a key is lost. A thief rotates a stolen key, and the treasury may be lost with a key. */
const LOSSES = ["lost", "stolen", "lostWithTreasury"] as const;

export interface Features extends Omit<Drawn, "keys">, Operations {
  readonly keys: Drawn["keys"] | (typeof LOSSES)[number];
  readonly rules: (typeof RULES)[number];
  /** spec.backup.continuous. With "damaged", a shipped object is damaged when the namespace is lost. */
  readonly shipping: "none" | "intact" | "damaged";
}

function shippingOf({ bucket, restore }: Drawn, seed: number): Features["shipping"] {
  if (bucket === "none" || seed % 2 === 0) return "none";
  return restore && seed % 4 === 1 ? "damaged" : "intact";
}

/** The seed itself decides these, so each combination of the other features comes with each of them. */
const withFeaturesOfSeed = (drawn: Drawn & Operations, seed: number): Features => ({
  ...drawn,
  keys: drawn.keys === "lost" ? (LOSSES[seed % LOSSES.length] ?? "lost") : drawn.keys,
  rules: RULES[Math.floor(seed / 4) % RULES.length] ?? "admitByKey",
  shipping: shippingOf(drawn, seed),
});

const isValid = ({ bucket, restore, others }: Drawn): boolean =>
  !(restore && bucket === "none") && !(bucket === "shared" && others === "none");

const fits = ({ bucket, restore }: Drawn, operations: Operations): boolean =>
  !(bucket === "none" && (operations.storedKeys || operations.expiry !== "none")) &&
  !(operations.expiry === "keys" && !operations.storedKeys) &&
  !(operations.change === "none" && operations.timing !== "calm") &&
  (restore || operations.manifest === "current");

function combinationsOf<Of extends Table>(table: Of): readonly ValuesOf<Of>[] {
  let all: readonly object[] = [{}];
  for (const [name, values] of Object.entries(table))
    all = all.flatMap((rest) => values.map((value) => ({ ...rest, [name]: value })));
  return all as readonly ValuesOf<Of>[];
}

const COMBINATIONS = combinationsOf(FEATURES).filter(isValid);
const OPERATION_COMBINATIONS = combinationsOf(OPERATIONS);

export function pick<T>(random: SeededRandom, items: readonly T[]): T {
  const item = items[random.below(items.length)];
  if (item === undefined) throw new Error("there is nothing to pick from");
  return item;
}

export function drawFeatures(random: SeededRandom, seed: number): Features {
  const drawn = pick(random, COMBINATIONS);
  const fitting = OPERATION_COMBINATIONS.filter((operations) => fits(drawn, operations));
  return withFeaturesOfSeed({ ...drawn, ...pick(new SeededRandom(~seed), fitting) }, seed);
}

const valuesOf = (features: Partial<Features>): readonly string[] =>
  Object.entries(features).map(([name, value]) => `${name}=${value}`);

/** Whether the history of this seed has all these values, such as "age=old". */
export function drawsAll(seed: number, wanted: readonly string[]): boolean {
  const drawn = valuesOf(drawFeatures(new SeededRandom(seed), seed));
  return wanted.every((value) => drawn.includes(value));
}

/** Each pair of its values, such as "signers=vault age=old". */
export function pairsOf(features: Partial<Features>): readonly string[] {
  const values = valuesOf(features);
  return values.flatMap((first, i) => values.slice(i + 1).map((second) => `${first} ${second}`));
}

/** By default, enough seeds that each valid pair is among them many times. */
export const sampleOfFeatures = (length = 4_000): readonly Features[] =>
  Array.from({ length }, (_, seed) => drawFeatures(new SeededRandom(seed), seed));

export const validPairs = (): ReadonlySet<string> => new Set(sampleOfFeatures().flatMap(pairsOf));

export const AGE = await newAgeIdentity();
export const TAGS = { older: "1.3.0", first: "1.4.0", newer: "1.5.0" } as const;
export const imageWith = (tag: string) => ({ repository: "registry.example/timed", tag });

export const RETAIN_BLOCKS = 150;
export const BUCKET_SECRET = "s3";

/** The numbers of the external validators' keys (key-holder.ts). */
export const externalsOf = ({ others }: Features): readonly number[] =>
  ({ none: [], external: [0], parties: [0, 1, 2, 3] })[others];

export const externalIdOf = (number: number): string =>
  nodeIdOf(publicKeyOf(seedsOf(number).nodeSeed));

const RULES_SPECS = {
  admitByKey: { version: 4 },
  admitByVote: { version: 4, admitByVote: true },
  version2: { version: 2 },
  oldImages: { version: 2 },
} as const satisfies Record<Features["rules"], NetworkSpecInput["rules"]>;

export function specOf(features: Features): Partial<NetworkSpecInput> {
  const { signers, retention, archive, bucket, others } = features;
  const externals = externalsOf(features);
  const partners = externals.map((number) => ({
    name: `party${number}`,
    nodes: [`${externalIdOf(number)}@party${number}.example:24100`],
  }));
  const create = {
    allocations: [{ address: BANK_ADDRESS, amount: "10000" }],
    ...(others !== "none" && { externalValidators: externals.map(entryOf) }),
  };
  const place = {
    endpoint: "https://s3.example",
    name: "chains",
    secretRef: { name: BUCKET_SECRET },
  };
  const continuous = { continuous: { enabled: features.shipping !== "none" } };
  const settings = { store: { snapshotEveryBlocks: RETAIN_BLOCKS / 3 } };
  const keys = features.storedKeys && { keys: { recipients: [AGE.recipient] } };
  return {
    image: imageWith(TAGS.first),
    chain: { id: "demo-1", profile: "Testnet", genesis: { create } },
    rules: RULES_SPECS[features.rules],
    validators: {
      replicas: (others === "parties" ? 1 : 4) + Number(features.change === "scaleDown"),
      ...(signers !== "none" && { signer: signers === "vault" ? { vault: VAULT } : {} }),
    },
    ...(retention && { template: { storage: { retainBlocks: RETAIN_BLOCKS }, settings } }),
    ...(retention && !archive && { discardOldBlocksOf: "demo-1" }),
    ...(archive && { fullNodes: [{ name: "archive", replicas: 1, archive }] }),
    ...(bucket !== "none" && {
      backup: { schedule: "0 2 * * *", keep: 2, ...continuous, ...keys, bucket: place },
    }),
    ...(others === "external" && { externalPeers: partners.flatMap(({ nodes }) => nodes) }),
    ...(others === "parties" && { consortium: { party: "north", partners } }),
  };
}

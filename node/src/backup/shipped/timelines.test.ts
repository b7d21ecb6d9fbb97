// Backups, shipping and retention that overlap in any order, on a stored chain and a bucket in memory.

import { CodedError } from "@timecoin/protocol/types/errors";
import * as fc from "fast-check";
import { afterAll, expect, it } from "vitest";
import { denied, memoryBucket } from "../../../test/memory-bucket.ts";
import { type GrowingChain, serveChain, serveGrowing } from "../../../test/served-chain.ts";
import { createBackup } from "../create.ts";
import { MANIFEST, toTheSecond } from "../layout.ts";
import { Repository } from "../repository.ts";
import { checkInBucket } from "../restore.ts";
import { namesFrom } from "./shipped-object.ts";
import { Shipper } from "./shipper.ts";

const signal = new AbortController().signal;
const whole = await serveChain("fixtures/rules-2-backup.tar.gz");
afterAll(() => whole[Symbol.asyncDispose]());

/** One process. Its full backups wait before their manifests, as long uploads do. */
class Command {
  readonly repository: Repository;
  /** A killed process cleans nothing up. */
  isKilled = false;
  #waiting = Promise.withResolvers<void>();
  #verdict = Promise.withResolvers<boolean>();
  #upload: Promise<unknown> | undefined;

  constructor(objects: Map<string, Buffer>) {
    const bucket = memoryBucket(objects, async (method, key) => {
      if (method === "PUT" && key.endsWith(MANIFEST)) {
        this.#waiting.resolve();
        if (!(await this.#verdict.promise)) throw denied(key);
      }
      if (this.isKilled) throw denied(key);
    });
    this.repository = new Repository(bucket, "", whole.genesisHash);
  }

  async follow(upload: Promise<unknown>): Promise<void> {
    this.#upload = upload.catch((error: unknown) => expect(error).toBeInstanceOf(CodedError));
    await Promise.race([this.#waiting.promise, this.#upload]);
  }

  async endUpload(succeeds: boolean): Promise<void> {
    this.#verdict.resolve(succeeds);
    await this.#upload;
    [this.#waiting, this.#verdict] = [Promise.withResolvers(), Promise.withResolvers()];
  }

  async kill(): Promise<void> {
    this.isKilled = true;
    await this.endUpload(false);
  }
}

const STEPS = [
  "ship",
  "kill shipper",
  "finish its backup",
  "fail its backup",
  "begin scheduled",
  "finish scheduled",
  "kill scheduled",
] as const;
type Step = (typeof STEPS)[number];

class World {
  readonly reader: Repository;
  /** The highest block that any shipper has reported. */
  reported = 0;
  readonly #objects = new Map<string, Buffer>();
  readonly #node: GrowingChain;
  readonly #keep: number;
  #scheduled = new Command(this.#objects);
  #shipping = new Command(this.#objects);
  #shipper: Shipper | undefined;

  constructor(node: GrowingChain, keep: number) {
    [this.#node, this.#keep] = [node, keep];
    this.reader = new Repository(memoryBucket(this.#objects), "", whole.genesisHash);
  }

  /** The chain gets a block before each step that reads it. */
  async take(step: Step): Promise<void> {
    if (step === "ship") await this.#ship();
    else if (step === "begin scheduled") await this.#schedule();
    else if (step === "finish scheduled") await this.#scheduled.endUpload(true);
    else if (step === "kill scheduled") await this.#scheduled.kill();
    else if (step !== "kill shipper") await this.#shipping.endUpload(step === "finish its backup");
    else {
      await this.#shipping.kill();
      [this.#shipping, this.#shipper] = [new Command(this.#objects), undefined];
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#scheduled.kill(), this.#shipping.kill()]);
    await this.#node[Symbol.asyncDispose]();
  }

  #grow(): Promise<void> {
    const height = (this.#node.store.head()?.height ?? 0) + 1;
    return this.#node.growTo(Math.min(height, whole.store.head()?.height ?? 0));
  }

  async #schedule(): Promise<void> {
    await this.#scheduled.kill();
    await this.#grow();
    this.#scheduled = new Command(this.#objects);
    const options = { ...this.#node, signal, keep: this.#keep };
    await this.#scheduled.follow(createBackup(this.#scheduled.repository, options));
  }

  async #ship(): Promise<void> {
    await this.#grow();
    const { repository } = this.#shipping;
    const quiet = { note: () => undefined, log: () => undefined };
    const options = { repository, sources: [this.#node], signal, keep: this.#keep, intervalMs: 0 };
    this.#shipper ??= new Shipper({ ...options, ...quiet });
    await this.#shipper.step();
    await this.#shipping.follow(this.#shipper.fullBackupEnded());
    this.reported = Math.max(this.reported, this.#shipper.status().shipped?.height ?? 0);
  }
}

/** The shipper leaves a timeline behind whose name sorts after that of the timeline that it then continues. */
const OVERTAKEN: Step[] = [
  "begin scheduled",
  "ship",
  "ship",
  "kill shipper",
  "finish scheduled",
  "ship",
  "begin scheduled",
  "finish scheduled",
  "ship",
];

it("a restore reaches every block that was reported as shipped, after any backups, kills and failures", async () => {
  // Few random histories would get as far as two timelines, so each begins with a part of one that does.
  const histories = fc
    .tuple(fc.nat(OVERTAKEN.length), fc.array(fc.constantFrom(...STEPS, "ship"), { maxLength: 12 }))
    .map(([length, rest]) => [...OVERTAKEN.slice(0, length), ...rest]);
  const reachesReported = async (steps: readonly Step[], keep: number): Promise<void> => {
    await using world = new World(await serveGrowing(whole), keep);
    for (const step of steps) {
      await world.take(step);
      if (world.reported === 0) continue;
      const { backup } = await checkInBucket(world.reader, {});
      expect(backup.height).toBeGreaterThanOrEqual(world.reported);
    }
  };
  await fc.assert(fc.property(histories, fc.constantFrom(1, 7), reachesReported), {
    numRuns: 25,
    examples: [
      [OVERTAKEN, 1],
      [OVERTAKEN, 7],
    ],
  });
});

it("the newest block of a series may be in any of its timelines", async () => {
  await using world = new World(await serveGrowing(whole), 7);
  for (const step of OVERTAKEN) await world.take(step);
  const blockTime = new Date(whole.store.block(world.reported)?.block.header.timestampMs ?? 0);
  expect(await world.reader.newestBlocks([])).toMatchObject([
    {
      blockTime: toTheSecond(blockTime.toISOString()),
      where: expect.stringContaining(`/${namesFrom(world.reported)}-`),
    },
  ]);
});

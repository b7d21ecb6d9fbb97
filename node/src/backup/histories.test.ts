// Backups, shipping, kills, refused requests, retention and restores in any order, on a bucket in memory.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { LastBlock } from "@timecoin/sdk/node/backup";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { LiveChain, type LiveNode } from "../../test/live-chain.ts";
import { denied, type Gate } from "../../test/memory-bucket.ts";
import { createBackup } from "./create.ts";
import { loadOldBlocks } from "./load.ts";
import { takeMark } from "./mark.ts";
import { checkInBucket, recordLeftOut } from "./restore.ts";
import { prune } from "./retention.ts";
import type { Shipper } from "./shipped/shipper.ts";

/** A range then holds about six blocks. */
const rangeBytes = 5_000;

const Settings = fc.record({
  keep: fc.constantFrom(1, 2, undefined),
  discardOldBlocks: fc.boolean(),
  deletes: fc.boolean(),
});
type Settings = typeof Settings extends fc.Arbitrary<infer T> ? T : never;

/**
 * What happens at the write with the number `at`. A killed command sends no further request. A paused one continues
 * after the next steps.
 */
const Fault = fc.option(
  fc.record({ kind: fc.constantFrom("kill", "refuse", "lose response", "pause"), at: fc.nat(9) }),
  { nil: undefined, freq: 2 },
);
type Fault = typeof Fault extends fc.Arbitrary<infer T> ? T : never;

const Step = fc.oneof(
  { weight: 5, arbitrary: fc.record({ do: fc.constant("ship"), fault: Fault }) },
  { weight: 3, arbitrary: fc.record({ do: fc.constant("back up"), fault: Fault }) },
  fc.record({ do: fc.constantFrom("merge", "apply retention"), fault: Fault }),
  fc.record({ do: fc.constantFrom("prune the node", "resume") }),
  fc.record({ do: fc.constant("restore"), back: fc.nat(6), isOperator: fc.boolean() }),
);
type Step = typeof Step extends fc.Arbitrary<infer T> ? T : never;

class World {
  /** The highest block of the node's branch that any command has reported as safe. */
  safe: Pick<LastBlock, "height" | "blockHash"> | undefined;
  node: LiveNode;
  /** Whether the node has ever lacked a block that the bucket lacks too. */
  mayHaveGap = false;
  readonly #chain: LiveChain;
  readonly #settings: Settings;
  readonly #written = new Set<string>();
  readonly #paused: { readonly resume: () => void; readonly ended: Promise<unknown> }[] = [];
  #series: string | undefined;
  #shipping: { readonly shipper: Shipper; fault: Fault; writes: number } | undefined;

  constructor(chain: LiveChain, node: LiveNode, settings: Settings) {
    [this.#chain, this.node, this.#settings] = [chain, node, settings];
  }

  async take(step: Step): Promise<void> {
    if (step.do === "restore") return await this.#restore(step.back, step.isOperator);
    if (!("fault" in step)) {
      if (step.do === "resume") return await this.resume();
      this.mayHaveGap = true;
      return await this.node.pruneTo(this.node.height() - 1);
    }
    await this.node.grow(3);
    if (step.do === "ship" || step.do === "merge") return await this.#ship(step.do, step.fault);
    const [pausing, resuming] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const pause = () => (pausing.resolve(), resuming.promise);
    const repository = this.#chain.repository(this.#gate({ fault: step.fault, writes: 0 }, pause));
    const options = { ...this.node, ...this.#settings, series: this.#series, rangeBytes };
    const work =
      step.do === "back up"
        ? createBackup(repository, options).then(({ backup }) => this.#report(backup))
        : prune(repository, options);
    const ended = work.catch((error: unknown) => expect(error).toBeInstanceOf(CodedError));
    this.#paused.push({ resume: resuming.resolve, ended });
    await Promise.race([ended, pausing.promise]);
  }

  async resume(): Promise<void> {
    for (const { resume, ended } of this.#paused.splice(0)) {
      resume();
      await ended;
    }
  }

  #report(block: LastBlock | undefined): void {
    if (block !== undefined && block.height > (this.safe?.height ?? 0)) this.safe = block;
  }

  /** The store allows one write for each key, also after a deletion. */
  #gate(command: { fault: Fault; writes: number }, pause?: () => Promise<void>): Gate {
    return async (method, key, perform) => {
      const { kind, at = Infinity } = command.fault ?? {};
      if (kind === "kill" && command.writes > at) throw denied(key);
      if (method === "GET") return;
      const isDue = command.writes++ === at;
      if (isDue && kind === "pause") await pause?.();
      if (method === "DELETE" && !this.#settings.deletes) throw denied(key);
      if (isDue && (kind === "refuse" || kind === "kill")) throw denied(key);
      if (method === "PUT") expect(this.#written.has(key), key).toBe(false);
      if (method === "PUT") this.#written.add(key);
      if (!isDue || kind !== "lose response") return;
      perform();
      throw denied(key);
    };
  }

  async #ship(what: "ship" | "merge", fault: Fault): Promise<void> {
    if (this.#shipping === undefined) {
      const command = { fault, writes: 0 };
      const repository = this.#chain.repository(this.#gate(command));
      const options = { ...this.#settings, repository, series: this.#series, rangeBytes };
      this.#shipping = Object.assign(command, { shipper: this.#chain.shipper(this.node, options) });
    }
    const { shipper } = Object.assign(this.#shipping, { fault, writes: 0 });
    await (what === "merge" ? shipper.upkeep() : shipper.step());
    await shipper.fullBackupEnded();
    this.#report(shipper.status().shipped);
    if (fault?.kind === "kill") this.#shipping = undefined;
  }

  /** The operator records its cut with a mark, and begins a new series. */
  async #restore(back: number, isOperator: boolean): Promise<void> {
    await this.resume();
    if (this.safe === undefined) return;
    const repository = this.#chain.repository();
    const { backup: newest } = await checkInBucket(repository, { signers: [this.node.nodeId] });
    const untilHeight = Math.max(newest.fullHeight ?? newest.height, newest.height - back);
    const options = { untilHeight, signers: [this.node.nodeId], skipOldBlocks: true };
    const { backup, ...node } = await this.#chain.restore(options);
    await loadOldBlocks(repository, { nodes: [node] });
    [this.node, this.#shipping] = [node, undefined];
    this.safe = backup;
    if (isOperator) {
      this.#series = `series-${this.#written.size}-${node.timeAt(backup.height)}`;
      const backupsUntil = "9999-01-01T00:00:00Z";
      await takeMark(repository, {
        name: this.#series,
        holder: "a",
        backupsUntil,
        continueAfter: backup,
      });
    } else {
      await recordLeftOut(repository, backup);
      // Until a later block is in the bucket, a restore asks whether the chain has continued.
      await this.take({ do: "ship", fault: undefined });
    }
  }
}

async function reachesSafeBlock(settings: Settings, steps: readonly Step[]): Promise<void> {
  await using chain = new LiveChain();
  const world = new World(chain, await chain.start(2), settings);
  try {
    for (const step of steps) {
      await world.take(step);
      if (world.safe === undefined) continue;
      const { node, safe, mayHaveGap } = world;
      const { backup } = await checkInBucket(chain.repository(), { signers: [node.nodeId] });
      expect(backup.height).toBeGreaterThanOrEqual(safe.height);
      if (backup.height >= node.store.base())
        expect(backup.blockHash).toBe(node.hashAt(backup.height));
      if (!mayHaveGap) expect(backup.firstHeight).toBe(1);
    }
  } finally {
    await world.resume();
  }
}

it("a restore reaches the block that was reported as safe, on the node's branch, and no key is written twice", async () => {
  const histories = fc.array(Step, { minLength: 8, maxLength: 20 });
  const numRuns = 15 * Number(process.env["TEST_SCALE"] ?? 1);
  await fc.assert(fc.asyncProperty(Settings, histories, reachesSafeBlock), { numRuns });
});

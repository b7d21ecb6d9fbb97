// What a wipe leaves of a data directory. e2e/process/chaos.test.ts wipes and damages those of real daemons.

import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../test/recorded-metrics.ts";
import { systemDisk } from "../adapters/disk.ts";
import { initSignState } from "../adapters/signer/init-sign-state.ts";
import { readSignState, writeSignState } from "../adapters/signer/sign-state-file.ts";
import type { Log } from "../ports.ts";
import { type DataFiles, harmDisk } from "./disk-harm.ts";
import { Faults } from "./open-faults.ts";

const silent = (): void => {};
const log: Log = { debug: silent, info: silent, warn: silent, error: silent };
const owner = { genesisHash: new Uint8Array(32), publicKey: new Uint8Array(32), seenHeight: 0 };

let directory: string;
let files: DataFiles;
let faults: Faults;

const init = () => initSignState({ ...owner, statePath: files.signState });
const order = () => faults.active.begin("a", { ttlMs: 100, fault: { disk: { action: "Wipe" } } });

function fill(name: string): void {
  mkdirSync(files.chain);
  writeFileSync(join(files.chain, name), "");
  writeFileSync(files.wal, "");
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "timecoin-harm-"));
  const at = (name: string): string => join(directory, name);
  files = { order: at("order"), chain: at("chain"), wal: at("wal"), signState: at("sign-state") };
  const disk = { files, state: () => ({ found: "Whole", lostBlocks: 0 }) as const };
  const parts = { clock: new VirtualClock(0), log, metrics: new RecordedMetrics() };
  faults = new Faults({ ...parts, genesisHash: owner.genesisHash, key: undefined, disk });
  fill("all blocks");
  init();
  order();
});
afterEach(() => rmSync(directory, { recursive: true }));

it("sets the chain aside, and leaves a sign state that no `--init` makes new", async () => {
  expect(await harmDisk(files, 50)).toBe("Wipe");
  expect(readdirSync(directory).toSorted()).toEqual(["chain.wiped", "sign-state", "wal.wiped"]);
  expect(init()).toBe("lost");
});

it("keeps the last signed height as the floor", async () => {
  const bytes = { signBytes: new Uint8Array(8), signature: new Uint8Array(64) };
  const last = { height: 7, round: 0, step: 2, ...bytes } as const;
  writeSignState(files.signState, { ...owner, minHeight: 0, last }, systemDisk);
  await harmDisk(files, 50);
  expect(readSignState(files.signState, systemDisk)).toMatchObject({
    minHeight: 7,
    last: "unknown",
  });
});

it("keeps that copy until the validator has signed again", async () => {
  await harmDisk(files, 50);
  fill("some blocks");
  order();
  expect(await harmDisk(files, 50)).toBeUndefined();
  expect(readdirSync(`${files.chain}.wiped`)).toEqual(["all blocks"]);
});

it("does nothing after its time", async () => {
  expect(await harmDisk(files, 101)).toBeUndefined();
  expect(readdirSync(directory).toSorted()).toEqual(["chain", "sign-state", "wal"]);
  expect(init()).toBe("kept");
});

it("is cancelled on a clean shutdown", () => {
  expect(existsSync(files.order)).toBe(true);
  faults.close();
  expect(existsSync(files.order)).toBe(false);
});

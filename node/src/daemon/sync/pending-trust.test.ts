// Starts of one node on one data directory. e2e/process/snapshot.test.ts has a whole daemon.

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { DriverNetwork, TEST_CONFIG } from "../../../test/driver-network.ts";
import { openTrust } from "./pending-trust.ts";

const network = new DriverNetwork({ validators: 1 });
const node = network.at(0);
const falseAt = (height: number) => `${height}:${"ab".repeat(32)}`;
let dataDir = "";

beforeAll(() => {
  network.start();
  network.untilHeight(3);
});
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "timecoin-trust-"));
});
afterEach(() => rmSync(dataDir, { recursive: true }));

function start(flags: Partial<NodeConfig["sync"]> = {}, genesisHash = network.genesisHash) {
  const config = { dataDir, sync: { ...TEST_CONFIG.sync, ...flags } };
  return openTrust(config, { genesisHash, store: node.store }, { info: () => undefined }).sync;
}

it.each([true, false])("keeps a block that is still to come, with oldTrust %s", (oldTrust) => {
  const flags = { trust: falseAt(90), oldTrust };
  start(flags);
  for (const _ of [1, 2]) expect(start()).toMatchObject({ ...flags, startFrom: "Genesis" });
  expect(start({ oldTrust: true })).toMatchObject({ trust: falseAt(90), oldTrust: true });
  expect(start({}, new Uint8Array(32)).trust).toBeUndefined();
});

it("lets a new --trust replace it, unless the chain contradicts that one", () => {
  start({ trust: falseAt(90), oldTrust: true });
  start({ trust: falseAt(80) });
  expect(() => start({ trust: falseAt(2) })).toThrow("sync.trust names");
  expect(start()).toMatchObject({ trust: falseAt(80), oldTrust: false });
  start({ trust: `2:${network.hashAt(node, 2)}` });
  expect(readdirSync(dataDir)).toEqual([]);
});

it("checks it against blocks that arrived another way, such as by a restore", () => {
  start({ trust: falseAt(node.height + 1) });
  network.untilHeight(node.height + 1);
  for (const _ of [1, 2]) expect(() => start()).toThrow("sync.trust names");
});

it("refuses a damaged file, until a new --trust replaces it", () => {
  writeFileSync(join(dataDir, "pending-trust.json"), "{}");
  expect(() => start()).toThrow(expect.objectContaining({ code: "TRUST_FILE" }));
  start({ trust: falseAt(90) });
  expect(start().trust).toBe(falseAt(90));
});

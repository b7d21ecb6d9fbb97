// The state of a stopped validator is altered, together with its checksum. It halts at the next block, logs why, and
// refuses to start. `timed halt clear` sets its chain aside, and it syncs again from its peers.

import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { alterState } from "@timecoin/node/test/alter-state";
import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalNetwork, TIMED } from "../harness/processes/local-network.ts";

const WAIT_MS = 60_000;
const HALTED = 71;

let network: LocalNetwork;
let data = "";

beforeAll(async () => {
  network = await LocalNetwork.create(4, { emptyBlockIntervalMs: 200 });
  data = join(network.paths.nodeDirectory("node-4"), "data");
  network.startAll();
  await network.node(3).waitForHeight(5, WAIT_MS);
});
afterAll(() => network.remove());

const halt = (command: "show" | "clear") =>
  spawnSync(process.execPath, [TIMED, "halt", command, "-d", data], { encoding: "utf8" });

it("halts at the next block, and comes back with the chain of its peers", async () => {
  const victim = network.node(3);
  await victim.end("SIGTERM");
  await alterState(join(data, "chain"));
  victim.start();
  expect(await victim.ended()).toMatchObject({ code: HALTED });
  expect(victim.log()).toContain("STATE_DIVERGED");
  victim.start();
  expect(await victim.ended()).toMatchObject({ code: HALTED });
  expect(victim.log()).toContain("NODE_HALTED");
  expect(halt("show").stdout).toContain("the ledger here refuses it: BLOCK_STATE_ROOT");
  expect(halt("clear").stdout).toContain("the next start syncs it again");
  expect(readdirSync(join(data, "chain"))).toEqual([]);
  expect(readdirSync(data).some((name) => name.startsWith("chain.diverged-"))).toBe(true);
  const before = (await network.node(0).status())?.height ?? 0;
  victim.start();
  await victim.waitForSignature(before, WAIT_MS);
  const hashes = await Promise.all(
    [0, 3].map((index) => network.node(index).rpc<string>("getblockhash", [before])),
  );
  expect(new Set(hashes).size).toBe(1);
  expect(network.nodes.slice(0, 3).some((node) => node.log().includes("PEER_BANNED"))).toBe(false);
});

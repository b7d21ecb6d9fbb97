// Runs the commands of joining-a-network.md, receive-payments.md#verify-a-payment and node-problems.md against a local network.
// The node's configuration is docs/examples/node.yaml.

import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { afterAll, beforeAll, expect, it } from "vitest";
import { blocksOf } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { LocalNetwork } from "../harness/processes/local-network.ts";
import { Reader } from "../harness/processes/reader.ts";

const WAIT_MS = 60_000;
const yaml = readFileSync(fromRoot("docs/examples/node.yaml"), "utf8");
const [makeKey = "", start = "", startTrusting = ""] = blocksOf("joining-a-network", "The node", 3);

let network: LocalNetwork;
let reader: Reader;
let nodeId = "";
let trust = "";

/** The commands of a section, with the values that the page leaves to the reader. */
const filled = (commands: string): string =>
  commands
    .replace(/http:\/\/[a-z.-]+:24101/, rpcUrlOf(network.node(0).plan))
    .replace("HEIGHT:HASH", trust);
const section = (name: string, heading: string) => filled(blocksOf(name, heading).join(""));

beforeAll(async () => {
  reader = await Reader.create();
  network = await LocalNetwork.create(1, { emptyBlockIntervalMs: 200 });
  network.node(0).start("--store-snapshot-every-blocks", "20");
  await network.node(0).waitForHeight(2, WAIT_MS);
  ({ nodeId } = await network.node(0).rpc<{ nodeId: string }>("getnetworkinfo"));
  trust = `2:${await network.node(0).rpc<string>("getblockhash", [2])}`;
  reader.rpcUrl = rpcUrlOf(reader.plan);
  cpSync(network.paths.genesis, join(reader.directory, "genesis.json"));
});
afterAll(async () => {
  await reader.remove();
  await network.remove();
});

it("leads to a node that has the network's blocks, and reports it", async () => {
  await reader.type(makeKey);
  const { host, p2pPort } = network.node(0).plan;
  const own = yaml
    .replace("profile: Testnet", "profile: Devnet")
    .replace(/[0-9a-f]{40}@seed\.example\.:24100/, `${nodeId}@${host}:${p2pPort}`);
  expect(own).toContain(nodeId);
  writeFileSync(join(reader.directory, "node.yaml"), own);
  await reader.start(start);
  expect(reader.log()).toContain(`${host}:${p2pPort}`);
  const printed = await reader.type(section("joining-a-network", "Check the node"));
  expect(printed).toMatch(new RegExp(`at block [1-9][^]*${nodeId}`));
  const seen = await reader.type(section("node-problems", "A node is behind, or does not sync"));
  expect(seen).toMatch(new RegExp(`"sync":[^]*${nodeId}`));
  expect(await reader.end("SIGTERM")).toMatchObject({ code: 0 });
});

it("restarts the node with a trusted block, which does no harm", async () => {
  await reader.start(filled(startTrusting));
  expect(await reader.end("SIGTERM")).toMatchObject({ code: 0 });
});

it("accepts the settings that the example has in comments", async () => {
  const all = filled(yaml.replace(/^( *)# (?= *[a-z]+:)/gm, "$1"));
  writeFileSync(join(reader.directory, "all.yaml"), all);
  const printed = await reader.type("timed config --config all.yaml");
  expect(printed).toContain("advertise: node.example.:24100");
  expect(printed).toContain(`trust: ${trust}`);
});

it("proves a payment without running a node", async () => {
  const node = `time-cli --json --rpc-url ${rpcUrlOf(network.node(0).plan)}`;
  const payer = network.paths.accountKey("account-1");
  const sent = await reader.type(
    `${node} send ${network.plan.accounts[1]?.address} 1 --key ${payer}`,
  );
  const { txid } = JSON.parse(sent) as { txid: string };
  const verify = section("receive-payments", "Without a node of your own")
    .replace("TXID", txid)
    .replace("ADDRESS", `${network.plan.accounts[1]?.address}`);
  expect(await reader.type(verify)).toMatch(/receivedFromOthers: +1\n.*final: +true/s);
});

it("lets a node without blocks join by snapshot", async () => {
  await network.node(0).waitForLog("snapshot for joining nodes", WAIT_MS);
  rmSync(join(reader.directory, "data"), { recursive: true });
  await reader.start(section("node-problems", "Joining by snapshot"));
  expect(reader.log()).toContain("joined by snapshot");
});

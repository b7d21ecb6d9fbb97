// Runs the commands of copies.md on a stored backup, with real nodes. shipping.test.ts runs its command for a bucket.

import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readSeedFile } from "@timecoin/node/adapters/signer/seed-file";
import { createState } from "@timecoin/node/backup/state/create-state";
import { checkBackup, saveChain } from "@timecoin/node/daemon/backup/chain-copy";
import { readGenesis } from "@timecoin/node/daemon/genesis-file";
import { opsUrlOf, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { toHex } from "@timecoin/protocol/codec/hex";
import { genesisValidatorOf } from "@timecoin/protocol/genesis";
import { openState } from "@timecoin/runtime/state-summary";
import { connect, parseKey } from "@timecoin/sdk";
import { RunningDevnetSchema } from "@timecoin/sdk/node/devnet-schema";
import { execa } from "execa";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { blocksOf } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { LocalNetwork } from "../harness/processes/local-network.ts";
import { Reader } from "../harness/processes/reader.ts";

const WAIT_MS = 60_000;
const signal = new AbortController().signal;
const block = (heading: string, count: number, index: number): string =>
  blocksOf("guides/testing/copies.md", heading, count)[index] ?? "";

let reader: Reader;
const inFolder = (name: string): string => join(reader.directory, name);

beforeAll(async () => {
  reader = await Reader.create();
  mkdirSync(inFolder("backup"));
  await reader.type(`tar -xzf '${fromRoot("fixtures/rules-2-backup.tar.gz")}' -C backup`);
});
afterAll(() => reader.remove());

it("copies a backup to a devnet, and that devnet to a standalone node, whose owners can pay", async () => {
  const original = readGenesis(inFolder("backup/genesis.json")).choose(undefined);
  const create = block("Read the backup", 2, 1).replace(
    "$GENESIS_HASH",
    toHex(original.genesisHash),
  );
  expect(await reader.type(create)).toMatch(/^wrote the state of .*\n\d+ outputs .* version 2/);

  const flags = "-n 1 --dir devnet --json --stop-with-stdin --no-console";
  const start = `exec ./${block("Start a devnet", 1, 0).trim()} ${flags}`;
  const running = execa("bash", ["-c", start], { cwd: reader.directory, stdin: "pipe" });
  onTestFinished(() => void running.stdin.end());
  const { value: line } = await running.iterable().next();
  const devnet = RunningDevnetSchema.parse(JSON.parse(line));
  const [alice, bob] = devnet.accounts;
  const first = await connect(devnet.nodes.map(({ rpcUrl }) => rpcUrl));
  const key = parseKey(readFileSync(alice?.keyFile ?? "", "utf8"));
  const to = bob?.address ?? "";
  await first.send({ from: key, to, amount: "1" });
  running.stdin.end();
  await running;

  const { state } = openState(inFolder("state"));
  rmSync(inFolder("state"), { recursive: true });
  const source = { dataDir: inFolder("devnet/node-1/data"), genesisFile: devnet.genesisFile };
  await createState(source, { out: inFolder("state"), signal });
  const second = openState(inFolder("state"));
  expect(second.state.supply).toBeGreaterThan(state.supply);
  expect(second.summary.parameters.minFee).toBe("2000");

  const network = await LocalNetwork.create(1);
  onTestFinished(() => network.remove());
  const [node, { paths }] = [network.node(0), network];
  const validatorSeed = readSeedFile(paths.validatorKey("node-1")).seed;
  const seeds = { validatorSeed, nodeSeed: readSeedFile(paths.nodeKey("node-1")).seed };
  writeFileSync(
    inFolder("validator-1.json"),
    JSON.stringify(genesisValidatorOf("copy-1", "v", seeds)),
  );
  const tester = network.plan.accounts[0]?.address ?? "";
  const createGenesis = block("Or start standalone nodes", 2, 0).replace("$TESTER", tester);
  // The guide asks for this flag, because the original has rules version 2.
  await reader.type(`${createGenesis.trim()} --admission-key anyone`);
  const genesisFile = inFolder("genesis.json");
  const options = ["--genesis-file", genesisFile, "--profile", "Testnet"];
  rmSync(node.dataDirectory, { recursive: true });
  node.start("--init", ...options);
  const ops = opsUrlOf(node.plan);
  await expect.poll(() => node.log()).toContain("run `timed state send`");
  expect(await (await fetch(`${ops}/readyz`)).json()).toEqual({
    ok: false,
    reason: "at height 0 of 1",
  });
  const send = block("Or start standalone nodes", 2, 1).replace("http://127.0.0.1:24103", ops);
  expect(await reader.type(send)).toContain("complete from block 1 on");
  await node.waitForHeight(1, WAIT_MS);
  const third = await connect(rpcUrlOf(node.plan), { genesis: readFileSync(genesisFile, "utf8") });
  await third.send({ from: key, to, amount: "1" });
  expect([await third.balance(to), await third.balance(tester)]).toEqual(["1000002", "1000000"]);

  // Nothing needs the state any more.
  const payments = async () =>
    (await node.rpc<{ payments: unknown[] }>("listpayments", [to])).payments;
  await expect.poll(payments).toHaveLength(2);
  const before = await payments();
  expect(before).toMatchObject([{ kind: "genesis", height: 1 }, { kind: "transaction" }]);
  const txids = (before as { txid: string }[]).map(({ txid }) => txid);
  const proofs = await Promise.all(txids.map((txid) => third.verify({ txid, address: to })));
  expect(proofs.map(({ receivedFromOthers }) => receivedFromOthers)).toEqual(["0", "1"]);
  await node.end("SIGTERM");
  for (const name of ["genesis-state", "history"])
    rmSync(join(node.dataDirectory, name), { recursive: true });
  const saved = { dataDir: node.dataDirectory, genesisFile, backup: inFolder("saved") };
  await saveChain(saved);
  expect(await checkBackup(saved)).toContain("checked blocks 1 to");
  node.start(...options);
  await expect.poll(payments).toEqual(before);
});

it("runs an experiment on a copy, and leaves no balance in the report of a failure", async () => {
  const { genesisHash } = readGenesis(inFolder("backup/genesis.json")).choose(undefined);
  rmSync(inFolder("state"), { recursive: true, force: true });
  await reader.type(block("Read the backup", 2, 1).replace("$GENESIS_HASH", toHex(genesisHash)));
  const step =
    "{name: far, for: 3s, slo: {finalityP50: 1ms}, faults: [{target: {all: true}, network: {delay: 20ms}}]}";
  writeFileSync(
    inFolder("far.yaml"),
    `{baseline: 1s, load: {ratePerSecond: 20}, steps: [${step}]}`,
  );
  const command = block("Or run an experiment", 1, 0).trim().replace("$EXPERIMENT", "far.yaml");
  await reader.type(`${command} --set mempool.maxTxs=4321 || test $? = 1`);
  const report = JSON.parse(readFileSync(inFolder("report/report.json"), "utf8"));
  expect(report.reasons).toEqual([expect.stringContaining("FinalityP50")]);
  expect(report.replay).toContain("--set mempool.maxTxs=4321 --state state");
  expect(report.tested.settings).toMatchObject({
    "chain.rulesVersion": 2,
    "node.mempool.maxTxs": 4_321,
    copyOf: expect.stringContaining(toHex(genesisHash)),
  });
  const kept = globSync("**/*.*", { cwd: inFolder("report/devnet") }).toSorted();
  expect(kept).toEqual([1, 2, 3, 4].map((number) => `node-${number}/node.log`));
});

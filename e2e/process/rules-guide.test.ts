// Runs the commands of docs/guides/production/rules.md#change-the-rules-without-kubernetes on four daemons that begin with rules version 1.

import { once } from "node:events";
import { cpSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { decodeLightBlock, encodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { blockHashOf, validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import { signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { readKeyFile } from "@timecoin/runtime/local-files";
import type { Rules } from "@timecoin/sdk/validators/rules";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { blocksOf } from "../../tools/network/guides.ts";
import { LocalNetwork } from "../harness/processes/local-network.ts";
import { Reader } from "../harness/processes/reader.ts";

const WAIT_MS = 60_000;
const [propose = "", approve = ""] = blocksOf("guides/production/rules.md", "Vote", 2);
const section = (page: string, heading: string) => blocksOf(page, heading).join("");

let network: LocalNetwork;
let reader: Reader;

const json = async <T>(command: string) =>
  JSON.parse(await reader.type(`time-cli --json ${command}`)) as T;
const rules = () => network.node(0).rpc<Rules>("getrules");

function as(validator: number, commands: string): Promise<string> {
  cpSync(
    network.paths.validatorKey(`node-${validator}`),
    join(reader.directory, "validator-key.json"),
  );
  return reader.type(commands);
}

/** Starts a server that serves a header with node-4 as the only validator. Returns its URL. */
async function forger(height: number): Promise<string> {
  const { hex } = await network.node(0).rpc<{ hex: string }>("getlightblock", [height]);
  const real = decodeLightBlock(fromHex(hex));
  const { seed, publicKey } = readKeyFile(network.paths.validatorKey("node-4"));
  const validators = [{ publicKey, nodeKey: publicKey, power: 1 }];
  const header = { ...real.header, validatorsHash: validatorsHashOf(validators) };
  const vote = { ...real.certificate, blockHash: blockHashOf(header) };
  const signatures = [signWithSeed(seed, voteSignBytes(genesisHashOf(network.genesis), vote))];
  const certificate = { ...vote, signers: [true], signatures };
  const result = { hex: toHex(encodeLightBlock({ header, certificate, validators })) };
  const server = createServer((_request, response) =>
    response.end(JSON.stringify({ jsonrpc: "2.0", id: 1, result })),
  ).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

beforeAll(async () => {
  reader = await Reader.create();
  network = await LocalNetwork.create(4, { rulesVersion: 1, emptyBlockIntervalMs: 300 });
  await network.startAndReach(2, WAIT_MS);
  reader.rpcUrl = rpcUrlOf(network.node(0).plan);
  cpSync(network.paths.accountKey("account-1"), join(reader.directory, "payer.json"));
});
afterAll(async () => {
  await reader.remove();
  await network.remove();
});

it("leads to version 4, under which a new user's first payment costs the minimum", async () => {
  const { testnetAddress } = await json<{ testnetAddress: string }>("keys generate new.json");
  await json(`send ${testnetAddress} 1000 --key payer.json`);
  const pay = `send ${network.plan.accounts[0]?.address} 1 --key new.json`;
  expect(await reader.type(`time-cli ${pay} 2>&1 || true`)).toContain("FEE_TOO_HIGH");

  const printed = await as(1, `{ ${propose}} 2>&1`);
  const [, id = ""] = /proposal (\w+): rules version 4, slotReward 50 TIME/.exec(printed) ?? [];
  expect(printed).toContain("it has 1 of the 3 approvals");
  expect(await as(1, `{ ${propose}} 2>&1 || true`)).toMatch(
    /VOTE_REFUSED.*approved this change already\n/,
  );
  expect((await rules()).proposals).toMatchObject([{ id, power: 1 }]);
  for (const validator of [2, 3]) await as(validator, `PROPOSAL=${id}\n${approve}`);
  await expect
    .poll(async () => (await rules()).active)
    .toMatchObject({ version: 4, parameters: { slotReward: "5000000000" } });
  expect(await as(4, `PROPOSAL=${id}\n{ ${approve}} 2>&1 || true`)).toMatch(
    /PROPOSAL_UNKNOWN.*needs no more approvals/,
  );

  const { fee, txid } = await json<{ fee: string; txid: string }>(pay);
  expect(Number(fee)).toBeLessThan(0.00011);
  expect(await json(`verify ${txid} --genesis ${network.paths.genesis}`)).toMatchObject({
    final: true,
  });
});

it("convicts the signer of a forged header", async () => {
  const { height } = await rules();
  const variables = `FORGER=${await forger(height)} HEIGHT=${height}`;
  await reader.type(`${variables}\n${section("trusted-blocks", "Report a forged header")}`);
  const publicKey = toHex(readKeyFile(network.paths.validatorKey("node-4")).publicKey);
  expect(await network.node(0).rpc("getevidence")).toMatchObject([
    { publicKey, report: expect.any(String) },
  ]);
});

it("stops the nodes before a version that they lack, with a chain that a backup proves", async () => {
  const vote = `time-cli governance propose --rules-version ${NEWEST_RULES + 1} --key payer.json --validator-key validator-key.json`;
  expect(await as(1, `${vote} 2>&1 || true`)).toContain("Add --force");
  await as(1, `${vote} --force`);
  await as(2, `${vote} --force`);
  await as(3, `${vote} --force --no-wait`);
  const node = network.node(0);
  expect(await node.ended()).toMatchObject({ code: 73 });
  expect(node.log()).toContain("this release lacks the scheduled rules");
  const data = join(network.paths.nodeDirectory("node-1"), "data");
  const options = `-d ${data} --genesis-file ${network.paths.genesis} --backup backup`;
  expect(await reader.type(`timed chain save ${options}\ntimed chain check ${options}`)).toMatch(
    /^checked blocks 1 to \d+/m,
  );
  node.start();
  expect(await node.ended()).toMatchObject({ code: 73 });
});

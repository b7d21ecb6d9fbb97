// Runs the commands of the standalone validator guides: a fifth daemon joins a running chain of four, signs, rotates its
// key and leaves. A reward is then spent, and the payment is verified without trusting a node. The chain then adopts
// admission by vote. A candidate joins by vote and is withdrawn after a theft, and a founder is voted out.

import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { afterAll, beforeAll, expect, it } from "vitest";
import { blocksOf } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { LocalNetwork } from "../harness/processes/local-network.ts";
import { Reader } from "../harness/processes/reader.ts";

const WAIT_MS = 120_000;
const RUN = "timed run --config node.yaml";
const pages = readFileSync(fromRoot("docs/guides/standalone/validators.md"), "utf8");
const [makeKey = "", joining = ""] = blocksOf("validators", "Joining", 2);
const [makeNextKey = "", rotate = ""] = blocksOf(
  "guides/standalone/validators.md",
  "Changing the key",
  2,
);
const section = (page: string, heading: string) => blocksOf(page, heading).join("");

interface Member {
  readonly publicKey: string;
  readonly nodeId: string;
  readonly state: string;
  readonly from?: number;
  readonly until?: number;
}
interface Commit {
  readonly validators: number;
  readonly signers: readonly { readonly publicKey: string }[];
}

let network: LocalNetwork;
let reader: Reader;

const cli = (...args: readonly string[]) => reader.type(`time-cli ${args.join(" ")}`);
const publicKeyBy = async (...args: readonly string[]) =>
  (JSON.parse(await cli("--json", "keys", ...args)) as { publicKey: string }).publicKey;

const members = async (): Promise<readonly Member[]> =>
  (await network.node(0).rpc<{ members: readonly Member[] }>("getvalidators")).members;

/** The certificate of the first new block that this key has signed. */
const commitWith = async (publicKey: string): Promise<Commit> =>
  await waitFor("it signs", WAIT_MS, async () => {
    const height = await network.node(0).rpc<number>("getblockcount");
    const commit = await network.node(0).rpc<Commit>("getcommit", [height]);
    return commit.signers.some((signer) => signer.publicKey === publicKey)
      ? { done: commit }
      : {
          waiting: `${commit.signers.length} others signed ${height}; ${reader.log().slice(-500)}`,
        };
  });

beforeAll(async () => {
  reader = await Reader.create();
  network = await LocalNetwork.create(4, {
    emptyBlockIntervalMs: 300,
    setChangesPerEpoch: 5,
    minValidators: 3,
    rewardSlotMs: 5_000,
    admissionKey: await publicKeyBy("generate", "admission-key.json"),
  });
  network.startAll();
  await network.node(0).waitForHeight(2, WAIT_MS);
  reader.rpcUrl = rpcUrlOf(network.node(0).plan);
});
afterAll(async () => {
  await reader.remove();
  await network.remove();
});

it("leads to a validator that signs, and out again, while the chain continues", async () => {
  const { directory } = reader;
  cpSync(network.paths.genesis, join(directory, "genesis.json"));
  cpSync(network.paths.accountKey("account-1"), join(directory, "payer.json"));
  const nodeKey = await publicKeyBy("generate", "node-key.json");
  await reader.type(makeKey);
  const { nodeId } = await network.node(0).rpc<{ nodeId: string }>("getnetworkinfo");
  const { host, p2pPort } = network.node(0).plan;
  const [keys, bothKeys] = [...pages.matchAll(/```yaml\n(.*?)```/gs)].map(([, text]) => text);
  const peers = `p2p:\n  peers:\n  - ${nodeId}@${host}:${p2pPort}\n`;
  const rest = `profile: Devnet\ndataDir: data\ngenesisFile: genesis.json\n${peers}`;
  writeFileSync(join(directory, "node.yaml"), `${rest}${keys}`);
  await reader.start(RUN);
  expect(reader.log()).toContain("KEY_NOT_VALIDATOR");
  expect(reader.log()).not.toContain("SIGN_STATE_UNKNOWN");

  const trust = (await cli("trusted-block")).trim();
  const firstKey = await publicKeyBy("show", "validator-key.json");
  const admit = section("admission", "Admit without Kubernetes")
    .replace("VALIDATOR_PUBLIC_KEY", firstKey)
    .replace("NODE_PUBLIC_KEY", nodeKey);
  const admission = (await reader.type(admit)).trim();
  const printed = await reader.type(joining.replace(" register", `$& --admission ${admission}`));
  const { from = 0 } = (await members()).find((member) => member.publicKey === firstKey) ?? {};
  expect(printed).toContain(`votes from ${from}`);
  expect((await commitWith(firstKey)).validators).toBe(5);

  await reader.type(makeNextKey);
  expect(await reader.end("SIGTERM")).toMatchObject({ code: 0 });
  writeFileSync(join(directory, "node.yaml"), `${rest}${bothKeys}`);
  await reader.start(RUN);
  // The guide calls the validator's own node.
  await reader.type(`export TIME_RPC_URL=${rpcUrlOf(reader.plan)}\n${rotate}`);
  const { publicKey = "" } = (await members()).find((member) => member.from === from) ?? {};
  expect(publicKey).not.toBe(firstKey);
  expect((await commitWith(publicKey)).validators).toBe(5);

  // From here on the page's command means the new key.
  cpSync(join(directory, "new-validator-key.json"), join(directory, "validator-key.json"));
  await reader.type(section("validators", "Leaving"));
  const { until = 0 } = (await members()).find((member) => member.publicKey === publicKey) ?? {};
  await network.node(0).waitForHeight(until + 3, WAIT_MS);
  expect(await cli("validator status --validator-key validator-key.json")).toContain("left");
  const after = await network.node(0).rpc<Commit>("getcommit", [until + 1]);
  expect(after.validators).toBe(4);
  expect(after.signers.map((signer) => signer.publicKey)).not.toContain(publicKey);
  expect(await reader.end("SIGTERM")).toMatchObject({ code: 0 });

  // A validator of the genesis earns rewards at the address of its own key.
  const address = network.plan.accounts[0]?.address ?? "";
  const founder = network.paths.validatorKey("node-1");
  const sent = JSON.parse(await cli("--json", "send", address, "1", "--key", founder)) as {
    txid: string;
  };
  const proof = ["verify", sent.txid, "--genesis", "genesis.json", "--trust", trust];
  expect(JSON.parse(await cli("--json", ...proof))).toMatchObject({
    final: true,
    provenFrom: trust,
  });
});

/** Runs a command of a guide with the key of a founder. Returns both of its outputs. */
const asFounder = (name: string, command: string): Promise<string> =>
  reader.type(`{ ${command.replace("validator-key.json", network.paths.validatorKey(name))}} 2>&1`);

async function asQuorum(command: string): Promise<string> {
  let printed = "";
  for (const name of ["node-1", "node-2", "node-3"]) printed += await asFounder(name, command);
  return printed;
}

const statesOf = async (): Promise<string[]> => (await members()).map(({ state }) => state);
const activeCount = async () => (await statesOf()).filter((state) => state === "active").length;

it("adopts admission by vote, admits a candidate, and withdraws it after a theft", async () => {
  const [adopt = "", check = ""] = blocksOf(
    "guides/production/admission.md",
    "Adopt it without Kubernetes",
    2,
  );
  await asQuorum(adopt);
  await expect.poll(() => network.node(0).rpc("getvalidators")).toHaveProperty("admitsByVote");
  expect(await reader.type(check)).toContain("\n  admission by vote\n");

  const inDirectory = (name: string) => join(reader.directory, name);
  for (const name of ["data", "node-key.json", "validator-key.json"])
    rmSync(inDirectory(name), { recursive: true });
  const config = readFileSync(inDirectory("node.yaml"), "utf8");
  writeFileSync(inDirectory("node.yaml"), config.replace(/^ *nextValidatorKeyFile.*\n/m, ""));
  const publicKey = await publicKeyBy("generate", "validator-key.json");
  const keys = `VALIDATOR_KEY=${publicKey} NODE_KEY=${await publicKeyBy("generate", "node-key.json")}`;
  await reader.start(RUN);
  const [approve = "", candidates = ""] = blocksOf(
    "guides/production/admission.md",
    "Approve without Kubernetes",
    2,
  );
  expect(await asQuorum(`${keys}\n${approve}`)).toContain("it has 1 of the 3 approvals");
  expect(await reader.type(candidates)).toContain("a quorum approves it");
  await reader.type(joining);
  expect((await commitWith(publicKey)).validators).toBe(5);

  await cli("keys generate thief.json");
  await reader.type(rotate.replace("new-validator-key.json", "thief.json --skip-node-check"));
  const withdraw = section("validators", "Withdraw");
  expect(await reader.type(`{ ${withdraw}} 2>&1`)).toContain("has no vote from height");
  await expect.poll(statesOf).not.toContain("leaving");
  expect(await activeCount()).toBe(4);
  expect(await reader.end("SIGTERM")).toMatchObject({ code: 0 });
});

it("votes a running founder out, and continues without it", async () => {
  const { nodeId } = await network.node(3).rpc<{ nodeId: string }>("getnetworkinfo");
  await asQuorum(`NODE_ID=${nodeId}\n${section("vote-out", "Without Kubernetes")}`);
  const own = async () => (await members()).find((member) => member.nodeId === nodeId);
  await expect.poll(own).toMatchObject({ state: "left" });
  const { until = 0 } = (await own()) ?? {};
  await network.node(0).waitForHeight(until + 1, WAIT_MS);
  expect(await network.node(0).rpc("getcommit", [until])).toMatchObject({ validators: 3 });
});

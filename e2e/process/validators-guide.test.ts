// Runs the commands of the standalone validator guides: a fifth daemon joins a running chain of four, signs, rotates its
// key and leaves. A reward is then spent, and the payment is verified without trusting a node.

import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { afterAll, beforeAll, expect, it } from "vitest";
import { blocksOf } from "../tools/network/guides.ts";
import { fromRoot } from "../tools/network/product-images.ts";
import { LocalNetwork } from "../tools/processes/local-network.ts";
import { Reader } from "../tools/processes/reader.ts";
import { waitFor } from "../tools/wait-for.ts";

const WAIT_MS = 120_000;
const RUN = "timed run --config node.yaml";
const pages = ["validators", "rotate-validator-key"]
  .map((name) => readFileSync(fromRoot(`docs/guides/standalone/${name}.md`), "utf8"))
  .join("");
const [makeKey = "", joining = ""] = blocksOf("validators", "Joining", 2);
const [makeNextKey = "", rotate = ""] = blocksOf("rotate-validator-key", "Changing the key", 2);
const section = (page: string, heading: string) => blocksOf(page, heading).join("");

interface Member {
  readonly publicKey: string;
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
    setChangesPerEpoch: 4,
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
  const admit = section("admit-validators", "A network that admits its validators")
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
  await reader.type(section("validator-exit", "Leaving"));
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

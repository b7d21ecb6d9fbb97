// Four daemons of the previous release are replaced by this checkout's, one at a time, while the SDKs of both releases
// pay. Halfway, every quorum needs both releases: then one daemon of each is killed, one is rolled back, and the chain
// has its first vote on the rules. After the last daemon, it votes for payment ids while the SDKs go on. The previous
// release comes from the git history of this checkout.

import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { findNewestRules } from "@timecoin/node/devnet/chaos/supported-rules";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import * as currentSdk from "@timecoin/sdk";
import { fileStore } from "@timecoin/sdk/file-store";
import { expect, it } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { Faucet } from "../../tools/network/faucet.ts";
import { waitWhileProgressing } from "../../tools/programs/wait-for.ts";
import { OldClients, voteForRules, WAIT_MS } from "../bench/chain/previous-release.ts";
import { checkOutPreviousRelease, type Sdk } from "../bench/earlier-checkout.ts";
import {
  allReach,
  LocalNetwork,
  LocalNode,
  TIMED,
  topHeight,
} from "../harness/processes/local-network.ts";

/** The first account pays for the vote, `OldClients` uses the next two, and the last pays invoices. */
const PAYERS = ["account-4", "account-5", "account-6", "account-7", "account-8", "account-9"];
const PAYMENTS_PER_STAGE = 3;
const NEWEST_RULES_OF_BOTH = 3;

/** Pays 1 TIME after another through any node. No payment may fail. */
class Payer {
  readonly txids: string[] = [];
  readonly #ended: Promise<void>;
  #failure: Error | undefined;
  #isStopped = false;

  constructor(sdk: Sdk, network: LocalNetwork, account: string, to: string) {
    const from = sdk.parseKey(readFileSync(network.paths.accountKey(account), "utf8"));
    const pay = async (): Promise<void> => {
      const options = { genesis: network.genesisText, timeoutMs: WAIT_MS };
      const chain = await sdk.connect(network.rpcUrls, options);
      while (!this.#isStopped) this.txids.push((await chain.send({ from, to, amount: "1" })).txid);
    };
    this.#ended = pay().catch((error: Error) => void (this.#failure = error));
  }

  async waitForPayments(): Promise<void> {
    const wanted = this.txids.length + PAYMENTS_PER_STAGE;
    await waitWhileProgressing("further payments", WAIT_MS, async () =>
      this.txids.length >= wanted || this.#failure !== undefined
        ? { done: undefined }
        : { waiting: `${this.txids.length} are final` },
    );
    if (this.#failure !== undefined) throw this.#failure;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#ended;
    if (this.#failure !== undefined) throw this.#failure;
  }
}

/** Waits until every node signs a new block and every payer pays again. Returns the nodes' versions. */
async function waitForProgress(network: LocalNetwork, payers: readonly Payer[]): Promise<string[]> {
  const height = await topHeight(network.nodes);
  await Promise.all([
    ...network.nodes.map((node) => node.waitForSignature(height, WAIT_MS)),
    ...payers.map((payer) => payer.waitForPayments()),
  ]);
  return await Promise.all(network.nodes.map(async (node) => (await node.answer()).version));
}

/** The daemons write their data directories themselves. */
async function startOldNodes(network: LocalNetwork, checkout: string, held: AsyncDisposableStack) {
  const entry = join(checkout, "node/src/timed.ts");
  const nodes = network.nodes.map(({ plan }) => new LocalNode(plan, network.directory, { entry }));
  for (const node of nodes) {
    rmSync(node.dataDirectory, { recursive: true });
    node.start("--init");
    held.defer(async () => void (await node.end("SIGKILL")));
  }
  await allReach(nodes, 1, WAIT_MS);
  return nodes;
}

/** Pays invoices from one key, and returns the txid. The SDK of 0.3.0 needs the store. */
async function invoicePayer(sdk: Sdk, network: LocalNetwork, to: string, hasStore: boolean) {
  const store = hasStore ? fileStore(join(network.directory, "invoices")) : undefined;
  const chain = await sdk.connect(network.rpcUrls, { store, timeoutMs: WAIT_MS });
  const from = sdk.parseKey(readFileSync(network.paths.accountKey("account-10"), "utf8"));
  return async (idempotencyKey: string) =>
    (await chain.send({ from, to, amount: "1", idempotencyKey })).txid;
}

it("upgrades a network of the previous release and its rules under load, and its clients still pay", async () => {
  await using held = new AsyncDisposableStack();
  const { path: checkout, sdk: oldSdk } = held.use(await checkOutPreviousRelease());
  const builds = [join(checkout, "node/src/timed.ts"), TIMED];
  expect(await findNewestRules(builds, process.env)).toBe(NEWEST_RULES_OF_BOTH);
  // Until such a chain has voted, validators of 0.3.0 send frames that this checkout only ignores.
  const parameters = { rulesVersion: 1, emptyBlockIntervalMs: 500, minBlockMs: 200 } as const;
  const network = await LocalNetwork.create(4, parameters, { accounts: 10 });
  held.defer(() => network.remove());
  const oldNodes = await startOldNodes(network, checkout, held);
  const oldClients = new OldClients(network, checkout);
  await oldClients.prepare();

  const shop = Faucet.newAddress();
  const payers = PAYERS.map(
    (account, i) => new Payer(i % 2 === 0 ? oldSdk : currentSdk, network, account, shop),
  );
  const stopPayers = async (): Promise<void> => {
    await Promise.all(payers.map((payer) => payer.stop()));
  };
  held.defer(stopPayers);
  const payByOld = await invoicePayer(oldSdk, network, shop, true);
  const [versions, oldInvoice] = await Promise.all([
    waitForProgress(network, payers),
    payByOld("old"),
  ]);
  expect(versions).not.toContain(manifest.version);
  const oldVersions = [...versions];
  const restart = async (index: number, release: "old" | "new", signal: NodeJS.Signals) => {
    const [old, current] = [oldNodes[index], network.node(index)];
    await (versions[index] === manifest.version ? current : old)?.end(signal);
    (release === "new" ? current : old)?.start();
    versions[index] = release === "new" ? manifest.version : (oldVersions[index] ?? "");
    expect(await waitForProgress(network, payers)).toEqual(versions);
  };
  for (const index of [0, 1]) await restart(index, "new", "SIGTERM");
  expect(await network.node(0).metrics()).toMatch(
    /p2p_messages_total\{direction="in",type="ruleSupport"\} [1-9]/,
  );
  await restart(3, "old", "SIGKILL");
  // The previous release opens the database and the log that this checkout left in a crash.
  await restart(1, "old", "SIGKILL");
  await restart(1, "new", "SIGTERM");
  await voteForRules(network, NEWEST_RULES_OF_BOTH);
  for (const index of [2, 3]) await restart(index, "new", "SIGTERM");

  const payByNew = await invoicePayer(currentSdk, network, shop, true);
  await expect(payByNew("new")).rejects.toMatchObject({ code: "RULES_TOO_OLD" });
  await voteForRules(network, PAYMENT_ID_RULES);
  const [newInvoice] = await Promise.all([payByNew("new"), waitForProgress(network, payers)]);
  const payWithoutStore = await invoicePayer(currentSdk, network, shop, false);
  expect([await payByNew("old"), await payWithoutStore("new")]).toEqual([oldInvoice, newInvoice]);
  await expect(payByOld("new")).rejects.toMatchObject({ code: "FORMAT_VERSION" });
  await stopPayers();

  // The first payment of each payer is in a block that only old daemons signed.
  const firstTxids = payers.slice(0, 2).flatMap(({ txids }) => txids.slice(0, 1));
  expect(await oldClients.paysByWallet(firstTxids)).toBe(true);
  expect(await network.forks(await network.settle(WAIT_MS))).toEqual([]);
  const paid = [oldInvoice, newInvoice, ...payers.flatMap(({ txids }) => txids)].length;
  for (const node of network.nodes) {
    expect(await node.rpc("getbalance", [shop])).toMatchObject({ amount: `${paid}` });
    expect((await node.answer()).self.signState).toBe("kept");
    expect(node.log()).not.toMatch(/"level":"(error|fatal)"|PEER_BANNED|broke the protocol/);
  }
});

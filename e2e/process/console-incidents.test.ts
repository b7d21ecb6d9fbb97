// The console in Chromium during real incidents of four daemons. Each test begins and ends with a healthy chain.

import { readFileSync } from "node:fs";
import type { RunningConsole } from "@timecoin/console/server/start-console";
import { startDevnetConsole } from "@timecoin/node/devnet/devnet-console";
import { adminUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { connect, generateKey, parseKey } from "@timecoin/sdk";
import { startDevnet } from "@timecoin/sdk/testing";
import { execa } from "execa";
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "../../tools/programs/browser.ts";
import { ConsolePage } from "../harness/console-page.ts";
import {
  LocalNetwork,
  type LocalNode,
  TIME_CLI,
  TIMED,
} from "../harness/processes/local-network.ts";

const WAIT_MS = 120_000;
const HEALTHY = "The chain survives the loss of 1 more validator.";
const HALTED = /Halted: height \d+ is not decided/;

let network: LocalNetwork;
let browser: Browser;
let server: RunningConsole;
let ui: ConsolePage;

/** A console that has seen nothing of the chain. */
async function openConsole(view = ""): Promise<void> {
  server = await startDevnetConsole(network.directory, network.plan, 0);
  ui = await ConsolePage.open(browser, `${server.url}networks/local/devnet/${view}`);
}

async function closeConsole(): Promise<void> {
  await ui.page.context().close();
  server.close();
  expect(ui.problems).toEqual([]);
}

/** Until the end of the test. */
function freeze(node: LocalNode): void {
  node.signal("SIGSTOP");
  onTestFinished(() => node.signal("SIGCONT"));
}

async function administer({ plan }: LocalNode, ...args: readonly string[]): Promise<void> {
  const admin = [
    `--admin-url=${adminUrlOf(plan)}`,
    `--token-file=${network.paths.adminToken(plan.name)}`,
  ];
  await execa(process.execPath, [TIME_CLI, ...args, ...admin]);
}

beforeAll(async () => {
  // Under rules version 1, a transaction does not state its fee.
  const parameters = { emptyBlockIntervalMs: 500, rewardSlotMs: 2_000, rulesVersion: 1 };
  network = await LocalNetwork.create(4, { ...parameters, faultInjection: true });
  [browser] = await Promise.all([launchBrowser(), network.startAndReach(3, WAIT_MS)]);
});
beforeEach(async () => {
  await openConsole();
  await ui.shows(HEALTHY);
});
afterEach(closeConsole);
afterAll(async () => {
  await browser.close();
  await network.remove();
});

it("shows a halt and its length from the first moment, although a member has restarted in it", async () => {
  const restarted = network.node(0);
  for (const index of [2, 3]) freeze(network.node(index));
  await ui.shows(/No block for (1\d s|[2-5]\d s|\d+ min)/);
  await closeConsole();
  await restarted.end("SIGKILL");
  restarted.start();
  expect((await restarted.answer()).lastCommitAtMs).toBeNull();

  await openConsole();
  // The restarted validator may not sign before it has heard from two others.
  await ui.shows(
    "1 of 4 validators can sign, and a block needs 3. No response from node-3, node-4",
  );
  await ui.shows("None 2 short of a quorum", ui.panel("Margin"));
  const texts = await ui.history();
  expect(texts.join("\n")).not.toMatch(/Deciding blocks|Signing|[34] of 4 |no blocks yet/);
  expect(texts.join("\n")).not.toMatch(/No block for \d\.\d s/);
  expect(await ui.barriers("all")).toEqual([]);
  await ui.photograph("restart-in-halt");
});

it("marks the cut links of a partition, and names its halves", async () => {
  await ui.follow("Consensus");
  await ui.shows("0 of 12 links missing", ui.panel("Links"));
  const half = network.nodes.slice(0, 2);
  const others = network.nodes.slice(2).map((node) => network.nodeIdOf(node));
  const heal = () => Promise.all(half.map((node) => administer(node, "end-faults")));
  onTestFinished(async () => void (await heal()));
  for (const node of half)
    await administer(
      node,
      "set-fault",
      "split",
      "partition",
      `peers=${others.join()}`,
      "--ttl=600",
    );

  await ui.shows(/8 of 12 links missing · read \d+ s ago/, ui.panel("Links"));
  await ui.shows(HALTED);
  await ui.shows("(node-1, node-2), (node-3, node-4). At most 2 of 4 validators can sign together");
  expect(await ui.row("Links", "node-1").locator("td").allInnerTexts()).toEqual([
    "–",
    expect.stringMatching(/\d m?s$/),
    "silent",
    "silent",
  ]);
  expect(await ui.barriers("all")).toEqual([]);
  await ui.photograph("partition-consensus");
  await ui.follow("Network");
  await ui.shows("None 1 short of a quorum", ui.panel("Margin"));
  expect(await ui.page.locator("main .good").count()).toBe(0);
  await ui.photograph("partition-network");

  await heal();
  await ui.shows(HEALTHY);
  await ui.follow("Consensus");
  await ui.shows("0 of 12 links missing", ui.panel("Links"));
});

it("responds to a search from another member if the serving one freezes", async () => {
  await ui.follow("Explorer");
  const pending = ui.panel("Pending payments");
  await ui.shows(/pending at node-\d/, pending);
  const serving = Number(/at node-(\d)/.exec(await pending.innerText())?.[1]);
  const hash = await network.node(0).rpc<string>("getblockhash", [2]);
  freeze(network.node(serving - 1));
  await ui.search(hash);
  await ui.shows("Final, verified in this browser.");
  expect((await ui.history()).join("\n")).not.toMatch(/Could not load|does not respond/);
  await ui.follow("Consensus");
  await ui.shows("No response", ui.row("Links", `node-${serving}`));
  await ui.shows("silent", ui.panel("Links").locator("tbody"));
  await ui.photograph("frozen-member");
});

it("shows the fee and the origin of a payment that spends a reward", async () => {
  const chain = await connect(network.rpcUrls);
  const from = parseKey(readFileSync(network.paths.validatorKey("node-1"), "utf8"));
  const balance = () => chain.balance(chain.addressOf(from));
  await expect.poll(balance, { timeout: WAIT_MS }).not.toBe("0");
  const to = chain.addressOf(generateKey());
  const { txid, fee } = await chain.send({ from, to, amount: "1" });
  await ui.search(txid);
  await ui.shows(`${fee} TIME`, ui.panel("Summary"));
  await ui.shows("payout in block", ui.panel("Spends"));
  await ui.shows(/\d TIME/, ui.panel("Spends"));
  await ui.photograph("spent-reward");
  await ui.panel("Spends").getByRole("link").first().click();
  await ui.shows("signed this block hash");
});

it("shows the present chain after a restore, and says that blocks are undone", async () => {
  await using devnet = await startDevnet({ faults: true, timed: [process.execPath, TIMED] });
  const [alice, bob] = devnet.accounts;
  if (alice === undefined || bob === undefined) throw new Error("a devnet has accounts");
  const paid = await devnet.network.send({ from: alice.key, to: bob.address, amount: "111" });
  const path = `networks/local/devnet/explorer/blocks/${paid.height}`;
  const restored = await ConsolePage.open(browser, `${devnet.consoleUrl}${path}`);
  onTestFinished(() => restored.page.context().close());
  await restored.shows("Final, verified in this browser");
  await restored.shows(paid.blockhash);
  await devnet.faults.goBackTo(paid.height - 1);
  await restored.shows("The chain has gone back to an earlier block");
  await restored.shows(await devnet.network.call("getblockhash", { height: paid.height }));
  await restored.shows("Final, verified in this browser");
});

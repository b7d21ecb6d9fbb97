// The console of a real devnet, in Chromium: each view, its states, and the server's guards. Also report.html, which
// needs the same browser.

import { readFile } from "node:fs/promises";
import { request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { runExperiment } from "@timecoin/chaos/experiment-run";
import { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import { ChaosTwin } from "@timecoin/chaos/test/chaos-twin";
import { reportFilesOf } from "@timecoin/chaos/verdict/report-files";
import { READ_METHODS } from "@timecoin/console/server/relay";
import { RPC_METHODS } from "@timecoin/node/rpc/method-table";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { connect, generateKey, generateReference, type Receipt, satoshiOf } from "@timecoin/sdk";
import { startDevnet, type TestDevnet } from "@timecoin/sdk/testing";
import { execa } from "execa";
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "../../tools/programs/browser.ts";
import { programPath } from "../../tools/programs/program-path.ts";
import { ConsolePage } from "../harness/console-page.ts";
import { pidOfNode } from "../harness/processes/devnet-pids.ts";

const NODES = ["node-1", "node-2", "node-3", "node-4"];
const AMOUNT = /\d TIME/;
const MARKUP = '<img src=x onerror="alert(1)"><b>bold</b>';

let devnet: TestDevnet;
let browser: Browser;
let ui: ConsolePage;
let url: string;
let paid: Receipt;

async function pay(): Promise<Receipt> {
  const from = devnet.accounts[0]?.key ?? expect.unreachable("no account");
  return await devnet.network.send({
    from,
    to: devnet.network.addressOf(generateKey()),
    amount: "1234.5",
  });
}

/** Returns the function that lets the node run again. */
async function freeze(name: string): Promise<() => void> {
  const pid = await pidOfNode(devnet.directory, name);
  process.kill(pid, "SIGSTOP");
  const thaw = (): void => void process.kill(pid, "SIGCONT");
  onTestFinished(thaw);
  return thaw;
}

/** Changes the results of a method on their way to the page, as a dishonest member could. */
async function falsify(method: string, change: (result: never) => unknown): Promise<void> {
  await ui.page.route("**/rpc", async (route) => {
    if ([route.request().postDataJSON()].flat().at(-1).method !== method)
      return await route.fallback();
    const json = await (await route.fetch()).json();
    const response = [json].flat().at(-1);
    response.result = change(response.result as never);
    await route.fulfill({ json });
  });
}

const signerNames = async (): Promise<readonly string[]> =>
  (await ui.panel("Signers").getByRole("link").allInnerTexts()).toSorted();

/** Returns the txid. */
async function ask(node: number, ...args: readonly string[]): Promise<string> {
  const file = (name: string): string => join(devnet.directory, name);
  const cli = [programPath("time-cli"), "--json", "-r", `${devnet.nodes[node - 1]?.rpcUrl}`];
  const keys = [
    `--key=${file("accounts/account-2.json")}`,
    `--validator-key=${file(`node-${node}/validator-key.json`)}`,
  ];
  const { stdout } = await execa(process.execPath, [...cli, ...args, ...keys]);
  return JSON.parse(stdout).txid;
}

beforeAll(async () => {
  const timed = [process.execPath, programPath("timed")] as const;
  [devnet, browser] = await Promise.all([
    startDevnet({ validators: 4, timed, args: ["--block-interval=500"] }),
    launchBrowser(),
  ]);
  url = devnet.consoleUrl ?? expect.unreachable("no console");
  // With its genesis coins, the payer then has more than one page of history.
  await Promise.all(Array.from({ length: 12 }, pay));
  paid = await pay();
  ui = await ConsolePage.open(browser, url);
});
afterEach(async () => {
  await ui.page.unrouteAll({ behavior: "ignoreErrors" });
  expect(ui.problems.splice(0)).toEqual([]);
});
afterAll(async () => {
  await browser.close();
  await devnet.stop();
});

it("shows the members and the pace, and no view that needs Kubernetes", async () => {
  await ui.shows("4 signing", ui.panel("Members"));
  await ui.shows("The chain survives the loss of 1 more validator.");
  expect(
    await ui.page.getByRole("navigation", { name: "Views" }).getByRole("link").allInnerTexts(),
  ).toEqual(["Network", "Consensus", "Explorer"]);
  expect(await ui.panel("Operator").count()).toBe(0);
  await ui.shows(/^\d[\d.]* m?s$/, ui.panel("Block interval"));
  await expect
    .poll(async () => (await pay(), await ui.panel("Finality").innerText()), { interval: 1_000 })
    .toMatch(/\d m?s mean at node-/);
  await ui.shows(/^(0\.[1-9]|[1-9][\d.]*)$/, ui.panel("Payments a second"));
  expect(await ui.barriers("all")).toEqual([]);
});

it("finds a payment, its block and its address, and verifies them in the browser", async () => {
  await ui.follow("Explorer");
  await ui.shows("1,234.5 TIME", ui.panel("Newest payments"));
  await ui.shows(/^\d+ s ago$/, ui.panel("Newest blocks"));
  await ui.shows(/^\d\d:\d\d:\d\d \S+$/, ui.panel("Newest blocks"));
  await ui.shows("No payment is waiting", ui.panel("Pending payments"));
  expect(await ui.barriers("all")).toEqual([]);
  expect(await ui.offPhoneScreen(AMOUNT)).toEqual([]);
  await ui.search(` 0x${paid.txid.toUpperCase()} `);
  await ui.shows("Final, verified in this browser.");
  await ui.shows(`${paid.fee} TIME`, ui.panel("Summary"));
  const spent = await ui.panel("Spends").getByText(AMOUNT).allInnerTexts();
  const sum = (amounts: readonly string[]): bigint =>
    amounts.reduce((total, amount) => total + satoshiOf(amount.replaceAll(/,| TIME/g, "")), 0n);
  expect(sum(spent)).toBe(sum([paid.amount, paid.change, paid.fee]));
  expect(await ui.offPhoneScreen(AMOUNT)).toEqual([]);
  expect(await ui.copy("transaction id", ui.panel("Summary"))).toBe(paid.txid);
  expect(await ui.copy("address", ui.panel("Spends"))).toBe(paid.from);
  await ui.follow(paid.to);
  await ui.shows("+1,234.5 TIME", ui.panel("History"));
  expect(await ui.offPhoneScreen(AMOUNT)).toEqual([]);
  for (const name of [paid.blockhash, `${paid.height}`]) {
    await ui.search(name);
    await ui.shows("signed this block hash");
    await ui.shows(paid.blockhash, ui.panel("Header"));
  }
  await ui.shows(/^\d+ \w+ \d{4}.* \d\d:\d\d:\d\d \S+$/, ui.panel("Header"));
  await expect.poll(signerNames).toEqual(NODES);
  // Each view has its own URL.
  await ui.page.reload();
  await ui.shows("1,234.5 TIME", ui.panel("Payments"));
  await ui.search(paid.from);
  await ui.shows("−1,234.5", ui.panel("History"));
  for (const [button, text] of [
    ["Older", "genesis coins"],
    ["Newer", "−1,234.5"],
  ] as const) {
    await ui.panel("History").getByRole("button", { name: button }).press("Enter");
    await ui.shows(text, ui.panel("History"));
    expect(await ui.page.locator(":focus").allInnerTexts()).toEqual([button]);
  }
  await ui.search(devnet.network.genesisHash);
  await ui.shows(devnet.chainId, ui.panel("Summary"));
});

it("shows no amount for a payment to its own sender", async () => {
  const { key: from, address: to } = devnet.accounts[1] ?? expect.unreachable("no account");
  const { height, txid } = await devnet.network.send({ from, to, amount: "7" });
  await ui.search(`${height}`);
  await ui
    .panel("Payments")
    .locator("tr", { hasText: /itself\s*–$/ })
    .waitFor();
  await ui.search(txid);
  await ui.shows("to itself 7 TIME", ui.panel("Pays"));
});

it("finds an order by its reference or its address, and shows the payment's terms", async () => {
  const { network, accounts } = devnet;
  const [reference, shared] = [generateReference(), generateReference()];
  const [shop, other] = [network.addressOf(generateKey()), network.addressOf(generateKey())];
  const order = network.addressOf(shop, { reference });
  const receivers = [
    { to: order, amount: "2" },
    { to: network.addressOf(shop, { reference: shared }), amount: "4" },
    { to: network.addressOf(other, { reference: shared }), amount: "8" },
  ];
  const receipt = await network.send({ from: accounts[1]?.key ?? expect.unreachable(), receivers });
  await ui.search(receipt.txid);
  await ui.shows(`${receipt.paymentId}`, ui.panel("Summary"));
  await ui.shows("Expiry", ui.panel("Summary"));
  expect(await ui.offPhoneScreen(AMOUNT)).toEqual([]);
  await ui.follow(reference);
  await ui.shows(order, ui.panel("Summary"));
  await ui.follow(shop);
  await ui.shows("+6 TIME", ui.panel("History"));
  await ui.search(order);
  await ui.shows("+2 TIME", ui.panel("History"));
  expect(await ui.offPhoneScreen(AMOUNT)).toEqual([]);
  await ui.search(shared.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"));
  await ui.follow(network.addressOf(other, { reference: shared }));
  await ui.shows("+8 TIME", ui.panel("History"));
  await ui.search(generateReference());
  await ui.shows("No final payment has the reference");
});

it("works with a member that lacks a coin's amount, or has forgotten a block's validators", async () => {
  await falsify("gettransaction", (found: { vin: object[] }) => ({
    ...found,
    fee: undefined,
    vin: found.vin.map((input) => ({ ...input, amount: undefined, satoshi: undefined })),
  }));
  await falsify("listpayments", (page: object) => ({ ...page, payments: [] }));
  await ui.search(paid.txid);
  await ui.shows("not known", ui.panel("Spends"));
  await ui.page.route("**/rpc", async (route) => {
    const call = [route.request().postDataJSON()].flat().at(-1);
    if (call.method !== "getlightblock" || call.params.height !== paid.height)
      return await route.fallback();
    // The member has no validators for this height either.
    const postData = route.request().postData()?.replace(`:${paid.height}}`, ":999999999}");
    await route.continue({ postData });
  });
  await ui.search(`${paid.height}`);
  await expect.poll(signerNames).toEqual(NODES);
  await falsify("getblock", (block: object) => ({
    ...block,
    validatorsHash: "0".repeat(64),
  }));
  await ui.page.reload();
  await ui.shows("no longer knows the validators", ui.panel("Signers"));
  await ui.search(`${paid.height - 1}`);
  await expect.poll(signerNames).toEqual(NODES);
});

it("copies without the clipboard API, which a page over plain HTTP lacks", async () => {
  await ui.page.goto(`${url}networks/local/devnet/explorer/blocks/${paid.height}`);
  await ui.page.evaluate("delete Navigator.prototype.clipboard");
  expect(await ui.copy("block hash")).toBe(paid.blockhash);
});

it("reports what it cannot find", async () => {
  await ui.search("999,999,999");
  await ui.shows("No block at height 999999999");
  await ui.search(paid.to.slice(0, -1));
  await ui.shows("has 37 characters");
  await ui.search(MARKUP);
  await ui.shows(`Nothing is known as ${MARKUP}.`);
  await ui.search("..");
  await ui.shows("Nothing is known as");
  for (const path of ["experiments", "explorer/blocks/abc"]) {
    await ui.page.goto(`${url}networks/local/devnet/${path}`);
    await ui.shows("No such page");
  }
});

it("starts no node if the console's port is in use", async () => {
  const args = [programPath("timed"), "devnet", `--console-port=${new URL(url).port}`];
  const { stdout, stderr } = await execa(process.execPath, args, { reject: false });
  expect(stderr).toMatch(/PORT_IN_USE[^]*--console-port/);
  expect(stdout).not.toContain("first block");
});

it("does not call a block verified that a member has falsified", async () => {
  await falsify("getlightblock", ({ hex }: { hex: string }) => ({
    hex: `${hex.slice(0, -400)}${"0".repeat(64)}${hex.slice(-336)}`,
  }));
  await ui.search(`${paid.height}`);
  await ui.shows("Not verified.");
  await ui.page.unrouteAll({ behavior: "ignoreErrors" });
  await falsify("getblock", (block: object) => ({ ...block, hash: "ab".repeat(32) }));
  await ui.page.reload();
  await ui.shows("The validators signed another block");
});

it("shows validators, evidence and a pending rule change", async () => {
  const txid = await ask(1, "governance", "propose", "--set", "minFee=0.00002");
  await ui.search("node-3");
  await ui.shows("found", ui.row("Validators and bonds", "node-3"));
  await ui.shows("No validator is convicted.");
  // A devnet cannot be made to sign twice.
  const { publicKey } = (await devnet.network.call("getvalidators")).members[0] ?? {};
  const [first, second] = ["1", "2"].map((digit) => ({ blockhash: digit.repeat(64) }));
  await falsify("getevidence", () => [
    {
      publicKey,
      convictedAt: 3,
      proof: { kind: "doublePrevote", height: 2, round: 0, first, second },
    },
  ]);
  await ui.shows("double prevote at height 2, round 0", ui.panel("Evidence"));
  expect(await ui.offPhoneScreen(AMOUNT)).toEqual([]);
  await ui.follow("Rules");
  await ui.shows("1 of 3 approvals", ui.panel("Pending changes"));
  await ui.shows("minFee = 0.00002 TIME", ui.panel("Pending changes"));
  const { proposals } = await devnet.network.call("getrules");
  const id = proposals[0]?.id ?? expect.unreachable("no proposal");
  expect(await ui.copy("proposal id")).toBe(id);
  expect(await ui.offPhoneScreen(AMOUNT)).toEqual([]);
  await ui.search(txid);
  for (const fact of ["node-1", id, "minFee = 0.00002 TIME"])
    await ui.shows(fact, ui.panel("Vote"));
  expect(await ui.barriers("all")).toEqual([]);
  await ui.search(`${devnet.accounts[1]?.address}`);
  await ui.shows("Vote by node-1", ui.panel("History"));
});

it("shows a vote on a member by owner, the new kinds of request, and admission by vote", async () => {
  const { members } = await devnet.network.call("getvalidators");
  const { publicKey } = JSON.parse(
    await readFile(join(devnet.directory, "node-3/validator-key.json"), "utf8"),
  );
  const { nodeId, rewardsTo } =
    members.find((one) => one.publicKey === publicKey) ?? expect.unreachable("no node-3");
  const txid = await ask(2, "validator", "vote-out", nodeId);
  await ui.search("node-3");
  const votes = ui.panel("Votes on members");
  for (const text of ["Remove node-3 of", "1 of 3 approvals", "33% (1 of 3)", "can halt the chain"])
    await ui.shows(text, votes);
  expect(await ui.copy("address", votes)).toBe(rewardsTo);
  expect(await ui.offPhoneScreen(/\d/, votes)).toEqual([]);
  expect(await ui.barriers("all")).toEqual([]);
  await ui.search(txid);
  for (const fact of ["node-2", "node-3", nodeId]) await ui.shows(fact, ui.panel("Vote to remove"));
  // A real withdrawal would take a validator from the later tests.
  const withdrawal = { kind: "withdraw", publicKey: "ab".repeat(32), nodeId };
  await falsify("gettransaction", (found: object) => ({ ...found, request: withdrawal }));
  await ui.page.reload();
  for (const fact of ["node-3", "Owner's key"]) await ui.shows(fact, ui.panel("Withdrawal"));
  await falsify("getrules", (rules: { active: object }) => ({
    ...rules,
    active: { ...rules.active, admissionKey: ADMISSION_BY_VOTE, admitsByVote: true },
  }));
  await ui.page.goto(`${url}networks/local/devnet/explorer/rules`);
  await ui.shows("by vote", ui.panel("Active rules"));
});

it("marks its data as stale without the server, reconnects, and escapes text from a member", async () => {
  await ui.search("node-4");
  await ui.shows("node-4", ui.panel("Validators and bonds"));
  await ui.page.route("**/api/**", (route) => route.abort());
  const table = ui.page.locator(".panel .stale > .scroll").first();
  expect(await table.evaluate((box) => box.clientTop), "the width of its border").toBe(0);
  await ui.follow("Network");
  await ui.shows(/Stale\. This is as of .* The console does not respond/);
  await ui.shows("node-4", ui.panel("Members"));
  await ui.photograph("stale");
  await ui.page.unrouteAll({ behavior: "ignoreErrors" });
  await ui.page.route("**/api/networks/local/devnet", async (route) => {
    const json = await (await route.fetch()).json();
    json.members[0].detail = MARKUP;
    await route.fulfill({ json });
  });
  await ui.shows(MARKUP, ui.panel("Members"));
  expect(await ui.page.locator("main img, .loaded.stale").count()).toBe(0);
});

it("distinguishes this party's validator from its partners', and shows their names as text", async () => {
  await ui.page.route("**/api/networks/local/devnet", async (route) => {
    const json = await (await route.fetch()).json();
    const [own, south] = json.members;
    const one = { validators: 1, signing: 1, missingApprovals: 1, isTooLarge: false };
    const consortium = {
      party: "north",
      partners: [{ name: "south", nodeIds: [south.nodeId] }],
      parties: [
        { ...one, name: "north", kind: "Own", missingApprovals: 0 },
        { ...one, name: "south", kind: "Partner", signing: 0 },
        { ...one, name: MARKUP, kind: "Unlisted" },
      ],
      turn: "south has the turn for another 12 s; this party's turn begins in 42 s",
    };
    const admission = {
      kind: "Admit",
      name: MARKUP,
      party: "south",
      nodeId: "5f".repeat(20),
      isWanted: true,
      approvals: 1,
      missing: 2,
      missingFrom: ["south", "west"],
      shares: ["north", "south", "east", "west"].map((party) => ({
        party,
        validators: party === "south" ? 2 : 1,
        percent: party === "south" ? 40 : 20,
      })),
    };
    await route.fulfill({ json: { ...json, members: [own], consortium, votes: [admission] } });
  });
  await ui.follow("Network");
  await ui.shows("Parties with silent validators: south.");
  await ui.shows("Silent", ui.row("Parties", "south"));
  for (const text of [MARKUP, "begins in 42 s"]) await ui.shows(text, ui.panel("Parties"));
  expect(await ui.offPhoneScreen(/\d/, ui.panel("Parties"))).toEqual([]);
  const votes = ui.panel("Votes on members");
  for (const text of [MARKUP, "Not approved by south, west", "south 40% (2 of 5) can halt"])
    await ui.shows(text, votes);
  expect(await ui.offPhoneScreen(/\d/, votes)).toEqual([]);
  await ui.search("north/node-1");
  await ui.shows("this party", ui.row("Validators and bonds", "north/node-1"));
  await ui.shows("partner", ui.row("Validators and bonds", "south"));
  await ui.shows("not listed", ui.panel("Validators and bonds"));
  await ui.shows(/^Not approved by .*north/, votes);
  // The proposal of an earlier test has only node-1's approval.
  await ui.follow("Rules");
  await ui.shows(/^Not approved by (?!.*north).*south/, ui.panel("Pending changes"));
});

it("works by keyboard", async () => {
  await ui.page.goto(url);
  await ui.shows("Members");
  for (const key of ["Tab", "Tab", "Tab", "Tab", "Enter"]) await ui.page.keyboard.press(key);
  await expect.poll(() => ui.page.locator("h1:focus").allInnerTexts()).toEqual(["Consensus"]);
  await ui.panel("Signatures").getByRole("img").waitFor();
  for (const key of ["Tab", "Enter"]) await ui.page.keyboard.press(key);
  await ui.shows("4 of 4", ui.panel("Signatures"));
  await ui.follow("Explorer");
  await ui.panel("Newest blocks").getByRole("link").first().focus();
  const height = Number(await ui.page.locator(":focus").innerText());
  const shownHeight = async () =>
    (await (await ui.page.waitForResponse("**/api/networks/local/devnet")).json()).chain.height;
  await expect.poll(shownHeight).toBeGreaterThan(height + 2);
  await ui.shows("Paused while a row has the focus.");
  await ui.page.keyboard.press("Enter");
  await expect.poll(() => ui.page.locator("h1:focus").allInnerTexts()).toEqual([`Block ${height}`]);
  for (const key of ["Tab", "Tab"]) await ui.page.keyboard.press(key);
  for (const next of [height + 1, height + 2]) {
    await ui.page.keyboard.press("Enter");
    await ui.shows(`Block ${next}`);
  }
});

it("shows who is missing, a halt with its pending payments, and the recovery", async () => {
  await ui.page.goto(`${url}networks/local/devnet/consensus`);
  await ui.shows(/\d ms$/, ui.row("Links", "node-2"));
  // The console has been reading from this member.
  const thawFirst = await freeze("node-1");
  await ui.shows("No response from node-1.");
  await ui.shows("No response", ui.row("Links", "node-1"));
  await ui
    .panel("Signatures")
    .getByRole("img", { name: /: [1-4] of 4 validators have missed/ })
    .waitFor();
  await ui.panel("Signatures").getByRole("button", { name: "Show as table" }).click();
  await ui
    .panel("Signatures")
    .locator("tr", { hasText: /3 of 4\s*node-1$/ })
    .first()
    .waitFor();
  await ui.panel("Signatures").getByRole("button", { name: "Show as grid" }).click();
  await ui.follow("Network");
  await expect
    .poll(async () => (await pay(), await ui.panel("Finality").innerText()), { interval: 1_000 })
    .toMatch(/\d m?s mean at node-/);
  const thawSecond = await freeze("node-3");
  await ui.shows("None 1 short of a quorum", ui.panel("Margin"));
  expect(await ui.panel("Finality").innerText()).toMatch(/– (no quorum|halted)/);
  await ui.follow("Consensus");
  await ui.shows(
    /Halted: height \d+ is not decided\. .* 2 of 4 validators can sign, and a block needs 3/,
  );
  await ui.shows("node-1 node-3", ui.row("Where the members wait", "No response"));
  await ui.shows(/^(propose|prevote|precommit)/, ui.row("Where the members wait", "Waiting"));
  expect(await ui.barriers("all")).toEqual([]);
  // The console reads from node-2, and these transactions enter at another member.
  const alive = await connect(`${devnet.nodes[3]?.rpcUrl}`);
  const from = devnet.accounts[2]?.key ?? expect.unreachable("no account");
  const { hex } = await alive.prepare({ from, to: paid.to, amount: "77" });
  await alive.call("sendrawtransaction", { hex });
  await ask(4, "governance", "propose", "--set", "minFee=0.00003", "--no-wait");
  await ui.follow("Explorer");
  await ui.shows("Halted: height");
  for (const text of ["2 pending", "77 TIME", "Vote by node-4"])
    await ui.shows(text, ui.panel("Pending payments"));
  expect(await ui.offPhoneScreen(AMOUNT)).toEqual([]);
  expect(await ui.barriers("all")).toEqual([]);
  await ui.panel("Newest blocks").getByRole("link").first().click();
  await ui.shows("Halted: height");
  await ui.shows(/^Missing or late\s*node-1$/, ui.panel("Signers"));
  await ui.search("node-3");
  await ui.shows("active, no response", ui.row("Validators and bonds", "node-3"));
  await ui.shows("active, waiting", ui.row("Validators and bonds", "node-4"));
  expect(await ui.page.locator("main .state.good").count()).toBe(0);
  await ui.follow("Blocks");
  thawFirst();
  thawSecond();
  await ui.shows("77 TIME", ui.panel("Newest payments"));
  await ui.shows("No payment is waiting", ui.panel("Pending payments"));
  await ui.follow("Network");
  await ui.shows("The chain survives the loss of 1 more validator.");
});

it("shows the figures of report.html on a phone", async () => {
  const faults = [{ target: { count: 1 }, process: { action: "Kill" } }];
  const spec = ExperimentSpec.parse({ steps: [{ name: "crash", for: "20s", faults }] });
  const network = new ChaosTwin();
  const hooks = { stop: new AbortController().signal, say: () => undefined };
  const seen = await runExperiment({ spec, network, clock: network.clock, ...hooks });
  const run = { name: "trial", seed: 1, startedAt: "2026-01-01T00:00:00.000Z", replay: "again" };
  const report = await ConsolePage.open(browser, "about:blank");
  onTestFinished(() => report.page.context().close());
  await report.page.setContent(reportFilesOf(run, spec, seen).files["report.html"]);
  await report.shows("1 block or more");
  expect(await report.offPhoneScreen(/\d/)).toEqual([]);
  expect(await report.barriers("all")).toEqual([]);
});

describe("the server", () => {
  const rpc = "api/networks/local/devnet/rpc";
  const upgrade = {
    connection: "upgrade",
    upgrade: "websocket",
    "sec-websocket-version": "13",
    "sec-websocket-key": `${"A".repeat(22)}==`,
  };

  const fetchPath = (
    path: string,
    options: { method?: string; headers?: Record<string, string>; body?: string } = {},
  ) =>
    new Promise<{ status: number | undefined; policy: string; body: string }>((resolve, reject) => {
      request(new URL(path, url), { ...options, agent: false })
        .on(
          "upgrade",
          ({ statusCode: status }, socket) => (
            socket.destroy(), resolve({ status, policy: "", body: "" })
          ),
        )
        .on("response", (response) => {
          const policy = String(response.headers["content-security-policy"]);
          text(response).then(
            (body) => resolve({ status: response.statusCode, policy, body }),
            reject,
          );
        })
        .on("error", reject)
        .end(options.body);
    });
  const call = (body: unknown) => fetchPath(rpc, { method: "POST", body: JSON.stringify(body) });

  it("needs the token, its own host and its own origin", async () => {
    const { origin, port } = new URL(url);
    for (const [path, headers, status] of [
      ["", {}, 200],
      ["files/main.js", {}, 200],
      ["api/networks/local/devnet", {}, 200],
      [rpc, upgrade, 101],
    ] as const) {
      const statusOf = async (at: string, more = {}) =>
        (await fetchPath(at, { headers: { ...headers, ...more } })).status;
      expect(await statusOf(path, { origin }), path).toBe(status);
      expect(await statusOf(`/${path}`), path).toBe(403);
      expect(await statusOf(`/${"0".repeat(32)}/${path}`), path).toBe(403);
      expect(await statusOf(path, { host: `rebound.example:${port}` }), path).toBe(403);
      expect(await statusOf(path, { origin: "http://127.0.0.1:1" }), path).toBe(403);
    }
    const { policy } = await fetchPath("");
    expect(policy).toContain("default-src 'none'");
    expect(policy).not.toContain("unsafe");
  });

  it("passes on what an iterator needs to continue below the head", async () => {
    const relayed = await connect(new URL(rpc, url).href);
    const blocks = relayed.blocks({ fromHeight: 2 });
    expect((await blocks.next()).value).toMatchObject({ height: 2 });
    await blocks.return();
  });

  it("passes on only its list of reads", async () => {
    for (const { name: method } of RPC_METHODS) {
      const isListed = (READ_METHODS as readonly string[]).includes(method);
      expect((await call({ method })).status, method).toBe(isListed ? 200 : 403);
    }
    expect((await call([{ method: "getblockcount" }])).status).toBe(403);
    const check = { id: 0, method: "getblockchaininfo" };
    const pair = await call([check, { id: 1, method: "getblockcount" }]);
    expect(JSON.parse(pair.body)).toMatchObject([{ id: 0 }, { id: 1, result: expect.any(Number) }]);
    expect((await call([check, { method: "getpeerinfo" }])).status).toBe(403);
    expect((await fetchPath(rpc, { method: "PUT" })).status).toBe(403);
    for (const path of [
      "api/networks",
      "api/networks/local/other",
      "api/networks/a%2Fb/c",
      "files/constructor",
      "files/other.js",
      "api/networks/local/devnet/experiments",
    ])
      expect((await fetchPath(path)).status, path).toBe(404);
  });
});

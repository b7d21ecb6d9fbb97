// The console of a real devnet, in Chromium: each view, its states, and the server's guards.

import { request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { READ_METHODS } from "@timecoin/console/server/relay";
import { RPC_METHODS } from "@timecoin/node/internal/rpc/method-table";
import { generateKey, type Receipt } from "@timecoin/sdk";
import { startDevnet, type TestDevnet } from "@timecoin/sdk/testing";
import { execa } from "execa";
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "../tools/browser.ts";
import { ConsolePage } from "../tools/console-page.ts";
import { pidOfNode } from "../tools/processes/devnet-pids.ts";
import { programPath } from "../tools/program-path.ts";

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
    if (route.request().postDataJSON().method !== method) return await route.fallback();
    const json = await (await route.fetch()).json();
    await route.fulfill({ json: { ...json, result: change(json.result as never) } });
  });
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
  expect(await ui.barriers()).toEqual([]);
});

it("finds a payment, its block and its address, and verifies them in the browser", async () => {
  await ui.follow("Explorer");
  await ui.shows("1,234.5 TIME", ui.panel("Newest payments"));
  expect(await ui.barriers()).toEqual([]);
  await ui.search(` 0x${paid.txid.toUpperCase()} `);
  await ui.shows("Final, verified in this browser.");
  await ui.shows(`${paid.fee} TIME`, ui.panel("Summary"));
  await ui.follow(paid.to);
  await ui.shows("+1,234.5 TIME", ui.panel("History"));
  for (const name of [paid.blockhash, `${paid.height}`]) {
    await ui.search(name);
    await ui.shows("signed this block hash");
    await ui.shows(paid.blockhash, ui.panel("Header"));
  }
  // Each view has its own URL.
  await ui.page.reload();
  await ui.shows("1,234.5 TIME", ui.panel("Payments"));
  await ui.search(paid.from);
  await ui.shows("−1,234.5", ui.panel("History"));
  await ui.panel("History").getByRole("button", { name: "Older" }).click();
  await ui.shows("genesis coins", ui.panel("History"));
});

it("says what it cannot find", async () => {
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
  const keys = [
    "--key",
    join(devnet.directory, "accounts/account-2.json"),
    "--validator-key",
    join(devnet.directory, "node-1/validator-key.json"),
  ];
  const proposal = [
    "governance",
    "propose",
    "--set",
    "minFee=0.00002",
    ...keys,
    "-r",
    `${devnet.nodes[0]?.rpcUrl}`,
  ];
  await execa(process.execPath, [programPath("time-cli"), ...proposal]);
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
  await ui.follow("Rules");
  await ui.shows("1 of 3 approvals", ui.panel("Pending changes"));
  await ui.shows("minFee = 0.00002 TIME", ui.panel("Pending changes"));
});

it("marks its data as stale without the server, reconnects, and shows a member's words as text", async () => {
  await ui.follow("Network");
  await ui.page.route("**/api/**", (route) => route.abort());
  await ui.shows(/Stale\. This is as of .* The console does not respond/);
  await ui.shows("node-4", ui.panel("Members"));
  await ui.page.unrouteAll({ behavior: "ignoreErrors" });
  await ui.page.route("**/api/networks/local/devnet", async (route) => {
    const json = await (await route.fetch()).json();
    json.members[0].detail = MARKUP;
    await route.fulfill({ json });
  });
  await ui.shows(MARKUP, ui.panel("Members"));
  expect(await ui.page.locator("main img, .loaded.stale").count()).toBe(0);
});

it("works by keyboard", async () => {
  await ui.page.goto(url);
  await ui.shows("Members");
  for (const key of ["Tab", "Tab", "Tab", "Tab", "Enter"]) await ui.page.keyboard.press(key);
  await expect.poll(() => ui.page.locator("h1:focus").allInnerTexts()).toEqual(["Consensus"]);
  await ui.panel("Signatures").getByRole("img").waitFor();
  for (const key of ["Tab", "Enter"]) await ui.page.keyboard.press(key);
  await ui.shows("4 of 4", ui.panel("Signatures"));
});

it("shows who is missing, where the members wait in a halt, and the recovery", async () => {
  await ui.page.goto(`${url}networks/local/devnet/consensus`);
  await ui.shows(/\d ms$/, ui.row("Links", "node-2"));
  // The console has been reading from this one.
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
  const thawSecond = await freeze("node-3");
  await ui.shows(
    /Halted: height \d+ is not decided\. .* 2 of 4 validators can sign, and a block needs 3/,
  );
  await ui.shows("node-1 node-3", ui.row("Where the members wait", "No response"));
  await ui.shows(/^(propose|prevote|precommit)/, ui.row("Where the members wait", "Waiting"));
  expect(await ui.barriers()).toEqual([]);
  thawFirst();
  thawSecond();
  await ui.shows("The chain survives the loss of 1 more validator.");
});

describe("the server", () => {
  const rpc = "api/networks/local/devnet/rpc";
  const upgrade = {
    connection: "upgrade",
    upgrade: "websocket",
    "sec-websocket-version": "13",
    "sec-websocket-key": `${"A".repeat(22)}==`,
  };

  const ask = (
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
  const call = (body: unknown) => ask(rpc, { method: "POST", body: JSON.stringify(body) });

  it("needs the token, its own host and its own origin", async () => {
    const { origin, port } = new URL(url);
    for (const [path, headers, status] of [
      ["", {}, 200],
      ["files/main.js", {}, 200],
      ["api/networks/local/devnet", {}, 200],
      [rpc, upgrade, 101],
    ] as const) {
      const statusOf = async (at: string, more = {}) =>
        (await ask(at, { headers: { ...headers, ...more } })).status;
      expect(await statusOf(path, { origin }), path).toBe(status);
      expect(await statusOf(`/${path}`), path).toBe(403);
      expect(await statusOf(`/${"0".repeat(32)}/${path}`), path).toBe(403);
      expect(await statusOf(path, { host: `rebound.example:${port}` }), path).toBe(403);
      expect(await statusOf(path, { origin: "http://127.0.0.1:1" }), path).toBe(403);
    }
    const { policy } = await ask("");
    expect(policy).toContain("default-src 'none'");
    expect(policy).not.toContain("unsafe");
  });

  it("passes on only its list of reads", async () => {
    for (const { name: method } of RPC_METHODS) {
      const isListed = (READ_METHODS as readonly string[]).includes(method);
      expect((await call({ method })).status, method).toBe(isListed ? 200 : 403);
    }
    expect((await call([{ method: "getblockcount" }])).status).toBe(403);
    expect((await ask(rpc, { method: "PUT" })).status).toBe(403);
    for (const path of [
      "api/networks",
      "api/networks/local/other",
      "api/networks/a%2Fb/c",
      "files/constructor",
      "files/other.js",
      "api/networks/local/devnet/experiments",
    ])
      expect((await ask(path)).status, path).toBe(404);
  });
});

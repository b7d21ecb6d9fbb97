// The console, and the SDK in the tutorial's page that pays, in an unmodified Firefox. The process tests cover both
// in more depth in Chromium.

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { generateKey } from "@timecoin/sdk";
import { startDevnet, type TestDevnet } from "@timecoin/sdk/testing";
import type { Browser, Page } from "puppeteer-core";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { listingOf } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { programPath } from "../../tools/programs/program-path.ts";
import { launchFirefox, waitForText } from "../harness/firefox.ts";
import { bundleSdk } from "../harness/payments/planted-bugs.ts";
import { pidOfNode } from "../harness/processes/devnet-pids.ts";

const HEALTHY = "The chain survives the loss of 1 more validator.";

const files = new Map<string, string>();
const web = createServer(({ url = "" }, response) => {
  response.writeHead(files.has(url) ? 200 : 404, {
    "content-type": url.endsWith(".js") ? "text/javascript" : "text/html",
    // The SDK needs neither eval nor WebAssembly.
    "content-security-policy": "script-src 'self' 'unsafe-inline'",
  });
  response.end(files.get(url));
});
let origin: string;
let devnet: TestDevnet;
let browser: Browser;

async function pay(amount: string) {
  const from = devnet.accounts[0]?.key ?? expect.unreachable("no account");
  return await devnet.network.send({ from, to: devnet.network.addressOf(generateKey()), amount });
}

/** The test fails if the page throws, or breaks its content security policy. */
async function openPage(url: string): Promise<Page> {
  const page = await browser.newPage();
  const problems: string[] = [];
  page.on("pageerror", (error) => problems.push(String(error)));
  await page.evaluateOnNewDocument(
    `addEventListener("securitypolicyviolation", (event) => reportError(new Error(event.violatedDirective)))`,
  );
  onTestFinished(async () => {
    await page.close();
    expect(problems).toEqual([]);
  });
  await page.goto(url);
  return page;
}

beforeAll(async () => {
  await once(web.listen(0, "127.0.0.1"), "listening");
  origin = `http://127.0.0.1:${(web.address() as AddressInfo).port}`;
  const timed = [process.execPath, programPath("timed")] as const;
  const args = ["--block-interval=500", `--cors-origin=${origin}`];
  [devnet, browser] = await Promise.all([
    startDevnet({ validators: 4, timed, args }),
    launchFirefox(),
  ]);
});
afterAll(async () => {
  web.close();
  await browser.close();
  await devnet.stop();
});

it("pays from a page with the SDK, sees the payment arrive, verifies one and opens a wallet", async () => {
  const rpcUrl = `${devnet.nodes[0]?.rpcUrl}`;
  const html = listingOf("guides/applications/tutorial.md", "Pay from a web page", "html")
    .replace("http://127.0.0.1:24101", rpcUrl)
    .replace("http://127.0.0.1:24105", `${devnet.faucetUrl}`);
  files.set("/", html).set("/timecoin-sdk.js", await bundleSdk());
  const page = await openPage(origin);
  await waitForText(page, "output", "received 1.5 TIME");

  const { txid, to: address } = await pay("3");
  const genesis = readFileSync(devnet.genesisFile, "utf8");
  const sdk = `import("${origin}/timecoin-sdk.js")`;
  const proof = await page.evaluate(`${sdk}
    .then(({ connect }) => connect("${rpcUrl}", ${JSON.stringify({ genesis })}))
    .then((network) => network.verify(${JSON.stringify({ txid, address })}))`);
  expect(proof).toMatchObject({ txid, final: true, received: "3" });

  const wallet = readFileSync(fromRoot("fixtures/wallet-1.json"), "utf8");
  const publicKeys = await page.evaluate(`${sdk}
    .then(({ keysFromWallet }) => keysFromWallet(${JSON.stringify(wallet)}, "fixture passphrase"))
    .then((keys) => keys.map(({ publicKey }) => publicKey.toHex()))`);
  expect(JSON.parse(wallet)).toMatchObject({ publicKeys });
});

it("shows each view of the console, verifies a payment, and follows a halt", async () => {
  const page = await openPage(devnet.consoleUrl ?? expect.unreachable("no console"));
  const shows = (text: string | RegExp, panel?: string) =>
    waitForText(page, panel === undefined ? "main" : `section[aria-label="${panel}"]`, text);
  const follow = (name: string) => page.locator(`a::-p-text(${name})`).click();
  const expectToFitPhone = async (): Promise<void> => {
    await page.setViewport({ width: 390, height: 800 });
    await expect
      .poll(() => page.evaluate("document.documentElement.scrollWidth"))
      .toBeLessThanOrEqual(390);
    await page.setViewport({ width: 1280, height: 800 });
  };
  await shows(HEALTHY);
  await shows(/\d m?s/, "Block interval");
  await page.waitForSelector("canvas");
  await expectToFitPhone();
  await follow("Consensus");
  await page.waitForSelector("svg.grid");
  await shows(/ 0 of 12 links missing/, "Links");
  await expectToFitPhone();

  await follow("Explorer");
  const paid = await pay("1234.5");
  await shows("1,234.5 TIME", "Newest payments");
  await expectToFitPhone();
  await follow("Validators");
  await shows(/node-3 \S+ active, signing/, "Validators and bonds");
  await follow("Rules");
  await shows("TIME", "Active rules");
  await page.type("input[type=search]", paid.txid);
  await page.keyboard.press("Enter");
  await shows("Final, verified in this browser.");
  await page.locator('button[aria-label^="Copy transaction id"]').click();
  await shows("Copied", "Summary");
  await expectToFitPhone();
  await follow(paid.to);
  await shows("+1,234.5 TIME", "History");

  await follow("Consensus");
  const pids = await Promise.all(
    ["node-1", "node-2"].map((name) => pidOfNode(devnet.directory, name)),
  );
  const signal = (name: NodeJS.Signals): void => {
    for (const pid of pids) process.kill(pid, name);
  };
  signal("SIGSTOP");
  onTestFinished(() => signal("SIGCONT"));
  await shows(/Halted: .* 2 of 4 validators can sign, and a block needs 3/);
  await expectToFitPhone();
  signal("SIGCONT");
  await shows(HEALTHY);
});

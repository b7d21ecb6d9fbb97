// Payments through a proxy with seeded and scripted faults, by clients that are aborted, killed and run again
// (e2e/harness/payments/README.md). e2e/release/exactly-once.test.ts makes many more.

import * as sdk from "@timecoin/sdk";
import { afterAll, beforeAll, expect, it } from "vitest";
import { launchBrowser } from "../../tools/programs/browser.ts";
import { FAULTS, FaultProxy } from "../harness/payments/fault-proxy.ts";
import {
  browserClient,
  type Client,
  cliClient,
  inProcessClient,
} from "../harness/payments/payment-clients.ts";
import {
  describeFailure,
  eventCounts,
  runTrials,
  type TrialRange,
} from "../harness/payments/payment-trial.ts";
import { bundleSdk, clientWithBug, PLANTED_BUGS } from "../harness/payments/planted-bugs.ts";
import { LOST_SEND, runScript, type Script } from "../harness/payments/scripted-trial.ts";
import { startTrialNetwork, type TrialNetwork } from "../harness/payments/trial-network.ts";

/** Every client runs these, because a few seeds may reach none of these results. */
const BASIC_SCRIPTS: readonly (Script & { readonly results: readonly string[] })[] = [
  {
    hasIdempotencyKey: true,
    steps: [{ action: "send", isKilled: true }],
    results: ["killed", "final"],
  },
  {
    hasIdempotencyKey: false,
    steps: [{ action: "send", fault: "drop responses to submissions" }],
    results: ["final"],
  },
  {
    hasIdempotencyKey: false,
    steps: [LOST_SEND, { action: "submit" }],
    results: ["open", "final"],
  },
  {
    hasIdempotencyKey: true,
    steps: [LOST_SEND, { action: "cancel" }],
    results: ["open", "cancelled"],
  },
];

let network: TrialNetwork;
let proxy: FaultProxy;

beforeAll(async () => {
  [network, proxy] = await Promise.all([startTrialNetwork(), FaultProxy.start()]);
});
afterAll(async () => {
  proxy[Symbol.dispose]();
  await network[Symbol.asyncDispose]();
});

async function eventsOf(client: Client, range: TrialRange): Promise<readonly string[]> {
  const results = await runTrials({ network, proxy, client }, range);
  const failed = results.filter(({ violations }) => violations.length > 0);
  expect(failed.map(describeFailure).join("\n\n")).toBe("");
  expect(results).toHaveLength(range.count);
  return Object.keys(eventCounts(results));
}

/** Runs a script with a real client, which must pass every check. */
async function eventsOfScript(
  script: Script,
  client: Client = inProcessClient(sdk, network),
): Promise<readonly string[]> {
  const { violations, events, log } = await runScript({ network, proxy, client }, script);
  expect(violations, log.join("\n")).toEqual([]);
  return events;
}

async function expectBasicResults(client: Client): Promise<void> {
  const events = await Promise.all(BASIC_SCRIPTS.map((script) => eventsOfScript(script, client)));
  expect(events).toEqual(BASIC_SCRIPTS.map(({ results }) => results));
}

it("pays once with the SDK, and every result is true", async () => {
  const client = inProcessClient(sdk, network);
  await expectBasicResults(client);
  const events = await eventsOf(client, { firstSeed: 1, count: 96, atOnce: 16 });
  const reached = ["final", "open", "killed", "two runs at once"];
  expect(events).toEqual(expect.arrayContaining([...FAULTS, ...reached]));
});

it("pays once in Chromium, which repeats a request by itself", async () => {
  await using browser = await launchBrowser();
  proxy.pages.set("/", { type: "text/html", text: "<!doctype html><title>Pay</title>" });
  proxy.pages.set("/sdk.js", { type: "text/javascript", text: await bundleSdk() });
  const client = browserClient(await browser.newContext(), proxy.url);
  await expectBasicResults(client);
  const events = await eventsOf(client, { firstSeed: 1_001, count: 3, atOnce: 3 });
  expect(events).toContain("final");
});

it("pays once with time-cli", async () => {
  const client = cliClient(network);
  await expectBasicResults(client);
  const events = await eventsOf(client, { firstSeed: 2_001, count: 3, atOnce: 3 });
  expect(events).toContain("final");
});

it.concurrent.each(PLANTED_BUGS)(
  "passes the script that exposes a planted bug: $name",
  async (bug) => {
    expect(await eventsOfScript(bug.script)).toContain("final");
    const client = await clientWithBug(bug, network);
    const { violations, log } = await runScript({ network, proxy, client }, bug.script);
    expect(violations, log.join("\n")).toContain(bug.violation);
  },
);

it.concurrent("builds a payment again after another process has spent its coin", async () => {
  const steps = [LOST_SEND, "another process spends the coin"] as const;
  expect(await eventsOfScript({ hasIdempotencyKey: true, steps })).toEqual([
    "open",
    "final",
    "built again",
  ]);
});

// Payments through a proxy with seeded and scripted faults, by clients that are aborted, killed and run again
// (e2e/harness/payments/README.md). e2e/release/exactly-once.test.ts makes many more.

import * as sdk from "@timecoin/sdk";
import { afterAll, beforeAll, expect, it } from "vitest";
import { launchBrowser } from "../../tools/programs/browser.ts";
import { FAULTS } from "../harness/payments/fault-proxy.ts";
import {
  browserClient,
  type Client,
  cliClient,
  inProcessClient,
} from "../harness/payments/payment-clients.ts";
import { runTrial } from "../harness/payments/payment-trial.ts";
import { bundleSdk, clientWithBug, PLANTED_BUGS } from "../harness/payments/planted-bugs.ts";
import { LOST_SEND, runScripts, type Script } from "../harness/payments/scripted-trial.ts";
import { TrialNetwork } from "../harness/payments/trial-network.ts";

/** Each result, for every client. */
const BASIC_SCRIPTS: readonly (Script & { readonly statuses: readonly string[] })[] = [
  {
    isNamed: true,
    steps: [{ script: "kill the client at its submission", isFatal: true }],
    statuses: ["killed", "final"],
  },
  { isNamed: false, steps: [{ script: "drop responses to submissions" }], statuses: ["final"] },
  { isNamed: false, steps: [LOST_SEND], statuses: ["open", "final"] },
  { isNamed: false, steps: [LOST_SEND], expires: true, statuses: ["open", "conflict"] },
  { isNamed: true, steps: [LOST_SEND, { action: "cancel" }], statuses: ["open", "cancelled"] },
];

let network: TrialNetwork;

beforeAll(async () => {
  network = await TrialNetwork.start();
});
afterAll(() => network[Symbol.asyncDispose]());

async function expectBasicResults(client: Client): Promise<void> {
  const verdicts = await runScripts(
    network,
    BASIC_SCRIPTS.map((script) => [script, client]),
  );
  for (const [at, { log, ...verdict }] of verdicts.entries())
    expect(verdict, log).toEqual({ statuses: BASIC_SCRIPTS[at]?.statuses, violations: [] });
}

it("reaches each result with the SDK", () => expectBasicResults(inProcessClient(sdk)));

it("reaches each result in Chromium, which repeats a request by itself", async () => {
  await using browser = await launchBrowser();
  await expectBasicResults(browserClient(await browser.newContext(), await bundleSdk()));
});

it("reaches each result with time-cli", () => expectBasicResults(cliClient));

it("finds each planted bug by a script that the SDK passes", async () => {
  const real = inProcessClient(sdk);
  const pairs = PLANTED_BUGS.map(
    async (bug) =>
      [
        [bug.script, real],
        [bug.script, await clientWithBug(bug, network)],
      ] as const,
  );
  const verdicts = await runScripts(network, (await Promise.all(pairs)).flat());
  for (const [at, { name, violation }] of PLANTED_BUGS.entries()) {
    const [passed, failed] = verdicts.slice(2 * at);
    expect.soft(passed?.violations, `${name}\n${passed?.log}`).toEqual([]);
    expect.soft(failed?.violations, `${name}\n${failed?.log}`).toContain(violation);
  }
});

it("pays once across a restore and on a successor, and every result is true", async () => {
  const events = await runTrial(network, {
    client: inProcessClient(sdk),
    restores: 1,
    payments: 60,
    atOnce: 20,
  });
  const reached = ["final", "open", "killed", "two runs at once", "paid on the earlier chain"];
  expect(Object.keys(events)).toEqual(expect.arrayContaining([...FAULTS, ...reached]));
});

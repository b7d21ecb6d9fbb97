// The console of the plugin while a network is created, and while an experiment splits it. upgrading.test.ts watches a
// rollout, and consortium.test.ts a vote.

import { expect, it } from "vitest";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { withConsole } from "../harness/network/plugin-console.ts";
import { smallNetwork, useCluster, WAIT_MS } from "./setup.ts";

const SPEC = {
  chain: { id: "demo", profile: "Devnet", genesis: { create: { faultInjection: true } } },
  chaos: { policy: "AllowQuorumLoss" },
};
const HALVES = { target: { powerPercent: 50 }, partition: { from: "Rest" } };
const SPLIT = {
  apiVersion: "timecoin.dev/v1alpha1",
  kind: "TimeCoinChaos",
  metadata: { name: "split" },
  spec: {
    allowQuorumLoss: true,
    baseline: "1s",
    steps: [{ name: "split", for: "10m", faults: [HALVES] }],
  },
};

const fixture = useCluster("console");

it("shows a new network as starting, and no margin while it is split", async () => {
  const { kube, product } = fixture();
  await withConsole(kube, async (ui) => {
    ui.page.setDefaultTimeout(WAIT_MS);
    await kube.apply(smallNetwork("demo", product, SPEC));
    await ui.follow("demo");
    await ui.shows(/^Starting$/, ui.panel("Members"));
    await new NetworkHandle(kube, "demo").waitForCondition("Ready", "True", WAIT_MS);
    await ui.shows("The chain survives the loss of 1 more validator.");

    await kube.apply(SPLIT);
    await ui.shows("At most 2 of 4 validators can sign together");
    await ui.follow("Consensus");
    await ui.shows("8 of 12 links missing", ui.panel("Links"));
    await ui.follow("Networks");
    await ui.shows("Not quorate");
    await ui.shows(/^reported \d+ (s|min)/);
    expect(await ui.page.locator("main").innerText()).not.toMatch(/margin \d|4 of 4 sign/);
    expect(await ui.barriers()).toEqual([]);
    await ui.photograph("split-networks");
  });
});

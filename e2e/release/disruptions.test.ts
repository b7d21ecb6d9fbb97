// Disruptions of pods and workers: the chain must continue through each, and afterwards every validator must sign
// again without manual help. e2e/cluster/recovery.test.ts has the losses that need a person.

import { setTimeout as delay } from "node:timers/promises";
import { expect, it } from "vitest";
import { onSpreadNetwork } from "../bench/operator/workers.ts";
import { MAX_GAP_SECONDS } from "../bench/stress/targets.ts";
import { disruptions } from "./operator/disruptions.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
/** Gives a disruption time to take effect before recovery is checked. */
const BETWEEN_MS = 5_000;

it("continues through each disruption, and keeps keys, claims and genesis", () =>
  onSpreadNetwork("disruptions", async (network, product) => {
    const isDataKept = await network.rememberData();
    for (const [what, disrupt] of Object.entries(disruptions(SCALE))) {
      console.error(what);
      const act = () => disrupt(network, product).then(() => delay(BETWEEN_MS * SCALE));
      expect.soft(await network.gapDuring(act), what).toBeLessThan(MAX_GAP_SECONDS);
    }
    expect(await isDataKept(), "keys, claims and genesis are unchanged").toBe(true);
  }));

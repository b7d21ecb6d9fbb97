// chain.rules-upgrade: a change of the rules on a real cluster, and in the simulator. `--part 1/2` runs only the first,
// and `--part 2/2` only the second.

import type { Benchmark } from "../benchmark.ts";
import { measureUpgradeOnKind } from "../clusters/rules-upgrade.ts";
import { measureSimulatedUpgrades } from "../consensus/rules-benchmark.ts";

export const RULES_UPGRADE_BENCHMARK: Benchmark = {
  name: "chain.rules-upgrade",
  target:
    "on kind: no payment lost, no gap above 3 s, new nodes sync from the genesis and by snapshot. 5,000 simulated runs: 0 unsafe, 0 stuck, every planted bug found",
  what: "a network of the rules-1 build gets this image and then rules version 2 by two edits of its spec, under 20 payments a second; simulated votes with crashes and f faulty",
  async measure(say, scale, { part } = {}) {
    const halves = [
      ...(part?.number === 2 ? [] : [await measureUpgradeOnKind(say)]),
      ...(part?.number === 1 ? [] : [await measureSimulatedUpgrades(say, scale)]),
    ];
    return {
      figure: halves.map(({ figure }) => figure).join(". "),
      pass: halves.length === 2 && halves.every(({ pass }) => pass),
      detail: halves.map(({ pass, detail }) => `${pass ? "met" : "missed"}: ${detail}`).join(". "),
    };
  },
};

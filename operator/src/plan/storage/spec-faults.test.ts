import { NodeConfigSchema } from "@timecoin/runtime/daemon/config";
import { expect, it } from "vitest";
import { networkOf } from "../../../test/facts-fixture.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import { storageFault } from "./spec-faults.ts";

const faultOf = (spec: Partial<NetworkSpecInput>) => storageFault(networkOf({ spec }).spec);

it.each([
  [3_000, undefined],
  [2_999, undefined],
  [300, 100],
  [299, 100],
  [0, undefined],
])(
  "takes the retention %d with snapshots every %s blocks only if the node does",
  (retainBlocks, every) => {
    const store = every === undefined ? {} : { snapshotEveryBlocks: every };
    const template = { storage: { retainBlocks }, settings: { store } };
    const config = {
      profile: "Devnet",
      dataDir: "/d",
      genesisFile: "/g",
      keys: { nodeKeyFile: "/k" },
    };
    expect(faultOf({ template, discardOldBlocksOf: "demo-1" }) === undefined).toBe(
      NodeConfigSchema.safeParse({ ...config, store: { ...store, retainBlocks } }).success,
    );
  },
);

it.each<[Partial<NetworkSpecInput>, string]>([
  [
    { fullNodes: [{ name: "a", archive: true, startFrom: "Snapshot" }] },
    "fullNodes[0] is an archive",
  ],
  [
    { template: { storage: { size: "2Gi", grow: { max: "1Gi" } } } },
    "spec.template.storage.grow.max",
  ],
  [
    { fullNodes: [{ name: "a", template: { storage: { grow: { max: "1Gi" } } } }] },
    "spec.fullNodes[0].template.storage.grow.max",
  ],
])("names the field of %j", (spec, text) => expect(faultOf(spec)).toContain(text));

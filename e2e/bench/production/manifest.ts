// docs/examples/production.yaml, scaled down for kind. Whatever is not named here stays as in the example.

import { readFileSync } from "node:fs";
import { parseDocument } from "yaml";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { SMALL_TEMPLATE } from "../../tools/network/small-network.ts";
import { BUCKET_ENDPOINT } from "./bucket-pod.ts";
import { VAULT_CLUSTER_SPEC } from "./vault-cluster.ts";

export const NETWORK = "demo";
export const VALIDATORS = 4;
/** In TIME. The wallet owns all of it. */
export const SUPPLY = "1000000";
const RETAIN_BLOCKS = 300;

/** @param groupSize the number of archives, which serve RPC. */
export function productionManifest(
  image: InstalledProduct,
  wallet: string,
  groupSize: number,
): string {
  const example = parseDocument(readFileSync(fromRoot("docs/examples/production.yaml"), "utf8"));
  const changes = {
    image,
    // Pruning and changes of the validators wait for a number of blocks.
    "chain.genesis.create.blockInterval": "500ms",
    "chain.genesis.create.emptyBlockInterval": "500ms",
    "chain.genesis.create.allocations.0.address": wallet,
    "chain.genesis.create.allocations.0.amount": SUPPLY,
    "validators.replicas": VALIDATORS,
    "validators.signer": { vault: VAULT_CLUSTER_SPEC },
    "fullNodes.0.replicas": groupSize,
    "fullNodes.0.template.storage": SMALL_TEMPLATE.storage,
    "upgrade.canary": 2,
    "template.resources": SMALL_TEMPLATE.resources,
    "template.settings": { store: { snapshotEveryBlocks: RETAIN_BLOCKS / 3 } },
    "template.storage.className": "standard",
    "template.storage.size": SMALL_TEMPLATE.storage.size,
    "template.storage.retainBlocks": RETAIN_BLOCKS,
    "backup.bucket.endpoint": BUCKET_ENDPOINT,
  };
  example.setIn(["metadata", "name"], NETWORK);
  for (const [path, value] of Object.entries(changes))
    example.setIn(["spec", ...path.split(".")], value);
  // kind can expand no volume, and has no Ingress controller.
  example.deleteIn(["spec", "template", "storage", "grow"]);
  example.deleteIn(["spec", "expose", "rpc", "ingress"]);
  return example.toString();
}

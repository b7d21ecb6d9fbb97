// docs/examples/production.yaml, scaled down for kind. Whatever is not named here stays as in the example.

import { readFileSync } from "node:fs";
import { parseDocument } from "yaml";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { SMALL_TEMPLATE } from "../../harness/network/small-network.ts";
import { BUCKET_ENDPOINT } from "./bucket-pod.ts";
import { VAULT_CLUSTER_SPEC } from "./vault-cluster.ts";

export const NETWORK = "demo";
export const MANIFEST_FILE = "network.yaml";
/** In TIME. The wallet owns all of it. */
export const SUPPLY = "1000000";
const RETAIN_BLOCKS = 300;

export interface ManifestValues {
  readonly image: InstalledProduct;
  /** The address that gets the supply. */
  readonly wallet: string;
  /** Of the stored keys. */
  readonly recipient: string;
  readonly validators: number;
  /** They serve RPC. */
  readonly archives: number;
}

export function productionManifest(values: ManifestValues): string {
  const { image, wallet, recipient, validators, archives } = values;
  const example = parseDocument(readFileSync(fromRoot("docs/examples/production.yaml"), "utf8"));
  const changes = {
    // An image that is loaded into kind has no digest.
    image,
    // Pruning and changes of the validators wait for a number of blocks.
    "chain.genesis.create.blockInterval": "500ms",
    "chain.genesis.create.emptyBlockInterval": "500ms",
    "chain.genesis.create.allocations.0.address": wallet,
    "chain.genesis.create.allocations.0.amount": SUPPLY,
    "validators.replicas": validators,
    "validators.signer": { vault: VAULT_CLUSTER_SPEC },
    "fullNodes.0.replicas": archives,
    "fullNodes.0.template.storage": SMALL_TEMPLATE.storage,
    "upgrade.canary": Math.floor((validators - 1) / 3) + 1,
    "template.resources": SMALL_TEMPLATE.resources,
    "template.settings": { store: { snapshotEveryBlocks: RETAIN_BLOCKS / 3 } },
    "template.storage.className": "standard",
    "template.storage.size": SMALL_TEMPLATE.storage.size,
    "template.storage.retainBlocks": RETAIN_BLOCKS,
    "backup.bucket.endpoint": BUCKET_ENDPOINT,
    "backup.keys.recipients.0": recipient,
  };
  example.setIn(["metadata", "name"], NETWORK);
  for (const [path, value] of Object.entries(changes))
    example.setIn(["spec", ...path.split(".")], value);
  // kind can expand no volume, and has no Ingress controller.
  example.deleteIn(["spec", "template", "storage", "grow"]);
  example.deleteIn(["spec", "expose", "rpc", "ingress"]);
  return example.toString();
}

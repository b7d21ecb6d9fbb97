/** `import`: creates a validator's Secret from two key files. The keys reach kubectl only on its standard input. */
import { readFileSync } from "node:fs";
import { loadSeed } from "@timecoin/protocol/crypto/key-file";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { VALIDATOR_GROUP } from "../../api/network-spec.ts";
import { keysSecret } from "../../desired/keys/keys-secret.ts";
import { SAVED_ANNOTATION } from "../../desired/labels.ts";
import { validatorNamed } from "../../desired/names.ts";
import { filesOf, identityOfSeeds } from "../../observe/keys/key-custody.ts";
import { PluginError } from "../errors.ts";
import type { Output } from "../output.ts";
import type { View } from "../view.ts";

export async function importKeys(
  { kubectl, network }: View,
  name: string,
  paths: { readonly validator: string; readonly node: string },
): Promise<Output> {
  if (network.spec.validators.keys.source !== "Import") {
    const message = `network ${network.name} generates its own keys: set spec.validators.keys.source to Import first`;
    throw new PluginError("PLUGIN_USAGE", message);
  }
  if (!new RegExp(`^${VALIDATOR_GROUP}-(0|[1-9]\\d*)$`).test(name))
    throw new PluginError("PLUGIN_USAGE", `${name} is not the name of a validator, such as val-0`);
  const seeds = { validatorSeed: seedIn(paths.validator), nodeSeed: seedIn(paths.node) };
  if (Buffer.compare(seeds.validatorSeed, seeds.nodeSeed) === 0)
    throw new PluginError("PLUGIN_KEY_FILE", "the validator key and the node key are the same");
  const identity = identityOfSeeds(seeds);
  const context = { network, operator: { namespace: undefined, clusterDomain: "" } };
  const secret = keysSecret(context, validatorNamed(name), { files: filesOf(seeds), identity });
  const annotations = { ...secret.metadata.annotations, [SAVED_ANNOTATION]: network.name };
  const metadata = { ...secret.metadata, annotations };
  await kubectl.run(["create", "--filename=-"], { input: JSON.stringify({ ...secret, metadata }) });
  const { keyHash: fingerprint, nodeID } = identity;
  return {
    value: { secret: secret.metadata.name, fingerprint, nodeID },
    lines: [
      `created Secret ${secret.metadata.name}: validator key ${fingerprint}, node id ${nodeID}`,
      "Never start another node with these keys.",
      ...(network.spec.validators.signer?.vault === undefined
        ? []
        : [
            "The key stays in this Secret. To replace it with one in Vault, set keys.source to Generate and run a RotateKey task.",
          ]),
    ],
  };
}

function seedIn(path: string): Uint8Array {
  let text: string;
  try {
    text = decodeText(readFileSync(path));
  } catch (error) {
    throw new PluginError("PLUGIN_KEY_FILE", (error as Error).message);
  }
  const loaded = loadSeed(text, path);
  if (!loaded.ok) throw new PluginError("PLUGIN_KEY_FILE", loaded.reason);
  return loaded.value.seed;
}

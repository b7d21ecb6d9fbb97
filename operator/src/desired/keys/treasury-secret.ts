/**
 * The treasury's key as a Secret. It holds funds and admits validators, so it is created once and never applied. It is
 * deleted with the network only if the keys are too, and the chain ends with them (docs/design/rollouts.md#treasury).
 */
import type { Manifest } from "../../api/manifest.ts";
import { type BuildContext, ownedUnless } from "../context.ts";
import { networkLabels } from "../labels.ts";
import { treasuryName } from "../names.ts";
import { pruneProtected } from "./prune-protection.ts";

export const TREASURY_KEY_FILE = "treasury.json";

interface Account {
  /** Of the Secret, and of the file in it. */
  readonly name: string;
  readonly key: string;
  /** The contents of the key file (ASCII), in time-cli's format. */
  readonly file: string;
  /** Whether the chain has external validators. */
  readonly isShared: boolean;
}

export const treasurySecret = (context: BuildContext, file: string, isShared: boolean): Manifest =>
  accountSecret(context, {
    name: treasuryName(context.network.name),
    key: TREASURY_KEY_FILE,
    file,
    isShared,
  });

/** The Secret of a key that holds coins. */
export function accountSecret(
  context: BuildContext,
  { name, key, file, isShared }: Account,
): Manifest {
  const { network } = context;
  const { validators, template } = network.spec;
  const policies = [validators.keys.deletionPolicy, template.storage.deletionPolicy];
  const retained = isShared || policies.includes("Retain");
  return pruneProtected({
    apiVersion: "v1",
    kind: "Secret",
    metadata: {
      name,
      namespace: network.namespace,
      labels: networkLabels(network.name),
      ...ownedUnless(retained, context),
    },
    immutable: true,
    type: "timecoin.dev/keys",
    data: { [key]: btoa(file) },
  });
}

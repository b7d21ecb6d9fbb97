/**
 * A member's keys as an immutable Secret. It is created once and never applied, because a key that has signed must not
 * be replaced. A retained Secret has no owner, so garbage collection leaves it alone.
 */

import type { Manifest } from "../../api/manifest.ts";
import { type BuildContext, type Identity, ownedUnless } from "../context.ts";
import { KEY_LABEL, memberLabels } from "../labels.ts";
import { keysName, type Member } from "../names.ts";
import { pruneProtected } from "./prune-protection.ts";

export const VALIDATOR_KEY_FILE = "validator.json";
export const NODE_KEY_FILE = "node.json";
/** Replaces VALIDATOR_KEY_FILE if the key is in Vault (vault-key.ts). */
export const VAULT_KEY_FILE = "vault.json";

/** The contents of the key files (ASCII). Secret: never log them. */
export interface KeyFiles {
  /** Absent on full nodes. */
  readonly validator?: string;
  readonly vault?: string;
  readonly node: string;
}

export function keysSecret(
  context: BuildContext,
  member: Member,
  keys: { readonly files: KeyFiles; readonly identity: Identity },
): Manifest {
  const { network } = context;
  const { files, identity } = keys;
  const retained = network.spec.validators.keys.deletionPolicy === "Retain";
  return pruneProtected({
    apiVersion: "v1",
    kind: "Secret",
    metadata: {
      name: keysName(network.name, member),
      namespace: network.namespace,
      labels: { ...memberLabels(network.name, member), [KEY_LABEL]: identity.keyHash },
      ...ownedUnless(retained, context),
    },
    immutable: true,
    type: "timecoin.dev/keys",
    data: {
      ...(files.validator === undefined ? {} : { [VALIDATOR_KEY_FILE]: btoa(files.validator) }),
      ...(files.vault === undefined ? {} : { [VAULT_KEY_FILE]: btoa(files.vault) }),
      [NODE_KEY_FILE]: btoa(files.node),
    },
  });
}

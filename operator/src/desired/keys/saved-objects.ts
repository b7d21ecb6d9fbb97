/** What a file of saved keys holds, whether the plugin writes it to a disk or the operator to the bucket. */
import type { JsonObject, KubeObject } from "../../api/manifest.ts";
import type { BuildContext } from "../context.ts";
import { CONFIRMED_ANNOTATION, SAVED_ANNOTATION } from "../labels.ts";
import { chaosSecretName, faucetKeyName, genesisName, treasuryName } from "../names.ts";

const distinct = (names: readonly (string | undefined)[]): readonly string[] => [
  ...new Set(names.filter((name) => name !== undefined)),
];

/**
 * The objects besides the members' keys. The signers' own Secrets are left out: they hold no validator key, and the
 * operator creates new ones.
 */
export function savedNames({ name, spec }: BuildContext["network"]) {
  const { signer, membership } = spec.validators;
  return {
    secrets: distinct([
      treasuryName(name),
      membership.treasurySecretRef?.name,
      faucetKeyName(name),
      chaosSecretName(name),
      signer?.vault?.tokenSecretRef?.name,
      spec.backup?.bucket.secretRef?.name,
    ]),
    configMaps: distinct([
      genesisName(name),
      spec.chain.genesis.from?.configMapRef.name,
      signer?.vault?.caConfigMapRef?.name,
    ]),
  };
}

/** A restored object must be guarded against deletion again, and counts as saved. */
export function portable(network: string, item: KubeObject): KubeObject {
  const { name = "", labels = {} } = item.metadata;
  const {
    [CONFIRMED_ANNOTATION]: _confirmed,
    "kubectl.kubernetes.io/last-applied-configuration": _applied,
    ...kept
  } = item.metadata.annotations ?? {};
  const annotations = { ...kept, [SAVED_ANNOTATION]: network };
  return { ...item, metadata: { name, labels, annotations } };
}

/**
 * The spec as the API server has it, without what applies only to a moment. A restore needs nothing of the metadata
 * but the name.
 */
export function savedSpec({ spec }: Pick<KubeObject, "spec">): JsonObject {
  const { restore: _restore, suspend: _suspend, paused: _paused, ...lasting } = spec ?? {};
  return lasting;
}

/** kubectl ignores the fields of `header`. */
export const listText = (items: readonly KubeObject[], header: object = {}): string =>
  `${JSON.stringify({ apiVersion: "v1", kind: "List", ...header, items }, undefined, 2)}\n`;

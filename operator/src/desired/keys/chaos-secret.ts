/**
 * The Secret of a network with fault injection: the token of its members' admin API, and the key that pays for the load
 * of experiments. The genesis funds that key, so the Secret has the deletion policy of the members' keys.
 */
import { RUNNER_FILES } from "@timecoin/chaos/plan/runner-protocol";
import type { Manifest } from "../../api/manifest.ts";
import { type BuildContext, ownedUnless } from "../context.ts";
import { networkLabels } from "../labels.ts";
import { chaosSecretName } from "../names.ts";
import { pruneProtected } from "./prune-protection.ts";

export const hasFaultInjection = ({ spec }: BuildContext["network"]): boolean =>
  spec.chain.genesis.create.faultInjection === true;

export function chaosSecret(context: BuildContext, token: string, loadKey: string): Manifest {
  const { name, namespace, spec } = context.network;
  return pruneProtected({
    apiVersion: "v1",
    kind: "Secret",
    metadata: {
      name: chaosSecretName(name),
      namespace,
      labels: networkLabels(name),
      ...ownedUnless(spec.validators.keys.deletionPolicy === "Retain", context),
    },
    immutable: true,
    type: "timecoin.dev/keys",
    data: { [RUNNER_FILES.token]: btoa(token), [RUNNER_FILES.loadKey]: btoa(loadKey) },
  });
}

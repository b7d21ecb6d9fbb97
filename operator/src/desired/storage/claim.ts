/**
 * A member's claim. The operator creates it, because a StatefulSet's volumeClaimTemplates would replace a lost claim
 * with an empty one next to a live key. A retained claim has no owner.
 */
import type { Manifest } from "../../api/manifest.ts";
import { type BuildContext, ownedUnless } from "../context.ts";
import { pruneProtected } from "../keys/prune-protection.ts";
import { memberLabels, SIGNS_FOR_ANNOTATION } from "../labels.ts";
import { templateOf } from "../member/member-template.ts";
import { claimName, type Member } from "../names.ts";

/** @param signsFor the genesis hash of its data; "" before the node has run. */
export function claim(context: BuildContext, member: Member, signsFor: string): Manifest {
  const { network } = context;
  const { size, className, deletionPolicy } = templateOf(network.spec, member).storage;
  return pruneProtected({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: {
      name: claimName(network.name, member.name),
      namespace: network.namespace,
      labels: memberLabels(network.name, member),
      ...(signsFor === "" ? {} : { annotations: { [SIGNS_FOR_ANNOTATION]: signsFor } }),
      ...ownedUnless(deletionPolicy === "Retain", context),
    },
    spec: {
      accessModes: ["ReadWriteOnce"],
      ...(className === "" ? {} : { storageClassName: className }),
      resources: { requests: { storage: size } },
    },
  });
}

/** The same claim with another size. */
export const withSize = (manifest: Manifest, size: string): Manifest => ({
  ...manifest,
  spec: { ...manifest.spec, resources: { requests: { storage: size } } },
});

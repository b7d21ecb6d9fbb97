/**
 * Protects irreplaceable objects (keys, treasury, claims, genesis) from pruning. A GitOps tool treats an ownerless
 * object as a leftover of the application in its instance label, and `kubectl apply --prune` ignores annotations. So
 * these objects lack that label. The annotations cover tools that track objects in other ways. Neither depends on the
 * deletion policy: a restore removes owners, and garbage collection ignores both.
 */
import type { JsonObject, Manifest, ManifestMeta } from "../../api/manifest.ts";
import { INSTANCE_LABEL, MANAGED_BY, MANAGED_BY_LABEL, NETWORK_LABEL } from "../labels.ts";

const SYNC_OPTIONS = "argocd.argoproj.io/sync-options";
const KEEP_OPTIONS = ["Prune=false", "Delete=false"];

/** The annotations with which Argo CD and Flux keep an object that they would otherwise delete. */
export const PRUNE_PROTECTION: Readonly<Record<string, string>> = {
  // Prune applies to a sync, and Delete to the deletion of the Application.
  [SYNC_OPTIONS]: KEEP_OPTIONS.join(),
  // Without it the Application stays OutOfSync.
  "argocd.argoproj.io/compare-options": "IgnoreExtraneous",
  "kustomize.toolkit.fluxcd.io/prune": "disabled",
};

type Labels = NonNullable<ManifestMeta["labels"]>;

export function withoutInstance(labels: Labels): Labels {
  const { [INSTANCE_LABEL]: _, ...others } = labels;
  return others;
}

export function pruneProtected(manifest: Manifest): Manifest {
  const { labels = {}, annotations } = manifest.metadata;
  const metadata = {
    ...manifest.metadata,
    labels: withoutInstance(labels),
    annotations: { ...annotations, ...PRUNE_PROTECTION },
  };
  return { ...manifest, metadata };
}

/** The user's own options, followed by those of ours that the user has not set. */
function withKeepOptions(written: string): string {
  const nameOf = (option: string) => option.split("=", 1).join().trim();
  const names = written.split(",").map(nameOf);
  const lacking = KEEP_OPTIONS.filter((option) => !names.includes(nameOf(option)));
  return [written, ...lacking].filter((part) => part !== "").join();
}

/**
 * The protection that an existing object lacks, as the metadata of a merge patch; undefined if it lacks none. Existing
 * annotation values and options are kept, and so is an instance label that is not the operator's.
 */
export function missingProtection({
  labels = {},
  annotations = {},
}: Pick<ManifestMeta, "labels" | "annotations">): JsonObject | undefined {
  const wanted = {
    ...PRUNE_PROTECTION,
    ...annotations,
    [SYNC_OPTIONS]: withKeepOptions(annotations[SYNC_OPTIONS] ?? ""),
  };
  const missing = Object.entries(wanted).filter(([name, value]) => annotations[name] !== value);
  const hasOurLabel =
    labels[MANAGED_BY_LABEL] === MANAGED_BY &&
    INSTANCE_LABEL in labels &&
    labels[INSTANCE_LABEL] === labels[NETWORK_LABEL];
  if (missing.length === 0 && !hasOurLabel) return undefined;
  return {
    annotations: Object.fromEntries(missing),
    ...(hasOurLabel ? { labels: { [INSTANCE_LABEL]: null } } : {}),
  };
}

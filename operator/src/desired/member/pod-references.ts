/** The Secrets, ConfigMaps and claims that the added parts of a pod refer to. */
import { containersIn, type PartPath, type PodParts } from "../../api/pod-parts.ts";

export interface Reference {
  readonly at: PartPath;
  readonly kind: "Secret" | "ConfigMap" | "PersistentVolumeClaim";
  readonly name: string;
  /** The pod starts without it. */
  readonly isOptional: boolean;
  /** The keys that it must have. */
  readonly keys: readonly string[];
}

interface Source {
  readonly name: string;
  readonly optional?: boolean | undefined;
  readonly key?: string;
  readonly items?: readonly { readonly key: string }[] | undefined;
}

function to(kind: Reference["kind"], at: PartPath, source: Source | undefined): Reference[] {
  if (source === undefined) return [];
  const { name, optional = false, key, items = [] } = source;
  const keys = key === undefined ? items.map((item) => item.key) : [key];
  return [{ at, kind, name, isOptional: optional, keys }];
}

export const referencesIn = (parts: PodParts): readonly Reference[] => [
  ...ofEnvironment([], parts),
  ...containersIn(parts).flatMap(([at, container]) => ofEnvironment(at, container)),
  ...(parts.volumes ?? []).flatMap((volume, i) => ofVolume(["volumes", i], volume)),
];

const ofEnvironment = (
  at: PartPath,
  { env = [], envFrom = [] }: Pick<PodParts, "env" | "envFrom">,
): readonly Reference[] => [
  ...env.flatMap(({ valueFrom }, i) => [
    ...to("Secret", [...at, "env", i], valueFrom?.secretKeyRef),
    ...to("ConfigMap", [...at, "env", i], valueFrom?.configMapKeyRef),
  ]),
  ...envFrom.flatMap(({ secretRef, configMapRef }, i) => [
    ...to("Secret", [...at, "envFrom", i], secretRef),
    ...to("ConfigMap", [...at, "envFrom", i], configMapRef),
  ]),
];

function ofVolume(at: PartPath, volume: NonNullable<PodParts["volumes"]>[number]): Reference[] {
  const { secret, configMap, projected, persistentVolumeClaim: claim, csi } = volume;
  return [
    ...to("Secret", at, secret && { ...secret, name: secret.secretName }),
    ...to("Secret", at, csi?.nodePublishSecretRef),
    ...to("ConfigMap", at, configMap),
    ...to("PersistentVolumeClaim", at, claim && { name: claim.claimName }),
    ...(projected?.sources ?? []).flatMap((source) => [
      ...to("Secret", at, source.secret),
      ...to("ConfigMap", at, source.configMap),
    ]),
  ];
}

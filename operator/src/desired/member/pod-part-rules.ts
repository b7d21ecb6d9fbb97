/**
 * What the added parts of a pod may not do: configure the node around `template.settings`, change its program, or reach
 * a key or the data of any member in the namespace. These rules prevent accidents. They do not confine someone who may
 * edit a network, who also chooses its image (docs/guides/production/hardening.md#threat-model).
 */

import { CONFIG_LEAVES } from "@timecoin/runtime/daemon/config-leaves";
import { LEVEL_PORT } from "@timecoin/runtime/pure/level-port-number";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { containersIn, type PartPath, type PodParts } from "../../api/pod-parts.ts";
import { SETTING_OWNERS } from "../../api/setting-owners.ts";
import { adminPortOf, portsOf } from "../ports.ts";
import { CONFIG_FOLDER, DATA_FOLDER } from "./paths.ts";
import { referencesIn } from "./pod-references.ts";

export type Breach = readonly [at: PartPath, why: string];

export const NODE_CONTAINER = "timed";
/** The node's own: configuration and keys, and the claim. */
const OWN_VOLUMES: ReadonlySet<string> = new Set(["etc", "data"]);

export const breachesOf = (parts: PodParts, spec: NetworkSpec): readonly Breach[] => [
  ...ofVariables(parts),
  ...ofPrefixes(parts),
  ...ofReferences(parts, spec),
  ...ofSigners(parts, spec),
  ...ofVolumes(parts),
  ...ofMountPaths(parts),
  ...ofContainers(parts, spec),
];

const LOADS_CODE = "changes which code the node runs";

/** A name that ends in _ stands for all that begin with it. The first match applies. */
const RESERVED_VARIABLES: readonly (readonly [name: string, why: string])[] = [
  ["TIMECOIN_", "configures the node; use template.settings"],
  ["TIMED_", "is set by the operator"],
  ["NODE_OPTIONS", "is set by the operator; the heap follows template.resources.limits.memory"],
  ["NODE_", "configures Node.js, and can load code into the node"],
  ...["LD_", "OPENSSL_", "GCONV_PATH", "PATH", "HOME"].map((name) => [name, LOADS_CODE] as const),
  ["BUILD_VERSION", "is set by the image"],
];

/** Only extends whom TLS clients trust, and links between nodes use no authority. */
const EXEMPT_VARIABLE = "NODE_EXTRA_CA_CERTS";

function whyReserved(variable: string): string | undefined {
  if (variable === EXEMPT_VARIABLE) return undefined;
  const key = CONFIG_LEAVES.find((leaf) => leaf.variable === variable)?.path;
  if (key !== undefined)
    return `sets ${key}, which ${SETTING_OWNERS[key] ?? "belongs in template.settings"}`;
  return RESERVED_VARIABLES.find(([name]) =>
    name.endsWith("_") ? variable.startsWith(name) : variable === name,
  )?.[1];
}

const ofVariables = ({ env = [] }: PodParts): readonly Breach[] =>
  env.flatMap(({ name }, i) => {
    const why = whyReserved(name);
    return why === undefined ? [] : [[["env", i], `${name} ${why}`] as const];
  });

/** The keys of a ConfigMap or Secret can change at any time, so no key may complete the prefix to a reserved name. */
const ofPrefixes = ({ envFrom = [] }: PodParts): readonly Breach[] =>
  envFrom.flatMap(({ prefix = "" }, i) => {
    const [name] =
      RESERVED_VARIABLES.find(([each]) => each.startsWith(prefix) || prefix.startsWith(each)) ?? [];
    if (name === undefined) return [];
    const reserved = name.endsWith("_") ? `${name}*` : name;
    const why = `could set ${reserved}. Give it a prefix such as APP_, or name single variables in template.env`;
    return [[["envFrom", i], why] as const];
  });

/** The names of names.ts, for any network. */
const KEY_SECRET = /-(\d+-keys(-\d+)?|treasury|faucet-key|chaos)$/;
const MEMBER_CLAIM = /-\d+-(data|transfer)$/;

export const holdsKeys = (name: string): string =>
  `Secret ${name} holds keys of a network, which only the operator may mount`;

function ofReferences(parts: PodParts, { validators }: NetworkSpec): readonly Breach[] {
  const treasury = validators.membership.treasurySecretRef?.name;
  return referencesIn(parts).flatMap(({ at, kind, name }): readonly Breach[] => {
    if (kind === "Secret" && name === treasury) return [[at, holdsKeys(name)]];
    if (kind === "Secret" && KEY_SECRET.test(name))
      return [[at, `Secret ${name} is named like the keys of a network; use another name`]];
    if (kind === "PersistentVolumeClaim" && MEMBER_CLAIM.test(name))
      return [[at, `claim ${name} is named like the data of a member; use another claim`]];
    return [];
  });
}

/** A node that can log in to Vault can have anything signed. */
function ofSigners(parts: PodParts, { validators: { signer } }: NetworkSpec): readonly Breach[] {
  if (signer === undefined) return [];
  const isOfSigners = (name = "") => /-signer(-admin)?$/.test(name);
  const token = signer.vault?.tokenSecretRef?.name;
  const ofObjects = referencesIn(parts)
    .filter(
      ({ kind, name }) =>
        (kind === "Secret" && name === token) || (kind !== "ConfigMap" && isOfSigners(name)),
    )
    .map(({ at, kind, name }): Breach => [at, `${kind} ${name} is reserved for signers`]);
  const ofAccount: Breach = [
    ["serviceAccountName"],
    "is named like that of signers; use another one",
  ];
  return isOfSigners(parts.serviceAccountName) ? [ofAccount, ...ofObjects] : ofObjects;
}

function ofVolumes(parts: PodParts): readonly Breach[] {
  const { volumes = [] } = parts;
  const users = [[[], parts] as const, ...containersIn(parts)];
  const ofMounts = users.flatMap(([at, { volumeMounts = [] }]) =>
    volumeMounts.flatMap(({ name }, i): readonly Breach[] => {
      const path = [...at, "volumeMounts", i];
      if (OWN_VOLUMES.has(name))
        return [[path, `volume ${name} has the node's keys or data, and cannot be mounted`]];
      const isKnown = volumes.some((volume) => volume.name === name);
      return isKnown ? [] : [[path, `template.volumes has no volume ${name}`]];
    }),
  );
  const ofNames = volumes.flatMap(({ name }, i): readonly Breach[] =>
    OWN_VOLUMES.has(name) ? [[["volumes", i], `${name} is a volume of the node; rename it`]] : [],
  );
  return [...ofNames, ...ofMounts];
}

/** The node's files, and every folder from which its process loads code. */
const RESERVED_PATHS = [
  CONFIG_FOLDER,
  DATA_FOLDER,
  ...["app", "node_modules", "home", "usr", "bin", "sbin", "lib", "lib64"].map((top) => `/${top}`),
  ...["proc", "sys", "dev", "etc/ld.so.preload", "etc/ld.so.cache"].map((path) => `/${path}`),
];

const contains = (outer: string, inner: string): boolean =>
  `${inner}/`.startsWith(outer.endsWith("/") ? outer : `${outer}/`);

const ofMountPaths = ({ volumeMounts = [] }: PodParts): readonly Breach[] =>
  volumeMounts.flatMap(({ mountPath }, i) => {
    const own = RESERVED_PATHS.find(
      (path) => contains(path, mountPath) || contains(mountPath, path),
    );
    if (own === undefined) return [];
    const why = `${mountPath} overlaps ${own}, which the node needs. Mount it elsewhere, such as below /mnt`;
    return [[["volumeMounts", i], why] as const];
  });

/** Services and probes find the node's ports by name, and whoever listens first gets a number. */
function ofContainers(parts: PodParts, { chain: { profile } }: NetworkSpec): readonly Breach[] {
  const named = portsOf(profile);
  const numbers = new Set([...Object.values(named), adminPortOf(profile), LEVEL_PORT]);
  const containers = containersIn(parts);
  return containers.flatMap(([at, { name, ports = [] }], index): readonly Breach[] => {
    const earlier = containers.slice(0, index).map(([, each]) => each.name);
    if ([NODE_CONTAINER, ...earlier].includes(name))
      return [[at, `the pod already has a container ${name}; rename this one`]];
    return ports.flatMap(({ name: portName = "", containerPort }, i) => {
      const taken = Object.hasOwn(named, portName) ? portName : containerPort;
      if (taken === containerPort && !numbers.has(containerPort)) return [];
      return [[[...at, "ports", i], `${taken} is a port of the node; choose another`] as const];
    });
  });
}

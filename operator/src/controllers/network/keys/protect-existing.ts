/**
 * Gives prune protection to objects that were made without it: by an older operator, by a restore, or by hand. It needs
 * no network object, so it also reaches what a deleted network has left. Only metadata is patched, so no pod restarts.
 * A validator's key also gets the hash of its chain, so that no new chain begins beside a restored one unasked.
 * Nothing is patched more than once an hour, and a refusal holds up nothing else.
 */

import { parseNetwork } from "../../../api/network.ts";
import { VALIDATOR_GROUP } from "../../../api/network-spec.ts";
import { missingProtection } from "../../../desired/keys/prune-protection.ts";
import {
  GENESIS_HASH_ANNOTATION,
  MEMBER_LABEL,
  ROLE_LABEL,
  ROSTER_ANNOTATION,
  SIGNS_FOR_ANNOTATION,
} from "../../../desired/labels.ts";
import { parseRoster } from "../../../desired/membership/roster.ts";
import { chaosSecretName, genesisName, keysName, treasuryName } from "../../../desired/names.ts";
import { eachLimited } from "../../../kube/each-limited.ts";
import { isNotFound } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import { describeRefusal, isRefusal } from "../../../kube/refusal.ts";
import type { JsonObject, KubeObject } from "../../../kube/types.ts";
import { backupsOf } from "../../../observe/by-name.ts";
import { listIn, objectIn, textIn } from "../../../observe/object-facts.ts";
import { childOf, childrenOf } from "../../../observe/stores.ts";
import { isGranted } from "../../../plan/validation/grants.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";

const HOUR_MS = 3_600_000;
const PARALLEL = 8;

interface Subject {
  readonly name: string;
  readonly namespace: string;
  /** Undefined if the network was deleted. */
  readonly object: NetworkObject | undefined;
  readonly genesis: KubeObject | undefined;
  readonly claims: readonly KubeObject[];
}

export async function protectExisting(options: ReconcileOptions, key: string): Promise<void> {
  const { reflectors, backoff, events } = options;
  const [namespace = "", name = ""] = key.split("/");
  const place = { namespace, name };
  const object = reflectors.TimeCoinNetwork.store.get(key);
  const genesis = childOf(reflectors.ConfigMap, place, genesisName(name));
  const claims = [...childrenOf(reflectors, "PersistentVolumeClaim", place).values()];
  const action = { what: `protect the keys and data of network ${key} from pruning`, intent: "" };
  try {
    await backoff.run(action, () => protectAll(options, { ...place, object, genesis, claims }));
  } catch (error) {
    if (!isRefusal(error)) throw error;
    if (object === undefined) return;
    const note = `a GitOps tool may prune its keys or data: ${describeRefusal(error)}`;
    const event = { type: "Warning", reason: "NotProtected", action: "Protect", note } as const;
    events.record({ regarding: object, ...event });
  }
}

async function protectAll(options: ReconcileOptions, subject: Subject): Promise<void> {
  const { http, pace } = options;
  const { name, namespace, genesis, claims } = subject;
  // One object that a policy guards must not leave the others unprotected.
  const refusals: unknown[] = [];
  const protect = (object: KubeObject) =>
    protectOne(options, subject, object).catch((error: unknown) => {
      if (!isRefusal(error)) throw error;
      refusals.push(error);
    });
  const cached = genesis === undefined ? claims : [...claims, genesis];
  // Secrets and backups are not watched, so they are searched for, but only once the network has started.
  const search = `protection of ${namespace}/${name}/${genesis?.metadata.uid}`;
  const hasBegun =
    genesis !== undefined || claims.some(({ metadata }) => missingProtection(metadata));
  await eachLimited(cached, PARALLEL, protect);
  const isSearchDue = hasBegun && pace.isDue(search, HOUR_MS);
  if (isSearchDue) {
    await forEachSecret(options, subject, protect);
    await eachLimited(await backupsOf(http, subject), PARALLEL, (claim) =>
      protect({ ...claim, kind: KINDS.PersistentVolumeClaim.kind }),
    );
  }
  if (refusals.length > 0) throw refusals[0];
  if (isSearchDue) pace.note(search);
}

async function protectOne(
  { http, pace, actionLog }: ReconcileOptions,
  network: Subject,
  { kind, metadata }: KubeObject,
): Promise<void> {
  const { name = "", uid, deletionTimestamp } = metadata;
  const protection = missingProtection(metadata);
  const mark = kind === "Secret" ? missingMark(metadata, network) : undefined;
  const turn = `protection of ${uid}/${mark}`;
  if (deletionTimestamp !== undefined || (protection ?? mark) === undefined) return;
  if (!pace.isDue(turn, HOUR_MS)) return;
  const annotations = { ...objectIn(protection, "annotations"), [SIGNS_FOR_ANNOTATION]: mark };
  const missing: JsonObject = { ...protection, ...(mark === undefined ? {} : { annotations }) };
  const { namespace } = network;
  const ref = { kind: KINDS[kind as keyof typeof KINDS], namespace, name };
  try {
    await http.mergePatch(ref, { metadata: missing });
  } catch (error) {
    if (isNotFound(error)) return;
    throw error;
  }
  pace.note(turn);
  if (protection === undefined) return;
  actionLog.did("protected an object from pruning", {
    network: `${namespace}/${network.name}`,
    object: `${kind} ${name}`,
    reason: "it had the instance label, or lacked an annotation",
  });
}

/** The genesis hash that a validator's key lacks. */
function missingMark(
  { labels, annotations }: KubeObject["metadata"],
  { genesis }: Subject,
): string | undefined {
  const hash = genesis?.metadata.annotations?.[GENESIS_HASH_ANNOTATION];
  const isMissing =
    labels?.[ROLE_LABEL] === "Validator" && annotations?.[SIGNS_FOR_ANNOTATION] !== hash;
  return isMissing ? hash : undefined;
}

/**
 * The operator may not list Secrets, so it enumerates their names: the members of each group, and the keys of each
 * member. That also finds the keys of former members, and retired keys.
 */
async function forEachSecret(
  { http }: ReconcileOptions,
  subject: Subject,
  visit: (secret: KubeObject) => Promise<void>,
): Promise<void> {
  const { name: network, namespace, object, genesis } = subject;
  const visitIfThere = async (name: string): Promise<boolean> => {
    const secret = await readIfThere(http, { kind: KINDS.Secret, namespace, name });
    if (secret !== undefined) await visit(secret);
    return secret !== undefined;
  };
  const roster = parseRoster(genesis?.metadata.annotations?.[ROSTER_ANNOTATION]);
  const visitKeys = async (name: string): Promise<boolean> => {
    const inUse = roster?.validators.find((each) => each.name === name)?.keyNumber ?? 1;
    const hasFirst = await visitIfThere(keysName(network, { name }));
    if (!name.startsWith(`${VALIDATOR_GROUP}-`)) return hasFirst;
    for (let keyNumber = 2; keyNumber <= MAX_NUMBER; keyNumber++)
      if (!(await visitIfThere(keysName(network, { name, keyNumber }))) && keyNumber > inUse) break;
    return hasFirst;
  };
  for (const name of [treasuryName(network), chaosSecretName(network)]) await visitIfThere(name);
  const named = await namedTreasuryOf(http, object);
  if (named !== undefined) await visit(named);
  for (const [group, known] of groupSizesOf(subject, roster?.nextNumber ?? 0)) {
    const names = Array.from({ length: known }, (_, index) => `${group}-${index}`);
    await eachLimited(names, PARALLEL, async (name) => {
      await visitKeys(name);
    });
    for (let index = known; index < MAX_NUMBER; index++)
      if (!(await visitKeys(`${group}-${index}`))) break;
  }
}

/** The Secret of `treasurySecretRef`, if the network may use it. */
async function namedTreasuryOf(
  http: ReconcileOptions["http"],
  object: Subject["object"],
): Promise<KubeObject | undefined> {
  const parsed = parseNetwork(object);
  if (!parsed.ok) return undefined;
  const { namespace, spec } = parsed.network;
  const { name } = spec.validators.membership.treasurySecretRef ?? {};
  if (name === undefined) return undefined;
  const secret = await readIfThere(http, { kind: KINDS.Secret, namespace, name });
  return secret && isGranted(parsed.network, secret) ? secret : undefined;
}

/** Bounds the enumeration, whatever number someone has written into a label or the roster. */
const MAX_NUMBER = 1_000;

/** By the prefix of the members' names: how many numbers are known to have been used. */
function groupSizesOf({ object, claims }: Subject, validators: number): Map<string, number> {
  const sizes = new Map<string, number>();
  const note = (group: string, size: number) =>
    sizes.set(group, Math.min(MAX_NUMBER, Math.max(size, sizes.get(group) ?? 0)));
  note(VALIDATOR_GROUP, validators);
  for (const group of listIn(object?.spec, "fullNodes")) note(textIn(group, "name"), 0);
  for (const { metadata } of claims) {
    const [, group, index] =
      /^([a-z0-9]+)-(\d+)$/.exec(metadata.labels?.[MEMBER_LABEL] ?? "") ?? [];
    if (group !== undefined) note(group, Number(index) + 1);
  }
  return sizes;
}

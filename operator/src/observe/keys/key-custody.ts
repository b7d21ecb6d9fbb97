/**
 * Reads the key Secrets, by name and never by list. Only public keys are cached, briefly and by the network's UID, so a
 * deleted or replaced key is noticed at the next read. Seeds stay in memory only during one call.
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import { formatSeed, loadSeed } from "@timecoin/protocol/crypto/key-file";
import {
  generateKeyPair,
  type KeyPair,
  keyHashOf,
  nodeIdOf,
} from "@timecoin/protocol/crypto/pure-keys";
import {
  STORED_FORMATS,
  typeInJson,
  whyOtherVersion,
} from "@timecoin/protocol/types/stored-formats";
import { decodeText, encodingOf } from "@timecoin/protocol/types/user-text";
import type { Identity } from "../../desired/context.ts";
import {
  type KeyFiles,
  NODE_KEY_FILE,
  VALIDATOR_KEY_FILE,
  VAULT_KEY_FILE,
} from "../../desired/keys/keys-secret.ts";
import { MANAGED_BY, SAVED_ANNOTATION, SIGNS_FOR_ANNOTATION } from "../../desired/labels.ts";
import { keysName, type Member } from "../../desired/names.ts";
import { parseVaultKey, type VaultKey } from "../../desired/signers/vault-key.ts";
import type { Clock } from "../../kube/clock.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { IdentityFacts } from "../../plan/facts.ts";
import { lruCache } from "../lru.ts";
import { isLeftover, listIn, objectIn } from "../object-facts.ts";
import { YOUNG_KEY_MS } from "./key-age.ts";

export interface KeyCustodyOptions {
  readonly http: Pick<KubeHttp, "get">;
  readonly clock: Clock;
}

interface MemberSeeds {
  readonly validatorSeed: Uint8Array | undefined;
  readonly nodeSeed: Uint8Array;
}

/** The keys in a member's Secret. Disposal overwrites the seeds. */
interface StoredKeys extends Disposable {
  readonly node: KeyPair;
  /** Undefined on a full node. */
  readonly validator: KeyPair | VaultKey | undefined;
}

export type NetworkRef = {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
};
type Loaded =
  | {
      readonly ok: true;
      readonly keys: StoredKeys;
      readonly identity: Identity;
      readonly deleting: boolean;
    }
  | { readonly ok: false; readonly reason: string };

const MAX_REMEMBERED = 10_000;

export class KeyCustody {
  readonly #options: KeyCustodyOptions;
  readonly #remembered = lruCache<{
    readonly facts: IdentityFacts;
    readonly readMs: number;
    readonly version: string;
  }>(MAX_REMEMBERED);

  constructor(options: KeyCustodyOptions) {
    this.#options = options;
  }

  /** The member's identity by its Secret; at most `maxAgeMs` old. */
  async identityOf(
    network: NetworkRef,
    member: Member,
    maxAgeMs = YOUNG_KEY_MS,
  ): Promise<IdentityFacts> {
    const key = `${network.uid}/${keysName(network.name, member)}`;
    const known = this.#remembered.get(key);
    const nowMs = this.#options.clock.monotonicMs();
    if (known !== undefined && nowMs - known.readMs < maxAgeMs) {
      return known.facts;
    }
    const secret = await this.#read(network, member);
    // Otherwise a later call with a larger `maxAgeMs` would still see a lost key.
    this.#remembered.delete(key);
    if (secret === undefined) return { state: "Missing" };
    // Deriving the public keys is the costly part, and a Secret that has not changed has the same ones.
    const version = `${secret.metadata.uid}/${secret.metadata.resourceVersion}`;
    if (known?.version === version) {
      this.#remembered.set(key, { ...known, readMs: nowMs });
      return known.facts;
    }
    const loaded = loadedFrom(secret, { network, member });
    if (!loaded.ok) return { state: "Damaged", reason: loaded.reason };
    loaded.keys[Symbol.dispose]();
    const { identity, deleting } = loaded;
    const createdAt = secret.metadata.creationTimestamp;
    const signsFor = secret.metadata.annotations?.[SIGNS_FOR_ANNOTATION];
    const facts = {
      state: "Present",
      identity,
      createdAt,
      ...(signsFor === undefined ? {} : { signsFor }),
      ...(SAVED_ANNOTATION in (secret.metadata.annotations ?? {}) ? { isSaved: true } : {}),
      ...(isWrittenByOperator(secret) ? { isGenerated: true } : {}),
      ...(deleting ? { deleting } : {}),
    } as const;
    this.#remembered.set(key, { facts, readMs: nowMs, version });
    return facts;
  }

  /** The member's keys, read now. Undefined if missing or damaged. To sign with them, see signing-keys.ts. */
  async open(network: NetworkRef, member: Member): Promise<StoredKeys | undefined> {
    const secret = await this.#read(network, member);
    const loaded = secret && loadedFrom(secret, { network, member });
    return loaded?.ok === true ? loaded.keys : undefined;
  }

  async #read(network: NetworkRef, member: Member) {
    const name = keysName(network.name, member);
    const ref = { kind: KINDS.Secret, namespace: network.namespace, name };
    return await readIfThere(this.#options.http, ref);
  }
}

const isWrittenByOperator = ({ metadata }: KubeObject): boolean =>
  listIn(metadata, "managedFields").some(
    (entry) => entry["manager"] === MANAGED_BY && "f:data" in objectIn(entry, "fieldsV1"),
  );

export function filesOf({ validatorSeed, nodeSeed }: MemberSeeds): KeyFiles {
  return {
    ...(validatorSeed === undefined ? {} : { validator: formatSeed(validatorSeed) }),
    node: formatSeed(nodeSeed),
  };
}

export const identityOfSeeds = ({ validatorSeed, nodeSeed }: MemberSeeds): Identity =>
  identityOfKeys(
    generateKeyPair(nodeSeed).publicKey,
    validatorSeed && generateKeyPair(validatorSeed).publicKey,
  );

export const identityOfKeys = (nodeKey: Uint8Array, validatorKey?: Uint8Array): Identity => ({
  publicKey: validatorKey && toHex(validatorKey),
  keyHash: toHex(keyHashOf(validatorKey ?? nodeKey)),
  nodeID: nodeIdOf(nodeKey),
  nodeKey: toHex(nodeKey),
});

export function loadedFrom(
  secret: KubeObject,
  { network, member }: { readonly network: NetworkRef; readonly member: Member },
): Loaded {
  const deleting = secret.metadata.deletionTimestamp !== undefined || isLeftover(secret, network);
  const node = fileIn(secret, NODE_KEY_FILE);
  if (!node.ok) return node;
  const validator = member.role === "FullNode" ? undefined : validatorKeyIn(secret, node.publicKey);
  if (validator?.ok === false) return validator;
  const wipe = () => {
    for (const key of [node, validator]) if (key !== undefined && "seed" in key) key.seed.fill(0);
  };
  const identity = {
    ...identityOfKeys(node.publicKey, validator?.publicKey),
    ...(validator && "name" in validator && { vaultKey: validator.name }),
  };
  return { ok: true, keys: { node, validator, [Symbol.dispose]: wipe }, identity, deleting };
}

function validatorKeyIn(
  secret: KubeObject,
  nodeKey: Uint8Array,
): LoadedFile | (VaultKey & { readonly ok: true }) {
  const encoded = secret.data?.[VAULT_KEY_FILE];
  if (encoded === undefined) return fileIn(secret, VALIDATOR_KEY_FILE);
  const text = decodeText(Buffer.from(encoded, "base64"));
  const otherVersion = whyOtherVersion(STORED_FORMATS.vaultKey, typeInJson(text));
  if (otherVersion !== undefined)
    return { ok: false, reason: `${VAULT_KEY_FILE}: ${otherVersion}` };
  const key = parseVaultKey(text, nodeKey);
  const reason = `has a ${VAULT_KEY_FILE} that is damaged, or belongs to another node key`;
  return key === undefined ? { ok: false, reason } : { ok: true, ...key };
}

type LoadedFile =
  | { readonly ok: true; readonly seed: Uint8Array; readonly publicKey: Uint8Array }
  | { readonly ok: false; readonly reason: string };

/** The key file of this name in a Secret. */
export function fileIn(secret: KubeObject, file: string): LoadedFile {
  const encoded = secret.data?.[file];
  if (encoded === undefined) return { ok: false, reason: `has no ${file}` };
  const bytes = Buffer.from(encoded, "base64");
  // Members mount the file as it is, and an older image reads no UTF-16.
  if (encodingOf(bytes) !== "utf-8")
    return { ok: false, reason: `${file}: is UTF-16; save it as UTF-8` };
  const parsed = loadSeed(decodeText(bytes), file);
  return parsed.ok ? { ok: true, ...parsed.value } : { ok: false, reason: parsed.reason };
}

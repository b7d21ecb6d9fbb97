/** Creates a member's key Secret. It is created once and never updated: if it exists, it is the member's identity. */

import { fromHex } from "@timecoin/protocol/codec/hex";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import type { Manifest } from "../../api/manifest.ts";
import type { BuildContext } from "../../desired/context.ts";
import { keysSecret, NODE_KEY_FILE } from "../../desired/keys/keys-secret.ts";
import { type Member, signerName } from "../../desired/names.ts";
import { formatVaultKey, vaultKeyClaim } from "../../desired/signers/vault-key.ts";
import { isAlreadyExists } from "../../kube/errors.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import {
  fileIn,
  filesOf,
  identityOfKeys,
  identityOfSeeds,
} from "../../observe/keys/key-custody.ts";
import { unlessSignerFails } from "../../observe/signers/signer-admin.ts";
import type { MemberFacts } from "../../plan/facts.ts";
import type { ReconcileOptions } from "./options.ts";

/** Returns whether it created the Secret. A rotation passes the `nodeSeed` to keep, which is wiped afterwards. */
export async function createMemberKeys(
  { http, randomBytes }: Pick<ReconcileOptions, "http" | "randomBytes">,
  context: BuildContext,
  member: Member,
  nodeSeed?: Uint8Array,
): Promise<boolean> {
  const seeds = {
    validatorSeed: member.role === "Validator" ? randomBytes(32) : undefined,
    nodeSeed: nodeSeed ?? randomBytes(32),
  };
  const secret = keysSecret(context, member, {
    files: filesOf(seeds),
    identity: identityOfSeeds(seeds),
  });
  seeds.validatorSeed?.fill(0);
  seeds.nodeSeed.fill(0);
  return await createSecret(http, secret);
}

/** False if it exists. */
export async function createSecret(
  http: Pick<KubeHttp, "create">,
  secret: Manifest,
): Promise<boolean> {
  try {
    await http.create(KINDS.Secret, secret);
    return true;
  } catch (error) {
    if (isAlreadyExists(error)) return false;
    throw error;
  }
}

/**
 * Has the signer create the key in Vault, and records it. The key's number is its version there, so an interrupted
 * attempt finds the same key. Returns whether it created the Secret.
 */
export async function createKeysInVault(
  { http, signers }: ReconcileOptions,
  context: BuildContext,
  { member, signer }: Pick<MemberFacts, "member" | "signer">,
  node: KeyPair,
): Promise<boolean> {
  const pod = signer?.pod;
  // An outdated pod may use another Vault.
  if (pod?.vaultKey === undefined || pod.templateHash !== signer?.wanted?.templateHash)
    return false;
  const target = { network: context.network, member: member.name, pod };
  const created = await signers.request(target, {
    method: "createKey",
    version: member.keyNumber ?? 1,
  });
  if (!created.ok) return false;
  const publicKey = fromHex(created.value.publicKey);
  const proof = await unlessSignerFails(
    signers.keyIn(target, publicKey).sign(vaultKeyClaim(publicKey, node.publicKey)),
  );
  if (proof === undefined) return false;
  const files = {
    vault: formatVaultKey({ name: pod.vaultKey, publicKey }, proof),
    node: formatSeed(node.seed),
  };
  const identity = identityOfKeys(node.publicKey, publicKey);
  return await createSecret(http, keysSecret(context, member, { files, identity }));
}

/** A signer must know its node before it can create a key, so a new validator's node key waits in the signer's Secret. */
export async function createFirstKeysInVault(
  options: ReconcileOptions,
  context: BuildContext,
  subject: Pick<MemberFacts, "member" | "signer">,
): Promise<boolean> {
  if (subject.signer?.pod?.address === undefined) return false;
  const { name: network, namespace } = context.network;
  const name = signerName(network, subject.member.name);
  const secret = await readIfThere(options.http, { kind: KINDS.Secret, namespace, name });
  const node = secret && fileIn(secret, NODE_KEY_FILE);
  if (node?.ok !== true) return false;
  try {
    return await createKeysInVault(options, context, subject, node);
  } finally {
    node.seed.fill(0);
  }
}

/**
 * `keys`: shows the public keys from the members' status. A Secret is read only for an export, and is never printed.
 */
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { NODE_KEY_FILE, VALIDATOR_KEY_FILE } from "../../desired/keys/keys-secret.ts";
import { keysName } from "../../desired/names.ts";
import type { KubeObject } from "../../kube/types.ts";
import { PluginError } from "../errors.ts";
import { columns, type Output, writePrivate } from "../output.ts";
import { memberNamed, type View } from "../view.ts";

/** A key's number is its version in Vault. */
const keyNumberIn = (secret = ""): number => Number(/-keys-(\d+)$/.exec(secret)?.[1] ?? 1);

export function showKeys(view: View, member: string | undefined): Output {
  const members = member === undefined ? view.members : [memberNamed(view, member)];
  const value = members.map(({ name, publicKey, nodeID, signer, vaultKey, keySecret }) => ({
    name,
    fingerprint: publicKey && toHex(keyHashOf(fromHex(publicKey))),
    publicKey,
    nodeID,
    secret: keySecret,
    signer,
    vaultKey,
    vaultKeyVersion: vaultKey === undefined ? undefined : keyNumberIn(keySecret),
  }));
  const rows = value.map(({ name, fingerprint, nodeID, secret, vaultKey, vaultKeyVersion }) => [
    name,
    fingerprint,
    nodeID,
    fingerprint &&
      (vaultKey === undefined
        ? `Secret ${secret ?? keysName(view.network.name, { name })}`
        : `Vault: ${vaultKey}, version ${vaultKeyVersion}`),
  ]);
  const table = [["MEMBER", "VALIDATOR KEY", "NODE ID", "KEPT IN"], ...rows];
  const lines = columns(table);
  if (members.some(({ conditions }) => conditions === undefined))
    lines.push("A starting member has no status yet. Its keys are shown once it has one.");
  return { value, lines };
}

export async function exportKey(
  view: View,
  member: string | undefined,
  { file, isNodeKey }: { readonly file: string; readonly isNodeKey: boolean },
): Promise<Output> {
  if (member === undefined) throw new PluginError("PLUGIN_USAGE", "--export needs a member");
  const subject = memberNamed(view, member);
  if (subject.vaultKey !== undefined && !isNodeKey)
    throw new PluginError(
      "PLUGIN_USAGE",
      `the validator key of ${member} is the transit key ${subject.vaultKey}, and cannot leave Vault. Back up Vault, and Secret ${subject.keySecret}`,
    );
  const name = subject.keySecret ?? keysName(view.network.name, subject);
  const secret = await view.kubectl.run(["get", "secrets", name, "--output=json"]);
  const key = isNodeKey ? NODE_KEY_FILE : VALIDATOR_KEY_FILE;
  const encoded = (JSON.parse(secret) as KubeObject).data?.[key];
  if (encoded === undefined) throw new PluginError("PLUGIN_USAGE", `Secret ${name} has no ${key}`);
  const { value, lines } = writePrivate(file, Buffer.from(encoded, "base64"));
  return { value, lines: [...lines, "It is a private key. Never run a second node with it."] };
}

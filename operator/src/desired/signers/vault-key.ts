/**
 * What a keys Secret records of a validator key in Vault. It has no secret and no address, so it can be restored
 * anywhere. Its proof binds it to the node key beside it: otherwise anyone could reserve another validator's key.
 */

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { possessionMessage, verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import { possessionContext } from "@timecoin/protocol/genesis/possession";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import * as z from "zod";
import type { NetworkSpec } from "../../api/network-spec.ts";

const TYPE = STORED_FORMATS.vaultKey;

const RecordSchema = z.object({
  type: z.literal(TYPE),
  name: z.string().regex(/^\w[\w.-]{0,199}$/),
  publicKey: z.string().regex(/^[0-9a-f]{64}$/),
  proof: z.string().regex(/^[0-9a-f]{128}$/),
});

export interface VaultKey {
  /** Of the transit key. */
  readonly name: string;
  readonly publicKey: Uint8Array;
}

/** Whether the operator's next validator key is created in Vault. */
export const createsKeysInVault = ({ validators }: NetworkSpec): boolean =>
  validators.signer?.vault?.createKeys === true && validators.keys.source === "Generate";

/** What the key signs as its proof. TYPE is not a valid chain id, so the proof counts in no genesis. */
export const vaultKeyClaim = (publicKey: Uint8Array, nodeKey: Uint8Array): Uint8Array =>
  possessionMessage(publicKey, possessionContext(TYPE, "validator", nodeKey));

export const formatVaultKey = ({ name, publicKey }: VaultKey, proof: Uint8Array): string =>
  `${JSON.stringify({ type: TYPE, name, publicKey: toHex(publicKey), proof: toHex(proof) })}\n`;

/** Undefined if the text is damaged, or belongs to another node key. */
export function parseVaultKey(text: string, nodeKey: Uint8Array): VaultKey | undefined {
  let record: z.output<typeof RecordSchema>;
  try {
    record = RecordSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
  const publicKey = fromHex(record.publicKey);
  const isProven = verifyPure(fromHex(record.proof), vaultKeyClaim(publicKey, nodeKey), publicKey);
  return isProven ? { name: record.name, publicKey } : undefined;
}

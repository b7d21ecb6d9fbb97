import { generateX25519Identity, identityToRecipient } from "age-encryption";

/** A new private identity, and its public recipient. */
export async function newAgeIdentity(): Promise<{ identity: string; recipient: string }> {
  const identity = await generateX25519Identity();
  return { identity, recipient: await identityToRecipient(identity) };
}

// Signs a draft with keys in this process, or through callbacks whose keys are elsewhere. A callback's signature is
// verified before it is used.

import { toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { type KeyPair, signWithSeed, verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import type { Witness } from "@timecoin/protocol/types/chain";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { unlessAborted } from "../client/pause.ts";
import { formatDraft } from "../draft/draft-file.ts";
import type { Draft } from "../draft/draft-transfer.ts";
import {
  listSigningAddresses,
  notOwner,
  type PreparedTransfer,
  transferOf,
} from "../draft/send-transfer.ts";

/** What a signer may check before it signs. */
export interface SigningRequest {
  readonly genesisHash: string;
  readonly txid: string;
  /** The transaction with its terms, outputs and references, as a draft file. `time-cli sign-payment --dry-run` verifies one. */
  readonly draft: string;
  /** Aborted when the payment's time is over. A signature that comes later is not used. */
  readonly signal: AbortSignal | undefined;
}

/** A key that is held elsewhere, such as in a hardware module or another process. */
export interface Signer {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  /** The Ed25519 signature of `message`: 64 bytes. */
  sign(
    message: Uint8Array<ArrayBuffer>,
    request: SigningRequest,
  ): Promise<Uint8Array | ArrayBuffer> | Uint8Array | ArrayBuffer;
}

export type PayingKey = KeyPair | Signer;

/** The keys of a payer. The first names its payments. */
export interface Keyring {
  readonly publicKeys: readonly Uint8Array[];
  /** Called only if something must be signed, before it is drafted. */
  unlock(): Promise<readonly PayingKey[]> | readonly PayingKey[];
}

export const keyringOf = (keys: readonly PayingKey[]): Keyring => ({
  publicKeys: keys.map(({ publicKey }) => publicKey),
  unlock: () => keys,
});

async function signatureOf(
  signer: Signer,
  draft: Draft,
  signal: AbortSignal | undefined,
): Promise<Uint8Array> {
  const txid = txidOf(draft.body);
  const message = txSignBytes(draft.genesisHash, txid);
  const ids = { genesisHash: toHex(draft.genesisHash), txid: toHex(txid) };
  const request = { ...ids, draft: formatDraft(draft), signal };
  const who = `the signer of ${addressOf(signer.publicKey, draft.network)}`;
  let signed: unknown;
  try {
    signed = await unlessAborted(signer.sign(Uint8Array.from(message), request), signal);
  } catch (cause) {
    signal?.throwIfAborted();
    throw new CodedError("SIGNER_FAILED", `${who} failed: ${reasonOf(cause)}`, { cause });
  }
  const signature = signed instanceof ArrayBuffer ? new Uint8Array(signed) : signed;
  const isSignature = signature instanceof Uint8Array && signature.length === 64;
  if (isSignature && verifyPure(signature, message, signer.publicKey)) return signature;
  const reason = `${who} did not return the 64 bytes of a valid Ed25519 signature by its key`;
  throw new CodedError("SIGNER_FAILED", reason);
}

/**
 * Asks the payer, and each other key that owns a coin, once.
 * @throws CodedError KEY_NOT_OWNER or SIGNER_FAILED; the signal's reason.
 */
export async function signWithKeys(
  draft: Draft,
  keys: readonly PayingKey[],
  signal?: AbortSignal,
): Promise<PreparedTransfer> {
  const message = txSignBytes(draft.genesisHash, txidOf(draft.body));
  const signatures = new Map<PayingKey, Uint8Array>();
  const witnesses: Witness[] = [];
  const byAddress = new Map(keys.map((key) => [addressOf(key.publicKey, draft.network), key]));
  for (const address of listSigningAddresses(draft)) {
    const key = byAddress.get(address);
    if (key === undefined) throw notOwner(address);
    const signature =
      signatures.get(key) ??
      ("sign" in key ? await signatureOf(key, draft, signal) : signWithSeed(key.seed, message));
    signatures.set(key, signature);
    witnesses.push({ publicKey: key.publicKey, signature });
  }
  return transferOf(draft, witnesses);
}

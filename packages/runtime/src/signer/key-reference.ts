// A key reference: the file that stands in for a validator's key file if a signer holds the key
// (docs/design/signing.md#signers). It has no secret.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { loadSeed } from "@timecoin/protocol/crypto/key-file";
import type { KeyPair, Seed } from "@timecoin/protocol/crypto/pure-keys";
import { fail, faultsOf, ok, type Result } from "@timecoin/protocol/types/errors";
import { plainJson } from "@timecoin/protocol/types/pasted-spaces";
import {
  STORED_FORMATS,
  typeInJson,
  whyOtherVersion,
} from "@timecoin/protocol/types/stored-formats";
import { plainHex } from "@timecoin/protocol/types/user-text";
import * as z from "zod";
import { type PeerAddress, parsePeerAddress } from "../peer-address.ts";

export interface KeyReference {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  readonly signer: PeerAddress;
}

const TYPE = STORED_FORMATS.keyReference;

const ReferenceSchema = z.strictObject({
  type: z.literal(TYPE),
  publicKey: z
    .string()
    .transform(plainHex)
    .pipe(z.string().regex(/^[0-9a-f]{64}$/, "expected 64 hex digits")),
  signer: z.string().trim(),
});

/** @param signer "ID@HOST:PORT". */
export const formatKeyReference = (publicKey: Uint8Array, signer: string): string =>
  `${JSON.stringify({ type: TYPE, publicKey: toHex(publicKey), signer })}\n`;

/** Parses a key file or a key reference. The parameters are those of loadSeed. */
export function loadValidatorKey(
  text: string,
  path: string,
  derive?: (seed: Seed) => Uint8Array,
): Result<KeyPair | KeyReference, "KEY_FILE_DAMAGED"> {
  const damaged = (reason: string) => fail("KEY_FILE_DAMAGED", `${path}: ${reason}`);
  const type = typeInJson(text);
  const otherVersion = whyOtherVersion(TYPE, type);
  if (otherVersion !== undefined) return damaged(otherVersion);
  if (type !== TYPE) return loadSeed(text, path, derive);
  const parsed = ReferenceSchema.safeParse(JSON.parse(plainJson(text)));
  if (!parsed.success) return damaged(faultsOf(parsed.error));
  const signer = parsePeerAddress(parsed.data.signer);
  if (!signer.ok) return damaged(`signer: ${signer.reason}`);
  return ok({ publicKey: fromHex(parsed.data.publicKey), signer: signer.value });
}

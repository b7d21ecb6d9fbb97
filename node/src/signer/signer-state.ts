// The signer's state on disk: its chain, and the last vote or proposal that it has allowed. It holds
// no signature, because Ed25519 gives the same one for the same bytes. One state covers all of the
// validator's keys.

import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { parseSignerLine, SignPositionSchema } from "@timecoin/runtime/signer/signer-protocol";
import * as z from "zod";
import type { Disk } from "../adapters/disk.ts";
import { checksum } from "../adapters/signer/sign-state.ts";
import { readCopies, updateCopies, writeCopies } from "../adapters/signer/two-copies.ts";

const TYPE = STORED_FORMATS.signerState;

const StateSchema = z.object({
  genesisHash: z.string().regex(/^[0-9a-f]{64}$/),
  /** Nothing is signed at or below it. */
  minHeight: z.int().min(0),
  last: SignPositionSchema.extend({
    signBytes: z.string(),
    /** The signature before it at the same height. */
    after: SignPositionSchema.nullable(),
  }).nullable(),
});

export type SignerState = z.output<typeof StateSchema>;

const FileSchema = z.strictObject({ type: z.literal(TYPE), state: StateSchema, crc32: z.string() });

function encode(unordered: SignerState): Uint8Array {
  // The checksum depends on the order of the fields, which the schema fixes.
  const state = StateSchema.parse(unordered);
  const file = { type: TYPE, state, crc32: checksum(JSON.stringify(state)) };
  return new TextEncoder().encode(`${JSON.stringify(file)}\n`);
}

function decode(copy: Uint8Array): Result<SignerState> {
  const file = parseSignerLine(FileSchema, new TextDecoder().decode(copy));
  const isIntact = file.ok && checksum(JSON.stringify(file.value.state)) === file.value.crc32;
  return isIntact
    ? ok(file.value.state)
    : fail("SIGN_STATE_DAMAGED", "it is not a valid state of a signer");
}

/** Undefined if there is none. @throws CodedError SIGN_STATE_DAMAGED, FORMAT_VERSION, SIGN_DISK. */
export const readSignerState = (path: string, disk: Disk): SignerState | undefined =>
  readCopies(path, disk, TYPE, decode);

/** A new file. @throws CodedError SIGN_DISK. */
export const writeSignerState = (path: string, state: SignerState, disk: Disk): void =>
  writeCopies(path, encode(state), disk);

/** @throws CodedError SIGN_DISK. */
export const updateSignerState = (path: string, state: SignerState, disk: Disk): void =>
  updateCopies(path, encode(state), disk);

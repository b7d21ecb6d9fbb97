// The frame of a `blocks` message, from certified blocks that are encoded already. A node serves what its store holds
// without decoding it. The bytes are those that encodeFrame gives for the decoded blocks.

import { ByteListType, ContainerType, ListCompositeType } from "@chainsafe/ssz";
import { MAX_FRAME_BYTES, MAX_SYNC_BLOCKS } from "../types/limits.ts";
import { uint32 } from "./basic-types.ts";
import { concatBytes } from "./bytes.ts";
import { CertificateSchema } from "./schemas.ts";

const BLOCKS_BYTE = 0x22;
const EncodedBlocksSchema = new ContainerType({
  requestId: uint32,
  blocks: new ListCompositeType(new ByteListType(MAX_FRAME_BYTES), MAX_SYNC_BLOCKS),
});

/** Of a certified block that is known to be whole. Its encoding begins with the offsets of its two parts. */
export function blockHashIn(encoded: Uint8Array): Uint8Array {
  const certificateAt = uint32.deserialize(encoded.subarray(4, 8));
  return CertificateSchema.deserialize(encoded.subarray(certificateAt)).blockHash;
}

export const encodeBlocksFrame = (requestId: number, blocks: Uint8Array[]): Uint8Array =>
  concatBytes(Uint8Array.of(BLOCKS_BYTE), EncodedBlocksSchema.serialize({ requestId, blocks }));

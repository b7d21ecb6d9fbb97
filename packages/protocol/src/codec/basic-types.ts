// The SSZ numbers and byte strings that all schemas are made of.

import { ByteVectorType, UintBigintType, UintNumberType } from "@chainsafe/ssz";

export const uint8 = new UintNumberType(1);
export const uint16 = new UintNumberType(2);
export const uint32 = new UintNumberType(4);
/** Decoding fails above 2^53 - 1, where a double would round. */
export const uint64 = new UintNumberType(8);
export const uint64Big = new UintBigintType(8);
export const bytes20 = new ByteVectorType(20);
export const bytes32 = new ByteVectorType(32);
export const bytes64 = new ByteVectorType(64);

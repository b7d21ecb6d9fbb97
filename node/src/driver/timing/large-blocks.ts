// Which blocks are large: those whose transfer and verification can outlast the timeouts of an idle network. Every
// validator receives and verifies each block, often on a shared machine, so the size counts once per validator.

import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import type { Block, ValidatorSet } from "@timecoin/protocol/types/chain";

/** 32 KiB of transactions with 4 validators, 8 KiB with 16, and 2.6 KiB with 50. */
const LARGE_BYTES = 128 * 1024;

export const isLargeSize = (sizeBytes: number, validators: ValidatorSet): boolean =>
  sizeBytes * validators.length >= LARGE_BYTES;

export function isLarge({ transactions }: Block, validators: ValidatorSet): boolean {
  let sizeBytes = 0;
  for (const tx of transactions) {
    sizeBytes += transactionSizeBytes(tx);
    if (isLargeSize(sizeBytes, validators)) return true;
  }
  return false;
}

/** The first peer protocol with `proposing`. */
export const PROPOSING_VERSION = 4;

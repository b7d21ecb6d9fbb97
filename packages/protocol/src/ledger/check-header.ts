// Validates a block's header against the head, before any transaction. The signatures of the last commit are not
// verified here: the code that received the block has verified them (crypto/certificate.ts).

import { equalBytes, isZero } from "../codec/bytes.ts";
import { certificateHashOf, validatorsHashOf } from "../crypto/ids.ts";
import { type Block, PRECOMMIT } from "../types/chain.ts";
import { fail, ok, type Result } from "../types/errors.ts";
import type { ChainHead } from "../types/ledger.ts";
import { blockVersionOf, NEWEST_RULES, rulesVersionOf } from "../types/rules.ts";

export type BlockErrorCode =
  | "BLOCK_VERSION"
  | "BLOCK_HEIGHT"
  | "BLOCK_PARENT"
  | "BLOCK_TIME"
  | "BLOCK_VALIDATORS"
  | "BLOCK_PROPOSER"
  | "BLOCK_LAST_COMMIT"
  | "BLOCK_TOO_LARGE"
  | "BLOCK_TX_ROOT"
  | "BLOCK_EVIDENCE"
  | "BLOCK_TRANSACTION"
  | "BLOCK_STATE_ROOT";

export function checkHeader(block: Block, head: ChainHead): Result<undefined, BlockErrorCode> {
  const { header } = block;
  const { validators, nextValidators } = head.validatorState;
  const rulesVersion = rulesVersionOf(head.validatorState);
  if (rulesVersion > NEWEST_RULES) {
    return fail("BLOCK_VERSION", `this release lacks rules version ${rulesVersion}`);
  }
  if (header.version !== blockVersionOf(rulesVersion)) {
    return fail("BLOCK_VERSION", `version ${header.version}, not ${blockVersionOf(rulesVersion)}`);
  }
  if (header.height !== head.height + 1) {
    return fail("BLOCK_HEIGHT", `height ${header.height}, not ${head.height + 1}`);
  }
  if (!equalBytes(header.parentHash, head.blockHash)) {
    return fail("BLOCK_PARENT", "its parent is not the tip");
  }
  if (header.timestampMs <= head.timestampMs) {
    return fail("BLOCK_TIME", `time ${header.timestampMs} is not after ${head.timestampMs}`);
  }
  if (!equalBytes(header.validatorsHash, validatorsHashOf(validators))) {
    return fail("BLOCK_VALIDATORS", "its validator set is another one");
  }
  if (!equalBytes(header.nextValidatorsHash, validatorsHashOf(nextValidators))) {
    return fail("BLOCK_VALIDATORS", "its next validator set is another one");
  }
  if (!validators.some(({ publicKey }) => equalBytes(publicKey, header.proposer))) {
    return fail("BLOCK_PROPOSER", "its proposer is no validator");
  }
  return checkLastCommit(block, head);
}

function checkLastCommit(
  { header, lastCommit }: Block,
  head: ChainHead,
): Result<undefined, BlockErrorCode> {
  if (head.height === 0) {
    return lastCommit === undefined && isZero(header.lastCommitHash)
      ? ok(undefined)
      : fail("BLOCK_LAST_COMMIT", "block 1 has no certificate to carry");
  }
  if (lastCommit === undefined) return fail("BLOCK_LAST_COMMIT", "it carries no certificate");
  if (
    lastCommit.type !== PRECOMMIT ||
    lastCommit.height !== head.height ||
    !equalBytes(lastCommit.blockHash, head.blockHash)
  ) {
    return fail("BLOCK_LAST_COMMIT", "its certificate is not a commit of the parent");
  }
  return equalBytes(header.lastCommitHash, certificateHashOf(lastCommit))
    ? ok(undefined)
    : fail("BLOCK_LAST_COMMIT", "its header names another certificate");
}

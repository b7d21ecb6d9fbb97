// Decides whether a header that a validator precommitted cannot be the chain's (docs/reference/protocol.md#false-headers).
// An honest validator may precommit a block that is then not decided, so another hash alone proves nothing. But it
// precommits only valid successors of the chain. A header that misleads a light client with less than a quorum of its
// height's validators must name other validators, or a height that the chain has not reached.

import { equalBytes } from "../codec/bytes.ts";
import { validatorsHashOf } from "../crypto/ids.ts";
import type { BlockHeader } from "../types/chain.ts";
import type { ChainHead } from "../types/ledger.ts";
import { oldestEvidenceHeight } from "./horizons.ts";
import type { LedgerParams } from "./params.ts";
import { validatorsAt } from "./validator-state.ts";

/** Why the header convicts nobody in the block after `head`; undefined if it convicts its signers. */
export function whyNotFalse(
  header: BlockHeader,
  head: ChainHead,
  params: LedgerParams,
): string | undefined {
  const { height } = header;
  const next = head.height + 1;
  if (height < Math.max(1, oldestEvidenceHeight(head.validatorState, next, params)))
    return `height ${height} is too long ago`;
  // Block times rise strictly.
  if (height > next)
    return header.timestampMs <= head.timestampMs
      ? undefined
      : "the chain has reached neither the header's height nor its time";
  const hasTrueSets =
    equalBytes(header.validatorsHash, validatorsHashOf(validatorsAt(head, height))) &&
    equalBytes(header.nextValidatorsHash, validatorsHashOf(validatorsAt(head, height + 1)));
  return hasTrueSets ? "the header names the chain's validators of its height" : undefined;
}

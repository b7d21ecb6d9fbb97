// Who signed the last blocks. A height counts by the certificate that the next block carries: it is the same on all
// nodes, and has signers that came after the first quorum. So the newest height does not count yet.
// Late precommits count too, as they do for rewards, so the last 20 heights can still gain signers.
// A walk reads at most MAX_HEIGHTS + 1 blocks and no further one after MAX_TRANSACTIONS, and yields after each.

import { setImmediate } from "node:timers/promises";
import { oldestEvidenceHeight } from "@timecoin/protocol/ledger/horizons";
import { validatorsAt } from "@timecoin/protocol/ledger/validator-state";
import type { Height, UnixMs, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { NodeApi } from "./node-api.ts";

export const MAX_HEIGHTS = 100;
const MAX_TRANSACTIONS = 20_000;

export interface SignedHeight {
  readonly height: Height;
  readonly timestampMs: UnixMs;
  readonly validators: ValidatorSet;
  /** One for each validator. */
  readonly signers: readonly boolean[];
}

export interface Participation {
  /** The newest first. */
  readonly heights: readonly SignedHeight[];
  /** True if there are fewer than wanted, although the chain has more. */
  readonly truncated: boolean;
}

export async function participation(api: NodeApi, wanted: number): Promise<Participation> {
  const head = api.head();
  const known = oldestEvidenceHeight(head.validatorState, head.height + 1, api.genesis.parameters);
  const lowest = Math.max(1, known, head.height - Math.min(wanted, MAX_HEIGHTS));
  const heights: SignedHeight[] = [];
  let next = api.store.block(head.height)?.block;
  let decoded = 0;
  const late = new Set<string>();
  for (let height = head.height - 1; height >= lowest && decoded < MAX_TRANSACTIONS; height--) {
    await setImmediate();
    for (const one of next?.latePrecommits ?? []) late.add(`${one.height}/${one.validatorIndex}`);
    const signers = next?.lastCommit?.signers.map(
      (hasSigned, index) => hasSigned || late.has(`${height}/${index}`),
    );
    next = api.store.block(height)?.block;
    if (signers === undefined || next === undefined) break;
    decoded += next.transactions.length;
    const { timestampMs } = next.header;
    heights.push({ height, timestampMs, validators: validatorsAt(head, height), signers });
  }
  return { heights, truncated: heights.length < Math.min(wanted, head.height - 1) };
}

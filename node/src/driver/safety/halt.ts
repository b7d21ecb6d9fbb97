// Halts the node permanently, for one of two reasons. Each is logged and recorded in a halt marker.
// - A fork: two certified blocks at one height.
// - Divergence: the local ledger refuses a certified block. Going on would mean signing on a state that the others do
//   not have, and penalizing honest peers for their blocks.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { Divergence } from "@timecoin/protocol/types/divergence";
import { CodedError } from "@timecoin/protocol/types/errors";
import { type ForkFound, namedIn } from "@timecoin/protocol/types/fork";
import type { Log } from "../../ports.ts";

/**
 * Never returns. `record` makes the fork durable; if it fails, the process ends all the same, and the next one finds
 * the fork again.
 * @throws CodedError CHAIN_FORKED.
 */
export function haltOnFork(
  found: ForkFound,
  { log, record }: { log: Log; record: (found: ForkFound) => void },
): never {
  const { height, ours, theirs, conflict, validators } = found;
  const keys = namedIn(conflict).map((index) =>
    toHex(validators[index]?.publicKey ?? new Uint8Array(0)),
  );
  const named = conflict.kind === "sameRound" ? { culprits: keys } : { suspects: keys };
  log.error(
    { height, ours: sideOf(ours), theirs: sideOf(theirs), kind: conflict.kind, ...named },
    "two certified blocks at one height: more than f validators broke the protocol; halting",
  );
  try {
    record(found);
  } catch (cause) {
    log.error({ height, cause }, "the halt marker cannot be written");
  }
  throw new CodedError(
    "CHAIN_FORKED",
    `height ${height} has two certified blocks, ${toHex(ours.blockHash)} (round ${ours.round}) here and ${toHex(theirs.blockHash)} (round ${theirs.round}); ${"culprits" in named ? "culprits" : "suspects"}: ${keys.join(", ")}`,
    { details: { height, kind: conflict.kind } },
  );
}

/**
 * Stops a node that has no certificate of the other branch, but knows that more than f of its validators follow it.
 * There is no proof to record, so the next process finds the fork again.
 * @throws CodedError CHAIN_FORKED.
 */
export function stopOnOtherBranch(height: Height, others: ValidatorSet): never {
  const keys = others.map(({ publicKey }) => toHex(publicKey)).join(", ");
  throw new CodedError(
    "CHAIN_FORKED",
    `more than f validators follow a branch that does not have this node's block ${height}: ${keys}`,
    {
      details: { height },
      action:
        "Ask their operators which chain continues. If they have restored the chain without this node, run `timed chain drop --keep-old`, and start the node again.",
    },
  );
}

const sideOf = ({ round, blockHash }: ForkFound["ours"]) => ({
  round,
  blockHash: toHex(blockHash),
});

/**
 * Never returns. `record` makes it durable; if that fails, the process ends all the same, and the next one finds it
 * again at the same block.
 * @throws CodedError STATE_DIVERGED.
 */
export function haltOnDivergence(
  found: Divergence,
  { log, record }: { log: Log; record: (found: Divergence) => void },
): never {
  const { header } = found.certified.block;
  const { height, stateRoot } = header;
  const blockHash = toHex(found.certified.certificate.blockHash);
  log.error(
    { height, blockHash, stateRoot: toHex(stateRoot), reason: found.reason },
    "the ledger here refuses a block that validators of quorum power certified; halting",
  );
  try {
    record(found);
  } catch (cause) {
    log.error({ height, cause }, "the halt marker cannot be written");
  }
  throw new CodedError(
    "STATE_DIVERGED",
    `block ${blockHash} of height ${height} is certified, and the ledger here refuses it: ${found.reason}`,
    { details: { height } },
  );
}

// Runs each decided block through the naive ledger, which shares only types with the product's, and checks its leader
// too. So a rule that all nodes break alike is detected. It costs at least as much as the nodes' own work, so only
// some runs have it.

import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { hexOf } from "@timecoin/protocol/test/naive/naive-bytes";
import { NaiveLedger } from "@timecoin/protocol/test/naive/naive-ledger";
import type { Block } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { BlockCommit } from "@timecoin/protocol/types/ledger";
import type { Chain } from "../world/chain.ts";
import { fakeVerify } from "../world/keyring.ts";

/** The ledgers after a run's initial blocks. Many runs share these, so they are checked once. */
const beginnings = new WeakMap<readonly BlockCommit[], NaiveLedger>();

export class SecondLedger {
  /** As of the last decided block. */
  readonly ledger: NaiveLedger;

  /** @param history the blocks that exist when the run begins. */
  constructor(chain: Chain, history: readonly BlockCommit[]) {
    const beginning = beginnings.get(history) ?? newBeginning(chain, history);
    beginnings.set(history, beginning);
    this.ledger = beginning.copy();
  }

  /** Why the next decided block is invalid; undefined if it is valid. */
  fault(block: Block): string | undefined {
    const { header } = block;
    const leaders = this.ledger.validators.leaders();
    const leader = leaders[(header.height + header.round) % leaders.length];
    if (hexOf(header.proposer) !== leader) return "proposer does not lead its round";
    return this.ledger.apply(block);
  }
}

function newBeginning(
  { genesis, genesisHash, set, founders, state }: Chain,
  history: readonly BlockCommit[],
): NaiveLedger {
  const first = set
    .slice(0, founders)
    .map((validator, index) => ({ ...validator, owner: genesis.validators[index]?.owner }));
  const ledger = new NaiveLedger(ledgerParamsOf(genesis, genesisHash), first, {
    timestampMs: state.head.timestampMs,
    coins: state.utxos.map(({ address, value }) => [address, value] as const),
    verify: fakeVerify,
  });
  for (const { certified } of history) {
    const fault = ledger.apply(certified.block);
    invariant(fault === undefined, `the second ledger accepts the initial blocks: ${fault}`);
  }
  return ledger;
}

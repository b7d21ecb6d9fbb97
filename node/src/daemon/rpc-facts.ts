// Connects the RPC to the node: reads go to the store, mempool and driver, and transactions to the
// driver.

import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { ejectedOf } from "@timecoin/protocol/ledger/validator-state";
import type { Height } from "@timecoin/protocol/types/chain";
import { systemClock } from "../adapters/system-clock.ts";
import type { ChainState } from "../driver/chain/chain-state.ts";
import type { Driver } from "../driver/driver.ts";
import type { LastingSigner } from "../ports.ts";
import type { ConsensusFacts, NodeFacts } from "../rpc/node-facts.ts";

type About = "version" | "nodeId" | "genesis" | "genesisHash" | "nextKey";

export interface RpcFactsOptions
  extends Pick<NodeFacts, About | "store" | "mempool" | "isCaughtUp" | "stopping" | "bans"> {
  readonly chain: ChainState;
  readonly driver: Driver;
  readonly signer: Pick<LastingSigner, "publicKey" | "isLost"> | undefined;
  readonly commits: CommitListeners;
}

/** Commit subscribers; their number is bounded by the RPC's limit on waiting calls. */
export class CommitListeners {
  readonly #listeners = new Set<(height: Height) => void>();

  add(listener: (height: Height) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  notify(height: Height): void {
    for (const listener of this.#listeners) listener(height);
  }
}

export function rpcFacts({
  chain,
  driver,
  signer,
  commits,
  ...options
}: RpcFactsOptions): NodeFacts {
  const startedAtMs = systemClock.monotonicMs();
  return {
    ...options,
    uptimeMs: () => systemClock.monotonicMs() - startedAtMs,
    head: () => chain.head,
    submit: (transaction) => driver.submit(transaction),
    peers: () => driver.peers.all(),
    consensus: () => consensusFacts(chain, driver),
    signer: () =>
      signer && {
        publicKey: signer.publicKey,
        isLost: signer.isLost,
        signsFrom: driver.signing.fromHeight,
      },
    onCommit: (listener) => commits.add(listener),
  };
}

function consensusFacts(chain: ChainState, driver: Driver): ConsensusFacts {
  const context = chain.nextContext();
  const { round, step } = driver.core;
  return {
    height: context.height,
    round,
    step,
    validators: context.validators,
    leaderOrder: context.leaderOrder,
    ejected: ejectedOf(chain.head.validatorState),
    quorum: quorumPower(totalPowerOf(context.validators)),
    leader: leaderOf(context, round),
    self: context.self,
  };
}

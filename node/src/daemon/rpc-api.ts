// Connects the RPC to the node: reads go to the store, mempool and driver, and transactions to the
// driver.

import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { ejectedOf } from "@timecoin/protocol/ledger/validator-state";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { systemClock } from "../adapters/system-clock.ts";
import type { ChainState } from "../driver/chain/chain-state.ts";
import type { Driver } from "../driver/driver.ts";
import type { DurableSigner, Metrics, Verifier } from "../ports.ts";
import type { CommitListeners } from "../rpc/commit-listeners.ts";
import type { ConsensusFacts, NodeApi } from "../rpc/node-api.ts";
import { PaymentQueue } from "../rpc/payment-queue.ts";
import { PaymentsAhead } from "../rpc/payments-ahead.ts";
import { RecentBlocks } from "../rpc/recent-blocks.ts";

type About = "version" | "nodeId" | "genesis" | "genesisHash" | "nextKey" | "remoteKeys";
type Readers = "isCaughtUp" | "signedRecently" | "bans" | "blockHashAt";

export interface RpcApiOptions extends Pick<NodeApi, About | Readers | "mempool" | "stopping"> {
  readonly store: NodeApi["store"] & Pick<NodeApi, "utxoCount" | "isIndexChecked">;
  readonly chain: ChainState;
  readonly driver: Driver;
  readonly signer: Pick<DurableSigner, "publicKey" | "isLost"> | undefined;
  readonly commits: CommitListeners;
  readonly limits: NodeConfig["rpc"];
  readonly metrics: Metrics;
  readonly verifier?: Pick<Verifier, "verifyAhead">;
}

export function rpcApi({
  chain,
  driver,
  signer,
  commits,
  limits,
  metrics,
  verifier,
  ...options
}: RpcApiOptions): NodeApi {
  const startedAtMs = systemClock.monotonicMs();
  return {
    ...options,
    store: withRecentBlocks(options.store, commits),
    admission: driver.admission,
    paymentQueue: new PaymentQueue({
      isOpen: () => driver.admission.isOpen(),
      onCommit: (listener) => commits.onCommit(listener),
      stopping: options.stopping,
      maxWaitMs: limits.admissionWaitMs,
      // A waiting request keeps its connection, so most connections are left for other calls.
      maxSlots: Math.ceil(limits.maxConnections / 4),
      maxSlotsPerAddress: Math.ceil(limits.maxPerAddress / 2),
      monotonicMs: () => systemClock.monotonicMs(),
      metrics,
    }),
    paymentsAhead:
      verifier &&
      new PaymentsAhead({
        verifyAhead: verifier.verifyAhead,
        isPending: (txid) => options.mempool.getByTxid(txid) !== undefined,
      }),
    uptimeMs: () => systemClock.monotonicMs() - startedAtMs,
    monotonicMs: () => systemClock.monotonicMs(),
    head: () => chain.head,
    utxoCount: () => options.store.utxoCount(),
    isIndexChecked: () => options.store.isIndexChecked(),
    check: (transaction) => driver.check(transaction),
    submit: (transaction) => driver.submit(transaction),
    peers: () => driver.peers.all(),
    consensus: () => consensusFacts(chain, driver),
    signer: () =>
      signer && {
        publicKey: signer.publicKey,
        isLost: signer.isLost,
        signsFrom: driver.signing.fromHeight,
      },
    onCommit: (listener) => commits.onCommit(listener),
    onFinal: (txid, listener) => commits.onFinal(txid, listener),
    onPaid: (marker, listener) => commits.onPaid(marker, listener),
  };
}

function withRecentBlocks(store: NodeApi["store"], commits: CommitListeners): NodeApi["store"] {
  const recent = new RecentBlocks((height) => store.block(height));
  commits.onCommit((height, certified) => recent.committed(height, certified));
  return {
    base: () => store.base(),
    block: (height) => recent.block(height),
    headerBase: () => store.headerBase(),
    header: (height) => store.header(height),
    heightOf: (blockHash) => store.heightOf(blockHash),
    transaction: (txid) => store.transaction(txid),
    balanceOf: (address) => store.balanceOf(address),
    utxo: (outPoint) => store.utxo(outPoint),
    utxosOf: (address, limit, done, order) => store.utxosOf(address, limit, done, order),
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

// What a program gives its payments: a node, its network, the time, and callbacks that report progress.

import { toHex } from "@timecoin/protocol/codec/hex";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import type { UnixMs } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { NetworkGuard } from "../client/network-client.ts";
import { type BusyRetry, retryFor } from "../client/retry-busy.ts";
import type { RpcClient } from "../client/rpc-client.ts";
import { CoinQueue } from "../draft/coin-queue.ts";
import type { DraftSource } from "../draft/draft-transfer.ts";
import type { PreparedTransfer } from "../draft/send-transfer.ts";
import { chainAt } from "../prove/check-block.ts";
import { createProver, type PaymentProver } from "../prove/payment-prover.ts";
import type { PaymentStore } from "../records/payment-store.ts";

export interface PaymentRoute extends DraftSource, BusyRetry {
  /** Proves each result by the validators' signatures. Undefined if the node is believed. */
  readonly prover: PaymentProver | undefined;
  /** The whole time of the call, of which `leftMs` is left. With 0, each step is tried once. */
  readonly timeoutMs: number;
  readonly nowMs: () => UnixMs;
  readonly monotonicMs: () => number;
  /** Has the records of 0.3.0, and gets a claim for each idempotency key. */
  readonly store?: PaymentStore | undefined;
  /** How many nodes leaveNode() goes through. Default: 1. */
  readonly nodeCount?: number;
  /** Makes the client use another node, if it has one. */
  readonly leaveNode?: () => void;
  /** Called with the height of the block that decides a payment, so that later reads include it. */
  readonly onFinal?: (height: number) => void;
  /** Called before each submission, with the transaction that is about to leave this process. */
  readonly onSubmitting?: (transfer: PreparedTransfer) => void;
  /** Called after each submission, with the error if the node did not accept it. */
  readonly onSubmitted?: (refusal: Error | undefined) => void;
  /** Called with a reason when the node stops responding, and with undefined when it responds again. */
  readonly onSilence?: (reason: string | undefined) => void;
}

/**
 * A route over one node. By default it believes the node, has no time for retries, and uses the system's clocks.
 * @throws CodedError CLI_CHAIN_MISMATCH if the options name another network; NODE_BEHIND; what the client throws.
 */
export async function openRoute(
  client: RpcClient,
  options: Partial<PaymentRoute> = {},
): Promise<PaymentRoute> {
  const { genesis, isNodeTrusted = false, timeoutMs = 0, signal } = options;
  const chain = await chainAt(client);
  new NetworkGuard(genesis ? toHex(genesisHashOf(genesis)) : options.genesisHash).requireNetwork(
    client.url,
    chain,
  );
  if (!chain.caughtUp)
    throw new CodedError(
      "NODE_BEHIND",
      `${client.url} is still catching up at block ${chain.blocks}`,
    );
  return {
    client,
    genesis,
    isNodeTrusted,
    coins: new CoinQueue(),
    timeoutMs,
    ...retryFor(timeoutMs, signal),
    nowMs: Date.now,
    monotonicMs: () => performance.now(),
    ...options,
    prover: options.prover ?? createProver(genesis, isNodeTrusted),
    genesisHash: chain.genesisHash,
    network: addressNetworkOf(chain.profile),
  };
}

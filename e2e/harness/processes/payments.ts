// Background payments on a local network whose nodes come and go. Each funded account behaves like a wallet: it pays a
// new address, waits for finality, and pauses. So this is a closed loop, which never overloads a small machine. For a
// constant rate, use the load generator in @timecoin/chaos.

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { awaitFinal, coinsAt, submit } from "@timecoin/chaos/load/chain-calls";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { KEY_HASH_BYTES, type KeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { orThrow } from "@timecoin/protocol/types/errors";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { createRpcClient } from "@timecoin/sdk/client/rpc-client";
import { buildTransfer } from "@timecoin/sdk/draft/build-transfer";
import { getFeeRules } from "@timecoin/sdk/draft/coin-offer";
import { signTransfer } from "@timecoin/sdk/draft/sign-transfer";
import type { LocalNetwork, LocalNode } from "./local-network.ts";

const AMOUNT = 100_000_000n;
const FINAL_MS = 20_000;

/** Key hashes. */
export type Receivers = readonly [Uint8Array, ...Uint8Array[]];

/** Resolves with the txid once the node reports it as final. */
async function pay(
  node: LocalNode | undefined,
  key: KeyPair,
  genesis: Genesis,
  [to, ...others]: Receivers,
): Promise<string> {
  if (node === undefined) throw new Error("no node is running");
  const url = rpcUrlOf(node.plan);
  const coins = await coinsAt(url, addressOf(key.publicKey, "testnet"));
  const transfer = buildTransfer({
    coins: coins.filter(({ isHeld }) => !isHeld),
    to,
    others: others.map((address) => ({ address, value: AMOUNT })),
    changeTo: keyHashOf(key.publicKey),
    amount: AMOUNT,
    leastFee: 0n,
    // Rules version 1 charge a share of the change too.
    maxFee: 1_000n * AMOUNT,
    rules: await getFeeRules(createRpcClient(url, { timeoutMs: FINAL_MS })),
  });
  const tx = signTransfer(orThrow(transfer).body, key, genesisHashOf(genesis));
  const txid = await submit(url, toHex(encodeTransaction(tx)));
  await awaitFinal(url, txid, FINAL_MS);
  return txid;
}

/** Starts paying when it is constructed. */
export class Payments {
  readonly finalTxids: string[] = [];
  /** Attempts that did not become final, usually because their node was killed or frozen. */
  failed = 0;
  readonly #loops: readonly Promise<void>[];
  #isStopped = false;

  /**
   * @param nodes the nodes that currently accept payments; they are used in turn.
   * @param pauseMs between two attempts of one account.
   * @param receivers of the next payment; each gets 1 TIME.
   */
  constructor(
    network: LocalNetwork,
    nodes: () => readonly LocalNode[],
    pauseMs: number,
    receivers = (): Receivers => [randomBytes(KEY_HASH_BYTES)],
  ) {
    const { genesis, plan, paths } = network;
    let turn = 0;
    this.#loops = plan.accounts.map(async ({ name }) => {
      const key = readKeyFile(paths.accountKey(name));
      while (!this.#isStopped) {
        await pay(nodes()[turn++ % nodes().length], key, genesis, receivers()).then(
          (txid) => this.finalTxids.push(txid),
          () => this.failed++,
        );
        await sleep(pauseMs);
      }
    });
  }

  get final(): number {
    return this.finalTxids.length;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

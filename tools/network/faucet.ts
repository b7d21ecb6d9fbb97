// A funded account of a test network. Its key is in a Secret next to the network, and its coins come from
// the genesis allocation. It pays through the network's RPC with transactions of version 1, which every chain accepts.

import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { parseTime } from "@timecoin/protocol/codec/amount";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf, decodeAddress } from "@timecoin/protocol/crypto/address";
import { formatSeed, loadSeed } from "@timecoin/protocol/crypto/key-file";
import { generateKeyPair, type KeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { buildTransfer, type Coin } from "@timecoin/sdk/draft/build-transfer";
import { getFeeRules } from "@timecoin/sdk/draft/coin-offer";
import { signTransfer } from "@timecoin/sdk/draft/sign-transfer";
import { reasonOf, ToolingError } from "../programs/coded-error.ts";
import type { KubeAccess } from "./kube-access.ts";
import type { NetworkHandle } from "./network-handle.ts";

const KEY = "key.json";
/** 1,000,000 TIME, the faucet's whole balance: in effect no limit on the fee. */
const MAX_FEE = 100_000_000_000_000n;
/** Just below the time that a request through the API server may take. */
const FINAL_MS = 55_000;
const COINS = 24;
const MAX_ATTEMPTS = 20;
const RETRY_MS = 500;

interface Unspent {
  readonly txid: string;
  readonly vout: number;
  readonly satoshi: string;
  readonly spentByPending: boolean;
}

export interface FinalPayment {
  readonly txid: string;
  readonly height: number;
  /** From sending until the node reports finality. */
  readonly finalAfterMs: number;
}

export class Faucet {
  readonly key: KeyPair;
  readonly address: string;

  private constructor(keys: KeyPair) {
    this.key = keys;
    this.address = addressOf(keys.publicKey, "testnet");
  }

  /** Loads the network's faucet from its Secret, or creates one. */
  static async ensure(kube: KubeAccess, network: string): Promise<Faucet> {
    const name = `${network}-faucet`;
    const found = await kube.find("secret", name);
    const text = found?.data?.[KEY];
    if (text !== undefined) {
      const loaded = loadSeed(Buffer.from(text, "base64").toString("utf8"), `secret ${name}`);
      if (!loaded.ok) throw faucetError(name, loaded.reason);
      return new Faucet(loaded.value);
    }
    const keys = generateKeyPair(randomBytes(32));
    const stringData = { [KEY]: formatSeed(keys.seed) };
    await kube.apply({
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name },
      immutable: true,
      stringData,
    });
    return new Faucet(keys);
  }

  /** An address that nobody has used. */
  static newAddress(): string {
    return addressOf(generateKeyPair(randomBytes(32)).publicKey, "testnet");
  }

  /** Genesis allocations. With several coins, payments need not wait for each other. */
  allocations(amount: string): readonly object[] {
    return [{ address: this.address, amount, coins: COINS }];
  }

  /** Pays `amount` TIME and waits until the payment is final. */
  async send(network: NetworkHandle, to: string, amount: string): Promise<FinalPayment> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#sendOnce(network, to, amount);
      } catch (error) {
        // The Service may route each call to another node, and one of them can be a block behind. Nothing was paid.
        if (attempt >= MAX_ATTEMPTS || !reasonOf(error).includes("is not unspent")) throw error;
        await pause(RETRY_MS);
      }
    }
  }

  async #sendOnce(network: NetworkHandle, to: string, amount: string): Promise<FinalPayment> {
    const [rules, coins, info] = await Promise.all([
      getFeeRules({ url: network.name, call: (method) => network.rpc(method) }),
      this.#coins(network),
      network.rpc<{ genesisHash: string }>("getblockchaininfo"),
    ]);
    const value = parseTime(amount);
    const receiver = decodeAddress(to, "testnet");
    if (!value.ok) throw faucetError(amount, value.reason);
    if (!receiver.ok) throw faucetError(to, receiver.reason);
    const transfer = buildTransfer({
      coins,
      to: receiver.value,
      changeTo: keyHashOf(this.key.publicKey),
      amount: value.value,
      leastFee: 0n,
      // Rules version 1 charge a share of the change too.
      maxFee: MAX_FEE,
      rules,
    });
    if (!transfer.ok) throw faucetError(this.address, transfer.reason);
    const tx = signTransfer(transfer.value.body, this.key, fromHex(info.genesisHash, 32));
    const sentAtMs = performance.now();
    const txid = await network.rpc<string>("sendrawtransaction", [toHex(encodeTransaction(tx))]);
    const wait = () =>
      network.rpc<{ finality: { height: number } }>("waitfortransaction", [txid, FINAL_MS]);
    // A node that is shutting down aborts the wait. The Service routes the retry to another one.
    const final = await wait().catch((error: unknown) => {
      if (!reasonOf(error).includes("the node stops")) throw error;
      return wait();
    });
    return { txid, height: final.finality.height, finalAfterMs: performance.now() - sentAtMs };
  }

  async #coins(network: NetworkHandle): Promise<readonly Coin[]> {
    const unspent = await network.rpc<readonly Unspent[]>("listunspent", [this.address]);
    return unspent
      .filter((output) => !output.spentByPending)
      .map(({ txid, vout, satoshi }) => ({
        outPoint: { txid: fromHex(txid, 32), index: vout },
        value: BigInt(satoshi),
      }));
  }
}

const faucetError = (place: string, reason: string): ToolingError =>
  new ToolingError({
    code: "NETWORK_FAUCET",
    thing: "the faucet",
    place,
    reason,
  });

// A new key with coins for the user's application. It shares no coin with the load, so neither disturbs the other.

import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { formatTime, SATOSHI_PER_TIME } from "@timecoin/protocol/codec/amount";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import {
  generateKeyPair,
  keyHashOf,
  publicKeyOf,
  type Seed,
  signWithSeed,
} from "@timecoin/protocol/crypto/pure-keys";
import { requiredFee } from "@timecoin/protocol/ledger/params";
import { CodedError } from "@timecoin/protocol/types/errors";
import { addressOn, awaitFinal, chainRules, coinsAt, submit } from "../load/chain-calls.ts";
import { payCoin } from "../load/signed-payment.ts";

/** A pending payment holds its coins, so this is how many payments can be pending at once. */
const COINS = 100;
const COIN_VALUE = 100n * SATOSHI_PER_TIME;
/** Below the RPC timeout. */
const WAIT_MS = 25_000;
/** Members that have just started may need a moment. */
const ROUNDS = 5;
const RETRY_MS = 500;

export interface FundedKey {
  /** The text of its key file. */
  readonly keyText: string;
  readonly genesisHash: string;
}

async function firstCaughtUp(urls: readonly string[]) {
  let failure: unknown = new CodedError("NODE_BEHIND", "no member has caught up");
  for (let round = 0; round < ROUNDS; round++) {
    for (const url of urls) {
      try {
        const chain = await chainRules(url);
        if (chain.isCaughtUp) return { url, chain };
      } catch (error) {
        failure = error;
      }
    }
    await pause(RETRY_MS);
  }
  throw failure;
}

/** @throws CodedError FUNDS_INSUFFICIENT, NODE_BEHIND, RPC_UNREACHABLE, RPC_BUSY or RPC_BAD_ANSWER. */
export async function fundNewKey(urls: readonly string[], payerSeed: Seed): Promise<FundedKey> {
  const { url, chain } = await firstCaughtUp(urls);
  // The plugin's archive has no native library. The seed stays the caller's, so there is nothing to destroy.
  const payer = {
    publicKey: publicKeyOf(payerSeed),
    sign: (message: Uint8Array) => signWithSeed(payerSeed, message),
    destroy: () => undefined,
  };
  const total = BigInt(COINS) * COIN_VALUE;
  const feeOf = (outputsSum: bigint) =>
    requiredFee({ inputs: 1, outputs: COINS + 1, outputsSum }, chain.rules);
  const address = addressOn(chain, payer.publicKey);
  // The smallest coin that suffices, because the fee can be a share of the whole coin.
  const source = (await coinsAt(url, address)).findLast(
    ({ value, isHeld }) => !isHeld && value >= total + feeOf(value) + chain.rules.dust,
  );
  if (source === undefined) {
    const reason = `from ${address}: the application needs one coin above ${formatTime(total)} TIME`;
    throw new CodedError("FUNDS_INSUFFICIENT", reason);
  }
  const { seed, publicKey } = generateKeyPair(Uint8Array.from(randomBytes(32)));
  const outputs = [
    ...Array.from({ length: COINS }, () => ({
      value: COIN_VALUE,
      address: keyHashOf(publicKey),
    })),
    { value: source.value - total - feeOf(source.value), address: keyHashOf(payer.publicKey) },
  ];
  const tx = payCoin(source, outputs, payer, chain.genesisHash);
  await awaitFinal(url, await submit(url, toHex(encodeTransaction(tx))), WAIT_MS);
  return { keyText: formatSeed(seed), genesisHash: toHex(chain.genesisHash) };
}

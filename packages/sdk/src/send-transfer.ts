// Prepares a payment: fetches the chain, fee rules and coins from the node, verifies them, then builds and signs. The
// key never leaves this process.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf, decodeAddress } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { type KeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { addressNetworkOf, type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import type { OutPoint, Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError, invariant, orThrow } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { buildTransfer, type Coin } from "./build-transfer.ts";
import { checkInputs } from "./check-inputs.ts";
import { ask, boundedArray, type RpcClient } from "./rpc-client.ts";
import { signTransfer } from "./sign-transfer.ts";

const hash = z.string().regex(/^[0-9a-f]{64}$/);
const satoshi = z
  .string()
  .regex(/^\d{1,20}$/)
  .transform(BigInt);

const ChainInfo = z.object({
  chainId: z.string(),
  genesisHash: hash,
  profile: z.enum(["Mainnet", "Testnet", "Devnet"]),
  blocks: z.int(),
  bestblockhash: hash,
  readyblockhash: hash.optional(),
  caughtUp: z.boolean(),
});
const MempoolInfo = z.object({
  minFeeSatoshi: satoshi,
  feePermille: z.int().min(0).max(1000),
  dustSatoshi: satoshi,
});
const MAX_UNSPENT = 10_000;
const Unspent = boundedArray(
  z.object({
    txid: hash,
    vout: z.int().min(0),
    satoshi,
    height: z.int().min(0),
    spentByPending: z.boolean(),
  }),
  MAX_UNSPENT,
);

/** A validator request that a payment carries, and the bond that it locks. */
export interface Asking {
  readonly locked: Satoshi;
  readonly payloadFor: (context: {
    readonly genesisHash: Uint8Array;
    /** A recent block, for a ready request. */
    readonly headHash: Uint8Array;
    readonly firstInput: OutPoint;
  }) => Uint8Array;
}

/**
 * The amount that a validator request pays back to its sender, because a transaction needs an output. A registration
 * creates a small coin for later requests: under rules version 1, the fee for spending a large coin is a share of all its change.
 */
export const backOf = ({ locked }: Asking): Satoshi => (locked > 0n ? 1_000_000n : 10_000n);

export interface SendRequest {
  readonly client: RpcClient;
  readonly key: KeyPair;
  readonly to: string;
  readonly amount: Satoshi;
  readonly leastFee: Satoshi;
  /** Refuse to pay more; undefined for the usual limit (build-transfer.ts). */
  readonly maxFee: Satoshi | undefined;
  /** An extra fee, taken from the change, so that two equal payments become two transactions. */
  readonly salt: Satoshi;
  /** Pins the network, and the values of genesis outputs. */
  readonly genesis: Genesis | undefined;
  readonly asking?: Asking;
  /** Only this many of the largest coins are considered. Default: 10,000. */
  readonly mostCoins?: number;
  /** Trust the node's values for coins whose transactions it has pruned. */
  readonly isNodeTrusted: boolean;
}

export interface PreparedTransfer {
  readonly txid: string;
  readonly hex: string;
  readonly from: string;
  readonly to: string;
  readonly amount: string;
  readonly fee: string;
  readonly change: string;
  /** The bond that the transaction locks, if any. */
  readonly bond?: string;
  readonly inputs: number;
}

/** The spendable coins, and a note for error messages if the list was truncated. */
async function coinsOf(
  address: string,
  { client, mostCoins: limit = MAX_UNSPENT }: SendRequest,
): Promise<{ coins: readonly Coin[]; unseen: string }> {
  const unspent = await ask(client, "listunspent", { address, limit }, Unspent);
  const coins = unspent
    .filter(({ spentByPending }) => !spentByPending)
    .map(({ txid, vout, satoshi: value, height }) => ({
      outPoint: { txid: fromHex(txid, 32), index: vout },
      value,
      height,
    }));
  const unseen = ` (only the largest ${limit} of its outputs are considered: merge small ones first by paying this address)`;
  return { coins, unseen: unspent.length < limit ? "" : unseen };
}

/** Builds and signs; nothing is submitted yet. */
export async function prepareTransfer(request: SendRequest): Promise<PreparedTransfer> {
  const { client, key, genesis, asking } = request;
  const locked = asking?.locked ?? 0n;
  const chain = await ask(client, "getblockchaininfo", {}, ChainInfo);
  const genesisHash = fromHex(chain.genesisHash, 32);
  if (genesis !== undefined && toHex(genesisHashOf(genesis)) !== chain.genesisHash) {
    throw new CodedError(
      "CLI_CHAIN_MISMATCH",
      `${client.url} serves ${chain.chainId} with genesis ${chain.genesisHash}, not ${genesis.chainId}`,
    );
  }
  if (!chain.caughtUp)
    throw new CodedError(
      "NODE_BEHIND",
      `${client.url} is still catching up at block ${chain.blocks}`,
    );
  const network = addressNetworkOf(chain.profile);
  const to = orThrow(decodeAddress(request.to, network), `address ${request.to} `);
  const from = addressOf(key.publicKey, network);
  const mempool = await ask(client, "getmempoolinfo", {}, MempoolInfo);
  const { coins, unseen } = await coinsOf(from, request);
  // A request pays its sender, so any amount will do that the rules allow.
  const isRaised = asking !== undefined && request.amount < mempool.dustSatoshi;
  const amount = isRaised ? mempool.dustSatoshi : request.amount;
  const built = buildTransfer({
    coins,
    to,
    changeTo: keyHashOf(key.publicKey),
    amount,
    locked,
    leastFee: request.leastFee,
    salt: request.salt,
    maxFee: request.maxFee,
    rules: {
      minFee: mempool.minFeeSatoshi,
      feePermille: mempool.feePermille,
      dust: mempool.dustSatoshi,
    },
  });
  const { fee, change, coins: spent, ...made } = orThrow(built, `from ${from}${unseen}: `);
  const headHash = fromHex(chain.readyblockhash ?? chain.bestblockhash, 32);
  const [firstInput] = made.body.inputs;
  invariant(firstInput !== undefined, "a payment spends something");
  const payload = asking?.payloadFor({ genesisHash, headHash, firstInput });
  const body = payload === undefined ? made.body : { ...made.body, payload };
  await checkInputs(spent, { ...request, genesisHash, address: keyHashOf(key.publicKey) });
  const transaction = signTransfer(body, key, genesisHash);
  return {
    txid: toHex(txidOf(body)),
    hex: toHex(encodeTransaction(transaction)),
    from,
    to: request.to,
    amount: formatTime(amount),
    fee: formatTime(fee),
    change: formatTime(change),
    ...(locked === 0n ? {} : { bond: formatTime(locked) }),
    inputs: body.inputs.length,
  };
}

// The chain that all runs of one size share: genesis, validators with fake keys, and funded wallets. It is built once
// per size. Only the signature scheme is simulated (keyring.ts): hashes and ids are the production code's.

import { inspect } from "node:util";
import { compareBytes, equalBytes } from "@timecoin/protocol/codec/bytes";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import { keyHashOf, nodeIdOf, publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis, genesisHashOf, validatorSetOf } from "@timecoin/protocol/genesis";
import { type GenesisState, genesisState } from "@timecoin/protocol/genesis/ledger-start";
import type {
  OutPoint,
  Transaction,
  TransactionBody,
  ValidatorSet,
} from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { NodeSigner } from "../../src/ports.ts";
import { fakeSign } from "./keyring.ts";

/** Wallets with one genesis allocation each. */
export const WALLETS = 8;
const ALLOCATION = 10_000_000n;
const FEE = 20_000n;
/** Extra wallets for each validator that may join: one for each of its requests. */
export const REQUESTS = 3;
/** The value of each extra output of a payment with many outputs. */
const SMALL = 1_000n;
/** What each such output adds to the usual fee. */
const OUTPUT_FEE = 1_100n;

/** Payments that some rules of a run allow, and others do not. */
export const BORDERLINE_SPENDS = [
  // Less than the share of version 1, and than the minFee of the genesis.
  { outputs: 1, fee: 1_000n },
  { outputs: 1, fee: 500n },
  // Enough for that share, but not for a raised minFee, nor for 20 outputs from version 2 on.
  { outputs: 1, fee: 11_000n },
  { outputs: 20, fee: 11_000n },
  // Only a raised dust limit forbids it.
  { outputs: 3, fee: 200_000n },
] as const;

export interface Spend {
  readonly from: number;
  readonly to: number;
  readonly outputs: number;
  /** Replaces the usual fee. */
  readonly fee?: bigint;
  /** Makes the payment invalid. */
  readonly fault?: PaymentFault | undefined;
}

/** In order: no fee, more than its inputs, an invalid signature, another owner's signature. */
export const PAYMENT_FAULTS = ["free", "rich", "unsigned", "stolen"] as const;
export type PaymentFault = (typeof PAYMENT_FAULTS)[number];

export interface Chain {
  readonly genesis: Genesis;
  readonly genesisHash: Uint8Array;
  readonly state: GenesisState;
  /** Every validator that votes at some height, by index: those of the genesis, then those that may join. */
  readonly set: ValidatorSet;
  /** The number of validators in the genesis. */
  readonly founders: number;
  /** By validator index. */
  readonly keys: readonly SigningKey[];
  /** By validator index: the key that it may change to. Empty in a chain that nobody may join. */
  readonly spareKeys: readonly SigningKey[];
  /** The keys of the validators that may join, by index. */
  readonly joiners: ReadonlyMap<number, Joiner>;
  /** Node ids, by validator index. */
  readonly nodeIds: readonly string[];
  /** Supply and bonds at the genesis. */
  readonly coins: bigint;
}

/** The key of validator `index`. */
export function keyOf({ keys }: Chain, index: number): SigningKey {
  const key = keys[index];
  invariant(key !== undefined, `there is a validator ${index}`);
  return key;
}

/** The validator that has this key, or may change to it; -1 for none. */
export function indexOfKey({ keys, spareKeys }: Chain, publicKey: Uint8Array): number {
  const isIt = (key: SigningKey): boolean => equalBytes(key.publicKey, publicKey);
  return Math.max(keys.findIndex(isIt), spareKeys.findIndex(isIt));
}

/** The node key of a validator. */
export function identityOf({ set }: Chain, index: number): NodeSigner {
  const key = set[index]?.nodeKey;
  invariant(key !== undefined, `there is a validator ${index}`);
  return { nodeKey: key, sign: (message) => fakeSign(message, key) };
}

/** The validators' listen addresses, by index. */
export const addressesOf = ({ nodeIds }: Chain): string[] =>
  nodeIds.map((id, index) => `${id}@v${index}:1`);

const chains = new Map<string, Chain>();

export interface ChainOptions {
  /** Validators that may join. */
  readonly joiners?: number;
  /** WALLETS by default. */
  readonly wallets?: number | undefined;
  /** Each founder has a bond, which `ownerKey` owns. */
  readonly hasOwners?: boolean;
  /** Parameters that replace the simulator's defaults. */
  readonly parameters?: Partial<Genesis["parameters"]>;
}

/** The chain of `validators` members. */
export function chainOf(validators: number, options: ChainOptions = {}): Chain {
  const key = `${validators}/${inspect(options)}`;
  const chain = chains.get(key) ?? newChain(validators, options);
  chains.set(key, chain);
  return chain;
}

/** A payment of wallet `from`'s genesis allocation to wallet `to`, split into `outputs` outputs. */
export function payment({ genesisHash, state }: Chain, spend: Spend): Transaction {
  const {
    from,
    to,
    outputs: count,
    fault,
    fee: usual = FEE + OUTPUT_FEE * BigInt(count - 1),
  } = spend;
  const utxo = state.utxos[from];
  invariant(utxo !== undefined, "a wallet has its allocation");
  const address = keyHashOf(walletKey(to).publicKey);
  const small = Array.from({ length: count - 1 }, () => ({ value: SMALL, address }));
  const fee = { free: 0n, rich: -FEE, unsigned: FEE, stolen: FEE, none: usual }[fault ?? "none"];
  const value = utxo.value - fee - SMALL * BigInt(count - 1);
  const body: TransactionBody = {
    version: 1,
    inputs: [utxo.outPoint],
    outputs: [{ value, address }, ...small],
    payload: new Uint8Array(0),
  };
  const key = walletKey(fault === "stolen" ? to : from);
  const signed = key.sign(txSignBytes(genesisHash, txidOf(body)));
  const signature = fault === "unsigned" ? new Uint8Array(signed.length) : signed;
  return { body, witnesses: [{ publicKey: key.publicKey, signature }] };
}

interface Funding {
  /** What the request locks. */
  readonly locked?: bigint;
  /** Spent instead of the wallet's genesis allocation. */
  readonly coin?: { readonly outPoint: OutPoint; readonly value: bigint } | undefined;
}

/** Spends the coin of a wallet to itself, with a request in the payload. */
export function requesting(
  { genesisHash, state }: Chain,
  wallet: number,
  payloadFor: (firstInput: OutPoint) => Uint8Array,
  { locked = 0n, coin }: Funding = {},
): Transaction {
  const utxo = state.utxos[wallet];
  invariant(utxo !== undefined, "a wallet has its allocation");
  const { outPoint, value } = coin ?? utxo;
  const outputs = [{ value: value - FEE - locked, address: utxo.address }];
  const body = { version: 1, inputs: [outPoint], outputs, payload: payloadFor(outPoint) };
  const key = walletKey(wallet);
  const signature = key.sign(txSignBytes(genesisHash, txidOf(body)));
  return { body, witnesses: [{ publicKey: key.publicKey, signature }] };
}

/** Spends the only coin of a wallet to itself: the output of `previous`, or else its genesis allocation. */
export function paymentAfter(chain: Chain, wallet: number, previous?: Transaction): Transaction {
  const output = previous?.body.outputs[0];
  if (previous === undefined || output === undefined)
    return payment(chain, { from: wallet, to: wallet, outputs: 1 });
  const { minFee, feePermille } = chain.genesis.parameters;
  const fee = minFee + (output.value * BigInt(feePermille)) / 1_000n;
  const inputs = [{ txid: txidOf(previous.body), index: 0 }];
  const body = { ...previous.body, inputs, outputs: [{ ...output, value: output.value - fee }] };
  const key = walletKey(wallet);
  const signature = key.sign(txSignBytes(chain.genesisHash, txidOf(body)));
  return { body, witnesses: [{ publicKey: key.publicKey, signature }] };
}

/** A key whose signatures fakeVerify accepts. */
function fakeKey(publicKey: Uint8Array): SigningKey {
  return { publicKey, sign: (message) => fakeSign(message, publicKey), destroy: () => undefined };
}

/** 32 bytes that differ in the first four, which is all that the fake signatures bind. */
function keyBytes(kind: number, index: number): Uint8Array {
  const bytes = new Uint8Array(32).fill(0xa5);
  bytes.set([kind, index >> 8, index & 0xff]);
  return bytes;
}

export const walletKey = (index: number): SigningKey => fakeKey(keyBytes(3, index));
export const ownerKey = (index: number): SigningKey => fakeKey(keyBytes(10, index));
const nodeKey = (index: number): Uint8Array => keyBytes(2, index);

/** A joiner's keys are real, because the ledger checks that they are valid points. */
interface Joiner {
  readonly vote: SigningKey;
  readonly node: SigningKey;
}

/** A key that is a valid point. */
export const soundKey = (kind: number, index: number): SigningKey =>
  fakeKey(publicKeyOf(keyBytes(kind, index)));

/** For a vote that closes the network. */
export const ADMISSION_SIGNER: SigningKey = soundKey(7, 0);
export const ADMISSION_KEY: Uint8Array = ADMISSION_SIGNER.publicKey;

const newJoiner = (index: number): Joiner => ({
  vote: soundKey(4, index),
  node: soundKey(5, index),
});

/** The keys of `count` joiners, sorted by public key. */
const joinersOf = (count: number): readonly Joiner[] =>
  Array.from({ length: count }, (_, index) => newJoiner(index)).sort((a, b) =>
    compareBytes(a.vote.publicKey, b.vote.publicKey),
  );

const PARAMETERS: Genesis["parameters"] = {
  rulesVersion: 4,
  minBlockMs: 5,
  emptyBlockIntervalMs: 20,
  maxBlockBytes: 64 * 1024,
  maxBlockTxs: 100,
  minFee: 1000n,
  feePermille: 1,
  dust: 546n,
  maxEvidenceAgeBlocks: 120_960,
  validatorBond: 1_000_000n,
  minValidators: 4,
  // Enough for a run in which the set changes. The ledger's tests cover the limit itself.
  setChangesPerEpoch: 8,
  maxSilentBlocks: 0,
  // Short enough for several reward slots in a run.
  slotReward: 1_000_000n,
  rewardSlotMs: 500,
  precisionMs: 100,
  messageDelayMs: 500,
  faultInjection: true,
};

function newChain(validators: number, options: ChainOptions): Chain {
  const { joiners = 0, wallets = WALLETS } = options;
  const keys = Array.from({ length: validators }, (_, index) => fakeKey(keyBytes(1, index)));
  const proof = new Uint8Array(64);
  const genesis: Genesis = {
    chainId: "sim-1",
    profile: "Devnet",
    nonce: new Uint8Array(32).fill(validators),
    timeMs: 1_000_000,
    parameters: { ...PARAMETERS, ...options.parameters },
    validators: keys.map(({ publicKey }, index) => ({
      name: `v${index}`,
      publicKey,
      nodeKey: nodeKey(index),
      possession: proof,
      nodePossession: proof,
      ...(options.hasOwners === true && { owner: keyHashOf(ownerKey(index).publicKey) }),
    })),
    allocations: Array.from({ length: wallets + REQUESTS * joiners }, (_, index) => ({
      address: keyHashOf(walletKey(index).publicKey),
      amount: ALLOCATION + BigInt(index),
    })),
  };
  const genesisHash = genesisHashOf(genesis);
  const state = genesisState(genesis, genesisHash);
  const { supply, validatorState } = state.head;
  const coins = validatorState.members.reduce((sum, { bond }) => sum + bond, supply);
  const joining = joinersOf(joiners);
  const later = joining.map(({ vote, node }) => ({
    publicKey: vote.publicKey,
    nodeKey: node.publicKey,
    power: 1,
  }));
  const set = [...validatorSetOf(genesis), ...later];
  return {
    genesis,
    genesisHash,
    state,
    set,
    founders: validators,
    keys: [...keys, ...joining.map(({ vote }) => vote)],
    spareKeys: joiners === 0 ? [] : set.map((_, index) => soundKey(6, index)),
    joiners: new Map(joining.map((joiner, i) => [validators + i, joiner])),
    nodeIds: set.map((validator) => nodeIdOf(validator.nodeKey)),
    coins,
  };
}

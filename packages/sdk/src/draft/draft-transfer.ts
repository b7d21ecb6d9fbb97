// Drafts a payment: fetches the chain, fee rules and coins from the node, builds the transaction and verifies its coins.
// It needs addresses only, so the keys may be on another machine.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { outPointText } from "@timecoin/protocol/codec/out-point";
import { type AddressNetwork, decodeAddress } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf, type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import type { OutPoint, Satoshi, TransactionBody } from "@timecoin/protocol/types/chain";
import { CodedError, fail, invariant, orThrow, type Result } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { ask, type RpcClient } from "../client/rpc-client.ts";
import {
  buildSweep,
  buildTransfer,
  byValue,
  type Coin,
  MAX_COINS,
  type Transfer,
  type TransferRequest,
} from "./build-transfer.ts";
import { checkInput, type InputTrust } from "./check-inputs.ts";
import { type CoinList, listCoins, type OwnedCoin } from "./list-coins.ts";
import { provableAmong } from "./provable-coins.ts";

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
  baseHeight: z.int(),
  readyblockhash: hash,
  caughtUp: z.boolean(),
});
const MempoolInfo = z.object({
  minFeeSatoshi: satoshi,
  feePermille: z.int().min(0).max(1000),
  dustSatoshi: satoshi,
  rulesVersion: z.int().min(0),
});

/** A validator request that a payment carries, and the bond that it locks. */
export interface ValidatorRequest {
  readonly locked: Satoshi;
  readonly payloadFor: (context: {
    readonly genesisHash: Uint8Array;
    /** A recent block, for a ready request. */
    readonly headHash: Uint8Array;
    readonly firstInput: OutPoint;
  }) => Uint8Array;
}

/** The same with a key that signs asynchronously. */
export interface AsyncValidatorRequest extends Pick<ValidatorRequest, "locked"> {
  readonly payloadFor: (
    ...context: Parameters<ValidatorRequest["payloadFor"]>
  ) => Uint8Array | Promise<Uint8Array>;
}

export interface Receiver {
  readonly to: string;
  readonly amount: Satoshi;
}

/** What a payment does. Change and merged coins go to the first paying address that has a coin in it. */
export type Spending =
  /** Pays each receiver. */
  | { readonly kind: "pay"; readonly receivers: readonly [Receiver, ...Receiver[]] }
  /** Pays all coins, less the fee. */
  | { readonly kind: "all"; readonly to: string }
  /** Turns the smallest coins into one. Default: from 2 to as many as fit. */
  | {
      readonly kind: "merge";
      readonly minCoins?: number | undefined;
      readonly maxCoins?: number | undefined;
    };

export interface DraftTerms {
  readonly client: RpcClient;
  readonly leastFee: Satoshi;
  /** Refuse to pay more; undefined for the usual limit (build-transfer.ts). */
  readonly maxFee: Satoshi | undefined;
  /** An extra fee, taken from the change, so that two equal payments become two transactions. */
  readonly salt: Satoshi;
  /** A random number, which makes them differ if the fee limit leaves nothing for the salt (build-transfer.ts). */
  readonly splitAt?: Satoshi;
  /** Pins the network: nothing is drafted for a node of another one. */
  readonly genesisHash?: string | undefined;
  /** Coins that open payments spend, as TXID:INDEX. */
  readonly reserved?: ReadonlySet<string>;
  /** Pins the network, and the values of genesis outputs. */
  readonly genesis: Genesis | undefined;
  readonly validatorRequest?: AsyncValidatorRequest;
  /** Only this many of the largest coins are considered. Default: 10,000. */
  readonly mostCoins?: number;
  /** Trust the node's values for coins whose transactions it has pruned. */
  readonly isNodeTrusted: boolean;
  /** If the final coins do not suffice, spend the change of pending payments too. */
  readonly spendsPendingChange?: boolean;
}

export interface DraftRequest extends DraftTerms {
  /** The paying addresses on the node's network. */
  readonly from: (network: AddressNetwork) => readonly string[];
  readonly spending: Spending;
}

export interface DraftInput extends OwnedCoin {
  /** The transaction that created it, as hex. Absent for a reward, a bond, a genesis coin, and one taken on trust. */
  readonly maker: string | undefined;
}

/** A transaction without its signatures. */
export interface Draft extends Pick<Transfer, "changeOutputs" | "isDistinct"> {
  readonly genesisHash: Uint8Array;
  readonly network: AddressNetwork;
  readonly body: TransactionBody;
  /** In the order of the body's inputs. */
  readonly inputs: readonly DraftInput[];
  readonly fee: Satoshi;
  /** The value of the outputs at the end that are change; 0 if there are none. */
  readonly change: Satoshi;
  /** The bond that it locks. */
  readonly locked: Satoshi;
}

/**
 * If a block commits a pending payment while the node reads the coins, the list shows that payment's coins as spent,
 * and lacks its change. The next list then differs. So a list counts as complete only if the next one agrees with it.
 * This limit ends the search if other processes keep paying from the same address.
 */
const MAX_PENDING_LOOKS = 8;
/** Ends the search for provable coins at a node that keeps losing them. */
const MAX_CHOICES = 8;

export const keyHashIn = (address: string, network: AddressNetwork): Uint8Array =>
  orThrow(decodeAddress(address, network), `address ${address} `);

type Pin = Pick<DraftTerms, "client" | "genesis" | "genesisHash">;

async function chainOf({ client, genesis, genesisHash }: Pin): Promise<z.output<typeof ChainInfo>> {
  const chain = await ask(client, "getblockchaininfo", {}, ChainInfo);
  const pinned = genesis === undefined ? genesisHash : toHex(genesisHashOf(genesis));
  if (pinned !== undefined && pinned !== chain.genesisHash) {
    throw new CodedError(
      "CLI_CHAIN_MISMATCH",
      `${client.url} serves ${chain.chainId} with genesis ${chain.genesisHash}, not ${genesis?.chainId ?? pinned}`,
    );
  }
  if (chain.caughtUp) return chain;
  throw new CodedError(
    "NODE_BEHIND",
    `${client.url} is still catching up at block ${chain.blocks}`,
  );
}

type Builder = (
  coins: readonly Coin[],
  rules: TransferRequest["rules"],
  changeTo: Uint8Array,
) => Result<Transfer>;

/** @throws CodedError ADDRESS_… */
function builderOf(request: DraftRequest, { addresses, network }: Payers): Builder {
  const { spending, validatorRequest, leastFee, maxFee, salt, splitAt } = request;
  if (spending.kind === "all") {
    const to = keyHashIn(spending.to, network);
    return (coins, rules) => {
      const sweep = { coins, to, leastFee, maxFee, rules };
      const plain = buildSweep(sweep);
      if (!plain.ok || !addresses.includes(spending.to)) return plain;
      // This excludes what a restore has undone, so it must differ from an undone sweep of the same coins.
      const salted = buildSweep({ ...sweep, leastFee: plain.value.fee + (salt ?? 0n) });
      return salted.ok ? salted : plain;
    };
  }
  if (spending.kind === "merge") {
    const { minCoins = 2, maxCoins = MAX_COINS } = spending;
    return (all, rules, changeTo) => {
      if (all.length < minCoins)
        return fail(
          "NOTHING_TO_MERGE",
          `a merge needs ${minCoins} coins, and ${all.length} can be spent`,
        );
      const coins = all.toSorted(byValue).slice(0, Math.min(maxCoins, MAX_COINS));
      return buildSweep({ coins, to: changeTo, leastFee, maxFee, rules });
    };
  }
  const outputOf = ({ to, amount }: Receiver) => ({
    address: keyHashIn(to, network),
    value: amount,
  });
  const { address: to, value } = outputOf(spending.receivers[0]);
  const others = spending.receivers.slice(1).map(outputOf);
  const terms = {
    to,
    others,
    locked: validatorRequest?.locked ?? 0n,
    leastFee,
    maxFee,
    salt,
    splitAt,
  };
  return (coins, rules, changeTo) => {
    // A request pays its sender, so any amount will do that the rules allow.
    const amount = validatorRequest !== undefined && value < rules.dust ? rules.dust : value;
    return buildTransfer({ ...terms, coins, amount, rules, changeTo });
  };
}

/** The listed coins that a transaction spends, in the order of its inputs. */
function coinsOf({ inputs }: TransactionBody, list: CoinList): readonly OwnedCoin[] {
  const listed = new Map(list.coins.map((coin) => [outPointText(coin.outPoint), coin]));
  return inputs.map(outPointText).map((name) => {
    const coin = listed.get(name);
    if (coin !== undefined) return coin;
    const reason = `${name} is not a coin that the paying addresses can spend${list.note}`;
    throw new CodedError("TX_INPUT_MISSING", reason);
  });
}

/** The chain, and who pays on it. */
interface Payers {
  readonly genesisHash: Uint8Array;
  readonly headHash: Uint8Array;
  readonly network: AddressNetwork;
  readonly addresses: readonly [string, ...string[]];
  /** The node's lowest block. */
  readonly baseHeight?: number | undefined;
}

/** @throws CodedError CLI_CHAIN_MISMATCH or NODE_BEHIND */
export async function payersOf(request: Pin & Pick<DraftRequest, "from">): Promise<Payers> {
  const chain = await chainOf(request);
  const network = addressNetworkOf(chain.profile);
  const [first, ...others] = new Set(request.from(network));
  if (first === undefined) throw new CodedError("FUNDS_INSUFFICIENT", "no address pays");
  return {
    genesisHash: fromHex(chain.genesisHash, 32),
    headHash: fromHex(chain.readyblockhash, 32),
    network,
    addresses: [first, ...others],
    baseHeight: chain.baseHeight,
  };
}

export async function feeRulesOf(client: RpcClient): Promise<TransferRequest["rules"]> {
  const info = await ask(client, "getmempoolinfo", {}, MempoolInfo);
  const { minFeeSatoshi: minFee, dustSatoshi: dust, feePermille, rulesVersion } = info;
  return { minFee, dust, feePermille, rulesVersion };
}

type Choice = Omit<Transfer, "coins"> & {
  readonly coins: readonly OwnedCoin[];
  /** Set if it spends coins of pruned blocks: why the other coins do not suffice. */
  readonly shortfall: string | undefined;
};

/** The payment from the provable coins if they suffice, and otherwise from all. */
function choiceAmong(
  list: CoinList,
  provable: readonly OwnedCoin[],
  { addresses, network }: Payers,
  build: (coins: readonly Coin[], changeTo: Uint8Array) => Result<Transfer>,
): Choice {
  const first = keyHashIn(addresses[0], network);
  const preferred = build(provable, first);
  const isShort = !preferred.ok && provable.length < list.coins.length;
  const offered = isShort ? list.coins : provable;
  const payer = addresses.length === 1 ? addresses[0] : `${addresses.length} addresses`;
  const made = orThrow(isShort ? build(offered, first) : preferred, `from ${payer}${list.note}: `);
  const chosen = {
    coins: coinsOf(made.body, list),
    shortfall: isShort ? preferred.reason : undefined,
  };
  // A node finds pending change through the spent coins of the same address, and no other.
  const owners = new Set(chosen.coins.map(({ address }) => address));
  const keeper = addresses.find((address) => owners.has(address));
  if (keeper === undefined || keeper === addresses[0]) return { ...made, ...chosen };
  return { ...orThrow(build(offered, keyHashIn(keeper, network))), ...chosen };
}

/**
 * Final coins come first: a payment that spends pending change is lost if the earlier one is. Coins of pruned blocks
 * come last, but a payment of all coins never leaves them behind.
 */
async function choose(request: DraftRequest, payers: Payers): Promise<Choice> {
  const { client, mostCoins: limit, spending, reserved, spendsPendingChange = false } = request;
  const { addresses, network } = payers;
  const builder = builderOf(request, payers);
  const first = keyHashIn(addresses[0], network);
  const rules = await feeRulesOf(client);
  const build = (coins: readonly Coin[], changeTo: Uint8Array) => builder(coins, rules, changeTo);
  const takesAny = request.isNodeTrusted || spending.kind === "all";
  let previousState: string | undefined;
  for (let look = 0; ; look++) {
    const list = await listCoins({ client, addresses, limit, pendingChange: look > 0, reserved });
    const provable = takesAny ? list.coins : provableAmong(list.coins, payers);
    const built = build(provable, first);
    const needsAll = built.ok
      ? spending.kind === "all"
      : built.code === "FUNDS_INSUFFICIENT" || built.code === "FUNDS_FRAGMENTED";
    const isComplete = !list.isAnyHeld || (look > 1 && list.pendingState === previousState);
    previousState = list.pendingState;
    if (needsAll && spendsPendingChange && !isComplete && look < MAX_PENDING_LOOKS) continue;
    if (needsAll && list.lacksOpenPayment) {
      const reason = `${client.url} lacks an earlier payment from ${addresses[0]}, whose change this one needs`;
      throw new CodedError("NODE_BEHIND", reason);
    }
    return choiceAmong(list, provable, payers, build);
  }
}

/** Verifies each coin's value, and adds its proof. */
export async function proven(
  coins: readonly OwnedCoin[],
  terms: Pick<DraftTerms, "client" | "genesis" | "isNodeTrusted">,
  { genesisHash, network }: Payers,
): Promise<readonly DraftInput[]> {
  const makers: InputTrust["makers"] = new Map();
  const inputs: DraftInput[] = [];
  for (const coin of coins) {
    const trust = { ...terms, genesisHash, makers, address: keyHashIn(coin.address, network) };
    inputs.push({ ...coin, maker: await checkInput(coin, trust) });
  }
  return inputs;
}

/** A node may prune a chosen coin's block before it is asked for the proof. The coins are then chosen again. */
async function chooseProven(
  request: DraftRequest,
  payers: Payers,
): Promise<Omit<Transfer, "coins"> & Pick<Draft, "inputs">> {
  let { baseHeight = 1 } = payers;
  for (let choices = 1; ; choices++) {
    const { coins, shortfall, ...made } = await choose(request, { ...payers, baseHeight });
    try {
      return { ...made, inputs: await proven(coins, request, payers) };
    } catch (cause) {
      if (!(cause instanceof CodedError) || cause.code !== "COIN_UNPROVEN") throw cause;
      const { code, message, details } = cause;
      if (shortfall !== undefined) {
        const reason = `${message}. Without the coins of pruned blocks, ${shortfall}`;
        throw new CodedError(code, reason, { cause, details });
      }
      const height = Number(details["coinHeight"]);
      if (height < baseHeight || choices === MAX_CHOICES) throw cause;
      baseHeight = height + 1;
    }
  }
}

/** Nothing is signed or submitted. */
export async function draftTransfer(request: DraftRequest): Promise<Draft> {
  const { validatorRequest } = request;
  const payers = await payersOf(request);
  const { genesisHash, headHash, network } = payers;
  const made = await chooseProven(request, payers);
  const [firstInput] = made.body.inputs;
  invariant(firstInput !== undefined, "a payment spends something");
  const payload = await validatorRequest?.payloadFor({ genesisHash, headHash, firstInput });
  const body = payload === undefined ? made.body : { ...made.body, payload };
  return { ...made, genesisHash, network, body, locked: validatorRequest?.locked ?? 0n };
}

/** What a signer needs of a draft. It works out the fee and the change itself. */
export type ProvenBody = Pick<Draft, "genesisHash" | "network" | "body" | "inputs">;

/** Finds the owners and proofs of the coins of a transaction that was built elsewhere. */
export async function proveBody(
  body: TransactionBody,
  request: Omit<DraftRequest, "spending">,
): Promise<ProvenBody> {
  const payers = await payersOf(request);
  const { genesisHash, network, addresses } = payers;
  const { client, mostCoins: limit, spendsPendingChange: pendingChange = false } = request;
  const list = await listCoins({ client, addresses, limit, pendingChange });
  return { genesisHash, network, body, inputs: await proven(coinsOf(body, list), request, payers) };
}

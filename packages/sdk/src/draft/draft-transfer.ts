// Drafts a transaction: chooses among the coins that a node offers, and adds the payment's terms. It needs addresses only,
// so the keys may be on another machine. Under rules before version 4 the transaction has no terms, and so the values of
// its coins are verified.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { outPointText } from "@timecoin/protocol/codec/out-point";
import {
  type AddressNetwork,
  CANCELLATION_REFERENCE,
  decodeAddress,
  decodeReceiver,
} from "@timecoin/protocol/crypto/address";
import { payoutIdOf } from "@timecoin/protocol/crypto/ids";
import { isNamed, type OrderLine } from "@timecoin/protocol/crypto/payment-id";
import type { Genesis } from "@timecoin/protocol/genesis";
import { TX_VERSION_WITH_TERMS } from "@timecoin/protocol/ledger/params";
import type {
  OutPoint,
  PaymentTerms,
  Satoshi,
  TransactionBody,
  UnixMs,
} from "@timecoin/protocol/types/chain";
import {
  CodedError,
  fail,
  invariant,
  ok,
  orThrow,
  type Result,
} from "@timecoin/protocol/types/errors";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import * as z from "zod/mini";
import { ask, type RpcClient } from "../client/rpc-client.ts";
import { HashText } from "../validate.ts";
import {
  buildSweep,
  buildTransfer,
  byValue,
  MAX_COINS,
  SMALL_FEE,
  sumOf,
  type Transfer,
} from "./build-transfer.ts";
import { checkInput, type InputTrust } from "./check-inputs.ts";
import type { CoinOffer } from "./coin-offer.ts";
import type { CoinQueue, Hold, Patience } from "./coin-queue.ts";
import { listCoins, MAX_UNSPENT, type OwnedCoin } from "./list-coins.ts";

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
  /** An address, with or without a reference. */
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
      /** One of the paying addresses, in place of the first that has a coin in it. */
      readonly to?: string | undefined;
    };

export interface FeeTerms {
  /** Pay at least this fee. */
  readonly leastFee?: Satoshi | undefined;
  /** Refuse to pay more. Default: the usual limit (build-transfer.ts). */
  readonly maxFee?: Satoshi | undefined;
}

/** What to draft, and at which fee. */
export interface DraftOrder extends FeeTerms {
  readonly spending: Spending;
  readonly validatorRequest?: AsyncValidatorRequest | undefined;
  /** Under older rules, only this many of an address's largest coins are considered. Default: 1,000. */
  readonly mostCoins?: number | undefined;
}

/** The node that drafts, and its network. */
export interface DraftSource extends Patience {
  readonly client: RpcClient;
  readonly genesisHash: string;
  readonly network: AddressNetwork;
  /** Proves the values of genesis outputs. */
  readonly genesis: Genesis | undefined;
  /** Trust the node's values for coins whose transactions it has pruned. */
  readonly isNodeTrusted: boolean;
  /** Shared by the concurrent payments of a client. */
  readonly coins: CoinQueue;
}

export type PaymentIdentity = Omit<PaymentTerms, "fee" | "references">;

export interface DraftRequest extends Omit<DraftOrder, "spending"> {
  readonly addresses: readonly string[];
  /** A cancellation pays a coin back to its owner, or these coins to `to`. */
  readonly spending:
    | Spending
    | { readonly kind: "cancel"; readonly to: string; readonly coins?: readonly OwnedCoin[] };
  /** Gets the time of the node's newest block. It is not called under older rules. */
  readonly identify: (headTimeMs: UnixMs) => PaymentIdentity;
  /** If set, older rules are refused, and the error names this as what needs the newer ones. */
  readonly needsTerms?: string | undefined;
  /** The name of its hold. */
  readonly name: unknown;
  /** A pending transaction of the same payment, which this one must outbid. */
  readonly replaces?: { readonly txid: string; readonly fee: Satoshi } | undefined;
  /** Whether it also spends small coins that it does not need. */
  readonly tidies?: boolean;
}

export interface DraftInput extends OwnedCoin {
  /** For version 1: the transaction that created it, as hex. Absent for a reward, a bond, a genesis coin, and one taken on trust. */
  readonly maker?: string | undefined;
}

/** What a signer needs of a draft. It works out the fee and the change itself. */
export interface ProvenBody {
  readonly genesisHash: Uint8Array;
  readonly network: AddressNetwork;
  readonly body: TransactionBody;
  /** In the order of the body's inputs. */
  readonly inputs: readonly DraftInput[];
}

/** A transaction without its signatures. */
export interface Draft extends ProvenBody {
  readonly fee: Satoshi;
  /** The value of the last output if that is change; otherwise 0. */
  readonly change: Satoshi;
  /** The bond that it locks. */
  readonly locked: Satoshi;
}

/** A payment spends at most this many small coins that it does not need. */
const MAX_SMALL_COINS = 4;

export const keyHashIn = (address: string, network: AddressNetwork): Uint8Array =>
  orThrow(decodeAddress(address, network), `address ${address} `);

/** What an order pays. An amount that it leaves open is 0, and a merge has no address. @throws CodedError ADDRESS_… */
export function linesOf(
  spending: DraftRequest["spending"],
  network: AddressNetwork,
): readonly OrderLine[] {
  const lineOf = (to: string, value: Satoshi): OrderLine => ({
    ...orThrow(decodeReceiver(to, network), `address ${to} `),
    value,
  });
  if (spending.kind === "pay")
    return spending.receivers.map(({ to, amount }) => lineOf(to, amount));
  return [
    spending.kind === "merge"
      ? { address: new Uint8Array(20), value: 0n }
      : lineOf(spending.to, 0n),
  ];
}

export function rulesTooOld(what: string, rulesVersion: number): CodedError {
  const reason = `${what} needs rules version ${PAYMENT_ID_RULES}, and the chain has version ${rulesVersion}. Its validators must first vote for them: time-cli governance propose --rules-version ${PAYMENT_ID_RULES}`;
  return new CodedError("RULES_TOO_OLD", reason);
}

type Choice = Omit<Transfer, "coins"> & {
  readonly coins: readonly OwnedCoin[];
  readonly offer: CoinOffer;
};

/** Chooses coins for one request. */
class Chooser {
  readonly #source: DraftSource;
  readonly #request: DraftRequest;
  readonly lines: readonly OrderLine[];

  constructor(source: DraftSource, request: DraftRequest) {
    this.#source = source;
    this.#request = request;
    this.lines = linesOf(request.spending, source.network);
  }

  /** What the payment needs besides the rules' fee. */
  get satoshi(): Satoshi {
    const { validatorRequest, leastFee = 0n, replaces } = this.#request;
    return sumOf(this.lines) + (validatorRequest?.locked ?? 0n) + leastFee + (replaces?.fee ?? 0n);
  }

  choose(offer: CoinOffer): Result<Choice> {
    const { needsTerms, addresses, tidies } = this.#request;
    const needs = this.lines.some(({ reference }) => reference)
      ? "an address with a reference"
      : needsTerms;
    const { rulesVersion } = offer.rules;
    if (needs !== undefined && rulesVersion < PAYMENT_ID_RULES)
      throw rulesTooOld(needs, rulesVersion);
    const built = this.#listChoices(offer).reduce<Result<Transfer>>(
      (best, coins) => (best.ok ? best : this.#build(offer, coins, addresses[0])),
      fail("FUNDS_INSUFFICIENT", ""),
    );
    if (!built.ok) return this.#explain(built, offer);
    // A node finds pending change through the spent coins of the same address, and no other.
    const coins = built.value.coins as readonly OwnedCoin[];
    const owners = new Set(coins.map(({ address }) => address));
    const small = offer.smallCoins.filter((coin) => tidies && owners.has(coin.address));
    const keeper = addresses.find((address) => owners.has(address));
    const made = this.#build(offer, coins, keeper, small.slice(0, MAX_SMALL_COINS));
    return made.ok
      ? ok({ ...made.value, coins: made.value.coins as readonly OwnedCoin[], offer })
      : made;
  }

  /**
   * The coins to try, in this order. A payment that spends pending change is lost if the earlier one is, and version 1
   * needs a proof that a node lacks for a coin of a pruned block.
   */
  #listChoices({ coins, baseHeight = 1 }: CoinOffer): readonly (readonly OwnedCoin[])[] {
    const { spending } = this.#request;
    const { network, isNodeTrusted } = this.#source;
    if (spending.kind === "all") return [coins];
    if (spending.kind === "cancel" && spending.coins !== undefined) return [spending.coins];
    const provable = coins.filter(({ outPoint, value, height = 0, address }) => {
      if (isNodeTrusted || height === 0 || height >= baseHeight) return true;
      return equalBytes(
        outPoint.txid,
        payoutIdOf({ height, value, address: keyHashIn(address, network) }),
      );
    });
    const final = (some: readonly OwnedCoin[]) => some.filter(({ isPending }) => !isPending);
    return spending.kind === "merge"
      ? [final(provable), final(coins)]
      : [final(provable), provable, coins];
  }

  #build(
    { rules }: CoinOffer,
    coins: readonly OwnedCoin[],
    keeper = "",
    extra: readonly OwnedCoin[] = [],
  ): Result<Transfer> {
    const { spending, validatorRequest, leastFee: least = 0n, maxFee, replaces } = this.#request;
    const outbid = replaces === undefined ? 0n : replaces.fee + (rules.minFee || 1n);
    // The payer has accepted the fee of the transaction that this one replaces.
    const limit = maxFee ?? (replaces && replaces.fee + SMALL_FEE);
    const terms = { coins, rules, maxFee: limit, leastFee: outbid > least ? outbid : least };
    const [first, ...others] = this.lines.map(({ address, value }) => ({ address, value }));
    invariant(first !== undefined, "an order has a line");
    const [to, changeTo] = [first.address, keyHashIn(keeper, this.#source.network)];
    if (spending.kind === "merge") {
      const { minCoins = 2, maxCoins = MAX_COINS } = spending;
      if (coins.length < minCoins)
        return fail(
          "NOTHING_TO_MERGE",
          `a merge needs ${minCoins} coins, and ${coins.length} can be spent`,
        );
      const smallest = coins.toSorted(byValue).slice(0, Math.min(maxCoins, MAX_COINS));
      return buildSweep({
        ...terms,
        coins: smallest,
        to: keyHashIn(spending.to ?? keeper, this.#source.network),
      });
    }
    if (spending.kind === "all" || "coins" in spending) return buildSweep({ ...terms, to });
    if (spending.kind === "cancel") {
      // Any coins do that pay the fee, and they return to their owner.
      const cheapest = buildTransfer({ ...terms, to, changeTo, amount: rules.dust || 1n });
      return cheapest.ok
        ? buildSweep({ ...terms, to: changeTo, coins: cheapest.value.coins })
        : cheapest;
    }
    // A request pays its sender, so any amount will do that the rules allow.
    const amount = validatorRequest && first.value < rules.dust ? rules.dust : first.value;
    const locked = validatorRequest?.locked ?? 0n;
    return buildTransfer({ ...terms, to, changeTo, amount, others, locked, extra });
  }

  #explain(
    { code, reason }: Result<Transfer> & { readonly ok: false },
    offer: CoinOffer,
  ): Result<never> {
    const { addresses } = this.#request;
    const { coins, held, isCut, balance = this.satoshi } = offer;
    const payer = addresses.length === 1 ? addresses[0] : `${addresses.length} addresses`;
    const note = held === 0n ? "" : ` (pending payments spend coins of ${formatTime(held)} TIME)`;
    if (!isCut || code !== "FUNDS_INSUFFICIENT")
      return fail(code, `from ${payer}${note}: ${reason}`);
    return balance < this.satoshi
      ? fail(code, `from ${payer}: the balance is only ${formatTime(balance)} TIME`)
      : fail(
          "FUNDS_FRAGMENTED",
          `from ${payer}${note}: of the ${coins.length} largest coins, ${reason}`,
        );
  }
}

/** Verifies each coin's value, and adds its proof. */
async function prove(
  coins: readonly OwnedCoin[],
  source: DraftSource,
): Promise<readonly DraftInput[]> {
  const makers: InputTrust["makers"] = new Map();
  const genesisHash = fromHex(source.genesisHash, 32);
  const inputs: DraftInput[] = [];
  for (const coin of coins) {
    const trust = {
      ...source,
      genesisHash,
      makers,
      address: keyHashIn(coin.address, source.network),
    };
    inputs.push({ ...coin, maker: await checkInput(coin, trust) });
  }
  return inputs;
}

const Ready = z.object({ readyblockhash: HashText });

async function withPayload(
  body: TransactionBody,
  source: DraftSource,
  request: AsyncValidatorRequest | undefined,
) {
  const [firstInput] = body.inputs;
  if (request === undefined || firstInput === undefined) return body;
  const { readyblockhash } = await ask(source.client, "getblockchaininfo", {}, Ready);
  const [genesisHash, headHash] = [fromHex(source.genesisHash, 32), fromHex(readyblockhash, 32)];
  return { ...body, payload: await request.payloadFor({ genesisHash, headHash, firstInput }) };
}

function withTerms(
  { body, fee, offer }: Choice,
  request: DraftRequest,
  lines: readonly OrderLine[],
): TransactionBody {
  if (offer.rules.rulesVersion < PAYMENT_ID_RULES) return body;
  const identity = request.identify(offer.timeMs);
  const references =
    request.spending.kind === "cancel" && !isNamed(identity)
      ? [{ index: 0, reference: CANCELLATION_REFERENCE }]
      : lines.flatMap(({ reference }, index) => (reference ? [{ index, reference }] : []));
  return { ...body, version: TX_VERSION_WITH_TERMS, terms: { ...identity, fee, references } };
}

/** Nothing is signed or submitted. The caller must release the hold. */
export async function draftTransfer(
  source: DraftSource,
  request: DraftRequest,
): Promise<Draft & { readonly hold: Hold }> {
  const { spending, validatorRequest } = request;
  const chooser = new Chooser(source, request);
  const choice = await source.coins.choose({
    ...request,
    source,
    satoshi: spending.kind === "all" || spending.kind === "merge" ? undefined : chooser.satoshi,
    outputs: chooser.lines.length + 1,
    replaces: request.replaces?.txid,
    takesAll: spending.kind === "all",
    isUrgent: spending.kind === "cancel",
    build: (offer) => chooser.choose(offer),
  });
  const { coins, fee, change, hold } = choice;
  try {
    const plain = withTerms(choice, request, chooser.lines);
    const inputs = plain.terms === undefined ? await prove(coins, source) : coins;
    const body = await withPayload(plain, source, validatorRequest);
    const [genesisHash, locked] = [fromHex(source.genesisHash, 32), validatorRequest?.locked ?? 0n];
    return { genesisHash, network: source.network, body, inputs, fee, change, locked, hold };
  } catch (error) {
    source.coins.release(hold);
    throw error;
  }
}

/** Finds the owners and proofs of the coins of a transaction that was built elsewhere. */
export async function proveBody(
  source: DraftSource,
  body: TransactionBody,
  addresses: readonly string[],
): Promise<ProvenBody> {
  const { client, network } = source;
  const list = await listCoins({ client, addresses, limit: MAX_UNSPENT, pendingChange: true });
  const listed = new Map(list.coins.map((coin) => [outPointText(coin.outPoint), coin]));
  const coins = body.inputs.map(outPointText).map((name) => {
    const coin = listed.get(name);
    if (coin !== undefined) return coin;
    throw new CodedError(
      "TX_INPUT_MISSING",
      `${name} is not a coin that the paying addresses can spend`,
    );
  });
  const inputs = body.terms === undefined ? await prove(coins, source) : coins;
  return { genesisHash: fromHex(source.genesisHash, 32), network, body, inputs };
}

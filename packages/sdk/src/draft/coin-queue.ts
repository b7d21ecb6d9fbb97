// Gives the concurrent payments of one client different coins. This only saves them retries: the ledger keeps each
// payment safe. Payments choose in turn, and those that wait share one offer, so fifty of them need two requests. A
// payment holds its coins until it ends. One that finds no free coin waits until a node has accepted an earlier payment,
// and then gets that payment's change.

import { outPointText } from "@timecoin/protocol/codec/out-point";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import { CodedError, orThrow, type Result } from "@timecoin/protocol/types/errors";
import { MAX_TX_INPUTS } from "@timecoin/protocol/types/limits";
import { MAX_TIMER_MS, pause, unlessAborted } from "../client/pause.ts";
import type { RpcClient } from "../client/rpc-client.ts";
import { AddressTurns } from "./address-turns.ts";
import { type CoinOffer, type CoinWish, requestCoins } from "./coin-offer.ts";
import type { OwnedCoin } from "./list-coins.ts";

/** An offer is for at most this many payments. */
const MAX_SHARING = 256;
/** A payment that would need more coins of another payment's offer asks for larger ones. */
const MAX_SHARED_COINS = 12;

export interface Patience {
  readonly leftMs: () => number;
  readonly signal?: AbortSignal | undefined;
}

export const notStarted = (): CodedError =>
  new CodedError(
    "PAYMENT_NOT_STARTED",
    "the time was over before the payment could be sent. Nothing was paid",
  );

/** @throws the signal's reason; CodedError PAYMENT_NOT_STARTED. */
export async function waitInTime(event: Promise<unknown>, { leftMs, signal }: Patience) {
  const came = new AbortController();
  const delayMs = Math.min(Math.max(0, Math.ceil(leftMs())), MAX_TIMER_MS);
  const isInTime = Promise.race([
    event.then(() => true),
    pause(delayMs, came.signal).then(() => false),
  ]);
  if (!(await unlessAborted(isInTime, signal).finally(() => came.abort()))) throw notStarted();
}

/** The coins of one transaction. */
export interface Hold {
  /** Calls for one payment have the same name, and may take each other's coins. */
  readonly name: unknown;
  readonly owners: readonly string[];
  readonly coins: readonly string[];
  /** Resolves when a node has accepted the transaction, or the hold has ended. Undefined from then on. */
  unsent: PromiseWithResolvers<void> | undefined;
}

/** The payments that wait for coins of the same addresses. */
interface Line {
  waiting: number;
  offer?: CoinOffer | undefined;
  /** Whether the node had fewer coins than were asked for. */
  isShort?: boolean;
}

export interface Choosing<T> extends CoinWish {
  readonly source: Patience & { readonly client: RpcClient };
  /** The name of its hold. */
  readonly name: unknown;
  /** It must not leave out the change of an earlier payment. */
  readonly takesAll: boolean;
  /** It does not wait for its turn. */
  readonly isUrgent: boolean;
  readonly build: (offer: CoinOffer) => Result<T>;
}

type Chosen = { readonly coins: readonly OwnedCoin[] };

function without(offer: CoinOffer, holds: readonly Hold[]): CoinOffer {
  const held = new Set(holds.flatMap(({ coins }) => coins));
  const isFree = ({ outPoint }: OwnedCoin): boolean => !held.has(outPointText(outPoint));
  return {
    ...offer,
    coins: offer.coins.filter(isFree),
    smallCoins: offer.smallCoins.filter(isFree),
  };
}

export class CoinQueue {
  readonly #turns = new AddressTurns();
  readonly #lines = new Map<string, Line>();
  readonly #holds = new Set<Hold>();

  /** Keeps other payments from these coins, until release(). */
  hold(name: unknown, owners: readonly string[], coins: readonly OutPoint[]): Hold {
    const hold = {
      name,
      owners,
      coins: coins.map(outPointText),
      unsent: Promise.withResolvers<void>(),
    };
    this.#holds.add(hold);
    return hold;
  }

  /** A node has the transaction, and so offers its change. */
  noteAccepted(hold: Hold | undefined): void {
    hold?.unsent?.resolve();
    if (hold !== undefined) hold.unsent = undefined;
  }

  release(hold: Hold | undefined): void {
    this.noteAccepted(hold);
    if (hold !== undefined) this.#holds.delete(hold);
  }

  /** @throws CodedError NODE_BEHIND, PAYMENT_NOT_STARTED or that of `build`; what the client throws. */
  async choose<T extends Chosen>(choosing: Choosing<T>): Promise<T & { readonly hold: Hold }> {
    const { addresses, isUrgent, name, source } = choosing;
    const key = addresses.join();
    const line = this.#lines.get(key) ?? { waiting: 0 };
    this.#lines.set(key, line);
    line.waiting++;
    const turn = this.#turns.take(isUrgent ? [] : addresses);
    try {
      await waitInTime(turn.ready, source);
      const shares = !isUrgent && choosing.satoshi !== undefined && choosing.replaces === undefined;
      const used = shares ? line : { waiting: 1 };
      const chosen =
        this.#buildFromShared(choosing, used) ?? (await this.#buildFromNew(choosing, used));
      const { coins } = chosen;
      const hold = this.hold(
        name,
        coins.map(({ address }) => address),
        coins.map(({ outPoint }) => outPoint),
      );
      line.offer &&= without(line.offer, [hold]);
      return { ...chosen, hold };
    } finally {
      turn.end();
      if (--line.waiting === 0) this.#lines.delete(key);
    }
  }

  #holdsOfOthers({ name, addresses }: Choosing<unknown>): readonly Hold[] {
    const own = new Set(addresses);
    return [...this.#holds].filter(
      (hold) => hold.name !== name && hold.owners.some((owner) => own.has(owner)),
    );
  }

  #buildFromShared<T extends Chosen>(choosing: Choosing<T>, { offer }: Line): T | undefined {
    const built = offer && choosing.build(without(offer, this.#holdsOfOthers(choosing)));
    return built?.ok && built.value.coins.length <= MAX_SHARED_COINS ? built.value : undefined;
  }

  async #buildFromNew<T>(choosing: Choosing<T>, line: Line): Promise<T> {
    const { source, satoshi, takesAll, addresses } = choosing;
    const listUnsent = () =>
      this.#holdsOfOthers(choosing).flatMap(({ unsent }) => unsent?.promise ?? []);
    for (let awaited = takesAll || line.isShort ? listUnsent() : []; ;) {
      if (awaited.length > 0)
        await waitInTime(takesAll ? Promise.all(awaited) : Promise.race(awaited), source);
      const before = this.#holdsOfOthers(choosing);
      awaited = listUnsent();
      const count =
        satoshi === undefined
          ? MAX_TX_INPUTS
          : Math.min(line.waiting + awaited.length, MAX_SHARING);
      const whole = await requestCoins(source.client, choosing, count);
      const offer = without(whole, [...before, ...this.#holdsOfOthers(choosing)]);
      [line.offer, line.isShort] = [offer, whole.coins.length < count];
      const built = choosing.build(offer);
      const lacksChange = awaited.length > 0 || offer.coins.length < whole.coins.length;
      const needsChange = built.ok ? takesAll : built.code.startsWith("FUNDS_");
      if (!lacksChange || !needsChange) return orThrow(built);
      if (awaited.length > 0) continue;
      const reason = `${source.client.url} lacks an earlier payment from ${addresses[0]}, whose change this one needs`;
      throw new CodedError("NODE_BEHIND", reason);
    }
  }
}

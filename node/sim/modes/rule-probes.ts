// Transactions for the blocks around an activation (rules.ts): those that the rules on only one side of it allow.
// Each spends a wallet of its own, so only the rules decide whether a node admits it.

import { readyPayload, registerPayload } from "@timecoin/protocol/crypto/member-request";
import type { Law } from "@timecoin/protocol/test/naive/naive-law";
import { priceFault } from "@timecoin/protocol/test/naive/naive-ledger";
import type { OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import { attemptOf, LONG_LIFETIME_MS } from "../world/attempts.ts";
import { BORDERLINE_SPENDS, type Chain, payment, requesting, soundKey } from "../world/chain.ts";
import { type Wallets, walletsIn } from "../world/flood-payments.ts";
import { EPOCH_MS } from "../world/machine-clock.ts";
import type { Rng } from "../world/rng.ts";

/** Five such payments are more than 64 KiB. */
const HEAVY = { outputs: 512, fee: 600_000n };
const HEAVY_PAYMENTS = 5;

export interface Probe {
  readonly tx: Transaction;
  readonly isAllowed: (law: Law) => boolean;
}

export class RuleProbes {
  readonly #chain: Chain;
  readonly #wallets: number[];
  /** The wallets whose registrations were handed out. */
  readonly #registered: number[] = [];

  constructor(chain: Chain, wallets: Wallets) {
    this.#chain = chain;
    this.#wallets = walletsIn(wallets);
  }

  /** A transaction that only one of the two rule sets allows. Undefined if there is none, or no wallet is left. */
  between(laws: readonly [Law, Law], rng: Rng): Probe | undefined {
    const [from] = this.#wallets;
    if (from === undefined) return undefined;
    const payments = BORDERLINE_SPENDS.map((spend): Probe => {
      const tx = payment(this.#chain, { ...spend, from, to: from });
      return { tx, isAllowed: (law) => priceFault(tx, spend.fee, law) === undefined };
    });
    const closes = laws[0].admissionKey === undefined && laws[1].admissionKey !== undefined;
    const registration = closes ? [this.#registration(from)] : [];
    const probes = [...payments, ...registration, this.#attempt(from)].filter(
      ({ isAllowed }) => isAllowed(laws[0]) !== isAllowed(laws[1]),
    );
    if (probes.length === 0) return undefined;
    this.#wallets.shift();
    const probe = rng.pick(probes);
    if (registration.includes(probe)) this.#registered.push(from);
    return probe;
  }

  /** The ready request of the first key that tried to register, if `law` has closed the chain to it. */
  unadmitted(law: Law, blockHash: Uint8Array): Probe | undefined {
    const [registered] = this.#registered;
    if (registered === undefined || law.admissionKey === undefined) return undefined;
    const from = this.#wallets.shift();
    if (from === undefined) return undefined;
    this.#registered.shift();
    const { genesisHash } = this.#chain;
    const payload = (firstInput: OutPoint) =>
      readyPayload(soundKey(8, registered), { genesisHash, firstInput, blockHash });
    return { tx: requesting(this.#chain, from, payload), isAllowed: () => false };
  }

  /** Payments that together overfill a block of 64 KiB. */
  heavy(): readonly Transaction[] {
    return this.#wallets
      .splice(0, HEAVY_PAYMENTS)
      .map((from) => payment(this.#chain, { ...HEAVY, from, to: from }));
  }

  /** A transaction of version 2, with a payment id of its own. */
  #attempt(wallet: number): Probe {
    const expiresAtMs = EPOCH_MS + LONG_LIFETIME_MS;
    const tx = attemptOf(this.#chain, { payment: `probe ${wallet}`, wallet, expiresAtMs });
    const fee = tx.body.terms?.fee ?? 0n;
    return { tx, isAllowed: (law) => law.rulesVersion >= 4 && !priceFault(tx, fee, law) };
  }

  /** The registration of a validator that has no admission. */
  #registration(wallet: number): Probe {
    const { genesisHash, genesis } = this.#chain;
    const owner = new Uint8Array(20);
    const payload = (firstInput: OutPoint) =>
      registerPayload(soundKey(8, wallet), soundKey(9, wallet), { genesisHash, firstInput, owner });
    const locked = genesis.parameters.validatorBond;
    const tx = requesting(this.#chain, wallet, payload, { locked });
    return { tx, isAllowed: ({ admissionKey }) => admissionKey === undefined };
  }
}

// A client that keeps one node's admission window full for many blocks, as the RPC would let it. Most of its payments
// are small and pay more than the required fee. Among them are those that a leader could be tempted to leave out: they
// pay only the required fee, and have many inputs or outputs, build on pending ones, or carry a request.
//
// It spends only final outputs, apart from those chains, so a node that loses its mempool does not end the load.

import { approvePayload } from "@timecoin/protocol/crypto/member-request";
import { requiredFee } from "@timecoin/protocol/ledger/params";
import type { Height, Transaction } from "@timecoin/protocol/types/chain";
import type { Inclusion } from "../checks/inclusion.ts";
import { keyOf } from "../world/chain.ts";
import { type Coin, coinsOf, spendOf, walletsIn } from "../world/flood-payments.ts";
import type { Machine } from "../world/machine.ts";
import { newRng, type Rng } from "../world/rng.ts";
import type { FloodClientOptions } from "./flood-client.ts";
import type { Flood } from "./plan.ts";

/** The share of transactions that pay only the required fee. */
const CHEAP = 0.15;
const CHEAP_KINDS = ["inputs", "inputs", "outputs", "chain", "approval"] as const;
const MOST_INPUTS = 5;
const MANY_OUTPUTS = 24;
const CHAIN_LENGTH = 3;
/** Smaller coins are not spent, because their outputs could be dust. */
const LEAST_VALUE = 200_000n;
/** It splits coins until it has this many final ones to spare. */
const SPARE_COINS = 8;
/** After this many blocks, the client offers one payment with a high fee to a closed window. */
const URGENT_AFTER_BLOCKS = 6;

export interface SteadyClientOptions extends FloodClientOptions {
  readonly seed: number;
  readonly inclusion: Pick<Inclusion, "bids">;
  /** False if other approvals are cast in this run. */
  readonly mayApprove: boolean;
}

interface Draft {
  readonly coins: readonly Coin[];
  readonly outputs: number;
  readonly payload?: Uint8Array;
}

export class SteadyClient {
  readonly #options: SteadyClientOptions;
  readonly #rng: Rng;
  readonly #wallet: number;
  /** Final and unspent. */
  #coins: Coin[];
  /** Outputs of admitted transactions. */
  #expected: Coin[] = [];
  /** Signed, and waiting for the window. */
  #queue: Transaction[] = [];
  #blocksLeft: number;
  #urgentAtBlocksLeft: number;
  #height: Height | undefined;
  #mayApprove: boolean;

  constructor({ atMs, wallets, blocks = 0 }: Flood, options: SteadyClientOptions) {
    const { chain, time, seed } = options;
    this.#options = options;
    this.#rng = newRng(seed, `client ${wallets.first}`);
    this.#wallet = wallets.first;
    this.#coins = walletsIn(wallets).flatMap((wallet) => {
      const utxo = chain.state.utxos[wallet];
      return utxo === undefined ? [] : [{ ...utxo, wallet }];
    });
    this.#blocksLeft = blocks;
    this.#urgentAtBlocksLeft = blocks - URGENT_AFTER_BLOCKS;
    this.#mayApprove = options.mayApprove;
    time.startTimer(atMs, () => this.#offer());
  }

  /** The blocks for which it will still offer payments. */
  get waiting(): number {
    return Math.max(0, this.#blocksLeft);
  }

  committed(machine: Machine): void {
    if (machine !== this.#options.machine || this.#height === undefined) return;
    if (this.#blocksLeft > 0) this.#options.time.startTimer(0, () => this.#offer());
  }

  #offer(): void {
    const { machine, coverage, submit } = this.#options;
    const height = Math.max(machine.height, this.#height ?? 0);
    this.#blocksLeft -= height - (this.#height ?? height);
    this.#height = height;
    if (this.#blocksLeft <= 0 || machine.node === undefined) return;
    this.#collect();
    // The process may die at any submission.
    for (let tx = this.#next(); tx !== undefined; tx = this.#next()) {
      const admission = machine.node?.driver.admission;
      if (admission === undefined) return;
      const isOpen = admission.isOpen();
      if (!isOpen && !admission.skipsQueue(tx)) break;
      this.#queue.shift();
      const isAdmitted = submit(tx, isOpen);
      if (isAdmitted) this.#expected.push(...coinsOf(tx, this.#wallet));
      if (isAdmitted && !isOpen) this.#options.inclusion.bids(machine, tx, true);
    }
    if (machine.node?.driver.admission.isOpen() ?? true) return;
    coverage.count("closedWindows");
    if (this.#blocksLeft <= this.#urgentAtBlocksLeft) this.#offerUrgent();
  }

  /** A payment with several inputs, at just over twice the highest fee rate that the node holds. */
  #offerUrgent(): void {
    const { machine, chain, submit, inclusion } = this.#options;
    const { node } = machine;
    if (node === undefined || this.#coins.length < MOST_INPUTS) return;
    this.#urgentAtBlocksLeft = -Infinity;
    const coins = this.#coins.splice(0, MOST_INPUTS);
    const rates = [...node.mempool.entries()].map(({ fee, tx: { body } }) => {
      const leastUnits = Math.max(1, body.outputs.length - body.inputs.length - 1);
      return fee / BigInt(leastUnits) + 1n;
    });
    const highest = rates.reduce((a, b) => (a > b ? a : b), this.#required({ coins, outputs: 1 }));
    const fee = 2n * highest + 1n;
    if (fee > LEAST_VALUE) return;
    const tx = spendOf(chain, { coins, outputs: 1, fee, to: this.#wallet });
    const passes = node.driver.admission.skipsQueue(tx);
    if (!passes) inclusion.bids(machine, tx, false);
    else if (submit(tx, false)) this.#expected.push(...coinsOf(tx, this.#wallet));
  }

  #collect(): void {
    const { store } = this.#options.machine;
    const expected = this.#expected;
    this.#expected = [];
    for (const coin of expected) {
      const isFinal = store.utxo(coin.outPoint) !== undefined;
      if (coin.value >= LEAST_VALUE) (isFinal ? this.#coins : this.#expected).push(coin);
    }
  }

  #next(): Transaction | undefined {
    if (this.#queue.length === 0 && this.#coins.length > 0)
      this.#queue = this.#rng.chance(CHEAP) ? this.#cheap() : [this.#usual()];
    return this.#queue[0];
  }

  /** On a chain without fees, nobody pays one. */
  #usual(): Transaction {
    const outputs = this.#coins.length < SPARE_COINS ? 2 : 1;
    const draft = { coins: this.#coins.splice(0, 1), outputs };
    return this.#signed(draft, BigInt(110 + this.#rng.int(80)));
  }

  #cheap(): Transaction[] {
    const kind = this.#rng.pick(CHEAP_KINDS);
    const coins = this.#coins.splice(0, kind === "inputs" ? 2 + this.#rng.int(MOST_INPUTS - 1) : 1);
    if (kind === "approval" && this.#mayApprove) return [this.#approval(coins)];
    const txs = [this.#signed({ coins, outputs: kind === "outputs" ? MANY_OUTPUTS : 1 })];
    for (const parent of txs)
      if (kind === "chain" && txs.length < CHAIN_LENGTH)
        txs.push(this.#signed({ coins: coinsOf(parent, this.#wallet), outputs: 1 }));
    return txs;
  }

  /** An approval of a change that no other validator approves. */
  #approval(coins: readonly Coin[]): Transaction {
    const { chain, machine } = this.#options;
    const { index } = machine.options;
    this.#mayApprove = false;
    const { rulesVersion: version = 1 } = chain.genesis.parameters;
    const change = { version, activationHeight: 0, parameters: { dust: BigInt(index) } };
    const firstInput = coins[0]?.outPoint ?? { txid: chain.genesisHash, index: 0 };
    const terms = { genesisHash: chain.genesisHash, firstInput };
    const payload = approvePayload(keyOf(chain, index), change, terms);
    return this.#signed({ coins, outputs: 1, payload });
  }

  /** @param percent of the required fee. */
  #signed(draft: Draft, percent = 100n): Transaction {
    const fee = (this.#required(draft) * percent) / 100n;
    return spendOf(this.#options.chain, { ...draft, fee, to: this.#wallet });
  }

  #required({ coins, outputs, payload }: Draft): bigint {
    const outputsSum = coins.reduce((sum, { value }) => sum + value, 0n);
    const shape = { inputs: coins.length, outputs, outputsSum, payloadBytes: payload?.length ?? 0 };
    return requiredFee(shape, this.#options.chain.genesis.parameters);
  }
}

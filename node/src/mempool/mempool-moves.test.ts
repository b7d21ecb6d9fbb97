import { ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { buildBlock } from "@timecoin/protocol/ledger/build-block";
import { outPointKey } from "@timecoin/protocol/ledger/utxo-view";
import { type CheckedTransaction, identify } from "@timecoin/protocol/ledger/validate-transaction";
import {
  checkedOf,
  ledgerWorld,
  outputOf,
  payAll,
  payment,
  sampleGenesis,
  transfer,
  VALIDATORS,
  walletOf,
} from "@timecoin/protocol/test/ledger-fixtures";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { DEFAULT_MEMPOOL_LIMITS, Mempool } from "./mempool.ts";

const world = ledgerWorld(sampleGenesis(60, { rulesVersion: 4, feePermille: 0 }));

/** A chain of blocks over a mempool with tight bounds. */
class Chain {
  readonly pool = new Mempool(world.rules, {
    ...DEFAULT_MEMPOOL_LIMITS,
    maxTxs: 5,
    maxBytes: 1_200,
    ttlBlocks: 4,
    maxAncestors: 2,
    maxDescendants: 3,
  });
  readonly #coins = new Map(
    world.utxos.slice(0, 10).map((utxo) => [outPointKey(utxo.outPoint), utxo]),
  );
  readonly view = { utxo: (outPoint: OutPoint) => this.#coins.get(outPointKey(outPoint)) };
  readonly outcomes: string[] = [];
  #head = world.head;
  height = 0;

  get time() {
    return { height: this.height, timestampMs: this.#head.timestampMs };
  }

  /** Outputs that exist, on the chain or in waiting transactions. */
  spendable(): Utxo[] {
    const waiting = [...this.pool.entries()].flatMap(({ tx }) =>
      [...tx.body.outputs.keys()].map((index) => outputOf(tx, index)),
    );
    return [...this.#coins.values(), ...waiting].filter(({ value }) => value > 0n);
  }

  /** Builds the next block of these transactions, which must all be valid. */
  commit(candidates: readonly CheckedTransaction[]): void {
    const { applied, block, refused } = buildBlock(
      {
        view: this.view,
        head: { ...this.#head, height: 0 },
        lastCommit: undefined,
        round: 0,
        proposer: VALIDATORS[0]?.publicKey ?? ZERO_HASH,
        timestampMs: this.#head.timestampMs + 1,
        evidence: [],
        candidates,
      },
      world.rules,
    );
    expect(refused).toEqual([]);
    expect(block.transactions).toHaveLength(candidates.length);
    for (const utxo of applied.spent) this.#coins.delete(outPointKey(utxo.outPoint));
    for (const utxo of applied.created) this.#coins.set(outPointKey(utxo.outPoint), utxo);
    const timestampMs = this.#head.timestampMs + world.params.emptyBlockIntervalMs;
    this.#head = { ...applied.head, timestampMs };
    this.height += 1;
    this.pool.removeCommitted(block.transactions.map(identify), this.time);
  }
}

type Move =
  | {
      readonly type: "admit";
      readonly picks: readonly number[];
      readonly fee: number;
      readonly split: boolean;
      /** Null for version 1. */
      readonly terms: { readonly name: number; readonly lifetimeMs: number } | null;
    }
  | { readonly type: "commit"; readonly maxTxs: number }
  | { readonly type: "foreign"; readonly pick: number }
  | { readonly type: "remove"; readonly pick: number };

class MoveCommand implements fc.Command<{ moves: number }, Chain> {
  readonly #move: Move;

  constructor(move: Move) {
    this.#move = move;
  }

  check(): boolean {
    return true;
  }

  run(_: { moves: number }, chain: Chain): void {
    const move = this.#move;
    const all = chain.spendable();
    switch (move.type) {
      case "admit": {
        const picked = [...new Set(move.picks.map((pick) => all[pick % all.length] as Utxo))];
        const value = picked.reduce((sum, utxo) => sum + utxo.value, 0n) - BigInt(move.fee);
        if (value < 2_000n) return;
        const parts = move.split ? [value / 2n, value - value / 2n] : [value];
        const outputs = parts.map((part, i) => ({ value: part, address: walletOf(i).address }));
        const tx =
          move.terms === null
            ? transfer(picked, outputs)
            : payment(picked, outputs, {
                name: String(move.terms.name),
                payer: walletOf(0).address,
                expiresAtMs: chain.time.timestampMs + move.terms.lifetimeMs,
              });
        const result = chain.pool.admit(identify(tx), chain.view, chain.time);
        if (result.ok && result.value.replaced.length > 1) chain.outcomes.push("family replaced");
        chain.outcomes.push(result.ok ? `${result.value.evicted.length} evicted` : result.code);
        break;
      }
      case "commit":
        chain.commit(chain.pool.select(2_000, move.maxTxs));
        break;
      case "foreign": {
        const onChain = all.filter(({ outPoint }) => chain.view.utxo(outPoint) !== undefined);
        const picked = onChain[move.pick % onChain.length];
        if (picked !== undefined && picked.value > 300_000n) {
          chain.commit(checkedOf([payAll([picked], 7, 200_000n)], chain.view, world.rules));
        }
        break;
      }
      case "remove": {
        const entry = [...chain.pool.entries()][move.pick % Math.max(1, chain.pool.size)];
        if (entry !== undefined) expect(chain.pool.remove(entry.id)).not.toHaveLength(0);
        break;
      }
    }
    chain.pool.checkInvariants();
  }

  toString(): string {
    return JSON.stringify(this.#move);
  }
}

describe("any sequence of moves", () => {
  const move = fc.oneof(
    {
      weight: 16,
      arbitrary: fc.record({
        type: fc.constant("admit" as const),
        picks: fc.array(fc.nat(), { minLength: 1, maxLength: 3 }),
        fee: fc.integer({ min: 10_100, max: 200_000 }),
        split: fc.boolean(),
        terms: fc.option(fc.record({ name: fc.nat(2), lifetimeMs: fc.nat(9_000) }), { freq: 2 }),
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({ type: fc.constant("commit" as const), maxTxs: fc.nat(3) }),
    },
    { weight: 1, arbitrary: fc.record({ type: fc.constant("foreign" as const), pick: fc.nat() }) },
    { weight: 1, arbitrary: fc.record({ type: fc.constant("remove" as const), pick: fc.nat() }) },
  );

  it("leaves map and indices in agreement, within bounds, and every selection buildable", async () => {
    const outcomes = new Set<string>();
    const commands = fc.commands([move.map((plan) => new MoveCommand(plan))], {
      maxCommands: 60,
      size: "max",
    });
    await fc.assert(
      fc.property(commands, (moves) => {
        const chain = new Chain();
        fc.modelRun(() => ({ model: { moves: 0 }, real: chain }), moves);
        for (const outcome of chain.outcomes) outcomes.add(outcome);
        // Whatever waits at the end can all be built, in its order of selection.
        chain.commit(chain.pool.select(1_000_000, 1_000));
        expect(chain.pool.size).toBe(0);
      }),
      { numRuns: 100 },
    );
    // The moves are worth something only while they reach every kind of response.
    const kinds = ["0 evicted", "1 evicted", "TX_CONFLICT", "TX_CHAIN_TOO_LONG", "MEMPOOL_FULL"];
    expect([...outcomes]).toEqual(
      expect.arrayContaining([
        ...kinds,
        "family replaced",
        "TX_PAYMENT_PENDING",
        "TX_PAYMENT_ID_USED",
      ]),
    );
  });
});

/**
 * The blocks of one genesis in the restore model. They form a tree, because a restored chain continues from an earlier
 * block. The real ledger (fake-chain.ts) executes each block.
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { trustPeriodOf } from "@timecoin/protocol/ledger/light-client";
import { FakeChain } from "../fake-chain.ts";

export interface Block {
  readonly height: number;
  readonly hash: string;
  readonly timeMs: number;
  readonly parent: Block | undefined;
  /** The validator keys in its certificate. */
  readonly signers: readonly string[];
  /** The validators of the next height: node ids by validator key. */
  readonly voters: ReadonlyMap<string, string>;
}

export const quorumAfter = ({ voters }: Block): number => Math.floor((2 * voters.size) / 3) + 1;

export function ancestorAt(block: Block, height: number): Block {
  let found = block;
  while (found.parent !== undefined && found.height > height) found = found.parent;
  return found;
}

/** A block descends from itself, too. */
export const descendsFrom = (block: Block, ancestor: Block): boolean =>
  ancestorAt(block, ancestor.height) === ancestor;

export class RestoreChain {
  readonly genesisHash: string;
  /** Height 0. */
  readonly root: Block;
  /** The block that was decided last. */
  newest: Block;
  readonly byHash = new Map<string, Block>();
  /** The keys that have had a vote. */
  readonly everVoted = new Set<string>();
  readonly #trustPeriodMs: number;
  /** For each block, a ledger that has executed it. */
  readonly #ledgers = new Map<Block, FakeChain>();

  constructor(genesisText: string) {
    const ledger = new FakeChain(genesisText);
    const { profile, parameters } = ledger.genesis;
    this.#trustPeriodMs = profile === "Devnet" ? Infinity : trustPeriodOf(parameters).ms;
    this.genesisHash = ledger.genesisHash;
    this.root = this.#record(ledger, undefined, []);
    this.newest = this.root;
  }

  isTooOldToTrust({ timeMs }: Block): boolean {
    return Date.now() - timeMs > this.#trustPeriodMs;
  }

  /** The ledger whose head is this block. */
  ledgerAt(block: Block): FakeChain {
    const known = this.#ledgers.get(block);
    if (known === undefined) throw new Error(`block ${block.height} is of another chain`);
    const ledger = known.head.height === block.height ? known : known.copyUpTo(block.height);
    this.#ledgers.set(block, ledger);
    return ledger;
  }

  /** @param keys sign the certificate. Without any, the signatures are zeros. */
  decide(parent: Block, signers: readonly string[], keys: readonly SigningKey[]): Block {
    const ledger = this.ledgerAt(parent);
    ledger.signingKeys.splice(0, Infinity, ...keys);
    ledger.grow((key) => signers.includes(key), Math.max(Date.now(), parent.timeMs + 1_000));
    this.newest = this.#record(ledger, parent, signers);
    return this.newest;
  }

  #record(ledger: FakeChain, parent: Block | undefined, signers: readonly string[]): Block {
    const { height, blockHash, timestampMs: timeMs, validatorState } = ledger.head;
    const voters = new Map<string, string>();
    for (const { publicKey, nodeKey } of validatorState.validators) {
      const key = toHex(publicKey);
      voters.set(key, parent?.voters.get(key) ?? nodeIdOf(nodeKey));
      this.everVoted.add(key);
    }
    const block = { height, hash: toHex(blockHash), timeMs, parent, signers, voters };
    this.byHash.set(block.hash, block);
    this.#ledgers.set(block, ledger);
    return block;
  }
}

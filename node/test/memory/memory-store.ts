// An in-memory Store. It is deliberately naive: lists and balances are computed from the outputs on each request, so
// the conformance suite checks the database's indexes against them. A write becomes visible only when `defer` runs it,
// and crash() loses those that have not run.

import { compareBytes, equalBytes, uint64BigEndian } from "@timecoin/protocol/codec/bytes";
import { encodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { isMarkerRow } from "@timecoin/protocol/codec/out-point";
import { storedBlockOf } from "@timecoin/protocol/crypto/ids";
import type {
  CertifiedBlock,
  HashHex,
  Height,
  OutPoint,
  Satoshi,
} from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type {
  BlockCommit,
  ChainHead,
  StoredBlock,
  TxLocation,
  Utxo,
} from "@timecoin/protocol/types/ledger";
import { checkSuccession } from "../../src/adapters/level-store/succession.ts";
import type { CertifiedHeader, Store } from "../../src/ports.ts";

/** Runs a write later; the simulator's own puts it on the virtual clock. */
export type Defer = (run: () => void) => void;

/** What power loss leaves of a batch that was handed over and not yet reported: all of it or nothing. */
export type BatchKeeps = "lost" | "kept";

const keyOf = ({ txid, index }: OutPoint): string => `${toHex(txid)}:${index}`;

const largestFirst = (a: Utxo, b: Utxo): number =>
  Number(b.value - a.value) ||
  compareBytes(a.outPoint.txid, b.outPoint.txid) ||
  compareBytes(uint64BigEndian(a.outPoint.index), uint64BigEndian(b.outPoint.index));

export class MemoryStore implements Store {
  readonly #defer: Defer;
  readonly #blocks = new Map<Height, CertifiedBlock>();
  readonly #heights = new Map<HashHex, Height>();
  readonly #locations = new Map<HashHex, TxLocation>();
  readonly #utxos = new Map<string, Utxo>();
  readonly #holes = new Set<Height>();
  readonly #unindexed = new Set<Height>();
  #head: ChainHead | undefined;
  #genesisHash: Uint8Array | undefined;
  /** The change that has been handed over and is not durable yet. */
  #pending: (() => void) | undefined;
  /** Blocks that are written again and not durable yet. */
  readonly #restoring = new Set<() => void>();
  #closed = false;

  constructor(defer: Defer = queueMicrotask) {
    this.#defer = defer;
  }

  head(): ChainHead | undefined {
    return this.#head;
  }

  genesisHash(): Uint8Array | undefined {
    return this.#genesisHash;
  }

  initialise(
    genesisHash: Uint8Array,
    allocations: readonly Utxo[],
    head: ChainHead,
    done: (error?: Error) => void,
  ): void {
    invariant(this.#head === undefined, "a store is initialised once");
    this.#write(() => {
      this.#genesisHash = genesisHash;
      for (const utxo of allocations) this.#utxos.set(keyOf(utxo.outPoint), utxo);
      this.#head = head;
    }, done);
  }

  base(): Height {
    return 1;
  }

  block(height: Height): CertifiedBlock | undefined {
    return this.#holes.has(height) ? undefined : this.#blocks.get(height);
  }

  headerBase(): Height {
    return 1;
  }

  header(height: Height): CertifiedHeader | undefined {
    const found = this.block(height);
    return found && { header: found.block.header, certificate: found.certificate };
  }

  encodedBlock(height: Height): Uint8Array | undefined {
    const certified = this.block(height);
    return certified && encodeCertifiedBlock(certified);
  }

  heightOf(blockHash: Uint8Array): Height | undefined {
    return this.#heights.get(toHex(blockHash));
  }

  utxo(outPoint: OutPoint): Utxo | undefined {
    return this.#utxos.get(keyOf(outPoint));
  }

  outputs(): readonly Utxo[] {
    return [...this.#utxos.values()];
  }

  get isWriting(): boolean {
    return this.#pending !== undefined;
  }

  utxosOf(
    address: Uint8Array,
    limit: number,
    done: (error: Error | undefined, utxos: readonly Utxo[]) => void,
    order: "largest" | "smallest" = "largest",
  ): void {
    const all = this.#of(address).sort(largestFirst);
    const utxos = (order === "smallest" ? all.reverse() : all).slice(0, limit);
    this.#defer(() => done(undefined, utxos));
  }

  balanceOf(address: Uint8Array): Satoshi {
    return this.#of(address).reduce((sum, { value }) => sum + value, 0n);
  }

  transaction(txid: Uint8Array): TxLocation | undefined {
    const location = this.#locations.get(toHex(txid));
    return location === undefined || this.#unindexed.has(location.height) ? undefined : location;
  }

  commit(blocks: readonly BlockCommit[], done: (error?: Error) => void): void {
    checkSuccession(this.#head, blocks);
    this.#write(() => {
      for (const block of blocks) this.#apply(block);
    }, done);
  }

  holes(): ReadonlySet<Height> {
    return this.#holes;
  }

  audit(height: Height): StoredBlock | undefined {
    const certified = this.#unindexed.has(height) ? this.block(height) : undefined;
    return certified && storedBlockOf(certified);
  }

  restore({ certified }: StoredBlock, done: (error?: Error) => void): void {
    const { height } = certified.block.header;
    invariant(height <= (this.#head?.height ?? 0), "what is restored was here before");
    const write = (): void => {
      this.#blocks.set(height, certified);
      this.#holes.delete(height);
      this.#unindexed.delete(height);
      done();
    };
    this.#restoring.add(write);
    this.#defer(() => {
      if (this.#restoring.delete(write)) write();
    });
  }

  /** The disk loses the block of `height`. */
  damage(height: Height): void {
    this.#holes.add(height);
  }

  /** The disk loses the index of that block's transactions. */
  damageIndex(height: Height): void {
    this.#unindexed.add(height);
  }

  close(done: (error?: Error) => void): void {
    this.#closed = true;
    this.#defer(() => done());
  }

  /** Power loss. A pending batch is written completely or not at all, and its callback is never called. */
  crash(keeps: BatchKeeps = "lost"): void {
    const change = this.#pending;
    this.#pending = undefined;
    this.#restoring.clear();
    if (keeps === "kept") change?.();
  }

  #apply({ certified, blockHash, created, spent, txids, head }: BlockCommit): void {
    for (const { outPoint } of spent) {
      invariant(this.#utxos.delete(keyOf(outPoint)), "a block spends outputs that exist");
    }
    for (const utxo of created) this.#utxos.set(keyOf(utxo.outPoint), utxo);
    for (const [index, txid] of txids.entries()) {
      this.#locations.set(toHex(txid), { height: head.height, index });
    }
    this.#blocks.set(head.height, certified);
    this.#heights.set(toHex(blockHash), head.height);
    this.#head = head;
  }

  #of(address: Uint8Array): Utxo[] {
    return this.outputs().filter(
      (utxo) => !isMarkerRow(utxo.outPoint) && equalBytes(utxo.address, address),
    );
  }

  #write(change: () => void, done: (error?: Error) => void): void {
    invariant(!this.#closed, "a closed store is not written to");
    invariant(this.#pending === undefined, "one write at a time");
    this.#pending = change;
    this.#defer(() => {
      if (this.#pending !== change) return;
      this.#pending = undefined;
      change();
      done();
    });
  }
}

// Transactions that are made before a load begins, as JSON-RPC calls, so that making them takes no CPU time from the
// measured nodes. Each has a number. They form chains: number i + `chains` spends an output of number i.

/** A call that a node did not accept. */
export interface Refusal {
  readonly index: number;
  readonly code: string;
  /** Absent if the node named no time. */
  readonly retryAfterMs?: number | undefined;
}

export interface Encoded {
  readonly bytes: Buffer;
  /** Empty if the format has none. */
  readonly txid: Uint8Array;
}

/** The calls by which a load uses one program: ours, or CometBFT. */
export interface ChainApi {
  /** The call that submits a transaction. */
  call(id: number, bytes: Buffer): string;
  /** The refused calls in the response to a batch. A transaction that the node already has is not refused. */
  refusalsIn(response: string): readonly Refusal[];
  /** The text by which `keysIn` names a transaction. */
  keyOf(transaction: Encoded): string;
  keysIn(height: number): Promise<readonly string[]>;
  /** The newest final block of the first node. */
  height(): Promise<number>;
}

export class Transactions {
  readonly api: ChainApi;
  readonly chains: number;
  readonly #make: (index: number) => Encoded;
  readonly #calls: string[] = [];
  readonly #indices = new Map<string, number>();

  /** @param make is called once for each number, in order. */
  constructor(api: ChainApi, chains: number, make: (index: number) => Encoded) {
    this.api = api;
    this.chains = chains;
    this.#make = make;
  }

  get count(): number {
    return this.#calls.length;
  }

  /** Makes more, until there are `count`. */
  prepare(count: number): this {
    for (let index = this.count; index < count; index++) {
      const transaction = this.#make(index);
      this.#calls.push(this.api.call(index, transaction.bytes));
      this.#indices.set(this.api.keyOf(transaction), index);
    }
    return this;
  }

  /** The next transactions, numbered from 0 again, so that a long load can forget these. All made ones must be final. */
  continued(): Transactions {
    return new Transactions(this.api, this.chains, this.#make);
  }

  call(index: number): string {
    const call = this.#calls[index];
    if (call === undefined) throw new RangeError(`transaction ${index} was not made`);
    return call;
  }

  /** The numbers of those in a block. */
  async indicesIn(height: number): Promise<readonly number[]> {
    return (await this.api.keysIn(height)).flatMap((key) => this.#indices.get(key) ?? []);
  }
}

// An in-memory NodeApi for tests of the RPC and of the CLI. It has a genesis of one validator, well-formed but unsigned
// blocks, and a mempool that admits everything.

import { ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import {
  blockHashOf,
  idsOf,
  txidOf,
  validatorsHashOf,
  witnessIdOf,
} from "@timecoin/protocol/crypto/ids";
import { merkleRoot } from "@timecoin/protocol/crypto/merkle";
import {
  generateKeyPair,
  type KeyPair,
  keyHashOf,
  nodeIdOf,
  signWithSeed,
} from "@timecoin/protocol/crypto/pure-keys";
import {
  type Genesis,
  genesisHashOf,
  genesisValidatorOf,
  parseGenesis,
  validatorSetOf,
} from "@timecoin/protocol/genesis";
import { genesisValidatorState } from "@timecoin/protocol/ledger/validator-state";
import type { Ban } from "@timecoin/protocol/types/bans";
import type { CertifiedBlock, OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import { ok, type Result } from "@timecoin/protocol/types/errors";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { firstRuleState } from "@timecoin/protocol/types/rules";
import type { Ejected } from "@timecoin/protocol/types/validator-state";
import { CommitListeners } from "../src/rpc/commit-listeners.ts";
import type { NodeApi, PendingEntry, SignerFacts } from "../src/rpc/node-api.ts";
import { PaymentQueue } from "../src/rpc/payment-queue.ts";
import { PaymentsAhead } from "../src/rpc/payments-ahead.ts";

export const VALIDATOR = generateKeyPair(new Uint8Array(32).fill(1));
export const NODE = generateKeyPair(new Uint8Array(32).fill(2));
export const RICH = generateKeyPair(new Uint8Array(32).fill(3));
export const GENESIS_TIME_MS = 1_700_000_000_000;

/** A devnet genesis of one validator. */
export function fakeGenesis(): Genesis {
  const chainId = "fake-1";
  const seeds = { validatorSeed: VALIDATOR.seed, nodeSeed: NODE.seed };
  const parsed = parseGenesis({
    chainId,
    profile: "Devnet",
    nonce: "00".repeat(32),
    timeMs: GENESIS_TIME_MS,
    parameters: {},
    validators: [genesisValidatorOf(chainId, "one", seeds)],
    allocations: [],
  });
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.value;
}

export const outPointKey = ({ txid, index }: OutPoint): string => `${toHex(txid)}:${index}`;

/** 32 bytes that name a number. */
export const fakeHash = (n: number): Uint8Array => new Uint8Array(32).fill(n);

const ignore = (): void => {};

const FEE = 1_000n;

const entryOf = (txidHex: string, tx: Transaction): PendingEntry => ({
  tx,
  txidHex,
  fee: FEE,
  sizeBytes: transactionSizeBytes(tx),
  admittedHeight: 0,
});

export class FakeNode {
  readonly genesis = fakeGenesis();
  readonly genesisHash = genesisHashOf(this.genesis);
  /** Set it to change the rules, as a vote does. */
  rulesVersion = 1;
  readonly blocks: CertifiedBlock[] = [];
  readonly pending = new Map<string, Transaction>();
  readonly utxos: Utxo[] = [];
  readonly ejected: Ejected[] = [];
  readonly listeners = new CommitListeners();
  /** The admission window is open while fewer transactions are pending. */
  windowTxs = Number.POSITIVE_INFINITY;
  skipsQueue: (transaction: Transaction) => boolean = () => false;
  /** The clock of the payment queue. */
  monotonicMs = 0;
  /** Added to the time of new blocks. */
  delayMs = 0;
  /** If set, new blocks name their validators and transactions, and this key signs them. */
  blockSigner: KeyPair | undefined;
  /** The result of `submit`, which admits by default. */
  submit: (transaction: Transaction) => Result<Uint8Array> = (transaction) => {
    const txid = txidOf(transaction.body);
    this.pending.set(toHex(txid), transaction);
    return ok(txid);
  };
  readonly bans: Ban[] = [];
  signer: SignerFacts | undefined = { publicKey: VALIDATOR.publicKey, isLost: false, signsFrom: 1 };
  readonly stopping = new AbortController();

  readonly api: NodeApi = {
    genesis: this.genesis,
    genesisHash: this.genesisHash,
    version: "0.0.0-test",
    nodeId: nodeIdOf(NODE.publicKey),
    uptimeMs: () => 90_500,
    monotonicMs: () => 100_000,
    isCaughtUp: () => true,
    isIndexChecked: () => true,
    stopping: this.stopping.signal,
    head: () => this.head(),
    utxoCount: () => this.utxos.length,
    check: () => ok(FEE),
    store: this.store(),
    blockHashAt: (height) => {
      const found = this.blocks[height - 1];
      return found && toHex(found.certificate.blockHash);
    },
    mempool: this.mempool(),
    admission: {
      windowBytes: 4_096,
      pendingBytes: 0,
      isOpen: () => this.pending.size < this.windowTxs,
      skipsQueue: (transaction) => this.skipsQueue(transaction),
      retryAfterMs: () => 1_500,
      outbidRate: () => 4_000,
    },
    paymentQueue: new PaymentQueue({
      isOpen: () => this.pending.size < this.windowTxs,
      onCommit: (listener) => this.listeners.onCommit(listener),
      stopping: this.stopping.signal,
      maxWaitMs: 2_000,
      maxSlots: 6,
      maxSlotsPerAddress: 4,
      monotonicMs: () => this.monotonicMs,
      metrics: { count: ignore, gauge: ignore, observe: ignore },
    }),
    paymentsAhead: new PaymentsAhead({
      verifyAhead: ignore,
      isPending: (txid) => this.pending.has(txid),
    }),
    submit: (transaction) => this.submit(transaction),
    peers: () => [
      {
        peer: {
          id: "ab".repeat(20),
          nodeKey: fakeHash(9),
          role: "full",
          address: "127.0.0.2:24100",
          linkIp: "127.0.0.1",
          outbound: true,
          connectedAtMs: GENESIS_TIME_MS,
          version: 2,
        },
        height: 4,
        rttMs: undefined,
        pongDueSinceMs: 93_000,
      },
    ],
    bans: () => this.bans,
    consensus: () => ({
      height: this.blocks.length + 1,
      round: 0,
      step: "propose",
      validators: validatorSetOf(this.genesis),
      leaderOrder: [0],
      ejected: this.ejected,
      quorum: 1,
      leader: 0,
      self: 0,
    }),
    signer: () => this.signer,
    onCommit: (listener) => this.listeners.onCommit(listener),
    onFinal: (txid, listener) => this.listeners.onFinal(txid, listener),
    onPaid: (marker, listener) => this.listeners.onPaid(marker, listener),
  };

  private store(): NodeApi["store"] {
    return {
      base: () => 1,
      block: (height) => this.blocks[height - 1],
      headerBase: () => 1,
      header: (height) => {
        const found = this.blocks[height - 1];
        return found && { header: found.block.header, certificate: found.certificate };
      },
      heightOf: (hash) => {
        const found = this.blocks.findIndex(
          (b) => toHex(blockHashOf(b.block.header)) === toHex(hash),
        );
        return found < 0 ? undefined : found + 1;
      },
      transaction: (txid) => this.locate(txid),
      balanceOf: (address) => this.utxosOf(address).reduce((sum, { value }) => sum + value, 0n),
      utxo: (outPoint) =>
        this.utxos.find((utxo) => outPointKey(utxo.outPoint) === outPointKey(outPoint)),
      utxosOf: (address, limit, done, order) => {
        const falling = this.utxosOf(address).sort((a, b) => Number(b.value - a.value));
        done(undefined, (order === "smallest" ? falling.reverse() : falling).slice(0, limit));
      },
    };
  }

  private mempool(): NodeApi["mempool"] {
    const { pending } = this;
    const spenderOf: NodeApi["mempool"]["spenderOf"] = (outPoint) => {
      const found = [...pending].find(([, { body }]) =>
        body.inputs.some((input) => outPointKey(input) === outPointKey(outPoint)),
      );
      return found && { txidHex: found[0], tx: found[1] };
    };
    return {
      get size() {
        return pending.size;
      },
      sizeBytes: 0,
      limits: { maxTxs: 20_000, maxBytes: 1 << 26 },
      getByTxid: (txid) => {
        const tx = pending.get(txid);
        return tx === undefined ? undefined : entryOf(txid, tx);
      },
      getByPayment: (wanted) => {
        const found = [...pending].find(([, tx]) => {
          const { marker } = idsOf(tx);
          return marker !== undefined && outPointKey(marker) === outPointKey(wanted);
        });
        return found && entryOf(...found);
      },
      entries: () => [...pending].map(([txidHex, tx]) => entryOf(txidHex, tx)),
      isSpent: (outPoint) => spenderOf(outPoint) !== undefined,
      spenderOf,
    };
  }

  /** Gives `value` satoshi to the rich key, as from genesis. */
  fund(n: number, value: bigint): void {
    const address = keyHashOf(RICH.publicKey);
    this.utxos.push({ outPoint: { txid: fakeHash(n), index: 0 }, value, address, height: 0 });
  }

  /** Puts `transactions` into a new block and notifies the listeners. */
  commit(transactions: readonly Transaction[]): void {
    const height = this.blocks.length + 1;
    const { blockSigner, genesisHash } = this;
    const validatorsHash = blockSigner ? validatorsHashOf(validatorSetOf(this.genesis)) : ZERO_HASH;
    const header = {
      version: 1,
      height,
      round: 0,
      parentHash: this.head().blockHash,
      lastCommitHash: ZERO_HASH,
      validatorsHash,
      nextValidatorsHash: validatorsHash,
      txRoot: blockSigner ? merkleRoot(transactions.map(witnessIdOf)) : ZERO_HASH,
      evidenceRoot: ZERO_HASH,
      stateRoot: fakeHash(height),
      proposer: VALIDATOR.publicKey,
      timestampMs: GENESIS_TIME_MS + height * 1000 + this.delayMs,
    };
    const vote = { type: 2, height, round: 0, blockHash: blockHashOf(header) } as const;
    const signature = blockSigner
      ? signWithSeed(blockSigner.seed, voteSignBytes(genesisHash, vote))
      : new Uint8Array(64);
    const certified: CertifiedBlock = {
      block: { header, lastCommit: undefined, evidence: [], transactions },
      certificate: { ...vote, signers: [true], signatures: [signature] },
    };
    this.blocks.push(certified);
    const txids = transactions.map(({ body }) => txidOf(body));
    for (const txid of txids) this.pending.delete(toHex(txid));
    this.listeners.notify(certified, txids);
  }

  private head() {
    const last = this.blocks.at(-1);
    return {
      height: this.blocks.length,
      blockHash: last === undefined ? this.genesisHash : blockHashOf(last.block.header),
      timestampMs: last?.block.header.timestampMs ?? GENESIS_TIME_MS,
      stateRoot: fakeHash(this.blocks.length),
      utxoAccumulator: new Uint8Array(2048),
      feePot: 0n,
      supply: this.utxos.reduce((sum, { value }) => sum + value, 0n),
      validatorState: {
        ...genesisValidatorState(validatorSetOf(this.genesis), this.genesisHash),
        ...(this.rulesVersion > 1 && { rules: firstRuleState(this.rulesVersion) }),
      },
    };
  }

  private utxosOf(address: Uint8Array): Utxo[] {
    return this.utxos.filter((utxo) => toHex(utxo.address) === toHex(address));
  }

  private locate(txid: Uint8Array) {
    for (const { block } of this.blocks) {
      const index = block.transactions.findIndex(({ body }) => toHex(txidOf(body)) === toHex(txid));
      if (index >= 0) return { height: block.header.height, index };
    }
    return undefined;
  }
}

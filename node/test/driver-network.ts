// Complete nodes on one virtual clock and one in-memory network: validators and full nodes with real signatures, links
// that can be cut, and scripted peers. A run is a function of its options, so failures reproduce.

import { decodeFrame, encodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { proposalSignBytes, txSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { blockHashOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { openSigningKey, type SigningKey } from "@timecoin/protocol/crypto/keys";
import { nodeIdOf, publicKeyOf, signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import {
  type Genesis,
  genesisHashOf,
  genesisValidatorOf,
  validatorSetOf,
} from "@timecoin/protocol/genesis";
import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { CheckedTransaction } from "@timecoin/protocol/ledger/validate-transaction";
import { checkedOf, sampleGenesis, walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type {
  Block,
  HashHex,
  Height,
  Round,
  Transaction,
  ValidatorSet,
} from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import { invariant } from "@timecoin/protocol/types/errors";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import type { NodeOptions } from "../src/daemon/consensus-node.ts";
import type { Peer, SignRequest } from "../src/ports.ts";
import { TestNode } from "./driver-node.ts";
import { MemoryHub } from "./memory/memory-hub.ts";
import { MemoryTransport } from "./memory/memory-transport.ts";
import { VirtualClock } from "./memory/virtual-clock.ts";

export const TEST_CONFIG: NodeOptions["config"] = {
  consensus: {
    adaptive: true,
    compactFromBytes: 16 * 1024,
    voteRelay: "auto",
    timeoutProposeMs: 300,
    timeoutVoteMs: 100,
    timeoutGrowth: 1.2,
    maxTimeoutMs: 10_000,
    doubleSignCheckHeight: 10,
  },
  mempool: { maxTxs: 20_000, maxBytes: 64 * 1024 * 1024, ttlBlocks: 600 },
  sync: { window: 20, requestTimeoutMs: 5_000 },
};

export interface DriverNetworkOptions {
  readonly profile?: Genesis["profile"];
  readonly validators?: number;
  readonly fullNodes?: number;
  readonly parameters?: Partial<Genesis["parameters"]>;
  readonly consensus?: Partial<NodeOptions["config"]["consensus"]>;
  readonly state?: Genesis["state"];
  /** The genesis has valid proofs of possession, so that it can be written to a file. */
  readonly hasProofs?: boolean;
  readonly writeMs?: number;
  /**
   * The one-way delay in ms between two nodes that can reach each other, by node id. Undefined drops the frame. A dial
   * has no frame.
   */
  readonly delayMs?: (
    from: string,
    to: string,
    frame: Uint8Array | undefined,
  ) => number | undefined;
  /** The bandwidth of each link in bytes per millisecond. Undefined means no limit. */
  readonly bytesPerMs?: number;
  /** Coins of the genesis, for wallets 0 and up; 8 by default. */
  readonly coins?: number;
}

/** A scripted peer: it sends what the test gives it, and records what it receives. */
export interface LoosePeer {
  readonly id: string;
  readonly heard: readonly Message[];
  /** Links that are up now. */
  readonly links: readonly Peer[];
  send(to: TestNode, message: Message): void;
  sendBytes(to: TestNode, frame: Uint8Array): void;
  stop(): void;
}

export const nodeSeed = (i: number): Uint8Array =>
  new Uint8Array(32).fill(i + 1, 0, 16).fill(7, 16);
const validatorSeed = (i: number): Uint8Array => new Uint8Array(32).fill(i + 1).fill(9, 16);

function proofsOf(i: number, chainId: string) {
  const seeds = { validatorSeed: validatorSeed(i), nodeSeed: nodeSeed(i) };
  const { possession, nodePossession } = genesisValidatorOf(chainId, `v${i}`, seeds);
  return { possession: fromHex(possession, 64), nodePossession: fromHex(nodePossession, 64) };
}

const PARAMETERS = { emptyBlockIntervalMs: 200 };

export class DriverNetwork {
  readonly clock = new VirtualClock();
  readonly genesis: Genesis;
  readonly genesisHash: Uint8Array;
  readonly set: ValidatorSet;
  readonly nodes: TestNode[] = [];
  /** Each case of two different signatures for one position. */
  readonly doubleSigned: string[] = [];
  /** Every position that a validator signed, as "name/height/round/step", in order. */
  readonly signed: string[] = [];
  readonly #keys: readonly SigningKey[];
  readonly #hub: MemoryHub;
  readonly #options: DriverNetworkOptions;
  readonly #signBytes = new Map<string, string>();
  readonly #cut = new Set<string>();
  #looseCount = 0;

  constructor(options: DriverNetworkOptions = {}) {
    const { validators = 4, fullNodes = 0, profile = "Devnet", parameters } = options;
    this.#options = options;
    this.#keys = Array.from({ length: validators }, (_, i) => openSigningKey(validatorSeed(i)));
    const none = new Uint8Array(64);
    const sample = sampleGenesis(options.coins ?? 8, { ...PARAMETERS, ...parameters });
    this.genesis = {
      ...sample,
      profile,
      ...(options.state && { state: options.state }),
      validators: this.#keys.map(({ publicKey }, i) => ({
        name: `v${i}`,
        publicKey,
        nodeKey: publicKeyOf(nodeSeed(i)),
        possession: none,
        nodePossession: none,
        ...(options.hasProofs === true && proofsOf(i, sample.chainId)),
      })),
    };
    this.genesisHash = genesisHashOf(this.genesis);
    this.set = validatorSetOf(this.genesis);
    this.#hub = new MemoryHub({
      scheduler: this.clock,
      bytesPerMs: () => options.bytesPerMs,
      delayMs: (from, to, frame) => {
        if (this.#cut.has(`${from}>${to}`)) return undefined;
        return options.delayMs === undefined ? 2 : options.delayMs(from, to, frame);
      },
    });
    for (let i = 0; i < validators; i++) this.#add(`v${i}`, i, this.#keys[i]);
    for (let i = 0; i < fullNodes; i++) this.addFullNode();
  }

  get validators(): readonly TestNode[] {
    return this.nodes.filter(({ options }) => options.key !== undefined);
  }

  at(index: number): TestNode {
    const node = this.nodes[index];
    invariant(node !== undefined, `there is a node ${index}`);
    return node;
  }

  /** The key behind a validator, for messages that the node itself would never sign. */
  keyOf(index: number): SigningKey {
    const key = this.#keys[index];
    invariant(key !== undefined, `there is a validator ${index}`);
    return key;
  }

  /** The position of validator `index` in the validator set. */
  setIndexOf(index: number): number {
    const key = toHex(this.keyOf(index).publicKey);
    return this.set.findIndex(({ publicKey }) => toHex(publicKey) === key);
  }

  addFullNode(i = this.nodes.length): TestNode {
    return this.#add(`f${i}`, i, undefined);
  }

  start(...nodes: readonly TestNode[]): void {
    for (const node of nodes.length === 0 ? this.nodes : nodes) node.start();
  }

  /** A second process with the validator key of `index`, on disks and under a node key of its own. */
  addTwinOf(index: number): TestNode {
    return this.addWithKey(`twin-of-v${index}`, this.keyOf(index));
  }

  /** Adds a node with this validator key. If `i` is another node's index, it also gets that node's node key. */
  addWithKey(name: string, key: SigningKey, i = this.nodes.length): TestNode {
    return this.#add(name, i, key);
  }

  run(forMs: number): void {
    this.clock.advance(forMs);
  }

  /** Runs until the condition holds; throws if it does not within `limitMs` of virtual time. */
  until(what: string, holds: () => boolean, limitMs = 60_000): void {
    const endMs = this.clock.monotonicMs() + limitMs;
    while (!holds()) {
      const heights = this.nodes.map(({ name, height }) => `${name}=${height}`).join(" ");
      invariant(this.clock.monotonicMs() < endMs, `not in ${limitMs} ms: ${what} (${heights})`);
      invariant(this.clock.next(), `nothing will happen any more: ${what} (${heights})`);
    }
  }

  /** Until each of the nodes (all that run, if none is named) is at `height` or above. */
  untilHeight(height: Height, ...nodes: readonly TestNode[]): void {
    const awaited = nodes.length === 0 ? this.nodes.filter(({ isRunning }) => isRunning) : nodes;
    this.until(`height ${height}`, () => awaited.every((node) => node.height >= height));
  }

  /** From now on only nodes of the same group reach each other. Other links break. */
  partition(...groups: readonly (readonly TestNode[])[]): void {
    this.#cut.clear();
    const groupOf = new Map(groups.flatMap((group, i) => group.map((node) => [node, i] as const)));
    for (const a of this.nodes) {
      for (const b of this.nodes) {
        if (a === b || groupOf.get(a) === groupOf.get(b)) continue;
        this.#cut.add(`${a.options.id}>${b.options.id}`);
        if (a.isRunning) a.node.transport.cut(b.options.id);
      }
    }
  }

  heal(): void {
    this.#cut.clear();
  }

  /** A scripted peer that is linked with all running nodes. With `asIndex`, it has that validator's node key. */
  loosePeer(asIndex?: number): LoosePeer {
    const seed = asIndex ?? 120 + this.#looseCount++;
    const nodeKey = publicKeyOf(nodeSeed(seed));
    const id = nodeIdOf(nodeKey);
    const heard: Message[] = [];
    const transport = new MemoryTransport({
      hub: this.#hub,
      id,
      nodeKey,
      role: asIndex === undefined ? "full" : "validator",
      address: `${id}@loose-${seed}:1`,
      peers: this.nodes.map(({ options }) => options.address),
    });
    transport.start({
      connected: () => undefined,
      disconnected: () => undefined,
      frame: (_peer, frame) => heard.push(decodeFrame(frame)),
    });
    const sendBytes = (to: TestNode, frame: Uint8Array): void => {
      transport.send(to.options.id, frame);
    };
    return {
      id,
      heard,
      get links() {
        return transport.peers();
      },
      send: (to, message) => sendBytes(to, encodeFrame(message)),
      sendBytes,
      stop: () => transport.stop(() => undefined),
    };
  }

  /** Pays genesis allocation `from` to wallet `to`, all but the fee. */
  payment(from: number, to: number, fee = 20_000n): Transaction {
    const { key } = walletOf(from);
    const utxo = this.coinOf(from);
    const outputs = [{ value: utxo.value - fee, address: walletOf(to).address }];
    const body = { version: 1, inputs: [utxo.outPoint], outputs, payload: new Uint8Array(0) };
    const signature = key.sign(txSignBytes(this.genesisHash, txidOf(body)));
    return { body, witnesses: [{ publicKey: key.publicKey, signature }] };
  }

  /** Payments as a mempool would hand them on, for a block that is built here on the head of `node`. */
  checked(node: TestNode, payments: readonly Transaction[]): CheckedTransaction[] {
    const params = ledgerParamsOf(this.genesis, this.genesisHash);
    return checkedOf(payments, node.store, { params, verify: verifySignature });
  }

  /** The proposal of `block` in `round` as its leader signs it; for messages that are sent again. */
  proposalOf(block: Block, round: Round, by: Uint8Array = block.header.proposer): ProposalMessage {
    const proposerIndex = this.set.findIndex(({ publicKey }) => toHex(publicKey) === toHex(by));
    const key = this.#keys.find(({ publicKey }) => toHex(publicKey) === toHex(by));
    invariant(key !== undefined, "the proposer is a validator");
    const { height } = block.header;
    const body = { height, round, validRound: -1, blockHash: blockHashOf(block.header) };
    const signature = key.sign(proposalSignBytes(this.genesisHash, body));
    return { proposal: { ...body, proposerIndex, signature }, block, polc: undefined };
  }

  /** The public key of whoever leads `round` of the current height at a node. */
  leaderKey({ node }: TestNode, round: Round): Uint8Array {
    const { validators, leaderOrder, height } = node.chain.nextContext();
    const key = validators[leaderOf({ leaderOrder, height }, round)]?.publicKey;
    invariant(key !== undefined, "every round has a leader");
    return key;
  }

  /** A vote of validator `index`, signed with its key. */
  voteOf(index: number, body: Omit<Vote, "validatorIndex" | "signature">): Vote {
    const signature = this.keyOf(index).sign(voteSignBytes(this.genesisHash, body));
    return { ...body, validatorIndex: this.setIndexOf(index), signature };
  }

  /** The hash of a node's block. */
  hashAt(node: TestNode, height: Height): HashHex | undefined {
    const certified = node.store.block(height);
    return certified === undefined ? undefined : toHex(blockHashOf(certified.block.header));
  }

  /** What must hold at every moment of every run. Throws if it does not. */
  checkSafety(): void {
    invariant(this.doubleSigned.length === 0, `signed twice: ${this.doubleSigned.join("; ")}`);
    const top = Math.max(...this.nodes.map(({ height }) => height));
    for (let height = 1; height <= top; height++) {
      const hashes = new Set(this.nodes.map((node) => this.hashAt(node, height)));
      hashes.delete(undefined);
      invariant(hashes.size === 1, `one block at height ${height}`);
    }
    for (const { name, fatal } of this.nodes) {
      invariant(fatal.length === 0, `${name} failed: ${String(fatal[0])}`);
    }
  }

  coinOf(wallet: number): Utxo {
    let found: Utxo | undefined;
    this.at(0).store.utxosOf(walletOf(wallet).address, 1, (_error, utxos) => {
      found = utxos[0];
    });
    this.clock.advance(this.#options.writeMs ?? 1);
    invariant(found !== undefined, "the wallet holds a coin");
    return found;
  }

  #add(name: string, i: number, key: SigningKey | undefined): TestNode {
    const nodeKey = publicKeyOf(nodeSeed(i));
    const id = nodeIdOf(nodeKey);
    const { consensus, writeMs = 1 } = this.#options;
    const node = new TestNode({
      clock: this.clock,
      hub: this.#hub,
      genesis: this.genesis,
      config: { ...TEST_CONFIG, consensus: { ...TEST_CONFIG.consensus, ...consensus } },
      name,
      id,
      identity: { nodeKey, sign: (bytes) => signWithSeed(nodeSeed(i), bytes) },
      address: `${id}@${name}:1`,
      peers: Array.from({ length: this.#options.validators ?? 4 }, (_, other) => other)
        .filter((other) => other !== i)
        .map((other) => `${nodeIdOf(publicKeyOf(nodeSeed(other)))}@v${other}:1`),
      key,
      writeMs,
      onSigned: (by, request) => this.#note(by, request),
    });
    this.nodes.push(node);
    return node;
  }

  #note(by: string, { height, round, step, signBytes }: SignRequest): void {
    const position = `${by}/${height}/${round}/${step}`;
    const [bytes, before] = [toHex(signBytes), this.#signBytes.get(position)];
    if (before === undefined) this.signed.push(position);
    else if (before !== bytes) this.doubleSigned.push(position);
    this.#signBytes.set(position, bytes);
  }
}

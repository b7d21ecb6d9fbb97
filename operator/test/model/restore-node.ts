/**
 * One node of the restore model, and its volume. It follows the real node's rules for trust, snapshots, pruned peers
 * and a lost sign state (docs/reference/signing.md, docs/design/storage.md).
 */

import { randomUUID } from "node:crypto";
import { lowestKeptAbove, PRUNED_WAIT_MS } from "@timecoin/node/driver/sync/pruned-peers";
import type { SignerGuard } from "@timecoin/node/signer/signer-guard";
import { TurnTracker } from "@timecoin/protocol/turns";
import type { NodeResponse } from "../../src/observe/health/node-probe.ts";
import { type Block, descendsFrom, quorumAfter, type RestoreChain } from "./restore-chain.ts";

/** The blocks from `baseHeight` up to `head`. */
export interface Copy {
  head: Block;
  baseHeight: number;
}

export interface SignState {
  isLost: boolean;
  lastHeight: number;
}

export class Volume {
  /** By genesis hash. */
  copies = new Map<string, Copy>();
  /** By genesis hash and node id, because a rotated key continues the state of the former key. */
  states = new Map<string, SignState>();
  /** The chains that a Restore has set aside. */
  setAside: Copy[] = [];
  isCorrupt = false;
  movedTo: Volume | undefined;
}

export interface NodeOptions {
  readonly name: string;
  readonly chain: RestoreChain;
  readonly volume: Volume;
  readonly nodeId: string;
  /** Its validator key, and during a rotation the next one. A full node has none. */
  readonly keys: readonly string[];
  /** The seed that its first start is granted with. */
  readonly seed: Uint8Array;
  readonly args: readonly string[];
  readonly retainBlocks: number;
}

/** The blocks below a snapshot that a joining node fetches. */
const BELOW_SNAPSHOT = 16;
/** No disk fills up. The operator records a member's lowest block only together with its disk. */
const DISK = { totalBytes: 10 * 2 ** 30, freeBytes: 9 * 2 ** 30, daysLeft: undefined };

export class RestoreNode {
  readonly options: NodeOptions;
  readonly nonce = randomUUID().replaceAll("-", "");
  readonly stateName: string;
  readonly state: SignState;
  readonly copy: Copy;
  /** The error code with which the process has ended. */
  exitCode: "TRUST_OLD" | "TRUST_MISMATCH" | "STORE_CORRUPT" | "DATA_DIR_MOVED" | undefined;
  /** It prunes no block above this one. */
  archivedHeight = Infinity;
  guard: SignerGuard | undefined;
  signerProblem: NodeResponse["signerProblem"];
  /** The blocks that it has seen decided since it caught up. */
  followedBlocks = 0;
  isCaughtUp = false;
  #peers: readonly RestoreNode[] = [];
  #targetHeight = 0;
  #lastCommitAtMs: number | undefined;
  #lastSignedHeight: number | undefined;
  readonly #startedAtMs = Date.now();
  readonly #turns = new TurnTracker(1_000);
  readonly #trusted: Block | undefined;

  constructor(options: NodeOptions) {
    this.options = options;
    const { chain, volume, nodeId, keys, args } = options;
    this.stateName = `${chain.genesisHash} ${nodeId}`;
    const isLost = keys.length > 0 && !args.includes("--init");
    this.state = volume.states.get(this.stateName) ?? { isLost, lastHeight: 0 };
    this.copy = volume.copies.get(chain.genesisHash) ?? { head: chain.root, baseHeight: 1 };
    const [, hash = ""] = /--trust \d+:(\w+)/.exec(args.join(" ")) ?? [];
    this.#trusted = chain.byHash.get(hash);
    this.exitCode = this.#refusal();
    if (this.exitCode !== undefined) return;
    volume.states.set(this.stateName, this.state);
    volume.copies.set(chain.genesisHash, this.copy);
    this.#noteSignature(this.head);
  }

  get head(): Block {
    return this.copy.head;
  }

  /** Its key that has a vote at the next height. */
  get votingKey(): string | undefined {
    return this.options.keys.find((key) => this.head.voters.has(key));
  }

  get isReady(): boolean {
    return this.isCaughtUp && !(this.head.height === 0 && this.state.isLost);
  }

  #refusal(): RestoreNode["exitCode"] {
    const { chain, volume, args } = this.options;
    if (volume.movedTo !== undefined) return "DATA_DIR_MOVED";
    if (volume.isCorrupt) return "STORE_CORRUPT";
    const { isLost, lastHeight } = this.state;
    const mayStartChain = this.votingKey !== undefined && !isLost && lastHeight <= 1;
    if (this.head.height > 0 || mayStartChain || args.includes("--old-trust")) return undefined;
    return chain.isTooOldToTrust(this.#trusted ?? chain.root) ? "TRUST_OLD" : undefined;
  }

  /** Takes all blocks that its peers can serve. */
  sync(peers: readonly RestoreNode[]): void {
    this.#peers = peers;
    if (this.head.height === 0 && !this.#join()) return;
    for (const { head, copy } of peers) {
      const next = this.head.height + 1;
      if (head.height >= next && copy.baseHeight <= next && descendsFrom(head, this.head))
        this.commit(head);
    }
    const heights = [this, ...peers]
      .filter((each) => each.votingKey !== undefined)
      .map(({ head }) => head.height)
      .toSorted((a, b) => b - a);
    const target = heights[this.head.voters.size - quorumAfter(this.head)];
    if (target === undefined) return;
    this.#targetHeight = Math.max(target, this.#trusted?.height ?? 0);
    this.isCaughtUp = this.head.height + 1 >= this.#targetHeight;
  }

  /** A node without blocks takes a snapshot, or exits if no peer can serve it. Returns whether it may sync blocks. */
  #join(): boolean {
    const trusted = this.#trusted;
    const peers = this.#peers;
    const above = peers.filter(({ head }) => head.height >= (trusted?.height ?? 1));
    const agreeing = above.filter(({ head }) => descendsFrom(head, trusted ?? head));
    if (Date.now() - this.#startedAtMs >= PRUNED_WAIT_MS && above.length > 0) {
      const hasPruned = ({ copy }: RestoreNode) => copy.baseHeight > 1;
      if (agreeing.length === 0) this.exitCode = "TRUST_MISMATCH";
      else if (peers.every(hasPruned)) this.exitCode = "TRUST_OLD";
    }
    if (trusted === undefined || this.options.args.includes("--sync-start-from=Genesis"))
      return true;
    if (agreeing.every(({ copy }) => copy.baseHeight > trusted.height)) return false;
    this.exitCode = undefined;
    this.copy.baseHeight = Math.max(1, trusted.height - BELOW_SNAPSHOT);
    this.commit(trusted);
    return true;
  }

  commit(block: Block): void {
    const { height, timeMs, parent = block } = block;
    const { retainBlocks } = this.options;
    const pruned = retainBlocks === 0 ? 0 : Math.min(height - retainBlocks, this.archivedHeight);
    this.copy.head = block;
    this.copy.baseHeight = Math.max(this.copy.baseHeight, pruned + 1);
    this.#lastCommitAtMs = Date.now();
    this.#noteSignature(block);
    const validators = [...parent.voters.values()];
    const signers = block.signers.map((key) => parent.voters.get(key) ?? "");
    const signed = { validators, signers, parentSigners: [] };
    this.#turns.add({ height, timestampMs: timeMs, ...signed }, Date.now());
  }

  #noteSignature({ signers, height }: Block): void {
    if (this.options.keys.some((key) => signers.includes(key))) this.#lastSignedHeight = height;
  }

  get turn(): NodeResponse["turn"] {
    return this.#turns.read(this.options.nodeId, Date.now());
  }

  async status(): Promise<NodeResponse> {
    const { chain, keys } = this.options;
    const { head, state, copy } = this;
    const ledger = chain.ledgerAt(head);
    const kept = this.#peers.map((peer) => ({ ...peer.copy, height: peer.head.height }));
    const recent = [head, head.parent, head.parent?.parent].flatMap((each) => each?.signers ?? []);
    return {
      genesisHash: chain.genesisHash,
      height: head.height,
      blockHash: head.hash,
      lastCommitAtMs: this.#lastCommitAtMs,
      lastSignedHeight: this.#lastSignedHeight,
      isStateLost: state.isLost,
      firstStartNonce: state.isLost ? this.nonce : undefined,
      nextKey: keys[1],
      isCaughtUp: this.isCaughtUp,
      ...(this.#targetHeight > head.height + 10 && { isCatchingUp: true }),
      ...(this.#peers.length === 0 && { isAlone: true }),
      membersHash: await ledger.membersHash(),
      signedRecently: [...head.voters.keys()].filter((key) => recent.includes(key)),
      rules: ledger.rules,
      turn: this.turn,
      signerProblem: this.signerProblem,
      storage: {
        disk: DISK,
        lowestBlock: copy.baseHeight,
        lowestPeerBlock: lowestKeptAbove(head.height, kept),
      },
    };
  }
}

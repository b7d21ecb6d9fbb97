/**
 * The restore model's running nodes: their votes, and their responses to the operator. Each signature is recorded with
 * its sign state, and a second one of a key at one height throws. These nodes do not search certificates for their own
 * signatures as the real ones do, so that this check cannot mask a mistake of the operator.
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import { openSigningKey, type SigningKey } from "@timecoin/protocol/crypto/keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { firstStartToken } from "@timecoin/runtime/daemon/first-start";
import type { RpcClient } from "@timecoin/sdk/client/rpc-client";
import type { NodeProbe } from "../../src/observe/health/collector.ts";
import type { NodeResponse, ProbeTarget } from "../../src/observe/health/node-probe.ts";
import { type Block, quorumAfter, RestoreChain } from "./restore-chain.ts";
import type { RestoreNode, SignState, Volume } from "./restore-node.ts";

export interface NodesOptions {
  /** The blocks that a validator with a lost sign state waits for. */
  readonly waitBlocks: number;
  /** The newest version of the rules that the image reports. Defaults to this release's. */
  readonly newestRules?: number | undefined;
}

export class RestoreNodes implements NodeProbe {
  /** The nodes in pods, by address. */
  readonly own = new Map<string, RestoreNode>();
  /** The validators that others run. */
  readonly external: RestoreNode[] = [];
  /** Called before a block is decided on another parent than the newest block. */
  beforeFork: (parent: Block) => void = () => undefined;
  readonly #options: NodesOptions;
  /** By the text of the genesis. */
  readonly #chains = new Map<string, RestoreChain>();
  /** By its name, the sign state that was begun last. */
  readonly #latest = new Map<string, SignState>();
  /** By genesis hash and key, and then by height: the sign state that it was signed from. */
  readonly #signed = new Map<string, Map<number, SignState>>();
  readonly #signingKeys = new Map<string, SigningKey>();

  constructor(options: NodesOptions) {
    this.#options = options;
  }

  get newestRules(): number {
    return this.#options.newestRules ?? NEWEST_RULES;
  }

  get running(): readonly RestoreNode[] {
    return [...this.own.values(), ...this.external].filter((each) => each.exitCode === undefined);
  }

  chainOf(genesisText: string): RestoreChain {
    const chain = this.#chains.get(genesisText) ?? new RestoreChain(genesisText);
    this.#chains.set(genesisText, chain);
    return chain;
  }

  chainWith(genesisHash: string | undefined): RestoreChain | undefined {
    return [...this.#chains.values()].find((each) => each.genesisHash === genesisHash);
  }

  /** Lets this key sign certificates. Only the light client checks them, and it runs only beside external validators. */
  addKey({ publicKey, seed }: Readonly<Record<"publicKey" | "seed", Uint8Array>>): string {
    const key = toHex(publicKey);
    if (!this.#signingKeys.has(key)) this.#signingKeys.set(key, openSigningKey(seed.slice()));
    return key;
  }

  signingKeyOf(publicKey: string | undefined): SigningKey | undefined {
    return this.#signingKeys.get(publicKey ?? "");
  }

  /** False for an old copy, which must never be restored (docs/reference/signing.md#limits). */
  isCurrent({ states }: Volume): boolean {
    return [...states].every(([name, state]) => (this.#latest.get(name) ?? state) === state);
  }

  /** The owner accepts that the heights above this one are signed again. */
  forgive(aboveHeight: number): void {
    for (const heights of this.#signed.values())
      for (const height of heights.keys()) if (height > aboveHeight) heights.delete(height);
  }

  /** The node's key may sign from now on. */
  begin({ state, stateName }: RestoreNode): void {
    state.isLost = false;
    this.#latest.set(stateName, state);
  }

  /** The nodes sync and vote, which decides one block if they are a quorum. */
  tick(): void {
    for (const [chain, nodes] of Map.groupBy(this.running, ({ options }) => options.chain)) {
      for (const node of nodes) node.sync(nodes.filter((each) => each !== node));
      const top = Math.max(...nodes.map(({ head }) => head.height));
      for (const [head, level] of Map.groupBy(nodes, (each) => each.head))
        if (head.height === top) this.#decide(chain, head, level);
    }
  }

  #decide(chain: RestoreChain, parent: Block, nodes: readonly RestoreNode[]): void {
    const signers = nodes.flatMap((node) => this.#vote(node) ?? []);
    if (signers.length < quorumAfter(parent)) return;
    if (parent !== chain.newest) this.beforeFork(parent);
    const proven = this.external.length > 0 ? signers : [];
    const keys = proven.flatMap((key) => this.#signingKeys.get(key) ?? []);
    const block = chain.decide(parent, signers, keys);
    for (const node of nodes) {
      node.commit(block);
      const isJoining = node.options.keys.every((key) => !chain.everVoted.has(key));
      const hasWaited = ++node.followedBlocks >= this.#options.waitBlocks;
      if (node.state.isLost && (hasWaited || isJoining)) this.begin(node);
    }
  }

  /** The key with which the node signs the next height, if it does. */
  #vote(node: RestoreNode): string | undefined {
    const { state, votingKey: key, head, options } = node;
    const height = head.height + 1;
    if (key === undefined || state.isLost || state.lastHeight > height) return undefined;
    if (node.signerProblem !== undefined || !isAllowedBySigner(node, height)) return undefined;
    const name = `${options.chain.genesisHash} ${key}`;
    const heights = this.#signed.get(name) ?? new Map<number, SignState>();
    if ((heights.get(height) ?? state) !== state)
      throw new Error(`the key of ${options.name} signs height ${height} twice`);
    this.#signed.set(name, heights.set(height, state));
    state.lastHeight = height;
    return key;
  }

  #at(address: string): RestoreNode | undefined {
    const node = this.own.get(address);
    return node?.exitCode === undefined ? node : undefined;
  }

  async status({ address }: ProbeTarget): Promise<NodeResponse | undefined> {
    const response = await this.#at(address)?.status();
    if (response?.rules === undefined) return response;
    return { ...response, rules: { ...response.rules, newest: this.newestRules } };
  }

  async firstStart({ address }: ProbeTarget, token: string): Promise<boolean> {
    const node = this.#at(address);
    if (node === undefined) return false;
    const { seed, chain } = node.options;
    const grant = { genesisHash: chain.genesisHash, nonce: node.nonce };
    if (token !== firstStartToken(seed, grant)) return false;
    this.begin(node);
    return true;
  }

  async safety() {
    return { safe: true, reason: "" };
  }

  async finality() {
    return { transactions: 0, waitedMs: 0 };
  }

  rpc({ address }: ProbeTarget): RpcClient {
    const call: RpcClient["call"] = async (method, params) => {
      const node = this.#at(address);
      if (node === undefined) throw new CodedError("RPC_UNREACHABLE", `no node at ${address}`);
      return await node.options.chain.ledgerAt(node.head).client().call(method, params);
    };
    return { url: address, call };
  }
}

/** Asks the real guard of the node's signer, if it has one. Each process votes for other bytes. */
function isAllowedBySigner(node: RestoreNode, height: number): boolean {
  const { guard, state, nonce, options } = node;
  if (guard === undefined || state.lastHeight === height) return true;
  const { genesisHash } = options.chain;
  const vote = { kind: "consensus", genesisHash, height, round: 0, step: 3 } as const;
  const result = guard.allow({ ...vote, signBytes: Buffer.from(nonce) }, undefined);
  if (!result.ok) node.signerProblem = { code: result.code, reason: result.reason };
  return result.ok;
}

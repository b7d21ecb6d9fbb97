/**
 * The ground truth of a recovery: which blocks and keys still exist, and who signs. It reads the model's volumes,
 * nodes and bucket, and never the operator's status. A check throws if it fails.
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import { MEMBER_VOTES_RULES } from "@timecoin/protocol/types/member-votes";
import { VAULT_KEY_FILE } from "../../src/desired/keys/keys-secret.ts";
import { KINDS } from "../../src/kube/kinds.ts";
import type { KubeObject } from "../../src/kube/types.ts";
import { runningTags } from "./recovery-changes.ts";
import { TAGS } from "./recovery-features.ts";
import { type Block, descendsFrom, quorumAfter, type RestoreChain } from "./restore-chain.ts";
import { keyIn } from "./restore-kubelet.ts";
import type { Copy } from "./restore-node.ts";
import type { RestoreWorld } from "./restore-world.ts";

/** The validator key that a Secret holds or names in Vault, or none. */
export function validatorKeysIn(secret: KubeObject): readonly string[] {
  const record = secret.data?.[VAULT_KEY_FILE];
  if (record !== undefined) return [(JSON.parse(atob(record)) as { publicKey: string }).publicKey];
  return keyIn(secret, "validator.json").map(({ publicKey }) => toHex(publicKey));
}

interface Holdings {
  /** The highest block that has a copy. */
  readonly top: Block;
  readonly hasFirstBlock: boolean;
  /** The validator keys that have a copy. */
  readonly keys: ReadonlySet<string>;
}

export class RecoveryJudge {
  readonly chain: RestoreChain;
  readonly #world: RestoreWorld;
  readonly #saved: ReadonlyMap<string, KubeObject>;
  #held: Holdings;
  /** The user has lowered the number of validators, so this many may leave. */
  #allowedExits = 0;
  /** By node id, because a restore can undo an exit, which is then repeated. */
  readonly #removed = new Set<string>();

  /** @param saved the objects that the user can restore. */
  constructor(world: RestoreWorld, chain: RestoreChain, saved: ReadonlyMap<string, KubeObject>) {
    this.chain = chain;
    this.#world = world;
    this.#saved = saved;
    this.#held = this.#holdings();
    world.nodes.beforeFork = ({ height }) => this.checkLastBlock(height);
  }

  get top(): Block {
    return this.#held.top;
  }

  get hasQuorumOfKeys(): boolean {
    const { top, keys } = this.#held;
    return [...top.voters.keys()].filter((key) => keys.has(key)).length >= quorumAfter(top);
  }

  get hasVoterWithoutKey(): boolean {
    const { top, keys } = this.#held;
    return [...top.voters.keys()].some((key) => !keys.has(key));
  }

  allowExit(): void {
    this.#allowedExits += 1;
  }

  /** A fault has destroyed something, for which neither the operator nor its advice is to blame. */
  acceptLosses(): void {
    this.#held = this.#holdings();
  }

  checkNothingLost(): void {
    const before = this.#held;
    this.#held = this.#holdings();
    const { top, hasFirstBlock, keys } = this.#held;
    if (top.height < before.top.height)
      throw new Error(`safety: the last copy of block ${before.top.height} is deleted`);
    if (before.hasFirstBlock && !hasFirstBlock && !this.#world.spec.discardOldBlocksOf)
      throw new Error("safety: the last copy of block 1 is deleted");
    if ([...top.voters.keys()].some((key) => before.keys.has(key) && !keys.has(key)))
      throw new Error("safety: the last copy of a validator's key is deleted");
    const staying = new Set(top.voters.values());
    const isRemoved = ([key, nodeId]: [string, string]) => keys.has(key) && !staying.has(nodeId);
    // Under earlier rules, the user may have accepted that the chain removes any silent validator.
    const isChosen = (this.#world.spec.rules?.version ?? 0) >= MEMBER_VOTES_RULES;
    if (isChosen)
      for (const [, nodeId] of [...before.top.voters].filter(isRemoved)) this.#removed.add(nodeId);
    if (this.#removed.size > this.#allowedExits)
      throw new Error("safety: a validator is removed, although its key has a copy");
    if (runningTags(this.#world).includes(TAGS.older))
      throw new Error("safety: a member runs an older image than the chain has run");
  }

  /** The chain, or its successor, continues from this height. */
  checkLastBlock(height: number): void {
    const { top } = this.#holdings();
    if (height < top.height)
      throw new Error(`advice: blocks above ${height} are given up, but ${top.height} has a copy`);
  }

  /** A chain may end only if it has lost its quorum of keys, or a decided block. */
  checkMayEnd(): void {
    if (this.hasQuorumOfKeys && this.top === this.chain.newest)
      throw new Error("advice: a chain with all its blocks and a quorum of keys is ended");
  }

  get isHalted(): boolean {
    return Date.now() - this.chain.newest.timeMs > 2_000;
  }

  /** What keeps the network from being healthy; undefined if nothing does. */
  get defect(): string | undefined {
    const { nodes, spec } = this.#world;
    const { newest } = this.chain;
    if (this.isHalted) return "the chain is halted";
    const own = [...nodes.own.values()];
    const behind = own.find(({ head }) => head !== newest);
    if (behind !== undefined) return `${behind.options.name} does not follow the chain`;
    const signing = own.filter(({ votingKey = "" }) => newest.signers.includes(votingKey)).length;
    if (signing !== spec.validators?.replicas) return `${signing} of its validators sign`;
    return newest.signers.length < newest.voters.size ? "a validator is silent" : undefined;
  }

  #copies(): readonly Copy[] {
    const { bench, kubelet, nodes } = this.#world;
    const onVolumes = bench
      .names("PersistentVolumeClaim")
      .flatMap((name) => kubelet.volumeOf(name) ?? [])
      .flatMap(({ copies, setAside }) => [...copies.values(), ...setAside]);
    const { commands } = kubelet;
    const inBucket = commands.bucket.stored.map(({ backup }) =>
      commands.copyIn(commands.bucket.shipped.intactEndOf(backup)),
    );
    return [...onVolumes, ...inBucket, ...nodes.external.map(({ copy }) => copy)].filter(
      ({ head }) => head.height > 0 && descendsFrom(this.chain.newest, head),
    );
  }

  #holdings(): Holdings {
    const { bench, kubelet, nodes } = this.#world;
    const copies = this.#copies().toSorted((a, b) => b.head.height - a.head.height);
    const mounted = [...kubelet.started.values()].flatMap(({ objects }) => objects);
    const secrets = [...bench.fake.table.all(KINDS.Secret), ...this.#saved.values(), ...mounted];
    const external = nodes.external.flatMap(({ options }) => options.keys);
    // What the partners keep of the old blocks is their own choice.
    const own = copies.filter((copy) => nodes.external.every((node) => node.copy !== copy));
    return {
      top: copies[0]?.head ?? this.chain.root,
      hasFirstBlock: (this.#world.spec.template ? own : copies).some((one) => one.baseHeight === 1),
      keys: new Set([...secrets.flatMap(validatorKeysIn), ...external]),
    };
  }
}

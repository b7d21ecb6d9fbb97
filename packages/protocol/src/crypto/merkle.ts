// The Merkle tree hash of RFC 6962 §2.1, for a block's transactions and evidence, and for the chunks of inherited markers.
// Leaves and inner nodes have different prefixes. An odd node is carried up, not duplicated, which would let two lists
// share a root (CVE-2012-2459).

import { equalBytes } from "../codec/bytes.ts";
import { invariant } from "../types/errors.ts";
import { digestOf, sha256, sha256Text } from "./hash.ts";
import { joinedOnce, pooledBytes } from "./pooled-bytes.ts";

const LEAF_PREFIX = Uint8Array.of(0);
const NODE_PREFIX = 1;
const HASH_BYTES = 32;

/** Far above any list of the chain, and small enough for exact 32-bit arithmetic. */
const MAX_MERKLE_LEAVES = 2 ** 30;

// Hashes inside the tree stay in the text form of sha256Text.
const leafHash = (leaf: Uint8Array): string => sha256Text(joinedOnce(LEAF_PREFIX, leaf));

/** `node` is a buffer for the prefix and both hashes. */
function nodeHash(left: string, right: string, node: Uint8Array): string {
  node[0] = NODE_PREFIX;
  for (let i = 0; i < HASH_BYTES; i++) {
    node[1 + i] = left.charCodeAt(i);
    node[1 + HASH_BYTES + i] = right.charCodeAt(i);
  }
  return sha256Text(node);
}

/** The largest power of two below `size`, for size > 1: where RFC 6962 splits a list. */
const splitOf = (size: number): number => 2 ** (31 - Math.clz32(size - 1));

/** MTH of the leaves: 32 bytes; SHA-256 of nothing for the empty list. */
export function merkleRoot(leaves: readonly Uint8Array[]): Uint8Array {
  invariant(leaves.length <= MAX_MERKLE_LEAVES, "a Merkle list is within its bound");
  if (leaves.length === 0) return sha256();
  const node = pooledBytes(1 + 2 * HASH_BYTES);
  return digestOf(subtreeHash(leaves.map(leafHash), 0, leaves.length, node));
}

/**
 * merkleRoot with a memory of its last call. A block is compared with its header when it arrives, when it is executed,
 * and in each round that proposes it again. The memory is looked up by content; a leaf must not change after a call.
 */
export function rememberingMerkleRoot(): typeof merkleRoot {
  let last: { readonly leaves: readonly Uint8Array[]; readonly root: Uint8Array } | undefined;
  return (leaves) => {
    if (last === undefined || !areEqual(last.leaves, leaves))
      last = { leaves: [...leaves], root: merkleRoot(leaves) };
    return last.root;
  };
}

function areEqual(known: readonly Uint8Array[], leaves: readonly Uint8Array[]): boolean {
  if (known.length !== leaves.length) return false;
  return known.every((leaf, i) => {
    const other = leaves[i];
    return leaf === other || (other !== undefined && equalBytes(leaf, other));
  });
}

function subtreeHash(
  hashes: readonly string[],
  start: number,
  end: number,
  node: Uint8Array,
): string {
  const size = end - start;
  const only = hashes[start];
  if (size === 1 && only !== undefined) return only;
  const middle = start + splitOf(size);
  const left = subtreeHash(hashes, start, middle, node);
  return nodeHash(left, subtreeHash(hashes, middle, end, node), node);
}

const parentOf = (left: Uint8Array, right: Uint8Array): Uint8Array =>
  sha256(Uint8Array.of(NODE_PREFIX), left, right);

/** The audit path of each leaf (RFC 6962 §2.1.1), from its sibling upwards. */
export function* merklePaths(leaves: readonly Uint8Array[]): Generator<Uint8Array[]> {
  const levels: Uint8Array[][] = [];
  for (let level = leaves.map((leaf) => sha256(LEAF_PREFIX, leaf)); level.length > 1;) {
    levels.push(level);
    level = level.flatMap((left, i, all) => {
      if (i % 2 === 1) return [];
      const right = all[i + 1];
      return [right === undefined ? left : parentOf(left, right)];
    });
  }
  for (const index of leaves.keys())
    yield levels
      .map((level, depth) => level[(index >> depth) ^ 1])
      .filter((one) => one !== undefined);
}

/** The root of a list of `size` leaves, given one leaf and its audit path. Undefined if the path has another length. */
export function rootOfPath(
  leaf: Uint8Array,
  path: readonly Uint8Array[],
  { index, size }: { readonly index: number; readonly size: number },
): Uint8Array | undefined {
  if (size > MAX_MERKLE_LEAVES) return undefined;
  let [hash, used] = [sha256(LEAF_PREFIX, leaf), 0];
  for (let at = index, last = size - 1; last > 0; at >>= 1, last >>= 1) {
    if ((at ^ 1) > last) continue;
    const sibling = path[used++];
    if (sibling === undefined) return undefined;
    hash = at % 2 === 0 ? parentOf(hash, sibling) : parentOf(sibling, hash);
  }
  return used === path.length ? hash : undefined;
}

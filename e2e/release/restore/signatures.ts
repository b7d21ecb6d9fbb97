// Whether a key has signed twice across a restore, judged by what it signed and never by a status. Certificates show
// the precommits of decided blocks. A sign state also shows a last vote that is in no certificate.

/** A precommit in a certificate. */
export interface BlockSignature {
  readonly publicKey: string;
  readonly height: number;
  readonly blockHash: string;
}

export interface Signatures {
  readonly ofBlocks: readonly BlockSignature[];
  /** By public key, from the sign state on its volume; 0 if that has no signature. */
  readonly lastHeights: ReadonlyMap<string, number>;
}

/**
 * A line for each key that may have signed a height twice. `restoredHeight` is the last block that came back without
 * its sign states, and is undefined if those came back too.
 */
export function signedTwice(
  before: Signatures,
  after: Signatures,
  restoredHeight: number | undefined,
): readonly string[] {
  const slotOf = ({ publicKey, height }: BlockSignature): string => `${publicKey} at ${height}`;
  const earlier = new Map(before.ofBlocks.map((each) => [slotOf(each), each.blockHash]));
  const conflicts = after.ofBlocks
    .filter((each) => (earlier.get(slotOf(each)) ?? each.blockHash) !== each.blockHash)
    .map((each) => `${slotOf(each)}: two blocks`);
  const repeats = [...before.lastHeights].flatMap(([publicKey, signedUpTo]) => {
    const last = after.lastHeights.get(publicKey) ?? 0;
    if (restoredHeight === undefined)
      return last < signedUpTo ? [`${publicKey}: its sign state went back to ${last}`] : [];
    const newBlocks = after.ofBlocks.filter(
      (each) => each.publicKey === publicKey && each.height > restoredHeight,
    );
    const first = Math.min(...newBlocks.map(({ height }) => height), last || Infinity);
    return first <= signedUpTo ? [`${publicKey} at ${first}: it had signed ${signedUpTo}`] : [];
  });
  return [...conflicts, ...repeats];
}

// Chooses which untrusted inbound link to evict when all slots are taken. Many links from one
// network gain nothing: the address group with the most links loses one, the worst-scored and then
// the youngest. So long-lived links stay, and a new link from the largest group is refused.

export interface Slot {
  readonly group: string;
  /** Penalty points. */
  readonly score: number;
  readonly connectedAtMs: number;
}

/** At this score a link is evicted first, whatever its group. */
const BAD_SCORE = 25;

/** The slot that a new link from `group` takes over, or undefined if it is refused. */
export function slotToEvict<P extends Slot>(slots: readonly P[], group: string): P | undefined {
  const sizes = new Map<string, number>();
  for (const slot of slots) sizes.set(slot.group, (sizes.get(slot.group) ?? 0) + 1);
  const sizeOf = (slot: Slot): number => sizes.get(slot.group) ?? 0;
  let worst: P | undefined;
  for (const slot of slots) {
    if (worst === undefined || isWorse(slot, worst, sizeOf)) worst = slot;
  }
  if (worst === undefined) return undefined;
  const isDeserved = worst.score >= BAD_SCORE || sizeOf(worst) > (sizes.get(group) ?? 0);
  return isDeserved ? worst : undefined;
}

function isWorse(a: Slot, b: Slot, sizeOf: (slot: Slot) => number): boolean {
  const [aIsBad, bIsBad] = [a.score >= BAD_SCORE, b.score >= BAD_SCORE];
  if (aIsBad !== bIsBad) return aIsBad;
  if (aIsBad && a.score !== b.score) return a.score > b.score;
  if (sizeOf(a) !== sizeOf(b)) return sizeOf(a) > sizeOf(b);
  if (a.score !== b.score) return a.score > b.score;
  return a.connectedAtMs > b.connectedAtMs;
}

// Buffers unverified frames from validators until their height begins. Otherwise a node that is a moment behind would
// lose votes that are not repeated for a while. The height after the head counts too if the node may not begin it yet
// (safety/sign-hold.ts).
//
// Bounds (docs/reference/protocol.md#bounds):
// - MAX_AHEAD heights ahead.
// - Per height and link: MAX_FRAMES frames and MAX_PARTS block parts, within MAX_SMALL_BYTES.
// - Per height: MAX_BULK links may hold up to MAX_BULK_BYTES instead, which is one large proposal.
// So a validator can take from the others only a slot for a proposal, and the leader sends that proposal again.

import { frameTypeOf } from "@timecoin/protocol/codec/frames";
import type { Height } from "@timecoin/protocol/types/chain";
import { BLOCK_PART_BYTES, MAX_BLOCK_BYTES } from "@timecoin/protocol/types/limits";

export const MAX_AHEAD = 10;
const MAX_FRAMES = 8;
const MAX_PARTS = MAX_BLOCK_BYTES / BLOCK_PART_BYTES;
/** The largest round certificate, of 256 validators, has 40 KiB. */
const MAX_SMALL_BYTES = 128 * 1024;
/** The largest block with its witness ids, and the small frames. */
const MAX_BULK_BYTES = 1536 * 1024;
const MAX_BULK = 4;

interface HeldFrame {
  readonly peerId: string;
  readonly frame: Uint8Array;
}

/** What one link has in the buffer of one height. */
interface Usage {
  readonly frames: number;
  readonly parts: number;
  readonly sizeBytes: number;
}

interface HeldHeight {
  readonly frames: HeldFrame[];
  /** By peer id. */
  readonly usage: Map<string, Usage>;
}

const UNUSED: Usage = { frames: 0, parts: 0, sizeBytes: 0 };

const isBulk = ({ sizeBytes }: Usage): boolean => sizeBytes > MAX_SMALL_BYTES;

function withFrame(usage: Usage, frame: Uint8Array): Usage {
  const kind = frameTypeOf(frame) === "blockPart" ? "parts" : "frames";
  return { ...usage, [kind]: usage[kind] + 1, sizeBytes: usage.sizeBytes + frame.length };
}

export class FutureFrames {
  readonly #byHeight = new Map<Height, HeldHeight>();

  /** Keeps a frame of `height`, which is `current` or above; false if a bound refuses it. */
  hold(current: Height, height: Height, peerId: string, frame: Uint8Array): boolean {
    if (height < current || height > current + MAX_AHEAD) return false;
    const held: HeldHeight = this.#byHeight.get(height) ?? { frames: [], usage: new Map() };
    const before = held.usage.get(peerId) ?? UNUSED;
    const after = withFrame(before, frame);
    if (after.frames > MAX_FRAMES || after.parts > MAX_PARTS || after.sizeBytes > MAX_BULK_BYTES)
      return false;
    const needsSlot = isBulk(after) && !isBulk(before);
    if (needsSlot && [...held.usage.values()].filter(isBulk).length >= MAX_BULK) return false;
    held.frames.push({ peerId, frame });
    held.usage.set(peerId, after);
    this.#byHeight.set(height, held);
    return true;
  }

  /** Whether a frame of a height above this one is held. */
  hasAbove(height: Height): boolean {
    return [...this.#byHeight.keys()].some((held) => held > height);
  }

  /** Takes out the frames of `height`, in arrival order, and drops those below it. */
  take(height: Height): readonly HeldFrame[] {
    const frames = this.#byHeight.get(height)?.frames ?? [];
    for (const held of this.#byHeight.keys()) if (held <= height) this.#byHeight.delete(held);
    return frames;
  }
}

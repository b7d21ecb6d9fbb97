// Buffers unverified frames from validators until their height begins. Otherwise a node that is a moment behind would
// lose votes that are not repeated for a while. The height after the head counts too if the node may not begin it yet
// (safety/sign-hold.ts).
//
// Bounds (docs/reference/protocol.md#bounds):
// - MAX_AHEAD heights ahead.
// - Per height and link: MAX_FRAMES frames. One may be bulk (a proposal). The others share MAX_SMALL_BYTES.
// - Per height: MAX_BULK bulk frames from all links together.
// So a validator can take from the others only a slot for a proposal, and the leader sends that proposal again.

import type { Height } from "@timecoin/protocol/types/chain";

export const MAX_AHEAD = 10;
const MAX_FRAMES = 8;
const MAX_SMALL_BYTES = 128 * 1024;
/** A larger frame is bulk. The largest round certificate, of 256 validators, has 40 KiB. */
const BULK_BYTES = 64 * 1024;
const MAX_BULK = 4;

interface HeldFrame {
  readonly peerId: string;
  readonly frame: Uint8Array;
}

const isBulk = ({ frame }: { readonly frame: Uint8Array }): boolean => frame.length > BULK_BYTES;

const smallBytesOf = (frames: readonly HeldFrame[]): number =>
  frames.reduce((sum, held) => sum + (isBulk(held) ? 0 : held.frame.length), 0);

export class FutureFrames {
  readonly #byHeight = new Map<Height, HeldFrame[]>();

  /** Keeps a frame of `height`, which is `current` or above; false if a bound refuses it. */
  hold(current: Height, height: Height, peerId: string, frame: Uint8Array): boolean {
    if (height < current || height > current + MAX_AHEAD) return false;
    const frames = this.#byHeight.get(height) ?? [];
    const ofPeer = frames.filter((held) => held.peerId === peerId);
    if (ofPeer.length >= MAX_FRAMES) return false;
    if (isBulk({ frame })) {
      if (ofPeer.some(isBulk) || frames.filter(isBulk).length >= MAX_BULK) return false;
    } else if (smallBytesOf(ofPeer) + frame.length > MAX_SMALL_BYTES) return false;
    frames.push({ peerId, frame });
    this.#byHeight.set(height, frames);
    return true;
  }

  /** Whether a frame of a height above this one is held. */
  hasAbove(height: Height): boolean {
    return [...this.#byHeight.keys()].some((held) => held > height);
  }

  /** Takes out the frames of `height`, in arrival order, and drops those below it. */
  take(height: Height): readonly HeldFrame[] {
    const frames = this.#byHeight.get(height) ?? [];
    for (const held of this.#byHeight.keys()) if (held <= height) this.#byHeight.delete(held);
    return frames;
  }
}

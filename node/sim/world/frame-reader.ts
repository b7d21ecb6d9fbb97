// Decodes each frame once for all nodes of a run. A broadcast is the same array at every receiver
// (memory-transport.ts), and messages are immutable. A frame that does not decode is rejected by each receiver
// separately. A message is cached as long as its frame is referenced.

import { decodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import { CodedError } from "@timecoin/protocol/types/errors";

export class FrameReader {
  readonly #messages = new WeakMap<Uint8Array, Message>();
  readonly #senders = new WeakMap<Uint8Array, string>();

  /** Records the sender of a frame, which may be queued before it is read. Each array has one sender. */
  arrived(frame: Uint8Array, peerId: string): void {
    if (!this.#senders.has(frame)) this.#senders.set(frame, peerId);
  }

  senderOf(frame: Uint8Array): string {
    return this.#senders.get(frame) ?? "";
  }

  /** Undefined if it does not decode. */
  tryRead(frame: Uint8Array): Message | undefined {
    try {
      return this.read(frame);
    } catch (cause) {
      if (cause instanceof CodedError) return undefined;
      throw cause;
    }
  }

  /** Like decodeFrame, but cached. */
  read(frame: Uint8Array): Message {
    const known = this.#messages.get(frame);
    if (known !== undefined) return known;
    const message = decodeFrame(frame);
    this.#messages.set(frame, message);
    return message;
  }
}

import { encodeFrame } from "@timecoin/protocol/codec/frames";
import { describe, expect, it } from "vitest";
import { FrameReader } from "./frame-reader.ts";

const ping = (nonce: number) => encodeFrame({ type: "ping", nonce });

describe("FrameReader", () => {
  it("reads one array once, and another with the same bytes again", () => {
    const reader = new FrameReader();
    const [frame, copy] = [ping(1), ping(1)];
    const message = reader.read(frame);
    expect(message).toEqual({ type: "ping", nonce: 1 });
    expect(reader.read(frame)).toBe(message);
    expect(reader.read(copy)).not.toBe(message);
    expect(reader.read(copy)).toEqual(message);
  });

  it("refuses what does not decode, each time", () => {
    const reader = new FrameReader();
    const frame = Uint8Array.of(0xff, 1);
    expect(() => reader.read(frame)).toThrow("type byte");
    expect(() => reader.read(frame)).toThrow("type byte");
  });
});

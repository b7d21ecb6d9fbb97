import { describe, expect, it } from "vitest";
import { transportConformance } from "../conformance/transport-conformance.ts";
import type { MemoryHubOptions } from "./memory-hub.ts";
import { conformanceWorld, type MemoryNode, memoryWorld } from "./memory-world.ts";
import { SeededRandom } from "./seeded-random.ts";

transportConformance("memory", async () => conformanceWorld());

describe("memory transport", () => {
  const pair = (options: Omit<MemoryHubOptions, "scheduler">) => {
    const world = memoryWorld(options);
    const a = world.node(1);
    const b = world.node(2, [a]);
    a.start();
    b.start();
    world.clock.advance(1_000);
    return { ...world, a, b };
  };
  const numbers = (node: MemoryNode) => node.events.frames.map(({ frame }) => frame[1]);

  it("keeps the order of a link whatever the delays, unless reordering is on", () => {
    for (const reorder of [false, true]) {
      const random = new SeededRandom(5);
      const { a, b, clock } = pair({ reorder, delayMs: () => random.below(100) });
      for (let i = 0; i < 50; i++) b.transport.send(a.id, Uint8Array.of(0x11, i));
      clock.advance(1_000);
      const sorted = numbers(a).toSorted((x = 0, y = 0) => x - y);
      expect(sorted).toEqual(Array.from({ length: 50 }, (_, i) => i));
      expect(numbers(a).join() === sorted.join()).toBe(!reorder);
    }
  });

  it("loses the frames that the hook loses, and no other", () => {
    const odd = (frame: Uint8Array | undefined) => ((frame?.[1] ?? 0) % 2 === 1 ? undefined : 1);
    const { a, b, clock } = pair({ delayMs: (_, __, frame) => odd(frame) });
    for (let i = 0; i < 10; i++) b.transport.send(a.id, Uint8Array.of(0x11, i));
    clock.advance(100);
    expect(numbers(a)).toEqual([0, 2, 4, 6, 8]);
  });

  it("limits bandwidth, frame by frame and separately for each direction", () => {
    const { a, b, clock } = pair({ delayMs: () => 5, bytesPerMs: () => 10 });
    const frame = (i: number) => new Uint8Array(100).fill(i);
    for (const i of [1, 2, 3]) b.transport.send(a.id, frame(i));
    a.transport.send(b.id, frame(9));
    clock.advance(14);
    expect([numbers(a), numbers(b)]).toEqual([[], []]);
    clock.advance(1);
    expect([numbers(a), numbers(b)]).toEqual([[1], [9]]);
    clock.advance(19);
    expect(numbers(a)).toEqual([1, 2]);
    clock.advance(1);
    expect(numbers(a)).toEqual([1, 2, 3]);
  });

  it("replays a run from its seed exactly", () => {
    const run = (seed: number) => {
      const random = new SeededRandom(seed);
      const { a, b, clock } = pair({ reorder: true, delayMs: () => random.below(50) });
      for (let i = 0; i < 30; i++) b.transport.send(a.id, Uint8Array.of(0x11, i));
      clock.advance(500);
      return numbers(a).join();
    };
    expect(run(1)).toBe(run(1));
    expect(run(1)).not.toBe(run(2));
  });

  it("drops what is on its way when the node crashes, and links its successor", () => {
    const { a, b, clock, node } = pair({ delayMs: () => 20 });
    b.transport.send(a.id, Uint8Array.of(0x11));
    a.transport.crash();
    const again = node(1);
    again.start();
    clock.advance(1_000);
    expect([...a.events.frames, ...again.events.frames]).toEqual([]);
    expect(b.events.lines).toEqual([
      `connected ${a.id}`,
      `disconnected ${a.id}`,
      `connected ${a.id}`,
    ]);
  });

  it("comes back after a cut, on both sides", () => {
    const { a, b, clock } = pair({});
    a.transport.cut(b.id);
    expect(a.transport.peers()).toEqual([]);
    clock.advance(1_000);
    expect(a.events.lines).toHaveLength(3);
    expect(b.transport.send(a.id, Uint8Array.of(0x11))).toBe(true);
  });
});

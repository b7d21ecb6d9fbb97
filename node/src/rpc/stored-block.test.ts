import { describe, expect, it } from "vitest";
import { FakeNode } from "../../test/fake-node.ts";
import { keptFrom, storedBlock } from "./stored-block.ts";

describe("storedBlock", () => {
  it("distinguishes a lost block from one that does not exist", () => {
    const node = new FakeNode();
    node.commit([]);
    const { api, blocks } = node;
    const head = api.head().height;
    const withHole = { ...api, store: { ...api.store, block: () => undefined } };
    expect(storedBlock(api, head)).toBe(blocks[head - 1]);
    expect(storedBlock(withHole, head + 1)).toBeUndefined();
    expect(() => storedBlock(withHole, head)).toThrow(`disk has lost block ${head}`);
  });

  it("reports the lowest kept height on a pruned node", () => {
    const node = new FakeNode();
    node.commit([]);
    node.commit([]);
    const { api } = node;
    const pruned = { ...api, store: { ...api.store, base: () => 2 } };
    expect(() => storedBlock(pruned, 1)).toThrow("keeps blocks from height 2 on");
    expect(storedBlock(pruned, 2)).toBeDefined();
    expect([keptFrom(api), keptFrom(pruned)]).toEqual([
      "",
      "; this node keeps blocks from height 2 on",
    ]);
  });
});

// A port with some members replaced.

import { describe, expect, it } from "vitest";
import { portWith } from "./port-with.ts";

class Counter {
  #count = 0;

  get count(): number {
    return this.#count;
  }

  add(by: number): number {
    this.#count += by;
    return this.#count;
  }

  twice(): number {
    return this.add(this.#count);
  }
}

describe("a port with changes", () => {
  it("keeps what it does not replace, with the port's own state", () => {
    const counter = new Counter();
    const changed = portWith(counter, { add: (by) => counter.add(by + 1) });
    expect(changed.add(2)).toBe(3);
    expect(changed.count).toBe(3);
    counter.add(1);
    expect(changed.count).toBe(4);
    expect(changed.twice()).toBe(8);
  });
});

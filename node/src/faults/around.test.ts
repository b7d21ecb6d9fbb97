import { expect, it } from "vitest";
import { around } from "./around.ts";

class Base {
  #count = 0;
  get count(): number {
    return this.#count;
  }
  add(by: number): number {
    this.#count += by;
    return this.#count;
  }
}
class Port extends Base {
  readonly name = "port";
  twice(): number {
    return this.add(this.count);
  }
}

it("overrides the given members, and delegates the rest to the port", () => {
  const port = new Port();
  const changed = around(port, { add: (by) => port.add(10 * by) });
  expect([changed.add(1), changed.count, changed.name]).toEqual([10, 10, "port"]);
  // What the port calls of itself stays its own.
  expect([changed.twice(), port.count]).toEqual([20, 20]);
});

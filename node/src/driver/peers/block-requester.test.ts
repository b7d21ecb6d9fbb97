import { expect, it } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { type BlockPurpose, BlockRequester } from "./block-requester.ts";

/** Request ids count from 1, in the order given. */
function requesting(...requests: readonly (readonly [BlockPurpose, string, number])[]) {
  const clock = new VirtualClock();
  const requester = new BlockRequester({ clock, outbound: { to: (id) => id !== "full" } });
  for (const [purpose, peerId, timeoutMs] of requests)
    requester.send({ purpose, peerId, timeoutMs, fromHeight: 1, count: 1 });
  return { clock, requester };
}

it("matches a response once, and only from the peer that was asked", () => {
  const { requester } = requesting(
    ["repair", "a", 10],
    ["forkClaim", "a", 10],
    ["repair", "full", 10],
  );
  expect(requester.take("b", 2)).toBeUndefined();
  expect(requester.take("a", 2)?.purpose).toBe("forkClaim");
  expect(requester.take("a", 2)).toBeUndefined();
  expect(requester.open("repair")).toMatchObject([{ peerId: "a" }]);
});

it("expires each request at its own time, and accepts a late response for catch-up only", () => {
  const { clock, requester } = requesting(
    ["catchUp", "a", 10],
    ["catchUp", "b", 11],
    ["repair", "a", 10],
  );
  clock.advance(10);
  expect(requester.expire("catchUp")).toMatchObject([{ peerId: "a" }]);
  expect(requester.expire("repair")).toHaveLength(1);
  expect(requester.take("a", 1)).toBeDefined();
  expect(requester.take("a", 3)).toBeUndefined();
});

it("forgets the open and late requests of a closed link", () => {
  const { clock, requester } = requesting(["catchUp", "a", 10], ["repair", "a", 20]);
  clock.advance(10);
  requester.expire("catchUp");
  expect(requester.disconnected("a")).toMatchObject([{ purpose: "repair" }]);
  expect([requester.take("a", 1), requester.take("a", 2)]).toEqual([undefined, undefined]);
});

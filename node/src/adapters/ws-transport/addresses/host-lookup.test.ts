import type { LookupFunction } from "node:net";
import { describe, expect, it } from "vitest";
import { peerLookups } from "./host-lookup.ts";

describe("host lookup", () => {
  it("resolves one name at a time, in order, and returns each its own result", async () => {
    const asked: { readonly name: string; readonly reply: () => void }[] = [];
    const slow: LookupFunction = (name, _, callback) => {
      asked.push({ name, reply: () => callback(null, `ip of ${name}`, 4) });
    };
    const lookup = peerLookups(slow)(true);
    const replies: unknown[] = [];
    for (const name of ["a", "b", "c"]) lookup(name, {}, (_, address) => replies.push(address));
    expect(asked.map(({ name }) => name)).toEqual(["a"]);
    for (const number of [0, 1, 2]) asked[number]?.reply();
    expect(replies).toEqual(["ip of a", "ip of b", "ip of c"]);
  });

  it("does not ask for the names of dials that ended while they waited", () => {
    const asked: { readonly name: string; readonly reply: () => void }[] = [];
    const lookups = peerLookups((name, _, callback) => {
      asked.push({ name, reply: () => callback(null, "192.0.2.1", 4) });
    });
    const ended = new Set<string>();
    for (const name of ["a", "b", "c", "d"])
      lookups(true, () => ended.has(name))(name, {}, () => {});
    ended.add("b").add("c");
    asked[0]?.reply();
    expect(asked.map(({ name }) => name)).toEqual(["a", "d"]);
  });

  it("never makes a configured peer wait for learned names that do not resolve", async () => {
    const never: LookupFunction = (name, _, callback) => {
      if (name === "mine") callback(null, "192.0.2.1", 4);
    };
    const lookups = peerLookups(never);
    for (let i = 0; i < 100; i++) lookups(false)(`dead-${i}.example`, {}, () => {});
    const address = await new Promise((resolve) => {
      lookups(true)("mine", {}, (error, found) => resolve(error?.code ?? found));
    });
    expect(address).toBe("192.0.2.1");
  });

  it("refuses when too many wait, as a busy name server does", async () => {
    const lookup = peerLookups(() => {})(false);
    for (let i = 0; i < 65; i++) lookup("x", {}, () => {});
    const code = await new Promise((resolve) => {
      lookup("y", {}, (error) => resolve(error?.code));
    });
    expect(code).toBe("EAI_AGAIN");
  });

  it("resolves a real name", async () => {
    const address = await new Promise((resolve) => {
      peerLookups()(true)("localhost", { family: 4 }, (_, found) => resolve(found));
    });
    expect(address).toBe("127.0.0.1");
  });
});

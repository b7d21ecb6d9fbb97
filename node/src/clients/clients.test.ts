import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Clients, MAX_HEADERS } from "./clients.ts";

const clients = new Clients(["10.0.0.0/8", "fd00::1"]);

const keyOf = (remoteAddress: string, forwardedFor?: string, headerCount = 1): string =>
  clients.of({
    socket: { remoteAddress },
    headers: forwardedFor === undefined ? {} : { "x-forwarded-for": forwardedFor },
    rawHeaders: Array<string>(2 * headerCount).fill(""),
  }).key;

it.each([
  ["10.0.0.1", "192.0.2.7", "192.0.2.7"],
  ["::ffff:10.0.0.1", " ::ffff:192.0.2.7 ", "192.0.2.7"],
  ["fd00::1", "192.0.2.7:4711", "192.0.2.7"],
  ["10.0.0.1", "198.51.100.1,192.0.2.7, 10.2.0.1", "192.0.2.7"],
  ["10.0.0.1", "10.3.0.1, 10.2.0.1", "10.3.0.1"],
  ["10.0.0.1", "[2001:DB8:0:1::9]:4711", "2001:db8:0:1::/64"],
  ["10.0.0.1", "64:ff9b::192.0.2.7", "64:ff9b::c000:207"],
  ["10.0.0.1", "192.0.2.7, unknown", "10.0.0.1"],
  ["10.0.0.1", undefined, "10.0.0.1"],
  ["fd00::2", "192.0.2.7", "fd00::2"],
  ["2001:db8:0:1:a:b:c:d", undefined, "2001:db8:0:1::/64"],
])("a request from %s for %s counts as %s", (peer, forwardedFor, key) => {
  expect(keyOf(peer, forwardedFor)).toBe(key);
});

it("takes nothing from what a client writes into the header", async () => {
  const entry = fc.oneof(fc.ipV4(), fc.ipV6(), fc.constant("10.0.0.5"), fc.string());
  const property = fc.property(fc.array(entry), (entries) => {
    const forged = entries.join(",");
    expect(keyOf("192.0.2.7", forged)).toBe("192.0.2.7");
    expect(keyOf("10.0.0.1", `${forged}, 192.0.2.7`)).toBe("192.0.2.7");
  });
  await fc.assert(property);
});

it("does not read the header if the proxy's own line may have been dropped", () => {
  expect(keyOf("10.0.0.1", "198.51.100.1", MAX_HEADERS)).toBe("10.0.0.1");
});

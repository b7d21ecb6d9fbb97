import { expect, it } from "vitest";
import { corsHeaders, originOf } from "./cors.ts";

it.each([
  [" HTTPS://Shop.Example:443/ ", "https://shop.example"],
  ["http://localhost:5173", "http://localhost:5173"],
  ["http://[::1]:80", "http://[::1]"],
  ["*", "*"],
  ["shop.example", undefined],
  ["https://*.example", undefined],
  ["https://shop.example/cart", undefined],
  ["https://user@shop.example", undefined],
  ["null", undefined],
])("reads the origin %j as %j", (typed, origin) => {
  expect(originOf(typed)).toBe(origin);
});

it("allows only listed origins", () => {
  const allowOf = (allowed: string[], origin?: string) =>
    corsHeaders(allowed, origin)["access-control-allow-origin"];
  expect(allowOf(["https://a.example"], "https://a.example")).toBe("https://a.example");
  expect(allowOf(["*"], "https://b.example")).toBe("https://b.example");
  expect(allowOf(["https://a.example"], "https://a.example.org")).toBeUndefined();
  expect(allowOf(["*"])).toBeUndefined();
  expect(corsHeaders([], "https://a.example")).toEqual({});
});

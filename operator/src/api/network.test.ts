import { describe, expect, it } from "vitest";
import { networkObject, networkOf } from "../../test/facts-fixture.ts";
import { parseNetwork } from "./network.ts";
import { durationMs, quantityBytes } from "./quantity.ts";

describe("parseNetwork", () => {
  it("names what is wrong and where", () => {
    const parsed = parseNetwork({ metadata: { name: "x" }, spec: {} });
    expect(parsed.ok).toBe(false);
    if (!parsed.ok) expect(parsed.reason).toContain("metadata.namespace");
  });
});

describe("the image's repository", () => {
  const isTaken = (repository: string): boolean => {
    const object = networkObject({ spec: { image: { repository, tag: "1" } } });
    return parseNetwork(object).ok;
  };

  it.each(["timed", "timecoin/timed", "localhost:5000/timed", "Registry.example:443/a/b__c-d.e"])(
    "may be %s",
    (repository) => expect(isTaken(repository)).toBe(true),
  );

  it.each(["timed:1.4.0", "registry.example/timed:1.4.0", "registry.example/Timed", "a//b", "a/"])(
    "is refused as %s, which no node could pull",
    (repository) => expect(isTaken(repository)).toBe(false),
  );
});

describe("quantities", () => {
  it.each([
    ["96Mi", 96 * 1024 * 1024],
    ["1G", 1e9],
    ["512", 512],
    ["1.5", 2],
    [".5Gi", 2 ** 29],
    ["0.5Gi", 2 ** 29],
    ["1e3", 1000],
    ["1E", 1e18],
    ["12800m", 13],
    ["+2Ki", 2048],
  ])("%s is %i bytes", (text, bytes) => expect(quantityBytes(text)).toBe(bytes));

  it.each([
    ["250ms", 250],
    ["5s", 5_000],
    ["2m", 120_000],
  ])("%s is %i ms", (text, milliseconds) => expect(durationMs(text)).toBe(milliseconds));

  it.each(["", "Mi", "-1", "1.5.5", "1Xi", "1 Gi", "."])(
    "%j is neither quantity nor duration",
    (text) => {
      expect(() => quantityBytes(text)).toThrow(RangeError);
      expect(() => durationMs(text)).toThrow(RangeError);
    },
  );

  it("may be written as a number, and are parsed to strings", () => {
    const resources = { requests: { cpu: 2 }, limits: { memory: "0.5Gi" } };
    const { spec } = networkOf({ spec: { template: { resources } } });
    expect(spec.template.resources).toEqual({
      requests: { cpu: "2", memory: "256Mi" },
      limits: { memory: "0.5Gi" },
    });
  });
});

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MAX_BODY_VALUES, parseKeepingIds } from "./raw-ids.ts";

const again = (text: string): string | undefined => {
  const read = parseKeepingIds(text);
  return read === undefined ? undefined : JSON.stringify(read.value);
};

describe("parseKeepingIds", () => {
  it("keeps the digits of the ids of requests, and of nothing else", () => {
    const big = "12345678901234567890";
    expect(again(`{"id" : ${big}}`)).toBe(`{"id":${big}}`);
    expect(again(`[1,[{"id":2}],{"a":{"id":3},"id":1.50},{"id":"x"},{"id":${big}}]`)).toBe(
      `[1,[{"id":2}],{"a":{"id":3},"id":1.50},{"id":"x"},{"id":${big}}]`,
    );
    expect(again(`{"params":{"id":${big}},"id":7}`)).toBe(
      '{"params":{"id":12345678901234567000},"id":7}',
    );
    expect(again(`{"a":"\\"id\\":${big}","id":1.0,"id":2.0}`)).toBe(
      `{"a":"\\"id\\":${big}","id":2.0}`,
    );
  });

  it("reads any JSON as the engine does", async () => {
    const anything = fc.json().filter((text) => !text.includes("__proto__"));
    const request = fc.record({ id: fc.jsonValue(), params: fc.jsonValue() });
    const texts = fc.oneof(
      anything,
      request.map((one) => JSON.stringify(one)),
      fc.array(request).map((all) => JSON.stringify(all, undefined, 1)),
    );
    await fc.assert(
      fc.property(texts, (text) => {
        expect(JSON.parse(again(text) ?? "")).toEqual(JSON.parse(text));
      }),
    );
  });

  it("refuses invalid JSON", () => {
    for (const text of ["", "{", '"', '{"id":1', '{"id":1}}', '["\\', "]]]]{"]) {
      expect(() => parseKeepingIds(text)).toThrow(SyntaxError);
    }
  });

  it("reads no body of more values than it may have, however they are put", () => {
    const values = MAX_BODY_VALUES;
    expect(again(`[${"0,".repeat(values - 1)}0]`)).toBeDefined();
    expect(again(`[${"0,".repeat(values)}0]`)).toBeUndefined();
    expect(again("[".repeat(values + 1))).toBeUndefined();
    expect(again(`[${"{},".repeat(values)}{}]`)).toBeUndefined();
    expect(again(JSON.stringify({ hex: "[,".repeat(values) }))).toBeDefined();
  });
});

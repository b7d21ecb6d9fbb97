import * as fc from "fast-check";
import { expect, it } from "vitest";
import { FixedRecord } from "./fixed-records.ts";
import { RecordCache } from "./record-cache.ts";

/** A key is a bucket, and a name within it. */
function cacheOf(slots: number) {
  const record = new FixedRecord("k", 17, 4);
  const cache = new RecordCache(record, slots);
  const at = (bucket: number, name = 0) => {
    // An entry holds bits of the first byte, so it can tell some names apart.
    record.key.set([0x70 * (name % 3), 0, 0, bucket, name], 1);
    return cache;
  };
  return {
    at,
    save: (value: number, bucket: number, name = 0): void => {
      record.payload[0] = value;
      at(bucket, name).save();
    },
    load: (bucket: number, name = 0) => (at(bucket, name).load() ? record.payload[0] : undefined),
  };
}

it("keeps the newest records, and changes one in place", () => {
  const { save, load } = cacheOf(3);
  for (const key of [1, 2, 3, 4, 5]) save(key, key);
  save(40, 4);
  expect([1, 2, 3, 4, 5].map((key) => load(key))).toEqual([undefined, undefined, 3, 40, 5]);
});

it("returns the last payload of a key or nothing, however keys collide", async () => {
  const step = fc.tuple(fc.nat(2), fc.nat(6), fc.option(fc.nat(255), { nil: undefined }));
  const steps = fc.array(step, { maxLength: 200, size: "max" });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 12 }), steps, (slots, all) => {
      const { at, save, load } = cacheOf(slots);
      const model = new Map<string, number | undefined>();
      return all.every(([bucket, name, value]) => {
        const before = load(bucket, name);
        const isRight = before === undefined || before === model.get(`${bucket}/${name}`);
        model.set(`${bucket}/${name}`, value);
        if (value === undefined) at(bucket, name).delete();
        else save(value, bucket, name);
        return isRight && load(bucket, name) === value;
      });
    }),
  );
});

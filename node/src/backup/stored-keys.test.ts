// e2e/process/backup-pods.test.ts stores and fetches keys in a real store.

import { readFileSync } from "node:fs";
import { CodedError } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import type { Repository } from "./repository.ts";
import { fetchKeys, storeKeys } from "./stored-keys.ts";

const FIXTURE = new URL("../../../fixtures/stored-keys-1.json", import.meta.url);
const { base64 } = JSON.parse(readFileSync(FIXTURE, "utf8")) as { base64: string };
const FILE = Buffer.from(base64, "base64");
const HEADER = FILE.subarray(0, FILE.indexOf("\n--- ") + 49);
const UPLOAD = { series: "north", nowMs: 0 };

/** A store without conditional writes, which changes each object as `stores` says. */
function placeWith(objects: Map<string, Buffer>, stores = (bytes: Buffer) => bytes): Repository {
  const bucket = {
    nameOf: (key: string) => key,
    get: async (key: string) => objects.get(key),
    put: async (key: string, bytes: Buffer) => void objects.set(key, stores(bytes)),
    delete: async (key: string) => void objects.delete(key),
    async *list(prefix: string, after: string) {
      const keys = [...objects.keys()].filter((key) => key.startsWith(prefix) && key > after);
      yield keys.toSorted().map((key) => ({ key, sizeBytes: objects.get(key)?.length }));
    },
  };
  return { prefix: "chain/", bucket } as unknown as Repository;
}

it.each([
  ["nothing", Buffer.alloc(0)],
  ["saved keys", Buffer.from('{"kind": "List", "items": []}')],
  ["an armored file", Buffer.from(`-----BEGIN AGE ENCRYPTED FILE-----\n${base64}`)],
  ["only a header", HEADER],
  ["text behind a header", Buffer.concat([HEADER, Buffer.from("plain text ".repeat(9))])],
])("sends %s to no bucket", async (_, bytes) => {
  const objects = new Map<string, Buffer>();
  await expect(storeKeys(placeWith(objects), bytes, UPLOAD)).rejects.toThrow("encrypted with age");
  expect(objects.size).toBe(0);
});

it("fails if the store returns something else", async () => {
  const place = placeWith(new Map(), (bytes) => bytes.subarray(1));
  await expect(storeKeys(place, FILE, UPLOAD)).rejects.toMatchObject({ code: "BACKUP_DAMAGED" });
});

it("deletes the file that it replaces only after it has read the new one back", async () => {
  const objects = new Map<string, Buffer>();
  const place = placeWith(objects);
  const replaces = [(await storeKeys(place, FILE, UPLOAD)).name];
  await storeKeys(place, FILE, { ...UPLOAD, replaces });
  const damaging = placeWith(objects, (bytes) => bytes.subarray(1));
  await expect(storeKeys(damaging, FILE, { ...UPLOAD, nowMs: 1_000, replaces })).rejects.toThrow(
    "not what was written",
  );
  expect(objects.get(`chain/keys/${replaces[0]}`)).toEqual(FILE);

  const renewal = { ...UPLOAD, nowMs: 2_000, replaces };
  const denying = placeWith(objects);
  denying.bucket.delete = () => Promise.reject(new CodedError("BUCKET_DENIED", "no right"));
  expect(await storeKeys(denying, FILE, renewal)).toHaveProperty(
    "deletionFailure",
    "BUCKET_DENIED",
  );
  const { name } = await storeKeys(place, FILE, renewal);
  expect([name, ...replaces].map((each) => objects.has(`chain/keys/${each}`))).toEqual([
    true,
    false,
  ]);
});

it("replaces no file of the same second, and returns all of them in pages", async () => {
  const huge = `a/19700101T000000Z-${"0".repeat(32)}.age`;
  const objects = new Map<string, Buffer>([
    ["chain/keys/notes.txt", FILE],
    [`chain/keys/${huge}`, Buffer.alloc(2 ** 20 + 1)],
  ]);
  const place = placeWith(objects);
  const names = [huge];
  for (let fill = 0; fill < 6; fill++) {
    const bytes = Buffer.concat([FILE, Buffer.alloc(900_000, fill)]);
    names.push((await storeKeys(place, bytes, UPLOAD)).name);
  }
  const first = await fetchKeys(place);
  const second = await fetchKeys(place, first.next);
  expect([...first.files, ...second.files].map(({ name }) => name)).toEqual(names.toSorted());
  expect([first.files[0]?.base64, second.files.length, second.next]).toEqual([
    undefined,
    1,
    undefined,
  ]);
});

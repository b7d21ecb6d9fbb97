import { readFileSync } from "node:fs";
import { loadValidatorKey } from "@timecoin/runtime/signer/key-reference";
import { expect, it } from "vitest";
import { MemoryDisk } from "../../test/memory/memory-disk.ts";
import { replaceDurably } from "../adapters/disk.ts";
import { SignerGuard } from "./signer-guard.ts";

const fixture = (name: string) =>
  readFileSync(new URL(`../../../fixtures/${name}`, import.meta.url), "utf8");

function stateIn(text: string) {
  const disk = new MemoryDisk();
  replaceDurably(disk, "/state", new TextEncoder().encode(text));
  return new SignerGuard("/state", disk).state;
}

it("opens the first state of a signer, also with one damaged copy, and never as an empty one", () => {
  const text = fixture("signer-state-1");
  const last = { height: 7, round: 1, step: 3, after: { height: 7, round: 1, step: 2 } };
  expect(stateIn(text)).toMatchObject({ genesisHash: "aa".repeat(32), last });
  expect(stateIn(text.replace('"height":7', '"height":1'))).toMatchObject({ last });
  for (const damaged of ["", text.replaceAll('"height":7', '"height":1')])
    expect(() => stateIn(damaged)).toThrow("not a valid state");
  expect(() => stateIn(text.replaceAll("state/1", "state/9"))).toThrow("of another release");
});

it("reads the first key reference, also as an editor leaves it, and names what is wrong with one", () => {
  const text = fixture("key-reference-1.json");
  const file = JSON.parse(text) as { publicKey: string; signer: string };
  const edited = (fields: object) =>
    loadValidatorKey(
      JSON.stringify({ ...file, ...fields }, null, 2).replaceAll("\n", "\r\n"),
      "key.json",
    );
  const stored = loadValidatorKey(text, "key.json");
  expect(stored).toMatchObject({ value: { signer: { host: "signer.example", port: 24006 } } });
  expect(
    edited({ publicKey: file.publicKey.toUpperCase(), signer: ` ${file.signer.toUpperCase()} ` }),
  ).toEqual(stored);
  for (const [fields, reason] of [
    [{ signer: "signer.example:24006" }, "40 hex digits"],
    [{ publicKey: "ab" }, "64 hex digits"],
    [{ type: "timecoin/key-reference/9" }, "another release"],
  ] as const)
    expect(edited(fields)).toMatchObject({ reason: expect.stringContaining(reason) });
});

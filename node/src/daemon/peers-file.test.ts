import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { MAX_LISTED_PEERS } from "../adapters/ws-transport/addresses/peer-list.ts";
import { PeersFile } from "./peers-file.ts";

const directory = mkdtempSync(join(tmpdir(), "timecoin-peers-"));
afterAll(() => rmSync(directory, { recursive: true }));
const path = join(directory, "peers.txt");

const idOf = (number: number): string => number.toString(16).padStart(40, "a");
const [A, B, C] = [idOf(1), idOf(2), idOf(3)];
const ONE_POLL_MS = 2_500;

function follow(contents: string | Uint8Array | undefined) {
  if (contents === undefined) rmSync(path, { force: true });
  else writeFileSync(path, contents);
  const clock = new VirtualClock();
  const lists: (readonly string[])[] = [];
  const warnings: object[] = [];
  const ignore = (): void => {};
  const file = new PeersFile(path, {
    clock,
    log: { debug: ignore, info: ignore, error: ignore, warn: (line) => void warnings.push(line) },
    transport: {
      setListedPeers: (peers) => void lists.push(peers.map((one) => one.address?.text ?? one.id)),
    },
  });
  const write = (text: string): void => {
    writeFileSync(path, text);
    clock.advance(ONE_POLL_MS);
  };
  return { file, clock, lists, warnings, write };
}

it.each(["utf8", "utf16le"] as const)("reads a file as an editor saves it, in %s", (encoding) => {
  const text = `\uFEFF# partners\r\n  ${A.toUpperCase()}@North.Example:1  # north\r\n\r\n${B}\r\n${C}\r\n${C}@[::1]:3`;
  const { lists, warnings } = follow(Buffer.from(text, encoding));
  expect(lists).toEqual([[`${A}@north.example:1`, B, `${C}@[::1]:3`]]);
  expect(warnings).toEqual([]);
});

it("applies no file that is still being written, and an unchanged one only once", () => {
  const { clock, lists, write } = follow(`${A}@a:24100\n${B}@b:24100\n`);
  writeFileSync(path, `${A}@a:24`);
  clock.advance(2_000);
  write(`${A}@a:24100\n${B}@moved:24100\n`);
  clock.advance(10 * ONE_POLL_MS);
  expect(lists.slice(1)).toEqual([[`${A}@a:24100`, `${B}@moved:24100`]]);
  write("");
  expect(lists.at(-1)).toEqual([]);
});

it.each([
  [`${B}@b:65536`, "65536 is not a port"],
  [`${B}@b`, "is not host:port"],
  [`${B} b:2`, "only advertise="],
  [`${B}@b:2 advertise=`, "is not host:port"],
  [`${B}@\u001b[2J:2`, '"?[2j:2"'],
])("reports %j once, and keeps that peer's address", (line, reason) => {
  const { lists, warnings, write } = follow(`${A}@a:1\n${B}@b:2`);
  write(`${A}@a:1\n${line}`);
  write(`${C}\n${A}@a:1\n${line}`);
  expect(lists.at(-1)).toEqual([C, `${A}@a:1`, `${B}@b:2`]);
  expect(warnings).toMatchObject([
    { code: "PEERS_FILE_LINE", line: 2, reason: expect.stringContaining(reason) },
  ]);
});

it("takes the first of two addresses, and quotes no line that could be a secret", () => {
  const secret = "5".repeat(64);
  const { lists, warnings } = follow(`${A}@a:1\n${A}@a:1\n${A}@b:2\n${secret}`);
  expect(lists).toEqual([[`${A}@a:1`]]);
  expect(warnings).toMatchObject([{ line: 3 }, { line: 4 }]);
  expect(JSON.stringify(warnings)).not.toContain(secret.slice(0, 8));
});

it("keeps the peers while the file cannot be read, and says so once", () => {
  const { clock, lists, warnings, write } = follow(undefined);
  clock.advance(3 * ONE_POLL_MS);
  expect(warnings).toMatchObject([{ code: "PEERS_FILE_UNREADABLE" }]);
  write(A);
  write("#".repeat(1024 * 1024 + 1));
  clock.advance(3 * ONE_POLL_MS);
  expect(lists).toEqual([[A]]);
  expect(warnings).toHaveLength(2);
});

it("drops the peers of a deleted file, but not of one that is being replaced", () => {
  const { clock, lists, write } = follow(A);
  rmSync(path);
  clock.advance(2_000);
  write(A);
  expect(lists).toEqual([[A]]);
  rmSync(path);
  clock.advance(3 * ONE_POLL_MS);
  expect(lists).toEqual([[A], []]);
});

it("bounds the peers and the warnings", () => {
  const ids = Array.from({ length: 3_000 }, (_, i) => i.toString(16).padStart(40, "0"));
  const { lists, warnings } = follow(ids.join("\n"));
  expect(lists).toEqual([ids.slice(0, MAX_LISTED_PEERS)]);
  expect(warnings).toHaveLength(10);
});

it("reads at once on request, and not at all after it has stopped", () => {
  const { file, lists, write } = follow(A);
  expect(file.readNow()).toBe(false);
  writeFileSync(path, B);
  expect(file.readNow()).toBe(true);
  file.stop();
  write(C);
  expect(lists).toEqual([[A], [B]]);
});

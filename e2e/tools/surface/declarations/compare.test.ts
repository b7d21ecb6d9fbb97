// Planted changes. Each case is a module before and after a change, which the real compiler reads.

import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { ROOT } from "../programs.ts";
import { brokenDeclarations } from "./compare.ts";
import { readRecords, recordDeclarations } from "./records.ts";
import { type Declarations, isReference } from "./shape.ts";
import { takeDeclarations } from "./take-declarations.ts";

const MODULE = `import * as z from "zod";
interface Retry { tries: number; pauseMs?: number }
interface Options { retry: readonly Retry[]; mode: "fast" | "safe"; onSent(sent: { txid: string }): void }
interface Block { height: number; note?: string; parent: Block | null }
type Outcome = { kind: "final"; id: string; block: Block } | { kind: "failed"; id: string; code: keyof typeof ERRORS };
interface Methods { balance: { params: [string]; result: bigint }; ping: { params: []; result: number } }
export interface Unused { label: string }
export const ERRORS = { BUSY: "Try again.", GONE: "It is pruned." } as const;
export const VERSIONS = [1, 2] as const;
export const NEWEST = 2;
export const Config = z.object({ port: z.number().default(1) });
export declare function pay(to: string, options?: Options): Promise<Outcome>;
export declare function call<M extends keyof Methods>(method: M, params: Methods[M]["params"]): Methods[M]["result"];
export declare function close(client: Client): void;
export declare function open(): Client & { isOpen: true };
export interface Page<T> { items: T[]; map<U>(each: (item: T) => U): Page<U> }
export declare function list(): Page<{ amount: bigint }>;
declare class Client { #socket: number; constructor(url: string); get(id: string | number): string[] }
export { Client };`;

type Edit = readonly [title: string, from: string, to: string];

const BREAKING: readonly Edit[] = [
  ["close was removed", "export declare function close", "declare function close"],
  ["type Unused was removed", "export interface Unused", "interface Unused"],
  ["Client was removed", "export { Client }", "export type { Client }"],
  [".label was removed", "label:", "title:"],
  ["pay(parameter 1) changed from string to number", "to: string", "to: number"],
  ["pay(parameter 2) is now required", "options?:", "options:"],
  ["pay(parameter 2) was removed", ", options?: Options", ""],
  ["Client(parameter 2) is now required", "url: string", "url: string, key: string"],
  [".get(parameter 1) can no longer be number", "string | number", "string"],
  [".get() changed from Array to ReadonlyArray", "string[]", "readonly string[]"],
  [".get was removed", "get(", "private get("],
  [".limit is now required", "tries:", "limit: number; tries:"],
  [".pauseMs is now required", "pauseMs?", "pauseMs"],
  [".pauseMs was removed", "pauseMs?: number", ""],
  [".mode can no longer be 'safe'", ' | "safe"', ""],
  [".onSent(parameter 1).txid was removed", "txid:", "hash:"],
  [".onSent() changed from void to boolean", "}): void", "}): boolean"],
  [".height was removed", "height: number;", ""],
  [".note was removed", "note?: string;", ""],
  [".height may now be absent", "height:", "height?:"],
  [".height may now be null", "height: number", "height: number | null"],
  [".code can no longer be 'GONE'", "GONE", "LOST"],
  ["can no longer be { kind: 'final' }", '"final"', '"done"'],
  ["may now be { kind: 'open' }", "Outcome =", 'Outcome = { kind: "open" } |'],
  ["call().balance changed from bigint to number", "result: bigint", "result: number"],
  ["call(parameter 2).ping.0 is now required", "params: []", "params: [string]"],
  [".items.amount changed from bigint to string", "amount: bigint", "amount: string"],
  ["Config(parameter 1).port is now required", ".default(1)", ""],
  ["Config().port may now be absent", ".default(1)", ".optional()"],
];

const COMPATIBLE: readonly Edit[] = [
  ["a new export", "export { Client }", "export { Client, pay as send }"],
  ["an optional input", "tries:", "limit?: number; tries:"],
  ["an input that becomes optional", "tries:", "tries?:"],
  ["an optional parameter", "url: string", "url: string, key?: string"],
  ["a second form of an input", "options?: Options", "options?: Options | { old: string }"],
  ["an overload", "get(", "get(): void; get("],
  ["a further argument for a callback", "txid: string }", "txid: string; fee: bigint }, n: number"],
  ["a new member of a result", "height:", "time: number; height:"],
  ["a result that is never null", "Block | null", "Block"],
  ["a new error code", "BUSY:", 'FULL: "Free some space.", BUSY:'],
  ["a reworded message", "Try again.", "Wait a second."],
  ["a new kind of result", "Outcome =", 'Outcome = { kind: "open"; id: string } |'],
  ["a new row of a table", "ping:", "peers: { params: [number]; result: string }; ping:"],
  ["new values of constants", "2", "3"],
  ["a longer list", "[1, 2]", "[1, 2, 3]"],
  ["a key with a default", "port:", "isOpen: z.boolean().default(true), port:"],
  ["a new method, and other private members", "#socket: number;", "#pool: string; end(): void;"],
  ["a renamed private type", "Retry", "Backoff"],
];

const folder = mkdtempSync(join(tmpdir(), "timecoin-planted-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** One run of the compiler reads all cases. */
function readCases(): Declarations {
  symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"));
  const edits: readonly Edit[] = [["original", "", ""], ...BREAKING, ...COMPATIBLE];
  const files = edits.map(([title, from, to], i) => {
    expect(MODULE).toContain(from);
    const file = join(folder, `case-${i}.mts`);
    writeFileSync(file, MODULE.replaceAll(from, to));
    return [title, file] as const;
  });
  return takeDeclarations(new Map(files));
}
const all = readCases();

const caseOf = (title: string): Declarations => ({
  ...Object.fromEntries(Object.entries(all).filter(([key]) => isReference(key))),
  wallet: all[title] ?? expect.unreachable(`no case ${title}`),
});

it.each(BREAKING)("reports: %s", (change) => {
  expect(brokenDeclarations(caseOf("original"), caseOf(change)).join("\n")).toContain(change);
});

it.each(COMPATIBLE)("allows %s", (title) => {
  expect(brokenDeclarations(caseOf("original"), caseOf(title))).toEqual([]);
});

it("reports a removed import path", () => {
  expect(brokenDeclarations(caseOf("original"), {})).toEqual(["wallet was removed"]);
});

it("guards an addition once it is recorded, and refuses to record a break", () => {
  const records = join(folder, "records");
  mkdirSync(records);
  const record = (title: string, version: string) =>
    recordDeclarations(caseOf(title), version, records);
  expect(record("original", "0.9.0")).toEqual([]);
  expect(record("close was removed", "0.10.0")).toEqual(["since 0.9.0: wallet close was removed"]);
  expect(record("a new export", "0.10.0")).toEqual([]);
  expect(record("original", "0.10.0")).toEqual(["since 0.10.0: wallet send was removed"]);
  expect([...readRecords(records)]).toEqual([
    ["0.9.0", caseOf("original")],
    ["0.10.0", caseOf("a new export")],
  ]);
});

import { expect, it } from "vitest";
import { yamlValueOf } from "./user-yaml.ts";

const times = (count: number, line: (n: number) => string): string =>
  Array.from({ length: count }, (_, n) => line(n)).join("");

it.each([
  ["90,000 keys", times(90_000, (n) => `k${n}: 1\n`), /^1001:\d+: .*more than 1000 keys$/],
  ["90,000 keys in braces", `{${times(90_000, (n) => `k${n}: 1,`)}}`, /more than 1000 keys$/],
  ["a long list", `[${"1,".repeat(400_000)}]`, /more than 10000 items$/],
  ["deep brackets", "[".repeat(100_000), /^1:\d+: nested too deeply/],
  ["deep lists", `${"- ".repeat(100_000)}1`, /nested too deeply/],
  ["deep mappings", times(200, (n) => `${" ".repeat(n)}a:\n`), /nested too deeply/],
  ["empty lines without end", "\n".repeat(1_000_000), /too many values$/],
  ["hundreds of faults", times(500, () => "a: 1\n"), /^(.*unique\n){4}.*unique$/],
  ["many aliases", times(501, (n) => `- [&a${n} 1, *a${n}]\n`), /than 1000 anchors and aliases$/],
  ["an alias without an anchor", "a: *b", /alias/],
])("refuses %s in a few words", (_what, text, reason) => {
  expect(yamlValueOf(text)).toMatchObject({ reason: expect.stringMatching(reason) as string });
});

it("reads a genesis with the most allocations", () => {
  const text = times(4_096, (n) => `- { address: TIME0${n}, amount: "1" } # one\n`);
  expect(yamlValueOf(text)).toMatchObject({ value: { length: 4_096 } });
});

it.each(["\n", "\r\n", "\r"])("reads lines that end in %j", (end) => {
  expect(yamlValueOf(`# one${end}a: 1${end}b: 2${end}`)).toMatchObject({ value: { a: 1, b: 2 } });
});

const PASTED = `# a comment
profile: Testnet # another
rpc:
  hosts: [a, "b"]
  peers:
    - { id: 1 }
  note: |
    one
    two
`;

it.each(["\u00a0", "\u202f", "\u2003", "\u3000"])("reads %j between values as a space", (space) => {
  const plain = yamlValueOf(PASTED);
  expect(plain).toMatchObject({ value: { rpc: { note: "one\ntwo\n" } } });
  expect(yamlValueOf(PASTED.replaceAll(" ", space))).toEqual(plain);
  for (const { index } of PASTED.matchAll(/ /g))
    expect(yamlValueOf(PASTED.slice(0, index) + space + PASTED.slice(index + 1))).toEqual(plain);
  expect(yamlValueOf(`a: 1${space}\r\n${space}\r\nb: 2`)).toMatchObject({ value: { a: 1, b: 2 } });
});

it("keeps a no-break space inside a value, and skips invisible spaces before one", () => {
  const text = '\u200ba:\u200b my\u00a0data\nb:\u00a0"\u00a0x:\u00a0"\n\ufeffc: 1';
  const value = { a: "my\u00a0data", b: "\u00a0x:\u00a0", c: 1 };
  expect(yamlValueOf(text)).toEqual({ ok: true, value });
});

import { pbkdf2Sync } from "node:crypto";
import { entropyToMnemonic } from "@scure/bip39";
import { wordlist } from "@scure/bip39/wordlists/english.js";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { expect, it } from "vitest";
import { deriveSeed, generatePhrase, keyFromPhrase, plainPhrase } from "./phrase.ts";

const PHRASE = "legal winner thank year wave sausage worth useful legal winner thank yellow";
const WORDS = PHRASE.split(" ");
const FIRST = "000102030405060708090a0b0c0d0e0f";
const SECOND =
  "fffcf9f6f3f0edeae7e4e1dedbd8d5d2cfccc9c6c3c0bdbab7b4b1aeaba8a5a29f9c999693908d8a8784817e7b7875726f6c696663605d5a5754514e4b484542";

it.each([
  [[], FIRST, "2b4be7f19ee27bbf30c667b642d5f4aa69fd169872f8fc3059c08ebae2eb19e7"],
  [[0], FIRST, "68e0fe46dfb67e368c75379acec591dad19df3cde26e63b93a8e704f1dade7a3"],
  [[0, 1, 2, 2], FIRST, "30d1dc7e5fc04c31219ab25a27ae00b50f6fd66622f6e9c913253d6511d1e662"],
  [[0, 1, 2, 2, 1e9], FIRST, "8f94d394a8e8fd6b1bc2f3f49f5c47e385281d5c17e65324b0f62483e37e8793"],
  [[], SECOND, "171cb88b1b3c1db25add599712e36245d75bc65a1a5c9e18d76f9f2b1eab4012"],
  [[0], SECOND, "1559eb2bbec5790b0c65d8693e4d0875b1747f4970ae8b650486ed7470845635"],
  [
    [0, 2 ** 31 - 1, 1, 2 ** 31 - 2, 2],
    SECOND,
    "551d333177df541ad876a60ea71f00447931c0a9da16f227c11ea080d7391b8d",
  ],
])("derives the published key of SLIP-0010 at %j", (path, seed, key) => {
  expect(toHex(deriveSeed(fromHex(seed), path))).toBe(key);
});

it("derives a phrase's keys at the documented path, and hides their seeds", () => {
  const seed = pbkdf2Sync(PHRASE, "mnemonic", 2048, 64, "sha512");
  const key = keyFromPhrase(PHRASE, 7);
  expect(toHex(key.seed)).toBe(toHex(deriveSeed(seed, [44, 1_414_090_053, 0, 0, 7])));
  expect(Object.keys(key)).toEqual(["publicKey"]);
  for (const index of [-1, 0.5, 2 ** 31, Number.NaN])
    expect(() => keyFromPhrase(PHRASE, index)).toThrow("index: expected");
});

it("generates valid phrases of 24 words", () => {
  const [one, two] = [generatePhrase(), generatePhrase()];
  expect([plainPhrase(one).split(" ").length, one === two]).toEqual([24, false]);
});

it.each([
  `\ufeff  ${PHRASE.toUpperCase()} \r\n`,
  WORDS.join(",\u00a0"),
  WORDS.map((word, at) => `${at + 1}. ${word}`).join("\r\n"),
  WORDS.map((word, at) => `${at + 1})${word}`).join(""),
  WORDS.slice(0, 6)
    .map((word, at) => `${at + 1} ${word}\t${at + 7} ${WORDS[at + 6]}`)
    .join("\n"),
])("reads %j", (typed) => {
  expect(plainPhrase(typed)).toBe(PHRASE);
});

it("reads words from their first four letters, and a word of three letters as itself", () => {
  const stubs = (text: string): string => text.replace(/(\w{4})\w+/g, "$1");
  expect(new Set(wordlist.map(stubs)).size).toBe(wordlist.length);
  // The first word is "act", and the list also has "action".
  const short = entropyToMnemonic(new Uint8Array(16).fill(0x60).with(0, 2), wordlist);
  expect(short).toMatch(/^act /);
  for (const phrase of [PHRASE, short]) expect(plainPhrase(stubs(phrase))).toBe(phrase);
});

it.each([
  [PHRASE.replace("sausage", "sau"), /^not in the BIP39 word list: word 6$/],
  [PHRASE.replace("sausage", "sausadge"), /^not in the BIP39 word list: word 6$/],
  [PHRASE.replace("wave ", ""), /this one has 11$/],
  [PHRASE.replace("year wave", "wave year"), /checksum is wrong/],
])("says what is wrong with %j, without a word of it", (typed, reason) => {
  expect(() => plainPhrase(typed)).toThrow(reason);
});

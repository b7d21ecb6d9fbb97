// Keys from a recovery phrase: BIP39 in English without a BIP39 password, then SLIP-0010 for Ed25519. The path is a
// stored format, because a phrase on paper must give the same keys forever. No error quotes a word.

import { hmac } from "@noble/hashes/hmac.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { generateMnemonic, mnemonicToSeedSync, validateMnemonic } from "@scure/bip39";
import { wordlist } from "@scure/bip39/wordlists/english.js";
import { generateKeyPair, type KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { withHiddenSeed } from "./keys.ts";

/** Key i is at m/44'/1414090053'/0'/0'/i'. The coin type is "TIME" in ASCII. */
const PATH = [44, 0x54_49_4d_45, 0, 0];
const HARDENED = 2 ** 31;
const WORD_COUNTS = [12, 15, 18, 21, 24];
/** No two words of the list begin with the same four letters, so backups on metal keep only those. */
const STUB_LETTERS = 4;

/** The private key of SLIP-0010 for Ed25519 at a path. Every step is hardened. */
export function deriveSeed(masterSeed: Uint8Array, path: readonly number[]): Uint8Array {
  // A private key, and then its chain code.
  let node = hmac(sha512, new TextEncoder().encode("ed25519 seed"), masterSeed);
  for (const index of path) {
    const data = new Uint8Array(37);
    data.set(node.subarray(0, 32), 1);
    new DataView(data.buffer).setUint32(33, HARDENED + index);
    node = hmac(sha512, node.subarray(32), data);
  }
  return node.slice(0, 32);
}

/** A new random phrase of 24 words. */
export const generatePhrase = (): string => generateMnemonic(wordlist, 256);

/** A list that is numbered from 1 is read in the order of its numbers, as it may be written in columns. */
function wordsIn(typed: string): readonly string[] {
  const text = typed.normalize("NFKC").toLowerCase();
  const words = text.match(/\p{L}+/gu) ?? [];
  const numbered = [...text.matchAll(/(?<!\d)(\d{1,2})[\s.,:;)-]{0,16}(\p{L}+)/gu)]
    .map(([, number, word = ""]) => ({ number: Number(number), word }))
    .toSorted((a, b) => a.number - b.number);
  const isNumbered =
    numbered.length === words.length && numbered.every(({ number }, at) => number === at + 1);
  return isNumbered ? numbered.map(({ word }) => word) : words;
}

const wordOf = (typed: string): string | undefined =>
  wordlist.find((word) => (typed.length < STUB_LETTERS ? word === typed : word.startsWith(typed)));

/**
 * A phrase as people type it, as whole lower-case words with single spaces.
 * @throws CodedError PHRASE_INVALID
 */
export function plainPhrase(typed: string): string {
  const words = wordsIn(typed).map(wordOf);
  const invalid = (reason: string): CodedError => new CodedError("PHRASE_INVALID", reason);
  if (!WORD_COUNTS.includes(words.length))
    throw invalid(`a phrase has 12, 15, 18, 21 or 24 words, and this one has ${words.length}`);
  const unknown = words.flatMap((word, at) => (word === undefined ? [`word ${at + 1}`] : []));
  if (unknown.length > 0) throw invalid(`not in the BIP39 word list: ${unknown.join(", ")}`);
  const phrase = words.join(" ");
  if (validateMnemonic(phrase, wordlist)) return phrase;
  throw invalid("the phrase's checksum is wrong: a word is mistaken for another, or out of order");
}

/**
 * The keys of a phrase by index. The slow step of BIP39 is done once.
 * @throws CodedError PHRASE_INVALID
 */
export function keysOfPhrase(phrase: string): (index: number) => KeyPair {
  const masterSeed = mnemonicToSeedSync(plainPhrase(phrase));
  return (index) => withHiddenSeed(generateKeyPair(deriveSeed(masterSeed, [...PATH, index])));
}

/**
 * The key of a phrase's address with this index, as `time-cli wallet` derives it. Use the indexes in order:
 * `wallet restore` ends its search after 1,000 unused addresses in a row.
 * @throws CodedError PHRASE_INVALID or SDK_USAGE
 */
export function keyFromPhrase(phrase: string, index = 0): KeyPair {
  if (typeof phrase !== "string") throw new CodedError("SDK_USAGE", "phrase: expected a string");
  if (!Number.isInteger(index) || index < 0 || index >= HARDENED)
    throw new CodedError("SDK_USAGE", `index: expected a whole number from 0 to ${HARDENED - 1}`);
  return keysOfPhrase(phrase)(index);
}

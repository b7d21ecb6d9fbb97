import { toHex } from "@timecoin/protocol/codec/hex";
import { type KeyPair, signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { keysFromWallet } from "../index.ts";
import { generateKey } from "./keys.ts";
import { generatePhrase, keyFromPhrase } from "./phrase.ts";
import {
  formatWallet,
  newSeal,
  openWallet,
  parseWallet,
  sealOf,
  signedBytes,
  type WalletFile,
} from "./wallet-file.ts";

const phrase = generatePhrase();
const keys = [keyFromPhrase(phrase, 0), keyFromPhrase(phrase, 1)] as const;
const seal = newSeal("caf\u00e9 au lait", 10);
const TEXT = formatWallet({ phrase, keys }, seal);
const FILE = parseWallet(TEXT, "w");

/** The code of the error, or "same" if the file reads as before. */
function outcomeOf(text: string): string {
  try {
    expect(parseWallet(text, "w")).toEqual(FILE);
    return "same";
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    expect(error.message).not.toMatch(/[0-9a-f]{24}/);
    return error.code;
  }
}

function signed(changes: Partial<WalletFile>, { seed }: KeyPair): string {
  const file = { ...FILE, ...changes };
  return JSON.stringify({ ...file, signature: toHex(signWithSeed(seed, signedBytes(file))) });
}

function open(text: string, passphrase = "caf\u00e9 au lait") {
  const file = parseWallet(text, "w");
  return openWallet(file, sealOf(passphrase, file), "w");
}

it("opens with its passphrase in either Unicode form, and with no other", () => {
  expect(open(TEXT, "cafe\u0301 au lait")).toEqual({ phrase, keys });
  expect(() => open(TEXT, "cafe au lait")).toThrow("the passphrase is wrong");
  for (const secret of [phrase.slice(0, 20), toHex(keys[0].seed)])
    expect(TEXT).not.toContain(secret);
  expect(parseWallet(formatWallet({ phrase, keys }, seal), "w").nonce).not.toBe(FILE.nonce);
});

it("gives an application the same keys and the same errors, without Node's cipher", async () => {
  const opened = await keysFromWallet(`\ufeff${TEXT}`, "cafe\u0301 au lait\r\n");
  expect(opened.map(({ seed }) => toHex(seed))).toEqual(keys.map(({ seed }) => toHex(seed)));
  expect(JSON.stringify(opened)).not.toContain("seed");
  const other = generateKey();
  for (const [text, passphrase, code] of [
    [TEXT, "cafe au lait", "PASSPHRASE_WRONG"],
    [
      signed({ publicKeys: [toHex(other.publicKey)] }, other),
      "caf\u00e9 au lait",
      "PASSPHRASE_WRONG",
    ],
    [TEXT.slice(1), "caf\u00e9 au lait", "WALLET_FILE_DAMAGED"],
    [FILE, "caf\u00e9 au lait", "SDK_USAGE"],
  ])
    await expect(keysFromWallet(text as string, passphrase as string)).rejects.toMatchObject({
      code,
    });
});

it("reports any damage to its text without the passphrase", async () => {
  const inserted = fc.oneof(
    fc.constantFrom(...'0123456789abcdef",:[]{} '.split("")),
    fc.string({ unit: "binary", maxLength: 3 }),
  );
  await fc.assert(
    fc.property(
      fc.nat(TEXT.length),
      fc.constantFrom(0, 1, 1, 1, 2, 72, 9_999),
      inserted,
      (at, cut, text) => {
        expect(outcomeOf(TEXT.slice(0, at) + text + TEXT.slice(at + cut))).toMatch(
          /^(same|WALLET_FILE_DAMAGED)$/,
        );
      },
    ),
    { numRuns: 600 },
  );
});

it("reports any other value of any field", async () => {
  const fields = fc.constantFrom(...Object.keys(FILE), "extra");
  await fc.assert(
    fc.property(fields, fc.oneof(fc.jsonValue(), fc.nat(64)), (field, value) => {
      fc.pre(field !== "scryptLogN" || value !== FILE.scryptLogN);
      expect(outcomeOf(JSON.stringify({ ...FILE, [field]: value }))).toBe("WALLET_FILE_DAMAGED");
    }),
  );
});

it("refuses an added address at once, and a replaced first one when it is opened", () => {
  const other = generateKey();
  const key = toHex(other.publicKey);
  expect(outcomeOf(signed({ publicKeys: [...FILE.publicKeys, key] }, other))).toBe(
    "WALLET_FILE_DAMAGED",
  );
  expect(() => open(signed({ publicKeys: [key, ...FILE.publicKeys] }, other))).toThrow(
    "someone has replaced the addresses",
  );
  expect(() => open(formatWallet({ phrase, keys: [keys[0], other] }, seal))).toThrow(
    "address 1 does not belong",
  );
});

it("bounds the cost that a well-signed file may ask for, and names another version", () => {
  expect(() => open(signed({ scryptLogN: 20 }, keys[0]))).toThrow("scryptLogN");
  expect(() => open(TEXT.replace("wallet/1", "wallet/3"))).toThrow("of another release");
});

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { generateKeyPair, type KeyPair, nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { genesisState } from "@timecoin/protocol/genesis/ledger-start";
import { NodeConfigSchema } from "@timecoin/runtime/daemon/config";
import { afterAll, beforeEach, expect, it } from "vitest";
import { fakeGenesis, NODE, RICH, VALIDATOR } from "../../../test/fake-node.ts";
import { checkOwnKeys } from "./own-keys.ts";

const OTHER = generateKeyPair(new Uint8Array(32).fill(9));
const directory = mkdtempSync(join(tmpdir(), "timecoin-keys-"));
afterAll(() => rmSync(directory, { recursive: true }));

let warned: object[];
beforeEach(() => {
  warned = [];
});

const ignore = (): void => {};
const log = {
  debug: ignore,
  info: ignore,
  error: ignore,
  warn: (fields: object) => warned.push(fields),
};

const { head: start } = genesisState(fakeGenesis(), new Uint8Array(32));
const nobodyJoined = { genesis: fakeGenesis(), store: { head: () => start } };

/** The validator of the genesis has changed its key to `key`. */
function changedTo({ publicKey }: KeyPair): typeof nobodyJoined {
  const members = start.validatorState.members.map((member) => ({
    ...member,
    validator: { ...member.validator, publicKey },
  }));
  const head = { ...start, validatorState: { ...start.validatorState, members } };
  return { ...nobodyJoined, store: { head: () => head } };
}

function check(
  validator: KeyPair | undefined,
  node: KeyPair,
  { mode = 0o600, chain = nobodyJoined, next = undefined as KeyPair | undefined } = {},
): void {
  const write = (name: string, { seed }: KeyPair): string => {
    const path = join(directory, name);
    rmSync(path, { force: true });
    writeFileSync(path, formatSeed(seed), { mode });
    return path;
  };
  const validatorKeyFile = validator === undefined ? undefined : write("validator.json", validator);
  const nextValidatorKeyFile = next && write("next.json", next);
  const keys = { validatorKeyFile, nextValidatorKeyFile, nodeKeyFile: write("node.json", node) };
  const files = { dataDir: directory, genesisFile: "genesis.json" };
  checkOwnKeys(NodeConfigSchema.parse({ ...files, keys }), chain, log);
}

it("accepts both keys of one member, and a node without a validator key", () => {
  check(VALIDATOR, NODE);
  check(undefined, RICH);
  expect(warned).toEqual([]);
});

it("refuses a validator key beside the node key of another member, and names both", () => {
  expect(() => check(VALIDATOR, RICH)).toThrow(
    expect.objectContaining({
      code: "KEY_PAIR_MISMATCH",
      message: expect.stringMatching(`${nodeIdOf(NODE.publicKey)}.*${nodeIdOf(RICH.publicKey)}`),
    }),
  );
});

it("knows who has joined or changed its key since the genesis, and its node key", () => {
  const chain = changedTo(OTHER);
  check(OTHER, NODE, { chain });
  expect(warned).toEqual([]);
  expect(() => check(OTHER, RICH, { chain })).toThrow(
    expect.objectContaining({ code: "KEY_PAIR_MISMATCH" }),
  );
});

it("takes a next key that the chain does not know yet, and none of another node", () => {
  check(VALIDATOR, NODE, { next: OTHER });
  check(RICH, NODE, { next: OTHER, chain: changedTo(OTHER) });
  expect(warned).toEqual([]);
  expect(() => check(OTHER, RICH, { next: VALIDATOR })).toThrow(
    expect.objectContaining({ code: "KEY_PAIR_MISMATCH" }),
  );
  expect(() => check(undefined, NODE, { next: OTHER })).toThrow("needs keys.validatorKeyFile");
});

it("warns of a key without a vote, and of each file that everybody can read", () => {
  check(RICH, NODE);
  check(VALIDATOR, NODE, { mode: 0o644 });
  const codes = warned.map((fields) => (fields as { code: string }).code);
  expect(codes).toEqual(["KEY_NOT_VALIDATOR", "KEY_FILE_OPEN", "KEY_FILE_OPEN"]);
  check(undefined, NODE, { mode: 0o644 });
  expect(warned.at(-1)).toMatchObject({ code: "KEY_FILE_OPEN" });
});

it.each(["validatorKeyFile", "nodeKeyFile"])("names the %s that is not there", (missing) => {
  const there = join(directory, "node.json");
  writeFileSync(there, formatSeed(NODE.seed), { mode: 0o600 });
  const files = { dataDir: directory, genesisFile: "genesis.json" };
  const named = {
    validatorKeyFile: there,
    nodeKeyFile: there,
    [missing]: join(directory, "none.json"),
  };
  const config = NodeConfigSchema.parse({ ...files, keys: named });
  expect(() => checkOwnKeys(config, nobodyJoined, log)).toThrow(
    expect.objectContaining({ code: "KEY_FILE_UNREADABLE" }),
  );
});

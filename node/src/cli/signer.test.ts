// time-cli with a real signer on loopback, and a node in memory.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { payoutIdOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import {
  generateKeyPair,
  keyHashOf,
  nodeIdOf,
  signWithSeed,
} from "@timecoin/protocol/crypto/pure-keys";
import { formatGenesis } from "@timecoin/protocol/genesis";
import { readSection } from "@timecoin/protocol/test/manual";
import { PRECOMMIT } from "@timecoin/protocol/types/chain";
import { fail, ok } from "@timecoin/protocol/types/errors";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { firstRuleState } from "@timecoin/protocol/types/rules";
import { SignerClient } from "@timecoin/runtime/signer/signer-client";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { FakeNode, fakeHash, NODE, RICH, VALIDATOR } from "../../test/fake-node.ts";
import { runInMemory } from "../../test/memory-cli.ts";
import { fileBackend, type KeyBackend } from "../signer/key-backend.ts";
import { startSigner } from "../signer/start-signer.ts";

const keyOf = (byte: number) => generateKeyPair(new Uint8Array(32).fill(byte));
const [ADMIN, IDENTITY, NEXT] = [keyOf(41), keyOf(42), keyOf(43)];
const FILES = { admin: ADMIN, next: NEXT, node: NODE, rich: RICH, validator: VALIDATOR };
const AS_ADMIN = "--signer-identity ./admin";
const RECEIVER = addressOf(RICH.publicKey, "testnet");
const ignore = (): void => {};

let node: FakeNode;
let directory: string;

const path = (name: string): string => join(directory, name);

beforeEach(() => {
  node = new FakeNode();
  const made = mkdtempSync(join(tmpdir(), "timecoin-cli signer-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  directory = made;
  for (const [name, { seed }] of Object.entries(FILES)) writeFileSync(path(name), formatSeed(seed));
  for (const { publicKey } of [RICH, VALIDATOR]) {
    const payout = { value: 101_000_000_000n, address: keyHashOf(publicKey), height: 0 };
    node.utxos.push({ ...payout, outPoint: { txid: payoutIdOf(payout), index: 0 } });
  }
});

/** Without randomness, equal keys give equal bytes. */
function run(line: string) {
  const args = line.split(" ").map((word) => (word.startsWith("./") ? path(word) : word));
  const randomBytes = (sizeBytes: number) => new Uint8Array(sizeBytes).fill(77);
  return runInMemory(args, { node, io: { randomBytes } });
}

async function json(line: string) {
  const { code, out, err } = await run(`--json ${line}`);
  expect(code, err).toBe(0);
  return JSON.parse(out);
}

async function failure(line: string) {
  const { code, err } = await run(`--json ${line}`);
  return [code, JSON.parse(err.trim().split("\n").at(-1) ?? "").error?.code];
}

const files = (...names: string[]): KeyBackend => fileBackend(names.map(path));

async function signerWith(...backends: KeyBackend[]) {
  const host = "127.0.0.1";
  const running = await startSigner({
    dataDir: path("data"),
    identity: IDENTITY,
    node: (await json("keys inspect ./node")).nodeId,
    admins: [nodeIdOf(ADMIN.publicKey)],
    backends,
    host,
    port: 0,
    log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    onFatal: (error) => expect.unreachable(String(error)),
  });
  const stop = async () => await running[Symbol.asyncDispose]();
  onTestFinished(stop);
  const address = `${running.id}@${host}:${running.port}`;
  return { ...running, host, address, at: `--signer ${address} ${AS_ADMIN}`, stop };
}

describe("signer", () => {
  it("key writes a reference to the only key, which is read without the signer", async () => {
    const { at, address, stop } = await signerWith(files("validator"));
    await json(`signer key ${at} --out ./ref`);
    const text = readFileSync(path("ref"), "utf8");
    expect((await run(`signer key ${at}`)).out).toBe(text);
    expect(await failure(`signer key ${at} --out ./ref`)).toEqual([3, "CLI_FILE_EXISTS"]);
    await stop();
    writeFileSync(path("ref"), `\ufeff ${text.replaceAll(",", ",\r\n")}`);
    writeFileSync(path("genesis"), formatGenesis(node.genesis));
    const admit =
      "validator admit KEY ./node --admission-key ./rich --genesis ./genesis --voted-key";
    for (const line of [
      "address KEY",
      "keys show KEY",
      "validator status --validator-key KEY",
      admit,
    ])
      expect(await json(line.replace("KEY", "./ref"))).toEqual(
        await json(line.replace("KEY", "./validator")),
      );
    expect(await json("keys inspect ./ref")).toMatchObject({ signer: address, intact: true });
  });

  it("key creates version 1 if there is no key, or the version that is named", async () => {
    const held = (version: number) => ({
      publicKey: toHex(keyOf(version).publicKey),
      backend: "test",
      version,
    });
    const { at } = await signerWith({
      ...files(),
      create: (version) => Promise.resolve(ok(held(version))),
    });
    expect(await json(`signer key ${at} --out ./1`)).toMatchObject(held(1));
    expect(await json(`signer key ${at} --key-version 2 --out ./2`)).toMatchObject(held(2));
  });

  it("fails with an exit code of the kind", async () => {
    const { at, id } = await signerWith(files("validator", "next"));
    const other = toHex(RICH.publicKey);
    for (const [line, ...expected] of [
      [`key ${at}`, 2, "CLI_USAGE"],
      [`key ${at} --public-key ${other} --key-version 1`, 2, "CLI_USAGE"],
      [`key ${at} --public-key ${other}`, 6, "SIGNER_KEY_UNKNOWN"],
      [`key ${at} --key-version 1`, 5, "SIGNER_BACKEND"],
      [`serve ${at} --genesis-hash 12`, 2, "CLI_USAGE"],
      [`status ${at.replace(`${id}@`, "")}`, 2, "CLI_USAGE"],
      [`status ${at.replace(id, "ab".repeat(20))}`, 4, "SIGNER_UNREACHABLE"],
      [`status ${at.replace("admin", "absent")}`, 3, "CLI_FILE"],
      [`status ${at.replace("admin", "rich")}`, 5, "SIGNER_FORBIDDEN"],
    ] as const)
      expect(await failure(`signer ${line}`), line).toEqual(expected);
  });

  it("reports a back end that is down as text, and then guesses no key", async () => {
    const keys = () => Promise.resolve(fail("SIGNER_BACKEND", "sealed\u001b[2J"));
    const { at } = await signerWith(files("validator"), { ...files(), keys });
    expect(await run(`signer status ${at}`)).toMatchObject({
      code: 5,
      out: expect.stringContaining(`key ${toHex(VALIDATOR.publicKey)} (file)\n`),
      err: expect.stringContaining("SIGNER_BACKEND: sealed?[2J\n"),
    });
    expect(await failure(`signer key ${at}`)).toEqual([5, "SIGNER_BACKEND"]);
  });

  it("rewinds only if forced, on the named chain and without a node", async () => {
    const { at, ...address } = await signerWith(files("validator"));
    const client = new SignerClient({ address, identity: NODE.seed });
    const vote = { type: PRECOMMIT, height: 9, round: 0, blockHash: fakeHash(1) } as const;
    const bytes = toHex(voteSignBytes(node.genesisHash, vote));
    await client.request({ method: "sign", publicKey: toHex(VALIDATOR.publicKey), bytes });
    const [own, other] = [node.genesisHash, fakeHash(2)].map(
      (hash) => `${at} --genesis-hash ${toHex(hash)}`,
    );
    expect(await failure(`signer rewind ${own} --height 5 --force`)).toEqual([5, "SIGNER_BUSY"]);
    client.close();
    await expect.poll(() => json(`signer status ${at}`)).toMatchObject({ hasNode: false });
    const risk = expect.stringMatching(/above 5 .* ejected/);
    expect(await run(`signer rewind ${own} --height 5`)).toMatchObject({ code: 2, err: risk });
    expect(await failure(`signer rewind ${other} --height 5 --force`)).toEqual([
      5,
      "SIGNER_OTHER_CHAIN",
    ]);
    for (const [chain, changed] of [
      [own, false],
      [other, true],
      [own, true],
    ])
      expect(await json(`signer serve ${chain}`)).toMatchObject({ changed });
    expect((await run(`signer status ${at}`)).out).toContain("precommit in round 0 of height 9");
    const guide = readSection("docs/guides/standalone/bucket.md#if-every-node-was-lost");
    const printed = (/time-cli (signer rewind [^`]*)/.exec(guide)?.[1] ?? "")
      .replaceAll(/[\s\\]+/g, " ")
      .replace("$SIGNER", at.split(" ")[1] ?? "")
      .replace("admin-key.json", "./admin")
      .replace("$GENESIS_HASH", toHex(node.genesisHash))
      .replace("$HEIGHT", "5");
    expect(await run(printed.trim())).toMatchObject({ code: 0, err: risk });
    expect(await json(`signer status ${at}`)).toMatchObject({ last: null });
  });
});

describe("a key reference", () => {
  let signer: Awaited<ReturnType<typeof signerWith>>;

  beforeEach(async () => {
    signer = await signerWith(files("validator", "next"));
    for (const name of ["validator", "next"] as const)
      await json(
        `signer key ${signer.at} --public-key ${toHex(FILES[name].publicKey)} --out ./${name}.ref`,
      );
  });

  const PAID = "--key ./rich --max-fee 5 --sign-only";
  const REQUEST = `--validator-key ./validator.ref ${PAID}`;
  const SEND = `send ${RECEIVER} 1 --key ./validator.ref --max-fee 5`;

  it.each([
    `validator register --node-key ./node ${REQUEST}`,
    `validator ready ${REQUEST}`,
    `validator exit ${REQUEST}`,
    `validator rotate --new-key ./next.ref --skip-node-check ${REQUEST}`,
    `validator rotate --new-key ./next.ref --skip-node-check --validator-key ./admin ${PAID}`,
    `governance propose --rules-version 2 ${REQUEST}`,
    "genesis member --name v --chain-id c --validator-key ./validator.ref --node-key ./node",
    `${SEND} --sign-only`,
  ])("gives an administrator the same bytes as its key file: %s", async (line) => {
    expect(await json(`${line} ${AS_ADMIN}`)).toEqual(await json(line.replaceAll(".ref", "")));
    expect(await failure(line)).toEqual([2, "KEY_IN_SIGNER"]);
    expect(await failure(`${line} --signer-identity ./node`)).toEqual([5, "SIGNER_FORBIDDEN"]);
  });

  it.each([
    `validator approve ./next ./admin ${REQUEST}`,
    `validator vote-out ./node --revoke ${REQUEST}`,
    `validator withdraw ./node --force --owner-key ./validator.ref ${PAID}`,
    "validator withdraw ./node --force --key ./validator.ref --max-fee 5 --sign-only",
  ])("does so under rules version 3: %s", async (line) => {
    const { genesis } = node;
    const head = node.api.head();
    const admissionKey = fromHex(ADMISSION_BY_VOTE, 32);
    Object.assign(node.api, {
      genesis: { ...genesis, parameters: { ...genesis.parameters, rulesVersion: 3, admissionKey } },
      head: () => ({
        ...head,
        validatorState: { ...head.validatorState, rules: firstRuleState(3) },
      }),
    });
    expect(await json(`${line} ${AS_ADMIN}`)).toEqual(await json(line.replaceAll(".ref", "")));
    expect(await failure(line)).toEqual([2, "KEY_IN_SIGNER"]);
    expect(await failure(`${line} --signer-identity ./node`)).toEqual([5, "SIGNER_FORBIDDEN"]);
  });

  it("cannot be rotated to a key outside its signer", async () => {
    const line = `validator rotate --new-key ./admin --skip-node-check ${REQUEST} ${AS_ADMIN}`;
    expect(await failure(line)).toEqual([6, "SIGNER_KEY_UNKNOWN"]);
  });

  it("signs a draft, and pays", async () => {
    await json(`draft-payment ${RECEIVER} 1 --from ./validator.ref --max-fee 5 --out ./draft`);
    writeFileSync(path("genesis"), formatGenesis(node.genesis));
    const { hex } = await json(
      `sign-payment ./draft --key ./validator.ref --genesis ./genesis --max-fee 5 ${AS_ADMIN}`,
    );
    const { body, witnesses } = decodeTransaction(fromHex(hex));
    const signature = signWithSeed(VALIDATOR.seed, txSignBytes(node.genesisHash, txidOf(body)));
    expect(witnesses).toEqual([{ publicKey: VALIDATOR.publicKey, signature }]);
    await json(`${SEND} --no-wait ${AS_ADMIN}`);
    expect(node.pending.size).toBe(1);
  });

  it("pays nothing while its signer is down", async () => {
    await signer.stop();
    expect(await failure(`${SEND} ${AS_ADMIN}`)).toEqual([4, "SIGNER_UNREACHABLE"]);
    expect(node.pending.size).toBe(0);
  });

  it("founds a party, with the node key that the signer knows", async () => {
    const party = `genesis party --party a --chain-id c ${AS_ADMIN} --validator-key ./validator`;
    for (const nodeKey of ["", " --node-key ./next.ref"])
      expect(await failure(`${party}.ref --dir ./a${nodeKey}`)).toEqual([2, "CLI_USAGE"]);
    expect(existsSync(path("a"))).toBe(false);
    const { newKeys } = await json(`${party}.ref --node-key ./node --dir ./a`);
    expect(newKeys).toEqual([path("a/treasury-key.json")]);
    await json(`${party} --node-key ./node --dir ./b`);
    expect(readFileSync(path("a/party.json"))).toEqual(readFileSync(path("b/party.json")));
    expect(readFileSync(path("a/node.yaml"), "utf8")).toContain("KeyFile: ../validator.ref");
  });
});

it("shows the node's signer without its hosts, and sends no ready while it fails", async () => {
  const report = (problem: object | null) =>
    Object.assign(node.api, {
      remoteKeys: { status: { address: "private", problem, delayMs: 3 } },
    });
  report(null);
  expect((await run("status")).out).toContain("signer: available; the last signature took 3 ms\n");
  report({ code: "SIGNER_BACKEND\u001b", reason: "private" });
  expect((await run("status")).out).toContain("no signatures (SIGNER_BACKEND\\u{1b})");
  expect(JSON.stringify(await json("get-consensus-info"))).not.toContain("private");
  const ready = "validator ready --key ./rich --validator-key ./validator";
  expect(await failure(ready)).toEqual([5, "VALIDATOR_KEY_WAITS"]);
});

// A whole signer on loopback, with its real clients.

import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect as connectTcp } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import { concatBytes } from "@timecoin/protocol/codec/bytes";
import { DOMAINS } from "@timecoin/protocol/codec/domains";
import { toHex } from "@timecoin/protocol/codec/hex";
import {
  memberVoteSignBytes,
  proposalSignBytes,
  voteSignBytes,
  withdrawSignBytes,
} from "@timecoin/protocol/codec/sign-bytes";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { rotatePayload } from "@timecoin/protocol/crypto/member-request";
import {
  generateKeyPair,
  type KeyPair,
  nodeIdOf,
  signWithSeed,
} from "@timecoin/protocol/crypto/pure-keys";
import { genesisValidatorOf } from "@timecoin/protocol/genesis/possession";
import { MUTUAL_TLS, pinnedTlsSettings } from "@timecoin/runtime/pinned-tls";
import { SignerClient } from "@timecoin/runtime/signer/signer-client";
import {
  keyInSigner,
  provenValidator,
  signedRequest,
  type ValidatorKey,
} from "@timecoin/sdk/validators/validator-key";
import { signerOf } from "@timecoin/sdk/validators/validator-requests";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, it } from "vitest";
import { MemoryDisk } from "../../test/memory/memory-disk.ts";
import { createLog } from "../adapters/log.ts";
import { fileBackend } from "./key-backend.ts";
import { LEASE_MS } from "./node-lease.ts";
import { SignerGuard } from "./signer-guard.ts";
import { SignerService } from "./signer-service.ts";
import { type RunningSigner, type SignerOptions, startSigner } from "./start-signer.ts";

const keyOf = (byte: number) => generateKeyPair(new Uint8Array(32).fill(byte));
const [validator, next, identity, node, admin, thief] = [
  keyOf(1),
  keyOf(2),
  keyOf(3),
  keyOf(4),
  keyOf(5),
  keyOf(6),
];
const genesisHash = new Uint8Array(32).fill(9);
const host = "127.0.0.1";

const vote = (height: number, block = 0) =>
  voteSignBytes(genesisHash, {
    type: 1,
    height,
    round: 0,
    blockHash: new Uint8Array(32).fill(block),
  });
const firstInput = { txid: genesisHash, index: 1 };
const removal = { kind: "remove", nodeKey: thief.publicKey } as const;
const memberVote = memberVoteSignBytes(genesisHash, firstInput, {
  change: removal,
  approves: true,
});
const withdraw = withdrawSignBytes(genesisHash, firstInput, thief.publicKey);
const toSign = (bytes: Uint8Array) =>
  ({ method: "sign", publicKey: toHex(validator.publicKey), bytes: toHex(bytes) }) as const;

let folder: string;
let signer: RunningSigner;
let logged: string;
let fatal: unknown[];

const log = createLog({
  level: "info",
  format: "json",
  stream: { write: (line) => void (logged += line) },
});
const files = () => fileBackend(["validator", "next"].map((name) => join(folder, name)));
const start = (options: Partial<SignerOptions> = {}) =>
  startSigner({
    dataDir: join(folder, "data"),
    identity,
    node: nodeIdOf(node.publicKey),
    admins: [nodeIdOf(admin.publicKey)],
    backends: [files()],
    host,
    port: 0,
    log,
    onFatal: (error) => fatal.push(error),
    ...options,
  });
const clientOf = ({ seed }: KeyPair, id = signer.id) =>
  new SignerClient({ address: { id, host, port: signer.port }, identity: seed, timeoutMs: 60_000 });

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "timecoin-signer-"));
  [logged, fatal] = ["", []];
  for (const [name, { seed }] of Object.entries({ validator, next }))
    writeFileSync(join(folder, name), formatSeed(seed));
  signer = await start();
});

afterEach(async () => {
  await signer[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
  expect(fatal).toEqual([]);
  expect(logged).not.toContain(toHex(validator.seed));
});

it("signs a node's vote, and no other at that position after a restart", async () => {
  const signed = { ok: true, value: { signature: toHex(signWithSeed(validator.seed, vote(5))) } };
  expect(await clientOf(node).request(toSign(vote(5)))).toEqual(signed);
  await signer[Symbol.asyncDispose]();
  signer = await start();
  const client = clientOf(node);
  const after = { height: 5, round: 0, step: 2 } as const;
  expect(await client.request({ ...toSign(vote(5, 1)), after })).toMatchObject({
    code: "SIGN_CONFLICT",
  });
  expect(await client.request(toSign(vote(5)))).toEqual(signed);
});

it("gives each identity only its own kinds of signature", async () => {
  const proposal = proposalSignBytes(genesisHash, {
    height: 2,
    round: 0,
    validRound: -1,
    blockHash: genesisHash,
  });
  const messages = {
    ...Object.fromEntries(
      Object.entries(DOMAINS).map(([name, domain]) => [
        name,
        concatBytes(domain, genesisHash, new Uint8Array(36), validator.publicKey, next.publicKey),
      ]),
    ),
    vote: vote(1),
    proposal,
    memberVote,
    withdraw,
  };
  async function signedFor(key: KeyPair): Promise<string> {
    const [client, names] = [clientOf(key), [] as string[]];
    for (const [name, bytes] of Object.entries(messages))
      if ((await client.request(toSign(bytes))).ok) names.push(name);
    return names.join(" ");
  }
  expect(await signedFor(thief)).toBe("");
  expect(await signedFor(admin)).toBe(
    "txSignature possession register ready exit rotate approve memberVote withdraw",
  );
  expect(await signedFor(node)).toBe("vote proposal");
  const chain = { genesisHash: toHex(genesisHash) };
  for (const request of [
    { method: "createKey", version: 1 },
    { method: "serve", ...chain },
    { method: "rewind", height: 0, ...chain },
  ] as const)
    expect(await clientOf(node).request(request)).toMatchObject({
      reason: expect.stringContaining("needs an administrator"),
    });
  expect(await clientOf(thief).request({ method: "status" })).toMatchObject({
    code: "SIGNER_FORBIDDEN",
    reason: expect.stringContaining(nodeIdOf(thief.publicKey)),
  });
});

it("makes the proofs and requests that the seed makes, but no rotation to a thief's key", async () => {
  const client = clientOf(admin);
  const held = keyInSigner(client, validator.publicKey);
  expect(
    await provenValidator("chain-1", "val-0", { validator: held, node: signerOf(node) }),
  ).toEqual(
    genesisValidatorOf("chain-1", "val-0", { validatorSeed: validator.seed, nodeSeed: node.seed }),
  );
  const context = { genesisHash, headHash: genesisHash, firstInput };
  const rotateTo = (key: ValidatorKey) =>
    signedRequest((use) => ({
      locked: 0n,
      payloadFor: (at) => rotatePayload(use(held), use(key), at),
    })).payloadFor(context);
  expect(await rotateTo(keyInSigner(client, next.publicKey))).toEqual(
    rotatePayload(signerOf(validator), signerOf(next), context),
  );
  await expect(rotateTo(signerOf(thief))).rejects.toThrow("both keys in the signer");
});

it("logs whom a vote on a member or a withdrawal is about, and signs no malformed one", async () => {
  const client = clientOf(admin);
  const change = { ...removal, kind: "admit", publicKey: next.publicKey } as const;
  const revoke = memberVoteSignBytes(genesisHash, firstInput, { change, approves: false });
  const nodeId = nodeIdOf(thief.publicKey);
  for (const [bytes, entry] of [
    [memberVote, { kind: "memberVote", approves: true, change: { kind: "remove", nodeId } }],
    [revoke, { approves: false, change: { kind: "admit", publicKey: toHex(next.publicKey) } }],
    [withdraw, { kind: "withdraw", nodeId }],
  ] as const) {
    logged = "";
    const signature = await keyInSigner(client, validator.publicKey).sign(bytes);
    expect(signature).toEqual(signWithSeed(validator.seed, bytes));
    expect(JSON.parse(logged)).toMatchObject(entry);
  }
  const [kindAt, lastKeyByteAt, approvesAt] = [-66, -2, -1];
  for (const bytes of [
    ...[kindAt, lastKeyByteAt, approvesAt].map((at) => Uint8Array.from(memberVote).with(at, 3)),
    ...[memberVote, withdraw].flatMap((valid) => [
      valid.subarray(0, -1),
      concatBytes(valid, Uint8Array.of(1)),
    ]),
  ])
    expect(await client.request(toSign(bytes))).toMatchObject({ code: "SIGNER_PROTOCOL" });
});

it("gets no request from a client that expects another signer", async () => {
  const response = await clientOf(node, nodeIdOf(thief.publicKey)).request(toSign(vote(1)));
  expect(response).toMatchObject({
    code: "SIGNER_UNREACHABLE",
    reason: expect.stringContaining(signer.id),
  });
  expect(await clientOf(admin).request({ method: "status" })).toMatchObject({
    value: { last: null },
  });
});

it("keeps its node through many idle connections, and closes those that break the protocol", async () => {
  const client = clientOf(node);
  await client.request(toSign(vote(1)));
  const idle = Array.from({ length: 80 }, () =>
    connectTcp(signer.port, host)
      .on("error", () => undefined)
      .resume(),
  );
  await Promise.any(idle.map((socket) => once(socket, "close")));
  for (const text of ["x".repeat(9_000), '{"method":"status"}\n'.repeat(2)]) {
    const socket = connect({
      ...MUTUAL_TLS,
      ...pinnedTlsSettings(node.seed),
      host,
      port: signer.port,
    });
    socket.write(text);
    expect((await socket.toArray()).join("")).toContain("SIGNER_PROTOCOL");
  }
  expect(await client.request(toSign(vote(2)))).toMatchObject({ ok: true });
  for (const socket of idle) socket.destroy();
});

it.each([
  ["a second signer on its directory", {}, "DATA_DIR_LOCKED"],
  ["a node that is an administrator", { admins: [nodeIdOf(node.publicKey)] }, "CLI_USAGE"],
  ["the node's key as its identity", { identity: node }, "CLI_USAGE"],
])("refuses %s", async (_, options, code) => {
  await expect(start(options)).rejects.toMatchObject({ code });
});

const connection = (role: "node" | "admin") => ({ id: role, role, ip: host });

function serviceAt(monotonicMs: () => number, disk = new MemoryDisk()) {
  const guard = new SignerGuard("/state", disk);
  return new SignerService({ guard, backends: [files()], clock: { monotonicMs }, log });
}

it("serves one node until it is silent or gone, and is not rewound meanwhile", async () => {
  let [nowMs, height] = [0, 0];
  const service = serviceAt(() => nowMs);
  const [first, second] = [connection("node"), connection("node")];
  const ask = async (client: typeof first, request: object = toSign(vote(++height))) => {
    const result = await service.respond(client, JSON.stringify(request));
    return result.ok || result.code;
  };
  const rewind = { method: "rewind", genesisHash: toHex(genesisHash), height: 0 };
  expect(await ask(first)).toBe(true);
  nowMs += LEASE_MS - 1;
  await ask(first, { method: "status" });
  nowMs += LEASE_MS - 1;
  expect([await ask(second), await ask(connection("admin"), rewind)]).toEqual([
    "SIGNER_BUSY",
    "SIGNER_BUSY",
  ]);
  nowMs += 1;
  expect([await ask(second), await ask(first)]).toEqual([true, "SIGNER_BUSY"]);
  service.closed(second);
  expect([await ask(connection("admin"), rewind), await ask(first)]).toEqual([true, true]);
});

it("returns one of two conflicting votes that are requested at once, and none that it cannot store", async () => {
  const [disk, client] = [new MemoryDisk(), connection("node")];
  const service = serviceAt(() => 0, disk);
  const ask = (bytes: Uint8Array) => service.respond(client, JSON.stringify(toSign(bytes)));
  await ask(vote(1));
  expect(await Promise.all([ask(vote(2)), ask(vote(2, 1))])).toMatchObject([
    { ok: true },
    { ok: false },
  ]);
  disk.fill(true);
  await expect(ask(vote(3))).rejects.toMatchObject({ code: "SIGN_DISK" });
});

it("responds to fuzzed requests, and signs for a node only the votes whose position it has stored", async () => {
  const valid = toSign(vote(3));
  const mutated = (bytes: Uint8Array) =>
    fc
      .tuple(fc.nat(bytes.length), fc.uint8Array({ maxLength: 4 }), fc.constantFrom(0, 0, -1, 1))
      .map(([at, put, more]) =>
        concatBytes(bytes.subarray(0, at), put, bytes.subarray(at + put.length + more)),
      );
  const field = fc.constantFrom("method", "publicKey", "bytes", "after", "__proto__");
  const lines = fc.oneof(
    fc.string({ unit: "binary" }),
    fc.json(),
    fc.constantFrom("[".repeat(4_000) + "]".repeat(4_000)),
    fc
      .tuple(field, fc.jsonValue())
      .map(([name, value]) => JSON.stringify({ ...valid, [name]: value })),
    mutated(Buffer.from(JSON.stringify(valid))).map((bytes) => Buffer.from(bytes).toString()),
    { weight: 4, arbitrary: mutated(vote(3)).map((bytes) => JSON.stringify(toSign(bytes))) },
  );
  const shared = { backends: [files()], clock: { monotonicMs: () => 0 }, log };
  let signed = 0;
  const property = fc.property(lines, async (line) => {
    const guard = new SignerGuard("/state", new MemoryDisk());
    const result = await new SignerService({ ...shared, guard }).respond(connection("node"), line);
    if (!result.ok) return;
    signed++;
    const bytes = Buffer.from((JSON.parse(line) as typeof valid).bytes, "hex");
    expect([toHex(bytes.subarray(0, 16)), bytes.length]).toEqual([toHex(DOMAINS.vote), 93]);
    const { height = -1, round, step } = guard.state?.last ?? {};
    expect([step, BigInt(height), round]).toEqual([
      bytes.readUInt8(48) + 1,
      bytes.readBigUInt64LE(49),
      bytes.readUInt32LE(57),
    ]);
  });
  await fc.assert(property, { numRuns: 3_000 });
  expect(signed).toBeGreaterThan(100);
});

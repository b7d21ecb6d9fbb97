// `timed state create` on stored backups, and `timed state send` to the operations port's route.

import { execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { type Genesis } from "@timecoin/protocol/genesis";
import {
  activeSettingsOf,
  inheritedParametersOf,
} from "@timecoin/protocol/genesis/inherited-state";
import { genesisState } from "@timecoin/protocol/genesis/ledger-start";
import type { TxOutput } from "@timecoin/protocol/types/chain";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { summaryPath } from "@timecoin/runtime/state-summary";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { saveChainOf } from "../../../test/saved-network.ts";
import { close } from "../../../test/store-commits.ts";
import { listenHttp } from "../../adapters/http/http-server.ts";
import { openLevelStore } from "../../adapters/level-store/open.ts";
import { eachCoin } from "../../adapters/level-store/read-state.ts";
import { readGenesis } from "../../daemon/genesis-file.ts";
import { chainDirectory } from "../../daemon/open-chain.ts";
import { heldChunk, receiveChunk } from "../../daemon/state/held-state.ts";
import { chunkPath, openWholeState, readChunk } from "../../daemon/state/state-directory.ts";
import { createOpsApp } from "../../ops/ops-app.ts";
import { type CreateOptions, createState, type StateSource } from "./create-state.ts";
import { sendState } from "./send-state.ts";

const scratch = mkdtempSync(join(tmpdir(), "timecoin-state-"));
afterAll(() => rmSync(scratch, { recursive: true }));
const folder = (): string => mkdtempSync(join(scratch, "folder-"));
const signal = new AbortController().signal;

function unpack(fixture: string): string {
  const [archive, to] = [
    join(import.meta.dirname, `../../../../fixtures/${fixture}.tar.gz`),
    folder(),
  ];
  execFileSync("tar", ["-xzf", archive, "-C", to]);
  return to;
}

const filesIn = (directory: string) =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => [name, readFileSync(join(parentPath, name), "hex")]);

const create = (source: StateSource, more: Partial<CreateOptions> = {}) =>
  createState(source, { out: folder(), signal, ...more });
const failure = (code: string, text = "") => ({ code, message: expect.stringContaining(text) });

const backup = unpack("rules-2-backup");
const stored = unpack("state-1");
const STATE = join(stored, "state");
const copy = readGenesis(join(stored, "genesis.json")).choose(undefined);

describe("create", () => {
  it("writes the stored files again, which the stored genesis names, and changes nothing else", async () => {
    const [out, workDir, before] = [folder(), folder(), filesIn(backup)];
    writeFileSync(chunkPath(out, 2), "left by a killed run");
    const summary = await create({ backup }, { out, workDir });
    expect([filesIn(out), filesIn(backup), readdirSync(workDir)]).toEqual([
      filesIn(STATE),
      before,
      [],
    ]);
    expect(summary.parameters).toMatchObject({
      rulesVersion: 2,
      minFee: "2000",
      maxSilentBlocks: 0,
    });
    expect(copy.genesis.state).toEqual(openWholeState(out).state);
    expect(toHex(copy.genesisHash)).toBe(
      "125f53bf1648e92ce390d3a6702cb69bfc54b0b83ced06f72ec31a822527ee56",
    );
    expect(await create({ backup }, { out })).toEqual(summary);
  });

  it("writes the stored state with a marker again, which the stored successor names", async () => {
    const [fixture, out] = [unpack("rules-4-backup"), folder()];
    await create({ backup: join(fixture, "backup") }, { out });
    expect(filesIn(out)).toEqual(filesIn(join(fixture, "state")));
    const { genesis, genesisHash } = readGenesis(join(fixture, "successor.json")).choose(undefined);
    expect(genesis.state).toEqual({ ...openWholeState(out).state, markers: 1 });
    expect(toHex(genesisHash)).toBe(
      "568d4fb8bb64176b8d900377377428caa5589f209d81da01feff20996f905f53",
    );
    writeFileSync(
      summaryPath(out),
      readFileSync(summaryPath(out), "utf8").replace('"markers": 1,', ""),
    );
    expect(() => openWholeState(out)).toThrow("state.markerRoot: must be present exactly");
  });

  it("removes the database that a killed run has left, but not that of a run for another state", async () => {
    const [out, workDir, left] = [folder(), folder(), folder()];
    // The signal is checked while the database is in use.
    const throwIfAborted = () => cpSync(workDir, left, { recursive: true });
    const copying = Object.assign(new AbortController().signal, { throwIfAborted });
    await create({ backup }, { out, workDir, signal: copying });
    await create({ backup }, { workDir: left });
    expect(readdirSync(left)).toEqual([expect.stringMatching(/^timed-state-/)]);
    await create({ backup }, { out, workDir: left });
    expect(readdirSync(left)).toEqual([]);
  });

  it.each(["rules-2-backup", "pruned-backup"])(
    "keeps each output of %s, and all other coins",
    async (name) => {
      const [dataDir, out] = [unpack(name), folder()];
      const source = { dataDir, genesisFile: join(dataDir, "genesis.json") };
      const { state, ancestors } = await create(source, { out });
      const text = ({ value, address }: TxOutput): string => `${value} ${toHex(address)}`;
      const outputs: string[] = [];
      await eachCoin(chainDirectory(dataDir), (output) => outputs.push(text(output)));
      const opened = openWholeState(out);
      const paid = readChunk(opened, 1).chunk.flatMap(({ body }) => body.outputs.map(text));
      expect([paid.slice(0, outputs.length), paid.length]).toEqual([outputs, state.outputs]);
      const store = await openLevelStore({ directory: chainDirectory(dataDir) });
      onTestFinished(() => close(store));
      const { supply = 0n, feePot = 0n, validatorState } = store.head() ?? {};
      const all = validatorState?.members.reduce((sum, { bond }) => sum + bond, supply + feePot);
      expect(opened.state.supply).toBe(all);
      expect(ancestors?.[0]).toBe(
        toHex(store.block(state.height)?.block.header.parentHash ?? new Uint8Array()),
      );
    },
  );

  it("passes admission by vote on to a copy, also that of a genesis, but no key", async () => {
    const summary = await create({ backup: join(unpack("rules-3-backup"), "backup") });
    const byVote = { rulesVersion: 3, admissionKey: ADMISSION_BY_VOTE };
    expect(inheritedParametersOf(summary)).toMatchObject(byVote);
    const ofKey = { ...summary, admissionKey: "ab".repeat(32) };
    expect(inheritedParametersOf(ofKey)).not.toHaveProperty("admissionKey");
    const own = { rulesVersion: 3, admissionKey: fromHex(ADMISSION_BY_VOTE, 32) };
    const genesis = { ...copy.genesis, parameters: { ...copy.genesis.parameters, ...own } };
    const { head } = genesisState(genesis, copy.genesisHash);
    expect(activeSettingsOf(head, genesis, copy.genesisHash).admissionKey).toBe(ADMISSION_BY_VOTE);
  });

  it("refuses what is foreign, damaged or no backup, and leaves no summary", async () => {
    const damaged = unpack("rules-2-backup");
    for (const name of readdirSync(chainDirectory(damaged)).filter((file) =>
      /\.(ldb|log)$/.test(file),
    )) {
      const path = join(chainDirectory(damaged), name);
      const bytes = readFileSync(path);
      writeFileSync(path, bytes.fill(0xff, 0, bytes.length >> 1));
    }
    const other = toHex(copy.genesisHash);
    const cases = [
      [{ backup }, { genesisHash: other }, "BACKUP_FOREIGN"],
      [{ backup }, { lastHash: other }, "BACKUP_UNPROVEN"],
      [{ backup, genesisFile: join(stored, "genesis.json") }, {}, "STORE_GENESIS_MISMATCH"],
      [{ backup: damaged }, {}, "STORE_CORRUPT"],
      [{ backup: folder() }, {}, "BACKUP_REFUSED"],
    ] as const;
    const out = folder();
    for (const [source, more, code] of cases)
      await expect(create(source, { ...more, out })).rejects.toMatchObject({ code });
    await expect(create({ backup: damaged })).rejects.toThrow(chainDirectory(damaged));
    expect(existsSync(summaryPath(out))).toBe(false);
  });

  it("replaces neither another state nor other files", async () => {
    const pruned = { backup: unpack("pruned-backup") };
    for (const out of [STATE, backup])
      await expect(create(pruned, { out })).rejects.toMatchObject({ code: "CLI_FILE_EXISTS" });
  });

  it("refuses a chain that has not paid out its own state yet", async () => {
    const opened = openWholeState(STATE);
    const state = { ...opened.state, chunks: [...opened.state.chunks, new Uint8Array(32)] };
    const network = new DriverNetwork({ state, hasProofs: true });
    for (const node of network.nodes) node.stateChunks = [readChunk(opened, 1).chunk];
    network.start();
    network.untilHeight(1);
    const dataDir = await saveChainOf(network, folder());
    await expect(create({ backup: dataDir })).rejects.toMatchObject(
      failure("BACKUP_REFUSED", "up to block 2"),
    );
  });
});

it.each([
  ["1.bin", "x", "GENESIS_STATE_INVALID"],
  ["state.json", "{", "GENESIS_STATE_INVALID"],
  ["state.json", '{"type":"timecoin/state/3"}', "FORMAT_VERSION"],
  [
    "state.json",
    readFileSync(summaryPath(STATE), "utf8").replace('"supply": "', "$&1"),
    "GENESIS_STATE_INVALID",
  ],
])("refuses a state with another %s (%#)", (name, text, code) => {
  const directory = folder();
  cpSync(STATE, directory, { recursive: true });
  writeFileSync(join(directory, name), text);
  expect(() => openWholeState(directory)).toThrow(
    expect.objectContaining(failure(code, directory)),
  );
});

describe("send", () => {
  const opened = openWholeState(STATE);
  const quiet = { debug() {}, info() {}, warn() {}, error() {} };

  async function nodeOf(genesis: Genesis, { height = 0, failures = 0 } = {}) {
    const head = () => ({ ...genesisState(genesis, copy.genesisHash).head, height });
    const node = { config: { dataDir: folder() }, genesis, held: { store: { head } }, log: quiet };
    const app = createOpsApp({
      facts: { nowMs: () => 0, isStarted: () => true, status: expect.unreachable },
      metrics: { contentType: "", text: expect.unreachable },
      grantFirstStart: expect.unreachable,
      serveBackup: () => expect.unreachable(),
      receiveChunk: (request, at) =>
        failures-- > 0 ? Promise.reject(new Error("disk")) : receiveChunk(node, request, at),
      log: quiet,
    });
    const listener = await listenHttp(app, { what: "operations", host: "127.0.0.1", port: 0 });
    onTestFinished(() => listener.close(0));
    return { ...node, url: new URL(listener.url) };
  }

  const send = (nodes: readonly { readonly url: URL }[], waitMs = 60_000) =>
    sendState(opened, { to: nodes.map(({ url }) => url), waitMs, signal });

  it("tries again, replaces a damaged chunk, and stores nothing that the chain has", async () => {
    const nodes = [
      await nodeOf(copy.genesis, { failures: 1 }),
      await nodeOf(copy.genesis, { height: 1 }),
    ];
    const held = () => nodes.map((node) => heldChunk(node, 1)?.length);
    await send(nodes);
    expect(held()).toEqual([1, undefined]);
    writeFileSync(join(nodes[0]?.config.dataDir ?? "", "genesis-state/1.bin"), "");
    expect(held()).toEqual([undefined, undefined]);
    await send(nodes);
    expect(held()).toEqual([1, undefined]);
  });

  it("is refused by a node with another state or none, which stores nothing", async () => {
    for (const state of [undefined, { ...opened.state, chunks: [new Uint8Array(32)] }]) {
      const node = await nodeOf({ ...copy.genesis, state });
      await expect(send([node])).rejects.toMatchObject(
        failure("GENESIS_STATE_INVALID", "refuses chunk 1"),
      );
      expect(readdirSync(node.config.dataDir)).toEqual([]);
    }
  });

  it("names a node that keeps failing, and still serves the others", async () => {
    const [failing, sound] = [
      await nodeOf(copy.genesis, { failures: Infinity }),
      await nodeOf(copy.genesis),
    ];
    await expect(send([failing, sound], 0)).rejects.toMatchObject(
      failure("GENESIS_STATE_UNSENT", failing.url.origin),
    );
    expect(heldChunk(sound, 1)).toHaveLength(1);
  });
});

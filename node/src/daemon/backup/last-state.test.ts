// The last state of a chain of in-memory validators, whose blocks are written to real databases.

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseTime } from "@timecoin/protocol/codec/amount";
import { toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { approvePayload } from "@timecoin/protocol/crypto/member-request";

import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { genesisState } from "@timecoin/protocol/genesis/ledger-start";
import { walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { BlockCommit } from "@timecoin/protocol/types/ledger";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { close, commit } from "../../../test/store-commits.ts";
import { openLevelStore } from "../../adapters/level-store/open.ts";
import { chainDirectory, finished } from "../open-chain.ts";
import { readLastState } from "./last-state.ts";

function readingsOf(genesis: Genesis) {
  const reading = { genesis, genesisHash: genesisHashOf(genesis) };
  return { profile: genesis.profile, all: [reading], untyped: undefined, choose: () => reading };
}

const network = new DriverNetwork({ parameters: { rulesVersion: 2 } });
const workDir = mkdtempSync(join(tmpdir(), "timecoin-last-state-"));
const FEE = 20_001n;
const BLOCKS = 12;
let blocks: readonly BlockCommit[];

/** Validator `i` approves a higher fee and an open network, and wallet `i` pays for that. */
function approve(i: number): void {
  const { genesisHash } = network;
  const { key, address } = walletOf(i);
  const { outPoint, value } = network.coinOf(i);
  const settings = { parameters: { minFee: 2_500n }, admissionKey: new Uint8Array(32) };
  const change = { version: 2, activationHeight: 0, ...settings };
  const payload = approvePayload(network.keyOf(i), change, { genesisHash, firstInput: outPoint });
  const outputs = [{ value: value - FEE, address }];
  const body = { version: 1, inputs: [outPoint], outputs, payload };
  const signature = key.sign(txSignBytes(genesisHash, txidOf(body)));
  network.at(0).node.driver.submit({ body, witnesses: [{ publicKey: key.publicKey, signature }] });
}

beforeAll(() => {
  network.start();
  const commits = vi.spyOn(network.at(0).store, "commit");
  network.untilHeight(3);
  for (const i of [0, 1, 2]) approve(i);
  network.untilHeight(BLOCKS);
  blocks = commits.mock.calls.flatMap(([some]) => some).slice(0, BLOCKS);
});
afterAll(() => rmSync(workDir, { recursive: true }));

async function dataDirWith(chain: readonly BlockCommit[], genesis: Genesis): Promise<string> {
  const dataDir = mkdtempSync(join(workDir, "data-"));
  const genesisHash = genesisHashOf(genesis);
  const { utxos, head } = genesisState(genesis, genesisHash);
  const store = await openLevelStore({ directory: chainDirectory(dataDir), genesisHash });
  await finished((done) => store.initialise(genesisHash, utxos, head, done));
  for (const block of chain) await commit(store, block);
  await close(store);
  return dataDir;
}

async function lastStateOf(chain: readonly BlockCommit[], genesis = network.genesis) {
  return await readLastState(readingsOf(genesis), {
    dataDir: await dataDirWith(chain, genesis),
    workDir,
  });
}

it("has every coin, the fee pot included, and the parameters of a vote", async () => {
  const { report, output } = await lastStateOf(blocks);
  expect(report).toMatchObject({ height: BLOCKS, isProven: true, owners: 8 + 4 });
  expect(output?.state).toMatchObject({ parameters: { minFee: "2500" }, admissionKey: null });
  const balances = new Map(
    output?.state.allocations.map(({ address, amount }) => [address, orThrow(parseTime(amount))]),
  );
  const atGenesis = network.genesis.allocations.reduce((sum, { amount }) => sum + amount, 0n);
  expect([...balances.values()].reduce((sum, value) => sum + value)).toBe(atGenesis);
  const shares = network
    .at(0)
    .node.chain.head.validatorState.members.map(({ owner }) =>
      balances.get(encodeAddress(owner, "testnet")),
    );
  expect(shares).toEqual([15_003n, 15_000n, 15_000n, 15_000n]);
});

it("names the last block of a node that is one behind as its first ancestor", async () => {
  const [ahead, behind] = [await lastStateOf(blocks), await lastStateOf(blocks.slice(0, -1))];
  expect(ahead.output?.ancestors[0]).toBe(behind.report.blockHash);
  expect(ahead.output?.ancestors.at(-1)).toBe(toHex(network.genesisHash));
});

it("changes no file of the node", async () => {
  const dataDir = await dataDirWith(blocks, network.genesis);
  const chain = chainDirectory(dataDir);
  const files = () => readdirSync(chain).map((name) => [name, readFileSync(join(chain, name))]);
  const before = files();
  await readLastState(readingsOf(network.genesis), { dataDir, workDir });
  expect([readdirSync(dataDir), files()]).toEqual([["chain"], before]);
});

it("refuses a last block without a valid certificate", async () => {
  const forged = blocks.map((block, i) => {
    const { certificate } = block.certified;
    const signatures = certificate.signatures.map(() => new Uint8Array(64));
    const certified = { ...block.certified, certificate: { ...certificate, signatures } };
    return i === BLOCKS - 1 ? { ...block, certified } : block;
  });
  await expect(lastStateOf(forged)).rejects.toThrow(`block ${BLOCKS}: `);
});

it("reports height 0 for an empty claim", async () => {
  const dataDir = join(workDir, "empty");
  mkdirSync(dataDir);
  const { report, output } = await readLastState(readingsOf(network.genesis), { dataDir, workDir });
  expect([report.height, output]).toEqual([0, undefined]);
});

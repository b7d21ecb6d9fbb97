// The files of `time-cli genesis party` and `assemble`, as `timed init --founding` checks them.

import { randomBytes } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { partyEntry } from "@timecoin/protocol/test/parties";
import { orThrow } from "@timecoin/protocol/types/errors";
import { readPartyEntry } from "@timecoin/runtime/founding-commands";
import { afterEach, beforeEach, expect, it } from "vitest";
import { parsePeerList } from "../../adapters/ws-transport/addresses/peer-list.ts";
import type { CliIo } from "../../cli/cli-io.ts";
import { runCli } from "../../cli/program.ts";
import { loadConfig } from "../../config/load.ts";
import { acceptFounding, type FoundingFiles } from "./init-founding.ts";

const EAST = partyEntry("east");
const THIEF = EAST.validators[0]?.owner ?? "";
let root: string;
let entry: PartyEntry;
let files = 0;

const own = (name: string) => join(root, "north", name);

async function cli(...args: readonly string[]) {
  let text = "";
  const print = (more: string) => void (text += more);
  const io = { env: {}, out: print, err: print, randomBytes, nowMs: Date.now };
  const code = await runCli(["genesis", ...args], io as Partial<CliIo> as CliIo, "1.2.3");
  return { code, text };
}

const party = (...more: readonly string[]) =>
  cli("party", "--party=north", "--chain-id=joint-1", `--dir=${own("")}`, ...more);

function saved(value: unknown): string {
  const path = join(root, `file-${files++}`);
  writeFileSync(path, JSON.stringify(value));
  return path;
}

async function assembled(north: PartyEntry, ...more: readonly string[]): Promise<string> {
  const out = join(root, `file-${files++}`);
  await cli("assemble", saved(north), saved(EAST), "--admitted-by=east", `--out=${out}`, ...more);
  return out;
}

function accept(founding: string, more: Partial<FoundingFiles> = {}, env = {}): Promise<string> {
  const { config } = orThrow(loadConfig({ file: own("node.yaml"), env, directory: root }));
  const given = { founding, party: own("party.json"), admittedBy: "east", ...more };
  return acceptFounding(config, given, Date.now());
}

const withValidator = (fields: object): PartyEntry => ({
  ...entry,
  validators: entry.validators.map((each) => ({ ...each, ...fields })),
});

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "timecoin-party-"));
  await party("--address= North.Example:30100 ");
  entry = readPartyEntry(own("party.json"));
});
afterEach(() => rmSync(root, { recursive: true }));

it("writes the genesis and the peers once, and keeps them from another founding", async () => {
  const founding = await assembled(entry);
  expect(await accept(founding)).toContain("genesis.json: written");
  const { peers, badLines } = parsePeerList(readFileSync(own("peers.txt"), "utf8"));
  expect(peers.map(({ address }) => address?.text)).toEqual([...entry.peers, ...EAST.peers]);
  expect(badLines).toEqual([]);
  expect(await accept(founding)).toContain("genesis.json: exists, and is unchanged");
  const other = await assembled(entry, "--max-silent-blocks=100");
  await expect(accept(other)).rejects.toThrow("the genesis of another chain");
});

it("accepts a founding by vote, and warns of one in which a party admits", async () => {
  const byEast = await assembled(entry, "--rules-version=2");
  await expect(accept(byEast, { admittedBy: "vote" })).rejects.toThrow("accepts a vote");
  expect(await accept(byEast)).toMatch(/rulesVersion: +2\n.*warning: party east can add/s);
  for (const name of ["genesis.json", "peers.txt", "data"]) rmSync(own(name), { recursive: true });
  const text = await accept(await assembled(entry, "--admitted-by=vote"), { admittedBy: "vote" });
  expect(text).toMatch(/admittedBy: +a vote of the validators\n/);
  expect(text).not.toContain("take the chain over");
});

it("does not replace a lost sign state, except with --signed-up-to", async () => {
  const founding = await assembled(entry);
  await accept(founding);
  rmSync(own("data"), { recursive: true });
  await expect(accept(founding)).rejects.toThrow("the key may have signed");
  expect(existsSync(own("data"))).toBe(false);
  expect(await accept(founding, { signedUpTo: 7 })).toContain("signs above height 7");
});

it("can be repeated if it stopped before or after the sign state", async () => {
  const founding = await assembled(entry);
  writeFileSync(own("genesis.json.pending"), "{");
  const unwritable = { TIMECOIN_P2P_PEERS_FILE: own("party.json/peers.txt") };
  await expect(accept(founding, {}, unwritable)).rejects.toThrow("party.json");
  expect([existsSync(own("data/sign-state")), existsSync(own("genesis.json"))]).toEqual([
    true,
    false,
  ]);
  expect(await accept(founding)).toContain("genesis.json: written");
});

it("keeps the sign state of a chain that it leaves as advised, and returns to", async () => {
  const [first, second] = [await assembled(entry), await assembled(entry, "--max-silent-blocks=0")];
  async function changeTo(founding: string): Promise<string> {
    await expect(accept(founding)).rejects.toThrow("except the files sign-state*");
    const data = readdirSync(own("data")).filter((name) => !name.startsWith("sign-state"));
    for (const name of ["genesis.json", "peers.txt", ...data.map((each) => `data/${each}`)])
      rmSync(own(name), { recursive: true });
    return await accept(founding);
  }
  await accept(first);
  expect(await changeTo(second)).toContain("The key has signed nothing");
  expect(await changeTo(first)).toContain("already has a sign state");
});

it("writes nothing if the founding, the entry or the configuration does not fit", async () => {
  const [good, stolen] = [await assembled(entry), await assembled(withValidator({ owner: THIEF }))];
  const ofCluster = withValidator({ claim: "a-claim" });
  const inCluster = await assembled(ofCluster);
  await expect(accept(stolen)).rejects.toThrow(`has the owner ${THIEF}`);
  await expect(accept(good, { admittedBy: "north" })).rejects.toThrow("admitted by east");
  await expect(accept(good, { party: saved(EAST) })).rejects.toThrow(
    "has no validator with the key",
  );
  await expect(accept(inCluster, { party: saved(ofCluster) })).rejects.toThrow(
    "first start in a cluster",
  );
  await expect(accept(good, {}, { TIMECOIN_PROFILE: "Devnet" })).rejects.toThrow(
    "configuration says Devnet",
  );
  await expect(accept(own("party.json"))).rejects.toThrow("is not the output of `assemble`");
  expect([existsSync(own("genesis.json")), existsSync(own("peers.txt"))]).toEqual([false, false]);
});

it("`genesis party` overwrites nothing, uses the keys that are there, and writes no invalid entry", async () => {
  expect(await party()).toEqual({ code: 3, text: expect.stringContaining("party.json exists") });
  for (const name of ["party.json", "node.yaml"]) rmSync(own(name));
  for (const address of ["no-port", "host:0", "http://host:1", "0.0.0.0:1"])
    expect((await party(`--address=${address}`)).text).toContain("--address must be a HOST:PORT");
  expect((await party("--owner=TIME0")).text).toContain("owner");
  expect(readdirSync(own(""))).toHaveLength(3);
  await party(`--owner=${THIEF}`, "--tier=Gold");
  expect(readPartyEntry(own("party.json")).validators).toEqual(
    withValidator({ owner: THIEF, tier: "Gold" }).validators,
  );
});

it("`genesis inspect --member` finds an owner or a tier that was changed", async () => {
  await accept(await assembled(entry));
  const [member] = entry.validators;
  const inspect = (fields: object) =>
    cli("inspect", own("genesis.json"), `--member=${saved({ ...member, ...fields })}`);
  expect((await inspect({})).code).toBe(0);
  expect(await inspect({ owner: THIEF })).toEqual({
    code: 3,
    text: expect.stringContaining(`and ${THIEF} in`),
  });
  expect((await inspect({ owner: undefined })).text).toContain(`has the owner ${member?.owner}`);
  expect((await inspect({ tier: "Gold" })).text).toContain("has the tier Bronze, and Gold");
});

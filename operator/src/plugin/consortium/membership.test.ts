// A fifth party joins through the plugin. Each of the two operators has its own API server, and a copy of the ledger.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { partyEntry, seedOf } from "@timecoin/protocol/test/parties";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import { Founder } from "../../../test/founder.ts";
import {
  BANK_ADDRESS,
  chainOf,
  networkIn,
  payTo,
  runFor,
  runUntil,
} from "../../../test/joint-chain.ts";

const OTHERS = ["east", "south", "west"];
const EAST = partyEntry("east");
const SIXTH = partyEntry("sixth");
let north: Founder;
let fifth: Founder;
let folder: string;
let files = 0;
/** What `admit` has written for the fifth party, and the address that it has named. */
let invitation: string;
let treasury: string;

const newPath = () => join(folder, `file-${files++}`);

function saved(value: unknown): string {
  const path = newPath();
  writeFileSync(path, typeof value === "string" ? value : JSON.stringify(value));
  return path;
}

const specOf = ({ bench }: Founder) => networkIn(bench).spec;
const statusOf = ({ bench }: Founder) => networkIn(bench).status;
const refusal = () => fifth.bench.condition("ScaleRefused");
const invited = () => JSON.parse(readFileSync(invitation, "utf8")) as Record<string, unknown[]>;

async function succeed(party: Founder, ...args: readonly string[]): Promise<string> {
  const { code, text } = await party.consortium(...args);
  expect(code, text).toBe(0);
  return text;
}

async function expectRefused(party: Founder, args: readonly string[], why: string): Promise<void> {
  party.verbs.length = 0;
  expect(await party.consortium(...args)).toEqual({ code: 1, text: expect.stringContaining(why) });
  expect(party.verbs.filter((verb) => verb !== "get")).toEqual([]);
}

async function admitFifth(): Promise<string> {
  const out = newPath();
  const entry = saved(await fifth.entry());
  const text = await succeed(north, "admit", "demo", entry, `--out=${out}`, "--json");
  treasury = (JSON.parse(text) as { treasury: string }).treasury;
  return out;
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "timecoin-joining-"));
  [north, fifth] = [await Founder.start("north"), await Founder.start("fifth")];
  await north.apply({ allocations: [{ address: BANK_ADDRESS, amount: "100000" }] });
  const entries = [await north.entry(), ...OTHERS.map((name) => partyEntry(name))];
  for (const [i, { validators }] of entries.entries())
    for (const { bench } of i === 0 ? [fifth] : [north, fifth])
      bench.cluster.outsiders.set(validators[0]?.publicKey ?? "", true);
  const founding = newPath();
  const choice = "--admitted-by=north";
  await succeed(north, "assemble", ...entries.map(saved), choice, `--out=${founding}`);
  await succeed(north, "accept", "demo", founding, choice);
  await runUntil(north.bench, () => north.bench.names("ConfigMap").includes("demo-genesis"));
  const keys = OTHERS.map((name) => openSigningKey(seedOf(`${name} votes`)));
  chainOf(north.bench).signingKeys.push(...keys);
  await runUntil(north.bench, () => statusOf(north).chain?.trustedBlock !== undefined);
  await fifth.apply();
  invitation = await admitFifth();
});
afterAll(async () => {
  rmSync(folder, { recursive: true });
  await Promise.all([north.bench.close(), fifth.bench.close()]);
});

it("lists an admitted party as a partner, and hands it no secret", async () => {
  const { peers } = await fifth.entry();
  expect(specOf(north).consortium?.partners?.at(-1)).toEqual({ name: "fifth", nodes: peers });
  const { data = {} } = north.bench.object("Secret", "demo-treasury") ?? {};
  const [seed = ""] = /[0-9a-f]{64}/.exec(atob(data["treasury.json"] ?? "")) ?? [];
  expect(readFileSync(invitation, "utf8")).not.toContain(seed);
});

it.each([
  ["is for the Testnet other-1", () => [saved(partyEntry("sixth", "other-1"))]],
  ["own name", () => [saved(partyEntry("north"))]],
  ["a node of party east", () => [saved({ ...SIXTH, peers: EAST.peers })]],
  ["PARTY_INVALID", () => [invitation]],
  [
    "Its holder runs admit",
    () => [saved(SIXTH), `--admission-key=${saved(formatSeed(seedOf("x")))}`],
  ],
  ["exists", () => [saved(SIXTH), `--out=${invitation}`]],
])("admits nobody: %s", async (why, args) => {
  const out = newPath();
  await expectRefused(north, ["admit", "demo", `--out=${out}`, ...args()], why);
  expect(existsSync(out)).toBe(false);
});

it("gives a partner's name to other nodes only on request, and reads no Secret for that", async () => {
  const validators = SIXTH.validators.map((each) => ({ ...each, name: "val-0.east" }));
  const args = ["add-partner", "demo", saved({ ...SIXTH, party: "east", validators })];
  await expectRefused(north, args, "--replace");
  const manifests = newPath();
  north.plurals.length = 0;
  await succeed(north, ...args, "--replace", `--manifests=${manifests}`);
  const patch = parse(readFileSync(join(manifests, "demo-patch.yaml"), "utf8")) as unknown;
  const partners = expect.arrayContaining([{ name: "east", nodes: SIXTH.peers }]);
  expect(patch).toMatchObject({ spec: { consortium: { partners } } });
  expect(specOf(north).consortium?.partners?.[0]).toEqual({ name: "east", nodes: EAST.peers });
  expect(north.plurals).not.toContain("secrets");
});

it("moves a partner's node only on request, and shows a validator that is added in its name", async () => {
  const validators = SIXTH.validators.map((each) => ({ ...each, name: "val-1.east" }));
  const inEastsName = (peers: readonly string[]) =>
    saved({ ...SIXTH, party: "east", validators, peers });
  const moved = inEastsName(EAST.peers.map((peer) => peer.replace("east.", "sixth.")));
  await expectRefused(north, ["add-partner", "demo", moved], `moves node ${EAST.peers[0]} to`);
  await expectRefused(north, ["admit", "demo", moved, `--out=${newPath()}`], "--replace");
  const grown = inEastsName([...EAST.peers, ...SIXTH.peers]);
  const text = await succeed(north, "add-partner", "demo", grown, `--manifests=${newPath()}`);
  expect(text).toContain(`adds node ${SIXTH.peers[0]}`);
  expect(text).toContain("existing partner east gets new validators: val-1.east");
  expect(text).toContain("east would have 2 of 5");
});

it("shows the terms of an invitation without joining", async () => {
  fifth.verbs.length = 0;
  const text = await succeed(fifth, "join", "demo", invitation, "--dry-run");
  expect(text).toMatch(/validatorBond: +1000\n +admissionKey: +[0-9a-f]{64}\n/);
  expect(text).toContain(EAST.peers[0]);
  expect(new Set(fifth.verbs)).toEqual(new Set(["get"]));
});

it.each<[string, (file: Record<string, unknown[]>) => unknown]>([
  ["is not JSON", () => "{"],
  ["is not an invitation", () => SIXTH],
  ["of another release", (file) => ({ ...file, type: "timecoin/invitation/2" })],
  ["must be HEIGHT:HASH", (file) => ({ ...file, trustedBlock: "1:00 --old-trust" })],
  ["must be NODEID", (file) => ({ ...file, parties: [{ name: "a", nodes: ["\u001b[2J"] }] })],
  ["is listed twice", (file) => ({ ...file, parties: [file["parties"], file["parties"]].flat() })],
  [
    "allows faultInjection",
    (file) =>
      JSON.stringify(file)
        .replace('"parameters":{', '"parameters":{"faultInjection":true,')
        .replace('"faultInjection":false,', ""),
  ],
  ["the genesis is invalid", (file) => ({ ...file, genesis: {} })],
  [
    "not in the entry of fifth",
    (file) => ({
      ...file,
      admissions: [{ name: "val-0.fifth", publicKey: "0".repeat(64), signature: "0".repeat(128) }],
    }),
  ],
])("refuses an invitation: %s", async (why, edited) => {
  await expectRefused(fifth, ["join", "demo", saved(edited(invited()))], why);
});

it("joins from a snapshot, waits for funds, and has a later validator admitted", async () => {
  const { bench } = fifth;
  const marked = `\uFEFF${readFileSync(invitation, "utf8").replaceAll("\n", "\r\n")}`;
  await succeed(fifth, "join", "demo", saved(marked));
  await runUntil(bench, () => refusal().reason === "TreasuryEmpty");
  const { trustedBlock, partners = [] } = specOf(fifth).consortium ?? {};
  expect(partners.map(({ name }) => name)).toEqual(["north", ...OTHERS]);
  expect(trustedBlock).toBe(statusOf(north).chain?.trustedBlock);
  expect(JSON.stringify(bench.object("Pod", "demo-val-0-0"))).toContain(`"${trustedBlock}"`);
  expect(statusOf(fifth).chain?.genesisHash).toBe(statusOf(north).chain?.genesisHash);
  expect(refusal().message).toContain(`Pay to ${treasury}`);
  await payTo(bench, treasury, 3_000n);
  await runUntil(bench, () => chainOf(bench).voters.length === 5);
  await runFor(bench, 2);

  await fifth.patch({ validators: { replicas: 2 } });
  await runUntil(bench, () => refusal().reason === "AwaitingAdmission");
  expect(refusal().message).toContain("consortium entry demo -n chain");
  invitation = await admitFifth();
  expect(specOf(north).consortium?.partners?.at(-1)?.nodes).toHaveLength(2);
  const other = { ...invited(), trustedBlock: `9:${"ab".repeat(32)}`, parties: [partners[0]] };
  await succeed(fifth, "join", "demo", saved(other));
  expect(specOf(fifth).consortium).toMatchObject({ trustedBlock, partners });
  await runUntil(bench, () => chainOf(bench).voters.length === 6);
});

it("invites without admitting, and a party that has blocks takes nothing from that", async () => {
  const out = newPath();
  await succeed(north, "invite", "demo", `--out=${out}`);
  expect(await succeed(north, "join", "demo", out)).toMatch(/To begin again.*nothing is changed/s);
});

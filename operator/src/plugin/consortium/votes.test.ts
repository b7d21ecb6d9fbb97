// Parties admit and remove validators by vote, with the commands of the guides. Each operator has its own API server,
// and a copy of the ledger. East, south and west are standalone parties. The tests of a chain continue each other.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { nodeIdIn, type PartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { partyEntry, seedOf } from "@timecoin/protocol/test/parties";
import { ADMISSION_BY_VOTE, type MemberChange } from "@timecoin/protocol/types/member-votes";
import type { ValidatorRequest } from "@timecoin/sdk/draft/send-transfer";
import { askToApprove, askToVoteOnMember } from "@timecoin/sdk/validators/validator-requests";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { Founder } from "../../../test/founder.ts";
import {
  BANK_ADDRESS,
  chainOf,
  networkIn,
  payTo,
  runFor,
  runUntil,
  send,
} from "../../../test/joint-chain.ts";
import type { JsonObject } from "../../kube/types.ts";
import { fileIn } from "../../observe/keys/key-custody.ts";
import { votesPreview } from "../member-votes.ts";
import type { MemberView } from "../view.ts";
import { readInvitation } from "./invitation.ts";

const OTHERS = ["east", "south", "west"];
const [EAST, WEST] = [partyEntry("east"), partyEntry("west")];
const folder = mkdtempSync(join(tmpdir(), "timecoin-votes-"));
let north: Founder;
let files = 0;
afterAll(() => rmSync(folder, { recursive: true }));

const newPath = () => join(folder, `file-${files++}`);
const specOf = ({ bench }: Founder) => networkIn(bench).spec;
const statusOf = ({ bench }: Founder) => networkIn(bench).status;
const keyOf = (party: string) => openSigningKey(seedOf(`${party} votes`));
const idOf = ({ peers: [peer = ""] }: PartyEntry) => nodeIdIn(peer);
const keysIn = ({ validators }: PartyEntry) =>
  validators.map(({ name, publicKey, nodeKey }) => ({ name, publicKey, nodeKey }));

function saved(value: unknown): string {
  const path = newPath();
  writeFileSync(path, JSON.stringify(value));
  return path;
}

/** East's entry with a second validator, which has the keys of `keysOf`. */
function eastWith(keysOf: string): PartyEntry {
  const { validators, peers } = partyEntry(keysOf);
  const added = validators.map((each) => ({ ...each, name: "val-1.east" }));
  return { ...EAST, validators: [...EAST.validators, ...added], peers: [...EAST.peers, ...peers] };
}

function commandsOf(page: string, heading: string): readonly string[] {
  const sections = readFileSync(`docs/${page}`, "utf8").split(/^##+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? "";
  return [...section.matchAll(/^```sh\n(.*)\n```$/gm)].map(([, command = ""]) => command);
}

/** Runs a command of a guide, with its files in the test's folder. */
async function type(party: Founder, command = "", given: Record<string, string> = {}) {
  const variables: Record<string, string> = { NETWORK: "demo", SELF: party.party, ...given };
  const [, verb, ...words] = command
    .split(" ")
    .map((word) => word.replace(/^(["'])(.*)\1$/, "$2"))
    .map((word) => word.replaceAll(/\$([A-Z]+)/g, (_, name: string) => variables[name] ?? ""))
    .map((word) => (word.endsWith(".json") ? join(folder, word) : word));
  if (verb === "patch") {
    await party.patch((JSON.parse(words.at(-1) ?? "") as { spec: JsonObject }).spec);
    return "";
  }
  const { code, text } = await party.plugin(...words);
  expect(code, text).toBe(0);
  return text;
}

async function succeed(...args: readonly string[]): Promise<string> {
  const { code, text } = await north.consortium(...args);
  expect(code, text).toBe(0);
  return text;
}

async function expectUnchanged(args: readonly string[], code: number, text: RegExp): Promise<void> {
  north.verbs.length = 0;
  expect(await north.consortium(...args)).toEqual({ code, text: expect.stringMatching(text) });
  expect(new Set(north.verbs)).toEqual(new Set(["get"]));
}

async function request(on: Founder, validatorRequest: ValidatorRequest): Promise<void> {
  await send(chainOf(on.bench), { to: BANK_ADDRESS, amount: 100_000_000n, validatorRequest });
  await runFor(on.bench, 2);
}

const voteAs = (party: string, on: Founder, change: MemberChange) =>
  request(on, askToVoteOnMember(keyOf(party), { change, approves: true }));

async function found(admittedBy: string, more: readonly string[], newcomers: Founder[] = []) {
  north = await Founder.start("north");
  await north.apply({ allocations: [{ address: BANK_ADDRESS, amount: "100000" }] });
  const entries = [await north.entry(), ...OTHERS.map((name) => partyEntry(name))];
  for (const [i, { validators }] of entries.entries())
    for (const { bench } of i === 0 ? newcomers : [north, ...newcomers])
      bench.cluster.outsiders.set(validators[0]?.publicKey ?? "", true);
  const [founding, choice] = [newPath(), `--admitted-by=${admittedBy}`];
  await succeed("assemble", ...entries.map(saved), choice, `--out=${founding}`, ...more);
  const accepted = await succeed("accept", "demo", founding, choice);
  await runUntil(north.bench, () => north.bench.names("ConfigMap").includes("demo-genesis"));
  const secret = north.bench.object("Secret", "demo-val-0-keys");
  const own = secret && fileIn(secret, "validator.json");
  if (own?.ok !== true) throw new Error("north has no key");
  chainOf(north.bench).signingKeys.push(openSigningKey(own.seed), ...OTHERS.map(keyOf));
  await runUntil(north.bench, () => statusOf(north).chain?.trustedBlock !== undefined);
  return accepted;
}

describe("a chain that admits by vote", () => {
  const [ENTRY, PREVIEW, ADMIT, JOIN] = commandsOf(
    "guides/consortium/consortium-membership.md",
    "Join",
  );
  const [TRY_OUT, VOTE_OUT, STATUS] = commandsOf(
    "guides/production/vote-out.md",
    "In a consortium",
  );
  const NEWCOMER = { PARTY: "fifth", INVITATION: "invitation-north.json" };
  const openVotes = () => statusOf(north).votes ?? [];
  let fifth: Founder;

  beforeAll(async () => {
    fifth = await Founder.start("fifth");
    expect(await found("vote", [], [fifth])).not.toContain(ADMISSION_BY_VOTE);
    await fifth.apply();
    await type(fifth, ENTRY, NEWCOMER);
  });
  afterAll(() => Promise.all([north.bench.close(), fifth.bench.close()]));

  it("approves nobody by a preview, or by listing a partner", async () => {
    expect(specOf(north).chain.genesis.awaited?.admissionKey).toBe("vote");
    expect(await type(north, PREVIEW, NEWCOMER)).toMatch(
      /admission of val-0.fifth.*\nshares afterwards: north 1 \(20%\), .* fifth 1 \(20%\)\nnothing is changed\n$/,
    );
    const entry = join(folder, "fifth.json");
    expect(await succeed("add-partner", "demo", entry)).toContain("only consortium admit approves");
    await expectUnchanged(
      ["admit", "demo", entry, `--admission-key=${entry}`],
      1,
      /admits by vote/,
    );
    await expectUnchanged(["admit", "demo", entry, `--out=${entry}`], 1, /exists/);
    expect(specOf(north).votes).toBeUndefined();
  });

  it("approves a newcomer without reading a Secret, and shows whose approval is missing", async () => {
    north.plurals.length = 0;
    await type(north, ADMIT, NEWCOMER);
    expect(north.plurals).not.toContain("secrets");
    expect(specOf(north).votes).toEqual({ admit: keysIn(await fifth.entry()) });
    expect(readInvitation(join(folder, NEWCOMER.INVITATION)).admissions).toEqual([]);
    await runUntil(north.bench, () => openVotes()[0]?.approvals === 1);
    const status = await type(north, STATUS);
    expect(status).toMatch(/^admission +by vote$/m);
    expect(status).toMatch(
      /admission of val-0.fifth, node \w{40}: this party approves\n {2}has 1 approval and needs 2 more, from: east, south, west\n {2}shares afterwards: north 1 \(20%\)/,
    );
    expect(status).not.toContain(ADMISSION_BY_VOTE);
  });

  it("lets the newcomer join once a quorum approves", async () => {
    const { bench } = fifth;
    const { publicKey, nodeKey, owner } =
      (await fifth.entry()).validators[0] ?? expect.unreachable();
    expect(await type(fifth, JOIN, NEWCOMER)).toMatch(/admissionKey: +by vote\n/);
    await runUntil(bench, () => bench.names("ConfigMap").includes("demo-genesis"));
    await payTo(bench, owner, 3_000n);
    await runUntil(bench, () => bench.condition("ScaleRefused").reason === "AwaitingAdmission");
    const keys = { publicKey: fromHex(publicKey, 32), nodeKey: fromHex(nodeKey, 32) };
    for (const party of OTHERS) await voteAs(party, fifth, { kind: "admit", ...keys });
    await runUntil(bench, () => chainOf(bench).voters.length === 5);
  });

  it("takes an approval back", async () => {
    expect(await succeed("revoke", "demo", " Fifth ")).toContain(
      "no longer approves the admission",
    );
    await runUntil(north.bench, () => openVotes().length === 0);
    await expectUnchanged(["revoke", "demo", "fifth"], 1, /has no approval about "fifth"/);
  });

  it("asks before a second validator gives a party a third, and invites nobody", async () => {
    const out = newPath();
    const args = ["admit", "demo", saved(eastWith("second")), `--out=${out}`];
    await expectUnchanged(args, 1, /east would have 2 of 5 .*Type yes.*PLUGIN_NOT_CONFIRMED/s);
    const manifests = newPath();
    await expectUnchanged([...args, `--manifests=${manifests}`], 0, /east would have 2 of 5/);
    const admit = keysIn(eastWith("second")).slice(1);
    const patch = parse(readFileSync(join(manifests, "demo-patch.yaml"), "utf8")) as unknown;
    expect(patch).toMatchObject({ spec: { votes: { admit } } });
    north.answers.push("yes");
    expect(await succeed(...args)).toContain("needs no invitation");
    expect([specOf(north).votes?.admit, existsSync(out)]).toEqual([admit, false]);
  });

  it("moves its approval to a changed entry only on request", async () => {
    const changed = saved(eastWith("third"));
    expect(await succeed("add-partner", "demo", changed, "--replace")).toContain("still approves");
    await expectUnchanged(["admit", "demo", changed, "--yes"], 1, /lacks these keys.*--replace/);
    expect(await succeed("admit", "demo", changed, "--yes", "--replace")).toContain("no longer");
    expect(specOf(north).votes?.admit).toEqual(keysIn(eastWith("third")).slice(1));
  });

  it("ends the approval of a party's candidate with the vote against that party", async () => {
    await succeed("vote-out", "demo", "east", "--yes");
    expect(specOf(north).votes).toEqual({ admit: [], remove: [{ nodeId: idOf(EAST) }] });
    await succeed("revoke", "demo", idOf(EAST));
    expect(specOf(north).votes).toEqual({ admit: [], remove: [] });
  });

  it.each([
    ["north", /needs no vote to leave/],
    ["fifth", /names no validator that votes.*east, south, west/],
    ["0".repeat(40), /names no validator that votes/],
    ["", /names no validator that votes/],
    [` ${WEST.peers[0]?.toUpperCase()}`, /of west\n.*east would have 1 of 3.*NOT_CONFIRMED/s],
  ])("does not vote out %j", async (target, why) => {
    await expectUnchanged(["vote-out", "demo", target], 1, why);
  });

  it("shows a change of spec.votes in a plan", () => {
    const network = networkIn(north.bench);
    const votes = { admit: keysIn(eastWith("third")), remove: [{ nodeId: idOf(WEST) }] };
    const next = { ...network, spec: { ...network.spec, votes } };
    expect(votesPreview(network, next)).toEqual([
      `approves the admission of val-1.east, node ${idOf(partyEntry("third"))}`,
      `approves the removal of node ${idOf(WEST)} of west`,
      "shares afterwards: north 1 (25%), east 2 (50%), south 1 (25%)",
      expect.stringContaining("warning: east would have 2 of 4"),
    ]);
    expect(votesPreview(next, network).join()).toMatch(
      /^no longer .*val-1.east.*no longer .*west$/,
    );
    expect(votesPreview(next, next)).toEqual([]);
    const own = {
      name: "val-0",
      role: "Validator",
      group: "val",
      nodeID: idOf(WEST),
    } as MemberView;
    expect(votesPreview(network, next, [own]).join()).toContain("this network's val-0. A quorum");
  });

  it("joins a partner's vote against a validator that signs, which is then removed", async () => {
    const nodeKey = fromHex(WEST.validators[0]?.nodeKey ?? "", 32);
    await voteAs("east", north, { kind: "remove", nodeKey });
    await runUntil(north.bench, () => openVotes()[0]?.approvals === 1);
    expect(await type(north, STATUS)).toContain(
      `removal of node ${idOf(WEST)} of west: this party does not approve`,
    );
    expect(await type(north, TRY_OUT, { TARGET: "west" })).toContain("nothing is changed");
    north.answers.push("yes");
    expect(await type(north, VOTE_OUT, { TARGET: "west" })).toContain("3 of the 4 validators");
    await voteAs("south", north, { kind: "remove", nodeKey });
    await runUntil(north.bench, () => statusOf(north).quorum?.total === 3);
    expect(await type(north, STATUS)).not.toContain("removal of");
    await expectUnchanged(
      ["vote-out", "demo", "east", "--dry-run"],
      0,
      /other 2 validators are no quorum.*lowers minValidators from 3/s,
    );
  });
});

describe("a chain of rules version 2", () => {
  const [SHORTEN] = commandsOf("incidents/consortium.md", "Before rules version 3");
  const [ADOPT, STATUS] = commandsOf("guides/production/admission.md", "Adopt it on Kubernetes");
  afterAll(() => north.bench.close());

  it("warns of the admission key, and can only shorten the wait for a lost party", async () => {
    expect(await found("east", ["--rules-version=2"])).toContain("party east can add validators");
    expect(await type(north, STATUS)).toMatch(/^admission +by the holder of the key \w{64}$/m);
    await expectUnchanged(["vote-out", "demo", "west"], 1, /needs rules version 3/);
    await type(north, SHORTEN);
    await runUntil(north.bench, () => statusOf(north).rules?.proposal?.approvals === 1);
    expect(await type(north, STATUS)).toContain("version 2, maxSilentBlocks 100");
  });

  it("adopts admission by vote without the key's holder", async () => {
    await type(north, ADOPT);
    const change = { version: 4, parameters: {}, activationHeight: 0 };
    const admissionKey = fromHex(ADMISSION_BY_VOTE, 32);
    await request(north, askToApprove(keyOf("south"), { ...change, admissionKey }));
    expect(await type(north, STATUS)).not.toContain(ADMISSION_BY_VOTE);
    await request(north, askToApprove(keyOf("west"), { ...change, admissionKey }));
    await runUntil(north.bench, () => statusOf(north).rules?.admitsByVote === true);
    expect(await type(north, STATUS)).toMatch(/^admission +by vote$/m);
  });
});

describe("a chain of rules version 3", () => {
  const [MOVE] = commandsOf("guides/production/rules.md", "In a consortium");
  afterAll(() => north.bench.close());

  it("moves to version 4, and still admits by vote", async () => {
    await found("vote", ["--rules-version=3"]);
    await type(north, MOVE);
    await runUntil(north.bench, () => statusOf(north).rules?.proposal?.approvals === 1);
    const change = { version: 4, parameters: {}, activationHeight: 0 };
    for (const party of ["south", "west"]) await request(north, askToApprove(keyOf(party), change));
    await runUntil(north.bench, () => statusOf(north).rules?.version === 4);
    expect(statusOf(north).rules?.admitsByVote).toBe(true);
  });
});

import { describe, expect, it } from "vitest";
import { partyEntry } from "../../test/parties.ts";
import { toHex } from "../codec/hex.ts";
import { type GenesisFile, genesisHashOf } from "../genesis.ts";
import { orThrow, type Result } from "../types/errors.ts";
import { NEWEST_RULES } from "../types/rules.ts";
import {
  admissionFault,
  entryFault,
  entryWarnings,
  firstStartersOf,
  stateFault,
} from "./acceptance.ts";
import {
  assemble,
  type Founding,
  type FoundingChoices,
  formatFounding,
  parseFounding,
} from "./founding.ts";
import { nodesOf, type PartyEntry, type PartyValidator, parsePartyEntry } from "./party-entry.ts";
import { termsOf, warningsOf } from "./terms.ts";

const [NORTH, EAST, SOUTH, WEST] = [
  partyEntry("north"),
  partyEntry("east"),
  partyEntry("south"),
  partyEntry("west"),
];
const OTHERS = [EAST, SOUTH, WEST];
const CHOICES = { admittedBy: "vote", timeMs: 1_000 };
const SPARE = partyEntry("spare").validators[0] as PartyValidator;
const VERIFIED = () => true;

const found = (entries: readonly PartyEntry[], choices: Partial<FoundingChoices> = {}) =>
  orThrow(assemble(entries, { ...CHOICES, ...choices }));
const hashOf = ({ genesis }: Founding) => toHex(genesisHashOf(genesis));
const reasonOf = (result: Result<unknown>) => (result.ok ? "accepted" : result.reason);
const withValidator = (fields: Partial<PartyValidator>): PartyEntry => ({
  ...NORTH,
  validators: NORTH.validators.map((each) => ({ ...each, ...fields })),
});

const FOUNDING = found([NORTH, ...OTHERS]);

function edited(edit: (file: { parties: PartyEntry[]; genesis: GenesisFile }) => unknown) {
  const file = JSON.parse(formatFounding(FOUNDING));
  edit(file);
  return parseFounding(JSON.stringify(file), VERIFIED);
}

describe("an entry", () => {
  it("has one meaning however it is saved", () => {
    const allocations = NORTH.allocations.map((each) => ({ ...each, amount: "500.000" }));
    const reversed = Object.fromEntries(Object.entries({ ...NORTH, allocations }).toReversed());
    const text = `\uFEFF${JSON.stringify(reversed, null, 4).replaceAll("\n", "\r\n")}`;
    expect(hashOf(found([WEST, orThrow(parsePartyEntry(text)), SOUTH, EAST]))).toBe(
      hashOf(FOUNDING),
    );
  });

  const [PEER = ""] = NORTH.peers;
  it.each<[unknown, string]>([
    ["\u001b[2J{", "is not JSON"],
    [null, "is not a party's entry"],
    [{ ...NORTH, type: "timecoin/party/2" }, "of another release"],
    [{ ...NORTH, ["\u001b[2J".repeat(9_999)]: 1 }, "Unrecognized key"],
    [{ ...NORTH, party: "$(reboot)" }, "party: must be lowercase"],
    [{ ...NORTH, party: "anyone" }, "must not be"],
    [{ ...NORTH, chainId: "other" }, "possession: does not prove"],
    [{ ...NORTH, profile: "Mainnet" }, "allocations[0].address"],
    [{ ...NORTH, admissionKey: "0".repeat(64) }, "admissionKey: is not a valid public key"],
    [{ ...NORTH, validators: [] }, "validators"],
    [{ ...NORTH, peers: [`${PEER}\n${PEER}`] }, "must be NODEID@HOST:PORT"],
    [{ ...NORTH, peers: [PEER.replace("24100", "70000")] }, "port above 65535"],
    [{ ...NORTH, peers: [PEER.replace("north.example", "[:::]")] }, "nor an IP address"],
    [{ ...NORTH, peers: [PEER.replace("north.example", "999.999.999.999")] }, "nor an IP address"],
    [{ ...NORTH, peers: [PEER, PEER] }, "listed twice"],
    [withValidator({ name: "val-0.east" }), "must end with .north"],
    [withValidator({ owner: "TIME0\u001b" }), "validators[0].owner"],
  ])("is refused in a short, plain text: %#", (input, reason) => {
    const text = reasonOf(parsePartyEntry(input));
    expect(text).toContain(reason);
    expect(text).toMatch(/^\P{Cc}{1,500}$/u);
  });

  it("lists a validator without an address by its node id", () => {
    expect(nodesOf(NORTH)).toEqual([PEER]);
    expect(nodesOf({ ...NORTH, peers: [] })).toEqual([PEER.slice(0, 40)]);
  });
});

describe("the assembly", () => {
  it("gives a genesis from which a lost party can be removed", () => {
    expect(orThrow(parseFounding(formatFounding(FOUNDING)))).toEqual(FOUNDING);
    expect(termsOf(FOUNDING).parameters).toMatchObject({
      rulesVersion: NEWEST_RULES,
      minValidators: 3,
      maxSilentBlocks: 86_400,
    });
    expect(warningsOf(FOUNDING, 1_000)).toEqual([]);
    const slow = found([NORTH, EAST], { emptyBlockIntervalMs: 3_600_000 });
    expect(slow.genesis.parameters).toMatchObject({ minValidators: 2, maxSilentBlocks: 100 });
  });

  it("keeps the nonce of these entries, which every release must compute alike", () => {
    expect(toHex(FOUNDING.genesis.nonce)).toMatchInlineSnapshot(
      `"bd5fff41b806149a1d9f566230aec1141958d70581f8466f855d311054cfb26f"`,
    );
  });

  it.each<[readonly PartyEntry[], string]>([
    [[NORTH], "2 to 33 parties"],
    [[NORTH, EAST, NORTH], "two entries are of party north"],
    [[NORTH, partyEntry("east", "other")], "north has the chainId joint-1, and east has other"],
    [[NORTH, { ...EAST, profile: "Devnet" }], "north has the profile Testnet"],
    [[NORTH, { ...EAST, validators: NORTH.validators }], "east and north both list the key"],
    [[NORTH, { ...EAST, peers: NORTH.peers }], "east and north both list node"],
  ])("refuses entries that conflict: %#", (entries, reason) => {
    expect(reasonOf(assemble(entries, CHOICES))).toContain(reason);
  });

  it("takes a party, a key or anyone as the admitter, and each party checks the choice", () => {
    const byKey = found([NORTH, EAST], { admittedBy: ` 0x${EAST.admissionKey.toUpperCase()}` });
    expect(admissionFault(byKey, EAST.admissionKey)).toBeUndefined();
    expect(admissionFault(byKey, NORTH.admissionKey)).toMatch(/by east \(.*accepts north/);
    const open = found([NORTH, EAST], { admittedBy: "Anyone" });
    expect(admissionFault(open, "anyone")).toBeUndefined();
    expect(admissionFault(open, NORTH.admissionKey)).toContain("anyone may join");
    const absent = assemble(OTHERS, { ...CHOICES, admittedBy: "north" });
    expect(reasonOf(absent)).toContain("(east, south, west)");
  });

  it("admits by vote, and a party that expects a vote refuses a key", () => {
    expect(termsOf(FOUNDING).admittedBy).toBe("a vote of the validators");
    expect(admissionFault(FOUNDING, "vote")).toBeUndefined();
    expect(admissionFault(FOUNDING, NORTH.admissionKey)).toMatch(/by a vote .* accepts north/);
    const byNorth = found([NORTH, ...OTHERS], { admittedBy: "north" });
    expect(admissionFault(byNorth, "vote")).toMatch(
      /by north .* accepts a vote of the validators$/,
    );
  });

  it("lets a party keep the name vote, and warns that it is not the vote", () => {
    const entries = [partyEntry("vote"), ...OTHERS];
    const byParty = found(entries);
    expect(termsOf(byParty).admittedBy).toBe(`vote (${entries[0]?.admissionKey})`);
    expect(warningsOf(byParty, 1_000).join()).toMatch(/^party vote can add .* "by vote", because/);
    expect(admissionFault(byParty, "vote")).toContain("accepts a vote");
    expect(admissionFault(found(entries, { admittedBy: " By Vote" }), "vote")).toBeUndefined();
  });

  it("founds with rules version 2 on request, but not with admission by vote", () => {
    const old = found([NORTH, ...OTHERS], { admittedBy: "north", rulesVersion: 2 });
    expect(termsOf(orThrow(parseFounding(formatFounding(old)))).parameters.rulesVersion).toBe(2);
    expect(warningsOf(old, 1_000)).toEqual([expect.stringContaining("take the chain over")]);
    const refusalOf = (rulesVersion: number) =>
      reasonOf(assemble(OTHERS, { ...CHOICES, rulesVersion }));
    expect(refusalOf(2)).toContain("admission by vote needs rules version 3");
    expect(refusalOf(1)).toContain("rules version 2 or later");
  });

  it.each([
    ["north", /^party north can add .* with 1 more, it can halt .* with 6 more, it decides/],
    [partyEntry("spare").admissionKey, /^the holder of .* with 2 more, .* with 9 more, /],
  ])("explains the takeover if %s admits", (admittedBy, warning) => {
    expect(warningsOf(found([NORTH, ...OTHERS], { admittedBy }), 1_000)).toEqual([
      expect.stringMatching(warning),
    ]);
  });

  it("warns of an address that owns validators of several parties", () => {
    const owner = EAST.validators[0]?.owner ?? "";
    expect(warningsOf(found([withValidator({ owner }), ...OTHERS]), 1_000)).toEqual([
      expect.stringContaining(`${owner} owns validators of east, north. From rules version 3`),
    ]);
  });

  it("shows the bonds, and warns of a higher tier and of a quick removal", () => {
    const gold = found([withValidator({ tier: "Gold" }), ...OTHERS]);
    expect(termsOf(gold).parties.map(({ bonds }) => bonds)).toEqual([
      "1000",
      "100000",
      "1000",
      "1000",
    ]);
    expect(warningsOf(gold, 1_000).join()).toMatch(
      /Gold validator of north .* 100000 TIME.* 100 times/,
    );
    const hasty = found([NORTH, ...OTHERS], { maxSilentBlocks: 100, emptyBlockIntervalMs: 100 });
    expect(warningsOf(hasty, 1_000)).toEqual([expect.stringContaining("10 s of silence")]);
  });

  it("warns of a large party, and of parameters that were edited", () => {
    expect(warningsOf(found([NORTH, EAST, WEST]), 1_000)[0]).toContain("east has 1 of 3");
    const costly = edited(({ genesis }) => Object.assign(genesis.parameters ?? {}, { minFee: 7 }));
    expect(warningsOf(orThrow(costly), 1_000)).toEqual([
      "minFee is 0.00000007 TIME, and usually 0.00001 TIME",
    ]);
    const late = found([NORTH, ...OTHERS], { timeMs: Number.MAX_SAFE_INTEGER });
    expect([termsOf(late).time, ...warningsOf(late, 1_000)].join()).toMatch(/275760.*future/);
  });
});

describe("a changed entry", () => {
  const gift = { address: SPARE.owner, amount: "500" };
  const added = [...NORTH.validators, { ...SPARE, name: "val-1.north" }];
  const CHANGES: readonly [PartyEntry, string][] = [
    [withValidator({ owner: SPARE.owner }), `val-0.north has the owner ${SPARE.owner}`],
    [withValidator({ tier: "Gold" }), "has the tier Gold, and Bronze"],
    [withValidator({ publicKey: SPARE.publicKey }), "has the validator key"],
    [withValidator({ nodeKey: SPARE.nodeKey }), "has the node key"],
    [withValidator({ name: "other.north" }), "val-0.north is missing"],
    [{ ...NORTH, validators: added }, "val-1.north is added"],
    [{ ...NORTH, allocations: [gift] }, `500 TIME to ${NORTH.allocations[0]?.address} is missing`],
    [{ ...NORTH, allocations: [...NORTH.allocations, ...NORTH.allocations] }, "is added"],
  ];

  it.each([
    ...CHANGES,
    [{ ...NORTH, admissionKey: EAST.admissionKey }, "north offers the admission key"],
  ] as const)("is refused by its party: %#", (changed, reason) => {
    const founding = found([changed, ...OTHERS]);
    expect(entryFault(founding, NORTH)).toContain(reason);
    expect(entryFault(founding, EAST)).toBeUndefined();
    expect(hashOf(founding)).not.toBe(hashOf(FOUNDING));
  });

  it.each(CHANGES)("is refused by all if only the genesis has it: %#", (changed, reason) => {
    const { genesis } = JSON.parse(formatFounding(found([changed, ...OTHERS])));
    const nonce = toHex(FOUNDING.genesis.nonce);
    const result = edited((file) => Object.assign(file.genesis, genesis, { nonce }));
    expect(reasonOf(result)).toContain(reason);
  });

  it("is refused by all if the nonce does not commit to it", () => {
    for (const change of [{ peers: [] }, withValidator({ claim: "other" })])
      expect(reasonOf(edited(({ parties }) => Object.assign(parties[1] ?? {}, change)))).toContain(
        "the nonce",
      );
  });

  it("is refused if it is left out, or if the genesis allows faults", () => {
    expect(entryFault(found(OTHERS, { admittedBy: "east" }), NORTH)).toContain("not among");
    const faulty = edited(({ genesis }) =>
      Object.assign(genesis.parameters ?? {}, { faultInjection: true }),
    );
    expect(reasonOf(faulty)).toContain("faultInjection");
  });

  it("is accepted only with the inherited state that the party has", () => {
    const hash = "01".repeat(32);
    const source = { genesisHash: hash, height: 1, blockHash: hash };
    const state = { ...source, outputs: 1, supply: "1", chunks: [hash] };
    const inheriting = (change: object) =>
      orThrow(edited(({ genesis }) => Object.assign(genesis, { state: { ...state, ...change } })));
    const own = termsOf(found([NORTH, ...OTHERS], { state })).inherits?.stateHash;
    expect(stateFault(inheriting({}), own)).toBeUndefined();
    expect(stateFault(inheriting({}), undefined)).toContain("this party accepts none");
    expect(stateFault(FOUNDING, own)).toContain("the genesis inherits no state");
    for (const change of [{ supply: "2" }, { height: 2 }, { chunks: ["02".repeat(32)] }])
      expect(stateFault(inheriting(change), own)).toContain(`accepts the state ${own}`);
  });

  it("is accepted with other addresses and claims, but gets no first start on those", () => {
    const restored = { ...withValidator({ claim: "other" }), peers: [] };
    expect(entryFault(FOUNDING, restored)).toBeUndefined();
    expect(entryWarnings(FOUNDING, restored).join()).toMatch(/other addresses.*other claims/);
    expect(firstStartersOf(FOUNDING, restored)).toEqual([]);
    expect(firstStartersOf(FOUNDING, NORTH)).toEqual(NORTH.validators);
    expect(entryWarnings(FOUNDING, NORTH)).toEqual([]);
  });
});

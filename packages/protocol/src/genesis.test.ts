import { describe, expect, it } from "vitest";
import { formatTime } from "./codec/amount.ts";
import { toHex } from "./codec/hex.ts";
import { addressOf } from "./crypto/address.ts";
import { publicKeyOf } from "./crypto/pure-keys.ts";
import { genesisState } from "./genesis/ledger-start.ts";
import {
  checkGenesisPlan,
  formatGenesis,
  type GenesisFile,
  genesisHashOf,
  genesisValidatorOf,
  parseAsFormat0,
  parseGenesis,
  parseGenesisFor,
  validatorSetOf,
} from "./genesis.ts";
import { bondsOf } from "./ledger/block-members.ts";
import { TIERS } from "./types/tiers.ts";

const CHAIN_ID = "golden-1";
const seed = (byte: number): Uint8Array => new Uint8Array(32).fill(byte);
const address = (byte: number): string => addressOf(publicKeyOf(seed(byte)), "testnet");

const MEMBERS = [1, 2, 3, 4].map((i) =>
  genesisValidatorOf(CHAIN_ID, `v-${i}`, { validatorSeed: seed(i), nodeSeed: seed(100 + i) }),
);

const FILE: GenesisFile = {
  chainId: CHAIN_ID,
  profile: "Testnet",
  nonce: "07".repeat(32),
  timeMs: 1_764_547_200_000,
  validators: MEMBERS,
  allocations: [
    { address: address(201), amount: "1000000" },
    { address: address(202), amount: "0.00000001" },
  ],
};

const PROPOSAL = { profile: "Mainnet", parameters: { faultInjection: true } } as const;

function parsed(file: GenesisFile = FILE) {
  const result = parseGenesis(file);
  if (!result.ok) throw new Error(result.reason);
  return result.value;
}

const reasonOf = (input: unknown): string => {
  const result = parseGenesis(input);
  return result.ok ? "accepted" : result.reason;
};

const member = (i: number) => MEMBERS[i] as (typeof MEMBERS)[number];

describe("checkGenesisPlan", () => {
  const { validators: _, ...PLAN } = FILE;
  const reason = (changes: Partial<GenesisFile>, count = 4) => {
    const checked = checkGenesisPlan({ ...PLAN, ...changes }, count);
    return checked.ok ? "possible" : checked.reason;
  };

  it("says before there are keys what parseGenesis would say with them", () => {
    expect(reason({})).toBe("possible");
    expect(reason({ allocations: [{ address: address(1), amount: "0" }] })).toContain("is zero");
    expect(reason({ chainId: "No Spaces" })).toContain("chainId");
    expect(reason({ parameters: { emptyBlockIntervalMs: 500 } })).toBe("possible");
    expect(reason({ parameters: { emptyBlockIntervalMs: 500 } }, 32)).toContain("minBlockMs");
  });
});

describe("parseGenesis", () => {
  it("fills in the defaults of the rules", () => {
    expect(parsed().parameters).toEqual({
      minBlockMs: 50,
      emptyBlockIntervalMs: 1000,
      maxBlockBytes: 1024 * 1024,
      maxEvidenceAgeBlocks: 120_960,
      maxBlockTxs: 5000,
      minFee: 1000n,
      feePermille: 1,
      dust: 546n,
      validatorBond: 100_000_000_000n,
      minValidators: 4,
      setChangesPerEpoch: 1,
      maxSilentBlocks: 0,
      admissionKey: undefined,
      slotReward: 10_000_000_000n,
      rewardSlotMs: 600_000,
      precisionMs: 500,
      messageDelayMs: 2000,
      faultInjection: false,
    });
  });

  it("paces more than 31 validators at a block a second", () => {
    const validators = Array.from({ length: 32 }, (_, i) =>
      genesisValidatorOf(CHAIN_ID, `v-${i}`, {
        validatorSeed: seed(i + 1),
        nodeSeed: seed(i + 65),
      }),
    );
    expect(parsed({ ...FILE, validators }).parameters.minBlockMs).toBe(1000);
    expect(parsed({ ...FILE, validators: validators.slice(1) }).parameters.minBlockMs).toBe(50);
  });

  it("reads back what formatGenesis writes, from text", () => {
    const genesis = parsed();
    const again = parseGenesis(formatGenesis(genesis));
    expect(again).toEqual({ ok: true, value: genesis });
  });

  it("keeps who has locked a bond, and who signs whom the network admits", () => {
    const admissionKey = toHex(publicKeyOf(seed(7)));
    const validators = [{ ...member(0), owner: address(9) }, ...MEMBERS.slice(1)];
    const genesis = parsed({ ...FILE, validators, parameters: { admissionKey } });
    expect(genesis.validators.map(({ owner }) => owner !== undefined)).toEqual([
      true,
      false,
      false,
      false,
    ]);
    expect(parseGenesis(formatGenesis(genesis))).toEqual({ ok: true, value: genesis });
    expect(genesisHashOf(genesis)).not.toEqual(genesisHashOf(parsed()));
  });

  it("locks the bond of a validator's tier, and has another hash for each but for Bronze", () => {
    const withTier = (tier: object) =>
      parsed({ ...FILE, validators: [{ ...member(0), owner: address(9), ...tier }, member(1)] });
    const all = TIERS.map((tier) => withTier({ tier }));
    const hashes = all.map((genesis) => toHex(genesisHashOf(genesis)));
    expect(new Set(hashes).size).toBe(3);
    expect(hashes[0]).toBe(toHex(genesisHashOf(withTier({}))));
    const locked = all.map((genesis) => {
      expect(parseGenesis(formatGenesis(genesis))).toEqual({ ok: true, value: genesis });
      const { members } = genesisState(genesis, genesisHashOf(genesis)).head.validatorState;
      expect(members.map(({ validator }) => validator.power)).toEqual([1, 1]);
      return formatTime(bondsOf(members));
    });
    expect(locked).toEqual(["1000", "10000", "100000"]);
  });

  it("takes allocations as exact satoshi", () => {
    expect(parsed().allocations.map(({ amount }) => amount)).toEqual([100_000_000_000_000n, 1n]);
  });

  it.each<[string, unknown, string]>([
    ["no JSON", "{", "genesis: not JSON"],
    ["no object", "7", "genesis: "],
    ["an unknown field", { ...FILE, extra: 1 }, "extra"],
    ["an unknown parameter", { ...FILE, parameters: { minfee: 1 } }, "parameters: "],
    ["a chain id with capitals", { ...FILE, chainId: "Demo" }, "chainId: must be"],
    ["a long chain id", { ...FILE, chainId: "a".repeat(49) }, "chainId: must be"],
    ["a short nonce", { ...FILE, nonce: "07" }, "nonce: must be 64"],
    ["no validator", { ...FILE, validators: [] }, "validators: "],
    [
      "faults on mainnet",
      { ...FILE, ...PROPOSAL },
      "parameters.faultInjection: is not allowed on Mainnet",
    ],
    [
      "heartbeats faster than blocks",
      { ...FILE, parameters: { minBlockMs: 2000 } },
      "parameters.emptyBlockIntervalMs: is below minBlockMs (2000)",
    ],
    [
      "a mainnet address on a testnet",
      {
        ...FILE,
        allocations: [{ address: addressOf(publicKeyOf(seed(9)), "mainnet"), amount: "1" }],
      },
      "allocations[0].address: ",
    ],
    [
      "a ninth decimal",
      { ...FILE, allocations: [{ address: address(9), amount: "0.000000001" }] },
      "allocations[0].amount: ",
    ],
    [
      "an allocation of nothing",
      { ...FILE, allocations: [{ address: address(9), amount: "0" }] },
      "allocations[0].amount: is zero",
    ],
    [
      "more coins than 64 bits hold",
      {
        ...FILE,
        allocations: [
          { address: address(8), amount: "184467440737" },
          { address: address(9), amount: "1" },
        ],
      },
      "allocations: the sum is more than",
    ],
    [
      "an admission key that nobody can sign with",
      { ...FILE, parameters: { admissionKey: "00".repeat(32) } },
      "parameters.admissionKey: is not a valid public key",
    ],
    [
      "an owner of another network",
      {
        ...FILE,
        validators: [{ ...member(0), owner: addressOf(publicKeyOf(seed(9)), "mainnet") }],
      },
      "validators[0].owner: ",
    ],
    [
      "a tier without an owner",
      { ...FILE, validators: [{ ...member(0), tier: "Silver" }] },
      "validators[0].tier: Silver locks a bond, so the validator needs an owner",
    ],
    [
      "a Gold bond above 64 bits",
      {
        ...FILE,
        parameters: { validatorBond: "1000000000000000000" },
        validators: [{ ...member(0), owner: address(9), tier: "Gold" }],
      },
      "allocations: with the validators' bonds more than",
    ],
    [
      "a name twice",
      { ...FILE, validators: [member(0), { ...member(1), name: member(0).name }] },
      'validators[1].name: "v-1" occurs twice',
    ],
    [
      "a key twice",
      { ...FILE, validators: [member(0), { ...member(0), name: "other" }] },
      "validators[1].publicKey: this key occurs twice",
    ],
    [
      "a node key that is a validator key",
      { ...FILE, validators: [member(0), { ...member(1), nodeKey: member(0).publicKey }] },
      "validators[1].nodeKey: this key occurs twice",
    ],
    [
      "a proof of another member",
      { ...FILE, validators: [{ ...member(0), possession: member(1).possession }] },
      "validators[0].possession: ",
    ],
    [
      "the two proofs swapped",
      {
        ...FILE,
        validators: [
          {
            ...member(0),
            possession: member(0).nodePossession,
            nodePossession: member(0).possession,
          },
        ],
      },
      "validators[0].possession: ",
    ],
    ["proofs for another chain", { ...FILE, chainId: "other-1" }, "validators[0].possession: "],
  ])("refuses %s", (_, input, reason) => {
    expect(reasonOf(input)).toContain(reason);
  });

  it("names at most five faults, and says how many more there are", () => {
    const allocations = Array.from({ length: 9 }, () => ({ address: "x", amount: "1" }));
    const reason = reasonOf({ ...FILE, allocations });
    expect(reason.match(/allocations\[/g)).toHaveLength(5);
    expect(reason).toContain("and 4 more");
  });
});

describe("genesisHashOf", () => {
  it("has a golden value", () => {
    expect(toHex(genesisHashOf(parsed()))).toBe(
      "ef4d4dd9706cc681205616929a0611b14e9c01597e5352e51d3ab660804d500e",
    );
  });

  it("differs for any field", () => {
    const proofsFor = (chainId: string) =>
      [1, 2, 3, 4].map((i) =>
        genesisValidatorOf(chainId, `v-${i}`, { validatorSeed: seed(i), nodeSeed: seed(100 + i) }),
      );
    const renamed = MEMBERS.map((entry, i) => (i === 0 ? { ...entry, name: "renamed" } : entry));
    const others: GenesisFile[] = [
      FILE,
      { ...FILE, chainId: "golden-2", validators: proofsFor("golden-2") },
      { ...FILE, profile: "Devnet" },
      { ...FILE, nonce: "08".repeat(32) },
      { ...FILE, timeMs: FILE.timeMs + 1 },
      { ...FILE, parameters: { minBlockMs: 51 } },
      { ...FILE, parameters: { emptyBlockIntervalMs: 1001 } },
      { ...FILE, parameters: { maxBlockBytes: 1024 * 1024 - 1 } },
      { ...FILE, parameters: { maxBlockTxs: 4999 } },
      { ...FILE, parameters: { minFee: "1001" } },
      { ...FILE, parameters: { feePermille: 2 } },
      { ...FILE, parameters: { dust: 547 } },
      { ...FILE, parameters: { maxEvidenceAgeBlocks: 120_961 } },
      { ...FILE, parameters: { validatorBond: "100000000001" } },
      { ...FILE, parameters: { minValidators: 5 } },
      { ...FILE, parameters: { setChangesPerEpoch: 2 } },
      { ...FILE, parameters: { precisionMs: 501 } },
      { ...FILE, parameters: { messageDelayMs: 2001 } },
      { ...FILE, parameters: { faultInjection: true } },
      { ...FILE, validators: renamed },
      { ...FILE, validators: MEMBERS.toReversed() },
      { ...FILE, allocations: FILE.allocations.toReversed() },
      { ...FILE, allocations: FILE.allocations.slice(1) },
    ];
    const hashes = others.map((file) => toHex(genesisHashOf(parsed(file))));
    expect(new Set(hashes).size).toBe(others.length);
  });

  it("is the same if a default is written out", () => {
    const spelt = { ...FILE, parameters: { dust: "546", minFee: 1000, minBlockMs: 50 } };
    expect(genesisHashOf(parsed(spelt))).toEqual(genesisHashOf(parsed()));
  });
});

describe("validatorSetOf", () => {
  it("sorts by public key, whatever the file's order, one unit of power each", () => {
    const set = validatorSetOf(parsed());
    const keys = set.map(({ publicKey }) => toHex(publicKey));
    expect(keys).toEqual(keys.toSorted());
    expect(set.map(({ power }) => power)).toEqual([1, 1, 1, 1]);
    expect(validatorSetOf(parsed({ ...FILE, validators: MEMBERS.toReversed() }))).toEqual(set);
  });
});

describe("the version of a genesis file", () => {
  it("is 1 with or without the field, which is neither hashed nor written", () => {
    const named = parsed({ type: "timecoin/genesis/1", ...FILE } as GenesisFile);
    expect(genesisHashOf(named)).toEqual(genesisHashOf(parsed()));
    expect(formatGenesis(named)).not.toContain("timecoin/genesis");
  });

  it("is refused if it is another one, whatever else the file holds", () => {
    expect(reasonOf({ type: "timecoin/genesis/5", chain: {} })).toBe(
      "genesis: it has the format timecoin/genesis/5 of another release, and this release reads timecoin/genesis/4",
    );
    expect(reasonOf({ ...FILE, type: "genesis" })).toContain('"type"');
  });
});

describe("format 0", () => {
  const type = "timecoin/genesis/0";
  /** As the rules-0 build computes it. */
  const HASH = "72153bafbb7faed83d0f3bc6e7c5ab4e9db6ee9a5c87adb4e7c7adc467960941";
  const hashIn = (result: ReturnType<typeof parseGenesis>): string =>
    result.ok ? toHex(genesisHashOf(result.value)) : result.reason;

  it("has the hash of the rules-0 build, also after it is formatted", () => {
    const old = parsed({ ...FILE, type } as GenesisFile);
    expect(old.parameters).toMatchObject({ rulesVersion: 0, slotReward: 0n });
    expect(hashIn(parseGenesis(formatGenesis(old)))).toBe(HASH);
  });

  it("is chosen for a file without a type only by its hash", () => {
    const usual = hashIn(parseGenesis(FILE));
    expect(usual).not.toBe(HASH);
    expect(hashIn(parseGenesisFor(HASH, FILE))).toBe(HASH);
    for (const known of [undefined, usual, "0".repeat(64)])
      expect(hashIn(parseGenesisFor(known, FILE))).toBe(usual);
    expect(hashIn(parseGenesisFor(HASH, { ...FILE, type: "timecoin/genesis/1" }))).toBe(usual);
    expect(parseAsFormat0(formatGenesis(parsed()))).toBeUndefined();
  });

  it("refuses the fields that its hash does not cover, and has its own bounds", () => {
    const withParameters = (parameters: object) => parseGenesis({ ...FILE, type, parameters });
    expect(hashIn(withParameters({ slotReward: "1" }))).toContain("slotReward");
    const validators = MEMBERS.map((member) => ({ ...member, owner: address(201) }));
    expect(hashIn(parseGenesis({ ...FILE, type, validators }))).toContain("owner");
    expect(withParameters({ maxEvidenceAgeBlocks: 1, dust: "200000000000" }).ok).toBe(true);
  });
});

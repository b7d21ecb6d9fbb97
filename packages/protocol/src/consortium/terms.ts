// The terms of a founding, as a party reads them before it agrees. Everything that the assembler can choose is shown.

import { formatTime, parseTime } from "../codec/amount.ts";
import { toHex } from "../codec/hex.ts";
import {
  type Genesis,
  GenesisFileSchema,
  genesisHashOf,
  type InheritedState,
  stateHashOf,
} from "../genesis.ts";
import { DEFAULT_EVIDENCE_AGE_MS } from "../ledger/params.ts";
import { ADMISSION_BY_VOTE, MEMBER_VOTES_RULES } from "../types/member-votes.ts";
import { BONDS_OF_TIER, bondOfTier, TIERS } from "../types/tiers.ts";
import { admissionKeyOf, admitterOf } from "./acceptance.ts";
import { type Founding, foundingParameters } from "./founding.ts";
import { ANYONE, BY_VOTE, type PartyEntry, VOTE } from "./party-entry.ts";

/** Clocks differ by less. */
const CLOCK_SKEW_MS = 60_000;
/** The largest time that a Date holds. */
const LAST_MS = 8.64e15;
/** An outage can easily last longer. */
const SHORT_SILENCE_MS = 6 * 3_600_000;

function coinsOf({ allocations }: PartyEntry): string {
  const amounts = allocations.map(({ amount }) => parseTime(amount));
  return formatTime(amounts.reduce((sum, each) => sum + (each.ok ? each.value : 0n), 0n));
}

/** The parameters that matter most to a party. The bond is that of a Bronze validator, in TIME. */
export function mainParametersOf({ parameters }: Genesis) {
  const {
    rulesVersion = 1,
    minBlockMs,
    emptyBlockIntervalMs,
    minValidators,
    maxSilentBlocks,
  } = parameters;
  const validatorBond = formatTime(parameters.validatorBond);
  return {
    rulesVersion,
    minBlockMs,
    emptyBlockIntervalMs,
    minValidators,
    maxSilentBlocks,
    validatorBond,
  };
}

const inheritanceOf = (state: InheritedState) => ({
  genesisHash: toHex(state.genesisHash),
  height: state.height,
  blockHash: toHex(state.blockHash),
  coins: formatTime(state.supply),
  markers: state.markers ?? 0,
  stateHash: stateHashOf(state),
});

export function termsOf(founding: Founding) {
  const { genesis, parties } = founding;
  const bondsOf = (validators: PartyEntry["validators"]): string =>
    formatTime(
      validators.reduce(
        (sum, { tier }) => sum + bondOfTier(tier, genesis.parameters.validatorBond),
        0n,
      ),
    );
  return {
    chainId: genesis.chainId,
    profile: genesis.profile,
    time: new Date(Math.min(genesis.timeMs, LAST_MS)).toISOString(),
    admittedBy: admitterOf(founding, admissionKeyOf(founding)),
    parameters: mainParametersOf(genesis),
    ...(genesis.state && { inherits: inheritanceOf(genesis.state) }),
    parties: parties.map((entry) => ({
      party: entry.party,
      validators: entry.validators.length,
      coins: coinsOf(entry),
      bonds: bondsOf(entry.validators),
      addresses: entry.peers.map((peer) => peer.split("@")[1]).join(" "),
    })),
    validators: parties.flatMap(({ validators }) =>
      validators.map((each) => ({
        name: each.name,
        tier: each.tier,
        bond: bondsOf([each]),
        owner: each.owner,
      })),
    ),
    genesisHash: toHex(genesisHashOf(genesis)),
  };
}

/** What a party should know before it agrees. */
export function warningsOf(founding: Founding, nowMs: number): readonly string[] {
  const { genesis, parties } = founding;
  const total = genesis.validators.length;
  const large = parties.filter(({ validators }) => 3 * validators.length >= total);
  const hidden = parties.filter(({ peers }) => peers.length === 0).map(({ party }) => party);
  const warnings = large.map(
    ({ party, validators }) =>
      `${party} has ${validators.length} of ${total} validators, a third or more, so the chain halts without it`,
  );
  if (hidden.length > 0)
    warnings.push(`no node of ${hidden.join(", ")} can be dialed: the entry has no address`);
  const addresses = parties.flatMap(({ peers }) =>
    peers.flatMap((peer) => peer.split("@").slice(1)),
  );
  const shared = new Set(addresses.filter((each, index) => addresses.indexOf(each) !== index));
  for (const address of shared) warnings.push(`several nodes have the address ${address}`);
  warnings.push(...takeoverWarnings(founding), ...ownerWarnings(founding));
  warnings.push(...tierWarnings(founding), ...membershipWarnings(genesis));
  if (genesis.timeMs > nowMs + CLOCK_SKEW_MS)
    warnings.push("the time of the genesis is in the future, and no block is decided before it");
  return [...warnings, ...editedParameters(founding)];
}

/** An admission key gives its holder the chain (docs/design/ledger.md#votes-on-members). */
function takeoverWarnings(founding: Founding): readonly string[] {
  const { genesis, parties } = founding;
  const key = admissionKeyOf(founding);
  if (key === ANYONE || key === ADMISSION_BY_VOTE) return [];
  const holder = parties.find(({ admissionKey }) => admissionKey === key);
  const own = holder?.validators.length ?? 0;
  const others = genesis.validators.length - own;
  const [forVeto, forQuorum] = [Math.ceil(others / 2) - own, 2 * others + 1 - own];
  const powers = [
    forVeto > 0 && `with ${forVeto} more, it can halt the chain and block every vote`,
    forQuorum > 0 && `with ${forQuorum} more, it decides blocks and rules alone`,
  ].filter((power) => power !== false);
  const who = holder === undefined ? "the holder of the admission key" : `party ${holder.party}`;
  const isWordTaken = parties.some(({ party }) => party === VOTE);
  const choice = isWordTaken ? `"${BY_VOTE}", because ${VOTE} is the name of a party here` : VOTE;
  const how = powers.length === 0 ? "" : `: ${powers.join("; ")}`;
  return [
    `${who} can add validators alone, and so take the chain over${how}. From rules version ${MEMBER_VOTES_RULES} on, a quorum can decide instead: use --admitted-by ${choice}`,
  ];
}

function ownerWarnings({ parties }: Founding): readonly string[] {
  const bonds = parties.flatMap(({ party, validators }) =>
    validators.map(({ owner }) => ({ party, owner })),
  );
  return [...Map.groupBy(bonds, ({ owner }) => owner)].flatMap(([owner, owned]) => {
    const names = [...new Set(owned.map(({ party }) => party))];
    if (names.length < 2) return [];
    return `${owner} owns validators of ${names.join(", ")}. From rules version ${MEMBER_VOTES_RULES} on, an owner can withdraw its validators without a vote, so each party should own its bonds`;
  });
}

/** What a party should know of how validators join and are removed. */
export function membershipWarnings({ parameters }: Genesis): readonly string[] {
  const { admissionKey, maxSilentBlocks, emptyBlockIntervalMs, rulesVersion = 1 } = parameters;
  const silenceMs = maxSilentBlocks * emptyBlockIntervalMs;
  const warnings: string[] = [];
  if (admissionKey === undefined)
    warnings.push("anyone who locks a bond may join, and silent validators can halt the chain");
  if (maxSilentBlocks === 0)
    warnings.push(
      `maxSilentBlocks is 0, so the validators of a lost party stay in the set${rulesVersion < MEMBER_VOTES_RULES ? "" : " until a vote removes them"}`,
    );
  else if (silenceMs < SHORT_SILENCE_MS)
    warnings.push(
      `a validator is removed permanently after as little as ${Math.round(silenceMs / 1_000)} s of silence (maxSilentBlocks x emptyBlockIntervalMs), and usually after a day`,
    );
  return warnings;
}

/** Each party chooses its own tiers, and no founder pays for its bond. */
function tierWarnings({ parties, genesis }: Founding): readonly string[] {
  const partiesOf = (tier: string) =>
    parties.filter(({ validators }) => validators.some((each) => each.tier === tier));
  const [lowest = "Bronze", ...higher] = TIERS.filter((tier) => partiesOf(tier).length > 0);
  return higher.map((tier) => {
    const names = partiesOf(tier)
      .map(({ party }) => party)
      .join(", ");
    const bond = formatTime(bondOfTier(tier, genesis.parameters.validatorBond));
    return `the tiers differ: each ${tier} validator of ${names} gets a bond of ${bond} TIME from the genesis, which its owner can withdraw, and ${BONDS_OF_TIER[tier] / BONDS_OF_TIER[lowest]} times the rewards of a ${lowest} one`;
  });
}

const valueText = (value: unknown): string =>
  typeof value === "bigint" ? `${formatTime(value)} TIME` : String(value);

/** The parameters that `assemble` has no option for, and would have set to another value. */
function editedParameters({ genesis: { parameters, validators } }: Founding): readonly string[] {
  const usual = GenesisFileSchema.shape.parameters.parse({
    ...foundingParameters(validators.length, parameters),
    maxEvidenceAgeMs: DEFAULT_EVIDENCE_AGE_MS,
  });
  const found = new Map<string, unknown>(Object.entries(parameters));
  return Object.entries(usual)
    .filter(([name, value]) => found.has(name) && found.get(name) !== value)
    .map(
      ([name, value]) =>
        `${name} is ${valueText(found.get(name))}, and usually ${valueText(value)}`,
    );
}

// The terms of a founding, as a party reads them before it agrees. Everything that the assembler can choose is shown.

import { formatTime, parseTime } from "../codec/amount.ts";
import { toHex } from "../codec/hex.ts";
import { GenesisFileSchema, genesisHashOf } from "../genesis.ts";
import { DEFAULT_EVIDENCE_AGE_MS } from "../ledger/params.ts";
import { admissionKeyOf, admitterOf } from "./acceptance.ts";
import { type Founding, foundingParameters } from "./founding.ts";
import { ANYONE, type PartyEntry } from "./party-entry.ts";

/** Clocks differ by less. */
const CLOCK_SKEW_MS = 60_000;
/** The largest time that a Date holds. */
const LAST_MS = 8.64e15;

function coinsOf({ allocations }: PartyEntry): string {
  const amounts = allocations.map(({ amount }) => parseTime(amount));
  return formatTime(amounts.reduce((sum, each) => sum + (each.ok ? each.value : 0n), 0n));
}

export function termsOf(founding: Founding) {
  const { genesis, parties } = founding;
  const { rulesVersion = 1, minBlockMs, emptyBlockIntervalMs } = genesis.parameters;
  const { minValidators, maxSilentBlocks } = genesis.parameters;
  return {
    chainId: genesis.chainId,
    profile: genesis.profile,
    time: new Date(Math.min(genesis.timeMs, LAST_MS)).toISOString(),
    admittedBy: admitterOf(founding, admissionKeyOf(founding)),
    parameters: { rulesVersion, minBlockMs, emptyBlockIntervalMs, minValidators, maxSilentBlocks },
    parties: parties.map((entry) => ({
      party: entry.party,
      validators: entry.validators.length,
      coins: coinsOf(entry),
      addresses: entry.peers.map((peer) => peer.split("@")[1]).join(" "),
    })),
    validators: parties.flatMap(({ validators }) =>
      validators.map(({ name, tier, owner }) => ({ name, tier, owner })),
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
  if (admissionKeyOf(founding) === ANYONE)
    warnings.push("anyone who locks a bond may join, and silent validators can halt the chain");
  if (genesis.parameters.maxSilentBlocks === 0)
    warnings.push("maxSilentBlocks is 0, so the validators of a lost party stay in the set");
  if (genesis.timeMs > nowMs + CLOCK_SKEW_MS)
    warnings.push("the time of the genesis is in the future, and no block is decided before it");
  return [...warnings, ...editedParameters(founding)];
}

/** The parameters that `assemble` has no option for, and would have set to another value. */
function editedParameters({ genesis: { parameters, validators } }: Founding): readonly string[] {
  const usual = GenesisFileSchema.shape.parameters.parse({
    ...foundingParameters(validators.length, parameters),
    maxEvidenceAgeMs: DEFAULT_EVIDENCE_AGE_MS,
  });
  const found = new Map<string, unknown>(Object.entries(parameters));
  return Object.entries(usual)
    .filter(([name, value]) => found.has(name) && found.get(name) !== value)
    .map(([name, value]) => `${name} is ${String(found.get(name))}, and usually ${String(value)}`);
}

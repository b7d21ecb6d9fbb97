// Names the first difference between two statements of the same validators and coins. Their order does not matter.

import { formatTime } from "../codec/amount.ts";
import { toHex } from "../codec/hex.ts";
import { encodeAddress } from "../crypto/address.ts";
import { addressNetworkOf } from "../genesis/address-network.ts";
import { type Genesis, type GenesisFile } from "../genesis.ts";

type Validator = Pick<
  GenesisFile["validators"][number],
  "name" | "publicKey" | "nodeKey" | "owner" | "tier"
>;

export interface Holdings {
  readonly validators: readonly Validator[];
  readonly allocations: Readonly<GenesisFile["allocations"]>;
}

export function holdingsOf({ validators, allocations, profile }: Genesis): Holdings {
  const text = (address: Uint8Array) => encodeAddress(address, addressNetworkOf(profile));
  return {
    validators: validators.map(({ name, publicKey, nodeKey, owner, tier }) => ({
      name,
      publicKey: toHex(publicKey),
      nodeKey: toHex(nodeKey),
      owner: owner && text(owner),
      tier,
    })),
    allocations: allocations.map(({ address, amount }) => ({
      address: text(address),
      amount: formatTime(amount),
    })),
  };
}

export const bondText = ({ name, owner = "none", tier = "Bronze" }: Validator): string =>
  `${name} has the owner ${owner} and the tier ${tier}`;

const FIELDS: readonly (readonly [string, (validator: Validator) => string])[] = [
  ["validator key", ({ publicKey }) => publicKey],
  ["node key", ({ nodeKey }) => nodeKey],
  ["owner", ({ owner }) => owner ?? "none"],
  ["tier", ({ tier }) => tier ?? "Bronze"],
];

/** How `found` differs from `wanted`, which `source` names, such as "this party's entry". Undefined if it does not. */
export function validatorDifference(
  found: Holdings["validators"],
  wanted: Validator,
  source: string,
): string | undefined {
  const { name } = wanted;
  const other = found.find((each) => each.name === name);
  if (other === undefined) return `validator ${name} is missing, and is in ${source}`;
  const [what, read] = FIELDS.find(([, of]) => of(other) !== of(wanted)) ?? [];
  return (
    read && `validator ${name} has the ${what} ${read(other)}, and ${read(wanted)} in ${source}`
  );
}

/** The same for all validators and allocations. */
export function differenceOf(
  found: Holdings,
  wanted: Holdings,
  source: string,
): string | undefined {
  for (const validator of wanted.validators) {
    const difference = validatorDifference(found.validators, validator, source);
    if (difference !== undefined) return difference;
  }
  const names = new Set(wanted.validators.map(({ name }) => name));
  const added = found.validators.find(({ name }) => !names.has(name));
  if (added !== undefined) return `validator ${added.name} is added, and is not in ${source}`;
  const missing = surplusOf(wanted, found);
  if (missing !== undefined) return `the allocation of ${missing} is missing, and is in ${source}`;
  const surplus = surplusOf(found, wanted);
  return surplus && `the allocation of ${surplus} is added, and is not in ${source}`;
}

/** The first allocation that `some` has more often than `others`. */
function surplusOf(some: Holdings, others: Holdings): string | undefined {
  const textsOf = ({ allocations }: Holdings) =>
    allocations.map(({ address, amount }) => `${amount} TIME to ${address}`);
  const left = Map.groupBy(textsOf(others), (text) => text);
  return textsOf(some).find((text) => left.get(text)?.pop() === undefined);
}

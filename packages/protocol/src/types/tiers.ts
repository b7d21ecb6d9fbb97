// Validator tiers (docs/design/ledger.md#tiers). A tier multiplies a validator's bond and its rewards by the same
// number, and never changes its voting power. The state has no field for the tier: it is derived from the bond.

import type { Satoshi } from "./chain.ts";

export const TIERS = ["Bronze", "Silver", "Gold"] as const;
export type Tier = (typeof TIERS)[number];

/** The multiplier of the bond and of the rewards. */
export const BONDS_OF_TIER: Readonly<Record<Tier, number>> = { Bronze: 1, Silver: 10, Gold: 100 };

/** What a validator of this tier locks. `validatorBond`: the parameter of the genesis. */
export const bondOfTier = (tier: Tier, validatorBond: Satoshi): Satoshi =>
  BigInt(BONDS_OF_TIER[tier]) * validatorBond;

/**
 * The lowest tier that locks at least this much. A validator without a bond is Bronze. A conviction burns too little to
 * change the result.
 */
export const tierOfBond = (bond: Satoshi, validatorBond: Satoshi): Tier =>
  TIERS.find((tier) => bond <= bondOfTier(tier, validatorBond)) ?? "Gold";

// The tiers of validators (docs/adr/0056). A tier says how many bonds a validator locks, and multiplies its rewards by
// the same number. It never changes a vote. The state has no field for it: the bond tells the tier.

import type { Satoshi } from "./chain.ts";

export const TIERS = ["Bronze", "Silver", "Gold"] as const;
export type Tier = (typeof TIERS)[number];

/** Bonds that a validator locks, and parts of the rewards for each of its signatures. */
export const BONDS_OF_TIER: Readonly<Record<Tier, number>> = { Bronze: 1, Silver: 10, Gold: 100 };

/** What a validator of this tier locks. `validatorBond`: the parameter of the genesis. */
export const bondOfTier = (tier: Tier, validatorBond: Satoshi): Satoshi =>
  BigInt(BONDS_OF_TIER[tier]) * validatorBond;

/**
 * The lowest tier that locks so much. A validator without a bond is Bronze. A conviction burns too little to change
 * the answer.
 */
export const tierOfBond = (bond: Satoshi, validatorBond: Satoshi): Tier =>
  TIERS.find((tier) => bond <= bondOfTier(tier, validatorBond)) ?? "Gold";

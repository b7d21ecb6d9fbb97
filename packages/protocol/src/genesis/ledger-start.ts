// The ledger's parameters and the state before block 1, derived from the genesis.

import { toHex } from "../codec/hex.ts";
import { LtHash } from "../crypto/lthash.ts";
import type { LedgerParams } from "../ledger/params.ts";
import { stateRootOf, utxoElement } from "../ledger/state-root.ts";
import { genesisValidatorState } from "../ledger/validator-state.ts";
import type { ChainHead, Utxo } from "../types/ledger.ts";
import { firstRuleState } from "../types/rules.ts";
import { bondOfTier } from "../types/tiers.ts";
import type { Member } from "../types/validator-state.ts";
import type { Genesis } from "./types.ts";
import { validatorSetOf } from "./validator-set.ts";

export const ledgerParamsOf = (
  { parameters, timeMs }: Pick<Genesis, "parameters" | "timeMs">,
  genesisHash: Uint8Array,
): LedgerParams => ({ genesisHash, genesisTimeMs: timeMs, ...parameters });

export interface GenesisState {
  readonly utxos: readonly Utxo[];
  readonly head: ChainHead;
}

/** Adds the bonds that the genesis locks. */
function withBonds(members: readonly Member[], { validators, parameters }: Genesis): Member[] {
  const byKey = new Map(validators.map((one) => [toHex(one.publicKey), one]));
  return members.map((member) => {
    const { owner, tier = "Bronze" } = byKey.get(toHex(member.validator.publicKey)) ?? {};
    const bond = bondOfTier(tier, parameters.validatorBond);
    return owner === undefined ? member : { ...member, owner, bond };
  });
}

/**
 * The state before block 1. Allocation i is the output (genesis hash, i) at height 0. Bonds come on top of the
 * allocations.
 */
export function genesisState(genesis: Genesis, genesisHash: Uint8Array): GenesisState {
  const utxos = genesis.allocations.map(({ address, amount }, index) => ({
    outPoint: { txid: genesisHash, index },
    value: amount,
    address,
    height: 0,
  }));
  const accumulator = LtHash.empty();
  for (const utxo of utxos) accumulator.add(utxoElement(utxo));
  const supply = utxos.reduce((sum, { value }) => sum + value, 0n);
  const founders = genesisValidatorState(validatorSetOf(genesis), genesisHash);
  const { rulesVersion = 1 } = genesis.parameters;
  const validatorState = {
    ...founders,
    members: withBonds(founders.members, genesis),
    ...(rulesVersion === 1 ? {} : { rules: firstRuleState(rulesVersion) }),
  };
  const coins = { feePot: 0n, supply };
  const head: ChainHead = {
    height: 0,
    blockHash: genesisHash,
    timestampMs: genesis.timeMs,
    stateRoot: stateRootOf(accumulator, coins, validatorState),
    utxoAccumulator: accumulator.toBytes(),
    ...coins,
    validatorState,
  };
  return { utxos, head };
}

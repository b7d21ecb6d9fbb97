// The ledger's parameters and the state before block 1, derived from the genesis.

import { equalBytes } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import { LtHash } from "../crypto/lthash.ts";
import { firstRemainderOf } from "../ledger/inheritance.ts";
import { countStateBlocks } from "../ledger/inherited-markers.ts";
import type { LedgerParams } from "../ledger/params.ts";
import { stateRootOf, utxoElement } from "../ledger/state-root.ts";
import { genesisValidatorState } from "../ledger/validator-state.ts";
import type { Height, OutPoint } from "../types/chain.ts";
import type { ChainHead, Utxo } from "../types/ledger.ts";
import { firstRuleState } from "../types/rules.ts";
import { bondOfTier } from "../types/tiers.ts";
import type { Member } from "../types/validator-state.ts";
import { firstSupplyOf } from "./inherited-state.ts";
import type { Genesis } from "./types.ts";
import { validatorSetOf } from "./validator-set.ts";

export const ledgerParamsOf = (
  { parameters, timeMs, state }: Pick<Genesis, "parameters" | "timeMs" | "state">,
  genesisHash: Uint8Array,
): LedgerParams => ({
  genesisHash,
  genesisTimeMs: timeMs,
  ...parameters,
  ...(state && { inherited: state }),
});

/** The number of blocks that pay out the inherited state. Balances are complete from this height on. */
export const stateBlocksOf = ({ state }: Pick<Genesis, "state">): Height => countStateBlocks(state);

/** The output at this outpoint before block 1: an allocation, or all inherited coins as one. */
export function genesisOutput(
  { allocations, state }: Genesis,
  genesisHash: Uint8Array,
  outPoint: OutPoint,
): Utxo | undefined {
  if (equalBytes(outPoint.txid, genesisHash)) {
    const coin = allocations[outPoint.index];
    return coin && { outPoint, value: coin.amount, address: coin.address, height: 0 };
  }
  return state !== undefined && equalBytes(outPoint.txid, state.blockHash)
    ? firstRemainderOf(state)[outPoint.index]
    : undefined;
}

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
 * The state before block 1. Allocation i is the output (genesis hash, i) at height 0. Bonds and inherited coins
 * come on top of the allocations.
 */
export function genesisState(genesis: Genesis, genesisHash: Uint8Array): GenesisState {
  const utxos: Utxo[] = genesis.allocations.map(({ address, amount }, index) => ({
    outPoint: { txid: genesisHash, index },
    value: amount,
    address,
    height: 0,
  }));
  if (genesis.state !== undefined) utxos.push(...firstRemainderOf(genesis.state));
  const accumulator = LtHash.empty();
  for (const utxo of utxos) accumulator.add(utxoElement(utxo));
  const supply = firstSupplyOf(genesis);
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

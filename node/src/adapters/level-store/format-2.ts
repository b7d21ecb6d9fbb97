// Reads the chain database of the rules-0 build, format 2, and converts it. Its blocks and outputs have today's
// records. Its head has another validator state, and its address index is not sorted by value, so that is rebuilt.

import { ContainerType, type ValueOf } from "@chainsafe/ssz";
import { compareBytes, equalBytes } from "@timecoin/protocol/codec/bytes";
import { ValidatorSetSchema } from "@timecoin/protocol/codec/schemas";
import { LtHash } from "@timecoin/protocol/crypto/lthash";
import { LeadershipSchema } from "@timecoin/protocol/ledger/rules-0";
import { stateRootOf } from "@timecoin/protocol/ledger/state-root";
import { ejectedFrom, genesisValidatorState } from "@timecoin/protocol/ledger/validator-state";
import type { Height } from "@timecoin/protocol/types/chain";
import { presentSetsOf } from "@timecoin/protocol/types/member-sets";
import { firstRuleState } from "@timecoin/protocol/types/rules";
import type { ValidatorState } from "@timecoin/protocol/types/validator-state";
import { checkTip, checkUtxos, eachBatch } from "./audit.ts";
import { type LevelDatabase, readRecord } from "./reads.ts";
import { corrupt, HeadRecord, KEYS, type StoredHead } from "./records.ts";

const OldValidatorState = new ContainerType({
  lastValidators: ValidatorSetSchema,
  validators: ValidatorSetSchema,
  nextValidators: ValidatorSetSchema,
  leadership: LeadershipSchema,
});

const OldHeadRecord = new ContainerType({
  ...HeadRecord.fields,
  validatorState: OldValidatorState,
});

/** Validators could leave only by ejection, so the members are the next set and the ejected. */
function validatorStateOf(
  { nextValidators, leadership }: ValueOf<typeof OldValidatorState>,
  height: Height,
): ValidatorState {
  const { tombstones, ...leaders } = leadership;
  const founders = [...nextValidators, ...tombstones.map(({ validator }) => validator)].sort(
    (a, b) => compareBytes(a.publicKey, b.publicKey),
  );
  const first = genesisValidatorState(founders, leaders.epochSeed);
  const members = first.members.map((member) => {
    const ejected = tombstones.find(({ validator }) => validator === member.validator);
    return ejected === undefined
      ? member
      : { ...member, convictedAt: ejected.height, until: ejectedFrom(ejected) };
  });
  const sets = presentSetsOf(members, height);
  return { ...first, ...leaders, members, ...sets, rules: firstRuleState(0) };
}

/**
 * The head in today's form, checked against its state root, its block and every output. Undefined if there is none.
 * @throws CodedError STORE_CORRUPT.
 */
export async function readHeadOfFormat2(db: LevelDatabase): Promise<StoredHead | undefined> {
  const record = readRecord(db, KEYS.head, OldHeadRecord);
  if (record === undefined) return undefined;
  const { utxoCount, ...rest } = record;
  const head = { ...rest, validatorState: validatorStateOf(rest.validatorState, rest.height) };
  const root = stateRootOf(LtHash.fromBytes(head.utxoAccumulator), head, head.validatorState);
  if (!equalBytes(root, head.stateRoot))
    throw corrupt(`the converted state does not give the state root of block ${head.height}`);
  const stored = { head, utxoCount, markerRowCount: 0 };
  checkTip(db, stored);
  await checkUtxos((range, take) => eachBatch(db, range, take), stored, "full");
  return stored;
}

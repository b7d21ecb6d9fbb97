// Prepares a payment: drafts it with a node, and signs it. The keys never leave this process.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { addressOf, encodeAddress } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { type KeyPair, signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import type { Satoshi, Witness } from "@timecoin/protocol/types/chain";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import {
  type AsyncValidatorRequest,
  type Draft,
  type DraftTerms,
  draftTransfer,
  type Spending,
} from "./draft-transfer.ts";

export type { ValidatorRequest } from "./draft-transfer.ts";

/**
 * The amount that a validator request pays back to its sender, because a transaction needs an output. A registration
 * creates a small coin for later requests: under rules version 1, the fee for spending a large coin is a share of all
 * its change.
 */
export const refundAmount = ({ locked }: AsyncValidatorRequest): Satoshi =>
  locked > 0n ? 1_000_000n : 10_000n;

export interface SendRequest extends DraftTerms {
  readonly key: KeyPair;
  readonly to: string;
  readonly amount: Satoshi;
}

export interface SpendRequest extends DraftTerms {
  /** The change goes to the first whose coins are spent. */
  readonly keys: readonly KeyPair[];
  readonly spending: Spending;
}

export interface PreparedTransfer {
  readonly txid: string;
  readonly hex: string;
  /** The address of the first coin. */
  readonly from: string;
  /** The first receiver. */
  readonly to: string;
  /** What all receivers get, in TIME. */
  readonly amount: string;
  /** Their number, if there are several. */
  readonly receivers?: number;
  readonly fee: string;
  readonly change: string;
  /** The bond that the transaction locks, if any. */
  readonly bond?: string;
  readonly inputs: number;
  /** The hex of the pending transactions whose change it spends, if any. Store them with it. */
  readonly ancestors?: readonly string[];
}

/** The key of each input. @throws CodedError KEY_NOT_OWNER */
export function ownersOf<K extends Pick<KeyPair, "publicKey">>(
  draft: Draft,
  keys: readonly K[],
): readonly K[] {
  const byAddress = new Map(keys.map((key) => [addressOf(key.publicKey, draft.network), key]));
  return draft.inputs.map(({ address }) => {
    const key = byAddress.get(address);
    if (key !== undefined) return key;
    throw new CodedError("KEY_NOT_OWNER", `none of the keys owns the coins of ${address}`);
  });
}

/** @throws CodedError KEY_NOT_OWNER */
export function signDraft(draft: Draft, keys: readonly KeyPair[]): PreparedTransfer {
  const message = txSignBytes(draft.genesisHash, txidOf(draft.body));
  const signatures = new Map<KeyPair, Uint8Array>();
  const witnesses = ownersOf(draft, keys).map((key) => {
    const signature = signatures.get(key) ?? signWithSeed(key.seed, message);
    signatures.set(key, signature);
    return { publicKey: key.publicKey, signature };
  });
  return transferOf(draft, witnesses);
}

export function transferOf(draft: Draft, witnesses: readonly Witness[]): PreparedTransfer {
  const { body, inputs, network, fee, change, changeOutputs = 1, locked } = draft;
  const paid = change === 0n ? body.outputs : body.outputs.slice(0, -changeOutputs);
  invariant(
    paid[0] !== undefined && inputs[0] !== undefined,
    "a payment has a coin and a receiver",
  );
  return {
    txid: toHex(txidOf(body)),
    hex: toHex(encodeTransaction({ body, witnesses })),
    from: inputs[0].address,
    to: encodeAddress(paid[0].address, network),
    amount: formatTime(paid.reduce((sum, { value }) => sum + value, 0n)),
    ...(paid.length === 1 ? {} : { receivers: paid.length }),
    fee: formatTime(fee),
    change: formatTime(change),
    ...(locked === 0n ? {} : { bond: formatTime(locked) }),
    inputs: inputs.length,
  };
}

/** Builds and signs; nothing is submitted yet. */
export async function prepareSpending({
  keys,
  ...request
}: SpendRequest): Promise<PreparedTransfer> {
  const draft = await draftTransfer({
    ...request,
    from: (network) => keys.map(({ publicKey }) => addressOf(publicKey, network)),
  });
  return signDraft(draft, keys);
}

/** prepareSpending for one key and one receiver. */
export const prepareTransfer = ({
  key,
  to,
  amount,
  ...terms
}: SendRequest): Promise<PreparedTransfer> =>
  prepareSpending({
    ...terms,
    keys: [key],
    spending: { kind: "pay", receivers: [{ to, amount }] },
  });

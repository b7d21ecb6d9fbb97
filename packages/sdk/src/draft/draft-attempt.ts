// Drafts the transactions of a payment: the one that pays, and the one that cancels it.

import { toHex } from "@timecoin/protocol/codec/hex";
import { outPointText } from "@timecoin/protocol/codec/out-point";
import { type AddressNetwork, addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { CodedError, invariant, orThrow } from "@timecoin/protocol/types/errors";
import { type PayingKey, signWithKeys } from "../keys/signer.ts";
import type { Attempt } from "../pay/make-payment.ts";
import { ancestorsOf, lineageOf, type SignedPayment } from "../pay/signed-payment.ts";
import { buildSweep, SALT_VALUES } from "./build-transfer.ts";
import {
  type Draft,
  type DraftInput,
  type DraftTerms,
  draftTransfer,
  feeRulesOf,
  keyHashIn,
  payersOf,
  proven,
  type Spending,
} from "./draft-transfer.ts";
import { listCoins } from "./list-coins.ts";
import { provableAmong } from "./provable-coins.ts";
import type { PreparedTransfer } from "./send-transfer.ts";

export interface AttemptTerms extends Omit<DraftTerms, "salt" | "splitAt" | "spendsPendingChange"> {
  readonly genesisHash: string;
  readonly keys: readonly PayingKey[];
  readonly randomBytes: (sizeBytes: number) => Uint8Array;
  /** Finds an open payment of this process. */
  readonly ownPayment?: (txid: string) => SignedPayment | undefined;
}

export interface DraftedAttempt {
  readonly draft: Draft;
  readonly ancestors: readonly string[];
}

/** Below 0.0001 TIME, from two random bytes. */
export const saltOf = ([high = 0, low = 0]: Uint8Array): bigint =>
  BigInt(256 * high + low) % SALT_VALUES;

const MAX_DRAWS = 3;

const addressesOf =
  (keys: readonly PayingKey[]) =>
  (network: AddressNetwork): readonly string[] =>
    keys.map(({ publicKey }) => addressOf(publicKey, network));

/**
 * Nothing is signed or submitted.
 * @param claim returns false if another payment has this txid. Two equal sweeps do the same, so they may share one.
 * @throws CodedError PAYMENT_KNOWN, or as draftTransfer does.
 */
export async function draftAttempt(
  terms: AttemptTerms,
  spending: Spending,
  claim: (txid: string) => Promise<boolean> | boolean = () => true,
): Promise<DraftedAttempt> {
  const { client, keys, randomBytes, ownPayment } = terms;
  for (let draws = 1; ; draws++) {
    const random = randomBytes(8);
    const draft = await draftTransfer({
      ...terms,
      from: addressesOf(keys),
      spending,
      salt: saltOf(random),
      splitAt: BigInt(`0x${toHex(random.subarray(2))}`),
      spendsPendingChange: true,
    });
    const txid = toHex(txidOf(draft.body));
    if ((await claim(txid)) || spending.kind !== "pay")
      return { draft, ancestors: await ancestorsOf(client, draft.inputs, ownPayment) };
    if (draws < MAX_DRAWS) continue;
    const reason = `this payment would be the same transaction as the earlier payment ${txid}. Nothing was paid`;
    throw new CodedError("PAYMENT_KNOWN", reason);
  }
}

/** @throws as signWithKeys does. */
export async function signAttempt(
  { draft, ancestors }: DraftedAttempt,
  keys: readonly PayingKey[],
  signal?: AbortSignal,
): Promise<Attempt<PreparedTransfer>> {
  const signed = await signWithKeys(draft, keys, signal);
  const transfer = ancestors.length === 0 ? signed : { ...signed, ancestors };
  const makers = new Set(
    draft.inputs.flatMap(({ maker, height }) => (height === 0 ? [] : (maker ?? []))),
  );
  return { transfer, isDistinct: draft.isDistinct ?? true, makers: [...makers] };
}

/**
 * A transaction that pays the coins of a payment back to their owner. Undefined if the node shows none of them unspent.
 * @throws CodedError KEY_NOT_OWNER, or as draftTransfer does.
 */
export async function draftCancellation(
  terms: AttemptTerms,
  payment: SignedPayment,
): Promise<DraftedAttempt | undefined> {
  const { client, keys, leastFee, maxFee } = terms;
  const payers = await payersOf({ ...terms, from: addressesOf(keys) });
  const { genesisHash, network } = payers;
  const lineage = lineageOf(payment);
  const paying = lineage.at(-1);
  invariant(paying !== undefined, "a lineage ends with its payment");
  const owners = paying.witnesses.map(({ publicKey }) => addressOf(publicKey, network));
  const addresses = payers.addresses.filter((address) => owners.includes(address));
  if (addresses.length === 0)
    throw new CodedError("KEY_NOT_OWNER", `none of the keys owns the coins of ${owners[0]}`);
  const needed = new Set(paying.body.inputs.map(outPointText));
  const query = { client, addresses, limit: undefined, pendingChange: false, listsHeld: true };
  const listed = (await listCoins(query)).coins;
  const final = listed.filter(({ outPoint }) => needed.has(outPointText(outPoint)));
  // A payment from pending change alone can be cancelled only together with the ancestors that create its coins.
  const pending = lineage.slice(0, -1).flatMap(({ txid, hex: maker, body }) =>
    paying.body.inputs.flatMap((outPoint, at): DraftInput[] => {
      const [address = "", output] = [owners[at], body.outputs[outPoint.index]];
      const isOwn = toHex(outPoint.txid) === txid && addresses.includes(address);
      return isOwn && output ? [{ outPoint, value: output.value, height: 0, address, maker }] : [];
    }),
  );
  // One coin excludes the payment, so coins of pruned blocks are left out if there is another.
  const provable = terms.isNodeTrusted ? final : provableAmong(final, payers);
  const spent = provable.length > 0 ? provable : final;
  const inputs = final.length > 0 ? await proven(spent, terms, payers) : pending;
  if (inputs[0] === undefined) return undefined;
  const [to, rules] = [keyHashIn(inputs[0].address, network), await feeRulesOf(client)];
  const { body, fee } = orThrow(buildSweep({ coins: inputs, to, leastFee, maxFee, rules }));
  const draft = { genesisHash, network, body, inputs, fee, change: 0n, locked: 0n };
  return { draft, ancestors: final.length > 0 ? [] : (payment.ancestors ?? []) };
}

// What a transaction pays, and what a member leaves open about the coins that it spends. Pure.

import type { Methods, Payment } from "@timecoin/sdk";

type Found = Methods["gettransaction"]["result"];

/** The outputs that are not change. In a payment to its own sender, nothing distinguishes the amount from the change. */
export function findPaid({ vin, vout }: Pick<Found, "vin" | "vout">): Found["vout"] {
  const senders = new Set(vin.map(({ address }) => address));
  return vout.filter(({ address, reference }) => reference !== undefined || !senders.has(address));
}

export interface Input {
  readonly txid: string;
  readonly index: number;
  readonly address: string | undefined;
  readonly satoshi: bigint | undefined;
  /** What made the coin. A payout has an id, but no transaction. Absent if that is not known. */
  readonly origin: (Pick<Payment, "kind"> & { readonly height?: number }) | undefined;
}

export interface Spending {
  readonly inputs: readonly Input[];
  readonly feeSatoshi: bigint | undefined;
}

/** A member takes the amounts of a final transaction's inputs from transactions, so an amount proves that origin. */
export const isOriginOpen = ({ status }: Found, { satoshi }: Found["vin"][number]): boolean =>
  status === "pending" || satoshi === undefined;

const sum = (parts: readonly { readonly satoshi?: string | undefined }[]): bigint =>
  parts.reduce((total, { satoshi = "0" }) => total + BigInt(satoshi), 0n);

/** @param history payments of the inputs' owners. It has the fee of every final transaction, and the payouts. */
export function explainSpending(found: Found, history: readonly Payment[]): Spending {
  const { vin, vout, request } = found;
  const known = new Map(history.map((payment) => [payment.txid, payment]));
  const fee = found.fee ?? known.get(found.txid)?.fee;
  // A single missing amount is what the others leave of the total.
  const isSingle = vin.filter(({ satoshi }) => satoshi === undefined).length === 1;
  const rest = fee && isSingle ? sum([...vout, fee, request?.bond ?? {}]) - sum(vin) : undefined;
  const inputs = vin.map(
    (input): Input => ({
      txid: input.txid,
      index: input.vout,
      address: input.address,
      satoshi: input.satoshi === undefined ? rest : BigInt(input.satoshi),
      origin: isOriginOpen(found, input) ? known.get(input.txid) : { kind: "transaction" },
    }),
  );
  return { inputs, feeSatoshi: fee && BigInt(fee.satoshi) };
}

// Byzantine validators that abuse the forwarding of payments to leaders: one drops what it is sent, and one sends far
// more than its window.

import { PREVOTE, type Transaction } from "@timecoin/protocol/types/chain";
import { PAYMENT_FAULTS, payment } from "../world/chain.ts";
import { CLIENT_WALLETS, FLOODER_WALLETS, paymentsOf, walletsIn } from "../world/flood-payments.ts";
import { type Behaviour, type CulpritAdapter, sent } from "./culprit.ts";

/** The longest chain of payments that a mempool of the busy chain accepts. */
const FLOOD_DEPTH = 15;
/** Frames that a flooder sends to each peer. */
const FLOODS = 3;
/** How often one begins with an invalid payment, which costs the link. */
const INVALID = 0.15;
const CONFLICTS = 4;

/** Its node never learns of a payment from a peer, so its blocks leave them all out. */
export const censor: Behaviour = (culprit) => {
  for (const type of ["forwardedTxs", "txIds", "txs"] as const) culprit.ignored.add(type);
  return () => undefined;
};

/** With its first prevotes, it forwards payments to every validator, whether that one leads or not. */
export const flooder: Behaviour = (culprit) => {
  const floodsTo = new Map<string, number>();
  return (message, to) => {
    const floods = floodsTo.get(to.id) ?? 0;
    if (floods === FLOODS || culprit.ownVote(message)?.type !== PREVOTE) return undefined;
    floodsTo.set(to.id, floods + 1);
    return sent(message, { type: "forwardedTxs", transactions: floodOf(culprit) });
  };
};

/** Spends of the clients' coins, then many blocks' worth of valid payments. */
function floodOf({ rng, world: { chain } }: CulpritAdapter): Transaction[] {
  const spend = () => ({ from: rng.pick(walletsIn(CLIENT_WALLETS)), to: 0, outputs: 1 });
  const conflicting = Array.from({ length: CONFLICTS }, () => payment(chain, spend()));
  const valid = walletsIn(FLOODER_WALLETS).flatMap((from) => paymentsOf(chain, from, FLOOD_DEPTH));
  if (!rng.chance(INVALID)) return [...conflicting, ...valid];
  const invalid = payment(chain, { ...spend(), fault: rng.pick(PAYMENT_FAULTS) });
  return [invalid, ...conflicting, ...valid];
}

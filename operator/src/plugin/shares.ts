/** The share of the validators that each party would have after votes on members. */
import { fromHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { printable } from "@timecoin/runtime/pure/print";
import type { NetworkStatus } from "../api/network-status.ts";
import { type Share, sharesAfter } from "../plan/votes/tally.ts";

/** The party of each validator, by node id. */
export type Voters = ReadonlyMap<string, string>;

export const nodeIdOfKey = ({ nodeKey }: { readonly nodeKey: string }): string =>
  nodeIdOf(fromHex(nodeKey, 32));

/** Empty if the status does not name the validators. */
export const votersIn = ({ consortium }: NetworkStatus): Voters =>
  new Map(consortium?.parties.flatMap(({ name, nodeIds = [] }) => nodeIds.map((id) => [id, name])));

export function sharesOf(voters: Voters): readonly Share[] {
  const byParty = Map.groupBy(voters.values(), (party) => party);
  return sharesAfter(
    Array.from(byParty, ([name, { length }]) => ({ name, validators: length })),
    [],
  );
}

export const sharesLine = (shares: readonly Share[]): string =>
  `shares afterwards: ${shares.map(({ party, validators, percent }) => `${printable(party)} ${validators} (${percent}%)`).join(", ")}`;

/** A sentence for each party with a third or more, or only for `party`. */
export function largeShares(shares: readonly Share[], party?: string): readonly string[] {
  const total = shares.reduce((sum, { validators }) => sum + validators, 0);
  return shares
    .filter((each) => (party ?? each.party) === each.party && 3 * each.validators >= total)
    .map(
      (each) =>
        `${printable(each.party)} would have ${each.validators} of ${total} validators, a third or more, so it could halt the chain and block every vote`,
    );
}

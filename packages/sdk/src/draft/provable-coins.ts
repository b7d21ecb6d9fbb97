// Which coins a node can prove, judged from the lowest block that it keeps. This only steers the choice of coins:
// check-inputs.ts still verifies each coin that is spent, so a node that lies about heights gains nothing. Pure.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { type AddressNetwork, decodeAddress } from "@timecoin/protocol/crypto/address";
import { payoutIdOf } from "@timecoin/protocol/crypto/ids";
import type { Height } from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { OwnedCoin } from "./list-coins.ts";

interface KeptChain {
  readonly network: AddressNetwork;
  /** The node's lowest block. */
  readonly baseHeight?: Height | undefined;
}

/** Genesis coins and pending change have height 0. The id of a reward or a returned bond is its own proof. */
export function provableAmong(
  coins: readonly OwnedCoin[],
  { network, baseHeight = 1 }: KeptChain,
): readonly OwnedCoin[] {
  return coins.filter(({ outPoint, value, height = 0, address: owner }) => {
    if (height === 0 || height >= baseHeight) return true;
    const address = orThrow(decodeAddress(owner, network));
    return equalBytes(outPoint.txid, payoutIdOf({ height, value, address }));
  });
}

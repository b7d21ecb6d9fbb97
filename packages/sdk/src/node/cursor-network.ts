// The network that a cursor names. It needs no schema, so a page that only pays can import it.

import { CodedError } from "@timecoin/protocol/types/errors";

/** Of the genesis hash, in a cursor. They tell networks apart, and prove nothing. */
export const NETWORK_DIGITS = 16;

/** @throws CodedError CURSOR_NETWORK if the cursor names another network. */
export function refuseOtherNetwork(cursor: string, genesisHash: string): void {
  const [, network = ""] = cursor.split(/[@.]/);
  if (genesisHash.startsWith(network)) return;
  const own = genesisHash.slice(0, NETWORK_DIGITS);
  throw new CodedError("CURSOR_NETWORK", `the cursor ${cursor} is not of this network, ${own}`);
}

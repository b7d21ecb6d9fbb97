// Which addresses belong to a network. It is apart from genesis.ts, whose schemas a client without a genesis never needs.

import type { AddressNetwork } from "../crypto/address.ts";
import type { GenesisProfile } from "./types.ts";

export const addressNetworkOf = (profile: GenesisProfile): AddressNetwork =>
  profile === "Mainnet" ? "mainnet" : "testnet";

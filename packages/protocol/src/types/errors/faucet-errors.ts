// Errors of the faucet of a devnet or testnet.

import { entry } from "./error-entry.ts";

export const FAUCET_ERRORS = {
  FAUCET_UNREACHABLE: entry(
    "No faucet responds at the address.",
    "Use the faucet's URL that `timed devnet` printed, or that of the network's faucet Service.",
  ),
} as const;

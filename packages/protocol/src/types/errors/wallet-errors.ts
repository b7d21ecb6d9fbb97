// Errors of wallets and of the SDK.

import { entry } from "./error-entry.ts";

export const WALLET_ERRORS = {
  SDK_USAGE: entry(
    "A function of the SDK got an argument that it cannot use.",
    "Fix the argument that the message names.",
  ),
  KEY_NOT_OWNER: entry(
    "A payment spends a coin that none of the given keys owns.",
    "Sign with the key or wallet of the address that the message names.",
  ),
  NOTHING_TO_MERGE: entry(
    "There are fewer coins than a merge needs.",
    "Nothing needs to be done. To merge fewer coins, lower the minimum.",
  ),
} as const;

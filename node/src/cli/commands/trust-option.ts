// The option --trust of the commands that prove a result (docs/reference/protocol.md#light-clients).

import { CodedError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import type { TrustedBlock } from "@timecoin/sdk/prove/prove-finality";

export const TRUST_OPTION = [
  "--trust <height:hash>",
  "with --genesis: prove from this recent block, which you trust, instead of from the genesis",
] as const;

export interface TrustOptions {
  readonly genesis?: string;
  readonly trust?: string;
}

/** @throws CodedError CLI_USAGE */
export function trustedBlockOf({ genesis, trust }: TrustOptions): TrustedBlock | undefined {
  if (trust === undefined) return undefined;
  // Without a genesis the node would be believed, although the user has asked for a proof.
  if (genesis === undefined) throw new CodedError("CLI_USAGE", "--trust needs --genesis");
  const [, height, typed = ""] = /^([1-9]\d{0,14}):(.*)$/.exec(trust.trim()) ?? [];
  const hash = plainHex(typed);
  if (height === undefined || !/^[0-9a-f]{64}$/.test(hash))
    throw new CodedError("CLI_USAGE", `--trust ${trust}: expected HEIGHT:HASH`);
  return { height: Number(height), hash };
}

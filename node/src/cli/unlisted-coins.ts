// A wallet file lists only the first addresses of its phrase. Another copy of the file, or a program that has the
// phrase, may have used later ones. A payment of `all` must not report success and leave their coins behind.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { RpcClient } from "@timecoin/sdk/client/rpc-client";
import { keysOfPhrase } from "@timecoin/sdk/keys/phrase";
import { MAX_ADDRESSES } from "@timecoin/sdk/keys/wallet-file";
import { chainAt, getBalance, requireHistory, SEARCH_GAP, searchUsed } from "./used-addresses.ts";

interface ListedWallet {
  readonly file: string;
  readonly phrase: string;
  /** The number of addresses in the file. */
  readonly known: number;
}

/**
 * It searches as `wallet restore` does. The coins are not spent in place of a refusal, because a preview and a
 * cancellation know only the keys of the file.
 * @throws CodedError CLI_USAGE, HISTORY_INCOMPLETE, and what the client does.
 */
export async function refuseUnlistedCoins(
  client: RpcClient,
  { file, phrase, known }: ListedWallet,
  gap: number | undefined,
): Promise<void> {
  const chain = await chainAt(client);
  const keyAt = keysOfPhrase(phrase);
  const addressAt = (index: number): string => addressOf(keyAt(index).publicKey, chain.network);
  const limits = { gap: gap ?? SEARCH_GAP, most: MAX_ADDRESSES, known };
  const search = await searchUsed(client, addressAt, limits);
  let total = 0n;
  for (let index = known; index < search.used; index++)
    total += (await getBalance(client, addressAt(index))).satoshi;
  if (total > 0n)
    throw new CodedError(
      "CLI_USAGE",
      `nothing was sent: ${formatTime(total)} TIME are on addresses of the same phrase that ${file} does not list`,
      { action: adviceFor(file, known, search.used) },
    );
  if (gap === undefined) requireHistory(client, chain, search);
}

function adviceFor(file: string, known: number, used: number): string {
  if (used > MAX_ADDRESSES)
    return `A wallet file has at most ${MAX_ADDRESSES} addresses. Derive the later keys with the SDK, and send their coins first.`;
  // `wallet new-address` may refuse to go further.
  return used <= SEARCH_GAP
    ? `Add those addresses with \`time-cli wallet new-address ${file} --count ${used - known}\`, and repeat the command.`
    : `Restore the phrase into a new file with \`time-cli wallet restore FILE --count ${used}\`, and send from that file.`;
}

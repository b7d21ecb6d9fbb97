// Errors of the faucet of a devnet or testnet.

import { entry } from "./error-entry.ts";

export const FAUCET_ERRORS = {
  FAUCET_UNREACHABLE: entry(
    "No faucet responds at the address.",
    "Use the faucet's URL that `timed devnet` printed, or that of the network's faucet Service. In a browser this is also the error of a lost response, so look at the balance before you ask again.",
  ),
  FAUCET_MAINNET: entry(
    "A faucet gives coins away, so it does not run on a chain with the profile Mainnet.",
    "Pass the RPC of a Devnet or Testnet node as --rpc-url.",
  ),
  FAUCET_REQUEST: entry(
    "The request is not one that a faucet serves. Nothing was paid.",
    "Use `time-cli faucet`, or POST a JSON object with address and, optionally, amount to /.",
  ),
  FAUCET_ORIGIN: entry(
    "The request comes from a web page whose origin the faucet does not list. Nothing was paid.",
    "Add the page's origin with --cors-origin, or to spec.faucet.corsOrigins.",
  ),
  FAUCET_AMOUNT: entry(
    "The amount is more than one request may get, or less than the chain allows. Nothing was paid.",
    "Ask for an amount within the limit in the message, or for none to get the usual one.",
  ),
  FAUCET_LIMIT: entry(
    "The address, the client or the faucet as a whole has reached its limit for the period. Nothing was paid.",
    "Ask for less, or again after the time in the message.",
  ),
  FAUCET_BUSY: entry(
    "Too many requests of this client, or of all, are waiting for their payments. Nothing was paid.",
    "Ask again in a second. If this lasts, check that the chain makes blocks.",
  ),
  FAUCET_EMPTY: entry(
    "The faucet's account has too few coins. Nothing was paid.",
    "Ask for less, or pay to the faucet's address. In a cluster, status.faucet of the network says when the operator refills it.",
  ),
  FAUCET_FAILED: entry(
    "The faucet could not hand its payment to a node. Nothing was paid.",
    "Check that the network runs, and ask again.",
  ),
  FAUCET_PENDING: entry(
    "The faucet may have paid, but did not see the payment become final, or its response was lost.",
    "Check that the chain makes blocks. Repeat the request with the same requestId, or look at the address's balance before you ask again.",
  ),
} as const;

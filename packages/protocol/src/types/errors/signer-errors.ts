// Errors of `timed signer`, and of its nodes and administrators.

import { entry } from "./error-entry.ts";

const REQUEST_ERRORS = {
  SIGNER_UNREACHABLE: entry(
    "The signer does not respond, or another identity responds at its address. A node keeps following the chain, and signs again when the signer is back.",
    "Check that `timed signer` runs, that the network allows the connection, and that the address begins with the id in the signer's log.",
  ),
  SIGNER_BACKEND: entry(
    "The signer cannot use its key, for example because Vault is sealed or refuses its token.",
    "Fix what the message names. The signer and its node continue by themselves.",
  ),
  SIGNER_FORBIDDEN: entry(
    "The signer does not allow this request from this identity.",
    "A node needs its node id in the signer's --node, and gets only votes and proposals. All else needs an identity in --admin.",
  ),
  SIGNER_KEY_UNKNOWN: entry(
    "The signer does not hold this key.",
    "Compare the key reference with `time-cli signer status`, and check the signer's --key and --vault-key.",
  ),
  SIGNER_BUSY: entry(
    "Another connection with the node's identity is using the signer. It ends 5 s after its last request.",
    "If this lasts, a second node has the same node key: stop it. Before a rewind, stop the node.",
  ),
  SIGNER_AHEAD: entry(
    "The signer has signed at this height or a later one, and this node has no record of that. It signs again above that height.",
    "Nothing to do if it ends with the next block. Otherwise look for a second node with the same node key. If the whole chain was restored to an earlier block, the signer needs `time-cli signer rewind`: follow docs/guides/standalone/bucket.md#if-every-node-was-lost.",
  ),
  SIGNER_OTHER_CHAIN: entry(
    "The signer signs the votes of another chain.",
    "Check the node's genesis. If the validator has moved to that chain, run `time-cli signer serve`.",
  ),
  SIGNER_PROTOCOL: entry(
    "A request to the signer, or its response, is not valid.",
    "Check that the address is a signer's, and run the same release on both ends.",
  ),
} as const;

/** Why a request to a signer has failed. */
export type SignerFailure = keyof typeof REQUEST_ERRORS;

export const SIGNER_FAILURES = Object.keys(REQUEST_ERRORS) as readonly SignerFailure[];

export const SIGNER_ERRORS = {
  ...REQUEST_ERRORS,
  KEY_IN_SIGNER: entry(
    "The file is a key reference: a signer holds the key, and this operation cannot use it.",
    "Use `time-cli` with --signer-identity, the key file of one of the signer's administrators.",
  ),
} as const;

// action.ts for a browser, with only the codes that its programs use. Generated from catalogue.ts by `npm run gen`.
// Do not edit.

import type { ErrorCode } from "./catalogue.ts";

const ACTIONS: Partial<Record<ErrorCode, string>> = {
  CODEC_MALFORMED:
    "In a call or command, give the transaction's hex itself, not a file name; docs/reference/rpc.md has the format. For a node's file: restore it. For a peer's message: no action is needed, it was disconnected.",
  CODEC_TOO_LARGE: "The sender violates the protocol's limits; check its version.",
  KEY_FILE_DAMAGED:
    "Restore the file from its backup or Secret. An existing key file is never overwritten.",
  ADDRESS_PREFIX: "Use an address that starts with TIME0 or TIME1.",
  ADDRESS_LENGTH: "Copy the whole address.",
  ADDRESS_CHECKSUM: "Copy the address again.",
  ADDRESS_REFERENCE: "Use the address without the reference, or choose another reference.",
  ADDRESS_NETWORK: "Use TIME0 addresses on testnets and devnets, TIME1 on mainnet.",
  GENESIS_INVALID:
    "If it cannot be read, check its path and permissions. Otherwise correct that field and distribute the same file to every node. If the configuration has a different profile, correct the configuration.",
  AMOUNT_INVALID: "Write a decimal number with at most 8 digits after the point, e.g. 12.5.",
  TX_STRUCTURE: "Rebuild the transaction, and split it if it is too large.",
  TX_DUST: "Send a larger amount, or drop the output.",
  TX_INPUT_MISSING:
    "Do not pay again yet. Give the signed transaction to time-cli resume-payment, or to submit() of the SDK. They report whether it is final, or can never be.",
  TX_EXPIRED:
    "Ask getpayment whether the payment is final. If it is not, sign it again with the same payment id and a later expiry.",
  TX_WITNESS_COUNT: "Add the missing signatures, or remove those that are left over.",
  TX_SIGNATURE: "Sign again with the genesis hash of this network.",
  TX_KNOWN:
    "Do not pay again: it was accepted earlier. Follow it with time-cli wait-for-transaction.",
  TRUST_MISMATCH:
    "Compare the height and hash with a source that you trust, such as `time-cli get-block-hash HEIGHT` on your own node. For `time-cli verify`, then use another node. In a node's log: if the hash is right, its peers or data belong to another chain, so configure other peers, and drop its blocks with `timed chain drop`. If the hash is wrong, restart with the right --trust: without the flag, the node keeps the previous value.",
  TRUST_OLD:
    "Pass a newer block as --trust: `time-cli trusted-block` prints one from a node that you trust. Or add --old-trust to continue unprotected, which is the only option if the chain has no recent block.",
  CHAIN_UNPROVEN:
    "Try another node. If several agree, check the trusted block and genesis.json against a source that you trust.",
  RPC_METHOD_UNKNOWN:
    "The method `help` and docs/reference/rpc.md list the methods; compare the versions of client and node.",
  RPC_BATCH_TOO_LARGE: "Split the batch, or raise rpc.maxBatch on the node.",
  RPC_NOT_FOUND:
    "Check the id, and query a caught-up node that keeps all blocks. A payment that one node does not know may be pending or final on another: do not pay again, send the same bytes.",
  RPC_TIMEOUT:
    "Do not pay again. Check it with gettransaction; if it stays pending, check getconsensusinfo.",
  RPC_BUSY:
    "Send the same request again, after retryAfterMs if the error has it, or use another node.",
  RPC_STOPPING:
    "Check it with gettransaction, on another node or on this one after the restart. Do not pay again.",
  RPC_INTERNAL: "Look for the request's method in the node's log at level error.",
  CLI_USAGE: "Run the program with --help; each command has its own --help too.",
  CLI_CHAIN_MISMATCH: "Check --rpc-url and --genesis.",
  RPC_UNREACHABLE: "Start the node, or set its address with --rpc-url or TIME_RPC_URL.",
  RPC_BAD_ANSWER: "Check the URL, and that client and node have the same version.",
  FUNDS_INSUFFICIENT:
    "Check time-cli wallet balance and list-unspent. If only the fee is missing, the amount `all` pays everything less the fee. Before you repeat a payment, check that a pending one is not that same payment.",
  FUNDS_FRAGMENTED:
    "Merge small coins with time-cli merge-utxos and pay again, or send smaller amounts.",
  FEE_TOO_HIGH:
    "Check that a transaction of your own returns its change. Accept the fee with --max-fee, or with a maxfeerate of 0 for a raw transaction. Under rules version 1, paying from smaller coins costs less (list-unspent shows them).",
  NODE_BEHIND:
    "Use another node, or wait until time-cli status shows that it has caught up. A list that ends in the future has to wait until then.",
  COIN_UNPROVEN:
    "Pay through a node that keeps all blocks. Or, if the node is your own, add --trust-node; a dishonest node could make you pay a higher fee.",
  DEVNET_NODE_EXITED:
    "Read the last lines of its log above; the named file has the full log. To kill nodes while the others keep running, start the devnet with --restart.",
  DEVNET_FAULT:
    "Correct the request (docs/reference/sdk.md#faults). If a node did not return, read its log in the devnet's directory.",
  HISTORY_OFF: "Use another node, or set history.enabled in this node's configuration.",
  HISTORY_INCOMPLETE:
    "Use a caught-up node that keeps all blocks, or list payments from the height that the message names. Do not pay again: send the same bytes.",
  CURSOR_NETWORK:
    "Check which network the node serves. For a new network, discard the cursor, and start at height 0. A successor chain has the old balances, so the sales up to its starting block stay paid (docs/incidents/applications.md#on-a-successor).",
  CURSOR_UNDONE:
    "Take back the recorded payments whose cursors are undone, and continue after the newest cursor that is not (docs/incidents/applications.md).",
  SUBSCRIPTION_LIMIT:
    "Use another node or connection, end a subscription, or raise that limit on the node.",
  PAYMENT_PENDING:
    "Do not pay again. Give the hex that send printed to time-cli resume-payment, which waits for the same payment and cannot pay twice, or to time-cli cancel-payment.",
  PAYMENT_UNKNOWN:
    "Do not pay again. Give the hex that send printed to time-cli resume-payment, which waits for the same payment and cannot pay twice, or to time-cli cancel-payment.",
  PAYMENT_CONFLICT:
    "Nothing was paid. To pay, run send again, with the same --idempotency-key if it had one.",
  PAYMENT_CANCELLED: "Nothing was paid. To pay after all, use a new --idempotency-key.",
  PAYMENT_NOT_STARTED:
    "Nothing was paid. Check that the nodes respond, and pay again or allow more time.",
  RULES_TOO_OLD:
    "Upgrade all nodes, and let the validators vote: time-cli governance propose --rules-version 4, or spec.rules.version on Kubernetes. Until then, keep paying with the client of 0.3.0.",
  PAYMENT_STORE:
    "An earlier run may have paid, so do not delete the record or use another key. Restore the directory from a backup, or make it writable, and run the same command again (docs/guides/applications/payments.md#if-the-store-fails).",
  IDEMPOTENCY_MISMATCH:
    "This run paid nothing. A new --idempotency-key would pay every row again, so use one only for the rows that the earlier payment does not pay. On a successor chain, the earlier payment may be in the balances already (docs/incidents/applications.md#on-a-successor).",
  IDEMPOTENCY_UNKNOWN: "Repeat the command that made the payment, with the same idempotency key.",
  SIGNER_FAILED:
    "Nothing was sent with it. sign() must return the Ed25519 signature of its first argument by publicKey.",
  SDK_USAGE: "Fix the argument that the message names.",
  KEY_NOT_OWNER: "Sign with the key or wallet of the address that the message names.",
  NOTHING_TO_MERGE: "Nothing needs to be done. To merge fewer coins, lower the minimum.",
  PHRASE_INVALID: "Compare the words, and their order, with your written copy.",
  PASSPHRASE_WRONG:
    "Try again. If the passphrase is lost, make a new file from the recovery phrase with time-cli wallet restore.",
  WALLET_FILE_DAMAGED:
    "Use none of its addresses. Take the file from a backup, or make a new one from the recovery phrase with time-cli wallet restore.",
  FAUCET_UNREACHABLE:
    "Use the faucet's URL that `timed devnet` printed, or that of the network's faucet Service. In a browser this is also the error of a lost response, so look at the balance before you ask again.",
  FAUCET_LIMIT: "Ask for less, or again after the time in the message.",
  FAUCET_BUSY: "Ask again in a second. If this lasts, check that the chain makes blocks.",
  FAUCET_PENDING:
    "Check that the chain makes blocks. Repeat the request with the same requestId, or look at the address's balance before you ask again.",
  FORMAT_VERSION:
    "Run the release that wrote it. Never remove a sign state or a halt marker. Removing peers.json loses only the saved addresses.",
  CHAOS_EXPERIMENT:
    "Correct each listed field; docs/guides/testing/tutorial.md#write-an-experiment and docs/guides/testing/experiments.md#test-your-alerts show them.",
};

export const findAction = (code: ErrorCode): string =>
  ACTIONS[code] ?? `See ${code} in docs/reference/errors.md.`;

// Error codes of the configuration, listeners, RPC, admin API, time-cli and the devnet.

import { type ErrorEntry, entry } from "./error-entry.ts";

export const API_ERRORS = {
  // configuration and listeners
  CONFIG_INVALID: entry(
    "The configuration has an unknown key or an invalid value.",
    "Correct each listed key at its source; docs/reference/config.md lists every key.",
  ),
  CONFIG_UNREADABLE: entry(
    "The configuration file cannot be read.",
    "Check the path and its permissions, or name another file with --config.",
  ),
  PORT_IN_USE: entry(
    "Another process is listening on this address and port.",
    "Stop that process (ss -ltnp shows it) or configure another port.",
  ),
  PORT_DENIED: entry(
    "This user is not permitted to listen on the port.",
    "Use a port above 1023, or grant the process CAP_NET_BIND_SERVICE.",
  ),
  HOST_UNAVAILABLE: entry(
    "The listen host is not an address of this machine.",
    "Use 0.0.0.0, 127.0.0.1 or an address that `ip addr` lists.",
  ),
  // RPC
  RPC_PARSE: entry(
    "The request body is not JSON.",
    "Send one JSON-RPC 2.0 object. A POST may also hold an array of them.",
  ),
  RPC_INVALID_REQUEST: entry(
    "The JSON is not a JSON-RPC 2.0 request.",
    'Send {"jsonrpc":"2.0","id":1,"method":"getblockcount","params":[]}.',
  ),
  RPC_METHOD_UNKNOWN: entry(
    "The node has no RPC method with this name.",
    "The method `help` and docs/reference/rpc.md list the methods; compare the versions of client and node.",
  ),
  RPC_INVALID_PARAMS: entry(
    "The parameters are invalid for this method.",
    "Compare them with `time-cli rpc-help METHOD` or docs/reference/rpc.md; on a WebSocket, with docs/reference/subscriptions.md.",
  ),
  RPC_BODY_TOO_LARGE: entry(
    "The request body exceeds rpc.maxBodyBytes.",
    "Send smaller requests, or raise rpc.maxBodyBytes on the node.",
  ),
  RPC_BATCH_TOO_LARGE: entry(
    "The batch holds more requests than rpc.maxBatch.",
    "Split the batch, or raise rpc.maxBatch on the node.",
  ),
  RPC_ANSWER_TOO_LARGE: entry(
    "The response, or all responses of a batch together, would exceed 8 MiB. Or a list that is never cut would be too long.",
    "Request less: a smaller limit, a lower verbosity, or a smaller batch.",
  ),
  RPC_NOT_FOUND: entry(
    "The node does not know this block or transaction.",
    "Check the id, and query a caught-up node that keeps all blocks. A payment that one node does not know may be pending or final on another: do not pay again, send the same bytes.",
  ),
  RPC_TIMEOUT: entry(
    "The transaction did not become final within the timeout.",
    "Do not pay again. Check it with gettransaction; if it stays pending, check getconsensusinfo.",
  ),
  RPC_BUSY: entry(
    "The network cannot finalize more payments now, so this call admitted none. Or the client or the node has reached its limit of requests in progress, of calls waiting for transactions, or of response bytes waiting to be read.",
    "Send the same request again, after retryAfterMs if the error has it, or use another node.",
  ),
  RPC_STOPPING: entry(
    "The node is shutting down. The transaction may still become final.",
    "Check it with gettransaction, on another node or on this one after the restart. Do not pay again.",
  ),
  RPC_INTERNAL: entry(
    "The request failed inside the node; its log has the cause.",
    "Look for the request's method in the node's log at level error.",
  ),
  // admin API
  ADMIN_TOKEN_FILE: entry(
    "The admin token cannot be read, or is not one line of 32 to 512 printable characters.",
    "Create one, e.g. with `openssl rand -hex 32 > admin-token`, run chmod 600 on it, and set admin.tokenFile to its path.",
  ),
  ADMIN_UNAUTHORIZED: entry(
    "The request's admin token is missing or wrong.",
    "Call the admin API, not the RPC port, with the token from the node's admin.tokenFile: `time-cli … --token-file FILE`, or the header Authorization: Bearer TOKEN.",
  ),
  ADMIN_REQUEST: entry(
    "The admin request has an unknown path or method, or an invalid body.",
    "Compare it with docs/reference/admin.md.",
  ),
  ADMIN_NOT_FOUND: entry(
    "There is no such link or ban, so nothing was changed.",
    "List the current ones with `time-cli get-peer-info` and `time-cli list-banned`.",
  ),
  FAULT_REFUSED: entry(
    "This fault cannot be injected into this node.",
    "The message says why; `time-cli list-faults` shows the active faults.",
  ),
  ADMIN_UNREACHABLE: entry(
    "The admin address is unreachable, or does not serve the admin API.",
    "Check --admin-url (TIME_ADMIN_URL), and that the node has admin.tokenFile set. The node logs its admin address at startup.",
  ),
  ADMIN_IDENTITY: entry(
    "The server at the admin address does not have the expected node id. The token was not sent.",
    "Check --admin-url and --node-id; the node's /status has its node id.",
  ),
  // time-cli
  CLI_USAGE: entry(
    "The command line is not valid.",
    "Run the program with --help; each command has its own --help too.",
  ),
  CLI_FILE_EXISTS: entry(
    "The output file exists. It is never overwritten.",
    "Name another file, or move the existing one away first.",
  ),
  CLI_FILE: entry(
    "A file cannot be read or written.",
    "Check the path, the directory and the permissions.",
  ),
  VALIDATOR_NODE_ABSENT: entry(
    "The validator's own node could not be confirmed as running with its keys and caught up. Nothing was sent.",
    "Start it with the registered node key and validator key, let it catch up, and pass its address as --rpc-url.",
  ),
  VALIDATOR_KEY_WAITS: entry(
    "The validator's key may not sign yet. If it became active now, it would count as a failed validator and could halt the chain. Nothing was sent.",
    "Wait until its node is connected to more than two thirds of the validators, and try again. If that is impossible and the key has never signed: stop the node, run `timed init --signed-up-to 0`, and start it. If keys.signAboveHeight blocks the key, wait for that height.",
  ),
  VALIDATOR_NEEDED: entry(
    "Without this validator, too few of the others are signing to form a quorum. The chain would halt, and no block could undo the exit. Nothing was sent.",
    "Bring the validators that are not signing back, or let them leave first. If they are in fact running, add --force.",
  ),
  VALIDATOR_UNAPPROVED: entry(
    "The chain admits by vote, and too few validators approve this candidate. Nothing was sent.",
    "Send the command in the message to the validators, and try again once they have run it. `time-cli validator candidates` shows whose approval is missing.",
  ),
  VALIDATOR_UNKNOWN: entry(
    "No validator has this node id, node key or validator key. The chain forgets a replaced key after the evidence age. Nothing was sent.",
    "Name the validator by its node id, which never changes. `time-cli validator status` lists the ids.",
  ),
  NEXT_KEY_NOT_LOADED: entry(
    "The validator's own node could not be confirmed as holding both keys. It would sign nothing from the key change until it is restarted with the new key. Nothing was sent.",
    "Set keys.nextValidatorKeyFile to the new key, restart the node, and pass its address as --rpc-url. Or accept the gap with --skip-node-check.",
  ),
  CLI_CHAIN_MISMATCH: entry(
    "The node serves a different chain than expected.",
    "Check --rpc-url and --genesis.",
  ),
  RPC_UNREACHABLE: entry(
    "No TimeCoin node responds at the RPC address.",
    "Start the node, or set its address with --rpc-url or TIME_RPC_URL.",
  ),
  RPC_BAD_ANSWER: entry(
    "The server at the RPC address is not a TimeCoin node, or runs a different version.",
    "Check the URL, and that client and node have the same version.",
  ),
  WALLET_NEEDS_TOKEN: entry(
    "The call uses the node's wallet, so it needs the admin token, even on loopback.",
    "Send the call with the token to the admin API's /rpc (`time-cli … --token-file FILE`). Or name an address, or pay from a key file.",
  ),
  WALLET_UNUSABLE: entry(
    "The node lacks a key that the request needs.",
    "Set admin.walletKeyFile to a separate, funded key, and keys.validatorKeyFile to the validator's key. Then restart the node.",
  ),
  FUNDS_INSUFFICIENT: entry(
    "The balance of the paying addresses does not cover the amount and the fee.",
    "Check time-cli wallet balance and list-unspent. If only the fee is missing, the amount `all` pays everything less the fee. Before you repeat a payment, check that a pending one is not that same payment.",
  ),
  FUNDS_FRAGMENTED: entry(
    "The amount needs more inputs than one transaction may have.",
    "Merge small coins with time-cli merge-utxos and pay again, or send smaller amounts.",
  ),
  FEE_TOO_HIGH: entry(
    "The fee exceeds --max-fee or the RPC parameter maxfeerate. Without --max-fee, the limit is 1 % of the amount or 0.1 TIME, whichever is more, and --fee may be at most 0.1 TIME.",
    "Check that a transaction of your own returns its change. Accept the fee with --max-fee, or with a maxfeerate of 0 for a raw transaction. Under rules version 1, paying from smaller coins costs less (list-unspent shows them).",
  ),
  VOTE_REFUSED: entry(
    "The chain does not accept this approval now. Nothing was paid.",
    "`time-cli governance status` shows the active rules, the open proposals and what a first vote waits for (docs/guides/production/rules.md#change-the-rules-without-kubernetes). `time-cli validator candidates` shows the votes on members.",
  ),
  PROPOSAL_UNKNOWN: entry(
    "No open proposal has this id. It may have won the vote, or its approvals may have ended.",
    "`time-cli governance status` shows the active rules and the open proposals.",
  ),
  NODE_BEHIND: entry(
    "The node is still catching up, or has not reached the block or time that the call names.",
    "Use another node, or wait until time-cli status shows that it has caught up. A list that ends in the future has to wait until then.",
  ),
  COIN_UNPROVEN: entry(
    "The node no longer has the transaction that created a coin, so the coin's value cannot be verified, and the payment needs that coin. This happens under rules before version 4, on nodes that joined by snapshot or prune blocks.",
    "Pay through a node that keeps all blocks. Or, if the node is your own, add --trust-node; a dishonest node could make you pay a higher fee.",
  ),
  // devnet
  DEVNET_STOP: entry(
    "A devnet node did not stop in time and was killed.",
    "Nothing is lost. If it happens again, read the end of that node's log.",
  ),
  DEVNET_DIRECTORY: entry(
    "The devnet's directory is not empty or cannot be used.",
    "Name an empty or new directory with --dir.",
  ),
  DEVNET_NODE_EXITED: entry(
    "A devnet node exited unexpectedly, which stopped the devnet.",
    "Read the last lines of its log above; the named file has the full log. To kill nodes while the others keep running, start the devnet with --restart.",
  ),
  DEVNET_FAULT: entry(
    "A devnet could not cause or end the fault that a test requested.",
    "Correct the request (docs/reference/sdk.md#faults). If a node did not return, read its log in the devnet's directory.",
  ),
  DEVNET_NO_BLOCK: entry(
    "The devnet produced no block in time.",
    "Read the nodes' logs in the named directory. On a busy machine, start fewer nodes, or give timed devnet a longer --first-block-timeout.",
  ),
} as const satisfies Record<string, ErrorEntry>;

// Errors of wallets and of the SDK.

import { entry } from "./error-entry.ts";

export const WALLET_ERRORS = {
  SDK_USAGE: entry(
    "A function of the SDK got an argument that it cannot use.",
    "Fix the argument that the message names.",
  ),
  KEY_NOT_OWNER: entry(
    "A payment spends a coin that none of the given keys owns, or a withdrawal names a validator that none of them owns.",
    "Sign with the key or wallet of the address that the message names.",
  ),
  NOTHING_TO_MERGE: entry(
    "There are fewer coins than a merge needs.",
    "Nothing needs to be done. To merge fewer coins, lower the minimum.",
  ),
  PHRASE_INVALID: entry(
    "The words are not a BIP39 recovery phrase in English.",
    "Compare the words, and their order, with your written copy.",
  ),
  PASSPHRASE_WRONG: entry(
    "The passphrase does not open the wallet file.",
    "Try again. If the passphrase is lost, make a new file from the recovery phrase with time-cli wallet restore.",
  ),
  WALLET_FILE_DAMAGED: entry(
    "The wallet file is damaged, was edited, or has the format of another release.",
    "Use none of its addresses. Take the file from a backup, or make a new one from the recovery phrase with time-cli wallet restore.",
  ),
  WALLET_FILE_BUSY: entry(
    "Another command is changing the wallet file, or was killed while it did. This command changed nothing.",
    "Run the command again. If the message names a lock file and no other command runs, delete the lock file first.",
  ),
  RECEIVERS_INVALID: entry(
    "A list of receivers cannot be read without guessing. Nothing was paid.",
    "Fix the line that the message names. Each line has an address and an amount in TIME, such as 1234.5.",
  ),
  DRAFT_INVALID: entry(
    "The file is not a draft of a payment, or a proof in it is false. Nothing was signed.",
    "Make the draft again with time-cli draft-payment. If a proof is false again, do not trust the machine that makes it.",
  ),
  DRAFT_UNPROVEN: entry(
    "A draft does not prove the value of a coin, so the real fee could be higher than it seems. Nothing was signed.",
    "For a genesis coin, add --genesis. Otherwise make the draft at a node that has all blocks, or accept its values with --trust-draft.",
  ),
  WALLET_PAYMENTS_OFF: entry(
    "The node does not send its wallet's coins to other addresses.",
    "Set admin.allowPayments to true and restart the node. Anyone with the admin token can then take all coins of admin.walletKeyFile. Or pay with time-cli send --key.",
  ),
  WALLET_RECORD: entry(
    "The node cannot read sent-payments.json, which has the payments that its wallet made before 0.4.0, and without which a repeated call would pay twice.",
    "Fix the file or the disk. If you delete the file, repeat no sendtoaddress from before the upgrade.",
  ),
  PAYMENT_REPEATED: entry(
    "The node's wallet made an equal payment in the last ten minutes, so this call may be a repeat. Or it repeats a merge whose figures are pruned. No second payment was made.",
    "If it is a repeat, follow the txid in the message. To pay a second time, give the call a new requestId.",
  ),
  NODE_PAYMENT_UNKNOWN: entry(
    "The node's wallet was asked to pay, and may have paid: its response was lost, or the payment did not become final while the call waited.",
    "Repeat the call with the request id in the message. That cannot pay twice. If the message has none, give its txid to time-cli resume-payment.",
  ),
} as const;

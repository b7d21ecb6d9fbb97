// The commands that pay: `send`, `send-many` and `merge-utxos`. With --key, send-command.ts makes the payment. Under the
// original node's names they also work without it, and then the node's wallet pays (node-pay.ts).

import { formatTime } from "@timecoin/protocol/codec/amount";
import { addressOf, decodeAddress } from "@timecoin/protocol/crypto/address";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { MAX_COINS } from "@timecoin/sdk/draft/build-transfer";
import { MAX_ADDRESSES } from "@timecoin/sdk/keys/wallet-file";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { spendingOf } from "../receivers.ts";
import { readKeyring } from "../wallet-store.ts";
import { amountOf, clientOf, warn } from "./command-tools.ts";
import { addNodePayOptions, payByNode, refuseOtherMode } from "./node-pay.ts";
import { networkOf } from "./request-tools.ts";
import {
  addIdempotencyOptions,
  addPayOptions,
  CSV_OPTION,
  pay,
  type SendOptions,
} from "./send-command.ts";

const ORIGINAL_SEND = "send-to-address";

type AnyPayer = Omit<SendOptions, "key"> & { readonly key?: string };

interface MergeOptions extends AnyPayer {
  readonly minCount: number;
  readonly maxCount: number;
  readonly address?: string;
}

async function send(
  io: CliIo,
  [to, amount]: readonly [string, string],
  options: AnyPayer,
  command: Command,
): Promise<void> {
  const { key } = options;
  // A token in the environment must not turn a forgotten --key into a payment by the node.
  if (key === undefined && command.parent?.args[0] !== ORIGINAL_SEND)
    throw new CodedError("CLI_USAGE", "required option '--key <file>' not specified");
  refuseOtherMode(command, key !== undefined);
  if (key !== undefined)
    return await pay(io, { spending: spendingOf([to, amount]) }, { ...options, key }, command);
  const terms = { address: to.trim(), amount: formatTime(amountOf(amount)) };
  await payByNode(io, command, "sendtoaddress", terms);
}

/** The index of an address among the keys of a file. */
async function keyIndexOf(
  io: CliIo,
  command: Command,
  file: string,
  address: string,
): Promise<number> {
  const network = await networkOf(clientOf(io, command));
  orThrow(decodeAddress(address, network), `address ${address} `);
  const index = readKeyring(file).publicKeys.findIndex(
    (key) => addressOf(key, network) === address,
  );
  if (index >= 0) return index;
  throw new CodedError("KEY_NOT_OWNER", `${file} has no key for ${address}`);
}

async function merge(io: CliIo, options: MergeOptions, command: Command): Promise<void> {
  const { key, minCount, maxCount } = options;
  const address = options.address?.trim();
  refuseOtherMode(command, key !== undefined);
  if (key === undefined)
    return await payByNode(io, command, "mergeutxos", {
      min_count: minCount,
      max_count: maxCount,
      address,
    });
  if (maxCount > MAX_COINS) warn(io, command, `one payment merges at most ${MAX_COINS} coins`);
  const spending = { kind: "merge", minCoins: minCount, maxCoins: maxCount } as const;
  const onlyKey = address === undefined ? undefined : await keyIndexOf(io, command, key, address);
  await pay(io, { spending, onlyKey }, { ...options, key }, command);
}

export function addPaymentCommands(program: Command, io: CliIo): void {
  const one = program
    .command("send <address> <amount>")
    .alias(ORIGINAL_SEND)
    .description(
      "pay an amount in TIME, or `all` less the fee, and wait until it is final. As send-to-address without --key, the node's wallet pays",
    );
  addNodePayOptions(addIdempotencyOptions(addPayOptions(one, false)), io).action(
    (to: string, amount: string, options: AnyPayer, command: Command) =>
      send(io, [to, amount], options, command),
  );
  const many = program
    .command("send-many [address-and-amount...]")
    .description("pay several receivers in one transaction")
    .option(...CSV_OPTION);
  addIdempotencyOptions(addPayOptions(many)).action(
    (words: string[], options: SendOptions & { readonly csv?: string }, command: Command) => {
      const spending = spendingOf(words, options.csv, (message) => warn(io, command, message));
      return pay(io, { spending }, options, command);
    },
  );
  for (const command of [one, many])
    command.option(
      "--gap <addresses>",
      "for `all` from a wallet file: end the search for coins at later addresses after this many unused ones in a row. A node without the full history needs it",
      wholeNumber(1, MAX_ADDRESSES),
    );
  const coins = wholeNumber(2, 1_000_000);
  const merging = program
    .command("merge-utxos")
    .description("turn the smallest coins into one. Without --key, those of the node's wallet")
    .option("-m, --min-count <coins>", "fail if there are fewer coins", coins, 2)
    .option(
      "-x, --max-count <coins>",
      `merge at most this many; a payment takes ${MAX_COINS}`,
      coins,
      100,
    )
    .option("-a, --address <address>", "only the coins of this address");
  addNodePayOptions(addIdempotencyOptions(addPayOptions(merging, false)), io).action(
    (options: MergeOptions, command: Command) => merge(io, options, command),
  );
}

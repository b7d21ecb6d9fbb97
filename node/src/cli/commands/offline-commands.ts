// `time-cli draft-payment` and `sign-payment`: a machine with a node drafts a payment from addresses alone, and a machine
// with the keys verifies and signs it. Neither submits anything. A draft has one txid, however often it is signed or sent.

import { formatTime, MAX_SATOSHI } from "@timecoin/protocol/codec/amount";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { parseGenesisFor } from "@timecoin/protocol/genesis";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { decodeText, plainHex } from "@timecoin/protocol/types/user-text";
import { readUpTo } from "@timecoin/runtime/bounded-read";
import { readText, writeNewFile } from "@timecoin/runtime/local-files";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import { formatDraft, paymentIn, showTerms } from "@timecoin/sdk/draft/draft-file";
import { type ProvenBody, proveBody } from "@timecoin/sdk/draft/draft-transfer";
import {
  MAX_DRAFT_BYTES,
  parseDraft,
  type Review,
  reviewDraft,
} from "@timecoin/sdk/draft/review-draft";
import { signWithKeys } from "@timecoin/sdk/keys/signer";
import { looksLikeWallet } from "@timecoin/sdk/keys/wallet-file";
import { draftPayment } from "@timecoin/sdk/pay/make-payment";
import { openRoute } from "@timecoin/sdk/pay/payment-route";
import { type Command, Option } from "commander";
import type { CliIo } from "../cli-io.ts";
import { readGenesisFor } from "../genesis-source.ts";
import { inWords } from "../in-words.ts";
import { spendingOf } from "../receivers.ts";
import { addPassphraseOption, type PassphraseOptions } from "../secrets.ts";
import { type IdentityOptions, identityOption } from "../stored-key.ts";
import { addressesIn, isAddress, readKeyring, refuseExisting, wipeKeys } from "../wallet-store.ts";
import { amountOf, clientOf, isJson, show, warn } from "./command-tools.ts";
import {
  addTermOptions,
  CSV_OPTION,
  feesOf,
  MAX_FEE_OPTION,
  rowsOf,
  type TermOptions,
} from "./send-command.ts";

const FILE_MODE = 0o644;

interface DraftOptions extends TermOptions {
  readonly from: readonly string[];
  readonly out: string;
  readonly csv?: string;
  readonly raw?: string;
  readonly listedOnly?: true;
}

interface SignOptions extends PassphraseOptions, IdentityOptions {
  readonly key: string;
  readonly out?: string;
  readonly genesis?: string;
  readonly maxFee?: string;
  readonly trustDraft: boolean;
  readonly dryRun: boolean;
}

/** Only the phrase gives a wallet's later addresses, and only a node knows their coins. Neither machine has both. */
function refuseAllOfWallet(sources: readonly string[]): void {
  const wallet = sources.find((source) => !isAddress(source) && looksLikeWallet(readText(source)));
  if (wallet === undefined) return;
  throw new CodedError(
    "CLI_USAGE",
    `a draft of \`all\` cannot find coins on addresses of the same phrase that ${wallet} does not list`,
    {
      action:
        "To draft only the coins of the listed addresses, add --listed-only, and keep the phrase. To empty the wallet, run `time-cli send ADDRESS all`, which searches the later addresses.",
    },
  );
}

function summaryOf({ draft, receivers, change }: Review): Readonly<Record<string, unknown>> {
  const terms = showTerms(draft)?.terms;
  return {
    txid: toHex(txidOf(draft.body)),
    genesisHash: toHex(draft.genesisHash),
    inputs: draft.inputs.length,
    fee: formatTime(draft.fee),
    ...(terms && { from: terms.payer, paymentId: terms.paymentId, expiresAtMs: terms.expiresAtMs }),
    receivers: rowsOf(receivers, draft.network),
    change: rowsOf(change, draft.network),
  };
}

async function writeDraft(
  io: CliIo,
  words: readonly string[],
  options: DraftOptions,
  command: Command,
): Promise<void> {
  const { raw, out } = options;
  if (raw !== undefined && words.length > 0)
    throw new CodedError("CLI_USAGE", "--raw has its receivers already");
  const order =
    raw === undefined
      ? spendingOf(words, options.csv, (message) => warn(io, command, message))
      : paymentIn(plainHex(raw));
  if ("kind" in order && order.kind === "all" && !options.listedOnly)
    refuseAllOfWallet(options.from);
  refuseExisting(out);
  const [fees, client] = [feesOf(options), clientOf(io, command)];
  const genesis =
    options.genesis === undefined ? undefined : await readGenesisFor(client, options.genesis);
  const route = await openRoute(client, {
    genesis,
    isNodeTrusted: options.trustNode,
    nowMs: io.nowMs,
  });
  const addresses = options.from.flatMap((source) => addressesIn(source, route.network));
  const draft =
    "kind" in order
      ? await draftPayment(route, { ...fees, addresses, spending: order })
      : await proveBody(route, order, addresses);
  // draftPayment has applied the fee limit already.
  const maxFee = "kind" in order ? MAX_SATOSHI : fees.maxFee;
  const review = reviewDraft(draft, { own: addresses, genesis, maxFee, isTrusted: true });
  writeNewFile(out, formatDraft(draft), FILE_MODE);
  show(io, command, { file: out, ...summaryOf(review) });
}

function readDraft(path: string): ProvenBody {
  let text: string;
  try {
    text = decodeText(readUpTo(path, MAX_DRAFT_BYTES));
  } catch (cause) {
    throw new CodedError("CLI_FILE", `${path}: ${reasonOf(cause)}`, { cause });
  }
  if (!/^[0-9a-f]+$/.test(plainHex(text))) return parseDraft(text, path);
  const reason = `${path} is a bare transaction, which does not show what its coins are worth. Make a draft of it with draft-payment --raw`;
  throw new CodedError("DRAFT_INVALID", reason);
}

async function signPayment(
  io: CliIo,
  path: string,
  options: SignOptions,
  command: Command,
): Promise<void> {
  const { out, genesis } = options;
  const draft = readDraft(path);
  if (genesis === undefined && !options.dryRun)
    throw new CodedError(
      "CLI_USAGE",
      "give --genesis with the genesis.json of your network. Otherwise the draft would choose the network on which the signature is valid",
    );
  const keyring = readKeyring(options.key);
  if (out !== undefined) refuseExisting(out);
  const review = reviewDraft(draft, {
    own: keyring.publicKeys.map((publicKey) => addressOf(publicKey, draft.network)),
    genesis:
      genesis === undefined
        ? undefined
        : orThrow(parseGenesisFor(toHex(draft.genesisHash), readText(genesis)), `${genesis}: `),
    maxFee: options.maxFee === undefined ? undefined : amountOf(options.maxFee),
    isTrusted: options.trustDraft,
  });
  const summary = summaryOf(review);
  if (review.unproven > 0)
    warn(
      io,
      command,
      `nothing proves the value of ${review.unproven} of the coins, so the fee may be higher`,
    );
  if ((draft.body.terms?.expiresAtMs ?? Infinity) <= io.nowMs())
    warn(io, command, "by this machine's clock, the draft has expired");
  if (options.dryRun) return show(io, command, summary);
  // Before the prompt, so that the user can still decline.
  if (!isJson(command)) io.out(formatForPeople(inWords(summary)));
  const { keys } = await keyring.unlock(io, options);
  const { hex } = await signWithKeys(review.draft, keys).finally(() => wipeKeys(keys));
  if (out !== undefined) writeNewFile(out, `${hex}\n`, FILE_MODE);
  const signed = out === undefined ? { hex } : { file: out };
  show(io, command, { ...summary, ...signed }, formatForPeople(signed));
}

export function addOfflineCommands(program: Command, io: CliIo): void {
  addTermOptions(
    program
      .command("draft-payment [address-and-amount...]")
      .description("write a payment to a file for sign-payment; needs a node, and no key")
      .requiredOption(
        "--from <address-or-file>",
        "an address that pays, or a wallet or key file; may be repeated. The first address always signs",
        (source: string, before: readonly string[] | undefined) => [...(before ?? []), source],
      )
      .requiredOption("--out <file>", "the draft; never overwrites a file")
      .option(...CSV_OPTION)
      .option(
        "--listed-only",
        "for `all` from a wallet file: take only the addresses that the file lists",
      )
      .addOption(
        new Option(
          "--raw <hex>",
          "take this unsigned transaction, as createrawtransaction returns it",
        ).conflicts(["csv", "fee"]),
      ),
  ).action((words: string[], options: DraftOptions, command: Command) =>
    writeDraft(io, words, options, command),
  );
  addPassphraseOption(
    program
      .command("sign-payment <draft>")
      .description("verify, show and sign a draft, for send-raw-transaction; needs no node")
      .requiredOption("--key <file>", "key file, wallet file or key reference that pays")
      .addOption(identityOption()),
  )
    .option("--out <file>", "write the signed transaction there as hex; never overwrites a file")
    .option(
      "--genesis <file>",
      "genesis.json of the network to sign for; required, except with --dry-run",
    )
    .option(...MAX_FEE_OPTION)
    .option(
      "--trust-draft",
      "accept the stated value of a coin that has no proof. A draft needs no proofs if it states its fee, as under rules version 4",
      false,
    )
    .option("--dry-run", "verify and show only", false)
    .action((path: string, options: SignOptions, command: Command) =>
      signPayment(io, path, options, command),
    );
}

// The payment of every command with --key: pays with the keys of that file and, by default, waits for finality.

import { existsSync, realpathSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { formatTime } from "@timecoin/protocol/codec/amount";
import { toHex } from "@timecoin/protocol/codec/hex";
import { type AddressNetwork, addressOf, decodeReceiver } from "@timecoin/protocol/crypto/address";
import { CodedError, faultsOf, orThrow } from "@timecoin/protocol/types/errors";
import { secondsOption } from "@timecoin/runtime/duration-option";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import { RemoteError } from "@timecoin/sdk/client/rpc-client";
import type {
  AsyncValidatorRequest,
  DraftOrder,
  FeeTerms,
  Receiver,
  Spending,
} from "@timecoin/sdk/draft/draft-transfer";
import { type PreparedTransfer, transferOf } from "@timecoin/sdk/draft/send-transfer";
import { findPayment } from "@timecoin/sdk/pay/find-payment";
import { draftPayment, makePayment, preparePayment } from "@timecoin/sdk/pay/make-payment";
import { IdempotencyKey } from "@timecoin/sdk/records/payment-store";
import { validate } from "@timecoin/sdk/validate";
import { type Command, Option } from "commander";
import type { CliIo } from "../cli-io.ts";
import { addPassphraseOption, type PassphraseOptions } from "../secrets.ts";
import { type IdentityOptions, identityOption } from "../stored-key.ts";
import { refuseUnlistedCoins } from "../unlisted-coins.ts";
import { type OpenKeyring, readKeyring, type UnlockedKey, wipeKeys } from "../wallet-store.ts";
import { amountOf, show, warn } from "./command-tools.ts";
import { forPeople, PaymentSession } from "./payment-session.ts";
import { TRUST_OPTION, type TrustOptions } from "./trust-option.ts";

export interface TermOptions {
  readonly fee: string;
  readonly maxFee?: string;
  readonly genesis?: string;
  readonly trustNode: boolean;
}

export interface KeyOptions extends TermOptions, TrustOptions, PassphraseOptions, IdentityOptions {
  readonly key: string;
  readonly timeout: number;
  readonly idempotencyKey?: string | undefined;
  /** The same as `idempotencyKey`, under the name that the node's wallet has for it. */
  readonly requestId?: string;
  readonly paymentsDir?: string | undefined;
}

export interface SendOptions extends KeyOptions {
  readonly wait: boolean;
  readonly preview?: true;
  readonly dryRun?: true;
  readonly signOnly?: true;
  readonly gap?: number;
}

/** @throws CodedError CLI_USAGE */
export function idempotencyKeyOf({
  idempotencyKey,
  requestId,
}: Pick<KeyOptions, "idempotencyKey" | "requestId">): string | undefined {
  if (idempotencyKey !== undefined && requestId !== undefined)
    throw new CodedError("CLI_USAGE", "give --idempotency-key or --request-id, not both");
  const given = idempotencyKey ?? requestId;
  if (given === undefined) return undefined;
  const parsed = validate(IdempotencyKey, given);
  if (parsed.success) return parsed.data;
  throw new CodedError("CLI_USAGE", `--idempotency-key: ${faultsOf(parsed.error)}`);
}

/**
 * The records that are shared with time-cli 0.3.0: the named directory, or the one beside the key file if it exists.
 * Every path to one key file leads to the same records.
 */
export function paymentsDirOf({
  key,
  paymentsDir,
}: Pick<KeyOptions, "key" | "paymentsDir">): string | undefined {
  if (paymentsDir === "") throw new CodedError("CLI_USAGE", "--payments-dir is empty");
  if (paymentsDir !== undefined) return resolve(paymentsDir);
  if (statSync(key, { throwIfNoEntry: false })?.isFile() !== true) return undefined;
  const beside = `${realpathSync(key)}.payments`;
  return existsSync(beside) ? beside : undefined;
}

export const feesOf = ({ fee, maxFee }: TermOptions): FeeTerms => ({
  leastFee: amountOf(fee),
  maxFee: maxFee === undefined ? undefined : amountOf(maxFee),
});

type RequestContext = Parameters<AsyncValidatorRequest["payloadFor"]>[0];

/** A validator request that a payment carries. It may sign with the payer's keys, so that a wallet is unlocked once. */
export interface CarriedRequest extends Pick<AsyncValidatorRequest, "locked"> {
  readonly payloadFor: (
    context: RequestContext,
    paying?: readonly UnlockedKey[],
  ) => ReturnType<AsyncValidatorRequest["payloadFor"]>;
}

interface Order {
  readonly spending: Spending;
  readonly validatorRequest?: CarriedRequest;
  /** Only the key with this index pays. */
  readonly onlyKey?: number | undefined;
}

/** The keys of --key that pay an order. A wallet is unlocked once, and only if something must be signed. */
class PayingKeys implements Disposable {
  readonly publicKeys: readonly Uint8Array[];
  readonly #io: CliIo;
  readonly #options: SendOptions;
  readonly #order: Order;
  readonly #keyring: ReturnType<typeof readKeyring>;
  #open: OpenKeyring | undefined;
  #unlocking: Promise<readonly UnlockedKey[]> | undefined;

  constructor(io: CliIo, options: SendOptions, order: Order) {
    [this.#io, this.#options, this.#order] = [io, options, order];
    this.#keyring = readKeyring(options.key);
    this.publicKeys = this.#payingAmong(this.#keyring.publicKeys);
  }

  #payingAmong<T>(keys: readonly T[]): readonly T[] {
    return keys.filter((_, index) => index === (this.#order.onlyKey ?? index));
  }

  /** @throws CodedError also if the order pays `all`, and the file's phrase has coins that its keys cannot spend. */
  unlock({ route, timeout }: PaymentSession): Promise<readonly UnlockedKey[]> {
    this.#unlocking ??= timeout.exclude(async () => {
      const { key: file, gap } = this.#options;
      this.#open = await this.#keyring.unlock(this.#io, this.#options);
      const { keys, phrase } = this.#open;
      if (this.#order.spending.kind === "all" && phrase !== undefined)
        await refuseUnlistedCoins(route.client, { file, phrase, known: keys.length }, gap);
      return this.#payingAmong(keys);
    });
    return this.#unlocking;
  }

  [Symbol.dispose](): void {
    wipeKeys(this.#open?.keys ?? []);
  }
}

function signedWarning({ expiresAtMs }: PreparedTransfer): string {
  const end =
    expiresAtMs === undefined
      ? ", and it never expires"
      : ` until ${new Date(expiresAtMs).toISOString()}`;
  return `the hex of --sign-only is a signed transaction. Anyone who has it can submit it${end}`;
}

export async function pay(
  io: CliIo,
  order: Order,
  options: SendOptions,
  command: Command,
): Promise<void> {
  const idempotencyKey = idempotencyKeyOf(options);
  if (options.paymentsDir !== undefined && idempotencyKey === undefined)
    throw new CodedError("CLI_USAGE", "--payments-dir needs --idempotency-key");
  using keys = new PayingKeys(io, options, order);
  const [fees, paymentsDir] = [feesOf(options), idempotencyKey && paymentsDirOf(options)];
  const session = await PaymentSession.open(io, command, {
    ...options,
    idempotencyKey,
    paymentsDir,
  });
  const { route } = session;
  const { spending, validatorRequest: request } = order;
  const keyring = { publicKeys: keys.publicKeys, unlock: () => keys.unlock(session) };
  const validatorRequest = request && {
    ...request,
    payloadFor: async (context: RequestContext) =>
      request.payloadFor(context, await keyring.unlock()),
  };
  const plan = { ...fees, spending, validatorRequest, keyring, idempotencyKey };
  const showUnsent = (facts: Partial<PreparedTransfer>): void =>
    showWithRows(io, command, facts, rowsOf(receiversOf(order), route.network));
  if (options.preview) {
    if (options.dryRun)
      warn(io, command, "--dry-run signs nothing. For a txid and hex, use --sign-only");
    const addresses = keys.publicKeys.map((publicKey) => addressOf(publicKey, route.network));
    const earlier = idempotencyKey && (await findPayment(route, addresses, idempotencyKey)).txid;
    if (earlier !== undefined)
      warn(io, command, `this key has payment ${earlier} already. A run with this key resumes it`);
    return showUnsent(await preview(session, { ...plan, addresses }));
  }
  if (options.signOnly) {
    const transfer = await preparePayment(route, plan);
    warn(io, command, signedWarning(transfer));
    return showUnsent(transfer);
  }
  const result = await makePayment(route, { ...plan, until: options.wait ? "final" : "accepted" });
  // A request pays no receiver, and the chain applies it once, so its rejection can be reported as one.
  const isRejected = request !== undefined && result.status === "open" && !result.wasSeen;
  if (isRejected && result.problem instanceof RemoteError && result.problem.code.startsWith("TX_"))
    throw result.problem;
  session.finish(result, options.wait);
}

/** Drafts the payment from the public keys. The real one gets another id and expiry, and so another txid. */
async function preview(
  { route }: PaymentSession,
  order: DraftOrder & { readonly addresses: readonly string[] },
): Promise<Partial<PreparedTransfer>> {
  // A request's payload holds the validator's signature, and does not change the fee.
  const validatorRequest = order.validatorRequest && {
    ...order.validatorRequest,
    payloadFor: () => new Uint8Array(),
  };
  const transfer = transferOf(await draftPayment(route, { ...order, validatorRequest }), []);
  const { txid: _txid, hex: _hex, paymentId: _id, expiresAtMs: _expiry, ...facts } = transfer;
  return facts;
}

const receiversOf = ({ spending, validatorRequest }: Order): readonly Receiver[] =>
  spending.kind === "pay" && !validatorRequest ? spending.receivers : [];

/** Each address as it was given, and its reference if it has one. */
export const rowsOf = (receivers: readonly Receiver[], network: AddressNetwork) =>
  receivers.map(({ to, amount }) => {
    const { reference } = orThrow(decodeReceiver(to, network), `address ${to} `);
    const row = { address: to, amount: formatTime(amount) };
    return { ...row, ...(reference && { reference: toHex(reference) }) };
  });

/** A payment that is not sent, with a row for each receiver. */
function showWithRows(
  io: CliIo,
  command: Command,
  facts: Partial<PreparedTransfer>,
  rows: ReturnType<typeof rowsOf>,
): void {
  const result = { ...facts, submitted: false };
  const isListed = rows.length > 1 || rows[0]?.reference !== undefined;
  const text = formatForPeople(forPeople(result)) + (isListed ? formatForPeople({ rows }) : "");
  show(io, command, { ...result, ...(rows.length > 0 && { rows }) }, text);
}

export const CSV_OPTION = [
  "--csv <file>",
  "take the receivers from a CSV file with an address and an amount in each line",
] as const;

export const MAX_FEE_OPTION = [
  "--max-fee <amount>",
  "pay at most this fee, in TIME; without it at most 1 % of the amount, or 0.1 if that is more",
] as const;

/** The options of every command that drafts a transaction. */
export const addTermOptions = (command: Command): Command =>
  command
    .option("--fee <amount>", "pay at least this fee, in TIME; above 0.1 it needs --max-fee", "0")
    .option(...MAX_FEE_OPTION)
    .option("--genesis <file>", "genesis.json: refuse any other network")
    .option(
      "--trust-node",
      "with --genesis, believe the node's report of a result without a proof. Before rules version 4, also its value of a coin whose transaction it has pruned",
      false,
    );

export const timeoutOption = (): Option =>
  new Option("--timeout <seconds>", "longest wait for a busy network and for finality")
    .argParser(secondsOption(0, 86_400))
    .default(60);

export const PAYMENTS_DIR_OPTION = [
  "--payments-dir <directory>",
  "the payment records of time-cli 0.3.0, so that neither release pays what the other has paid. Default: the path of the key file plus .payments, if that exists",
] as const;

export const addIdempotencyOptions = (command: Command): Command =>
  command
    .option(
      "--idempotency-key <text>",
      "names the payment: all runs with this text and the same key or wallet together pay once, on any machine. It needs rules version 4",
    )
    .option(...PAYMENTS_DIR_OPTION);

/** The options of every command that sends a transaction. */
export function addPayOptions(command: Command, needsKey = true): Command {
  const key = new Option("--key <file>", "key file, wallet file or key reference that pays");
  return addTermOptions(addPassphraseOption(command.addOption(key.makeOptionMandatory(needsKey))))
    .option(...TRUST_OPTION)
    .addOption(identityOption())
    .option("--no-wait", "return once the node has accepted the payment")
    .addOption(timeoutOption())
    .option("--preview", "show the amounts and the fee; signs and sends nothing")
    .addOption(new Option("--dry-run", "the same as --preview").implies({ preview: true }))
    .addOption(
      new Option(
        "--sign-only",
        "sign, but do not send; prints the transaction as hex, which anyone can submit",
        // A named payment must be looked up, and may need another transaction.
      ).conflicts(["dryRun", "preview", "idempotencyKey", "requestId"]),
    );
}

// The payment of every command with --key: pays with the keys of that file and, by default, waits for finality.

import { realpathSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { formatTime } from "@timecoin/protocol/codec/amount";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { CodedError, faultsOf } from "@timecoin/protocol/types/errors";
import { secondsOption } from "@timecoin/runtime/duration-option";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import { RemoteError } from "@timecoin/sdk/client/rpc-client";
import {
  type AttemptTerms,
  draftAttempt,
  draftCancellation,
  signAttempt,
} from "@timecoin/sdk/draft/draft-attempt";
import {
  type AsyncValidatorRequest,
  draftTransfer,
  type Spending,
} from "@timecoin/sdk/draft/draft-transfer";
import { type PreparedTransfer, transferOf } from "@timecoin/sdk/draft/send-transfer";
import { fileStore } from "@timecoin/sdk/file-store";
import { memoryJournal } from "@timecoin/sdk/pay/make-payment";
import type { SignedPayment } from "@timecoin/sdk/pay/signed-payment";
import { IdempotencyKey, StoredPayment } from "@timecoin/sdk/records/payment-store";
import { type Command, Option } from "commander";
import type { CliIo } from "../cli-io.ts";
import { addPassphraseOption, type PassphraseOptions } from "../secrets.ts";
import { type IdentityOptions, identityOption } from "../stored-key.ts";
import { refuseUnlistedCoins } from "../unlisted-coins.ts";
import { type OpenKeyring, readKeyring, type UnlockedKey, wipeKeys } from "../wallet-store.ts";
import { amountOf, show, warn } from "./command-tools.ts";
import { forPeople, PaymentSession } from "./payment-session.ts";

export interface TermOptions {
  readonly fee: string;
  readonly maxFee?: string;
  readonly genesis?: string;
  readonly trustNode: boolean;
}

export interface KeyOptions extends TermOptions, PassphraseOptions, IdentityOptions {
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
  const parsed = IdempotencyKey.optional().safeParse(idempotencyKey ?? requestId);
  if (parsed.success) return parsed.data;
  throw new CodedError("CLI_USAGE", `--idempotency-key: ${faultsOf(parsed.error)}`);
}

/** The keys of --key, with the record of their payment. A wallet is unlocked only if something must be signed. */
export class Payer implements Disposable {
  readonly options: KeyOptions;
  readonly stored: StoredPayment | undefined;
  readonly #io: CliIo;
  readonly #keyring: ReturnType<typeof readKeyring>;
  readonly #fees: Pick<AttemptTerms, "leastFee" | "maxFee">;
  #open: OpenKeyring | undefined;

  constructor(io: CliIo, options: KeyOptions) {
    const { key, fee, maxFee } = options;
    const idempotencyKey = idempotencyKeyOf(options);
    if (options.paymentsDir !== undefined && idempotencyKey === undefined)
      throw new CodedError("CLI_USAGE", "--payments-dir needs --idempotency-key");
    this.#io = io;
    this.#keyring = readKeyring(key);
    this.#fees = {
      leastFee: amountOf(fee),
      maxFee: maxFee === undefined ? undefined : amountOf(maxFee),
    };
    const paymentsDir = idempotencyKey && paymentsDirOf(options);
    this.options = { ...options, idempotencyKey, paymentsDir };
    if (idempotencyKey === undefined) return;
    if (paymentsDir === undefined)
      throw new CodedError("CLI_USAGE", `${key} is not a plain file, so give --payments-dir`);
    this.stored = new StoredPayment(fileStore(paymentsDir), idempotencyKey);
  }

  async #unlock(): Promise<OpenKeyring> {
    this.#open ??= await this.#keyring.unlock(this.#io, this.options);
    return this.#open;
  }

  /** @throws CodedError if the file's phrase has coins that the file's keys cannot spend. */
  async requireAllKeys({ client }: PaymentSession, gap: number | undefined): Promise<void> {
    const { keys, phrase } = await this.#unlock();
    if (phrase === undefined) return;
    await refuseUnlistedCoins(client, { file: this.options.key, phrase, known: keys.length }, gap);
  }

  async termsOf({
    client,
    genesis,
    genesisHash,
  }: PaymentSession): Promise<
    Omit<AttemptTerms, "keys"> & { readonly keys: readonly UnlockedKey[] }
  > {
    const { keys } = await this.#unlock();
    return {
      client,
      genesis,
      genesisHash,
      keys,
      ...this.#fees,
      isNodeTrusted: this.options.trustNode,
      randomBytes: this.#io.randomBytes,
    };
  }

  /** Drafts the payment from the public keys. It has no txid, because the real payment adds a random fee. */
  async preview(
    { client, genesis, genesisHash }: PaymentSession,
    order: Order,
  ): Promise<Omit<PreparedTransfer, "txid" | "hex">> {
    const { spending, validatorRequest } = order;
    const publicKeys = payingAmong(this.#keyring.publicKeys, order);
    // A request's payload holds the validator's signature, and does not change the fee.
    const unsigned = validatorRequest && {
      ...validatorRequest,
      payloadFor: () => new Uint8Array(),
    };
    const draft = await draftTransfer({
      client,
      genesis,
      genesisHash,
      ...this.#fees,
      isNodeTrusted: this.options.trustNode,
      from: (network) => publicKeys.map((publicKey) => addressOf(publicKey, network)),
      spending,
      salt: 0n,
      spendsPendingChange: true,
      ...(unsigned && { validatorRequest: unsigned }),
    });
    const { txid: _txid, hex: _hex, ...facts } = transferOf(draft, []);
    return facts;
  }

  async signCancellation(
    session: PaymentSession,
    payment: SignedPayment,
  ): Promise<SignedPayment | undefined> {
    const terms = await this.termsOf(session);
    const drafted = await draftCancellation(terms, payment);
    return drafted && (await signAttempt(drafted, terms.keys)).transfer;
  }

  [Symbol.dispose](): void {
    wipeKeys(this.#open?.keys ?? []);
  }
}

/** Every path to one key file leads to the same records. Undefined for a key from a pipe. */
export function paymentsDirOf({
  key,
  paymentsDir,
}: Pick<KeyOptions, "key" | "paymentsDir">): string | undefined {
  if (paymentsDir === "") throw new CodedError("CLI_USAGE", "--payments-dir is empty");
  if (paymentsDir !== undefined) return resolve(paymentsDir);
  const isFile = statSync(key, { throwIfNoEntry: false })?.isFile() === true;
  return isFile ? `${realpathSync(key)}.payments` : undefined;
}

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

const payingAmong = <T>(keys: readonly T[], { onlyKey }: Order): readonly T[] =>
  keys.filter((_, index) => index === (onlyKey ?? index));

const SIGNED_OUTPUT =
  "the hex of --sign-only is a signed transaction. Anyone who has it can submit it, and it never expires";

export async function pay(
  io: CliIo,
  order: Order,
  options: SendOptions,
  command: Command,
): Promise<void> {
  const { spending, validatorRequest } = order;
  using payer = new Payer(io, options);
  const { stored } = payer;
  const session = await PaymentSession.resume(io, command, payer.options, stored);
  let searched: Promise<void> | undefined;
  const sign = async () => {
    if (spending.kind === "all") await (searched ??= payer.requireAllKeys(session, options.gap));
    const terms = await payer.termsOf(session);
    const keys = payingAmong(terms.keys, order);
    const claim = stored?.claim.bind(stored);
    const request = validatorRequest && {
      ...validatorRequest,
      payloadFor: (context: RequestContext) => validatorRequest.payloadFor(context, keys),
    };
    const all = { ...terms, keys, ...(request && { validatorRequest: request }) };
    return await signAttempt(await draftAttempt(all, spending, claim), keys);
  };
  const journal =
    stored?.journal(session.genesisHash, spending) ?? memoryJournal<PreparedTransfer>();
  if (options.preview) {
    const earlier = (await journal.load())?.transfer.txid;
    if (earlier !== undefined)
      warn(io, command, `this key has payment ${earlier} already. A run with this key resumes it`);
    const facts = await payer.preview(session, order);
    if (options.dryRun)
      warn(io, command, "--dry-run signs nothing. For a txid and hex, use --sign-only");
    return showUnsent(io, command, facts, order);
  }
  if (options.signOnly) {
    const { transfer } = await sign();
    warn(io, command, SIGNED_OUTPUT);
    return showUnsent(io, command, transfer, order);
  }
  const result = await session.run({
    journal,
    sign,
    signCancellation: (payment) => payer.signCancellation(session, payment),
    until: options.wait ? "final" : "accepted",
  });
  // A request pays no receiver, and the chain applies it once, so its rejection can be reported as one.
  const isRejected = validatorRequest !== undefined && result.status === "open" && !result.wasSeen;
  if (isRejected && result.problem instanceof RemoteError && result.problem.code.startsWith("TX_"))
    throw result.problem;
  session.finish(result, options.wait);
}

/** A payment that is not sent, with a row for each receiver. */
function showUnsent(
  io: CliIo,
  command: Command,
  { ancestors, ...facts }: Omit<PreparedTransfer, "txid" | "hex">,
  { spending, validatorRequest }: Order,
): void {
  const result = { ...facts, submitted: false };
  const receivers = spending.kind === "pay" && !validatorRequest ? spending.receivers : [];
  const rows = receivers.map(({ to, amount }) => ({ address: to, amount: formatTime(amount) }));
  const listed = rows.length > 1 ? formatForPeople({ rows }) : "";
  const json = {
    ...result,
    ...(rows.length > 0 && { rows }),
    ...(ancestors && { ancestors: ancestors.join(" ") }),
  };
  show(io, command, json, formatForPeople(forPeople(result)) + listed);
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
    .option(
      "--fee <amount>",
      "pay at least this fee, in TIME. Up to 0.0001 more is added at random, within --max-fee, so that two equal payments differ",
      "0",
    )
    .option(...MAX_FEE_OPTION)
    .option("--genesis <file>", "genesis.json: refuse any other network")
    .option(
      "--trust-node",
      "trust the node's value of a coin whose transaction it has pruned, and with --genesis its report that a payment is final",
      false,
    );

export const timeoutOption = (): Option =>
  new Option("--timeout <seconds>", "longest wait for a busy network and for finality")
    .argParser(secondsOption(0, 86_400))
    .default(60);

export const addIdempotencyOptions = (command: Command): Command =>
  command
    .option(
      "--idempotency-key <text>",
      "names the payment: all runs with this text and one --payments-dir together pay once, also if one is killed. The node's wallet keeps a separate record",
    )
    .option(
      "--payments-dir <directory>",
      "where payments with an idempotency key are recorded; by default the path of --key plus .payments",
    );

/** The options of every command that sends a transaction. */
export function addPayOptions(command: Command, needsKey = true): Command {
  const key = new Option("--key <file>", "key file, wallet file or key reference that pays");
  return addTermOptions(addPassphraseOption(command.addOption(key.makeOptionMandatory(needsKey))))
    .addOption(identityOption())
    .option("--no-wait", "return once the node has accepted the payment")
    .addOption(timeoutOption())
    .option("--preview", "show the amounts and the fee; signs and sends nothing")
    .addOption(new Option("--dry-run", "the same as --preview").implies({ preview: true }))
    .addOption(
      new Option(
        "--sign-only",
        "sign, but do not send; prints the transaction as hex, which anyone can submit",
        // Nothing records the hex, so an idempotency key could not prevent a second payment.
      ).conflicts(["dryRun", "preview", "idempotencyKey", "requestId"]),
    );
}

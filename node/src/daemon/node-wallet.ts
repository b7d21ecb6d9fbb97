// The wallet behind the RPC methods that spend coins (docs/design/payments.md#admin-api). It pays
// for the requests of this node's own validator, as `time-cli validator` does, and sends none that
// is already in the chain or the mempool. node-payments.ts makes its other payments. It serves one
// request at a time, and reads the key files for each call.

import { parseTime } from "@timecoin/protocol/codec/amount";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf, decodeAddress } from "@timecoin/protocol/crypto/address";
import { type KeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { requestIn } from "@timecoin/protocol/ledger/member-proofs";
import { admitsByVote } from "@timecoin/protocol/ledger/params";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { keysOf } from "@timecoin/protocol/types/member-sets";
import { bondOfTier } from "@timecoin/protocol/types/tiers";
import { type Member, NEVER } from "@timecoin/protocol/types/validator-state";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { CoinQueue } from "@timecoin/sdk/draft/coin-queue";
import { refundAmount, type ValidatorRequest } from "@timecoin/sdk/draft/send-transfer";
import { keyringOf } from "@timecoin/sdk/keys/signer";
import { makePayment } from "@timecoin/sdk/pay/make-payment";
import type { PaymentRoute } from "@timecoin/sdk/pay/payment-route";
import { admissionKindOf, requireApprovals } from "@timecoin/sdk/validators/admission";
import { CLOSED_ADMISSION } from "@timecoin/sdk/validators/rules";
import { requireKeyMaySign, requireQuorumWithout } from "@timecoin/sdk/validators/validator-checks";
import {
  askToExit,
  askToRegister,
  askToVote,
  isKeyOf,
  signerOf,
} from "@timecoin/sdk/validators/validator-requests";
import { readKeyReference, readPublicKey, readSeedFile } from "../adapters/signer/seed-file.ts";
import type { Log } from "../ports.ts";
import {
  currentParams,
  type NodeApi,
  type NodeWallet,
  type WalletOrder,
  type WalletPayment,
  type WalletRequest,
  type WalletResult,
} from "../rpc/node-api.ts";
import { joinedWith } from "./keys/own-keys.ts";
import { NodePayments } from "./node-payments.ts";
import { errorOfWallet, withOwnRoute } from "./own-route.ts";

export interface NodeWalletOptions {
  readonly config: Pick<NodeConfig, "admin" | "keys" | "dataDir">;
  readonly api: NodeApi;
  readonly log: Pick<Log, "info">;
}

type Keys = Readonly<Record<"payer" | "validator" | "node", KeyPair>>;

export function nodeWallet(options: NodeWalletOptions): NodeWallet {
  const { config, api, log } = options;
  const coins = new CoinQueue();
  const payments = new NodePayments({ api, log, coins, dataDir: config.dataDir });
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(call: () => Promise<T>): Promise<T> => {
    const result = last.then(call);
    // The caller gets the error; the next call only waits for this one to settle.
    last = result.catch(() => undefined);
    return result;
  };
  return {
    keyHash() {
      const { seed, publicKey } = keyIn(config.admin.walletKeyFile, "admin.walletKeyFile");
      seed.fill(0);
      return keyHashOf(publicKey);
    },
    request: (request) => inTurn(() => requestOnce(request, options, coins)),
    pay: (order) => pay(order, config, payments),
  };
}

async function pay(
  order: WalletOrder,
  config: NodeWalletOptions["config"],
  payments: NodePayments,
): Promise<WalletPayment> {
  if (order.kind === "send" && !config.admin.allowPayments)
    throw new CodedError("WALLET_PAYMENTS_OFF", "admin.allowPayments is not set on this node");
  const key = keyIn(config.admin.walletKeyFile, "admin.walletKeyFile");
  try {
    return await payments.pay(order, key);
  } finally {
    key.seed.fill(0);
  }
}

async function requestOnce(
  request: WalletRequest,
  { config, api, log }: NodeWalletOptions,
  coins: CoinQueue,
): Promise<WalletResult> {
  using seeds = new DisposableStack();
  const wipedLater = (key: KeyPair): KeyPair => seeds.adopt(key, ({ seed }) => void seed.fill(0));
  const keys: Keys = {
    validator: wipedLater(validatorKeyFor(request, config.keys, api)),
    payer: wipedLater(keyIn(config.admin.walletKeyFile, "admin.walletKeyFile")),
    node: wipedLater(keyIn(config.keys.nodeKeyFile, "keys.nodeKeyFile")),
  };
  const publicKey = toHex(keys.validator.publicKey);
  const before = earlierRequest(request, keys, api);
  if (before !== undefined) return { publicKey, ...before };
  const txid = await withOwnRoute(api, coins, (route) => send(request, keys, api, route));
  log.info({ kind: request.kind, txid }, "admin: validator request sent");
  return { publicKey, status: "sent", txid };
}

/** Once a key rotation is on chain, only the next key's requests are accepted. */
function validatorKeyFor(
  { kind }: WalletRequest,
  files: NodeConfig["keys"],
  api: NodeApi,
): KeyPair {
  const next = files.nextValidatorKeyFile;
  const hasRotated =
    next !== undefined &&
    joinedWith(api, readSetting(next, "keys.nextValidatorKeyFile", readPublicKey)) !== undefined;
  const name = hasRotated ? "nextValidatorKeyFile" : "validatorKeyFile";
  const [file, setting] = [files[name], `keys.${name}`];
  if (readSetting(file, setting, readKeyReference) === undefined) return keyIn(file, setting);
  throw new CodedError(
    "KEY_IN_SIGNER",
    `${setting} is a key reference, and a signer gives its node only votes and proposals. Run time-cli validator ${kind} with that reference as --validator-key`,
  );
}

const keyIn = (file: string | undefined, setting: string): KeyPair =>
  readSetting(file, setting, readSeedFile);

function readSetting<T>(file: string | undefined, setting: string, read: (file: string) => T): T {
  if (file === undefined) throw new CodedError("WALLET_UNUSABLE", `${setting} is not set`);
  try {
    return read(file);
  } catch (cause) {
    throw new CodedError("WALLET_UNUSABLE", `${setting}: ${reasonOf(cause)}`, { cause });
  }
}

/** Undefined if neither the chain nor the mempool has such a request from this key. */
function earlierRequest(
  request: WalletRequest,
  keys: Keys,
  api: NodeApi,
): Omit<WalletResult, "publicKey"> | undefined {
  const { kind } = request;
  const isOwn = (key: Uint8Array): boolean => equalBytes(key, keys.validator.publicKey);
  const member = api.head().validatorState.members.find((one) => keysOf(one).some(isOwn));
  const { from = NEVER, until = NEVER } = member ?? {};
  // A validator that has left can neither register nor become ready: let the chain report that
  // error.
  const stays = member !== undefined && until === NEVER;
  const isDone = { register: stays, ready: stays && from !== NEVER, exit: until !== NEVER };
  if (stays) refuseOtherTerms(request, member, keys, api);
  if (isDone[kind]) return { status: "done" };
  for (const { txidHex } of api.mempool.entries()) {
    const payload = api.mempool.getByTxid(txidHex)?.tx.body.payload;
    if (payload === undefined || payload.length === 0) continue;
    const pending = orThrow(requestIn(payload));
    if (pending.kind !== kind || !isOwn(pending.publicKey)) continue;
    if (pending.kind === "register") {
      const bond = bondOfTier(pending.tier, api.genesis.parameters.validatorBond);
      refuseOtherTerms(request, { owner: pending.owner, bond }, keys, api);
    }
    return { status: "pending", txid: txidHex };
  }
  return undefined;
}

/** A registration with a different tier or owner is not a repeat of the first. */
function refuseOtherTerms(
  request: WalletRequest,
  made: Pick<Member, "bond" | "owner">,
  keys: Keys,
  { genesis }: NodeApi,
): void {
  if (request.kind !== "register") return;
  const isSameBond = made.bond === bondOfTier(request.tier, genesis.parameters.validatorBond);
  if (isSameBond && equalBytes(made.owner, ownerOf(request.owner, keys, genesis))) return;
  throw new CodedError(
    "RPC_INVALID_PARAMS",
    "this key is registered with another tier or owner, and neither can change. getbonds shows them",
  );
}

/** The 20-byte key hash that gets the bond back; the payer's by default. */
function ownerOf(address: string | undefined, keys: Keys, { profile }: Genesis): Uint8Array {
  const network = addressNetworkOf(profile);
  const owner = address ?? addressOf(keys.payer.publicKey, network);
  return orThrow(decodeAddress(owner, network), "owner ");
}

/** Returns the transaction id. */
async function send(
  request: WalletRequest,
  keys: Keys,
  api: NodeApi,
  route: PaymentRoute,
): Promise<string> {
  const { client, network } = route;
  const validatorRequest = validatorRequestFor(request, keys, api);
  const publicKey = toHex(keys.validator.publicKey);
  if (awaitsVote(request, keys, api))
    await requireApprovals(client, { publicKey, nodeKey: toHex(keys.node.publicKey) });
  if (request.kind === "ready") await requireKeyMaySign(client, publicKey);
  if (request.kind === "exit" && !request.force) await requireQuorumWithout(client, publicKey);
  const to = addressOf(keys.payer.publicKey, network);
  const result = await makePayment(route, {
    keyring: keyringOf([keys.payer]),
    spending: { kind: "pay", receivers: [{ to, amount: refundAmount(validatorRequest) }] },
    validatorRequest,
    maxFee:
      request.maxFee === undefined ? undefined : orThrow(parseTime(request.maxFee), "maxFee: "),
    until: "accepted",
  });
  if (result.status === "final" || (result.status === "open" && result.wasSeen))
    return result.transfer.txid;
  throw errorOfWallet(result, undefined);
}

/** False also if no approval would help. The chain then refuses the request with its own reason. */
function awaitsVote({ kind }: WalletRequest, keys: Keys, api: NodeApi): boolean {
  if (!admitsByVote(currentParams(api))) return false;
  const member = api
    .head()
    .validatorState.members.find(({ validator }) =>
      equalBytes(validator.nodeKey, keys.node.publicKey),
    );
  if (member === undefined) return kind === "register";
  const isOwn = equalBytes(member.validator.publicKey, keys.validator.publicKey);
  return kind === "ready" && isOwn && member.until === NEVER;
}

function validatorRequestFor(request: WalletRequest, keys: Keys, api: NodeApi): ValidatorRequest {
  const { genesis } = api;
  const [validator, node] = [signerOf(keys.validator), signerOf(keys.node)];
  if (request.kind !== "register")
    return (request.kind === "ready" ? askToVote : askToExit)(validator);
  if (isKeyOf(keys.payer.publicKey, validator, node))
    throw new CodedError("WALLET_UNUSABLE", "admin.walletKeyFile is the validator key or node key");
  const params = currentParams(api);
  const admissionKey = params.admissionKey && toHex(params.admissionKey);
  const admission = admissionKindOf({ admissionKey, admitsByVote: admitsByVote(params) });
  if (admission === "closed") throw new CodedError("RPC_INVALID_PARAMS", CLOSED_ADMISSION);
  if (admission === "key" && request.admission === undefined)
    throw new CodedError(
      "RPC_INVALID_PARAMS",
      `this network requires admission, which is missing. The holder of the key ${admissionKey} creates it with time-cli validator admit`,
    );
  return askToRegister(validator, node, {
    validatorBond: params.validatorBond,
    tier: request.tier,
    owner: ownerOf(request.owner, keys, genesis),
    admission: request.admission === undefined ? undefined : fromHex(request.admission, 64),
  });
}

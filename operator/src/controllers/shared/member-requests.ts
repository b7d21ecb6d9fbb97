/**
 * Sends a validator request to the chain, such as a registration, an exit or a vote. The treasury pays. A request is
 * sent once even if the operator restarts: it first checks whether the chain has already applied it, and whether a
 * payment of the treasury is pending. The chain also rejects duplicates. Under rules version 4, a bond has a payment id
 * that follows from the chain and the validator's key, so every operator that sends it makes the same payment.
 */

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { admissionOf, rotatePayload } from "@timecoin/protocol/crypto/member-request";
import { type KeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError, type ErrorCode } from "@timecoin/protocol/types/errors";
import { ADMISSION_BY_VOTE, type MemberChange } from "@timecoin/protocol/types/member-votes";
import { PAYMENT_ID_RULES, type RuleChange } from "@timecoin/protocol/types/rules";
import type { Tier } from "@timecoin/protocol/types/tiers";
import { ask, RemoteError, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { usualFeeLimit } from "@timecoin/sdk/draft/build-transfer";
import { getFeeRules } from "@timecoin/sdk/draft/coin-offer";
import type { AsyncValidatorRequest } from "@timecoin/sdk/draft/draft-transfer";
import { refundAmount } from "@timecoin/sdk/draft/send-transfer";
import { keyringOf } from "@timecoin/sdk/keys/signer";
import { makePayment } from "@timecoin/sdk/pay/make-payment";
import { getRules } from "@timecoin/sdk/validators/get-rules";
import {
  CLOSED_ADMISSION,
  changeView,
  isAdmissionClosed,
  memberChangeView,
} from "@timecoin/sdk/validators/rules";
import { signedRequest, type ValidatorKey } from "@timecoin/sdk/validators/validator-key";
import {
  askToApprove,
  askToExit,
  askToRegister,
  askToVote,
  askToVoteOnMember,
  askToWithdraw,
  signerOf,
} from "@timecoin/sdk/validators/validator-requests";
import pLimit from "p-limit";
import type { z } from "zod";
import type { GenesisFacts } from "../../desired/context.ts";
import type { SigningKeys } from "../../observe/keys/signing-keys.ts";
import type { Treasury } from "../../observe/keys/treasury-key.ts";
import { ListSchema, nodeKeyOf } from "../../observe/membership/validator-list.ts";
import type { RequestKind } from "../../plan/actions.ts";
import type { ChainState } from "../../plan/facts.ts";
import { chainStateOf } from "../../plan/membership/members.ts";
import { needsApproval } from "../../plan/rules/vote.ts";
import { ScaleRefusal } from "./scale-refusal.ts";
import {
  coinsOf,
  isOvertaken,
  openTreasuryRoute,
  SPENDABLE_COINS,
  type TreasuryCoins,
} from "./treasury-coins.ts";

export interface MemberRequest {
  readonly kind: RequestKind | "Rotate";
  /** For Rotate. */
  readonly newKey?: ValidatorKey;
  /** 64 hex digits. */
  readonly publicKey: string;
  readonly keys: SigningKeys;
  readonly treasury: Treasury;
  /** For `register`: the key of an earlier treasury, which may be the admission key. */
  readonly firstTreasury?: KeyPair | undefined;
  /** For `register`. Without it: Bronze. */
  readonly tier?: Tier;
  /** For `register`: the member's name, and the admission that the spec has for it, as 128 hex digits. */
  readonly newcomer?: {
    readonly name: string;
    readonly admission: string | undefined;
    /** In a consortium: the arguments that name its network to the plugin. */
    readonly party?: string | undefined;
  };
  readonly genesis: GenesisFacts;
  /** What the plan knew about the validator and the set. If the chain has changed since, nothing is sent. */
  readonly ruledOn?: { readonly chainState: ChainState; readonly setChanges: number | undefined };
}

/** The states in which each request is valid. */
const BEFORE: Readonly<Record<MemberRequest["kind"], readonly ChainState[]>> = {
  Register: ["New"],
  Begin: ["Registered"],
  Exit: ["Registered", "Voting"],
  Rotate: ["Voting"],
};

/**
 * The id of the transaction; undefined if none is due, or the node or the signer does not respond.
 * @throws ScaleRefusal if the treasury or the chain refuses.
 */
export const sendRequest = (
  client: RpcClient,
  request: MemberRequest,
): Promise<string | undefined> => unlessRefused(sendIfDue(client, request), request.treasury);

interface Approval {
  readonly key: ValidatorKey;
  readonly change: RuleChange;
  readonly treasury: Treasury;
}

/** As sendRequest. */
export const sendApproval = (client: RpcClient, approval: Approval): Promise<string | undefined> =>
  unlessRefused(approveIfDue(client, approval), approval.treasury);

async function approveIfDue(
  client: RpcClient,
  { key, change, treasury }: Approval,
): Promise<string | undefined> {
  // In this order, so that an approval that is committed between the two calls shows in the second.
  const coins = await coinsOf(client, treasury.address);
  if (coins.hasPending) return undefined;
  if (!needsApproval(await getRules(client), changeView(change), toHex(key.publicKey)))
    return undefined;
  return await pay(
    client,
    { treasury, coins },
    signedRequest((use) => askToApprove(use(key), change)),
  );
}

interface MemberVote {
  readonly key: ValidatorKey;
  readonly change: MemberChange;
  /** False revokes the approval. */
  readonly approves: boolean;
  readonly treasury: Treasury;
}

/** As sendRequest. An approval is not due once the change has a quorum. */
export const sendMemberVote = (client: RpcClient, vote: MemberVote): Promise<string | undefined> =>
  unlessRefused(voteIfDue(client, vote), vote.treasury);

async function voteIfDue(client: RpcClient, vote: MemberVote): Promise<string | undefined> {
  const { key, change, approves, treasury } = vote;
  // In this order, so that a vote that is committed between two calls shows in the later one.
  const coins = await coinsOf(client, treasury.address);
  if (coins.hasPending) return undefined;
  const { memberProposals = [], quorum } = await getRules(client);
  const { kind, nodeId, publicKey } = memberChangeView(change);
  const { approvals = [], power = 0 } =
    memberProposals.find(
      (each) => each.kind === kind && each.nodeId === nodeId && each.publicKey === publicKey,
    ) ?? {};
  const hasApproved = approvals.some((each) => each.publicKey === toHex(key.publicKey));
  if (hasApproved === approves || (approves && power >= quorum)) return undefined;
  const { members } = await ask(client, "getvalidators", {}, ListSchema);
  const member = members.find((each) => each.nodeId === nodeId);
  const hasHappened =
    member?.until !== undefined || (kind === "admit" && member?.from !== undefined);
  if (hasHappened) return undefined;
  const request = signedRequest((use) => askToVoteOnMember(use(key), { change, approves }));
  return await pay(client, { treasury, coins }, request);
}

interface Withdrawal {
  /** Names the validator. */
  readonly nodeId: string;
  /** The key of the address that owns its bond. */
  readonly owner: KeyPair;
  /** What the plan knew about the set. If the set has changed since, nothing is sent. */
  readonly setChanges: number | undefined;
  readonly treasury: Treasury;
}

/** As sendRequest. */
export const sendWithdrawal = (
  client: RpcClient,
  withdrawal: Withdrawal,
): Promise<string | undefined> =>
  unlessRefused(withdrawIfDue(client, withdrawal), withdrawal.treasury);

async function withdrawIfDue(
  client: RpcClient,
  { nodeId, owner, setChanges, treasury }: Withdrawal,
): Promise<string | undefined> {
  const coins = await coinsOf(client, treasury.address);
  if (coins.hasPending) return undefined;
  const list = await ask(client, "getvalidators", {}, ListSchema);
  if (list.setChanges !== setChanges) return undefined;
  const member = list.members.find((each) => each.nodeId === nodeId);
  const nodeKey = member && nodeKeyOf(member);
  if (nodeKey === undefined || member?.until !== undefined) return undefined;
  const request = signedRequest((use) => askToWithdraw(use(signerOf(owner)), fromHex(nodeKey)));
  return await pay(client, { treasury, coins }, request);
}

async function unlessRefused(
  sending: Promise<string | undefined>,
  treasury: Treasury,
): Promise<string | undefined> {
  try {
    return await sending;
  } catch (error) {
    const refusal = refusalIn(error, treasury);
    if (refusal !== undefined) throw refusal;
    if (error instanceof CodedError || error instanceof RemoteError) return undefined;
    throw error;
  }
}

const GONE: ReadonlySet<ChainState> = new Set(["New", "Left", "Ejected"]);
/** How many members are asked for pending payments at a time. */
const CONCURRENCY = 8;

/**
 * Confirms with a node that the validator has no vote, because its objects are about to be deleted. False if its
 * registration may be in flight. Under load only the node that accepted it knows that, so all `members` are asked.
 * @throws as ask() does, if one of them does not respond.
 */
export async function isWithoutVote(
  client: RpcClient,
  {
    publicKey,
    genesis,
    treasury,
    isKeyless = false,
  }: Omit<MemberRequest, "kind" | "keys" | "treasury"> & {
    /** Its address; undefined if there is none, so that nothing was ever paid. */
    readonly treasury: string | undefined;
    /** Its key is lost. If it is only registered, it can then never get a vote. */
    readonly isKeyless?: boolean;
  },
  members: readonly RpcClient[],
): Promise<boolean> {
  const stateAt = async (node: RpcClient): Promise<ChainState> =>
    chainStateOf(await ask(node, "getvalidators", { publicKey }, ListSchema), publicKey, genesis);
  const chainState = await stateAt(client);
  const isGone = (state: ChainState): boolean =>
    GONE.has(state) || (isKeyless && state === "Registered");
  if (!isGone(chainState)) return false;
  if (chainState === "Left" || chainState === "Ejected" || treasury === undefined) return true;
  // In this order, so that a registration that is committed between the two calls shows in the second.
  const isClearAt = async (node: RpcClient): Promise<boolean> =>
    !(await coinsOf(node, treasury)).hasPending && isGone(await stateAt(node));
  const others = members.filter(({ url }) => url !== client.url);
  return (await pLimit(CONCURRENCY).map([client, ...others], isClearAt)).every(Boolean);
}

async function sendIfDue(client: RpcClient, request: MemberRequest): Promise<string | undefined> {
  const { kind, publicKey, treasury, genesis } = request;
  const list = await ask(client, "getvalidators", { publicKey }, ListSchema);
  const chainState = chainStateOf(list, publicKey, genesis);
  if (!BEFORE[kind].includes(chainState)) return undefined;
  const { ruledOn = { chainState, setChanges: list.setChanges } } = request;
  if (ruledOn.chainState !== chainState || ruledOn.setChanges !== list.setChanges) return undefined;
  if (kind === "Rotate" && list.members.some(({ formerKey }) => formerKey === publicKey))
    return undefined;
  const coins = await coinsOf(client, treasury.address);
  if (coins.hasPending) return undefined;
  const bond = kind === "Register" ? { publicKey, dueAt: list.height } : undefined;
  return await pay(client, { treasury, coins, bond }, validatorRequestFor(request, list));
}

interface Payer {
  readonly treasury: Treasury;
  readonly coins: TreasuryCoins;
  /** For a registration: the validator's key, and a height at which the chain lacked it. */
  readonly bond?: { readonly publicKey: string; readonly dueAt: number } | undefined;
}

/**
 * Submits one transaction, and does not wait for its block. Under rules version 4 it expires after two minutes, and a
 * later reconcile finds the request still due.
 * @returns its id; undefined if another call has made the payment.
 */
async function pay(
  client: RpcClient,
  { treasury, coins, bond }: Payer,
  validatorRequest: AsyncValidatorRequest,
): Promise<string | undefined> {
  const { minFee, dust, rulesVersion } = await getFeeRules(client);
  const amount = refundAmount(validatorRequest);
  const usual =
    coins.maxFeeFor(validatorRequest.locked) ?? usualFeeLimit(amount + validatorRequest.locked);
  const route = await openTreasuryRoute(client);
  const send = (idempotencyKey?: string) =>
    makePayment(route, {
      keyring: keyringOf([treasury.key]),
      spending: { kind: "pay", receivers: [{ to: treasury.address, amount }] },
      validatorRequest,
      // A vote may have raised both above the usual amounts, and the vote that lowers them must be paid too.
      maxFee: max(usual, minFee + dust),
      mostCoins: SPENDABLE_COINS,
      idempotencyKey,
      until: "accepted",
    });
  const named = rulesVersion >= PAYMENT_ID_RULES ? bond : undefined;
  const first = await send(named && `bond/${route.genesisHash}/${named.publicKey}`);
  // A marker from before that height has not made the key a validator. Whether the key may register is up to the ledger.
  const isStale =
    named !== undefined &&
    (first.status === "conflict" || (first.status === "final" && first.height <= named.dueAt));
  const result = isStale ? await send() : first;
  if (result.status === "open" && !result.wasSeen && result.problem) throw result.problem;
  const isSent = result.status === "open" ? result.wasSeen : result.status === "final";
  return isSent && !result.isResumed ? result.transfer.txid : undefined;
}

/**
 * 64 bytes; undefined if no key admits to the chain.
 * @throws ScaleRefusal if no treasury has the admission key, and the spec has no admission.
 */
function admissionFor(
  { keys: { validator, node }, treasury, firstTreasury, genesis, newcomer }: MemberRequest,
  { admissionKey, admitsByVote }: z.output<typeof ListSchema>,
): Uint8Array | undefined {
  if (admissionKey === undefined || admitsByVote === true) return undefined;
  if (isAdmissionClosed(admissionKey) || admissionKey === ADMISSION_BY_VOTE) {
    const text = `${CLOSED_ADMISSION}: set spec.rules.admissionKey, or spec.rules.admitByVote`;
    throw new ScaleRefusal("AwaitingAdmission", text);
  }
  const keys = { publicKey: validator.publicKey, nodeKey: node.publicKey };
  const own = [treasury.key, firstTreasury].find(
    (key) => key !== undefined && toHex(key.publicKey) === admissionKey,
  );
  if (own !== undefined) return admissionOf(signerOf(own), fromHex(genesis.hash, 32), keys);
  if (newcomer?.admission !== undefined) return fromHex(newcomer.admission, 64);
  if (newcomer?.party !== undefined) {
    const plugin = "kubectl timecoin consortium";
    const text = `${newcomer.name} needs an admission. Send the holder of the admission key the output of: ${plugin} entry ${newcomer.party}. Then take its reply: ${plugin} join ${newcomer.party} invitation.json`;
    throw new ScaleRefusal("AwaitingAdmission", text);
  }
  const command = `time-cli validator admit ${toHex(keys.publicKey)} ${toHex(keys.nodeKey)} --admission-key FILE --genesis FILE`;
  const text = `${newcomer?.name} needs an admission. Put into validators.membership.admissions what the holder of the admission key gets from: ${command}`;
  throw new ScaleRefusal("AwaitingAdmission", text);
}

function validatorRequestFor(
  request: MemberRequest,
  list: z.output<typeof ListSchema>,
): AsyncValidatorRequest {
  const { kind, keys, newKey, treasury, tier = "Bronze" } = request;
  const { validator, node } = keys;
  if (kind === "Register") {
    const terms = {
      tier,
      owner: keyHashOf(treasury.key.publicKey),
      admission: admissionFor(request, list),
      validatorBond: BigInt(list.validatorBond.satoshi),
    };
    return signedRequest((use) => askToRegister(use(validator), use(node), terms));
  }
  if (newKey !== undefined)
    return signedRequest((use) => ({
      locked: 0n,
      payloadFor: (place) => rotatePayload(use(validator), use(newKey), place),
    }));
  return signedRequest((use) => (kind === "Begin" ? askToVote : askToExit)(use(validator)));
}

const max = (a: bigint, b: bigint): bigint => (a > b ? a : b);

const POOR: ReadonlySet<ErrorCode> = new Set([
  "FUNDS_INSUFFICIENT",
  "FUNDS_FRAGMENTED",
  "FEE_TOO_HIGH",
]);

function refusalIn(error: unknown, { address }: Treasury): ScaleRefusal | undefined {
  if (error instanceof CodedError && POOR.has(error.code)) {
    const text = `the treasury cannot pay (${error.message}). Pay to ${address}`;
    return new ScaleRefusal("TreasuryEmpty", text);
  }
  if (!(error instanceof RemoteError) || isOvertaken(error)) return undefined;
  if (!error.code.startsWith("TX_")) return undefined;
  return new ScaleRefusal("ChainRefused", `${error.code}: ${error.message}. ${error.action}`);
}

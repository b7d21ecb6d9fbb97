// The commands of `time-cli validator` that need rules version 3: the votes on members, and the withdrawal of a validator
// by its owner (docs/guides/production/vote-out.md#approvals). Each shows what it does before anything is signed.

import { existsSync } from "node:fs";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { isTorsionFree } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import {
  MEMBER_VOTES_RULES,
  type MemberChange,
  SAFE_REMOVAL_RULES,
} from "@timecoin/protocol/types/member-votes";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { readText } from "@timecoin/runtime/local-files";
import { ask, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { looksLikeWallet } from "@timecoin/sdk/keys/wallet-file";
import { getRules } from "@timecoin/sdk/validators/get-rules";
import {
  type MemberChangeView,
  memberChangeView,
  type Rules,
} from "@timecoin/sdk/validators/rules";
import { requireQuorumWithoutAll } from "@timecoin/sdk/validators/validator-checks";
import { signedRequest, type ValidatorKey } from "@timecoin/sdk/validators/validator-key";
import {
  askToVoteOnMember,
  askToWithdraw,
  signerOf,
} from "@timecoin/sdk/validators/validator-requests";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import {
  changeText,
  isVoter,
  type Member,
  MembersSchema,
  memberText,
  openVoteOf,
  progressText,
  shareLines,
  sharesAfter,
} from "../member-votes.ts";
import { readStoredKey } from "../stored-key.ts";
import { readKeyring } from "../wallet-store.ts";
import { clientOf, isJson, show, warn } from "./command-tools.ts";
import {
  candidateIn,
  isMadeFinal,
  networkOf,
  type RequestOptions,
  sendValidatorRequest,
  VALIDATOR_KEY,
  voteRefusal,
} from "./request-tools.ts";
import { addPayOptions, type CarriedRequest, type SendOptions } from "./send-command.ts";

interface VoteOptions extends RequestOptions {
  readonly revoke?: true;
  readonly allowDelay?: true;
  readonly force?: true;
}
interface WithdrawOptions extends SendOptions {
  readonly ownerKey?: string;
  readonly force?: true;
}

/** A running command, with what its node reports of the chain. */
interface Context {
  readonly io: CliIo;
  readonly command: Command;
  readonly client: RpcClient;
  readonly rules: Rules;
  readonly members: readonly Member[];
  readonly minValidators: number;
  readonly setChanges: number;
  readonly maxSetChanges: number;
}

async function contextOf(io: CliIo, command: Command): Promise<Context> {
  const client = clientOf(io, command);
  const rules = await getRules(client);
  if (rules.active.version < MEMBER_VOTES_RULES)
    throw new CodedError(
      "TX_MEMBERSHIP",
      `validator ${command.name()} needs rules version ${MEMBER_VOTES_RULES}, and this chain has version ${rules.active.version}`,
      {
        action: `The validators can vote for it with \`time-cli governance propose --rules-version ${MEMBER_VOTES_RULES}\` (docs/guides/production/rules.md#change-the-rules-without-kubernetes).`,
      },
    );
  return { io, command, client, rules, ...(await ask(client, "getvalidators", {}, MembersSchema)) };
}

/** A node id or a public key, as hex. */
function nameIn(typed: string): string {
  if (existsSync(typed)) return toHex(readStoredKey(typed).publicKey);
  const name = plainHex(typed);
  if (/^(?:[0-9a-f]{40}|[0-9a-f]{64})$/.test(name)) return name;
  throw new CodedError(
    "CLI_USAGE",
    "the validator: expected a node id of 40 hex digits, a public key of 64, or a key file",
  );
}

/** @param hint ends the message if no member has this name. */
function memberNamed(context: Context, name: string, hint = ""): Member {
  const { io, command, client, members } = context;
  const byNode = members.find(({ nodeId, nodeKey }) => [nodeId, nodeKey].includes(name));
  if (byNode !== undefined) return byNode;
  const byKey = members.find(({ publicKey, formerKey }) => [publicKey, formerKey].includes(name));
  if (byKey === undefined)
    throw new CodedError("VALIDATOR_UNKNOWN", `${client.url} knows no validator ${name}${hint}`);
  warn(
    io,
    command,
    `${client.url} reports that this key belongs to node ${byKey.nodeId}, and the request names only that node. If you do not trust the report, name the validator by its node id`,
  );
  return byKey;
}

/** The validators whose removal has a quorum, and waits for a limit of the chain. */
const votedOutIn = ({ rules, members }: Context): readonly Member[] =>
  (rules.memberProposals ?? [])
    .filter(({ kind, power }) => kind === "remove" && power >= rules.quorum)
    .flatMap(({ nodeKey }) => members.find((one) => one.nodeKey === nodeKey) ?? []);

const keysOf = (members: readonly Member[]): string[] => members.map(({ publicKey }) => publicKey);

/** Also if the removals that a quorum has approved come first. */
async function requireQuorumAfter(context: Context, member: Member) {
  const decided = votedOutIn(context);
  await requireQuorumWithoutAll(context.client, keysOf([member]));
  if (decided.length > 0 && isVoter(member))
    await requireQuorumWithoutAll(context.client, keysOf([member, ...decided]));
}

/** Before rules version 4, the removals that wait for a limit happen as soon as a vote relaxes it, whoever signs. */
export async function checkWaitingRemovals(
  io: CliIo,
  command: Command,
  isForced: boolean,
): Promise<void> {
  const context = await contextOf(io, command);
  const decided = votedOutIn(context);
  for (const member of decided)
    warn(
      io,
      command,
      `a quorum approves the removal of ${memberText(member)}, which can happen as soon as this change is active`,
    );
  if (decided.length > 0 && !isForced)
    await requireQuorumWithoutAll(context.client, keysOf(decided));
}

const isAtMinimum = ({ members, minValidators }: Context, member: Member): boolean =>
  isVoter(member) && members.filter(isVoter).length <= minValidators;

const ACTS = {
  approve: "this approves the",
  revoke: "this revokes your approval of the",
  withdraw: "as the owner, you request the",
} as const;

/** On standard error, because standard output holds the payment. */
function announce(context: Context, act: keyof typeof ACTS, change: MemberChangeView): void {
  const { io, command, members } = context;
  const shares = act === "revoke" ? undefined : sharesAfter(change, members);
  const lines = [
    `${ACTS[act]} ${changeText(change, members)}`,
    ...(shares ? shareLines(shares) : []),
  ];
  const json = { memberChange: { act, ...change, shares } };
  io.err(`${isJson(command) ? JSON.stringify(json) : lines.join("\n")}\n`);
}

/** The request is final, so a node that has stopped since is no failure. */
async function reportOutcome({ io, command }: Context, change: MemberChangeView): Promise<void> {
  const after = isJson(command) ? undefined : await contextOf(io, command).catch(() => undefined);
  if (after === undefined) return;
  const { memberProposals = [], quorum } = after.rules;
  const open = memberProposals.find(
    ({ nodeKey, publicKey }) => nodeKey === change.nodeKey && publicKey === change.publicKey,
  );
  const member = after.members.find(({ nodeKey }) => nodeKey === change.nodeKey);
  if (member?.until !== undefined)
    io.err(`the validator has no vote from height ${member.until} on\n`);
  else if (change.kind === "admit" && member !== undefined && isVoter(member))
    io.err("the candidate has joined\n");
  else io.err(`${progressText(open ?? { ...change, power: 0 }, quorum)}\n`);
}

async function vote(context: Context, change: MemberChange, options: VoteOptions): Promise<void> {
  const { io, command, members } = context;
  const validator = readStoredKey(options.validatorKey).open(options);
  const [view, approves] = [memberChangeView(change), options.revoke !== true];
  announce(context, approves ? "approve" : "revoke", view);
  const request = signedRequest((use) => askToVoteOnMember(use(validator), { change, approves }));
  await sendValidatorRequest(io, request, options, command).catch((error: unknown) => {
    throw voteRefusal(
      error,
      `${options.validatorKey} (${toHex(validator.publicKey)}) cannot vote on the ${changeText(view, members)}`,
    );
  });
  if (isMadeFinal(options)) await reportOutcome(context, view);
}

async function approve(
  io: CliIo,
  typed: readonly [string, string],
  options: VoteOptions,
  command: Command,
): Promise<void> {
  const keys = candidateIn(typed);
  // The chain would count such an approval, although these keys can never register.
  const isValid = Object.values(keys).every((key) => isTorsionFree(key));
  if (options.revoke !== true && (!isValid || equalBytes(keys.publicKey, keys.nodeKey)))
    throw new CodedError(
      "CLI_USAGE",
      "a candidate has two different, valid public keys. `time-cli keys show FILE` prints one",
    );
  const context = await contextOf(io, command);
  if (context.rules.active.admitsByVote !== true && options.revoke !== true)
    throw new CodedError("VOTE_REFUSED", "this chain does not admit by vote", {
      action:
        "`time-cli validator status` shows how it admits. The validators can adopt admission by vote (docs/guides/production/admission.md#adopt-admission-by-vote).",
    });
  const isSwapped = ({ publicKey, nodeKey }: MemberChangeView): boolean =>
    publicKey === toHex(keys.nodeKey) && nodeKey === toHex(keys.publicKey);
  if (options.revoke !== true && context.rules.memberProposals?.some(isSwapped) === true)
    warn(
      io,
      command,
      "another open vote has these two keys in the other order. The validator key comes first, and an approval in the wrong order does not count for the candidate",
    );
  await vote(context, { kind: "admit", ...keys }, options);
}

/** Before rules version 4, the chain carries out a waiting removal as soon as it may, even if too few validators sign by then. */
function refuseDelay(context: Context, member: Member): void {
  const { minValidators, setChanges, maxSetChanges } = context;
  const isEpochFull = isVoter(member) && setChanges >= maxSetChanges;
  const isMinimum = isAtMinimum(context, member);
  if (!isMinimum && !isEpochFull) return;
  const [limit, remedy] = isMinimum
    ? [
        `the chain keeps at least ${minValidators} validators`,
        `First let another validator join, or have the validators vote with \`time-cli governance propose --set minValidators=${minValidators - 1}\``,
      ]
    : ["the validator set may not change again in this epoch", "Try again in the next epoch"];
  throw new CodedError(
    "TX_MEMBERSHIP",
    `${limit}, so this removal would wait. It would halt the chain if other validators fail meanwhile`,
    { action: `${remedy}. To approve it now, add --allow-delay, and use --revoke if one fails.` },
  );
}

async function voteOut(io: CliIo, typed: string, options: VoteOptions, command: Command) {
  const name = nameIn(typed);
  const context = await contextOf(io, command);
  const member = memberNamed(context, name);
  const mayHalt = context.rules.active.version < SAFE_REMOVAL_RULES;
  if (mayHalt && options.revoke !== true && options.force !== true) {
    await requireQuorumAfter(context, member);
    if (options.allowDelay !== true) refuseDelay(context, member);
  }
  await vote(context, { kind: "remove", nodeKey: fromHex(member.nodeKey, 32) }, options);
}

/** The keys that may own the validator. `key` is undefined if they are the payer's, which the payment unlocks. */
function ownerKeysIn(options: WithdrawOptions) {
  const { ownerKey: file = options.key } = options;
  if (file === options.key) return { file, publicKeys: readKeyring(file).publicKeys };
  const text = readText(file);
  if (looksLikeWallet(text))
    throw new CodedError(
      "CLI_USAGE",
      `${file} is a wallet: give it as --key, and omit --owner-key. It then also pays the fee`,
    );
  const key = readStoredKey(file, text).open(options);
  return { file, publicKeys: [key.publicKey], key };
}

const withdrawalBy = (owner: Uint8Array, member: Member, key?: ValidatorKey): CarriedRequest => ({
  locked: 0n,
  payloadFor(context, paying) {
    const found = key ?? paying?.find(({ publicKey }) => equalBytes(publicKey, owner));
    invariant(found !== undefined, "an unlocked wallet has the keys that it lists");
    const signer = "seed" in found ? signerOf(found) : found;
    const nodeKey = fromHex(member.nodeKey, 32);
    return signedRequest((use) => askToWithdraw(use(signer), nodeKey)).payloadFor(context);
  },
});

async function withdraw(io: CliIo, typed: string, options: WithdrawOptions, command: Command) {
  const name = nameIn(typed);
  const { file, publicKeys, key } = ownerKeysIn(options);
  const context = await contextOf(io, command);
  const network = await networkOf(context.client);
  const byAddress = new Map(publicKeys.map((one) => [addressOf(one, network), one]));
  // The chain forgets a replaced key after some days, but never the owner.
  const owned = context.members.filter(
    (one) => byAddress.has(one.owner) && one.until === undefined,
  );
  const hint = `. ${file} owns these, so name one by its node id:\n${owned.map(memberText).join("\n")}`;
  const member = memberNamed(context, name, owned.length > 0 ? hint : "");
  const owner = byAddress.get(member.owner);
  if (owner === undefined)
    throw new CodedError("KEY_NOT_OWNER", `${file} does not own ${memberText(member)}`, {
      action:
        "Name the key of that address with --owner-key. If that key is lost, or a thief has it, the other validators can remove the validator with `time-cli validator vote-out`.",
    });
  if (options.force !== true && isAtMinimum(context, member))
    throw new CodedError(
      "TX_MEMBERSHIP",
      `the chain keeps at least ${context.minValidators} validators, so none can be withdrawn now`,
      {
        action: `First let another validator join, or have the validators vote with \`time-cli governance propose --set minValidators=${context.minValidators - 1}\`.`,
      },
    );
  if (options.force !== true) await requireQuorumAfter(context, member);
  const view = memberChangeView({ kind: "remove", nodeKey: fromHex(member.nodeKey, 32) });
  announce(context, "withdraw", view);
  await sendValidatorRequest(io, withdrawalBy(owner, member, key), options, command);
  if (isMadeFinal(options)) await reportOutcome(context, view);
}

async function candidates(io: CliIo, command: Command): Promise<void> {
  const { rules, members } = await contextOf(io, command);
  const { height, quorum, memberProposals = [] } = rules;
  const proposals = memberProposals.map((one) => openVoteOf(one, members, quorum));
  const lines = proposals.flatMap((proposal) => [
    changeText(proposal, members),
    ...[
      progressText(proposal, quorum),
      ...proposal.approvals.map(
        ({ publicKey, expiresAtMs }) =>
          `approved by ${publicKey} until ${new Date(expiresAtMs).toISOString()}`,
      ),
      ...proposal.missingFrom.map((one) => `not approved by ${memberText(one)}`),
      ...shareLines(proposal.shares),
    ].map((line) => `  ${line}`),
  ]);
  const result = { height, quorum, admitsByVote: rules.active.admitsByVote === true, proposals };
  show(io, command, result, `${lines.join("\n") || "no open admission or removal"}\n`);
}

const REVOKE = ["--revoke", "take back this validator's approval"] as const;
const FORCE = ["--force", "send it even if too few of the remaining validators sign"] as const;
const NAMED = "Name it by its node id, node key or validator key, in hex or as a key file";

export function addMemberCommands(validator: Command, io: CliIo): void {
  addPayOptions(
    validator
      .command("approve <validator-public-key> <node-public-key>")
      .description(
        "vote to admit a new validator, on a chain that admits by vote. Give each key in hex, or as a key file or key reference",
      )
      .requiredOption(...VALIDATOR_KEY)
      .option(...REVOKE),
  ).action((publicKey: string, nodeKey: string, options: VoteOptions, command: Command) =>
    approve(io, [publicKey, nodeKey], options, command),
  );
  addPayOptions(
    validator
      .command("vote-out <validator>")
      .description(`vote to remove a validator. ${NAMED}`)
      .requiredOption(...VALIDATOR_KEY)
      .option(...REVOKE)
      .option("--allow-delay", "under rules version 3: approve it even if the removal must wait")
      .option(FORCE[0], `under rules version 3: ${FORCE[1]}`),
  ).action((typed: string, options: VoteOptions, command: Command) =>
    voteOut(io, typed, options, command),
  );
  addPayOptions(
    validator
      .command("withdraw <validator>")
      .description(`remove a validator whose bond you own, without its key. ${NAMED}`)
      .option(
        "--owner-key <file>",
        "key file or key reference of the owner's address; by default a key of --key",
      )
      .option(...FORCE),
  ).action((typed: string, options: WithdrawOptions, command: Command) =>
    withdraw(io, typed, options, command),
  );
  validator
    .command("candidates")
    .description(
      "show the open votes to admit or remove a validator, whose approval is missing, and each owner's share afterwards",
    )
    .action((_options: unknown, command: Command) => candidates(io, command));
}

// `time-cli governance …`: the validators' vote on the rules (docs/guides/production/rules.md#change-the-rules-without-kubernetes). A proposal is the first
// approval of a change, so both commands send the same kind of request.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { isZero } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { isTorsionFree } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { closest } from "@timecoin/protocol/types/errors/closest";
import {
  ADMISSION_BY_VOTE,
  isAdmissionByVote,
  MEMBER_VOTES_RULES,
  SAFE_REMOVAL_RULES,
} from "@timecoin/protocol/types/member-votes";
import {
  PARAMETER_NAMES,
  type ParameterName,
  type RuleChange,
  refuseParameter,
} from "@timecoin/protocol/types/rules";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { usualFeeLimit } from "@timecoin/sdk/draft/build-transfer";
import { getRules } from "@timecoin/sdk/validators/get-rules";
import {
  type ChangeView,
  CLOSED_ADMISSION,
  changeOf,
  changeView,
  isAdmissionClosed,
  NO_ADMISSION_KEY,
  type Rules,
} from "@timecoin/sdk/validators/rules";
import { signedRequest } from "@timecoin/sdk/validators/validator-key";
import { askToApprove } from "@timecoin/sdk/validators/validator-requests";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { admissionKeyIn } from "../genesis-source.ts";
import { readStoredKey } from "../stored-key.ts";
import { amountOf, clientOf, isJson, show, warn } from "./command-tools.ts";
import { checkWaitingRemovals } from "./member-commands.ts";
import {
  hexOption,
  isMadeFinal,
  type RequestOptions,
  sendValidatorRequest,
  VALIDATOR_KEY,
  voteRefusal,
} from "./request-tools.ts";
import { addPayOptions } from "./send-command.ts";

interface ApproveOptions extends RequestOptions {
  readonly force?: true;
}
interface ProposeOptions extends ApproveOptions {
  readonly rulesVersion?: number;
  readonly set: readonly string[];
  readonly admissionKey?: string;
  readonly atHeight?: number;
}

/** Typed and shown in TIME, like every amount of this program. */
const AMOUNTS: ReadonlySet<ParameterName> = new Set(["minFee", "dust", "slotReward"]);
/** Short enough to type, and too long for a Byzantine validator to find another change with the same start. */
const MIN_ID_DIGITS = 24;

const usage = (reason: string): CodedError => new CodedError("CLI_USAGE", reason);

function parameterOf(text: string): [ParameterName, bigint] {
  const [typed = "", value, ...rest] = text.split("=").map((part) => part.trim());
  if (value === undefined || rest.length > 0) throw usage(`--set ${text}: expected NAME=VALUE`);
  const name = PARAMETER_NAMES.find((one) => one.toLowerCase() === typed.toLowerCase());
  if (name === undefined) {
    const similar = closest(typed, PARAMETER_NAMES);
    const hint = similar === undefined ? "" : `. Did you mean ${similar}?`;
    throw usage(`--set ${text}: a vote can change only ${PARAMETER_NAMES.join(", ")}${hint}`);
  }
  if (!AMOUNTS.has(name) && !/^\d{1,15}$/.test(value))
    throw usage(`--set ${text}: expected a whole number`);
  const number = AMOUNTS.has(name) ? amountOf(value) : BigInt(value);
  const refusal = refuseParameter(name, number, AMOUNTS.has(name) ? inTime : String);
  if (refusal !== undefined) throw usage(`--set ${text}: ${refusal}`);
  return [name, number];
}

const inTime = (satoshi: bigint): string => `${formatTime(satoshi)} TIME`;

function admissionKeyOf(text: string): Uint8Array {
  const key = hexOption(
    admissionKeyIn(text),
    32,
    "--admission-key takes vote, anyone or a public key",
  );
  if (!isZero(key) && !isTorsionFree(key))
    throw usage("--admission-key: is not a valid public key");
  return key;
}

async function propose(io: CliIo, options: ProposeOptions, command: Command): Promise<void> {
  const { rulesVersion, set, admissionKey, atHeight = 0 } = options;
  if (rulesVersion === undefined && set.length === 0 && admissionKey === undefined)
    throw usage("name a change: --rules-version, --set or --admission-key");
  const entries = set.map(parameterOf);
  const parameters = Object.fromEntries(entries);
  if (Object.keys(parameters).length < entries.length)
    throw usage("--set: a parameter is named twice");
  const key = admissionKey === undefined ? {} : { admissionKey: admissionKeyOf(admissionKey) };
  const rules = await getRules(clientOf(io, command));
  const version = rulesVersion ?? rules.active.version;
  if (version === 0)
    throw usage("a chain of rules version 0 can change only with --rules-version 2 or more");
  const change = { version, activationHeight: atHeight, parameters, ...key };
  await vote(io, { change, rules }, options, command);
}

async function approve(
  io: CliIo,
  typed: string,
  options: ApproveOptions,
  command: Command,
): Promise<void> {
  const id = plainHex(typed);
  if (!new RegExp(`^[0-9a-f]{${MIN_ID_DIGITS},64}$`).test(id))
    throw usage(`${typed}: expected a proposal's id, or its first ${MIN_ID_DIGITS} hex digits`);
  const client = clientOf(io, command);
  const rules = await getRules(client);
  // The id is computed here, so that the node cannot slip in another change.
  const change = rules.proposals.map(changeOf).find((one) => changeView(one).id.startsWith(id));
  if (change === undefined)
    throw new CodedError(
      "PROPOSAL_UNKNOWN",
      `${client.url} has no open proposal ${id}${fateOf(id, rules)}`,
    );
  await vote(io, { change, rules }, options, command);
}

/** What may have become of a proposal that is not open. The chain does not keep the ids of active changes. */
function fateOf(id: string, { scheduled, active }: Rules): string {
  if (scheduled?.id.startsWith(id) === true)
    return `: it has won the vote and needs no more approvals. Scheduled: ${describe(scheduled)}`;
  if (active.since === 0)
    return ": no vote has changed the rules, so its approvals have ended or the id is wrong";
  return `: if it has won the vote, it needs no more approvals. The last change is active since block ${active.since}, with rules version ${active.version}`;
}

async function vote(
  io: CliIo,
  { change, rules }: { readonly change: RuleChange; readonly rules: Rules },
  options: ApproveOptions,
  command: Command,
): Promise<void> {
  const proposal = changeView(change);
  const { admissionKey } = proposal;
  if (admissionKey === ADMISSION_BY_VOTE && change.version < MEMBER_VOTES_RULES)
    throw usage(
      `admission by vote needs rules version ${MEMBER_VOTES_RULES}. Under version ${change.version}, this change would let no validator join: propose it with --rules-version ${MEMBER_VOTES_RULES}`,
    );
  if (change.version > rules.newestVersion && options.force !== true)
    throw new CodedError(
      "RULES_UNSUPPORTED",
      `this node has the rules up to version ${rules.newestVersion}. If version ${change.version} wins the vote, every such node exits before its first block. Add --force to vote for it anyway`,
    );
  if (rules.scheduled !== undefined)
    warn(
      io,
      command,
      `if this change wins, it cancels the scheduled one: ${describe(rules.scheduled)}`,
    );
  if (
    rules.active.admitsByVote === true &&
    (admissionKey ?? ADMISSION_BY_VOTE) !== ADMISSION_BY_VOTE
  )
    warn(
      io,
      command,
      `if this change wins, the chain no longer admits by vote, and ${admissionKey === NO_ADMISSION_KEY ? "anyone who locks the bond" : "the holder of that key"} can add validators alone`,
    );
  if ((change.parameters.minFee ?? 0n) > usualFeeLimit(0n))
    warn(io, command, "with this minFee, small payments and further votes need --max-fee");
  const mayHalt = rules.memberProposals !== undefined && change.version < SAFE_REMOVAL_RULES;
  if (mayHalt && relaxesLimits(change, rules))
    await checkWaitingRemovals(io, command, options.force === true);
  const validator = readStoredKey(options.validatorKey).open(options);
  const request = signedRequest((use) => askToApprove(use(validator), change));
  await sendValidatorRequest(io, request, options, command).catch((error: unknown) => {
    throw voteRefusal(
      error,
      `${options.validatorKey} (${toHex(validator.publicKey)}) cannot approve ${describe(proposal)}`,
    );
  });
  const isFinal = isMadeFinal(options);
  // The approval is final, so a node that has stopped since is no failure.
  const after = isFinal ? await getRules(clientOf(io, command)).catch(() => undefined) : undefined;
  const state = after === undefined ? "" : `${stateOf(proposal, rules, after)}\n`;
  const text = `proposal ${proposal.id}: ${describe(proposal)}\n${state}`;
  io.err(isJson(command) ? `${JSON.stringify({ proposal })}\n` : text);
}

function relaxesLimits({ parameters }: RuleChange, { active }: Rules): boolean {
  const { minValidators = Infinity, setChangesPerEpoch = 0 } = parameters;
  return (
    minValidators < BigInt(active.parameters.minValidators) ||
    setChangesPerEpoch > BigInt(active.parameters.setChangesPerEpoch)
  );
}

function stateOf(
  { id }: ChangeView,
  before: Rules,
  { proposals, scheduled, active, quorum }: Rules,
): string {
  const open = proposals.find((one) => one.id === id);
  if (open !== undefined) return `it has ${open.power} of the ${quorum} approvals that it needs`;
  if (scheduled !== undefined) return `scheduled: ${describe(scheduled)}`;
  return active.since > before.active.since
    ? `changed rules are active since block ${active.since}`
    : "its approvals have ended";
}

function valuesOf(parameters: ChangeView["parameters"]): string[] {
  return PARAMETER_NAMES.flatMap((name) => {
    const value = parameters[name];
    if (value === undefined) return [];
    return [`${name} ${AMOUNTS.has(name) ? inTime(BigInt(value)) : value}`];
  });
}

function admissionText(key: string, version: number): string {
  if (isAdmissionByVote(version, key)) return "admission by vote";
  if (key === ADMISSION_BY_VOTE)
    return `admission by vote, which admits nobody before rules version ${MEMBER_VOTES_RULES}`;
  if (isAdmissionClosed(key)) return CLOSED_ADMISSION;
  return key === NO_ADMISSION_KEY ? "no admission key" : `admission key ${key}`;
}

function describe({ version, parameters, admissionKey, activationHeight }: ChangeView): string {
  return [
    `rules version ${version}`,
    ...valuesOf(parameters),
    ...(admissionKey === undefined ? [] : [admissionText(admissionKey, version)]),
    activationHeight === 0 ? "as soon as it is approved" : `from block ${activationHeight}`,
  ].join(", ");
}

function statusText(rules: Rules): string {
  const { height, active, scheduled, proposals, quorum, missingValidators = [] } = rules;
  const since =
    active.since === 0
      ? " since the genesis"
      : `, with the current parameters since block ${active.since}`;
  const lines = [
    `block ${height}: rules version ${active.version}${since}; this node has the versions up to ${rules.newestVersion}`,
    ...[
      ...valuesOf(active.parameters),
      admissionText(active.admissionKey ?? NO_ADMISSION_KEY, active.version),
    ].map((line) => `  ${line}`),
    ...(scheduled === undefined ? [] : [`scheduled: ${describe(scheduled)}`]),
    ...proposals.flatMap((proposal) => [
      `proposal ${proposal.id}: ${describe(proposal)}`,
      `  ${proposal.power} of the ${quorum} approvals that it needs`,
      ...proposal.approvals.map(
        ({ publicKey, expiresAtMs }) =>
          `  ${publicKey} until ${new Date(expiresAtMs).toISOString()}`,
      ),
    ]),
    ...(proposals.length === 0 ? ["no open proposal"] : []),
    ...(rules.advice === undefined ? [] : [rules.advice]),
  ];
  const memberVotes = rules.memberProposals?.length ?? 0;
  if (memberVotes > 0)
    lines.push(`open votes on members: ${memberVotes}, see time-cli validator candidates`);
  for (const { publicKey, connected } of missingValidators) {
    const cause = connected
      ? "runs a release without rule changes"
      : "is not connected to this node";
    lines.push(`the first vote waits for validator ${publicKey}, which ${cause}`);
  }
  return `${lines.join("\n")}\n`;
}

const FORCE = [
  "--force",
  "vote even for a version that the node lacks, or if a waiting removal would halt a chain of rules version 3",
] as const;

export function addGovernanceCommands(program: Command, io: CliIo): void {
  const governance = program
    .command("governance")
    .description("change the rules of a running chain by a vote of its validators");
  addPayOptions(
    governance
      .command("propose")
      .description("approve a new change; it replaces this validator's earlier approval")
      .requiredOption(...VALIDATOR_KEY)
      .option("--rules-version <version>", "the version of the rules", wholeNumber(1, 65_534))
      .option(
        "--set <name=value>",
        `a new value (repeatable), amounts in TIME: ${PARAMETER_NAMES.join(", ")}`,
        (text: string, before: readonly string[]) => [...before, text],
        [],
      )
      .option(
        "--admission-key <hex>",
        "the public key that admits new validators, or vote (a quorum admits them), or anyone (also written none)",
      )
      .option(
        "--at-height <height>",
        "the first block under the new rules; without it, two blocks after the deciding approval",
        wholeNumber(1, Number.MAX_SAFE_INTEGER),
      )
      .option(...FORCE),
  ).action((options: ProposeOptions, command: Command) => propose(io, options, command));
  addPayOptions(
    governance
      .command("approve <id>")
      .description("approve an open proposal; it replaces this validator's earlier approval")
      .requiredOption(...VALIDATOR_KEY)
      .option(...FORCE),
  ).action((id: string, options: ApproveOptions, command: Command) =>
    approve(io, id, options, command),
  );
  governance
    .command("status")
    .description("show the active rules, a scheduled change and the open proposals")
    .action(async (_options: unknown, command: Command) => {
      const rules = await getRules(clientOf(io, command));
      show(io, command, rules, statusText(rules));
    });
}

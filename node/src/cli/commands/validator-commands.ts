// `time-cli validator …`: joins a running chain, and leaves it again (docs/guides/standalone/validators.md#joining). Each of the
// three requests is a transaction that another key pays for; the validator's keys only sign, and stay in this
// process or in their signer.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf, decodeAddress } from "@timecoin/protocol/crypto/address";
import { admissionOf, rotatePayload } from "@timecoin/protocol/crypto/member-request";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { TIERS, type Tier } from "@timecoin/protocol/types/tiers";
import { printable } from "@timecoin/runtime/pure/print";
import { ask, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { admissionKindOf, requireApprovals } from "@timecoin/sdk/validators/admission";
import { CLOSED_ADMISSION } from "@timecoin/sdk/validators/rules";
import {
  requireKeyMaySign,
  requireQuorumWithout,
  toleratesSilentJoiner,
} from "@timecoin/sdk/validators/validator-checks";
import { signedRequest } from "@timecoin/sdk/validators/validator-key";
import {
  askToExit,
  askToRegister,
  askToVote,
  isKeyOf,
} from "@timecoin/sdk/validators/validator-requests";
import { type Command, Option } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { readGenesisFile } from "../genesis-source.ts";
import { readStoredKey } from "../stored-key.ts";
import { readKeyring } from "../wallet-store.ts";
import { clientOf, OWNER_IS_VALIDATOR_KEY, show, warn } from "./command-tools.ts";
import { addMemberCommands } from "./member-commands.ts";
import { addReportCommand } from "./report-command.ts";
import {
  candidateIn,
  hexOption,
  networkOf,
  type RequestOptions,
  sendValidatorRequest,
  signerIn,
  VALIDATOR_KEY,
} from "./request-tools.ts";
import { addPayOptions } from "./send-command.ts";

const Member = z.object({
  publicKey: z.string(),
  formerKey: z.string().optional(),
  nodeId: z.string(),
  nodeKey: z.string(),
  signsFrom: z.int().optional(),
  state: z.string(),
  from: z.int().optional(),
  until: z.int().optional(),
  convictedAt: z.int().optional(),
  lastSigned: z.int().optional(),
  tier: z.string(),
  bond: z.object({ amount: z.string() }),
  owner: z.string().optional(),
  rewardsTo: z.string(),
  bondFreeAt: z.int().optional(),
  bondFreeAfterMs: z.int().min(0).max(8.64e15).optional(),
});
const Validators = z.object({
  height: z.int(),
  members: z.array(Member),
  validatorBond: z.object({ amount: z.string(), satoshi: z.string().regex(/^\d{1,20}$/) }),
  minValidators: z.int(),
  setChanges: z.int(),
  maxSetChanges: z.int(),
  nextEpoch: z.int(),
  admissionKey: z.string().optional(),
  admitsByVote: z.boolean().optional(),
});
type Validators = z.infer<typeof Validators>;

interface RegisterOptions extends RequestOptions {
  readonly nodeKey: string;
  readonly owner?: string;
  readonly tier: Tier;
  readonly admission?: string;
}
interface RotateOptions extends RequestOptions {
  readonly newKey: string;
  readonly skipNodeCheck?: true;
}
interface ExitOptions extends RequestOptions {
  readonly force?: true;
}
interface AdmitOptions {
  readonly admissionKey: string;
  readonly genesis: string;
  readonly votedKey?: true;
}

/** The admission signature, if the network requires one. */
function admissionIn({ admission }: RegisterOptions, chain: Validators) {
  const [kind, { admissionKey = "" }] = [admissionKindOf(chain), chain];
  if (kind === "closed") throw new CodedError("CLI_USAGE", CLOSED_ADMISSION);
  if (admission !== undefined) return hexOption(admission, 64, "--admission");
  if (kind !== "key") return undefined;
  throw new CodedError(
    "CLI_USAGE",
    `this network admits its validators: --admission is missing. The holder of the key ${printable(admissionKey)} makes it with time-cli validator admit`,
  );
}

async function register(io: CliIo, options: RegisterOptions, command: Command): Promise<void> {
  const client = clientOf(io, command);
  const chain = await ask(client, "getvalidators", {}, Validators);
  const admission = admissionIn(options, chain);
  const payers = readKeyring(options.key).publicKeys;
  const network = await networkOf(client);
  const ownerText = options.owner?.trim() ?? addressOf(payers[0], network);
  const owner = orThrow(decodeAddress(ownerText, network), `address ${ownerText} `);
  const validator = readStoredKey(options.validatorKey).open(options);
  const node = signerIn(options.nodeKey);
  if (payers.some((payer) => isKeyOf(payer, validator, node)))
    throw new CodedError(
      "CLI_USAGE",
      `${options.key} pays, so it must be neither --validator-key nor --node-key: whoever breaks into the node would have its coins. Make another key with time-cli keys generate`,
    );
  if (equalBytes(owner, keyHashOf(validator.publicKey))) warn(io, command, OWNER_IS_VALIDATOR_KEY);
  const keys = { publicKey: toHex(validator.publicKey), nodeKey: toHex(node.publicKey) };
  // No approval helps keys that are in use, and the chain says so.
  const isUsed = chain.members.some(
    ({ publicKey, nodeKey }) => publicKey === keys.publicKey || nodeKey === keys.nodeKey,
  );
  if (chain.admitsByVote === true && !isUsed) await requireApprovals(client, keys);
  const terms = {
    owner,
    admission,
    tier: options.tier,
    validatorBond: BigInt(chain.validatorBond.satoshi),
  };
  const request = signedRequest((use) => askToRegister(use(validator), node, terms));
  await sendValidatorRequest(io, request, options, command);
}

/** Needs no node: the holder's machine may be offline. */
function admit(
  io: CliIo,
  typed: readonly [string, string],
  { admissionKey, genesis, votedKey }: AdmitOptions,
  command: Command,
): void {
  const keys = candidateIn(typed);
  const network = readGenesisFile(genesis, io);
  const named = network.parameters.admissionKey;
  if (votedKey !== true && named !== undefined && toHex(named) === ADMISSION_BY_VOTE)
    throw new CodedError(
      "CLI_USAGE",
      `${genesis} admits by vote, so each validator runs time-cli validator approve with these two keys. If the validators have since voted for an admission key, add --voted-key`,
    );
  const holder = signerIn(admissionKey);
  if (votedKey !== true && (named === undefined || !equalBytes(named, holder.publicKey)))
    throw new CodedError(
      "CLI_USAGE",
      `${admissionKey} is not the admission key of ${genesis}. If the validators have voted for this key, add --voted-key`,
    );
  show(io, command, toHex(admissionOf(holder, genesisHashOf(network), keys)));
}

const Peers = z.array(z.object({ id: z.string(), height: z.int().optional() }));
/** As far back as the block of a `ready` may be. */
const MOST_BLOCKS_BEHIND = 20;

/**
 * A validator that does not sign uses up one tolerated fault, so the queried node must be its own node or a peer of it.
 * False if its node is running but the queried node cannot show whether the key may sign.
 */
async function requireItsNode(
  client: RpcClient,
  publicKey: string,
  { height, members }: Validators,
): Promise<boolean> {
  const own = members[0]?.nodeId;
  // The chain itself rejects an unregistered key.
  if (own === undefined) return true;
  const absent = (why: string) =>
    new CodedError("VALIDATOR_NODE_ABSENT", `the validator's node ${printable(own)} ${why}`);
  const { caughtUp } = await ask(
    client,
    "getblockchaininfo",
    {},
    z.object({ caughtUp: z.boolean() }),
  );
  if (!caughtUp) throw absent(`cannot be checked: ${client.url} has not caught up`);
  const { nodeId } = await ask(client, "getnetworkinfo", {}, z.object({ nodeId: z.string() }));
  if (nodeId === own) {
    await requireKeyMaySign(client, publicKey);
    return true;
  }
  const peer = (await ask(client, "getpeerinfo", {}, Peers)).find(({ id }) => id === own);
  if (peer === undefined) throw absent(`is neither ${client.url} nor one of its peers`);
  const behind = height - (peer.height ?? 0);
  if (behind > MOST_BLOCKS_BEHIND) throw absent(`is ${behind} blocks behind ${client.url}`);
  return false;
}

async function ready(io: CliIo, options: RequestOptions, command: Command): Promise<void> {
  const validator = readStoredKey(options.validatorKey).open(options);
  const client = clientOf(io, command);
  const publicKey = toHex(validator.publicKey);
  const chain = await ask(client, "getvalidators", { publicKey }, Validators);
  const [member] = chain.members;
  if (chain.admitsByVote === true && member?.state === "registered")
    await requireApprovals(client, { publicKey, nodeKey: member.nodeKey });
  const maySign = await requireItsNode(client, publicKey, chain);
  if (!maySign && !(await toleratesSilentJoiner(client, publicKey)))
    throw new CodedError(
      "VALIDATOR_NODE_ABSENT",
      `${client.url} cannot show whether the key may sign, and the chain would halt without its vote`,
    );
  const request = signedRequest((use) => askToVote(use(validator)));
  await sendValidatorRequest(io, request, options, command);
}

async function exit(io: CliIo, options: ExitOptions, command: Command): Promise<void> {
  const validator = readStoredKey(options.validatorKey).open(options);
  if (options.force !== true)
    await requireQuorumWithout(clientOf(io, command), toHex(validator.publicKey));
  const request = signedRequest((use) => askToExit(use(validator)));
  await sendValidatorRequest(io, request, options, command);
}

const RulesVersion = z.object({ rulesVersion: z.int() });
const OwnKeys = z.object({ self: z.string().optional(), nextKey: z.string().optional() });

/** The queried node must be the validator's own and hold the new key, or the validator would miss votes. */
async function requireBothKeys(client: RpcClient, old: string, next: string): Promise<void> {
  const { self, nextKey } = await ask(client, "getconsensusinfo", {}, OwnKeys);
  if (self !== old && self !== next)
    throw new CodedError("NEXT_KEY_NOT_LOADED", `${client.url} does not vote with the key ${old}`);
  if (nextKey !== next)
    throw new CodedError("NEXT_KEY_NOT_LOADED", `${client.url} does not hold the key ${next}`);
}

/** The address of `key`, if the rewards of its validator go there. */
async function ownAddressOfRewards(
  client: RpcClient,
  key: Uint8Array,
): Promise<string | undefined> {
  const { members } = await ask(client, "getvalidators", { publicKey: toHex(key) }, Validators);
  const [member] = members;
  if (member === undefined) return undefined;
  const address = addressOf(key, await networkOf(client));
  return member.rewardsTo === address ? address : undefined;
}

async function rotate(io: CliIo, options: RotateOptions, command: Command): Promise<void> {
  const stored = readStoredKey(options.validatorKey);
  const [old, next] = [stored.open(options), readStoredKey(options.newKey).open(options)];
  const oldKey = stored.signer === undefined ? options.validatorKey : "the signer's old key";
  const client = clientOf(io, command);
  if (options.skipNodeCheck !== true)
    await requireBothKeys(client, toHex(old.publicKey), toHex(next.publicKey));
  // No refusal: a leaked key must be replaced in any case, and its rewards are no safer without the change.
  const address = await ownAddressOfRewards(client, old.publicKey);
  const { rulesVersion } = await ask(client, "getblockchaininfo", {}, RulesVersion);
  if (address !== undefined && rulesVersion >= 2)
    warn(
      io,
      command,
      `this validator's future rewards, and its bond if it has one, will go to the address of the new key. What it has earned stays at ${address}: send it elsewhere before you delete ${oldKey}`,
    );
  else if (address !== undefined)
    warn(
      io,
      command,
      `this validator's rewards, and its bond if it has one, keep going to ${address}, the address of the old key. Keep ${oldKey} secret and do not delete it. If others know that key, they can spend these coins: leave, and join again with new keys and --owner`,
    );
  const request = signedRequest((use) => ({
    locked: 0n,
    payloadFor: (context) => rotatePayload(use(old), use(next), context),
  }));
  await sendValidatorRequest(io, request, options, command);
}

function describe({ publicKey, state, from, until, ...rest }: z.infer<typeof Member>): string {
  const parts = [
    state,
    ...(rest.signsFrom === undefined ? [] : [`with this key from ${rest.signsFrom}`]),
    ...(from === undefined ? [] : [`votes from ${from}`]),
    ...(until === undefined ? [] : [`until ${until}`]),
    ...(rest.lastSigned === undefined ? [] : [`signed ${rest.lastSigned} last`]),
    ...(rest.convictedAt === undefined ? [] : [`convicted in block ${rest.convictedAt}`]),
    ...(rest.tier === undefined ? [] : [rest.tier]),
    ...(rest.bond.amount === "0" ? [] : [`bond ${rest.bond.amount} TIME`]),
    ...(rest.bondFreeAt === undefined ? [] : [`free in block ${rest.bondFreeAt}`]),
    ...(rest.bondFreeAfterMs === undefined
      ? []
      : [`but not before ${new Date(rest.bondFreeAfterMs).toISOString()}`]),
    `node ${rest.nodeId}`,
  ];
  return `${publicKey} ${parts.join(", ")}`;
}

async function status(io: CliIo, keyFile: string | undefined, command: Command): Promise<void> {
  const publicKey = keyFile === undefined ? undefined : toHex(readStoredKey(keyFile).publicKey);
  const params = publicKey === undefined ? {} : { publicKey };
  const found = await ask(clientOf(io, command), "getvalidators", params, Validators);
  const { height, setChanges, maxSetChanges, nextEpoch, minValidators, members } = found;
  const { validatorBond, admissionKey } = found;
  const admitted = {
    open: "",
    closed: `, but ${CLOSED_ADMISSION}`,
    key: `, and needs an admission signed by key ${admissionKey}`,
    vote: ", and is admitted by vote (see time-cli validator candidates)",
  }[admissionKindOf(found)];
  const lines = [
    `block ${height}; joins and exits in this epoch: ${setChanges} of ${maxSetChanges}; the next epoch begins at height ${nextEpoch}`,
    `a new validator locks ${validatorBond.amount} TIME${admitted}; no exit leaves fewer than ${minValidators} validators`,
    "with --tier Silver or Gold it locks 10 or 100 times as much, earns in that ratio, and has the same vote",
    ...(members.length === 0 ? ["this key is not registered"] : members.map(describe)),
  ];
  show(io, command, found, `${lines.map(printable).join("\n")}\n`);
}

const tierOption = (): Option =>
  new Option("--tier <tier>", "1, 10 or 100 bonds, and rewards to match; the vote is the same")
    .choices(TIERS)
    .default("Bronze");

function addAdmitCommand(validator: Command, io: CliIo): void {
  validator
    .command("admit <validator-public-key> <node-public-key>")
    .description(
      "admit a new validator: signs its two public keys with the genesis's admission key. Give each in hex, or as a key file or key reference. A chain that admits by vote needs `validator approve` instead",
    )
    .requiredOption("--admission-key <file>", "key file that the genesis names as admissionKey")
    .requiredOption("--genesis <file>", "genesis.json of the network")
    .option(
      "--voted-key",
      "the validators have voted for this key, so the genesis does not name it",
    )
    .action((vote: string, node: string, options: AdmitOptions, command: Command) =>
      admit(io, [vote, node], options, command),
    );
}

export function addValidatorCommands(program: Command, io: CliIo): void {
  const validator = program
    .command("validator")
    .description("join a running chain as a validator, and leave it again");
  addPayOptions(
    validator
      .command("register")
      .description("lock the bond for a new validator; it votes once it is ready")
      .requiredOption(...VALIDATOR_KEY)
      .requiredOption("--node-key <file>", "the key file of its node")
      .option("--owner <address>", "receives the bond back; defaults to the payer")
      .addOption(tierOption())
      .option(
        "--admission <hex>",
        "what `validator admit` printed, if the network has an admission key",
      ),
  ).action((options: RegisterOptions, command: Command) => register(io, options, command));
  addAdmitCommand(validator, io);
  addPayOptions(
    validator
      .command("ready")
      .description(
        "let a registered validator vote; send this to its own node, since a peer cannot check the key",
      )
      .requiredOption(...VALIDATOR_KEY),
  ).action((options: RequestOptions, command: Command) => ready(io, options, command));
  addPayOptions(
    validator
      .command("rotate")
      .description(
        "replace a validator's key; send this to its own node, which must hold both keys",
      )
      .requiredOption(...VALIDATOR_KEY)
      .requiredOption("--new-key <file>", "the key file or key reference that it will sign with")
      .option("--skip-node-check", "send it even if the node does not hold both keys"),
  ).action((options: RotateOptions, command: Command) => rotate(io, options, command));
  addPayOptions(
    validator
      .command("exit")
      .description("let a validator leave; keep its node running until it stops voting")
      .requiredOption(...VALIDATOR_KEY)
      .option("--force", "send it even if too few of the remaining validators sign"),
  ).action((options: ExitOptions, command: Command) => exit(io, options, command));
  addMemberCommands(validator, io);
  addReportCommand(validator, io);
  validator
    .command("status")
    .description("show the validators, pending joins and exits, and their limits")
    .option("--validator-key <file>", "only the validator of this key file or key reference")
    .action(({ validatorKey }: { validatorKey?: string }, command: Command) =>
      status(io, validatorKey, command),
    );
}

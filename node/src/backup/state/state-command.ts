// `timed state create|send`: the coins and rules of one chain, for the genesis of another.

import { stateHashOf } from "@timecoin/protocol/genesis";
import type { StateReport } from "@timecoin/protocol/genesis/inherited-state";
import { countStateBlocks } from "@timecoin/protocol/ledger/inherited-markers";
import { msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import { openState } from "@timecoin/runtime/state-summary";
import type { Command } from "commander";
import { originOf } from "../../adapters/http/endpoint-flags.ts";
import { addBucketOptions, type BucketFlags, hexOf, openRepository } from "../bucket-options.ts";
import {
  addChoiceOptions,
  addTrustOptions,
  type ChoiceFlags,
  choiceOf,
} from "../choice-options.ts";
import { type Outcome, reporting } from "../reporting.ts";
import { collect, lowerPriority, usage } from "../source-options.ts";
import { createState, type StateSource } from "./create-state.ts";
import { sendState } from "./send-state.ts";

interface CreateFlags extends Partial<BucketFlags>, ChoiceFlags {
  readonly out: string;
  readonly workDir?: string;
  readonly backup?: string;
  readonly dataDir?: string;
  readonly genesisFile?: string;
}

interface SendFlags {
  readonly state: string;
  readonly to: readonly string[];
  readonly wait: number;
}

/** Adds `state`; errors are CodedErrors for the caller to print. */
export function addStateCommands(program: Command): void {
  const state = program
    .command("state")
    .description("pass the coins and rules of a chain on to a copy or a successor");
  const creating = state
    .command("create")
    .description(
      "verify a backup or the chain of a stopped node, and write the state after its last block",
    )
    .requiredOption("--out <directory>", "where to write: missing or empty")
    .option("--work-dir <directory>", "for a temporary database (default: beside --out)")
    .option("--backup <directory>", "read this backup of `timed chain save`")
    .option("-d, --data-dir <directory>", "read the chain of this stopped node")
    .option("--genesis-file <file>", "the genesis.json of --data-dir, or of --backup");
  const own = creating.options.length;
  addTrustOptions(addChoiceOptions(addBucketOptions(creating)));
  // The bucket is only one of the sources.
  for (const option of creating.options.slice(own)) option.makeOptionMandatory(false);
  creating.action((flags: CreateFlags) => reporting(flags, (signal) => create(flags, signal)));
  state
    .command("send")
    .description("upload a state to the validators of a genesis that names it")
    .requiredOption("--state <directory>", "what `timed state create` has written")
    .requiredOption("--to <url>", "a validator's operations port; can be repeated", collect)
    .option(
      "--wait <seconds>",
      "give up on a node that accepts nothing for this long",
      secondsOption(0, 86_400),
      600,
    )
    .action((flags: SendFlags) => reporting({}, (signal) => send(flags, signal)));
}

function sourceOf(flags: CreateFlags, signal: AbortSignal): StateSource {
  const { bucket, endpoint, genesisHash, backup, dataDir, genesisFile } = flags;
  if ([bucket, backup, dataDir].filter((source) => source !== undefined).length !== 1)
    throw usage("pass one of --bucket, --backup and --data-dir");
  if (bucket !== undefined) {
    if (endpoint === undefined || genesisHash === undefined || genesisFile !== undefined)
      throw usage("--bucket needs --endpoint and --genesis-hash, and takes no --genesis-file");
    return { repository: openRepository({ ...flags, bucket, endpoint, genesisHash }, signal) };
  }
  if ((flags.id ?? flags.untilHeight ?? flags.toTime ?? flags.signer) !== undefined)
    throw usage("--id, --until-height, --to-time and --signer need --bucket");
  if (backup !== undefined) return { backup, genesisFile };
  if (dataDir !== undefined && genesisFile !== undefined) return { dataDir, genesisFile };
  throw usage("--data-dir needs --genesis-file");
}

async function create(flags: CreateFlags, signal: AbortSignal): Promise<Outcome> {
  const { out, workDir } = flags;
  const genesisHash =
    flags.genesisHash === undefined ? undefined : hexOf("--genesis-hash", flags.genesisHash, 32);
  const options = { ...choiceOf(flags), out, workDir, genesisHash, signal };
  const source = sourceOf(flags, signal);
  lowerPriority();
  const { backup, ...result } = await createState(source, options);
  const { chainId, state, parameters } = result;
  const report: StateReport = { ...state, chunks: state.chunks.length };
  const markers =
    state.markers === undefined ? "" : `, and ${state.markers} markers of named payments`;
  const text =
    `wrote the state of ${chainId} after block ${state.height} to ${out}; that block has the hash ${state.blockHash}\n` +
    `${state.outputs} outputs with ${state.supply} TIME${markers}, under rules version ${parameters.rulesVersion}\n` +
    `state hash ${stateHashOf(openState(out).state)}\n`;
  return { result, report: { ...report, backup }, text };
}

async function send(flags: SendFlags, signal: AbortSignal): Promise<Outcome> {
  const to = flags.to.map((typed) => {
    const url = originOf(typed);
    if (url === undefined)
      throw usage("--to must be http://HOST:PORT, without a path or a password");
    return url;
  });
  const opened = openState(flags.state);
  await sendState(opened, { to, waitMs: msOfSeconds(flags.wait), signal });
  const text = `each node has what it needs; balances are complete from block ${countStateBlocks(opened.state)} on\n`;
  return { result: {}, text };
}

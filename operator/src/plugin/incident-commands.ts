/** The command lines for saving keys, for restores and for tasks. */
import { secondsOption } from "@timecoin/runtime/duration-option";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { type Command, Option } from "commander";
import { STATEMENT } from "../api/backup-spec.ts";
import { type TaskSpec, TaskSpecSchema } from "../api/task.ts";
import { fetchKeys, hexArgument } from "./backup/fetch-keys.ts";
import { listBackups } from "./backup/read-bucket.ts";
import { RESTORE_OPTIONS, type RestoreFlags } from "./backup/restore-flags.ts";
import { restoreNetwork } from "./backup/restore-network.ts";
import type { Dialog } from "./dialog.ts";
import { PluginError } from "./errors.ts";
import { checkKeys } from "./keys/check-keys.ts";
import { declareLost } from "./keys/declare-lost.ts";
import { type KeysFile, readKeysFile } from "./keys/keys-file.ts";
import { type ReencryptFlags, reencryptKeys } from "./keys/reencrypt-keys.ts";
import { restoreKeys } from "./keys/restore-keys.ts";
import { saveKeys } from "./keys/save-keys.ts";
import type { Kubectl, Target } from "./kubectl.ts";
import {
  type FoundNetwork,
  lookUpNetwork,
  type NetworkSource,
  networkOrManifest,
} from "./manifest-file.ts";
import type { Output } from "./output.ts";
import { approveTask, runTask, showTask, type TaskFlags } from "./task/tasks.ts";
import { memberNamed, viewOf } from "./view.ts";

interface Flags extends Target, TaskFlags, RestoreFlags, ReencryptFlags {
  readonly backup?: string | true;
  readonly member?: string;
  readonly source?: TaskSpec["source"];
  readonly claim?: string;
  readonly newClaim?: true;
  readonly successor?: string;
  readonly chainId?: string;
  readonly skipMember?: string[];
  readonly acceptLostBlocks?: true;
}

interface CallContext {
  /** The first argument: a network or a task. */
  readonly name: string;
  readonly member: string;
  readonly flags: Flags;
  readonly kubectl: Kubectl;
  readonly dialog: Dialog;
  readonly findNetwork: () => Promise<NetworkSource>;
  /** For a network that may exist nowhere but in its bucket. */
  readonly lookUp: () => Promise<FoundNetwork>;
}

interface Row {
  readonly usage: string;
  readonly what: string;
  /** It needs --file or --identity. */
  readonly needsKeys?: true;
  readonly options: readonly Option[];
  readonly run: (context: CallContext) => Promise<Output>;
}

const KEYS_FILE = new Option("--file <file>", "the file of saved keys").makeOptionMandatory();
const MANIFEST = new Option(
  "--manifest <file>",
  "the network's manifest, used if the cluster does not have the network",
);
const SAVED_KEYS = new Option("--file <file>", "the file of saved keys");
const FROM_BUCKET = [
  new Option(
    "--identity <file>",
    "an age identity, which decrypts the keys in the bucket on this machine",
  ).conflicts("file"),
  new Option(
    "--genesis-hash <hash>",
    "the chain, if the manifest has no spec.expectedGenesisHash",
  ).argParser(hexArgument(64)),
  new Option(
    "--credentials-dir <directory>",
    "with --identity: create the bucket's missing Secret from files with the names of its keys, such as AWS_ACCESS_KEY_ID",
  ),
  new Option(
    "--node-id <id>",
    "with --identity: the node id of one of your validators, if none of them is in the genesis",
  ).argParser(hexArgument(40)),
];
const PRINT = new Option("--print", "print the resource for GitOps, and change nothing");
const YES = new Option("--yes", "approve the task's plan without a question");
const TIMEOUT = new Option(
  "--timeout <duration>",
  "stop waiting after this time; the operator continues",
).argParser(secondsOption(1, 7 * 86_400));
const REQUEST = [PRINT, new Option("--no-wait", "return once the request is made"), TIMEOUT];
/** The options of `restore` that do not apply to a task. */
const OF_NETWORK = [
  "manifest",
  "file",
  "statement",
  "giveUpBlocksUntil",
  "replacesImage",
  ...[...FROM_BUCKET, ...RESTORE_OPTIONS].map((option) => option.attributeName()),
];

/** The keys of --file or of --identity. */
async function givenKeys({ name, flags, dialog, findNetwork }: CallContext): Promise<KeysFile> {
  if (flags.file !== undefined) return readKeysFile(flags.file, name);
  return await fetchKeys(await findNetwork(), flags, dialog);
}

async function rotateKey({ name, member, flags, kubectl, dialog }: CallContext): Promise<Output> {
  const view = await viewOf(kubectl, name);
  if (memberNamed(view, member).role !== "Validator")
    throw new PluginError("PLUGIN_USAGE", `${member} is a full node, and has no validator key`);
  const output = await runTask(view, { action: "RotateKey", member }, flags, dialog);
  const isStored = view.network.spec.backup?.keys !== undefined;
  if (flags.print || flags.wait === false || isStored) return output;
  const save = `kubectl timecoin save-keys ${name} --file FILE -n ${view.network.namespace}`;
  return { ...output, lines: [...output.lines, `Save the new key now: ${save}`] };
}

async function restore({ name, flags, kubectl, dialog, lookUp }: CallContext): Promise<Output> {
  const { member, source, claim, newClaim, backupId, lastHash, untilHeight } = flags;
  if ((source ?? member ?? claim ?? newClaim) === undefined)
    return await restoreNetwork(name, await lookUp(), flags, dialog);
  const usage = (message: string): PluginError => new PluginError("PLUGIN_USAGE", message);
  if (source === undefined) throw usage("--member, --claim and --new-claim need --source");
  if (member === "" || (member === undefined && (source !== "Bucket" || newClaim)))
    throw usage("pass --member. Only --source Bucket without --new-claim restores all members");
  if ((source === "Backup") !== (claim !== undefined))
    throw usage("--source Backup needs --claim, and no other source takes it");
  if (source !== "Bucket" && (backupId ?? lastHash ?? untilHeight) !== undefined)
    throw usage("--backup-id, --last-hash and --until-height need --source Bucket");
  const fields = {
    ...(member !== undefined && { member }),
    ...(claim !== undefined && { backup: { claimName: claim } }),
    ...(newClaim && { newClaim }),
    ...(backupId !== undefined && { backupId }),
    ...(lastHash !== undefined && { lastHash }),
    ...(untilHeight !== undefined && { untilHeight }),
  };
  return await runTask(
    await viewOf(kubectl, name),
    { action: "Restore", source, ...fields },
    flags,
    dialog,
  );
}

async function recoverQuorum({ name, flags, kubectl, dialog }: CallContext): Promise<Output> {
  const { successor: next, chainId, skipMember: skipMembers, acceptLostBlocks } = flags;
  if (next === undefined && (chainId ?? skipMembers ?? acceptLostBlocks) !== undefined)
    throw new PluginError(
      "PLUGIN_USAGE",
      "--chain-id, --skip-member and --accept-lost-blocks need --successor",
    );
  const successor = next !== undefined && {
    name: next,
    chainId: chainId ?? next,
    ...(skipMembers && { skipMembers }),
    ...(acceptLostBlocks && { acceptLostBlocks }),
  };
  return await runTask(
    await viewOf(kubectl, name),
    { action: "RecoverQuorum", ...(successor && { successor }) },
    flags,
    dialog,
  );
}

const COMMANDS: readonly Row[] = [
  {
    usage: "save-keys <network>",
    what: "save all keys, the spec, the genesis and the credentials that a restore needs to one file of mode 0600; keeps the keys that the file already has",
    options: [KEYS_FILE],
    run: async ({ kubectl, name, flags }) =>
      await saveKeys(await viewOf(kubectl, name), flags.file ?? ""),
  },
  {
    usage: "check-keys <network>",
    what: "check that a file or the bucket has the keys of the network, or of a backup",
    needsKeys: true,
    options: [
      SAVED_KEYS,
      ...FROM_BUCKET,
      new Option(
        "--backup [id]",
        "check against this backup in the bucket, or the newest verified one",
      ),
      MANIFEST,
    ],
    run: async (context) => {
      const { flags, dialog, findNetwork } = context;
      const file = await givenKeys(context);
      return await checkKeys(await findNetwork(), file, flags.backup, dialog);
    },
  },
  {
    usage: "restore-keys <network>",
    what: "create the missing Secrets and the genesis from saved keys; replaces nothing",
    needsKeys: true,
    options: [SAVED_KEYS, ...FROM_BUCKET, MANIFEST],
    run: async (context) => {
      const { name, flags, findNetwork } = context;
      // The manifest may name the namespace.
      const { kubectl } = flags.manifest === undefined ? context : await findNetwork();
      return await restoreKeys(kubectl, name, await givenKeys(context));
    },
  },
  {
    usage: "reencrypt-keys <network>",
    what: "encrypt all keys in the bucket for the current recipients, and delete the earlier files",
    options: [
      new Option(
        "--identity <file>",
        "the age identities of a current recipient and of the former ones",
      ).makeOptionMandatory(),
      ...FROM_BUCKET.filter(({ long }) => long === "--node-id"),
      new Option(
        "--delete-unread",
        "also delete this network's files that the identities cannot read",
      ),
    ],
    run: async ({ findNetwork, flags, dialog }) =>
      await reencryptKeys(await findNetwork(), flags, dialog),
  },
  {
    usage: "rotate-key <network> <member>",
    what: "give a validator a new key",
    options: REQUEST,
    run: rotateKey,
  },
  {
    usage: "declare-lost <network> <member>",
    what: "declare that no copy of a validator's key exists, so that the operator replaces the validator",
    options: [new Option("--yes", "do not ask for a confirmation"), PRINT],
    run: async ({ kubectl, name, member, flags, dialog }) =>
      await declareLost(await viewOf(kubectl, name), member, flags, dialog),
  },
  {
    usage: "backups <network>",
    what: "list the backups in the bucket, the newest first; a temporary pod reads them",
    options: [
      MANIFEST,
      new Option("--file <file>", "saved keys, for the genesis hash if the manifest has none"),
    ],
    run: async ({ name, flags, dialog, findNetwork }) => {
      const file = flags.file === undefined ? undefined : readKeysFile(flags.file, name);
      return await listBackups(await findNetwork(), file, dialog);
    },
  },
  {
    usage: "restore <network>",
    what: "restore a network from its bucket, after a loss or to an earlier time; with --source, restore members of an existing network",
    options: [
      MANIFEST,
      new Option("--file <file>", "saved keys, which are restored first"),
      ...FROM_BUCKET,
      ...RESTORE_OPTIONS,
      new Option(
        "--statement <statement>",
        `let the validators sign again, without a question; a network that has a chain also needs --yes; must be ${STATEMENT}`,
      ).choices([STATEMENT]),
      new Option("--no-statement", "restore the data of a lost network, and let no validator sign"),
      new Option(
        "--backup-id <id>",
        "the backup in the bucket; defaults to the newest verified one",
      ),
      new Option("--last-hash <hash>", "the hash that the backup's last block must have"),
      new Option("--until-height <height>", "leave out the blocks above this height").argParser(
        wholeNumber(1, Number.MAX_SAFE_INTEGER),
      ),
      new Option(
        "--give-up-blocks-until <time>",
        "stall unless the bucket's newest block has this time; by default the plugin fills it in",
      ),
      new Option(
        "--replaces-image <image>",
        "the image that the chain last ran, if the manifest's image may be older",
      ),
      new Option(
        "--source <source>",
        "where the members' chain comes from: Peers, PeerSnapshot, Bucket, or Backup with --claim",
      )
        .choices(TaskSpecSchema.shape.source.unwrap().options)
        .conflicts(OF_NETWORK),
      new Option(
        "--member <member>",
        "the member to restore; without it, --source Bucket restores all",
      ),
      new Option("--claim <name>", "the PVC that has the backup"),
      new Option("--new-claim", "delete the member's PVC and its sign state, and create a new PVC"),
      new Option(
        "--yes",
        "approve the task's plan, or with --statement the deletion of the network's PVCs, without a question",
      ),
      ...REQUEST,
    ],
    run: restore,
  },
  {
    usage: "recover-quorum <network>",
    what: "let the validators of a halted chain sign again after they have lost their sign states",
    options: [
      new Option(
        "--successor <name>",
        "end the chain instead, and prepare a new network with its balances",
      ),
      new Option("--chain-id <id>", "the successor's chain id; defaults to its name"),
      new Option(
        "--skip-member <member>",
        "do not read this member's PVC for the successor; can be repeated",
      ).argParser((member: string, earlier: string[] | undefined) => [...(earlier ?? []), member]),
      new Option("--accept-lost-blocks", "prepare the successor even if final blocks are missing"),
      YES,
      ...REQUEST,
    ],
    run: recoverQuorum,
  },
  {
    usage: "task <task>",
    what: "show a task's plan and state; changes nothing",
    options: [new Option("-f, --follow", "show the progress until the task ends"), TIMEOUT],
    run: ({ kubectl, name, flags, dialog }) => showTask(kubectl, name, flags, dialog),
  },
  {
    usage: "approve <task>",
    what: "show a task's plan, ask for your approval, and follow the task",
    options: [
      new Option(
        "--plan <hash>",
        "approve only the plan with this hash, without a question",
      ).conflicts(["yes", "print"]),
      YES,
      ...REQUEST,
    ],
    run: ({ kubectl, name, flags, dialog }) => approveTask(kubectl, name, flags, dialog),
  },
];

interface IncidentOptions {
  readonly connect: (target: Target) => Kubectl;
  readonly print: (output: Output) => void;
  readonly dialog: Dialog;
}

export function addIncidentCommands(
  program: Command,
  { connect, print, dialog }: IncidentOptions,
): void {
  for (const { usage, what, needsKeys, options, run } of COMMANDS) {
    const command = program.command(usage).description(what);
    for (const option of options) command.addOption(option);
    command.action(async () => {
      const [name = "", member = ""] = command.args;
      const flags = command.optsWithGlobals<Flags>();
      if (needsKeys && (flags.file ?? flags.identity) === undefined)
        command.error(
          "error: required option '--file <file>' or '--identity <file>' not specified",
        );
      if (flags.identity === undefined && (flags.credentialsDir ?? flags.nodeId) !== undefined)
        command.error("error: --credentials-dir and --node-id need --identity");
      if (
        flags.bucket !== undefined &&
        (flags.identity === undefined || flags.endpoint === undefined)
      )
        command.error("error: --bucket needs --endpoint and --identity");
      const findNetwork = (): Promise<NetworkSource> => networkOrManifest(connect, name, flags);
      const output = await run({
        name,
        member,
        flags,
        kubectl: connect(flags),
        dialog,
        findNetwork,
        lookUp: () => lookUpNetwork(connect, name, flags),
      });
      print(output);
      if (output.failure !== undefined) throw output.failure;
    });
  }
}

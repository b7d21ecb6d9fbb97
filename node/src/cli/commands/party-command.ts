// `time-cli genesis party`: the files of a party that founds a chain with one validator, and runs it by hand
// (docs/design/parties.md#founding). No file is overwritten, and nothing is written unless the entry is valid.

import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import {
  formatPartyEntry,
  type PartyEntry,
  parsePartyEntry,
  treasuryFunding,
  validatorNameOf,
} from "@timecoin/protocol/consortium/party-entry";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { GenesisFileSchema, type GenesisProfile } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { TIERS, type Tier } from "@timecoin/protocol/types/tiers";
import { PUBLIC_FILE_MODE } from "@timecoin/runtime/founding-commands";
import { writeNewFile } from "@timecoin/runtime/local-files";
import { provenValidator } from "@timecoin/sdk/validators/validator-key";
import { type Command, Option } from "commander";
import { stringify } from "yaml";
import type { CliIo } from "../cli-io.ts";
import { allocationOf } from "../genesis-source.ts";
import {
  type IdentityOptions,
  identityOption,
  readStoredKey,
  type StoredKey,
} from "../stored-key.ts";
import { collect, show, warn } from "./command-tools.ts";
import { KEY_FILE_MODE } from "./key-commands.ts";

interface PartyOptions extends IdentityOptions {
  readonly party: string;
  readonly chainId: string;
  readonly profile: GenesisProfile;
  readonly address?: string;
  readonly owner?: string;
  readonly tier: Tier;
  readonly allocation: readonly string[];
  readonly validatorKey?: string;
  readonly nodeKey?: string;
  readonly treasuryKey?: string;
  readonly dir: string;
}

interface Key extends StoredKey {
  readonly path: string;
  /** What to write, if the key is new. */
  readonly newText: string | undefined;
}

type Keys = Readonly<Record<"validator" | "node" | "treasury", Key>>;

/** A file that an option names must exist. One in the directory is used if it does. */
function keyOf(io: CliIo, named: string | undefined, fallback: string): Key {
  const path = named ?? fallback;
  const isNew = named === undefined && !existsSync(path);
  const newText = isNew ? formatSeed(io.randomBytes(32)) : undefined;
  return { ...readStoredKey(path, newText), path, newText };
}

function checkReferences({ validator, node, treasury }: Keys): void {
  const misplaced = [node, treasury].find(({ signer }) => signer !== undefined);
  if (misplaced !== undefined)
    throw new CodedError(
      "CLI_USAGE",
      `${misplaced.path} is a key reference, and only the validator's key can be in a signer`,
    );
  if (validator.signer !== undefined && node.newText !== undefined)
    throw new CodedError(
      "CLI_USAGE",
      `the signer of ${validator.path} would not know a new node key. Give --node-key the key file whose nodeId is in the signer's --node`,
    );
}

async function entryOf(
  options: PartyOptions,
  { validator, node, treasury }: Keys,
): Promise<PartyEntry> {
  const { party, chainId, profile, tier } = options;
  const treasuryAddress = addressOf(treasury.publicKey, addressNetworkOf(profile));
  const address = options.address?.trim().toLowerCase();
  if (
    address !== undefined &&
    (!/^\S+:[1-9]\d*$/.test(address) || /^(0\.0\.0\.0|\[::\]):|\//.test(address))
  )
    throw new CodedError("PARTY_INVALID", "--address must be a HOST:PORT that partners can dial");
  if ([validator, node].some(({ publicKey }) => equalBytes(publicKey, treasury.publicKey)))
    throw new CodedError(
      "PARTY_INVALID",
      "the treasury's key owns coins, so it must not be a key that the node holds",
    );
  const keys = await provenValidator(chainId, validatorNameOf(party, "val-0"), {
    validator: validator.open(options),
    node: node.open(options),
  });
  const entry = {
    type: STORED_FORMATS.party,
    party,
    chainId,
    profile,
    validators: [{ ...keys, owner: options.owner?.trim() ?? treasuryAddress, tier }],
    allocations: [
      ...options.allocation.map(allocationOf),
      ...treasuryFunding(profile, treasuryAddress),
    ],
    admissionKey: toHex(treasury.publicKey),
    peers: address === undefined ? [] : [`${nodeIdOf(node.publicKey)}@${address}`],
  };
  return orThrow(parsePartyEntry(entry), "the entry of these options is invalid: ");
}

/** The node listens on the port of its address. Its paths are relative to the configuration. */
function configOf({ profile, peers: [peer] }: PartyEntry, keys: Keys, dir: string): string {
  const port = peer === undefined ? undefined : Number(peer.split(":").at(-1));
  return stringify({
    profile,
    dataDir: "data",
    genesisFile: "genesis.json",
    keys: {
      validatorKeyFile: relative(dir, keys.validator.path),
      nodeKeyFile: relative(dir, keys.node.path),
    },
    p2p: { port, peersFile: "peers.txt" },
    rpc: { host: "127.0.0.1" },
    ops: { takeTurns: true },
  });
}

function makeDirectory(path: string): void {
  try {
    mkdirSync(path, { recursive: true });
  } catch (cause) {
    throw new CodedError("CLI_FILE", `${path}: ${reasonOf(cause)}`, { cause });
  }
}

async function writeParty(io: CliIo, command: Command, options: PartyOptions): Promise<void> {
  const { dir } = options;
  const files = { entry: join(dir, "party.json"), config: join(dir, "node.yaml") };
  const taken = Object.values(files).find((path) => existsSync(path));
  if (taken !== undefined) throw new CodedError("CLI_FILE_EXISTS", `${taken} exists`);
  const keys = {
    validator: keyOf(io, options.validatorKey, join(dir, "validator-key.json")),
    node: keyOf(io, options.nodeKey, join(dir, "node-key.json")),
    treasury: keyOf(io, options.treasuryKey, join(dir, "treasury-key.json")),
  };
  checkReferences(keys);
  const entry = await entryOf(options, keys);
  makeDirectory(dir);
  const made = Object.values(keys).flatMap(({ path, newText }) =>
    newText === undefined ? [] : [{ path, newText }],
  );
  for (const { path, newText } of made) writeNewFile(path, newText, KEY_FILE_MODE);
  writeNewFile(files.config, configOf(entry, keys, dir), PUBLIC_FILE_MODE);
  try {
    writeNewFile(files.entry, formatPartyEntry(entry), PUBLIC_FILE_MODE);
  } catch (error) {
    // A second attempt uses the keys again, but would refuse this file.
    rmSync(files.config);
    throw error;
  }
  if (entry.peers.length === 0)
    warn(io, command, "without --address, the other parties cannot dial this node");
  if (keys.treasury.newText !== undefined)
    warn(io, command, `the node does not need ${keys.treasury.path}: keep it on another machine`);
  const owner = entry.validators[0]?.owner;
  show(io, command, { party: entry.party, owner, ...files, newKeys: made.map(({ path }) => path) });
}

export function addParty(genesis: Command, io: CliIo): void {
  genesis
    .command("party")
    .description(
      "write the keys, the entry party.json and node.yaml of a party that founds a chain",
    )
    .requiredOption("--party <name>", "this party's name, in lowercase letters, digits and dashes")
    .requiredOption("--chain-id <id>", "name of the chain")
    .addOption(
      new Option("--profile <profile>", "kind of network")
        .choices(GenesisFileSchema.shape.profile.options)
        .default("Testnet"),
    )
    .option("--address <host:port>", "where the other parties dial the node")
    .option("--owner <address>", "gets the bond and the rewards; defaults to the treasury")
    .addOption(
      new Option("--tier <tier>", "1, 10 or 100 bonds, and rewards to match")
        .choices(TIERS)
        .default("Bronze"),
    )
    .option("--allocation <address=amount>", "initial coins, in TIME (repeatable)", collect, [])
    .option("--validator-key <file>", "an existing key file or key reference that will sign votes")
    .addOption(identityOption())
    .option("--node-key <file>", "an existing key file of the peer links")
    .option(
      "--treasury-key <file>",
      "an existing key file that pays fees, and may admit validators",
    )
    .option("--dir <directory>", "where to write; key files that are there are used", ".")
    .action((options: PartyOptions, command: Command) => writeParty(io, command, options));
}

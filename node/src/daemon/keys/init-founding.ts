// `timed init --founding`: checks a founding file against this party's entry, and writes the sign state, the chunks of
// an inherited state, the peers file and the genesis (docs/design/parties.md#founding). A refusal writes nothing, and
// only chunks are overwritten.
//
// The genesis file appears last, and no node runs without it. So an interrupted call can be repeated, and a genesis
// file without a sign state means that the state was lost.

import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { nodesOf, type PartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { formatGenesis, stateHashOf } from "@timecoin/protocol/genesis";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import {
  checkFounding,
  PUBLIC_FILE_MODE,
  readFounding,
  readPartyEntry,
} from "@timecoin/runtime/founding-commands";
import { writeNewFile } from "@timecoin/runtime/local-files";
import { systemDisk } from "../../adapters/disk.ts";
import { readPublicKey } from "../../adapters/signer/seed-file.ts";
import {
  asidePath,
  readSignState,
  sameOwner,
  signStatePath,
} from "../../adapters/signer/sign-state-file.ts";
import { hashesOf, readGenesis } from "../genesis-file.ts";
import { copyState, openWholeState } from "../state/state-directory.ts";
import { initValidator } from "./init-command.ts";

const UNCHANGED = "exists, and is unchanged";

export interface FoundingFiles {
  readonly founding: string;
  /** This party's entry. */
  readonly party: string;
  readonly admittedBy: string;
  /** The directory of the state that this party accepts. */
  readonly state?: string | undefined;
  readonly signedUpTo?: Height | undefined;
}

/**
 * Returns the terms and what was written, for the user.
 * @throws CodedError FOUNDING_REFUSED, INIT_STATE_LOST, PARTY_INVALID, INIT_WITHOUT_KEY, CLI_FILE, and as openWholeState
 * and initValidator do.
 */
export async function acceptFounding(
  config: NodeConfig,
  files: FoundingFiles,
  nowMs: number,
): Promise<string> {
  const founding = readFounding(files.founding);
  const entry = readPartyEntry(files.party);
  const inherited = files.state === undefined ? undefined : openWholeState(files.state);
  const stateHash = inherited && stateHashOf(inherited.state);
  const choices = { entry, admittedBy: files.admittedBy, stateHash };
  const { value, lines } = checkFounding(founding, choices, nowMs);
  const fault = nodeFault(config, entry, files.party) ?? genesisFault(config, value.genesisHash);
  if (fault !== undefined) throw new CodedError("FOUNDING_REFUSED", fault);
  if (files.signedUpTo === undefined) refuseLostState(config);
  const { genesisFile, p2p } = config;
  const partners = founding.parties.filter(({ party }) => party !== entry.party);
  const peers = [entry, ...partners].flatMap((each) => [`# ${each.party}`, ...nodesOf(each)]);
  const isNew = !existsSync(genesisFile);
  const pending = `${genesisFile}.pending`;
  try {
    if (existsSync(pending)) rmSync(pending);
    if (isNew) writeOnce(pending, formatGenesis(founding.genesis));
    const state = await initValidator(
      isNew ? { ...config, genesisFile: pending } : config,
      files.signedUpTo,
    );
    if (inherited !== undefined) copyState(inherited, config.dataDir);
    const ofPeers =
      p2p.peersFile === undefined
        ? "warning: p2p.peersFile is not set, so list the partners in p2p.peers"
        : writeOnce(p2p.peersFile, `${peers.join("\n")}\n`);
    if (isNew) renameSync(pending, genesisFile);
    const ofGenesis = `${genesisFile}: ${isNew ? "written" : UNCHANGED}`;
    return [...lines, ofGenesis, ofPeers, state].join("\n");
  } finally {
    if (existsSync(pending)) rmSync(pending);
  }
}

/** Why the configured node is not a validator of this entry. */
function nodeFault(
  { keys, profile }: NodeConfig,
  entry: PartyEntry,
  path: string,
): string | undefined {
  const { validatorKeyFile, nodeKeyFile } = keys;
  if (validatorKeyFile === undefined)
    throw new CodedError("INIT_WITHOUT_KEY", "keys.validatorKeyFile is not set");
  const publicKey = toHex(readPublicKey(validatorKeyFile));
  const own = entry.validators.find((each) => each.publicKey === publicKey);
  if (own === undefined) return `${path} has no validator with the key in ${validatorKeyFile}`;
  if (own.nodeKey !== toHex(readPublicKey(nodeKeyFile)))
    return `${path} has another node key for ${own.name} than the one in ${nodeKeyFile}`;
  // Two first starts would let the key sign twice.
  if (own.claim !== undefined)
    return `${own.name} makes its first start in a cluster, on the claim that ${path} names`;
  if (profile === entry.profile) return undefined;
  return `the chain has the profile ${entry.profile}, and the configuration says ${profile}`;
}

function genesisFault(
  { genesisFile, genesisHash, dataDir }: NodeConfig,
  hash: string,
): string | undefined {
  if ((genesisHash ?? hash) !== hash)
    return `the genesis hash is ${hash}, and the configuration says ${genesisHash}`;
  if (!existsSync(genesisFile)) return undefined;
  if (hashesOf(readGenesis(genesisFile)).some((each) => toHex(each) === hash)) return undefined;
  return `${genesisFile} is the genesis of another chain. If that chain is not needed, remove this file, the peers file, and everything in ${dataDir} except the files sign-state*. They keep the key from signing twice if it returns to that chain`;
}

/** @throws CodedError INIT_STATE_LOST if the genesis file exists, and the key has no sign state for it. */
export function refuseLostState({ genesisFile, dataDir, keys }: NodeConfig): void {
  if (!existsSync(genesisFile) || keys.validatorKeyFile === undefined) return;
  const publicKey = readPublicKey(keys.validatorKeyFile);
  const path = signStatePath(dataDir);
  const hasState = hashesOf(readGenesis(genesisFile)).some((genesisHash) => {
    const owner = { genesisHash, publicKey };
    const states = [path, asidePath(path, owner)].map((each) => readSignState(each, systemDisk));
    return states.some((state) => state !== undefined && sameOwner(state, owner));
  });
  if (hasState) return;
  throw new CodedError(
    "INIT_STATE_LOST",
    `${genesisFile} exists, and ${dataDir} has no sign state of the key for it, so the key may have signed. If it has certainly signed nothing above a height (0 if it has never run), add --signed-up-to HEIGHT`,
  );
}

function writeOnce(path: string, text: string): string {
  if (existsSync(path)) return `${path}: ${UNCHANGED}`;
  try {
    mkdirSync(dirname(path), { recursive: true });
  } catch (cause) {
    throw new CodedError("CLI_FILE", `${path}: ${reasonOf(cause)}`, { cause });
  }
  writeNewFile(path, text, PUBLIC_FILE_MODE);
  return `${path}: written`;
}

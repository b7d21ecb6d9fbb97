// `timed init --founding`: checks a founding file against this party's entry, and writes the genesis and the peers file
// (docs/adr/0094). A refusal writes nothing, and no file is overwritten.

import { existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { nodesOf, type PartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { formatGenesis } from "@timecoin/protocol/genesis";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import {
  checkFounding,
  PUBLIC_FILE_MODE,
  readFounding,
  readPartyEntry,
} from "@timecoin/runtime/founding-commands";
import { writeNewFile } from "@timecoin/runtime/local-files";
import type { NodeConfig } from "@timecoin/sdk/node/config";
import { readPublicKey } from "../../adapters/signer/seed-file.ts";
import { hashesOf, readGenesis } from "../genesis-file.ts";

export interface FoundingFiles {
  readonly founding: string;
  /** This party's entry. */
  readonly party: string;
  readonly admittedBy: string;
}

/**
 * Returns the terms and what was written, for the user.
 * @throws CodedError FOUNDING_REFUSED, PARTY_INVALID, INIT_WITHOUT_KEY, CLI_FILE.
 */
export function acceptFounding(config: NodeConfig, files: FoundingFiles, nowMs: number): string {
  const founding = readFounding(files.founding);
  const entry = readPartyEntry(files.party);
  const { value, lines } = checkFounding(founding, { entry, admittedBy: files.admittedBy }, nowMs);
  const fault = nodeFault(config, entry, files.party) ?? genesisFault(config, value.genesisHash);
  if (fault !== undefined) throw new CodedError("FOUNDING_REFUSED", fault);
  const { genesisFile, p2p } = config;
  const partners = founding.parties.filter(({ party }) => party !== entry.party);
  const peers = [entry, ...partners].flatMap((each) => [`# ${each.party}`, ...nodesOf(each)]);
  const written = [
    writeOnce(genesisFile, formatGenesis(founding.genesis)),
    p2p.peersFile === undefined
      ? "warning: p2p.peersFile is not set, so list the partners in p2p.peers"
      : writeOnce(p2p.peersFile, `${peers.join("\n")}\n`),
  ];
  return [...lines, ...written].join("\n");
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

function genesisFault({ genesisFile, genesisHash }: NodeConfig, hash: string): string | undefined {
  if ((genesisHash ?? hash) !== hash)
    return `the genesis hash is ${hash}, and the configuration says ${genesisHash}`;
  if (!existsSync(genesisFile)) return undefined;
  if (hashesOf(readGenesis(genesisFile)).some((each) => toHex(each) === hash)) return undefined;
  return `${genesisFile} is the genesis of another chain. If that chain is not needed, remove this file, the peers file and the data directory`;
}

function writeOnce(path: string, text: string): string {
  if (existsSync(path)) return `${path}: exists, and is unchanged`;
  try {
    mkdirSync(dirname(path), { recursive: true });
  } catch (cause) {
    throw new CodedError("CLI_FILE", `${path}: ${reasonOf(cause)}`, { cause });
  }
  writeNewFile(path, text, PUBLIC_FILE_MODE);
  return `${path}: written`;
}

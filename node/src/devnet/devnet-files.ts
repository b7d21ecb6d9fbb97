// Writes a devnet's directory: keys, a genesis with funded accounts, and each node's configuration and sign state. The
// plan is written last, so a directory with a plan is complete. The keys are new, so their sign states are initialized
// here, as `timed init` does (docs/design/signing.md#new-keys).

import { mkdirSync, readdirSync } from "node:fs";
import { dirname } from "node:path";
import { formatTime, parseTime } from "@timecoin/protocol/codec/amount";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { verifyPossessionNative } from "@timecoin/protocol/crypto/keys";
import { generateKeyPair, nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import {
  formatGenesis,
  type GenesisFile,
  genesisHashOf,
  genesisValidatorOf,
  parseGenesis,
} from "@timecoin/protocol/genesis";
import { countStateBlocks } from "@timecoin/protocol/ledger/inherited-markers";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { MAX_ALLOCATIONS } from "@timecoin/protocol/types/limits";
import { STORED_FORMATS, whyOtherVersion } from "@timecoin/protocol/types/stored-formats";
import type { NodeConfigInput } from "@timecoin/runtime/daemon/config";
import { readText, writeNewFile } from "@timecoin/runtime/local-files";
import { coinLadder } from "@timecoin/sdk/draft/coin-ladder";
import { stringify } from "yaml";
import { initSignState } from "../adapters/signer/init-sign-state.ts";
import { signStatePath } from "../adapters/signer/sign-state-file.ts";
import { copyState } from "../daemon/state/state-directory.ts";
import {
  type AccountPlan,
  adminPortOf,
  DATA_FOLDER,
  DevnetPlan,
  devnetPaths,
  NODE_RANGE,
  type NodePlan,
  peersOf,
} from "./devnet-plan.ts";
import type { DevnetLogLevel } from "./network-options.ts";
import { allParametersOf, type NewGenesis } from "./network-setup.ts";
import { limitForAllMs } from "./shared-machine.ts";

/** Per account. The ladder for a million TIME has twenty coins. */
const MAX_COINS = 32;
/** The faucet's account, in TIME, and its coins. */
const FAUCET_AMOUNT = "200000";
const FAUCET_COINS = 12;
/** A node's default, and the most that it accepts. */
const [SHUTDOWN_MS, MAX_SHUTDOWN_MS] = [8_000, 60_000];
const SECRET_MODE = 0o600;
const PUBLIC_MODE = 0o644;

export interface DevnetSpec extends NewGenesis {
  readonly directory: string;
  readonly nodes: readonly NodePlan[];
  /** The nodes dial each other by this name, and not by address. It must resolve to the host that they all share. */
  readonly peerName?: string | undefined;
  readonly accounts: number;
  /** TIME of each account, decimal. */
  readonly amount: string;
  readonly logLevel?: DevnetLogLevel | undefined;
  /** Each node gets an admin API and a token. Fault injection implies it. */
  readonly hasAdmin?: boolean;
  /** The genesis also funds the key of a faucet. */
  readonly hasFaucet?: boolean;
  readonly randomBytes: (sizeBytes: number) => Uint8Array;
  readonly nowMs: number;
}

interface Member extends NodePlan {
  readonly nodeId: string;
  readonly publicKey: Uint8Array;
  readonly entry: GenesisFile["validators"][number];
}

const hasAdminApi = ({ hasAdmin, parameters }: DevnetSpec): boolean =>
  hasAdmin === true || parameters.faultInjection === true;

function writeMember(spec: DevnetSpec, chainId: string, node: NodePlan): Member {
  const paths = devnetPaths(spec.directory);
  const validator = generateKeyPair(spec.randomBytes(32));
  const link = generateKeyPair(spec.randomBytes(32));
  mkdirSync(paths.nodeDirectory(node.name), { recursive: true });
  writeNewFile(paths.validatorKey(node.name), formatSeed(validator.seed), SECRET_MODE);
  writeNewFile(paths.nodeKey(node.name), formatSeed(link.seed), SECRET_MODE);
  if (hasAdminApi(spec))
    writeNewFile(paths.adminToken(node.name), toHex(spec.randomBytes(32)), SECRET_MODE);
  const seeds = { validatorSeed: validator.seed, nodeSeed: link.seed };
  const entry = genesisValidatorOf(chainId, node.name, seeds);
  const { publicKey } = validator;
  return { ...node, nodeId: nodeIdOf(link.publicKey), publicKey, entry };
}

function writeAccounts({ directory, accounts, amount, randomBytes }: DevnetSpec): AccountPlan[] {
  const paths = devnetPaths(directory);
  mkdirSync(dirname(paths.accountKey("x")), { recursive: true });
  return Array.from({ length: accounts }, (_, index) => {
    const name = `account-${index + 1}`;
    const { seed, publicKey } = generateKeyPair(randomBytes(32));
    writeNewFile(paths.accountKey(name), formatSeed(seed), SECRET_MODE);
    return { name, address: addressOf(publicKey, "testnet"), amount };
  });
}

type Allocations = GenesisFile["allocations"];

function coinsOf(address: string, amount: string, maxCoins: number): Allocations {
  const satoshi = orThrow(parseTime(amount), `amount ${amount} `);
  return coinLadder(satoshi, maxCoins).map((coin) => ({ address, amount: formatTime(coin) }));
}

/** Returns its coins. */
function writeFaucet({ directory, randomBytes }: DevnetSpec): Allocations {
  const { seed, publicKey } = generateKeyPair(randomBytes(32));
  writeNewFile(devnetPaths(directory).faucetKey, formatSeed(seed), SECRET_MODE);
  return coinsOf(addressOf(publicKey, "testnet"), FAUCET_AMOUNT, FAUCET_COINS);
}

/** Several coins for each account, as many as genesis admits, and then the faucet's. */
function allocationsOf(accounts: readonly AccountPlan[], faucet: Allocations): Allocations {
  const share = (MAX_ALLOCATIONS - faucet.length) / Math.max(1, accounts.length);
  const maxCoins = Math.min(MAX_COINS, Math.floor(share));
  return [
    ...accounts.flatMap(({ address, amount }) => coinsOf(address, amount, maxCoins)),
    ...faucet,
  ];
}

/** Returns the genesis hash. */
function writeGenesis(spec: DevnetSpec, plan: DevnetPlan, members: readonly Member[]): Uint8Array {
  const parsed = parseGenesis(
    {
      chainId: plan.chainId,
      profile: "Devnet",
      nonce: toHex(spec.randomBytes(32)),
      timeMs: spec.nowMs,
      parameters: allParametersOf(spec.nodes.length, spec),
      state: spec.state?.summary.state,
      validators: members.map(({ entry }) => entry),
      allocations: allocationsOf(plan.accounts, spec.hasFaucet === true ? writeFaucet(spec) : []),
    },
    verifyPossessionNative,
  );
  const genesis = orThrow(parsed);
  writeNewFile(devnetPaths(spec.directory).genesis, formatGenesis(genesis), PUBLIC_MODE);
  return genesisHashOf(genesis);
}

function beginSignState(directory: string, publicKey: Uint8Array, genesisHash: Uint8Array): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  initSignState({ statePath: signStatePath(directory), genesisHash, publicKey, seenHeight: 0 });
}

/** The configuration of one member; relative paths start at its own file. */
function configOf(members: readonly Member[], index: number, spec: DevnetSpec): NodeConfigInput {
  const self = members[index];
  if (self === undefined) throw new RangeError(`no member ${index}`);
  const { host, p2pPort, rpcPort, opsPort } = self;
  return {
    profile: "Devnet",
    dataDir: DATA_FOLDER,
    genesisFile: "../genesis.json",
    keys: { validatorKeyFile: "validator-key.json", nodeKeyFile: "node-key.json" },
    p2p: {
      host,
      port: p2pPort,
      advertise: `${spec.peerName ?? host}:${p2pPort}`,
      peers: peersOf(members, index).map(
        (peer) => `${peer.nodeId}@${spec.peerName ?? peer.host}:${peer.p2pPort}`,
      ),
      // All members dial from the same loopback address.
      clusterRanges: [NODE_RANGE],
    },
    rpc: { host, port: rpcPort },
    ops: { host, port: opsPort },
    ...(hasAdminApi(spec)
      ? { admin: { host, port: adminPortOf(self), tokenFile: "admin-token" } }
      : {}),
    log: { level: spec.logLevel ?? "info", format: "json" },
    // All nodes close their links at once.
    shutdownTimeoutMs: Math.min(MAX_SHUTDOWN_MS, limitForAllMs(SHUTDOWN_MS, members.length)),
  };
}

/** Writes a new devnet. `spec.directory` exists and is empty. */
export function writeDevnet(spec: DevnetSpec): DevnetPlan {
  const paths = devnetPaths(spec.directory);
  const chainId = `devnet-${toHex(spec.randomBytes(4))}`;
  const members = spec.nodes.map((node) => writeMember(spec, chainId, node));
  const plan = {
    chainId,
    nodes: [...spec.nodes],
    accounts: writeAccounts(spec),
    ...(spec.state && { stateBlocks: countStateBlocks(spec.state.state) }),
  };
  const genesisHash = writeGenesis(spec, plan, members);
  for (const [index, { name, publicKey }] of members.entries()) {
    beginSignState(paths.dataDirectory(name), publicKey, genesisHash);
    if (spec.state !== undefined) copyState(spec.state, paths.dataDirectory(name));
    writeNewFile(paths.config(name), stringify(configOf(members, index, spec)), PUBLIC_MODE);
  }
  const file = { type: STORED_FORMATS.devnet, ...DevnetPlan.parse(plan) };
  writeNewFile(paths.plan, `${JSON.stringify(file, null, 2)}\n`, PUBLIC_MODE);
  return plan;
}

const whyNoDevnet = (names: readonly string[]): string =>
  names.some((name) => /^node-\d+$/.test(name))
    ? "has node directories but no devnet.json. If a devnet was interrupted while it was created, it has no block, and you can delete it"
    : "is not empty and holds no devnet";

/**
 * The plan of a directory: undefined if it is empty. A missing directory is created.
 * @throws CodedError DEVNET_DIRECTORY if it holds anything but a devnet.
 */
export function readDevnet(directory: string): DevnetPlan | undefined {
  const refused = (reason: string): CodedError =>
    new CodedError("DEVNET_DIRECTORY", `${directory}: ${reason}`);
  let names: readonly string[];
  try {
    mkdirSync(directory, { recursive: true });
    names = readdirSync(directory);
  } catch (cause) {
    throw refused(reasonOf(cause));
  }
  if (names.length === 0) return undefined;
  if (!names.includes("devnet.json")) throw refused(whyNoDevnet(names));
  let plan: { readonly type?: unknown } | null;
  try {
    plan = JSON.parse(readText(devnetPaths(directory).plan));
  } catch {
    throw refused("its devnet.json is damaged");
  }
  const otherVersion = whyOtherVersion(STORED_FORMATS.devnet, plan?.type);
  if (otherVersion !== undefined) throw refused(`devnet.json: ${otherVersion}`);
  const parsed = DevnetPlan.safeParse(plan);
  if (!parsed.success) throw refused("its devnet.json is of another version");
  return parsed.data;
}

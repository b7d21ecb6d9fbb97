// The node's configuration schema. It is strict and pure, and the operator writes its files with
// the same schema that the daemon reads them with. Every key has a description and, unless it is
// required, a default. The environment variables, flags and docs/reference/config.md are derived
// from it. It never holds a secret: keys and tokens are referenced by file path.

import { parseIp, parseIpRange } from "@timecoin/protocol/types/ip-range";
import { FAST_VALIDATORS, MAX_VALIDATORS } from "@timecoin/protocol/types/limits";
import * as z from "zod";
import { ORIGIN_HINT, originOf } from "../pure/cors.ts";
import { MAX_PROXIES, PROXY_HINT, proxyRangeOf } from "./trusted-proxies.ts";

export type Profile = "Mainnet" | "Testnet" | "Devnet";

/** docs/reference/config.md#default-ports: devnets count as testnets. */
export const DEFAULT_PORTS: Readonly<
  Record<Profile, Readonly<Record<"p2p" | "rpc" | "ops" | "admin", number>>>
> = {
  Mainnet: { p2p: 24000, rpc: 24001, ops: 24003, admin: 24004 },
  Testnet: { p2p: 24100, rpc: 24101, ops: 24103, admin: 24104 },
  Devnet: { p2p: 24100, rpc: 24101, ops: 24103, admin: 24104 },
};

const MIB = 1024 * 1024;

export const isKeyLike = (path: string): boolean => /^[0-9a-fA-F]{64}$/.test(path);
export const isHomePath = (path: string): boolean => /^~(\/|$)/.test(path);

// Errors about these keys never quote the value: it might be the secret itself.
const filePath = (purpose: string) =>
  z
    .string()
    .min(1)
    .max(4096)
    .refine((path) => !isKeyLike(path), "looks like a key; give the path of a file")
    .refine(
      (path) => !isHomePath(path),
      "starts with ~, which only a shell expands: write the full path",
    )
    .meta({
      description: `${purpose}. A relative path is resolved against the configuration file.`,
      file: true,
    });

const HOST_NAME = /^[\p{L}\p{N}_][\p{L}\p{N}_-]*(\.[\p{L}\p{N}_-]+)*\.?$/u;

function isHost(text: string): boolean {
  if (text.includes(":")) return /^[\w:.%-]+$/.test(text) && parseIp(text) !== undefined;
  const labels = text.split(".");
  const isNumeric = labels.length > 1 && labels.every((label) => /^\d+$/.test(label));
  if (isNumeric) return labels.length <= 4 && labels.every((label) => Number(label) <= 255);
  return HOST_NAME.test(text);
}

const Host = z
  .string()
  .min(1, { abort: true })
  .max(253)
  .refine(isHost, "is not an IP address or host name; write it without scheme, port and brackets");

const host = (what: string) => Host.describe(what);

const port = (what: string) =>
  z
    .int()
    .min(0)
    .max(65535)
    .optional()
    .describe(`${what}; 0 picks a free port. The default depends on the profile.`);

const count = (maximum: number, fallback: number, what: string) =>
  z.int().min(1).max(maximum).default(fallback).describe(what);

const durationMs = (maximum: number, fallback: number, what: string) =>
  z.int().min(1).max(maximum).default(fallback).describe(what);

const PEER =
  /^[0-9a-f]{40}@(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9_.])?):\d{1,5}$/;
const ADVERTISE = /^(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9_.])?):\d{1,5}$/;

const TRUST = /^[1-9]\d{0,14}:[0-9a-fA-F]{64}$/;

const Keys = z.strictObject({
  validatorKeyFile: filePath(
    "Key file for signing votes, or a key reference if a signer holds the key; omit it for a full node",
  ).optional(),
  nextValidatorKeyFile: filePath(
    "Key file that replaces validatorKeyFile after `time-cli validator rotate`. The node holds both keys, and signs each height with the one that the chain lists",
  ).optional(),
  nodeKeyFile: filePath("Key file that authenticates the node's peer links"),
  signAboveHeight: z
    .int()
    .min(1)
    .max(Number.MAX_SAFE_INTEGER - 1)
    .optional()
    .describe(
      "Sign only above this height. Use it if a validator key's sign state is lost. The value is saved in the new sign state, and removing the setting does not lower it",
    ),
});

const P2p = z.strictObject({
  host: host("Address to listen on for peers").default("0.0.0.0"),
  port: port("Port for peers"),
  advertise: z
    .string()
    .max(300)
    .regex(ADVERTISE, "is not host:port")
    .optional()
    .describe(
      "host:port that other nodes dial to reach this one. If unset, no address is advertised",
    ),
  peers: z
    .array(z.string().max(300).regex(PEER, "is not nodeId@host:port (40 hex digits before the @)"))
    .max(256)
    .default([])
    .describe("Persistent peers, each as nodeId@host:port"),
  peersFile: filePath(
    "Text file of further persistent peers, one nodeId@host:port or nodeId per line. It is read again every 2 seconds, and takes precedence over peers. A line with the node's own id replaces advertise",
  ).optional(),
  refuse: z
    .array(z.string().regex(/^[0-9a-f]{40}$/, "is not a node id (40 hex digits, lower case)"))
    .max(256)
    .default([])
    .describe("Node ids that this node never connects to or accepts"),
  clusterRanges: z
    .array(
      z
        .string()
        .max(64)
        .refine((text) => parseIpRange(text) !== undefined, "is not a range such as 10.0.0.0/8"),
    )
    .max(64)
    .default([])
    .describe(
      "Address ranges of the node's own cluster, exempt from per-address limits and bans. If any is set, a Kubernetes pod adds 240.0.0.0/4, the addresses of Istio's sidecar, and the /48 of its own global IPv6 address",
    ),
  maxInbound: count(
    1024,
    128,
    "Maximum inbound links from untrusted peers; validators and configured peers have separate slots",
  ),
  maxOutbound: count(
    1024,
    256,
    "Maximum outbound links, apart from those to addresses in peersFile",
  ),
  maxPerIp: count(1024, 8, "Maximum inbound links from untrusted peers at one IP address"),
  maxPerNetwork: count(
    1024,
    32,
    "Maximum inbound links from untrusted peers in one network (/24, or /48 for IPv6)",
  ),
  handshakeTimeoutMs: durationMs(60_000, 5000, "Timeout for a new link's TLS handshake and hello"),
  rateBytesPerSec: z
    .int()
    .min(64 * 1024)
    .max(1024 * MIB)
    .default(5_000_000)
    .describe("Maximum bytes per second read from one peer"),
});

const Rpc = z.strictObject({
  enabled: z.boolean().default(true).describe("Serve JSON-RPC"),
  host: host("Address to listen on for RPC; it has no authentication").default("127.0.0.1"),
  port: port("JSON-RPC port"),
  maxBodyBytes: z
    .int()
    .min(1024)
    .max(16 * MIB)
    .default(MIB)
    .describe("Maximum request body size"),
  maxBatch: count(1000, 100, "Maximum requests per batch"),
  maxConnections: count(
    10_000,
    512,
    "Maximum requests in progress, and connections that stay open between requests. A further request gets 429",
  ),
  maxPerAddress: count(
    10_000,
    128,
    "The same for one client, which is an IP address or an IPv6 /64, and its maximum of waiting calls",
  ),
  trustedProxies: z
    .array(
      z
        .string()
        .max(64)
        .overwrite((text) => proxyRangeOf(text) ?? text)
        .refine((text) => proxyRangeOf(text) !== undefined, PROXY_HINT),
    )
    .max(MAX_PROXIES)
    .default([])
    .describe(
      "Addresses or ranges of the proxies whose X-Forwarded-For header names the client. If empty, all clients behind a proxy count as one",
    ),
  maxSubscribers: count(
    100_000,
    2_048,
    "Maximum WebSocket connections. They do not count toward maxConnections or maxPerAddress",
  ),
  maxSubscribedAddresses: count(
    5_000_000,
    200_000,
    "Maximum addresses in all subscriptions to lists of addresses",
  ),
  admissionWaitMs: z
    .int()
    .min(0)
    .max(30_000)
    .default(2_000)
    .describe(
      "How long a request's payments wait for the admission window before they get RPC_BUSY. The window opens once a block. A request that repeats too early waits up to twice as long, at most 2 s more. Keep it below the timeouts of clients",
    ),
  // Google's load balancers keep an idle connection for 600 s, those of AWS for 60 s.
  idleTimeoutMs: durationMs(
    86_400_000,
    620_000,
    "How long a connection stays open between requests. Keep it above the idle timeout of any load balancer in front of the node",
  ),
  hostNames: z
    .array(Host)
    .max(64)
    .default([])
    .describe(
      "Names allowed in a request's Host header, besides IP addresses and localhost. If empty, no other name is allowed when rpc.host is a loopback address, and any name otherwise",
    ),
  corsOrigins: z
    .array(
      z
        .string()
        .max(300)
        .overwrite((text) => originOf(text) ?? text)
        .refine((text) => originOf(text) !== undefined, ORIGIN_HINT),
    )
    .max(64)
    .default([])
    .describe(
      "Origins of the web pages that may call the RPC and subscribe, such as https://shop.example, or * for all. If empty, no page may",
    ),
});

const History = z.strictObject({
  enabled: z
    .boolean()
    .default(true)
    .describe(
      "Index the payments of each address, for listpayments and for subscriptions to an address",
    ),
});

const Ops = z.strictObject({
  host: host("Address to listen on for metrics, probes and status").default("127.0.0.1"),
  port: port("Port for metrics, probes and status"),
  takeTurns: z
    .boolean()
    .default(false)
    .describe(
      "Let /safe-to-stop also wait for this validator's turn. Set it if other parties run validators of this chain",
    ),
});

const Admin = z.strictObject({
  tokenFile: filePath(
    "File with the bearer token for admin requests. If unset, the admin API is disabled",
  ).optional(),
  walletKeyFile: filePath(
    "Key file that pays for registervalidator, readyvalidator and exitvalidator; anyone with the admin token can spend its coins. If unset, these methods fail",
  ).optional(),
  allowPayments: z
    .boolean()
    .default(false)
    .describe(
      "Serve sendtoaddress, with which the admin token can send all coins of admin.walletKeyFile to any address",
    ),
  host: host("Address to listen on for the admin API").default("127.0.0.1"),
  port: port("HTTPS port of the admin API"),
});

const Consensus = z.strictObject({
  adaptive: z
    .boolean()
    .default(true)
    .describe(
      "Adapt timeouts to the measured link delay, with timeoutProposeMs and timeoutVoteMs as minimums",
    ),
  timeoutProposeMs: durationMs(60_000, 300, "Minimum wait for a proposal in round 0"),
  timeoutVoteMs: durationMs(
    60_000,
    100,
    "Minimum wait for more votes after a quorum of mixed votes, in round 0",
  ),
  timeoutGrowth: z
    .number()
    .min(1)
    .max(4)
    .default(1.2)
    .describe("Factor by which timeouts grow each round"),
  maxTimeoutMs: durationMs(600_000, 10_000, "Upper bound of every timeout"),
  voteRelay: z
    .enum(["mesh", "leader", "auto"])
    .default("auto")
    .describe(
      `mesh broadcasts votes, leader relays them through the leader, auto uses leader above ${FAST_VALIDATORS} validators, or from 10 on fast links`,
    ),
  validatorsPerCore: z
    .int()
    .min(1)
    .max(MAX_VALIDATORS)
    .optional()
    .describe(
      "How many validators share one CPU core. A higher number lengthens the waits of a large set. Defaults to 1 on Mainnet, and to half of the validators on Testnet and Devnet",
    ),
  blockBudgetMs: z
    .int()
    .min(1_000)
    .max(5_000)
    .optional()
    .describe(
      "Time that a height may spend on transactions under load; 1000 by default. More gives larger blocks and later finality. It counts up to the genesis's emptyBlockIntervalMs plus 2 s, and up to its messageDelayMs",
    ),
  compactFromBytes: z
    .int()
    .min(0)
    .max(16 * MIB)
    .default(16 * 1024)
    .describe(
      "Proposals with at least this many bytes of transactions carry transaction ids instead. The transactions follow in parts, unless gossip has spread them",
    ),
  doubleSignCheckHeight: z
    .int()
    .min(0)
    .max(100_000)
    .default(10)
    .describe(
      "For a node without its sign state: how many recent blocks it searches for its own signature at startup, and how many heights it waits before signing. 0 disables both",
    ),
  abandonBlock: z
    .string()
    .regex(/^[0-9a-f]{64}$/, "is not a hash (64 hex digits, lower case)")
    .optional()
    .describe(
      "Hash of a block that a validator gives up, although it precommitted it before it lost its data. If any node has committed that block, the chain forks",
    ),
  assumeRuleSupport: z
    .boolean()
    .optional()
    .describe(
      "Ignored. It makes a node of 0.3.0 accept the chain's first vote on the rules although a validator is not connected",
    ),
  stopHeight: z
    .int()
    .min(1)
    .max(Number.MAX_SAFE_INTEGER - 1)
    .optional()
    .describe(
      "Last height that the node signs or commits, for an upgrade at that height. It keeps serving peers and clients",
    ),
});

const Mempool = z.strictObject({
  maxTxs: count(1_000_000, 20_000, "Maximum pending transactions"),
  maxBytes: z
    .int()
    .min(MIB)
    .max(4096 * MIB)
    .default(64 * MIB)
    .describe("Maximum total size of pending transactions"),
  ttlBlocks: count(
    1_000_000,
    600,
    "A pending transaction is dropped after this many blocks, but no sooner than this many times the genesis's emptyBlockIntervalMs",
  ),
});

const Sync = z.strictObject({
  window: count(64, 20, "Blocks requested ahead of the one being applied"),
  requestTimeoutMs: durationMs(
    120_000,
    5000,
    "Time to wait for a peer's response before trying another peer",
  ),
  trust: z
    .string()
    .regex(TRUST, "is not HEIGHT:HASH, a height and the 64 hex digits of its block's hash")
    .optional()
    .describe(
      "HEIGHT:HASH of a recent block that you trust. A node without blocks then joins from a snapshot below it, and no node follows a chain with a different block at that height. The node remembers the value until it has that block or is given another",
    )
    .meta({ flag: "--trust" }),
  startFrom: z
    .enum(["Snapshot", "Genesis"])
    .optional()
    .describe(
      "With Genesis, a node without blocks syncs every block even if sync.trust is set. Default: Snapshot",
    ),
  oldTrust: z
    .boolean()
    .optional()
    .describe(
      "Continue without protection against long-range forks if the genesis or sync.trust is too old to trust. Default: false",
    )
    .meta({ flag: "--old-trust" }),
});

const StoreSettings = z.strictObject({
  audit: z
    .enum(["quick", "full"])
    .default("quick")
    .describe(
      "How much of the chain database is checked at startup. quick: all unspent outputs, their indexes and the latest blocks; above 50,000 outputs, the check runs in the background. full: every block, and the hash of every output",
    ),
  migrate: z
    .boolean()
    .default(false)
    .describe("Convert a chain database of an earlier release at startup, as `timed migrate` does"),
  snapshotEveryBlocks: z
    .int()
    .min(0)
    .max(1_000_000)
    .default(1_000)
    .describe("Interval in blocks between snapshots for joining nodes; 0 disables snapshots"),
  retainBlocks: z
    .int()
    .min(0)
    .max(Number.MAX_SAFE_INTEGER)
    .default(0)
    .describe(
      "Number of recent blocks to keep, at least three times snapshotEveryBlocks; 0 keeps all. New nodes can join from a pruned node only by snapshot",
    ),
  keepHeaders: z
    .boolean()
    .default(true)
    .describe(
      "Keep the header and certificate of a pruned block for the chain's evidence age. Light clients need them, and so does the detection of an old fork",
    ),
  singleCertificate: z
    .boolean()
    .optional()
    .describe("Ignored. Every new block is stored with one certificate"),
  reserveBytes: z
    .int()
    .min(0)
    .max(2 ** 36)
    .default(128 * 1024 * 1024)
    .describe(
      "Maximum size of the file `reserve`, whose space the node uses to prune a full disk. It grows with the chain. 0 keeps none",
    ),
});

const LogSettings = z.strictObject({
  level: z.enum(["debug", "info", "warn", "error"]).default("info").describe("Minimum log level"),
  format: z
    .enum(["json", "pretty"])
    .default("json")
    .describe("json for programs, pretty for people"),
  serveLevel: z
    .boolean()
    .optional()
    .describe(
      "Serve the log level on 127.0.0.1:24005 without a token, for `kubectl timecoin log-level`. Default: true in a Kubernetes pod, otherwise false",
    ),
});

const RawNodeConfigSchema = z.strictObject({
  profile: z
    .enum(["Mainnet", "Testnet", "Devnet"])
    .default("Testnet")
    .describe("Kind of network, which sets the default ports; must match the genesis's profile"),
  dataDir: filePath("Directory for blocks, state, the write-ahead log and the sign state"),
  genesisFile: filePath("The network's genesis.json"),
  genesisHash: z
    .string()
    .regex(/^[0-9a-f]{64}$/, "is not a hash (64 hex digits, lower case)")
    .optional()
    .describe(
      "The hash that the genesis file must have. It also selects the format of a file that has no type",
    ),
  keys: Keys,
  p2p: P2p.prefault({}),
  rpc: Rpc.prefault({}),
  history: History.prefault({}),
  ops: Ops.prefault({}),
  admin: Admin.prefault({}),
  consensus: Consensus.prefault({}),
  mempool: Mempool.prefault({}),
  sync: Sync.prefault({}),
  store: StoreSettings.prefault({}),
  log: LogSettings.prefault({}),
  verifyThreads: z
    .int()
    .min(0)
    .max(8)
    .optional()
    .describe(
      "Threads that verify signatures and hash outputs under load; 0 disables them. Default: up to 4, if the CPU limit and the machine's load leave cores free",
    ),
  shutdownTimeoutMs: z
    .int()
    .min(1)
    .max(60_000)
    .overwrite((timeoutMs) => Math.max(timeoutMs, 100))
    .default(8000)
    .describe("Time to drain and flush before the process exits; values below 100 count as 100"),
});

/** The configuration as written: every key with a default is optional. */
export type NodeConfigInput = z.input<typeof RawNodeConfigSchema>;

/** Parsing fills in the defaults, including the profile's ports. Unknown keys are rejected. */
export const NodeConfigSchema = RawNodeConfigSchema.transform((config, context) => {
  const ports = DEFAULT_PORTS[config.profile];
  const effective = {
    ...config,
    p2p: { ...config.p2p, port: config.p2p.port ?? ports.p2p },
    rpc: { ...config.rpc, port: config.rpc.port ?? ports.rpc },
    ops: { ...config.ops, port: config.ops.port ?? ports.ops },
    admin: { ...config.admin, port: config.admin.port ?? ports.admin },
  };
  for (const [path, message] of contradictionsOf(effective))
    context.addIssue({ code: "custom", path: [...path], message });
  return effective;
});

/** The effective configuration. */
export type NodeConfig = z.output<typeof NodeConfigSchema>;

type KeyPath = readonly (string | number)[];
type Contradiction = readonly [path: KeyPath, message: string];

/** Settings that are valid alone but contradict each other. The node would otherwise fail later, with a vaguer error. */
function contradictionsOf(config: NodeConfig): readonly Contradiction[] {
  return [ofKeys, ofBlocksKept, ofPeers, ofTimeouts, ofPorts].flatMap((check) => check(config));
}

function ofKeys({ keys }: NodeConfig): readonly Contradiction[] {
  if (keys.nextValidatorKeyFile === undefined || keys.validatorKeyFile !== undefined) return [];
  const message = "needs keys.validatorKeyFile: if there is only one key, set it there";
  return [[["keys", "nextValidatorKeyFile"], message]];
}

function ofBlocksKept({ store }: NodeConfig): readonly Contradiction[] {
  const { retainBlocks, snapshotEveryBlocks } = store;
  const least = 3 * snapshotEveryBlocks;
  if (retainBlocks === 0 || (snapshotEveryBlocks > 0 && retainBlocks >= least)) return [];
  const message =
    snapshotEveryBlocks === 0
      ? "prunes blocks, so without snapshots no new node could join: set store.snapshotEveryBlocks, or 0 here"
      : `is less than three times store.snapshotEveryBlocks: ${least} at least, or 0 for all`;
  return [[["store", "retainBlocks"], message]];
}

function ofPeers({ p2p }: NodeConfig): readonly Contradiction[] {
  return p2p.peers.flatMap((peer, index) => {
    const id = peer.slice(0, peer.indexOf("@"));
    if (!p2p.refuse.includes(id)) return [];
    const message = `names ${id}, which is also in p2p.refuse: remove it from one of them`;
    return [[["p2p", "peers", index], message]];
  });
}

/** A round that ends before its proposal is due decides nothing. */
function ofTimeouts({ consensus }: NodeConfig): readonly Contradiction[] {
  const { maxTimeoutMs } = consensus;
  const least = Math.max(consensus.timeoutProposeMs, consensus.timeoutVoteMs);
  if (maxTimeoutMs >= least) return [];
  const message = `is less than a timeout that it bounds: ${least} at least`;
  return [[["consensus", "maxTimeoutMs"], message]];
}

const ANY_ADDRESS: readonly string[] = ["0.0.0.0", "::"];

/** Two listeners on one address and port: the second would fail with a misleading "port in use". */
function ofPorts({ p2p, rpc, ops, admin }: NodeConfig): readonly Contradiction[] {
  const listeners = [
    { name: "p2p", ...p2p },
    ...(rpc.enabled ? [{ name: "rpc", ...rpc }] : []),
    { name: "ops", ...ops },
    ...(admin.tokenFile === undefined ? [] : [{ name: "admin", ...admin }]),
  ];
  return listeners.flatMap(({ name, host, port }, i) => {
    const other = listeners
      .slice(0, i)
      .find(
        (one) =>
          one.port === port &&
          port !== 0 &&
          (one.host === host || ANY_ADDRESS.some((any) => any === host || any === one.host)),
      );
    if (other === undefined) return [];
    return [[[name, "port"], `${port} is the port of ${other.name}, too: each needs its own`]];
  });
}

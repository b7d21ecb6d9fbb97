// The composition root: starts the parts in order, and stops them in reverse within a deadline.
// Everything that can refuse a start is checked before a port opens: the verification rule, the
// data directory's lock and formats, the halt marker, genesis, store, write-ahead log and keys.
//
// Start: verification rule -> lock -> pruning, if the disk is full -> chain -> keys -> peer port -> operations listener -> snapshot
// sync, if needed -> history -> driver -> RPC.
// Stop: RPC (no new work) -> pending transactions -> driver (finishes a block being written) ->
// history -> peers -> operations listener -> write-ahead log, store, keys -> lock.

import { verifyBackend, verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { assertVerifyRule } from "@timecoin/protocol/crypto/verify/verify-selftest";
import { stateBlocksOf } from "@timecoin/protocol/genesis/ledger-start";
import type { Result } from "@timecoin/protocol/types/errors";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { lockDataDir } from "../adapters/data-dir-lock.ts";
import {
  divergenceMarkerOf,
  haltMarkerOf,
  refuseIfHalted,
  writeHaltMarker,
} from "../adapters/halt-marker.ts";
import type { LevelStore } from "../adapters/level-store/level-store.ts";
import type { NodeLog } from "../adapters/log.ts";
import { createMetrics, type PromMetrics } from "../adapters/metrics.ts";
import { refuseIfMoved } from "../adapters/move-markers.ts";
import { readSeedFile } from "../adapters/signer/seed-file.ts";
import type { SignerLink } from "../adapters/signer/signer-link.ts";
import { systemClock } from "../adapters/system-clock.ts";
import { systemRandom } from "../adapters/system-random.ts";
import { SpareCores } from "../adapters/verify-threads/spare-cores.ts";
import { VerifyThreads } from "../adapters/verify-threads/verify-threads.ts";
import {
  type NodeIdentity,
  openNodeIdentity,
} from "../adapters/ws-transport/handshake/node-identity.ts";
import type { WsTransport } from "../adapters/ws-transport/ws-transport.ts";
import type { Faults } from "../faults/open-faults.ts";
import type { Reloaded } from "../ops/admin-controls.ts";
import type { Transport, Verifier } from "../ports.ts";
import { blockHashesOf } from "../rpc/block-hashes.ts";
import { CommitListeners } from "../rpc/commit-listeners.ts";
import { Refusals } from "../rpc/refusals.ts";
import { backupRoute } from "./backup/backup-route.ts";
import { refuseBackup } from "./backup/refuse-backup.ts";

import { buildCommit, buildVersion } from "./build-version.ts";
import { buildNode, type ConsensusNode, type NodeOptions } from "./consensus-node.ts";
import { checkDataFormats } from "./data-formats.ts";
import { ArchivedHeight } from "./disk/archived-height.ts";
import { DiskWatch } from "./disk/disk-watch.ts";
import { freeSpaceForStart } from "./disk/free-space.ts";
import { handOver, takeOver } from "./hand-over.ts";
import { FirstStart } from "./keys/first-start.ts";
import { openSigners, type Signers } from "./keys/open-signer.ts";
import { openSignerLink } from "./keys/open-signer-link.ts";
import { checkOwnKeys, isValidatorOf } from "./keys/own-keys.ts";
import { seenSigning } from "./keys/seen-signing.ts";
import { openControl, openLevels, openOps, openRpc } from "./listeners.ts";
import { harmDiskAsOrdered, loadFaults } from "./load-faults.ts";
import { openMigrated } from "./migration/migrate.ts";
import { finished, logDamage, type OpenChain } from "./open-chain.ts";
import { openHistory } from "./open-history.ts";
import { followValidators, openTransport } from "./open-transport.ts";
import { followPeersFile, type PeersFile } from "./peers-file.ts";
import { rpcApi } from "./rpc-api.ts";
import { ShutdownSteps } from "./shutdown-steps.ts";
import { heldChunk, receiveChunk } from "./state/held-state.ts";
import { CatchUpMeter } from "./status/catch-up-meter.ts";
import { ChainTurns } from "./status/chain-turns.ts";
import { measureAtScrape, measureAtStart } from "./status/node-metrics.ts";
import { hasCaughtUp, nodeStatus, type ProcessStatus } from "./status/node-status.ts";
import { RecentSigners } from "./status/recent-signers.ts";
import { SyncState } from "./status/sync-state.ts";
import { ChainUpkeep } from "./sync/chain-upkeep.ts";
import { forgetTrust, type OpenTrust, openTrust } from "./sync/pending-trust.ts";
import { joinBySnapshot, waitForBlocks } from "./sync/state-sync.ts";
import { applyV8Flags } from "./v8-flags.ts";

export interface DaemonOptions {
  readonly config: NodeConfig;
  readonly log: NodeLog;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Whether this is the validator key's first start (--init). */
  readonly isFirstStart: boolean;
  /** Reads the current configuration. */
  readonly readConfig: () => Result<NodeConfig>;
  /** Aborted on a stop request, even during startup. */
  readonly stopRequested: AbortSignal;
  /** An administrator asks for a stop by RPC; the caller acts as on SIGTERM. */
  readonly requestStop: () => void;
  /** The process cannot continue; the caller exits with an error code. */
  readonly onFatal: (error: unknown) => void;
  /** The node should have joined by snapshot but still has no block; the caller restarts it. */
  readonly onNoBlocks: () => void;
  /** Called when the node is loaded. The node dials once it resolves. */
  readonly awaitRelease?: () => Promise<void>;
  /** Other nodes run in this process. */
  readonly sharesProcess?: boolean;
}

export interface Daemon {
  readonly nodeId: string;
  readonly opsUrl: string;
  readonly rpcUrl: string | undefined;
  /** Reloads the configuration, applies what can change at runtime, and returns what it did. */
  reload(): Result<Reloaded>;
  /** Stops everything in order, within the deadline. Resolves with the steps that failed. */
  stop(): Promise<readonly string[]>;
}

/** Process state that /status reports. */
interface Lifecycle {
  lastCommitAtMs: number | null;
  draining: boolean;
  started: boolean;
  /** Describes the current step while joining by snapshot. */
  joining: (() => string) | undefined;
  /** Aborted when the node stops. */
  readonly stopping: AbortController;
}

const newLifecycle = (): Lifecycle => ({
  lastCommitAtMs: null,
  draining: false,
  started: false,
  joining: undefined,
  stopping: new AbortController(),
});

/** @throws CodedError if the start is refused; whatever was opened is closed again. */
export async function startDaemon(options: DaemonOptions): Promise<Daemon> {
  assertVerifyRule(verifySignature, verifyBackend());
  const steps = new ShutdownSteps(options.log, options.config.shutdownTimeoutMs);
  try {
    return await start(options, steps);
  } catch (error) {
    await steps.run();
    throw error;
  }
}

/** Everything that is opened before the node is assembled. */
interface Opened extends OpenChain, OpenTrust, Tools, Signers {
  readonly identity: NodeIdentity;
  readonly remoteKeys: SignerLink | undefined;
  readonly firstStart: FirstStart;
  readonly transport: WsTransport;
  /** The transport as the node uses it: wrapped for fault injection, if that is enabled. */
  readonly links: Transport;
  readonly peersFile: PeersFile | undefined;
  readonly faults: Faults | undefined;
  readonly verifier: Verifier;
  /** The store to close at shutdown; joining by snapshot replaces it. */
  readonly held: { store: LevelStore };
  readonly disk: DiskWatch;
}

async function start(options: DaemonOptions, steps: ShutdownSteps): Promise<Daemon> {
  const opened = await openAll(options, steps);
  const { config, log, identity, transport } = opened;
  const lifecycle = newLifecycle();
  const levels = await openLevels(options, steps);
  let assembled = assemble(opened, lifecycle, options);
  const refusals = new Refusals({ ...opened, monotonicMs: () => systemClock.monotonicMs() });
  const ops = await openOps(opened, {
    serveBackup: backupRoute(opened, lifecycle.stopping.signal),
    receiveChunk: (request, height) => receiveChunk(opened, request, height),
    status: () => ({ ...assembled.status(), limitedPeer: refusals.limitedPeer }),
    measure: () => measureAtScrape(opened, assembled.node, assembled.status()),
    // A node that is joining by snapshot counts as started, however long that takes, but not as
    // ready.
    isStarted: () => lifecycle.started || lifecycle.joining !== undefined,
    grantFirstStart: (header) =>
      lifecycle.started ? opened.firstStart.grant(header, assembled.node.driver) : "Starting",
  });
  steps.add("operations listener", () => ops.close(500));
  const joined = await join(opened, lifecycle, options);
  if (joined !== undefined) assembled = assemble(joined, lifecycle, options);
  const { node, status, upkeep } = assembled;
  const api = { ...assembled.api, history: openHistory(joined ?? opened, steps) };
  const isReady = (): boolean => !lifecycle.draining && api.isCaughtUp();
  const rpcOptions = { ...opened, api, isReady, refusals, crash: options.onFatal };
  const { admin, reload } = await openControl({
    ...options,
    ...opened,
    levels,
    driver: node.driver,
    rpc: rpcOptions,
    lifecycle,
  });
  if (admin !== undefined) steps.add("admin listener", () => admin.close(500));
  const { chainId, height, genesisHash, self } = status();
  log.info(
    { chainId, genesisHash, height, nodeId: identity.nodeId, validator: self.validator },
    "node starting",
  );
  await options.awaitRelease?.();
  applyV8Flags(node.chain.validators.length, options.sharesProcess);
  upkeep.start();
  steps.add("pruning", () => upkeep.stop());
  node.driver.start();
  steps.add("consensus", () => finished((done) => node.driver.stop(done)));
  if (joinsBySnapshot(opened))
    steps.add("wait for blocks", waitForBlocks(opened.held.store, systemClock, options.onNoBlocks));
  const waiting = { ...node, config, api, clock: systemClock, log };
  takeOver(waiting);
  steps.add("waiting transactions", () => handOver(waiting));
  const rpc = config.rpc.enabled ? await openRpc(rpcOptions) : undefined;
  if (rpc !== undefined) steps.add("RPC listener", () => rpc.close(1_000));
  lifecycle.started = true;
  const urls = { ops: ops.url, rpc: rpc?.url, admin: admin?.url };
  log.info({ ...urls, p2p: transport.port }, "node started");
  const stop = (): Promise<readonly string[]> => {
    lifecycle.draining = true;
    lifecycle.stopping.abort();
    return steps.run();
  };
  return { nodeId: identity.nodeId, opsUrl: ops.url, rpcUrl: rpc?.url, reload, stop };
}

const joinsBySnapshot = ({ trust, sync }: Opened): boolean =>
  trust !== undefined && sync.startFrom !== "Genesis";

/**
 * Returns `opened` with the snapshot's store, or undefined if the node did not join by snapshot.
 */
async function join(
  opened: Opened,
  lifecycle: Lifecycle,
  { stopRequested }: DaemonOptions,
): Promise<(Opened & Pick<NodeOptions, "signedElsewhere">) | undefined> {
  const { config, held, trust, signer, nextSigner } = opened;
  if (trust === undefined || !joinsBySnapshot(opened)) return undefined;
  const store = await joinBySnapshot({
    ...opened,
    transport: opened.links,
    chain: opened,
    trust,
    isValidator: isValidatorOf(opened.genesis),
    clock: systemClock,
    log: opened.log.child({ part: "sync" }),
    stopping: stopRequested,
    onProgress: (state) => {
      lifecycle.joining = state;
    },
  });
  lifecycle.joining = undefined;
  if (store === opened.store) return undefined;
  held.store = store;
  const joined = { ...opened, store };
  const own = [signer, nextSigner].filter((one) => one !== undefined);
  const lastBlocks = config.consensus.doubleSignCheckHeight;
  const seenOf = own.map(({ publicKey }) => seenSigning({ ...joined, publicKey, lastBlocks }));
  const seen = Math.max(0, ...seenOf);
  const known = Math.max(
    0,
    ...own.flatMap(({ last, minHeight }) => [last?.height ?? 0, minHeight]),
  );
  return seen > known ? { ...joined, signedElsewhere: seen } : joined;
}

async function openAll(options: DaemonOptions, steps: ShutdownSteps): Promise<Opened> {
  const { config, log } = options;
  refuseBackup(config.dataDir);
  const lock = await lockDataDir(config.dataDir);
  steps.add("data directory lock", () => lock.release());
  checkDataFormats(config.dataDir);
  refuseIfMoved(config.dataDir);
  refuseIfHalted(config.dataDir);
  await harmDiskAsOrdered(options);
  await freeSpaceForStart(config, log);
  const chain = await openMigrated(config, log);
  const held = { store: chain.store };
  steps.add("store", () => finished((done) => held.store.close(done)));
  steps.add("write-ahead log", () => chain.wal.close());
  logDamage(chain, log);
  const trusted = openTrust(config, chain, log);
  checkOwnKeys(config, chain, log);
  const signers = openSigners(options, chain);
  const { signer, nextSigner } = signers;
  if (nextSigner !== undefined) steps.add("next validator key", () => nextSigner.close());
  if (signer !== undefined) steps.add("validator key", () => signer.close());
  const identity = openNodeIdentity(readSeedFile(config.keys.nodeKeyFile).seed);
  const tools = { config, log, metrics: createMetrics({ runtime: true }) };
  measureAtStart(tools, chain.genesis);
  const remoteKeys = await openSignerLink(config, { ...chain, ...tools, clock: systemClock });
  if (remoteKeys !== undefined) steps.add("signer", () => remoteKeys.close());
  const all = { ...options, ...chain, ...tools };
  const faults = await loadFaults(all, chain);
  const isValidator = signer !== undefined;
  const transport = await openTransport({ ...all, identity, isValidator, faults });
  const links = faults?.transport(transport) ?? transport;
  steps.add("peers", () => finished((done) => links.stop(() => done())));
  steps.add("faults", () => faults?.close());
  const peersFile = followPeersFile(config.p2p.peersFile, { log, transport, clock: systemClock });
  steps.add("peers file", () => peersFile?.stop());
  const spareCores = new SpareCores();
  const threads = config.verifyThreads ?? ((): number => spareCores.count());
  const verifier = new VerifyThreads({ ...chain, ...tools, threads, clock: systemClock });
  steps.add("verify threads", () => verifier.stop());
  const disk = new DiskWatch({ ...chain, ...tools, held, clock: systemClock });
  steps.add("disk watch", () => disk.close());
  return {
    ...chain,
    ...tools,
    ...signers,
    identity,
    remoteKeys,
    firstStart: new FirstStart({ ...chain, ...tools, ...signers }),
    transport,
    links,
    peersFile,
    faults,
    verifier,
    held,
    disk,
    ...trusted,
  };
}

/** Builds the node from the opened parts, with its /status and RPC views. */
function assemble(
  opened: Opened & Pick<NodeOptions, "signedElsewhere">,
  lifecycle: Lifecycle,
  { env, onFatal }: DaemonOptions,
) {
  const { config, log, metrics, genesis, genesisHash, identity, store, remoteKeys } = opened;
  const archived = new ArchivedHeight(config.genesisFile);
  const upkeep = new ChainUpkeep({ ...opened, archived, clock: systemClock, onFatal });
  const commits = new CommitListeners();
  const catchUp = new CatchUpMeter({ metrics, clock: systemClock, ...genesis.parameters });
  const ports = {
    ...opened,
    transport: opened.links,
    clock: systemClock,
    startNonce: Buffer.from(systemRandom.bytes(8)).readBigUInt64LE() | 1n,
    snapshots: store.snapshots,
    log: log.child({ part: "consensus" }),
  };
  const node = buildNode(opened.faults?.around(ports) ?? ports, {
    genesis,
    config: { ...config, sync: opened.sync },
    onFatal,
    ...haltMarkers(opened),
    signedElsewhere: opened.signedElsewhere,
    stateChunk: (height) => heldChunk(opened, height),
    onCommit: (certified, { txids }) => {
      const { height, timestampMs } = certified.block.header;
      lifecycle.lastCommitAtMs = Date.now();
      if (height === opened.trust?.height) forgetTrust(config.dataDir);
      catchUp.committed(timestampMs);
      upkeep.committed(height);
      signers.add(certified);
      turns.add(certified, lifecycle.lastCommitAtMs);
      protectValidators();
      commits.notify(certified, txids);
      if (height === config.consensus.stopHeight)
        log.warn({ height }, "consensus.stopHeight is reached: no further block is committed");
    },
  });
  const [{ chain }, { peers }] = [node, node.driver];
  const protectValidators = followValidators(opened.transport, chain);
  const signers = new RecentSigners({ ...ports, ...genesis.parameters, chain, peers });
  const turns = new ChainTurns(chain, genesis.parameters.emptyBlockIntervalMs);
  const sync = syncStateOf(node, opened);
  const [version, commit] = [buildVersion(env), buildCommit(env)];
  metrics.gauge("build_info", 1, { version, chain_id: genesis.chainId });
  const about = { version, nodeId: identity.nodeId, genesis, genesisHash };
  const status = (): NodeStatus =>
    nodeStatus(
      { ...about, ...node, commit, signers, turns, sync, remoteKeys },
      processStatus(opened, lifecycle, upkeep),
    );
  const parts = { stopping: lifecycle.stopping.signal, verifier: opened.verifier, remoteKeys };
  const bans = () => opened.transport.bans.list();
  const isCaughtUp = (): boolean => hasCaughtUp({ ...node, sync });
  const signedRecently = () => signers.recent().publicKeys;
  const rpc = { store, isCaughtUp, signedRecently, commits, bans, metrics, limits: config.rpc };
  const api = rpcApi({ ...about, ...node, ...rpc, ...parts, blockHashAt: blockHashesOf(store) });
  return { node, status, upkeep, api };
}

const processStatus = (
  opened: Opened,
  lifecycle: Lifecycle,
  upkeep: ChainUpkeep,
): ProcessStatus => ({
  nowMs: Date.now(),
  lastCommitAtMs: lifecycle.lastCommitAtMs,
  draining: lifecycle.draining,
  joining: lifecycle.joining?.() ?? null,
  firstStartNonce: opened.firstStart.nonce,
  faults: opened.faults?.shown() ?? [],
  storage: { store: upkeep.status, disk: opened.disk.status },
});

/** Persists a halt, so that a restart does not resume. */
const haltMarkers = ({
  config: { dataDir },
  genesisHash,
}: Opened): Pick<NodeOptions, "onFork" | "onDivergence"> => ({
  onFork: (found) =>
    writeHaltMarker(dataDir, haltMarkerOf(found, { genesisHash, nowMs: Date.now() })),
  onDivergence: (found) =>
    writeHaltMarker(dataDir, divergenceMarkerOf(found, { genesisHash, nowMs: Date.now() })),
});

interface Tools {
  readonly config: NodeConfig;
  readonly log: NodeLog;
  readonly metrics: PromMetrics;
}

function syncStateOf({ chain, driver }: ConsensusNode, { genesis, trust }: Opened): SyncState {
  const newForMs = 2 * genesis.parameters.emptyBlockIntervalMs;
  const isHeadNew = () => Date.now() - chain.head.timestampMs < newForMs;
  const leastHeight = Math.max(trust?.height ?? 0, stateBlocksOf(genesis));
  return new SyncState(chain, isHeadNew, () => driver.signing.refusal === undefined, leastHeight);
}

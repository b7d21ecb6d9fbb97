// Runs an experiment on a temporary devnet. The devnet's files are in the report directory, so that the logs are at
// hand after a failure.

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { requireRules } from "@timecoin/chaos/alert-watch";
import type { Application } from "@timecoin/chaos/application/application";
import { fundNewKey } from "@timecoin/chaos/application/funded-key";
import type { ChaosNetwork } from "@timecoin/chaos/chaos-network";
import { type BegunStep, runExperiment } from "@timecoin/chaos/experiment-run";
import { ChainReader } from "@timecoin/chaos/live/chain-reader";
import { LiveNetwork } from "@timecoin/chaos/live/live-network";
import type { UrlOf } from "@timecoin/chaos/live/member-host";
import { NodeFaults } from "@timecoin/chaos/live/node-faults";
import { PrometheusAlerts } from "@timecoin/chaos/live/prometheus-alerts";
import { withTested } from "@timecoin/chaos/live/with-tested";
import { timesOf } from "@timecoin/chaos/plan/changes";
import { checkPlan } from "@timecoin/chaos/plan/check-plan";
import { type ExperimentSpec, meshFaultsOf } from "@timecoin/chaos/plan/experiment";
import type { Member } from "@timecoin/chaos/plan/member";
import { checkSharedProcesses } from "@timecoin/chaos/plan/own-process";
import { inRegions } from "@timecoin/chaos/plan/targets";
import { SYSTEM_CLOCK } from "@timecoin/chaos/system-clock";
import type { Observations } from "@timecoin/chaos/verdict/observations";
import { toHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis, parseGenesis } from "@timecoin/protocol/genesis";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { readKeyFile } from "@timecoin/runtime/local-files";
import type { StopSignals } from "@timecoin/runtime/stop-on-signals";
import { reachFirstBlock } from "../await-first-block.ts";
import { writeDevnet } from "../devnet-files.ts";
import {
  adminUrlOf,
  type DevnetPlan,
  devnetPaths,
  type NodePlan,
  opsUrlOf,
  rpcUrlOf,
} from "../devnet-plan.ts";
import { choosePorts } from "../devnet-ports.ts";
import { heldStarter } from "../node-starter.ts";
import { limitForAllMs } from "../shared-machine.ts";
import { sharedStarter } from "../shared-processes.ts";
import { DevnetMembers } from "./devnet-members.ts";
import { newBuildOf, requireUpgradeFits, type UpgradeOptions } from "./devnet-upgrade.ts";
import { sourceCommitOf } from "./source-commit.ts";

const FIRST_BLOCK_MS = 120_000;
const STOP_TIMEOUT_MS = 10_000;
const ACCOUNTS = 1;
const AMOUNT = "10000000";
const LOG_LEVEL = "info";

export interface DevnetRunOptions extends UpgradeOptions {
  readonly spec: ExperimentSpec;
  readonly validators: number;
  /** Several validators run in each process. */
  readonly sharesProcesses?: boolean | undefined;
  /** Directory for the devnet's files. It must not exist yet. */
  readonly directory: string;
  readonly randomBytes: (sizeBytes: number) => Uint8Array;
  readonly say: (line: string) => void;
  readonly signals: Pick<StopSignals, "stop" | "now">;
  /** Without it, the first free range of ports. */
  readonly basePort?: number | undefined;
  /** Runs from before the baseline until it ends after the faults. */
  readonly application?: Application | undefined;
  /** Wraps the network, so that a benchmark can test whether the verdict detects a planted failure. */
  readonly mutate?: (network: ChaosNetwork) => ChaosNetwork;
}

/** One level at a time: Node's recursive mkdirSync never returns if a file system reports ENOENT, as /proc does. */
export function makeParents(path: string): void {
  const parent = dirname(path);
  if (existsSync(parent)) return;
  makeParents(parent);
  try {
    mkdirSync(parent);
  } catch (error) {
    // Another run may have created it first.
    if (!existsSync(parent)) throw error;
  }
}

/** The directory must be new, because a run that passes deletes it with its contents. */
function makeFolder(directory: string): void {
  try {
    makeParents(directory);
    if (!existsSync(directory)) {
      mkdirSync(directory);
      return;
    }
  } catch (cause) {
    throw new CodedError("CLI_FILE", `${directory}: ${reasonOf(cause)}`, { cause });
  }
  throw new CodedError("CLI_FILE_EXISTS", `${directory} exists, perhaps from an earlier run`);
}

/** A DNS fault needs peers that are dialled by name. Only localhost exists everywhere, so all nodes share it. */
const needsNames = ({ steps }: ExperimentSpec): boolean =>
  steps.some(({ faults }) => faults.some(({ dns }) => dns !== undefined));

function writePlan(options: DevnetRunOptions, nodes: readonly NodePlan[]): DevnetPlan {
  const { directory, randomBytes } = options;
  makeFolder(directory);
  return writeDevnet({
    directory,
    nodes,
    peerName: needsNames(options.spec) ? "localhost" : undefined,
    accounts: ACCOUNTS,
    amount: AMOUNT,
    logLevel: LOG_LEVEL,
    parameters: { faultInjection: true, rulesVersion: NEWEST_RULES },
    randomBytes,
    nowMs: Date.now(),
  });
}

const URLS = { rpc: rpcUrlOf, ops: opsUrlOf, admin: adminUrlOf };

const urlsOf =
  ({ nodes }: DevnetPlan): UrlOf =>
  (name, port) => {
    const node = nodes.find((one) => one.name === name);
    return node === undefined ? undefined : URLS[port](node);
  };

const membersOf = ({ validators }: Genesis): readonly Member[] =>
  validators.map(({ name, publicKey, nodeKey }) => ({
    name,
    publicKey: toHex(publicKey),
    nodeId: nodeIdOf(nodeKey),
    power: 1,
  }));

/** For file_sd_configs, because a devnet's ports vary. The labels are those of a member in a cluster. */
function writeTargets(file: string, { nodes }: DevnetPlan): void {
  const targets = nodes.map(({ name, host, opsPort }) => ({
    targets: [`${host}:${opsPort}`],
    labels: {
      namespace: "devnet",
      timecoin_dev_network: "devnet",
      timecoin_dev_member: name,
      timecoin_dev_role: "Validator",
    },
  }));
  writeFileSync(file, `${JSON.stringify(targets, null, 2)}\n`);
}

/** @throws CodedError DEVNET_NO_BLOCK, at once if a node exits. */
async function startMembers(processes: DevnetMembers, { nodes }: DevnetPlan, stop: AbortSignal) {
  const exited = new AbortController();
  const start = (name: string) => {
    const node = processes.start(name);
    void node.exited.then(() => exited.abort());
    return node;
  };
  const limitMs = limitForAllMs(FIRST_BLOCK_MS, nodes.length);
  await reachFirstBlock(nodes, start, limitMs, AbortSignal.any([stop, exited.signal]));
  const [crash] = processes.crashes;
  if (crash !== undefined) throw new CodedError("DEVNET_NO_BLOCK", crash);
}

async function runOn(options: DevnetRunOptions, plan: DevnetPlan): Promise<Observations> {
  const { directory, spec, say, signals, application } = options;
  const genesis = orThrow(parseGenesis(readFileSync(devnetPaths(directory).genesis, "utf8")));
  const keys = readKeyFile(devnetPaths(directory).accountKey(plan.accounts[0]?.name ?? ""));
  const { sharesProcesses = false } = options;
  const processes = new DevnetMembers(
    (sharesProcesses ? sharedStarter : heldStarter)(directory, plan, options),
    newBuildOf(directory, plan, options),
  );
  const { targets } = devnetPaths(directory);
  try {
    say(`starting ${plan.nodes.length} validators`);
    await startMembers(processes, plan, signals.stop);
    if (spec.alerts !== undefined) {
      writeTargets(targets, plan);
      say(`scrape targets for Prometheus: ${targets}`);
    }
    const [members, urlOf] = [inRegions(spec, membersOf(genesis)), urlsOf(plan)];
    const faults = new NodeFaults(() => members, urlOf, devnetPaths(directory).adminToken);
    const reader = new ChainReader(genesis, members);
    const live = new LiveNetwork({ members, reader, urlOf, host: processes, keys, faults });
    const network = options.mutate?.(live) ?? live;
    if (application !== undefined && !signals.stop.aborted) {
      const urls = plan.nodes.map(rpcUrlOf);
      const genesisText = readFileSync(devnetPaths(directory).genesis, "utf8");
      await application.start({ urls, genesisText, ...(await fundNewKey(urls, keys.seed)) });
    }
    const alertSource = spec.alerts && new PrometheusAlerts(spec.alerts);
    const oldCommit = sourceCommitOf(options.timedEntry);
    const newCommit = options.upgradeTo && sourceCommitOf(options.upgradeTo.entry);
    const originOf = (name: string) => ({
      commit: processes.isUpgraded(name) ? newCommit : oldCommit,
    });
    const setup = {
      settings: { logLevel: LOG_LEVEL, ...(sharesProcesses && { sharesProcesses }) },
    };
    const listener = {
      began: ({ name }: BegunStep) => application?.noteStep(name),
      ended: () => undefined,
    };
    const hooks = { stop: signals.stop, say, listener };
    const seen = await withTested(
      { place: "Devnet", members, urlOf, genesis, setup, originOf },
      () => runExperiment({ spec, network, alertSource, clock: SYSTEM_CLOCK, ...hooks }),
    );
    await application?.finish();
    return seen;
  } finally {
    await application?.stop();
    rmSync(targets, { force: true });
    const out = (text: string): void => say(text.trimEnd().replace(/^==> /, ""));
    await processes.stop({ stopTimeoutMs: STOP_TIMEOUT_MS, stopNow: signals.now, out });
  }
}

/** Pipelines publish the report directory, so it must not contain keys. */
function removeSecrets(directory: string, { nodes, accounts }: DevnetPlan): void {
  const { validatorKey, nodeKey, adminToken, accountKey } = devnetPaths(directory);
  const files = [
    ...nodes.flatMap(({ name }) => [validatorKey(name), nodeKey(name), adminToken(name)]),
    ...accounts.map(({ name }) => accountKey(name)),
  ];
  for (const file of files) rmSync(file, { force: true });
}

/**
 * Creates the network, runs the experiment, and stops every process.
 * @throws CodedError CHAOS_EXPERIMENT, CHAOS_TARGET, CHAOS_QUORUM, CHAOS_ALERTS, DEVNET_NO_BLOCK or PORT_IN_USE;
 * CLI_FILE or CLI_FILE_EXISTS for the directory.
 */
export async function runOnDevnet(options: DevnetRunOptions): Promise<Observations> {
  const { spec, validators, directory, say } = options;
  if (options.sharesProcesses === true) orThrow(checkSharedProcesses(spec));
  requireUpgradeFits(spec, options);
  if (timesOf(spec.steps, "Join") > 0) {
    const reason = "only the operator lets validators join. Run it with kubectl timecoin chaos run";
    throw new CodedError("CHAOS_EXPERIMENT", reason);
  }
  if (meshFaultsOf(spec).length > 0) {
    const reason =
      "a devnet has no Chaos Mesh. Remove via, or run it with kubectl timecoin chaos run";
    throw new CodedError("CHAOS_EXPERIMENT", reason);
  }
  const { nodes, claim } = await choosePorts(
    validators,
    options.basePort,
    needsNames(spec) ? "shared" : undefined,
  );
  try {
    // Targets are chosen by name, so the plan can be checked before the keys exist.
    const members = nodes.map(({ name }) => ({ name, publicKey: name, nodeId: name, power: 1 }));
    orThrow(checkPlan(spec, inRegions(spec, members)));
    const { alerts } = spec;
    if (alerts !== undefined) {
      const source = new PrometheusAlerts(alerts);
      await requireRules({ alerts, source, clock: SYSTEM_CLOCK, stop: options.signals.stop });
    }
    const plan = writePlan(options, nodes);
    return await runOn(options, plan)
      .catch((error: unknown) => {
        say(`the logs of the devnet: ${directory}`);
        throw error;
      })
      .finally(() => removeSecrets(directory, plan));
  } finally {
    claim.release();
  }
}

export const removeDevnet = (directory: string): void =>
  rmSync(directory, { recursive: true, force: true });

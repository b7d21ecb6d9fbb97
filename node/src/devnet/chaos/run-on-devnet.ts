// Runs an experiment on a temporary devnet. The devnet's files are in the report directory, so that the logs are at
// hand after a failure.

import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { requireRules } from "@timecoin/chaos/alert-watch";
import type { Application } from "@timecoin/chaos/application/application";
import { fundNewKey } from "@timecoin/chaos/application/funded-key";
import type { ChaosNetwork } from "@timecoin/chaos/chaos-network";
import { type BegunStep, runExperiment } from "@timecoin/chaos/experiment-run";
import { ChainReader } from "@timecoin/chaos/live/chain-reader";
import { LiveNetwork } from "@timecoin/chaos/live/live-network";
import { PrometheusAlerts } from "@timecoin/chaos/live/prometheus-alerts";
import { withTested } from "@timecoin/chaos/live/with-tested";
import { timesOf } from "@timecoin/chaos/plan/changes";
import { checkPlan } from "@timecoin/chaos/plan/check-plan";
import { type ExperimentSpec, meshFaultsOf } from "@timecoin/chaos/plan/experiment";
import { checkSharedProcesses } from "@timecoin/chaos/plan/own-process";
import { inRegions } from "@timecoin/chaos/plan/targets";
import { SYSTEM_CLOCK } from "@timecoin/chaos/system-clock";
import type { Observations } from "@timecoin/chaos/verdict/observations";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { readKeyFile, readText } from "@timecoin/runtime/local-files";
import type { StopSignals } from "@timecoin/runtime/stop-on-signals";
import { reachFirstBlock } from "../await-first-block.ts";
import { openDevnetAdmin } from "../devnet-admin.ts";
import { writeDevnet } from "../devnet-files.ts";
import { DevnetMembers } from "../devnet-members.ts";
import {
  clientHostOf,
  type DevnetPlan,
  devnetPaths,
  type NodePlan,
  rpcUrlOf,
} from "../devnet-plan.ts";
import { choosePorts } from "../devnet-ports.ts";
import { awaitState } from "../devnet-state.ts";
import type { NetworkOptions } from "../network-options.ts";
import { checkNewGenesis, checkSettings, type NewGenesis } from "../network-setup.ts";
import { heldStarter } from "../node-starter.ts";
import { limitForAllMs } from "../shared-machine.ts";
import { sharedStarter } from "../shared-processes.ts";
import { newBuildOf, requireUpgradeFits, type UpgradeOptions } from "./devnet-upgrade.ts";
import { reportedSettingsOf } from "./reported-settings.ts";
import { sourceCommitOf } from "./source-commit.ts";
import { inReport, outsideReport } from "./work-directory.ts";

const FIRST_BLOCK_MS = 120_000;
const STOP_TIMEOUT_MS = 10_000;
const ACCOUNTS = 1;
const AMOUNT = "10000000";

export interface DevnetRunOptions extends NetworkOptions, UpgradeOptions {
  readonly spec: ExperimentSpec;
  /** Several validators run in each process. */
  readonly sharesProcesses?: boolean | undefined;
  /** Directory for the devnet's files. It must not exist yet. */
  readonly directory: string;
  readonly randomBytes: (sizeBytes: number) => Uint8Array;
  readonly say: (line: string) => void;
  readonly signals: Pick<StopSignals, "stop" | "now">;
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

function writePlan(
  options: DevnetRunOptions,
  genesis: NewGenesis,
  nodes: readonly NodePlan[],
): DevnetPlan {
  const { directory, logLevel, randomBytes } = options;
  return writeDevnet({
    directory,
    nodes,
    peerName: needsNames(options.spec) ? "localhost" : undefined,
    accounts: ACCOUNTS,
    amount: AMOUNT,
    logLevel,
    ...genesis,
    randomBytes,
    nowMs: Date.now(),
  });
}

/** For file_sd_configs, because a devnet's ports vary. The labels are those of a member in a cluster. */
function writeTargets(file: string, { nodes }: DevnetPlan): void {
  const targets = nodes.map((node) => ({
    targets: [`${clientHostOf(node)}:${node.opsPort}`],
    labels: {
      namespace: "devnet",
      timecoin_dev_network: "devnet",
      timecoin_dev_member: node.name,
      timecoin_dev_role: "Validator",
    },
  }));
  writeFileSync(file, `${JSON.stringify(targets, null, 2)}\n`);
}

/** @throws CodedError DEVNET_NO_BLOCK, at once if a node exits. */
async function startMembers(
  processes: DevnetMembers,
  plan: DevnetPlan,
  { stop, say }: { readonly stop: AbortSignal; readonly say: (line: string) => void },
): Promise<void> {
  const timeoutMs = limitForAllMs(FIRST_BLOCK_MS, plan.nodes.length);
  await reachFirstBlock(plan.nodes, (name) => processes.start(name), timeoutMs, stop);
  await awaitState(plan, { timeoutMs, stop, out: outTo(say) });
  const [crash] = processes.crashes;
  if (crash !== undefined) throw new CodedError("DEVNET_NO_BLOCK", crash);
}

const outTo =
  (say: (line: string) => void) =>
  (text: string): void =>
    say(text.trimEnd().replace(/^==> /, ""));

function originsOf({ timedEntry, upgradeTo }: DevnetRunOptions, processes: DevnetMembers) {
  const oldCommit = sourceCommitOf(timedEntry);
  const newCommit = upgradeTo && sourceCommitOf(upgradeTo.entry);
  return (name: string) => ({ commit: processes.isUpgraded(name) ? newCommit : oldCommit });
}

/** @param targets the file for Prometheus. */
async function runOn(
  options: DevnetRunOptions,
  plan: DevnetPlan,
  targets: string,
): Promise<Observations> {
  const { directory, spec, say, signals, application } = options;
  const { genesis, urlOf, faults, ...admin } = openDevnetAdmin(directory, plan);
  const keys = readKeyFile(devnetPaths(directory).accountKey(plan.accounts[0]?.name ?? ""));
  const crashed = new AbortController();
  const processes = new DevnetMembers({
    start: (options.sharesProcesses === true ? sharedStarter : heldStarter)(
      directory,
      plan,
      options,
    ),
    onCrash: () => crashed.abort(),
    newBuild: newBuildOf(directory, plan, options),
  });
  try {
    const { rulesVersion = 1 } = genesis.parameters;
    say(`starting ${plan.nodes.length} validators under rules version ${rulesVersion}`);
    const stop = AbortSignal.any([signals.stop, crashed.signal]);
    await startMembers(processes, plan, { stop, say });
    if (spec.alerts !== undefined) {
      writeTargets(targets, plan);
      say(`scrape targets for Prometheus: ${targets}`);
    }
    const members = inRegions(spec, admin.members);
    const urls = plan.nodes.map(rpcUrlOf);
    const reader = new ChainReader(genesis, members);
    // The first blocks of a copy hold all inherited coins, and need not be read.
    if (genesis.state !== undefined && !stop.aborted) await reader.startFrom(urls[0] ?? "");
    const live = new LiveNetwork({ members, reader, urlOf, host: processes, keys, faults });
    const network = options.mutate?.(live) ?? live;
    if (application !== undefined && !signals.stop.aborted) {
      const genesisText = readText(devnetPaths(directory).genesis);
      await application.start({ urls, genesisText, ...(await fundNewKey(urls, keys.seed)) });
    }
    const alertSource = spec.alerts && new PrometheusAlerts(spec.alerts);
    const originOf = originsOf(options, processes);
    const setup = { settings: reportedSettingsOf(options, genesis) };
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
    await processes.stop({ stopTimeoutMs: STOP_TIMEOUT_MS, stopNow: signals.now, out: outTo(say) });
  }
}

/** @throws CodedError CLI_USAGE, and as checkSettings and checkNewGenesis. */
export function checkNetwork(network: NetworkOptions) {
  const genesis = checkNewGenesis(network, { faultInjection: true });
  if (genesis.parameters.faultInjection !== true)
    throw new CodedError("CLI_USAGE", "an experiment needs the parameter faultInjection");
  return { genesis, variables: checkSettings(network).variables };
}

/**
 * Creates the network, runs the experiment, and stops every process.
 * @throws CodedError CHAOS_EXPERIMENT, CHAOS_TARGET, CHAOS_QUORUM, CHAOS_ALERTS, DEVNET_NO_BLOCK or PORT_IN_USE;
 * CLI_FILE or CLI_FILE_EXISTS for the directory; and as checkNetwork.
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
  const { genesis, variables } = checkNetwork(options);
  const { nodes, claim } = await choosePorts(
    validators,
    options.basePort,
    needsNames(spec) ? "shared" : undefined,
    options.host,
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
    makeFolder(directory);
    const work = (genesis.state === undefined ? inReport : outsideReport)(directory);
    const own = { ...options, variables, directory: work.path };
    let plan: DevnetPlan | undefined;
    try {
      plan = writePlan(own, genesis, nodes);
      return await runOn(own, plan, devnetPaths(directory).targets);
    } catch (error) {
      if (plan !== undefined) say(`the logs of the devnet: ${directory}`);
      throw error;
    } finally {
      work.close(plan);
    }
  } finally {
    claim.release();
  }
}

export const removeDevnet = (directory: string): void =>
  rmSync(directory, { recursive: true, force: true });

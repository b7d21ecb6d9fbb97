// The container engine. A running engine is used as it is. Otherwise a root process on Debian installs
// docker.io and starts a detached dockerd, with its data in the cache. That engine outlives the command.
// `stopOwnEngine` stops it by its recorded pid, and never touches an engine that somebody else started.
import { spawn } from "node:child_process";
import { existsSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import pWaitFor from "p-wait-for";
import { ToolingError } from "../programs/coded-error.ts";
import type { Progress } from "../programs/progress.ts";
import { lastLines } from "../programs/run-command.ts";
import { cachePath, logPath } from "./cache.ts";
import { docker, type EngineInfo, engineInfo } from "./docker.ts";
import { canInstallPackages, ensurePackages } from "./packages/apt-packages.ts";
import { lacksSysResource } from "./packages/capability.ts";
import { ensureRuntimeWrapper } from "./packages/runtime-wrapper.ts";
import { isSameProcess, type ProcessIdentity, processIdentity } from "./process-identity.ts";

const startTimeoutMs = 90_000;
const stopTimeoutMs = 90_000;
const pollMs = 250;

/** Identifies the engine that this tooling started. */
const recordPath = () => cachePath("engine", "started.json");
const socketPath = "/var/run/docker.sock";
/** Runtime state of our engine, kept separate from that of a system engine. */
const execRoot = "/var/run/timecoin-docker";
const containerdPidPath = `${execRoot}/containerd/containerd.pid`;

/** The configuration of our engine. It replaces the machine's daemon.json. */
export function daemonConfig(
  dataRoot: string,
  pidFile: string,
  runtime: string | undefined,
): Record<string, unknown> {
  return {
    "data-root": dataRoot,
    "exec-root": execRoot,
    pidfile: pidFile,
    hosts: [`unix://${socketPath}`],
    "storage-driver": "overlay2",
    "log-driver": "json-file",
    "log-opts": { "max-size": "10m", "max-file": "2" },
    ...(runtime === undefined
      ? {}
      : {
          runtimes: { "timecoin-runc": { path: runtime } },
          "default-runtime": "timecoin-runc",
        }),
  };
}

/** The engine's Debian packages. Since Debian 13, the command line is a separate package. */
export function enginePackages(osRelease: string): string[] {
  const release = Number(/^VERSION_ID="?(\d+)/m.exec(osRelease)?.[1] ?? 0);
  const isSplit = /^ID=debian$/m.test(osRelease) && release >= 13;
  return ["docker.io", "iptables", "runc", ...(isSplit ? ["docker-cli"] : [])];
}

/** Ensures a running engine. Errors: CLUSTER_ENGINE_MISSING, CLUSTER_ENGINE_START, CLUSTER_PACKAGES*. */
export async function ensureEngine(progress: Progress, yes: boolean): Promise<EngineInfo> {
  const running = await engineInfo();
  if (running !== undefined) {
    const origin = ownEngine() === undefined ? "already running" : "started by an earlier run";
    progress.log("engine", `Docker ${running.serverVersion}, ${origin}`);
    return running;
  }
  const host = process.env["DOCKER_HOST"];
  if (host !== undefined && host !== "" && host !== `unix://${socketPath}`) {
    throw missing(`DOCKER_HOST is ${host}, and no engine responds there`);
  }
  if (!canInstallPackages())
    throw missing("none is running, and installing one requires root on Debian");
  progress.log("engine", "none is running; starting one, as root on Debian");
  await ensurePackages(progress, {
    purpose: "for the container engine",
    packages: enginePackages(readFileSync("/etc/os-release", "utf8")),
    yes,
  });
  const started = await engineInfo();
  if (started !== undefined) {
    progress.log("engine", `Docker ${started.serverVersion}, started by its package`);
    return started;
  }
  const runtime = lacksSysResource() ? await ensureRuntimeWrapper(progress) : undefined;
  if (runtime !== undefined) {
    progress.log("engine", "CAP_SYS_RESOURCE is unavailable; containers start without it");
  }
  return await progress.step("engine", "starting dockerd", async () => await startDaemon(runtime));
}

async function startDaemon(runtime: string | undefined): Promise<EngineInfo> {
  const previous = ownEngine();
  const pidFile = cachePath("engine", "dockerd.pid");
  if (previous === undefined) removeStalePids(pidFile);
  const config = cachePath("engine", "daemon.json");
  const content = daemonConfig(cachePath("engine", "data"), pidFile, runtime);
  writeFileSync(config, `${JSON.stringify(content, null, 2)}\n`);
  const pid = previous?.pid ?? spawnDaemon(config);
  const readInfo = async () => {
    const info = await engineInfo();
    if (info !== undefined) return pWaitFor.resolveWith(info);
    if (!existsSync(`/proc/${pid}`)) throw startFailure("it exited before it was ready");
    return false;
  };
  const fallback = () =>
    Promise.reject(startFailure(`no response after ${startTimeoutMs / 1000} s`));
  return await pWaitFor(readInfo, {
    interval: pollMs,
    timeout: { milliseconds: startTimeoutMs, fallback },
  });
}

/**
 * Removes pid files whose processes have exited. Otherwise dockerd refuses to start, or waits for a
 * containerd that is dead but not yet reaped. A running containerd is reused.
 */
function removeStalePids(pidFile: string): void {
  rmSync(pidFile, { force: true });
  if (!existsSync(containerdPidPath)) return;
  const pid = Number(readFileSync(containerdPidPath, "utf8"));
  if (processIdentity(pid) === undefined) rmSync(containerdPidPath, { force: true });
}

function spawnDaemon(config: string): number {
  const log = openSync(logPath("dockerd"), "a");
  const daemon = spawn("dockerd", ["--config-file", config], {
    detached: true,
    stdio: ["ignore", log, log],
    cwd: "/",
    env: { ...process.env, PATH: `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin` },
  });
  daemon.on("error", () => undefined); // seen as a missing pid below
  daemon.unref();
  if (daemon.pid === undefined) throw startFailure("dockerd could not be started");
  const identity = processIdentity(daemon.pid);
  if (identity !== undefined) writeFileSync(recordPath(), `${JSON.stringify(identity)}\n`);
  return daemon.pid;
}

/** The engine that this tooling started and that still runs. */
export function ownEngine(): ProcessIdentity | undefined {
  const path = recordPath();
  if (!existsSync(path)) return undefined;
  const identity = JSON.parse(readFileSync(path, "utf8")) as ProcessIdentity;
  return isSameProcess(identity) ? identity : undefined;
}

/**
 * Stops the engine that this tooling started. Returns whether there was one.
 * Errors: CLUSTER_ENGINE_BUSY if containers are running, since they may be somebody else's.
 */
export async function stopOwnEngine(progress: Progress): Promise<boolean> {
  const engine = ownEngine();
  if (engine === undefined) {
    rmSync(recordPath(), { force: true });
    return false;
  }
  const running = await runningContainers();
  if (running.length > 0) throw busy(running);
  await progress.step("engine", "stopping dockerd", async () => {
    process.kill(engine.pid, "SIGTERM");
    const timeout = { milliseconds: stopTimeoutMs, fallback: () => undefined };
    await pWaitFor(() => !isSameProcess(engine), { interval: pollMs, timeout });
    if (isSameProcess(engine)) process.kill(engine.pid, "SIGKILL");
    rmSync(recordPath(), { force: true });
  });
  return true;
}

/** Names of running containers, including those of builds in progress. */
async function runningContainers(): Promise<string[]> {
  const result = await docker(["ps", "--format", "{{.Names}}"], { timeoutMs: 30_000 });
  return result.stdout.split("\n").filter((name) => name !== "");
}

function busy(running: readonly string[]): ToolingError {
  return new ToolingError({
    code: "CLUSTER_ENGINE_BUSY",
    thing: "the engine",
    place: socketPath,
    reason: `${running.length} containers are still running: ${running.slice(0, 5).join(", ")}`,
  });
}

function missing(reason: string): ToolingError {
  return new ToolingError({
    code: "CLUSTER_ENGINE_MISSING",
    thing: "a Docker engine",
    place: process.env["DOCKER_HOST"] ?? socketPath,
    reason,
  });
}

function startFailure(reason: string): ToolingError {
  const log = logPath("dockerd");
  return new ToolingError({
    code: "CLUSTER_ENGINE_START",
    thing: "dockerd",
    place: cachePath("engine"),
    reason,
    action: `Read ${log}, fix the cause, then run the same command again.`,
    logTail: existsSync(log) ? lastLines(readFileSync(log, "utf8")) : [],
  });
}

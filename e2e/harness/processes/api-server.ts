// A real kube-apiserver with its etcd, as two processes on loopback. It starts in seconds and needs no container
// engine. It validates, defaults and stores as in a cluster, but has no controllers and runs no pods.
import { generateKeyPairSync, randomBytes } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { logPath, scratchFolder } from "../../../tools/cluster/cache.ts";
import { type KubectlTarget, kubectl } from "../../../tools/cluster/kubectl.ts";
import { buildApiServer, ensurePrograms } from "../../../tools/cluster/packages/components.ts";
import {
  type CondaRequest,
  ensureCondaPrograms,
  fetchCondaPrograms,
} from "../../../tools/cluster/packages/conda-programs.ts";
import { ensureTool } from "../../../tools/cluster/tools.ts";
import { versions } from "../../../tools/cluster/versions.ts";
import type { Progress } from "../../../tools/programs/progress.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { freePort } from "./free-port.ts";
import { LoggedProgram } from "./logged-program.ts";

const START_MS = 180_000;
const HOST = "127.0.0.1";
const CONTEXT = "api-server";

export interface ApiServer extends KubectlTarget {
  readonly helmPath: string;
  /** Starts a further program, which ends with the server. Its output goes to the cache's log of that name. */
  readonly runBeside: (name: string, command: string, args: readonly string[]) => void;
  /** Ends all programs and removes their data. */
  readonly stop: () => Promise<void>;
}

/** An API server of this version, such as "1.30.3", that is ready. Errors: CLUSTER_GO_*, WAIT_TIMEOUT. */
export async function startApiServer(progress: Progress, kubernetes: string): Promise<ApiServer> {
  const paths = await ensureServerPrograms(progress, kubernetes);
  const kubectlPath = await ensureTool(progress, "kubectl");
  const helmPath = await ensureTool(progress, "helm");
  const folder = scratchFolder("api-server");
  const programs: LoggedProgram[] = [];
  const server: ApiServer = {
    kubectlPath,
    helmPath,
    kubeconfigPath: join(folder, "kubeconfig"),
    context: CONTEXT,
    runBeside: (name, command, args) => {
      programs.push(new LoggedProgram(`${name}-${kubernetes}`, command, args));
    },
    stop: async () => {
      await Promise.all(programs.map((program) => program.end("SIGKILL")));
      rmSync(folder, { recursive: true, force: true });
    },
  };
  try {
    const etcdUrl = `http://${HOST}:${await freePort()}`;
    server.runBeside("etcd", paths.etcd, [
      `--data-dir=${join(folder, "etcd")}`,
      `--listen-client-urls=${etcdUrl}`,
      `--advertise-client-urls=${etcdUrl}`,
      `--listen-peer-urls=http://${HOST}:0`,
    ]);
    const port = await freePort();
    server.runBeside("api-server", paths.apiServer, [
      `--etcd-servers=${etcdUrl}`,
      `--bind-address=${HOST}`,
      `--secure-port=${port}`,
      "--service-cluster-ip-range=10.96.0.0/16",
      "--authorization-mode=RBAC",
      // No pod needs its endpoint. From 1.37 on, it would refuse to start with an address that it cannot publish.
      "--endpoint-reconciler-type=none",
      // No controller makes the accounts that this plugin looks for.
      "--disable-admission-plugins=ServiceAccount",
      ...writeCredentials(folder, `https://${HOST}:${port}`),
    ]);
    await waitUntilReady(server, kubernetes);
    return server;
  } catch (error) {
    await server.stop();
    throw error;
  }
}

/** From conda-forge if it has the version and micromamba is on PATH, else built with Go. */
async function ensureServerPrograms(
  progress: Progress,
  kubernetes: string,
): Promise<{ readonly apiServer: string; readonly etcd: string }> {
  const request: CondaRequest = {
    packages: { "kubernetes-server": kubernetes, etcd: versions.condaEtcd },
    programs: ["kube-apiserver", "etcd"],
    what: `the API server ${kubernetes}`,
  };
  const mayBeOnConda = kubernetes !== versions.newest;
  if (mayBeOnConda && (await fetchCondaPrograms(progress, request))) {
    const folder = await ensureCondaPrograms(progress, request);
    return { apiServer: join(folder, "kube-apiserver"), etcd: join(folder, "etcd") };
  }
  return {
    apiServer: await buildApiServer(progress, kubernetes),
    etcd: join(await ensurePrograms(progress, ["etcd"]), "etcd"),
  };
}

/** The path of a kubeconfig for a service account of the default namespace. It is removed with the server. */
export async function kubeconfigOf(server: ApiServer, account: string): Promise<string> {
  const args = ["create", "token", account, "--duration=24h"];
  const token = (await kubectl(server, args, { timeoutMs: START_MS })).stdout.trim();
  const ofAdministrator = JSON.parse(readFileSync(server.kubeconfigPath, "utf8")) as object;
  const kubeconfig = { ...ofAdministrator, users: [{ name: CONTEXT, user: { token } }] };
  const path = `${server.kubeconfigPath}-${account}`;
  writeFileSync(path, JSON.stringify(kubeconfig), { mode: 0o600 });
  return path;
}

/** Writes an administrator's token, its kubeconfig and the key of service accounts; returns the server's flags. */
function writeCredentials(folder: string, url: string): string[] {
  const write = (name: string, content: string | Buffer): string => {
    writeFileSync(join(folder, name), content, { mode: 0o600 });
    return join(folder, name);
  };
  const token = randomBytes(24).toString("hex");
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const key = write("accounts.key", privateKey.export({ type: "sec1", format: "pem" }));
  const cluster = { server: url, "certificate-authority": join(folder, "apiserver.crt") };
  const kubeconfig = {
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: CONTEXT, cluster }],
    users: [{ name: CONTEXT, user: { token } }],
    contexts: [{ name: CONTEXT, context: { cluster: CONTEXT, user: CONTEXT } }],
    "current-context": CONTEXT,
  };
  write("kubeconfig", JSON.stringify(kubeconfig));
  return [
    `--cert-dir=${folder}`,
    `--token-auth-file=${write("tokens.csv", `${token},admin,admin,system:masters\n`)}`,
    `--service-account-key-file=${key}`,
    `--service-account-signing-key-file=${key}`,
    `--service-account-issuer=${url}`,
  ];
}

async function waitUntilReady(server: ApiServer, kubernetes: string): Promise<void> {
  const what = `the API server is ready (log: ${logPath(`api-server-${kubernetes}`)})`;
  const probe = async (): Promise<{ readonly done: unknown }> => ({
    done: await kubectl(server, ["get", "--raw", "/readyz"], { timeoutMs: 15_000 }),
  });
  await waitFor(what, START_MS, probe, 1_000);
}

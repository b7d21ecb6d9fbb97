// The Traefik of conda-forge, as a process on loopback. It contacts nothing but its backends and its provider.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { logPath, scratchFolder } from "../../../tools/cluster/cache.ts";
import { ensureCondaPrograms } from "../../../tools/cluster/packages/conda-programs.ts";
import { versions } from "../../../tools/cluster/versions.ts";
import type { Progress } from "../../../tools/programs/progress.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { freePort } from "./free-port.ts";
import { LoggedProgram } from "./logged-program.ts";

/** Also the source address of its connections to the backends. */
export const TRAEFIK_ADDRESS = "127.0.0.1";
const START_MS = 120_000;

export interface Traefik extends AsyncDisposable {
  readonly url: string;
  readonly port: number;
}

/** Errors: RUN_NOT_FOUND without micromamba. */
export async function ensureTraefik(progress: Progress): Promise<string> {
  const packages = { traefik: versions.condaTraefik };
  const request = { packages, programs: ["traefik"], what: "Traefik" };
  return join(await ensureCondaPrograms(progress, request), "traefik");
}

interface Provider {
  readonly flags: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** It is ready once this path returns 200. */
  readonly readyPath: string;
}

async function start(progress: Progress, providerIn: (folder: string) => Provider) {
  const program = await ensureTraefik(progress);
  const [folder, port] = [scratchFolder("traefik"), await freePort()];
  const { flags, env, readyPath } = providerIn(folder);
  const own = [
    "--global.checkNewVersion=false",
    "--global.sendAnonymousUsage=false",
    "--log.level=INFO",
    "--ping.entryPoint=web",
    `--entryPoints.web.address=${TRAEFIK_ADDRESS}:${port}`,
    // It then appends to a client's own X-Forwarded-For, as Envoy and cloud load balancers do.
    "--entryPoints.web.forwardedHeaders.insecure=true",
  ];
  const running = new LoggedProgram("traefik", program, [...own, ...flags], {
    HOME: folder,
    ...env,
  });
  const traefik: Traefik = {
    url: `http://${TRAEFIK_ADDRESS}:${port}`,
    port,
    async [Symbol.asyncDispose]() {
      await running.end("SIGKILL");
      rmSync(folder, { recursive: true, force: true });
    },
  };
  try {
    await waitFor(`Traefik (log: ${logPath("traefik")})`, START_MS, async () => {
      const { ok, status } = await fetch(traefik.url + readyPath);
      return ok ? { done: undefined } : { waiting: `HTTP ${status}` };
    });
    return traefik;
  } catch (error) {
    await traefik[Symbol.asyncDispose]();
    throw error;
  }
}

/**
 * Routes `/` to a node's RPC, and `/faucet` to a faucet if there is one. It is ready when the node is.
 * Errors: WAIT_TIMEOUT.
 */
export function startTraefik(
  progress: Progress,
  backends: { readonly rpc: string; readonly faucet?: string },
): Promise<Traefik> {
  const rules: Readonly<Record<string, object>> = {
    rpc: { rule: "PathPrefix(`/`)" },
    faucet: { rule: "PathPrefix(`/faucet`)", middlewares: ["strip"] },
  };
  const each = (valueOf: (name: string, url: string) => object): object =>
    Object.fromEntries(Object.entries(backends).map(([name, url]) => [name, valueOf(name, url)]));
  const http = {
    routers: each((service) => ({ service, ...rules[service] })),
    services: each((_, url) => ({ loadBalancer: { servers: [{ url }] } })),
    middlewares: { strip: { stripPrefix: { prefixes: ["/faucet"] } } },
  };
  return start(progress, (folder) => {
    const path = join(folder, "routes.yaml");
    writeFileSync(path, stringify({ http }));
    return { flags: [`--providers.file.filename=${path}`], readyPath: "/health" };
  });
}

/** Serves the Gateways of an API server whose listener has its port. Errors: WAIT_TIMEOUT. */
export const startGatewayController = (progress: Progress, kubeconfig: string): Promise<Traefik> =>
  start(progress, () => ({
    flags: ["--providers.kubernetesGateway=true"],
    env: { KUBECONFIG: kubeconfig },
    readyPath: "/ping",
  }));

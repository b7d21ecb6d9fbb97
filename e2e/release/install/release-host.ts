// Where a rehearsed release is published: Debian's docker-registry and a file server, both on loopback.

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, join } from "node:path";
import { stringify } from "yaml";
import { docker } from "../../../tools/cluster/docker.ts";
import { baseImageNames } from "../../../tools/cluster/versions.ts";
import { run } from "../../../tools/programs/run-command.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { endWithThisProcess } from "../../harness/child-processes.ts";
import { freePort } from "../../harness/processes/free-port.ts";

const REGISTRY_PROGRAM = "/usr/bin/docker-registry";
const LIMIT = { timeoutMs: 120_000 };

export interface ReleaseHost {
  /** HOST:PORT of the registry. */
  readonly registry: string;
  /** The address of `files`. */
  readonly downloads: string;
  readonly files: string;
  /** For SSL_CERT_FILE: the system's authorities and the registry's certificate. */
  readonly authorities: string;
  /** The release pushes to loopback without TLS. The install page is written for a registry with it. */
  readonly switchToTls: () => Promise<void>;
  /** A kind node has a loopback of its own. This serves the same storage at the same address there. */
  readonly serveInNode: (node: string) => Promise<void>;
}

/** `cleanUp` stops all that is started. */
export async function startReleaseHost(
  folder: string,
  cleanUp: AsyncDisposableStack,
): Promise<ReleaseHost> {
  const registry = `127.0.0.1:${await freePort()}`;
  const [storage, files] = [join(folder, "registry"), join(folder, "files")];
  mkdirSync(storage);
  const { certificate, key, authorities } = await makeCertificate(folder);
  const configure = (name: string, http: object): string => {
    const config = {
      version: "0.1",
      log: { level: "error", accesslog: { disabled: true } },
      storage: { filesystem: { rootdirectory: storage } },
      http: { addr: registry, ...http },
    };
    writeFileSync(join(folder, name), stringify(config));
    return join(folder, name);
  };
  const serve = async (config: string, scheme: string): Promise<ChildProcess> => {
    const child = spawn(REGISTRY_PROGRAM, ["serve", config], { stdio: "ignore" });
    endWithThisProcess(child);
    cleanUp.defer(() => void child.kill());
    const args = ["-fsS", "--cacert", certificate, `${scheme}://${registry}/v2/`];
    await waitFor("the registry", LIMIT.timeoutMs, async () => ({
      done: await run("curl", args, LIMIT),
    }));
    return child;
  };
  const plain = configure("registry.yaml", {});
  const first = await serve(plain, "http");
  const switchToTls = async (): Promise<void> => {
    if (first.kill()) await once(first, "close");
    await serve(configure("registry-tls.yaml", { tls: { certificate, key } }), "https");
  };
  const serveInNode = async (node: string): Promise<void> => {
    // containerd pulls from loopback without TLS.
    const mounts = [REGISTRY_PROGRAM, storage, plain].flatMap((path) => [
      "-v",
      `${path}:${path}:ro`,
    ]);
    const command = [baseImageNames.node, REGISTRY_PROGRAM, "serve", plain];
    const args = ["run", "--detach", "--network", `container:${node}`, ...mounts, ...command];
    const container = (await docker(args, LIMIT)).stdout.trim();
    cleanUp.defer(async () => void (await docker(["rm", "--force", container], LIMIT)));
  };
  return {
    registry,
    downloads: await serveFiles(files, cleanUp),
    files,
    authorities,
    switchToTls,
    serveInNode,
  };
}

async function makeCertificate(
  folder: string,
): Promise<Record<"certificate" | "key" | "authorities", string>> {
  const certificate = join(folder, "registry.crt");
  const key = join(folder, "registry.key");
  const authorities = join(folder, "authorities.pem");
  const request = "req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=rehearsal".split(" ");
  const names = ["-addext", "subjectAltName=IP:127.0.0.1"];
  await run("openssl", [...request, ...names, "-keyout", key, "-out", certificate], LIMIT);
  const system = process.env["SSL_CERT_FILE"] ?? "/etc/ssl/certs/ca-certificates.crt";
  writeFileSync(
    authorities,
    [system, certificate].map((path) => readFileSync(path, "utf8")).join("\n"),
  );
  return { certificate, key, authorities };
}

async function serveFiles(folder: string, cleanUp: AsyncDisposableStack): Promise<string> {
  const server = createServer(({ url = "" }, response) => {
    const path = join(folder, basename(url));
    if (/^\/\w[\w.-]*$/.test(url) && existsSync(path)) response.end(readFileSync(path));
    else response.writeHead(404).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  cleanUp.defer(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

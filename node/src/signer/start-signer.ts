// Puts a signer together: lock, guard, service and ports. It starts even if a back end is down.

import type { RequestListener } from "node:http";
import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { type KeyPair, nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { SignerStatus } from "@timecoin/runtime/signer/signer-protocol";
import { lockDataDir } from "../adapters/data-dir-lock.ts";
import { systemDisk } from "../adapters/disk.ts";
import { listenHttp } from "../adapters/http/http-server.ts";
import { systemClock as clock } from "../adapters/system-clock.ts";
import { Warnings } from "../driver/peers/warnings.ts";
import type { Log } from "../ports.ts";
import type { KeyBackend } from "./key-backend.ts";
import { SignerGuard } from "./signer-guard.ts";
import { SignerListener } from "./signer-listener.ts";
import { type Client, SignerService } from "./signer-service.ts";

/** /readyz needs no identity, so it asks the back ends at most this often. */
const READY_CACHE_MS = 1_000;

export interface SignerOptions {
  readonly dataDir: string;
  readonly identity: KeyPair;
  /** The id of the node's key, and those of the administrators'. */
  readonly node: string;
  readonly admins: readonly string[];
  /** Closed with the signer. */
  readonly backends: readonly KeyBackend[];
  readonly host: string;
  readonly port: number;
  readonly opsPort?: number | undefined;
  readonly log: Log;
  /** The process must end. */
  readonly onFatal: (error: unknown) => void;
}

export interface RunningSigner extends AsyncDisposable {
  readonly id: string;
  readonly port: number;
  readonly opsPort: number | undefined;
}

/** @throws CodedError if the start is refused; whatever was opened is closed again. */
export async function startSigner(options: SignerOptions): Promise<RunningSigner> {
  const { dataDir, identity, backends, host, opsPort, log, onFatal } = options;
  await using opened = new AsyncDisposableStack();
  for (const backend of backends) opened.defer(() => backend.close());
  const id = nodeIdOf(identity.publicKey);
  const roles = rolesOf(options, id);
  opened.adopt(await lockDataDir(dataDir), (lock) => lock.release());
  const guard = new SignerGuard(join(dataDir, "signer-state"), systemDisk);
  const service = new SignerService({ guard, backends, clock, log });
  const { keys, problem, genesisHash, last } = await service.status();
  if (keys.some(({ publicKey }) => publicKey === toHex(identity.publicKey)))
    throw new CodedError("CLI_USAGE", "--identity must not be a validator's key");
  const warnings = new Warnings({ clock, log });
  const listener = new SignerListener({
    identity: identity.seed,
    roles,
    service,
    warnings,
    onFatal,
  });
  const port = await listener.listen(host, options.port);
  opened.defer(() => listener.close());
  const what = "the signer's probes";
  const ops =
    opsPort === undefined
      ? undefined
      : await listenHttp(probes(service, onFatal), { what, host, port: opsPort });
  opened.defer(() => ops?.close(0));
  const publicKeys = keys.map(({ publicKey }) => publicKey);
  log.info({ id, port, opsPort: ops?.port, publicKeys, genesisHash, last }, "signer listening");
  if (problem !== null) log.warn({ code: "SIGNER_BACKEND" }, problem);
  const running = opened.move();
  return { id, port, opsPort: ops?.port, [Symbol.asyncDispose]: () => running.disposeAsync() };
}

function rolesOf(
  { node, admins }: SignerOptions,
  ownId: string,
): ReadonlyMap<string, Client["role"]> {
  if (admins.includes(node))
    throw new CodedError(
      "CLI_USAGE",
      "the node must not be an --admin: a stolen node could then end the validator",
    );
  if ([node, ...admins].includes(ownId))
    throw new CodedError(
      "CLI_USAGE",
      "--identity must be a key of its own, not the node's or an administrator's",
    );
  return new Map([[node, "node"], ...admins.map((admin) => [admin, "admin"] as const)]);
}

function probes(service: SignerService, onFatal: SignerOptions["onFatal"]): RequestListener {
  let latest: { readonly atMs: number; readonly status: Promise<SignerStatus> } | undefined;
  return ({ url }, response) => {
    const send = (code: number, text: string): void =>
      void response
        .writeHead(code, { "content-type": "text/plain; charset=utf-8" })
        .end(`${text}\n`);
    if (url === "/healthz") return send(200, "ok");
    if (url !== "/readyz") return send(404, "a signer serves /healthz and /readyz");
    const atMs = clock.monotonicMs();
    if (latest === undefined || atMs - latest.atMs > READY_CACHE_MS)
      latest = { atMs, status: service.status() };
    latest.status.then(
      ({ problem }) => send(problem === null ? 200 : 503, problem ?? "ok"),
      onFatal,
    );
  };
}

// The signer's port. It parses nothing from a client whose key is not listed, and one request at a
// time from the others.
//
// Bounds: MAX_UNKNOWN connections that have not proved a listed key, and MAX_PER_CLIENT for each
// listed one. The oldest gives way, so unknown clients cannot close an established connection.

import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { createSecureContext, type SecureContext, TLSSocket } from "node:tls";
import { nodeIdOf, type Seed } from "@timecoin/protocol/crypto/pure-keys";
import { fail } from "@timecoin/protocol/types/errors";
import { certifiedKeyOf, MUTUAL_TLS, pinnedTlsSettings } from "@timecoin/runtime/pinned-tls";
import {
  MAX_REQUEST_BYTES,
  SIGNER_ALPN,
  SignerLine,
  type SignerResult,
} from "@timecoin/runtime/signer/signer-protocol";
import { listenError } from "../adapters/http/listen-errors.ts";
import { onIdle } from "../adapters/http/running-time.ts";
import type { Warnings } from "../driver/peers/warnings.ts";
import type { Client, SignerService } from "./signer-service.ts";

const MAX_UNKNOWN = 64;
const MAX_PER_CLIENT = 8;
const IDLE_MS = 30_000;

export interface SignerListenerOptions {
  readonly identity: Seed;
  /** By id. */
  readonly roles: ReadonlyMap<string, Client["role"]>;
  readonly service: Pick<SignerService, "respond" | "closed">;
  readonly warnings: Pick<Warnings, "warn">;
  readonly onFatal: (error: unknown) => void;
}

export class SignerListener {
  readonly #options: Omit<SignerListenerOptions, "identity">;
  readonly #secureContext: SecureContext;
  readonly #server = createServer({ noDelay: true }, (raw) => this.#accept(raw));
  /** The oldest first, each with its listed id once it has proved one. */
  readonly #sockets = new Map<TLSSocket, string | undefined>();

  constructor({ identity, ...options }: SignerListenerOptions) {
    this.#options = options;
    this.#secureContext = createSecureContext(pinnedTlsSettings(identity));
  }

  /** Returns the bound port. @throws CodedError PORT_*, HOST_UNAVAILABLE. */
  async listen(host: string, port: number): Promise<number> {
    try {
      await once(this.#server.listen(port, host), "listening");
    } catch (cause) {
      throw listenError(cause as NodeJS.ErrnoException, "the signer", host, port);
    }
    this.#server.on("error", (error) =>
      this.#options.warnings.warn("", { error }, "a connection was not accepted"),
    );
    return (this.#server.address() as AddressInfo).port;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  #accept(raw: Socket): void {
    const tls = { ...MUTUAL_TLS, secureContext: this.#secureContext, ALPNProtocols: [SIGNER_ALPN] };
    const socket = new TLSSocket(raw, { ...tls, isServer: true });
    this.#track(socket, undefined, MAX_UNKNOWN);
    onIdle(socket.setTimeout(IDLE_MS), () => socket.destroy());
    socket.on("error", () => socket.destroy());
    socket.on("close", () => this.#sockets.delete(socket));
    socket.once("secure", () => this.#identify(socket));
  }

  #track(socket: TLSSocket, id: string | undefined, most: number): void {
    const alike = [...this.#sockets].filter(([, other]) => other === id);
    const oldest = alike.length < most ? undefined : alike[0]?.[0];
    if (oldest !== undefined) this.#sockets.delete(oldest.destroy());
    this.#sockets.set(socket, id);
  }

  #identify(socket: TLSSocket): void {
    const key = certifiedKeyOf(socket.getPeerX509Certificate());
    if (!key.ok) return void socket.destroy();
    const id = nodeIdOf(key.value);
    const role = this.#options.roles.get(id);
    if (role === undefined) {
      const refusal = fail("SIGNER_FORBIDDEN", `the signer's --node and --admin do not list ${id}`);
      socket.once("data", () => this.#refuse(socket, refusal));
      return;
    }
    this.#track(socket, id, MAX_PER_CLIENT);
    this.#serve(socket, { id, role, ip: socket.remoteAddress });
  }

  #serve(socket: TLSSocket, client: Client): void {
    const { service, onFatal } = this.#options;
    const lines = new SignerLine(MAX_REQUEST_BYTES);
    let isBusy = false;
    socket.on("close", () => service.closed(client));
    socket.setEncoding("utf8").on("data", (chunk: string) => {
      // The client has not waited for its response, or does not read it.
      if (isBusy || socket.writableNeedDrain || socket.writableEnded) return void socket.destroy();
      const line = lines.add(chunk);
      if (line === undefined) return;
      if (!line.ok) return this.#refuse(socket, line);
      isBusy = true;
      service.respond(client, line.value).then((result) => {
        isBusy = false;
        if (socket.destroyed) service.closed(client);
        else this.#send(socket, result);
      }, onFatal);
    });
  }

  #refuse(socket: TLSSocket, refusal: SignerResult<never>): void {
    this.#send(socket, refusal);
    socket.destroySoon();
  }

  #send(socket: TLSSocket, result: SignerResult<object>): void {
    if (!result.ok) {
      const fields = { code: result.code, reason: result.reason, ip: socket.remoteAddress };
      this.#options.warnings.warn(`${fields.code} ${fields.ip}`, fields, "a request failed");
    }
    socket.write(`${JSON.stringify(result)}\n`);
  }
}

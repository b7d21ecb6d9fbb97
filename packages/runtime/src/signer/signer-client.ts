// The client of `timed signer`, for its node and its administrators. It connects when it has a
// request, sends nothing before the signer has proved its identity, and has one request open at a
// time. A timeout closes the connection, so a late response is never taken for another request's.

import { connect, createSecureContext, type SecureContext, type TLSSocket } from "node:tls";
import { nodeIdOf, type Seed } from "@timecoin/protocol/crypto/pure-keys";
import { fail, faultsOf, ok } from "@timecoin/protocol/types/errors";
import type { PeerAddress } from "../peer-address.ts";
import { certifiedKeyOf, MUTUAL_TLS, pinnedTlsSettings } from "../pinned-tls.ts";
import {
  MAX_RESPONSE_BYTES,
  parseSignerLine,
  SIGNER_ALPN,
  SIGNER_RESULTS,
  SignerLine,
  type SignerRequest,
  SignerResponseSchema,
  type SignerResult,
  type SignerValue,
} from "./signer-protocol.ts";

export interface SignerClientOptions {
  readonly address: Pick<PeerAddress, "id" | "host" | "port">;
  /** The node key, or an administrator's. The caller may wipe it afterwards. */
  readonly identity: Seed;
  /** For each request, with its connection. Default: 10 s. */
  readonly timeoutMs?: number;
}

export class SignerClient {
  readonly #address: SignerClientOptions["address"];
  readonly #secureContext: SecureContext;
  readonly #timeoutMs: number;
  #socket: TLSSocket | undefined;
  #settle: ((line: SignerResult<string>) => void) | undefined;
  #previous: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor({ address, identity, timeoutMs = 10_000 }: SignerClientOptions) {
    this.#address = address;
    this.#secureContext = createSecureContext(pinnedTlsSettings(identity));
    this.#timeoutMs = timeoutMs;
  }

  /** Never rejects. Every request may be repeated. */
  async request<R extends SignerRequest>(
    request: R,
  ): Promise<SignerResult<SignerValue<R["method"]>>> {
    const exchanged = this.#previous.then(() => this.#exchange(`${JSON.stringify(request)}\n`));
    this.#previous = exchanged;
    const line = await exchanged;
    const response = line.ok ? parseSignerLine(SignerResponseSchema, line.value) : line;
    if (!response.ok) return response;
    if (!response.value.ok) return response.value;
    const parsed = SIGNER_RESULTS[request.method].safeParse(response.value.value);
    if (!parsed.success) return fail("SIGNER_PROTOCOL", faultsOf(parsed.error));
    return ok(parsed.data as SignerValue<R["method"]>);
  }

  /** Fails open and later requests. An idle client does not keep its process alive. */
  close(): void {
    this.#isClosed = true;
    this.#drop(this.#socket, "the client was closed");
  }

  #exchange(line: string): Promise<SignerResult<string>> {
    if (this.#isClosed) return Promise.resolve(fail("SIGNER_UNREACHABLE", "the client was closed"));
    return new Promise((resolve) => {
      const late = `no response within ${this.#timeoutMs} ms`;
      const timer = setTimeout(() => this.#drop(this.#socket, late), this.#timeoutMs);
      this.#settle = (result) => {
        clearTimeout(timer);
        this.#settle = undefined;
        resolve(result);
      };
      if (this.#socket === undefined) this.#socket = this.#connect(line);
      else this.#socket.write(line);
    });
  }

  #connect(firstLine: string): TLSSocket {
    const { id, host, port } = this.#address;
    const tls = { ...MUTUAL_TLS, secureContext: this.#secureContext, ALPNProtocols: [SIGNER_ALPN] };
    const socket = connect({ ...tls, host, port })
      .setNoDelay()
      .setEncoding("utf8")
      .unref();
    socket.on("error", (error: NodeJS.ErrnoException) =>
      this.#drop(socket, error.code ?? error.message),
    );
    socket.on("end", () => this.#drop(socket, "the connection was closed"));
    socket.once("secureConnect", () => {
      const key = certifiedKeyOf(socket.getPeerX509Certificate());
      if (!key.ok) return this.#drop(socket, key.reason);
      const found = nodeIdOf(key.value);
      if (found !== id) return this.#drop(socket, `it has the id ${found}, not ${id}`);
      const lines = new SignerLine(MAX_RESPONSE_BYTES);
      socket.on("data", (chunk: string) => this.#received(socket, lines.add(chunk)));
      socket.write(firstLine);
    });
    return socket;
  }

  #received(socket: TLSSocket, line: SignerResult<string> | undefined): void {
    if (line === undefined || socket !== this.#socket) return;
    if (!line.ok) this.#drop(socket, line.reason);
    else if (this.#settle === undefined) this.#drop(socket, "it responded without a request");
    else this.#settle(line);
  }

  #drop(socket: TLSSocket | undefined, why: string): void {
    socket?.destroy();
    if (socket !== this.#socket) return;
    this.#socket = undefined;
    const { host, port } = this.#address;
    this.#settle?.(fail("SIGNER_UNREACHABLE", `the signer at ${host}:${port}: ${why}`));
  }
}

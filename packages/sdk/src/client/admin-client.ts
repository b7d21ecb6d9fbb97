// A client of a node's admin API. The node presents a certificate for its node key, so its node id identifies it. The
// token is sent only if that id is the expected one. For a node on this machine, the id is optional.

import { connect, type TLSSocket } from "node:tls";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { readSecretFile } from "@timecoin/runtime/local-files";
import { request } from "@timecoin/runtime/node-http";
import * as z from "zod";
import { boundedText, parseJson, responseTo } from "./http.ts";
import { refuseCredentials } from "./refuse-credentials.ts";
import { RemoteError } from "./rpc-client.ts";

export type AdminTarget = {
  readonly url: string;
  readonly nodeId: string | undefined;
} & ({ readonly tokenFile: string } | { readonly token: string });

export interface AdminCall {
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  readonly path: string;
  readonly body?: object;
}

const TIMEOUT_MS = 10_000;
const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;
const KEY_BYTES = 32;

const Failure = z.object({
  error: z.object({ code: z.string(), message: z.string(), action: z.string() }),
});

function endpointOf({ url, nodeId }: AdminTarget): {
  readonly host: string;
  readonly port: number;
} {
  refuseCredentials(url, "--admin-url");
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  if (parsed?.protocol !== "https:" || parsed.port === "") {
    throw new CodedError("CLI_USAGE", `${url} is not https://host:port`);
  }
  const host = parsed.hostname.replace(/^\[|\]$/g, "");
  const isLocal = host === "localhost" || host === "::1" || host.startsWith("127.");
  if (!isLocal && nodeId === undefined) {
    throw new CodedError(
      "CLI_USAGE",
      `--node-id is required for ${url}: it is not on this machine`,
    );
  }
  return { host, port: Number(parsed.port) };
}

/** The node id in the peer's certificate; "" if it has no Ed25519 key. */
function presentedId(socket: TLSSocket): string {
  const key = socket.getPeerX509Certificate()?.publicKey;
  if (key?.asymmetricKeyType !== "ed25519") return "";
  const bytes = Buffer.from(key.export({ format: "jwk" }).x ?? "", "base64url");
  return bytes.length === KEY_BYTES ? nodeIdOf(Uint8Array.from(bytes)) : "";
}

/** Replaces OpenSSL's messages, which point into its source code. */
function unreachable(url: string, cause: Error): CodedError {
  const { code = "" } = cause as NodeJS.ErrnoException;
  const isTls = code.startsWith("ERR_SSL") || code === "EPROTO";
  const reason = isTls ? "it does not speak TLS 1.3" : cause.message;
  return new CodedError("ADMIN_UNREACHABLE", `${url}: ${reason}`, { cause });
}

/** Opens a TLS connection and checks the node's identity. */
function connectTo(target: AdminTarget): Promise<TLSSocket> {
  const { url, nodeId } = target;
  const { host, port } = endpointOf(target);
  return new Promise((resolve, reject) => {
    // The certificate is self-signed: the node id is checked instead.
    const socket = connect({ host, port, minVersion: "TLSv1.3", rejectUnauthorized: false });
    // Bounds the whole call. An idle timeout would never fire for a node that trickles bytes.
    const timer = setTimeout(() => socket.destroy(new Error("no response in time")), TIMEOUT_MS);
    socket.once("close", () => clearTimeout(timer));
    socket.once("error", (error) => reject(unreachable(url, error)));
    socket.once("secureConnect", () => {
      const shown = presentedId(socket);
      if (nodeId === undefined || shown === nodeId) return resolve(socket);
      socket.destroy();
      const what = shown === "" ? "no node key" : `node id ${shown}`;
      return reject(new CodedError("ADMIN_IDENTITY", `${url} shows ${what}, not ${nodeId}`));
    });
  });
}

async function exchange(socket: TLSSocket, call: AdminCall, token: string): Promise<string> {
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const { method, path, body } = call;
  const options = { method, path, headers, host: "127.0.0.1", createConnection: () => socket };
  const json = body === undefined ? undefined : JSON.stringify(body);
  const response = await responseTo(request(options), json);
  return await boundedText({ body: response }, "the response", MAX_RESPONSE_BYTES);
}

/**
 * @throws RemoteError with the node's code; CodedError CLI_FILE, CLI_USAGE, ADMIN_IDENTITY,
 * ADMIN_UNREACHABLE or RPC_BAD_ANSWER.
 */
export async function callAdmin(target: AdminTarget, call: AdminCall): Promise<unknown> {
  const token =
    "token" in target ? target.token : readSecretFile(target.tokenFile, "the admin token").trim();
  const socket = await connectTo(target);
  let text: string;
  try {
    text = await exchange(socket, call, token);
  } catch (cause) {
    throw unreachable(target.url, cause as Error);
  } finally {
    socket.destroy();
  }
  const response = parseJson(text);
  if (response === undefined)
    throw new CodedError("RPC_BAD_ANSWER", `${target.url}: the response is not JSON`);
  const failure = Failure.safeParse(response);
  if (!failure.success) return response;
  const { code, message, action } = failure.data.error;
  throw new RemoteError(code, message, action);
}

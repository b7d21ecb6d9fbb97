// The headers for a proxy in front of the node, from a file or the environment. They are secrets, so they are never an
// argument, and no error quotes them or the name of their file.

import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { readSecretFile } from "@timecoin/runtime/local-files";
import { checkedHeaders } from "@timecoin/sdk/client/endpoint";
import type { CliIo } from "./cli-io.ts";

const MAX_HEADER_BYTES = 16 * 1024;

/** One `Name: value` in each line, as curl's `-H @file` takes them. */
function parseHeaders(text: string, source: string): Record<string, string> {
  const lines = text.split(/\r\n?|\n/).map((line) => line.trim());
  const pairs = lines
    .filter((line) => line !== "" && !line.startsWith("#"))
    .map((line) => /^(.*?)\s*:(.*)$/.exec(line)?.slice(1));
  try {
    return checkedHeaders(pairs);
  } catch (cause) {
    const reason = reasonOf(cause).replace(/^headers/, source);
    throw new CodedError("CLI_USAGE", `${reason}; write each as "Name: value" in a line`);
  }
}

/** Undefined if there are none. The option comes first, then the variable with a file, then the one with the text. */
export function rpcHeadersOf(
  { env }: CliIo,
  option: string | undefined,
): Record<string, string> | undefined {
  const file = option ?? (env["TIME_RPC_HEADERS_FILE"] || undefined);
  const source = file === undefined ? "TIME_RPC_HEADERS" : "--rpc-headers-file";
  const text =
    file === undefined ? (env[source] ?? "") : readSecretFile(file, source, MAX_HEADER_BYTES);
  const headers = parseHeaders(text, source);
  return Object.keys(headers).length === 0 ? undefined : headers;
}

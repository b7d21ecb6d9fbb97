// Reads the flags that name another server: its address, and the authorities of its certificate.

import { X509Certificate } from "node:crypto";
import { statSync } from "node:fs";
import { CodedError, type ErrorCode } from "@timecoin/protocol/types/errors";
import { readText } from "@timecoin/runtime/local-files";
import { Reloading, readCompleteText } from "@timecoin/runtime/reloading";
import type { Log } from "../../ports.ts";

/** Undefined unless it is only a scheme, a host and a port. It may hold a password, so errors do not repeat it. */
export function originOf(typed: string): URL | undefined {
  const url = URL.parse(typed.trim());
  const isOrigin = url !== null && /^https?:$/.test(url.protocol) && url.href === `${url.origin}/`;
  return isOrigin ? url : undefined;
}

/** TLS options that trust only the authorities of one file. */
export interface Trust {
  readonly ca: string[];
  /** As for curl and Go programs, an intermediate authority is enough, without its root. */
  readonly allowPartialTrustChain: true;
}

/**
 * Follows a CA file. The value stays the same object while the file is unchanged. A pipe is read once.
 * @throws CodedError CLI_FILE, or `code` if the file holds no valid certificates at the start.
 */
export function trustIn(path: string, code: ErrorCode, log?: Pick<Log, "warn">): Reloading<Trust> {
  const parse = (pem: string): Trust => ({
    ca: authoritiesIn(pem, path, code),
    allowPartialTrustChain: true,
  });
  let text = readText(path).trim();
  let trust = parse(text);
  const isPlainFile = statSync(path).isFile();
  const read = (): Trust => {
    const latest = isPlainFile ? readCompleteText(path) : text;
    if (latest !== text) trust = parse(latest);
    text = latest;
    return trust;
  };
  return new Reloading({ read, initial: trust, log });
}

/** Node ignores a file without a certificate, and would then blame the server's. */
function authoritiesIn(pem: string, path: string, code: ErrorCode): string[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  try {
    if (blocks !== null) return blocks.map((block) => new X509Certificate(block).toString());
  } catch (cause) {
    throw new CodedError(code, `${path} has a damaged certificate`, { cause });
  }
  throw new CodedError(code, `${path} has no certificate in PEM format`);
}

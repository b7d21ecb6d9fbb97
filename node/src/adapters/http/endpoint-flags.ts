// Reads the flags that name another server: its address, and the authorities of its certificate.

import { X509Certificate } from "node:crypto";
import { CodedError, type ErrorCode } from "@timecoin/protocol/types/errors";
import { readText } from "@timecoin/runtime/local-files";

/** Undefined unless it is only a scheme, a host and a port. It may hold a password, so errors do not repeat it. */
export function originOf(typed: string): URL | undefined {
  const url = URL.parse(typed.trim());
  const isOrigin = url !== null && /^https?:$/.test(url.protocol) && url.href === `${url.origin}/`;
  return isOrigin ? url : undefined;
}

/** Node ignores a file without a certificate, and would then blame the server's. */
export function authoritiesIn(path: string, code: ErrorCode): string[] {
  const blocks = readText(path).match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  try {
    if (blocks !== null) return blocks.map((block) => new X509Certificate(block).toString());
  } catch (cause) {
    throw new CodedError(code, `${path} has a damaged certificate`, { cause });
  }
  throw new CodedError(code, `${path} has no certificate in PEM format`);
}

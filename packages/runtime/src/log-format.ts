// The log line format of the node and the operator: level, time, fields, message. No field should
// hold a secret; redaction by field name is a safety net. Bytes are logged as hex, bigints as
// decimal text, and errors with their code and next step.

import { toHex } from "@timecoin/protocol/codec/hex";
import { type LoggerOptions, stdTimeFunctions } from "pino";

const SECRET_FIELDS = [
  "seed",
  "secret",
  "secretKey",
  "privateKey",
  "password",
  "passphrase",
  "token",
  "adminToken",
  "authorization",
  "mnemonic",
];

interface Coded extends Error {
  readonly code: unknown;
  readonly action: unknown;
  readonly details?: unknown;
}

/** An error from any program's catalogue, which needs no stack. */
const isCoded = (value: unknown): value is Coded =>
  value instanceof Error && "code" in value && "action" in value;

function loggable(value: unknown): unknown {
  if (typeof value === "bigint") return value.toString();
  if (value instanceof Uint8Array) return toHex(value);
  if (isCoded(value)) {
    const { code, message, action, details } = value;
    return { code, message, action, details };
  }
  if (value instanceof Error) {
    return { name: value.name, message: value.message, stack: value.stack };
  }
  return value;
}

/** The fields of a line as they are shown. */
export const loggableFields = (fields: object): Record<string, unknown> =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, loggable(value)]));

/** Options for pino. `secretFields` are additional fields to redact. */
export function logFormat(level: string, secretFields: readonly string[] = []): LoggerOptions {
  const names = [...SECRET_FIELDS, ...secretFields];
  return {
    level,
    base: null,
    timestamp: stdTimeFunctions.isoTime,
    formatters: { level: (label) => ({ level: label }), log: loggableFields },
    redact: {
      paths: names.flatMap((name) => [name, `*.${name}`, `*.*.${name}`]),
      censor: "[redacted]",
    },
    messageKey: "message",
    depthLimit: 5,
    edgeLimit: 100,
  };
}

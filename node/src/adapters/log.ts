// The Log port on pino: one JSON object per line, or a human-readable line.

import { LOG_LEVELS, type LogLevel } from "@timecoin/protocol/types/log-level";
import { logFormat, loggableFields } from "@timecoin/runtime/log-format";
import { type DestinationStream, destination, type Logger, pino } from "pino";
import type { Log } from "../ports.ts";
import { prettyLine } from "./pretty-log.ts";

export interface NodeLog extends Log {
  /** A log whose lines carry `fields` too. */
  child(fields: object): NodeLog;
  /** The current minimum level. */
  level(): LogLevel;
  /** Applies to the root log and all of its descendants. */
  setLevel(level: LogLevel): void;
}

export interface LogOptions {
  readonly level: LogLevel;
  readonly format: "json" | "pretty";
  /** Where lines go; standard output, synchronously, by default. */
  readonly stream?: DestinationStream;
  /** Colours of the pretty format. */
  readonly isColoured?: boolean;
}

/** `family`: all loggers derived from one root; a process has only a few. */
function fromPino(logger: Logger, family: Logger[]): NodeLog {
  family.push(logger);
  return {
    debug: (fields, message) => logger.debug(fields, message),
    info: (fields, message) => logger.info(fields, message),
    warn: (fields, message) => logger.warn(fields, message),
    error: (fields, message) => logger.error(fields, message),
    child: (fields) => fromPino(logger.child(loggableFields(fields)), family),
    level: () => LOG_LEVELS.find((level) => level === logger.level) ?? "info",
    setLevel: (level) => {
      for (const one of family) one.level = level;
    },
  };
}

/** Appends to a file, or to standard output. If a write fails, lines are lost but the node keeps running. */
export function logOutput(path?: string): DestinationStream {
  const output = destination({ dest: path ?? 1, sync: true });
  output.on("error", () => undefined);
  return output;
}

/** The root log of a node. */
export function createLog(options: LogOptions): NodeLog {
  const stream = options.stream ?? logOutput();
  const isColoured = options.isColoured ?? process.stdout.isTTY;
  const output: DestinationStream =
    options.format === "json"
      ? stream
      : { write: (line) => stream.write(prettyLine(line, isColoured)) };
  const logger = pino(logFormat(options.level), output);
  return fromPino(logger, []);
}

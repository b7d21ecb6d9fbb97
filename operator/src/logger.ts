/**
 * The operator's log. Each line is written before the call returns. pino's default hands it to a thread, and `flush`
 * does not wait for that, so the last line before `execve` could be lost.
 */
import { logFormat } from "@timecoin/runtime/log-format";
import { destination, type Logger, pino } from "pino";
import type { OperatorConfig } from "./config.ts";

export function operatorLogger({
  logLevel,
  instance,
}: Pick<OperatorConfig, "logLevel" | "instance">): Logger {
  const format = logFormat(logLevel, ["data", "stringData", "headers"]);
  return pino({ ...format, base: { instance } }, destination({ sync: true }));
}

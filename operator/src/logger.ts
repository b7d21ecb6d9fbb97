/**
 * The operator's log. Each line is written before the call returns. pino's default hands it to a thread, and `flush`
 * does not wait for that, so the last line before `execve` could be lost.
 */
import { LevelControl } from "@timecoin/runtime/level-control";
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

/** Child loggers last for one reconcile, so the next one has the new level. */
export const levelControlOf = (
  logger: Logger,
  configured: OperatorConfig["logLevel"],
): LevelControl =>
  new LevelControl({
    configured,
    log: {
      setLevel: (level) => {
        logger.level = level;
      },
      warn: (fields, message) => logger.warn(fields, message),
    },
  });

/** The command line of `rehearse`. */

import { ImageName } from "@timecoin/chaos/plan/upgrade";
import { millisecondsOption, secondsOption } from "@timecoin/runtime/duration-option";
import { yamlValueOf } from "@timecoin/runtime/pure/user-yaml";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { type Command, InvalidArgumentError } from "commander";
import { isJsonObject } from "../../kube/errors.ts";
import type { RehearsalFlags } from "./rehearsal-plan.ts";

function imageOption(typed: string): string {
  const { data, error } = ImageName.safeParse(typed.trim());
  if (data !== undefined) return data;
  throw new InvalidArgumentError(`It ${error.issues[0]?.message}.`);
}

function limitOption(typed: string, earlier: RehearsalFlags["limit"]): RehearsalFlags["limit"] {
  const [, name, value = ""] = /^\s*(\w+)\s*=\s*(\S.*?)\s*$/.exec(typed) ?? [];
  if (name === undefined)
    throw new InvalidArgumentError("expected NAME=VALUE, such as finalityP99=2s.");
  return { ...earlier, [name]: /^\d+$/.test(value) ? Number(value) : value };
}

function templateOption(typed: string): RehearsalFlags["template"] {
  const parsed = yamlValueOf(typed);
  if (parsed.ok && isJsonObject(parsed.value)) return parsed.value;
  throw new InvalidArgumentError('expected an object, such as {"storage": {"size": "20Gi"}}.');
}

export const rehearseCommandOf = (program: Command): Command =>
  program
    .command("rehearse <network>")
    .description(
      "upgrade a temporary copy of the newest backup under load and a fault; the exit codes are those of chaos run",
    )
    .requiredOption("--image <image>", "the new image, as REPOSITORY:TAG", imageOption)
    .option("--backup-id <id>", "copy this backup instead of the newest")
    .option(
      "--last-hash <hash>",
      "the hash of that backup's last block, which proves a pruned backup",
    )
    .option("--rate <payments>", "payments per second", wholeNumber(1, 2_000), 20)
    .option(
      "--delay <duration>",
      "the fault: milliseconds added to every message between validators",
      millisecondsOption(10, 1_000),
      20,
    )
    .option(
      "--observe <duration>",
      "seconds for which the old image, each canary and the new image are measured",
      secondsOption(5, 300),
      30,
    )
    .option(
      "--limit <name=value>",
      "a limit for each stage, such as finalityP99=2s; repeatable; replaces the default slowdownPercent=50",
      limitOption,
    )
    .option("--template <json>", "merged over the copy's spec.template", templateOption)
    .option(
      "--ttl <duration>",
      "seconds after which the operator deletes the copy, even if this command is killed",
      secondsOption(300, 7 * 86_400),
      7_200,
    )
    .option(
      "--out <directory>",
      "directory for the report; defaults to a new one under chaos-reports",
    )
    .option("--print", "print the copy and its experiment, and create nothing");

/** The options that decide what is tested. */
export function rehearsalWordsOf(flags: RehearsalFlags): readonly string[] {
  const { image, backupId, lastHash, rate, delay, observe, limit = {}, template } = flags;
  return [
    ...`--image ${image} --rate ${rate} --delay ${delay}ms --observe ${observe}s`.split(" "),
    ...(backupId === undefined ? [] : ["--backup-id", backupId]),
    ...(lastHash === undefined ? [] : ["--last-hash", lastHash]),
    ...Object.entries(limit).flatMap(([name, value]) => ["--limit", `${name}=${value}`]),
    ...(template === undefined ? [] : ["--template", JSON.stringify(template)]),
  ];
}

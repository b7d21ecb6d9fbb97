// The commands that inject faults into a running node and measure them. They need `faultInjection` in the genesis.

import { CodedError } from "@timecoin/protocol/types/errors";
import { msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import { settingInMs } from "@timecoin/runtime/pure/duration";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { addAdminCommand } from "./admin-options.ts";

const HOUR_SECONDS = 3_600;

type Settings = Readonly<Record<string, unknown>>;

/** Parses "name=value" pairs: `peers` is a list, digits and durations are numbers. The node validates the names. */
function settingsOf(texts: readonly string[]): Settings {
  const settings = texts.map((text) => {
    const [, name = "", value = ""] = /^([A-Za-z]+)=(.+)$/.exec(text) ?? [];
    if (name === "")
      throw new CodedError("CLI_USAGE", `${text} is not name=value, as delayMs=250 is`);
    if (name === "peers") return [name, value.split(",")] as const;
    return [name, /^-?\d+$/.test(value) ? Number(value) : settingInMs(name, value)] as const;
  });
  return Object.fromEntries(settings);
}

const pathOf = (name?: string): string =>
  name === undefined ? "/faults" : `/faults/${encodeURIComponent(name)}`;

export function addFaultCommands(program: Command, io: CliIo): void {
  addAdminCommand(
    program,
    io,
    ["set-fault", "inject a temporary fault into the node"],
    (command) => {
      const [name, kind, texts] = command.processedArgs as [string, string, readonly string[]];
      const { ttl } = command.opts<{ ttl: number }>();
      const body = { ttlMs: msOfSeconds(ttl), [kind]: settingsOf(texts) };
      return { method: "PUT", path: pathOf(name), body };
    },
  )
    .argument("<name>", "any name; reusing it replaces the fault")
    .argument("<kind>", "network, partition, clock, disk, process, dns, rpc, stress or byzantine")
    .argument("[settings...]", "such as delayMs=250 direction=Egress")
    .option(
      "--ttl <seconds>",
      "the node clears the fault after this time",
      secondsOption(1, HOUR_SECONDS),
      60,
    );
  addAdminCommand(program, io, ["end-faults", "end one fault, or all"], (command) => ({
    method: "DELETE",
    path: pathOf(command.processedArgs[0] as string | undefined),
  })).argument("[name]", "as list-faults shows it; all if absent");
  addAdminCommand(program, io, ["list-faults", "show the faults that the node has now"], () => ({
    method: "GET",
    path: "/faults",
  }));
  addAdminCommand(
    program,
    io,
    ["measure-links", "measure the round trip to each peer, faults included"],
    () => ({ method: "GET", path: "/links" }),
  );
}

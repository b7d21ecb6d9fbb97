// The commands that change a running node, through its admin API: log level, peers, bans, drain, reload.

import { msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { addAdminCommand } from "./admin-options.ts";
import { oneOf } from "./command-tools.ts";
import { addLogLevelCommand } from "./log-level-command.ts";

const DAY_SECONDS = 86_400;
const MAX_SECONDS = 3_650 * DAY_SECONDS;

function addBanCommands(program: Command, io: CliIo): void {
  addAdminCommand(
    program,
    io,
    ["set-ban", "ban a node id, an address or an address range, even a validator's"],
    (command) => {
      const [target, seconds] = command.processedArgs as [string, number];
      const { reason } = command.opts<{ reason?: string }>();
      const body = { target, durationMs: msOfSeconds(seconds), reason };
      return { method: "PUT", path: "/bans", body };
    },
  )
    .argument("<target>", "40 hex digits, 10.1.2.3 or 10.1.0.0/16")
    .argument("[seconds]", "duration of the ban", secondsOption(1, MAX_SECONDS), DAY_SECONDS)
    .option("--reason <text>", "shown by list-banned");
  addAdminCommand(program, io, ["lift-ban", "end the ban of exactly this target"], (command) => ({
    method: "POST",
    path: "/bans/lift",
    body: { target: String(command.processedArgs[0]) },
  })).argument("<target>", "as list-banned shows it");
  addAdminCommand(program, io, ["clear-bans", "end all bans; p2p.refuse stays"], () => ({
    method: "DELETE",
    path: "/bans",
  }));
}

export function addAdminCommands(program: Command, io: CliIo): void {
  addLogLevelCommand(program, io);
  addAdminCommand(program, io, ["add-peer", "connect to a peer"], (command) => ({
    method: "POST",
    path: "/peers",
    body: { address: String(command.processedArgs[0]) },
  })).argument("<address>", "nodeId@host:port");
  addAdminCommand(program, io, ["drop-peer", "disconnect a peer; it may reconnect"], (command) => ({
    method: "DELETE",
    path: `/peers/${encodeURIComponent(String(command.processedArgs[0]))}`,
  })).argument("<id>", "node id, as get-peer-info shows it");
  addBanCommands(program, io);
  addAdminCommand(
    program,
    io,
    ["drain", "make the node not ready, or ready again; it serves and signs as before"],
    (command) => ({
      method: "PUT",
      path: "/drain",
      body: { draining: command.processedArgs[0] === "on" },
    }),
  ).argument("<on|off>", "", oneOf(["on", "off"]));
  addAdminCommand(program, io, ["reload", "read the configuration again, as on SIGHUP"], () => ({
    method: "POST",
    path: "/reload",
  }));
}

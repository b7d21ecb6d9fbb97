// A server that runs beside a test or benchmark. Its output replaces the cache's log of its name.
import { rmSync } from "node:fs";
import { logPath } from "../../../tools/cluster/cache.ts";
import { DaemonProcess } from "./daemon-process.ts";

export class LoggedProgram extends DaemonProcess {
  constructor(name: string, command: string, args: readonly string[], env = process.env) {
    rmSync(logPath(name), { force: true });
    super(logPath(name));
    this.run(command, args, env);
  }
}

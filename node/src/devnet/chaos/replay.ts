// The parts of the command that repeats a run. A report has that command, and may be published.

import { homedir } from "node:os";
import { isAbsolute, relative, sep } from "node:path";
import type { Assignments, NetworkOptions } from "../network-options.ts";

/** In the form in which the user invoked the program. */
export const programIn = (env: Readonly<Record<string, string | undefined>>): string =>
  env["npm_lifecycle_event"] === "time-cli" ? "npm run -s time-cli --" : "time-cli";

const quoted = (path: string): string =>
  /^[\w./=-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;

function isInside(directory: string, path: string): boolean {
  const way = relative(directory, path);
  return way.split(sep)[0] !== ".." && !isAbsolute(way);
}

/** A path for a shell. It is relative, or begins with `~` if the way to it would name the user's home directory. */
export function pathArgument(path: string, from = ".", home = homedir()): string {
  const entersHome = isInside(home, path) && !isInside(home, from);
  return entersHome
    ? `~/${quoted(relative(home, path) || ".")}`
    : quoted(relative(from, path) || ".");
}

/** A build or a state is often far from the working directory. Its absolute path is then left to the reader. */
export const buildArgument = (path: string, from = ".", what = "TIMED"): string =>
  isAbsolute(path) && !isInside(from, path) ? `PATH/TO/${what}` : pathArgument(path, from);

export const assignmentArguments = (flag: string, values: Assignments = {}): readonly string[] =>
  Object.entries(values).map(([name, value]) => `${flag} ${quoted(`${name}=${value}`)}`);

/** Addresses and ports are left out, because they do not change the result. */
export function networkArguments(network: NetworkOptions): string {
  const { validators, settings, parameters, state, logLevel = "info" } = network;
  return [
    `--validators ${validators}`,
    ...assignmentArguments("--set", settings),
    ...assignmentArguments("--parameter", parameters),
    ...(state === undefined ? [] : [`--state ${buildArgument(state, ".", "STATE")}`]),
    ...(logLevel === "info" ? [] : [`--log-level ${logLevel}`]),
  ].join(" ");
}

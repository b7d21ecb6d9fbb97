// The parts of the command that repeats a run. A report has that command, and may be published.

import { homedir } from "node:os";
import { isAbsolute, relative, sep } from "node:path";

/** In the form in which the user invoked the program. */
export const programIn = (env: Readonly<Record<string, string | undefined>>): string =>
  env["npm_lifecycle_event"] === "time-cli" ? "npm run -s time-cli --" : "time-cli";

const quoted = (path: string): string =>
  /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;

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

/** A build is often installed far from the working directory. Its absolute path is then left to the reader. */
export const buildArgument = (path: string, from = "."): string =>
  isAbsolute(path) && !isInside(from, path) ? "PATH/TO/TIMED" : pathArgument(path, from);

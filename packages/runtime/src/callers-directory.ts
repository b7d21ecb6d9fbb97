// npm runs a script in the package's directory, but relative paths on the command line are meant
// from where it was called: `npm run time-cli -- keys generate k.json` must write there.

/**
 * The npm scripts that run these programs. Under any other, such as the tests, the directory is
 * right.
 */
const SCRIPTS: ReadonlySet<string | undefined> = new Set(["time-cli", "devnet"]);

/** Undefined if the process is already in the right directory. */
export function callersDirectory(
  env: Readonly<Record<string, string | undefined>>,
): string | undefined {
  return SCRIPTS.has(env["npm_lifecycle_event"]) ? env["INIT_CWD"] : undefined;
}

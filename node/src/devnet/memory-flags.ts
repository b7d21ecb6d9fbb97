// Node.js flags that keep a daemon small on a machine with much memory. Without them, a daemon that serves full blocks
// to untrusted peers grows to 606 MiB, of which 40 are in use. With them it takes 227 MiB, for 0 to 5 % more CPU per
// block. The image's entry point sets the first flag too; in a container V8 derives the second from the memory limit.

const FLAGS = ["--max-semi-space-size=8", "--max-old-space-size=1024"];

const nameOf = (flag: string): string => flag.slice(0, flag.indexOf("="));

/** In MiB. What NODE_OPTIONS sets is left to it. */
export function memoryFlags(env: Readonly<Record<string, string | undefined>>): readonly string[] {
  // Node takes both spellings.
  const own = (env["NODE_OPTIONS"] ?? "").replaceAll("_", "-");
  return FLAGS.filter((flag) => !own.includes(nameOf(flag)));
}

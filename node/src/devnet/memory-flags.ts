// Node.js flags that keep a daemon small on a machine with much memory. Without them, a daemon that serves full blocks
// to untrusted peers grows to 606 MiB, of which 40 are in use. With them it takes 227 MiB, for 0 to 5 % more CPU per
// block. The image's entry point sets the first flag too; in a container V8 derives the second from the memory limit.

const [YOUNG_MIB, OLD_MIB] = [8, 1024];
/** For each further node of a process. */
const SHARED_OLD_MIB = 256;
/** The young generation of a shared process grows with its nodes, up to this many. */
const MAX_YOUNG_NODES = 4;

const nameOf = (flag: string): string => flag.slice(0, flag.indexOf("="));

/** For a process with this many nodes. What NODE_OPTIONS sets is left to it. */
export function memoryFlags(
  env: Readonly<Record<string, string | undefined>>,
  nodes = 1,
): readonly string[] {
  // Node takes both spellings.
  const own = (env["NODE_OPTIONS"] ?? "").replaceAll("_", "-");
  return [
    `--max-semi-space-size=${YOUNG_MIB * Math.min(nodes, MAX_YOUNG_NODES)}`,
    `--max-old-space-size=${OLD_MIB + SHARED_OLD_MIB * (nodes - 1)}`,
  ].filter((flag) => !own.includes(nameOf(flag)));
}

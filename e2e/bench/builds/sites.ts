// Sums up V8's profiles of a bundled daemon by source file and function. Built-in functions and Node's own modules count
// for the function of the bundle that called them, because only that one can be changed. Pure.

export interface CallFrame {
  readonly functionName: string;
  readonly url: string;
  /** Counts from 0. */
  readonly lineNumber: number;
}

/** A node of an allocation profile, in which `selfSize` is in bytes. */
export interface CallTree {
  readonly callFrame: CallFrame;
  readonly selfSize: number;
  readonly children: readonly CallTree[];
}

export interface CpuProfile {
  /** The first is the root. */
  readonly nodes: readonly {
    readonly id: number;
    readonly callFrame: CallFrame;
    readonly children?: readonly number[];
  }[];
  readonly samples: readonly number[];
}

export interface Site {
  readonly file: string;
  readonly name: string;
  readonly amount: number;
}

const BUNDLE = "timed-bundle.js";
const NO_FILE = "(outside the bundle)";

/** The source file of each line. esbuild names it in a comment before its code. */
export function filesByLine(bundle: string): readonly string[] {
  let file = NO_FILE;
  return bundle
    .split("\n")
    .map(
      (line) => (file = /^\/\/ (?:\S*node_modules\/)?(\S+\.[cm]?[jt]s)$/.exec(line)?.[1] ?? file),
    );
}

/** A CPU profile as a tree of the numbers of samples, without those of an idle thread. */
export function treeOf({ nodes, samples }: CpuProfile): CallTree {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const hits = Map.groupBy(samples, (id) => id);
  const below = (ids: readonly number[]): CallTree[] =>
    ids
      .flatMap((id) => byId.get(id) ?? [])
      .filter(({ callFrame }) => callFrame.functionName !== "(idle)")
      .map(({ id, callFrame, children = [] }) => ({
        callFrame,
        selfSize: hits.get(id)?.length ?? 0,
        children: below(children),
      }));
  const callFrame = { functionName: "", url: "", lineNumber: 0 };
  return { callFrame, selfSize: 0, children: below(nodes[0]?.children ?? []) };
}

/** The sites that are equal by `keyOf` as one, the largest first. */
export function summed(sites: readonly Site[], keyOf: (site: Site) => string): [string, number][] {
  const sums = new Map<string, number>();
  for (const site of sites) sums.set(keyOf(site), (sums.get(keyOf(site)) ?? 0) + site.amount);
  return [...sums].toSorted(([, a], [, b]) => b - a);
}

/** A site's name is its function, and then the function outside the bundle that it called, if any. */
export function sitesOf(root: CallTree, files: readonly string[]): readonly Site[] {
  const sites: Site[] = [];
  const visit = (tree: CallTree, caller: Omit<Site, "amount">, isCallerInside: boolean): void => {
    const { functionName, url, lineNumber } = tree.callFrame;
    const name = functionName || "(anonymous)";
    const isInside = url.endsWith(BUNDLE);
    let site = caller;
    if (isInside) site = { file: files[lineNumber] ?? NO_FILE, name };
    else if (isCallerInside) site = { ...caller, name: `${caller.name} > ${name}` };
    else if (caller.file === NO_FILE) site = { file: NO_FILE, name: `${name} ${url}`.trim() };
    if (tree.selfSize > 0) sites.push({ ...site, amount: tree.selfSize });
    for (const child of tree.children) visit(child, site, isInside);
  };
  visit(root, { file: NO_FILE, name: "" }, false);
  return sites;
}

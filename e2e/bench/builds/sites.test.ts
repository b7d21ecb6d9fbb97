import { expect, it } from "vitest";
import { type CallTree, filesByLine, sitesOf, summed, treeOf } from "./sites.ts";

const FILES = filesByLine(
  [
    "// node/src/pool.ts",
    "// see other.ts",
    "function admit() {}",
    "// ../../node_modules/ws/lib/sender.js",
    "function send() {}",
  ].join("\n"),
);

const inBundle = (functionName: string, lineNumber: number) => ({
  functionName,
  url: "/dist/timed-bundle.js",
  lineNumber,
});
const outside = (functionName: string, url = "") => ({ functionName, url, lineNumber: 2 });

const totalsOf = (tree: CallTree) =>
  summed(sitesOf(tree, FILES), ({ file, name }) => `${file} ${name}`);

it("counts what Node allocates for the function of the bundle that called it", () => {
  const node = (callFrame: CallTree["callFrame"], selfSize: number, ...children: CallTree[]) => ({
    callFrame,
    selfSize,
    children,
  });
  const concat = node(outside("concat", "node:buffer"), 10, node(outside("allocate"), 20));
  const send = node(inBundle("send", 4), 7, node(inBundle("admit", 2), 4));
  const root = node(outside("(root)"), 0, node(inBundle("admit", 2), 1, concat), send);
  expect(totalsOf(root)).toEqual([
    ["node/src/pool.ts admit > concat", 30],
    ["ws/lib/sender.js send", 7],
    ["node/src/pool.ts admit", 5],
  ]);
});

it("counts the samples of a CPU profile, without the idle ones", () => {
  const nodes = [
    { id: 1, callFrame: outside("(root)"), children: [2, 3, 4] },
    { id: 2, callFrame: outside("(idle)") },
    { id: 3, callFrame: outside("(garbage collector)") },
    { id: 4, callFrame: inBundle("admit", 2) },
  ];
  expect(totalsOf(treeOf({ nodes, samples: [2, 4, 2, 3, 4, 2] }))).toEqual([
    ["node/src/pool.ts admit", 2],
    ["(outside the bundle) (garbage collector)", 1],
  ]);
});

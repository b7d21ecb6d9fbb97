// Checks every import against the package manifests and layers.ts, and that pure modules stay pure.

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import { LAYERS } from "./layers.ts";

const ROOT = realpathSync(join(import.meta.dirname, "../.."));
const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const isIn = (path: string, module: string): boolean =>
  path === module || path.startsWith(`${module}/`) || path === `${module}.ts`;
const isTest = (path: string): boolean => /\.(test|config)\.ts$|\/test\//.test(path);

const sources = execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard"], {
  cwd: ROOT,
  encoding: "utf8",
})
  .split("\n")
  .filter((path) => /(?<!\.d)\.(tsx?|mjs)$/.test(path) && existsSync(join(ROOT, path)));

interface Workspace {
  readonly folder: string;
  readonly name: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

/** In the order of the root manifest, in which each depends only on earlier ones. */
const workspaces = (JSON.parse(read("package.json")) as { workspaces: string[] }).workspaces.map(
  (folder) => ({ ...JSON.parse(read(`${folder}/package.json`)), folder }) as Workspace,
);
const workspaceOf = (path: string) => workspaces.find(({ folder }) => isIn(path, folder));

const { resolve } = createRequire(import.meta.url);
const imports = sources.flatMap((from) =>
  [
    ...read(from).matchAll(
      /(?:^(?:import|export|\})[^"\n]*\bfrom |\bimport\(\s*|^import )"([^"]+)"/gm,
    ),
  ]
    .map(([, name = ""]) => name)
    .filter((name) => /^(\.|@timecoin\/\w+\/)/.test(name))
    .map((name) => ({
      from,
      name,
      to: name.startsWith(".") ? join(dirname(from), name) : relative(ROOT, resolve(name)),
    })),
);
const productImports = imports.filter(({ from }) => !isTest(from));
const shown = (edges: typeof imports): string[] => edges.map(({ from, to }) => `${from} -> ${to}`);

describe("packages", () => {
  it("depend only on earlier packages, and the operator not on the node", () => {
    const needs = workspaces.map(({ dependencies = {} }) =>
      Object.keys(dependencies).filter((name) => name.startsWith("@timecoin/")),
    );
    for (const [i, needed] of needs.entries()) {
      const earlier = workspaces.slice(0, i).map(({ name }) => name);
      expect(earlier).toEqual(expect.arrayContaining(needed));
    }
    expect(workspaceOf("operator")?.dependencies).not.toHaveProperty("@timecoin/node");
  });

  it("import each other by name, only what their manifest declares, and never the tools", () => {
    expect(imports.length).toBeGreaterThan(1_000);
    const undeclared = imports.filter(({ from, name, to }) => {
      const [own, other] = [workspaceOf(from), workspaceOf(to)];
      const isShipped = own !== undefined && isIn(from, `${own.folder}/src`) && !isTest(from);
      if (isShipped && isTest(to)) return true;
      if (own === undefined || own === other) return false;
      if (other === undefined) return own.folder !== "e2e";
      const declared = { ...own.dependencies, ...(isShipped ? {} : own.devDependencies) };
      return name.startsWith(".") || !(other.name in declared);
    });
    expect(shown(undeclared)).toEqual([]);
  });
});

it("no file imports itself through others, not even for types", () => {
  const targets = Map.groupBy(productImports, ({ from }) => from);
  const [done, cycles] = [new Set<string>(), [] as string[]];
  const visit = (file: string, path: readonly string[]): void => {
    if (path.includes(file)) cycles.push([...path.slice(path.indexOf(file)), file].join(" -> "));
    else if (!done.has(file)) {
      for (const { to } of targets.get(file) ?? []) visit(to, [...path, file]);
      done.add(file);
    }
  };
  for (const file of sources) visit(file, []);
  expect(cycles).toEqual([]);
});

describe.each(Object.entries(LAYERS))("the modules of %s", (folder, layers) => {
  const longestFirst = Object.keys(layers).toSorted((a, b) => b.length - a.length);
  const moduleOf = (path: string): string =>
    longestFirst.find((module) => isIn(path, `${folder}/${module}`)) ?? ".";

  it("import only what their rows name", () => {
    const forbidden = productImports.filter(({ from, to }) => {
      if (!isIn(from, folder) || !isIn(to, folder)) return false;
      const row = layers[moduleOf(from)];
      if (row === undefined) return true;
      const allows = (name: string): boolean =>
        name in layers ? moduleOf(to) === name : isIn(to, `${folder}/${name}`);
      return ![moduleOf(from), ...row].some(allows);
    });
    expect(shown(forbidden)).toEqual([]);
  });

  it("exist, and each folder has a README with its invariants", () => {
    const undocumented = longestFirst.filter((module) => {
      const path = join(folder, module);
      if (sources.includes(path)) return false;
      if (!existsSync(join(ROOT, path))) return !sources.includes(`${path}.ts`);
      const readme = join(path, "README.md");
      return !existsSync(join(ROOT, readme)) || !/^\| .* \| test \|$/m.test(read(readme));
    });
    expect(undocumented).toEqual([]);
  });
});

describe("pure modules", () => {
  // Lint forbids clocks, randomness and platform modules in these folders.
  const lint = JSON.parse(read(".oxlintrc.json")) as {
    overrides: { files: string[]; rules: Record<string, unknown> }[];
  };
  const folders = lint.overrides
    .filter(({ rules }) => Array.isArray(rules["no-restricted-globals"]))
    .flatMap(({ files }) => files.map((glob) => glob.replace("/**/*.ts", "")));
  const isPure = (path: string): boolean => folders.some((folder) => isIn(path, folder));

  it("are synchronous", () => {
    const pure = sources.filter((path) => isPure(path) && !isTest(path));
    expect(pure.length).toBeGreaterThan(100);
    const asynchronous = /^(?!\s*(\/\/|\/?\*)).*\b(async|await|Promise)\b/m;
    expect(pure.filter((path) => asynchronous.test(read(path)))).toEqual([]);
  });

  it("and the driver import no I/O from other packages", () => {
    const withoutIo = [
      "packages/protocol",
      "packages/runtime/src/daemon",
      "packages/runtime/src/signer/key-reference",
      "packages/runtime/src/signer/signer-protocol",
      "packages/sdk/src/node",
      "packages/sdk/src/draft/coin-ladder",
      "packages/sdk/src/validators/rules",
    ];
    const impure = productImports.filter(
      ({ from, name, to }) =>
        (isPure(from) || isIn(from, "node/src/driver")) &&
        !name.startsWith(".") &&
        !isPure(to) &&
        !withoutIo.some((module) => isIn(to, module)),
    );
    expect(shown(impure)).toEqual([]);
  });
});

// A real bundle of installed packages, and what is written about it.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "esbuild";
import { expect, it, onTestFinished } from "vitest";
import {
  bundledFolders,
  CHECKOUT,
  NOTICES_FILE,
  SBOM_FILE,
  type Sbom,
  writeBundledPackages,
} from "./bundled-packages.ts";

it("lists the packages with code in the bundle, and the libraries inside an addon", async () => {
  const contents = `import { verify } from "@noble/ed25519"; export { sha256 } from "@noble/hashes/sha2.js";`;
  const { metafile } = await build({
    stdin: { contents, resolveDir: import.meta.dirname },
    absWorkingDir: CHECKOUT,
    bundle: true,
    format: "esm",
    metafile: true,
    write: false,
  });
  const out = mkdtempSync(join(tmpdir(), "timecoin-notices-"));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const level = join(CHECKOUT, "node_modules/classic-level");
  const folders = [level, ...bundledFolders(metafile), level];
  writeBundledPackages(out, { name: "product", version: "1.0.0" }, folders);

  const { components } = JSON.parse(readFileSync(join(out, SBOM_FILE), "utf8")) as Sbom;
  expect(components.map(({ purl }) => purl)).toEqual([
    expect.stringMatching(/^pkg:npm\/%40noble\/hashes@\d/),
    expect.stringMatching(/^pkg:npm\/classic-level@\d/),
  ]);
  expect(components[1]?.components?.map(({ name }) => name)).toEqual(["leveldb", "snappy"]);
  const notices = readFileSync(join(out, NOTICES_FILE), "utf8");
  expect(notices).toContain(readFileSync(join(level, "LICENSE"), "utf8").trim());
  expect(notices).toContain("The LevelDB Authors");
});

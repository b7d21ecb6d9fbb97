// The SBOM of a release, merged from those of its parts.
import { expect, it } from "vitest";
import type { Sbom } from "../packaging/bundled-packages.ts";
import { mergeSboms } from "./contents.ts";

const sbomOf = (name: string, packages: readonly string[]): Sbom => ({
  bomFormat: "CycloneDX",
  specVersion: "1.6",
  version: 1,
  metadata: { component: { type: "application", "bom-ref": name, name } },
  components: packages.map((each) => ({ type: "library", "bom-ref": each, name: each })),
  dependencies: [{ ref: name, dependsOn: packages }],
});

it("has a shared package once, and keeps which part contains what", () => {
  const merged = mergeSboms("1.0.0", [sbomOf("a", ["x", "y"]), sbomOf("b", ["y", "z"])]);
  expect(merged.components.map(({ name }) => name)).toEqual(["a", "b", "x", "y", "z"]);
  expect(merged.dependencies).toEqual([
    { ref: "timecoin", dependsOn: ["a", "b"] },
    { ref: "a", dependsOn: ["x", "y"] },
    { ref: "b", dependsOn: ["y", "z"] },
  ]);
});

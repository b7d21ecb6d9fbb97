// The node's image in a pipeline: the Testcontainers example of docs/guides/testing/ci.md, and the image's scenarios.

import { globSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { ensureImageBuilder } from "../../tools/cluster/cluster.ts";
import { docker } from "../../tools/cluster/docker.ts";
import { blocksOf, listingOf } from "../../tools/network/guides.ts";
import { fromRoot, nodeImage } from "../../tools/network/product-images.ts";
import { run } from "../../tools/programs/run-command.ts";

const PAGE = "guides/testing/ci.md";
const LIMIT = { timeoutMs: 480_000 };
const { spec, repository, tag } = nodeImage();

beforeAll(async () => {
  const builder = await ensureImageBuilder({ yes: true });
  await builder.buildImage(spec);
});

it("pays on a devnet that Testcontainers starts, with coins from its faucet", async () => {
  using project = mkdtempDisposableSync(join(tmpdir(), "timecoin-testcontainers-"));
  const cwd = project.path;
  symlinkSync(fromRoot("node_modules"), join(cwd, "node_modules"));
  writeFileSync(join(cwd, "package.json"), '{"type":"module"}');
  writeFileSync(join(cwd, "container.test.js"), listingOf(PAGE, "Testcontainers"));
  // The reaper's image is in a public registry. The example removes its container itself.
  const env = { IMAGE: repository, TAG: tag, TESTCONTAINERS_RYUK_DISABLED: "true" };
  const command = blocksOf(PAGE, "Testcontainers").join("");
  const { stdout } = await run("bash", ["-euc", command], {
    ...LIMIT,
    cwd,
    env,
    allowFailure: true,
  });
  expect(stdout).toContain("pass 1");
});

it("has every scenario", async () => {
  const container = ["run", "--rm", "--network=none", "--entrypoint=node", spec.image];
  const { stdout } = await docker([...container, "dist/time-cli.js", "chaos", "scenarios"], LIMIT);
  const files = stdout.match(/^\S+/gm)?.map((name) => `${name}.yaml`);
  expect(new Set(files)).toEqual(new Set(globSync("*.yaml", { cwd: fromRoot("e2e/scenarios") })));
});

// Other versions of the node's image, for upgrades. Each passes the check of its configuration.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { scratchFolder } from "../../../tools/cluster/cache.ts";
import type { Cluster } from "../../../tools/cluster/cluster.ts";
import { docker } from "../../../tools/cluster/docker.ts";
import type { ImageSpec } from "../../../tools/cluster/images/build-image.ts";
import { fullImageName } from "../../../tools/cluster/images/load-image.ts";
import { KubeAccess } from "../../../tools/network/kube-access.ts";
import { nodeImage } from "../../../tools/network/product-images.ts";

/** Each block that the node leads takes this long to build. */
const buildingBlocksIn = (durationMs: number): string =>
  `const fs = process.getBuiltinModule("fs"), read = fs.readFileSync;
  fs.readFileSync = (path, options) => {
    if (path !== "/app/dist/timed-bundle.js") return read(path, options);
    const sleep = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${durationMs});";
    return Buffer.from(read(path, "utf8").replace(/function buildBlock\\(.*\\{/, "$&" + sleep));
  };`;

/** What runs before the daemon. */
const VARIANTS = {
  next: "",
  // No test waits for block 1,000.
  snapshots: 'process.env.TIMECOIN_STORE_SNAPSHOT_EVERY_BLOCKS = "5";',
  // It gets a digest in its repository, as if it had been pulled.
  pulled: ";",
  crashing: "process.exit(1);",
  // Not enough for the others to time out.
  slow: buildingBlocksIn(200),
  slower: buildingBlocksIn(400),
};

type Variant = keyof typeof VARIANTS;

/** The variant's image. Its Dockerfile is in a scratch folder, which is removed when this process exits. */
export function variantSpec(variant: Variant): ImageSpec {
  const { image } = nodeImage().spec;
  const root = scratchFolder("variant");
  process.once("exit", () => rmSync(root, { recursive: true, force: true }));
  const script = `if (process.argv[2] === "run") { ${VARIANTS[variant]} }`;
  const preload = `--import=data:text/javascript,${encodeURIComponent(script)}`;
  const entry = ["node", "--max-semi-space-size=8", preload, "/app/dist/timed.js"];
  writeFileSync(join(root, "Dockerfile"), `FROM ${image}\nENTRYPOINT ${JSON.stringify(entry)}\n`);
  return { image: `${image}-${variant}`, root, dockerfile: "Dockerfile", inputs: [] };
}

/** Builds the variant, loads it into the cluster, and returns its tag. */
export async function loadVariant(cluster: Cluster, variant: Variant): Promise<string> {
  const spec = variantSpec(variant);
  await cluster.buildImage(spec);
  await cluster.loadImage(spec.image);
  if (variant === "pulled") await nameByDigest(cluster, fullImageName(spec.image));
  return spec.image.slice(spec.image.lastIndexOf(":") + 1);
}

async function nameByDigest(cluster: Cluster, image: string): Promise<void> {
  for (const { metadata } of await new KubeAccess(cluster, "default").list("nodes")) {
    const ctr = (...args: readonly string[]) =>
      docker(["exec", metadata.name, "ctr", "-n", "k8s.io", "images", ...args], {
        timeoutMs: 60_000,
      });
    const [digest] = /sha256:\w+/.exec((await ctr("ls", `name==${image}`)).stdout) ?? [];
    await ctr("tag", "--force", image, image.replace(/:[^:]+$/, `@${digest}`));
  }
}

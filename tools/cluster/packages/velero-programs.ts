// Builds Velero and its S3 plugin from their Go modules. Only benchmarks use them. `go install` refuses Velero's
// module, which replaces a dependency, so both are built in a module of ours that has the same replacement.
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "../../programs/progress.ts";
import { cachedFolder, disposableFolder } from "../cache.ts";
import { contentKey } from "../content-key.ts";
import { versions } from "../versions.ts";
import { buildTimeoutMs, gcflags } from "./components.ts";
import { copyWritable, runGo } from "./go-toolchain.ts";

const VELERO = "github.com/vmware-tanzu/velero";
const PLUGIN = "velero-plugin-for-aws";
/** The plugin's object store. Its snapshots of EC2 disks are left out, because their library takes minutes to compile. */
const PLUGIN_FILES = ["config.go", "helpers.go", "main.go", "object_store.go"];
const SNAPSHOTTER = /^.*RegisterVolumeSnapshotter.*\n|^func newAwsVolumeSnapshotter[^]*/gm;
/** All that the object store uses of the file that is left out. */
const SHARED = 'const regionKey = "region"\n';

/** The Kubernetes libraries have the cluster's version, so that they are fetched once. */
const goMod = `module timecoin.dev/velero

go ${versions.goMinimum}

require (
	${VELERO} v${versions.velero.server}
	k8s.io/cli-runtime ${versions.kubernetes.replace(/^1\./, "v0.")}
)

replace github.com/kopia/kopia => github.com/project-velero/kopia v${versions.velero.kopia}
`;

const ldflags = [
  "-s -w",
  `-X ${VELERO}/pkg/buildinfo.Version=v${versions.velero.server}`,
  // The server has no flag for this listener, which would take port 8080 on all interfaces.
  "-X sigs.k8s.io/controller-runtime/pkg/metrics/server.DefaultBindAddress=127.0.0.1:0",
].join(" ");

export interface VeleroPrograms {
  /** Both the server and its client. */
  readonly velero: string;
  /** The folder with the S3 plugin. */
  readonly plugins: string;
}

/** Errors: CLUSTER_GO_*. */
export async function ensureVelero(progress: Progress): Promise<VeleroPrograms> {
  const key = contentKey({ goMod, gcflags, ldflags, plugin: versions.velero.awsPlugin });
  const { path } = await cachedFolder("programs", `velero-${key}`, async (folder) => {
    using source = disposableFolder("velero");
    await progress.step("programs", "building Velero with Go, once", () =>
      build(source.path, folder),
    );
  });
  return { velero: join(path, "velero"), plugins: join(path, "plugins") };
}

async function build(source: string, output: string): Promise<void> {
  const go = (...args: readonly string[]) =>
    runGo({ args, cwd: source, timeoutMs: buildTimeoutMs, log: "velero-build" });
  writeFileSync(join(source, "go.mod"), goMod);
  const module = `github.com/vmware-tanzu/${PLUGIN}@v${versions.velero.awsPlugin}`;
  const { Dir } = JSON.parse((await go("mod", "download", "-json", module)).stdout) as {
    readonly Dir: string;
  };
  for (const file of PLUGIN_FILES)
    copyWritable(join(Dir, PLUGIN, file), join(source, PLUGIN, file));
  const main = join(source, PLUGIN, "main.go");
  writeFileSync(main, readFileSync(main, "utf8").replace(SNAPSHOTTER, "") + SHARED);
  const flags = ["-v", "-mod=mod", ...gcflags, "-ldflags", ldflags, "-o", `${output}/`];
  await go("build", ...flags, `${VELERO}/cmd/velero`, `./${PLUGIN}`);
  mkdirSync(join(output, "plugins"));
  renameSync(join(output, PLUGIN), join(output, "plugins", PLUGIN));
}

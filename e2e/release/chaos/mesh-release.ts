// The real Chaos Mesh on a kind cluster, without an image registry: its controller and its daemon are built from their
// Go module, and installed by the Helm chart of that module. It needs Linux, Go and a C compiler.

import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cachedFolder } from "../../../tools/cluster/cache.ts";
import type { Cluster } from "../../../tools/cluster/cluster.ts";
import { helm } from "../../../tools/cluster/helm.ts";
import { kubectl } from "../../../tools/cluster/kubectl.ts";
import { copyWritable, runGo } from "../../../tools/cluster/packages/go-toolchain.ts";
import { baseImageNames } from "../../../tools/cluster/versions.ts";
import type { Progress } from "../../../tools/programs/progress.ts";
import { run } from "../../../tools/programs/run-command.ts";

const MODULE = "github.com/chaos-mesh/chaos-mesh";
/** Its main branch, whose chart is that of 2.8.4. Go cannot name the releases of 2.x. */
const VERSION = "v0.9.1-0.20260902003049-47411975a8cb";
const API_VERSION = "v0.0.0-20260906172039-d70b66ad97ac";
/** Its types are a module of their own, here four days newer. The CRD must keep their new field, or the webhook refuses all updates. */
const NEW_FIELD = {
  op: "add",
  path: "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/partitionBehavior",
  value: { type: "string" },
};
const BUILD_MS = 3_600_000;
export const MESH_NAMESPACE = "chaos-mesh";

/** The daemon enters a pod's network by `nsexec -n PATH -- COMMAND`. That is a program of its own, and nsenter does the same. */
const NSEXEC = '#!/bin/sh\npath=$2\nshift 3\nexec nsenter --net="$path" -- "$@"\n';

const DOCKERFILE = `FROM ${baseImageNames.debian}
RUN apt-get update && apt-get install -y --no-install-recommends iptables ipset iproute2 \\
 && update-alternatives --set iptables /usr/sbin/iptables-legacy
COPY bin /usr/local/bin
`;

async function build(directory: string): Promise<void> {
  const source = join(directory, "source");
  const go = (cwd: string, ...args: string[]) =>
    runGo({ args, cwd, timeoutMs: BUILD_MS, log: "chaos-mesh-build", env: { CGO_ENABLED: "1" } });
  const { stdout } = await go(directory, "mod", "download", "-json", `${MODULE}@${VERSION}`);
  copyWritable((JSON.parse(stdout) as { Dir: string }).Dir, source);
  await go(source, "mod", "edit", `-replace=${MODULE}/api=${MODULE}/api@${API_VERSION}`);
  for (const name of ["fake_clock_gettime", "fake_gettimeofday"]) {
    const cwd = join(source, "pkg/time/fakeclock");
    await run("cc", ["-c", "-fPIE", "-O2", `${name}.c`], { cwd, timeoutMs: BUILD_MS });
  }
  // Without optimizing it compiles sooner.
  const flags = ["-gcflags=all=-dwarf=false -N -l", "-gcflags=std=-dwarf=false", "-ldflags=-s -w"];
  const programs = ["./cmd/chaos-controller-manager", "./cmd/chaos-daemon"];
  await go(source, "build", "-mod=mod", ...flags, "-o", `${directory}/bin/`, ...programs);
  cpSync(join(source, "helm/chaos-mesh"), join(directory, "chart"), { recursive: true });
  rmSync(source, { recursive: true });
}

/** The first build takes about five minutes of CPU. Errors: CLUSTER_GO_*, CLUSTER_IMAGE_*. */
export async function installChaosMesh(cluster: Cluster, progress: Progress): Promise<void> {
  const { path: root } = await cachedFolder("chaos-mesh", VERSION, (directory) =>
    progress.step("chaos-mesh", "building it with Go, once", () => build(directory)),
  );
  writeFileSync(join(root, "Dockerfile"), DOCKERFILE);
  writeFileSync(join(root, "bin/nsexec"), NSEXEC, { mode: 0o755 });
  const image = "timecoin/chaos-mesh:built";
  await cluster.buildImage({ image, root, dockerfile: "Dockerfile", inputs: ["bin"] });
  await cluster.loadImage(image);
  const values = [
    "images.registry=timecoin,images.tag=built",
    "controllerManager.image.repository=chaos-mesh,controllerManager.replicaCount=1",
    "controllerManager.leaderElection.enabled=false",
    "chaosDaemon.image.repository=chaos-mesh,chaosDaemon.runtime=containerd",
    "chaosDaemon.socketPath=/run/containerd/containerd.sock",
    "dashboard.create=false,dnsServer.create=false",
  ];
  const release = ["chaos-mesh", join(root, "chart"), "--create-namespace", "--wait"];
  await helm({ cluster, namespace: MESH_NAMESPACE }, [
    "upgrade",
    "--install",
    ...release,
    "--set",
    values.join(),
  ]);
  const patch = ["--type=json", "-p", JSON.stringify([NEW_FIELD])];
  await kubectl(cluster, ["patch", "crd", "networkchaos.chaos-mesh.org", ...patch], {
    timeoutMs: 30_000,
  });
}

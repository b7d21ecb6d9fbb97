// Flux's helm-controller as a process, with the chart timecoin-network as its only source. The chart is served on
// loopback as an ExternalArtifact, so no source-controller and no Git server is needed.

import { createHash } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { disposableFolder } from "../../../tools/cluster/cache.ts";
import { helm } from "../../../tools/cluster/helm.ts";
import type { ControllerProgram } from "../../../tools/cluster/packages/controller-programs.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { startController } from "./controller-process.ts";

/** The `chartRef` of a HelmRelease. */
export const CHART_REF = { kind: "ExternalArtifact", name: "timecoin-network" } as const;

/** Starts a controller that watches only the namespace of `kube`, and creates that namespace. */
export async function startFlux(
  kube: KubeAccess,
  program: ControllerProgram,
): Promise<AsyncDisposable> {
  await using stack = new AsyncDisposableStack();
  // An interrupted run may have left a release.
  await removeReleases(kube);
  stack.defer(() => removeReleases(kube));
  await kube.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: kube.namespace } });
  const args = [
    "--watch-all-namespaces=false",
    "--feature-gates=ExternalArtifact=true",
    "--metrics-addr=0",
    "--health-addr=0",
  ];
  const env = { RUNTIME_NAMESPACE: kube.namespace };
  stack.use(await startController(kube, { ...program, name: "helm-controller", args, env }));
  const chart = await packagedChart(kube);
  const server = stack.use(createServer((_, response) => response.end(chart)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  await publish(kube, chart, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  return stack.move();
}

async function packagedChart(kube: KubeAccess): Promise<Buffer> {
  using folder = disposableFolder("chart");
  await helm(kube, ["package", fromRoot("charts", CHART_REF.name), "--destination", folder.path]);
  const [file = ""] = readdirSync(folder.path);
  return readFileSync(join(folder.path, file));
}

async function publish(kube: KubeAccess, chart: Buffer, origin: string): Promise<void> {
  const { kind, name } = CHART_REF;
  await kube.apply({
    apiVersion: "source.toolkit.fluxcd.io/v1",
    kind,
    metadata: { name },
    spec: {},
  });
  const digest = `sha256:${createHash("sha256").update(chart).digest("hex")}`;
  const path = `${name}.tgz`;
  const lastUpdateTime = new Date().toISOString();
  const artifact = { url: `${origin}/${path}`, path, digest, revision: digest, lastUpdateTime };
  const patch = JSON.stringify({ status: { artifact } });
  await kube.run(["patch", kind, name, "--subresource=status", "--type=merge", "-p", patch]);
}

/** Only a running controller would remove the finalizers of its releases. */
async function removeReleases(kube: KubeAccess): Promise<void> {
  // Before the first run, the cluster does not have this kind.
  const { stdout } = await kube.run(["get", "helmreleases", "-o", "name"], { allowFailure: true });
  for (const release of stdout.match(/\S+/g) ?? []) {
    await kube.run(["patch", release, "--type=merge", "-p", '{"metadata": {"finalizers": null}}']);
    await kube.run(["delete", release, "--ignore-not-found"]);
  }
}

// Runs another project's controller as a process on this machine. Its CRDs stay in the cluster, because deleting a CRD
// also deletes the objects that others have made of that kind.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { disposableFolder } from "../../../tools/cluster/cache.ts";
import type { ControllerProgram } from "../../../tools/cluster/packages/controller-programs.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { LoggedProgram } from "../../harness/processes/logged-program.ts";

export interface ControllerOptions extends ControllerProgram {
  /** The name of its log in the cache. */
  readonly name: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

export async function startController(
  kube: KubeAccess,
  { name, program, crds, args, env }: ControllerOptions,
): Promise<AsyncDisposable> {
  const { stdout } = await kube.run(["apply", "--server-side", "-f", crds, "-o", "name"]);
  const names = stdout.trim().split("\n");
  await kube.run(["wait", ...names, "--for=condition=Established", "--timeout=2m"]);
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(disposableFolder(name));
  // The controllers have no flag that selects a context, so their kubeconfig has only this cluster.
  const config = await kube.run(["config", "view", "--minify", "--flatten"]);
  const kubeconfig = join(path, "kubeconfig");
  writeFileSync(kubeconfig, config.stdout, { mode: 0o600 });
  const variables = { ...env, HOME: path, TMPDIR: path, KUBECONFIG: kubeconfig };
  const controller = new LoggedProgram(name, program, args, variables);
  stack.defer(async () => void (await controller.end("SIGKILL")));
  return stack.move();
}

// Provides Prometheus, promtool and Alertmanager, from PATH or from Debian's packages.
import { join } from "node:path";
import { ensurePackages } from "../../../tools/cluster/packages/apt-packages.ts";
import { isOnPath, unpackedPackage } from "../../../tools/cluster/packages/unpacked-package.ts";
import { Progress } from "../../../tools/programs/progress.ts";

export type MonitoringProgram = "prometheus" | "promtool" | "alertmanager";

/** The program's path. Errors: CLUSTER_TOOL_MISSING, CLUSTER_PACKAGES, CLUSTER_PACKAGES_REFUSED, RUN_FAILED. */
export async function monitoringProgram(name: MonitoringProgram): Promise<string> {
  if (isOnPath(name)) return name;
  if (name !== "alertmanager")
    return join(await unpackedPackage("prometheus", name), "usr/bin", name);
  // Debian's build reads its templates from a fixed path, so it must be installed.
  const packages = ["prometheus-alertmanager"];
  await ensurePackages(new Progress(), { packages, purpose: "to test its example", yes: false });
  return "prometheus-alertmanager";
}

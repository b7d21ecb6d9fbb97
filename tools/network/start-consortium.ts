// What `npm start -- --consortium` does on a ready kind cluster: it follows the tutorial of four parties up to its
// payment, and prints the next steps. A second run continues with the same wallets and genesis.

import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Cluster } from "../cluster/cluster.ts";
import type { Progress } from "../programs/progress.ts";
import { ConsortiumTutorial, NETWORK } from "./consortium-tutorial.ts";
import { installWithoutOperator } from "./operator-release.ts";
import { quoted } from "./shell-setup.ts";

export async function startConsortium(cluster: Cluster, progress: Progress): Promise<void> {
  // The files belong to this cluster's chain, so they are removed with the cluster.
  const folder = join(dirname(cluster.kubeconfigPath), "consortium");
  mkdirSync(folder, { recursive: true });
  const tutorial = new ConsortiumTutorial(cluster, folder);
  const step = <T>(what: string, body: () => Promise<T>) => progress.step("consortium", what, body);
  await installWithoutOperator(cluster, progress);
  await step("installing four operators", () => tutorial.installOperators());
  await step("applying four networks", () => tutorial.applyNetworks());
  await step("publishing the entries", () => tutorial.publishEntries());
  await step("assembling the genesis", () => tutorial.assemble());
  await step("accepting it, party by party", () => tutorial.accept());
  const status = await step("waiting for the chain", () => tutorial.waitForChain());
  const payment = await step("north pays west 25 TIME", () => tutorial.pay());
  console.log(`\n${status}\nWest's balance, from its own node:\n${payment}\n${nextSteps(folder)}`);
}

function nextSteps(folder: string): string {
  return [
    "What to do next (docs/guides/consortium/consortium-tutorial.md explains each step, and has more):",
    `  . ${quoted(join(dirname(folder), "env.sh"))}`,
    `  cd ${quoted(folder)}`,
    "  ls                                        the wallets, the entries and the genesis",
    "  kubectl get tcn -A                        the four networks",
    `  kubectl timecoin status ${NETWORK} -n east     the parties as east sees them, and whose turn it is`,
    `  kubectl timecoin console ${NETWORK} -n east    prints the URL of the web console`,
    "  npm run down                              in the clone: removes everything that npm start created",
  ].join("\n");
}

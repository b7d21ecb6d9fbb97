// Runs `kubectl timecoin console` as a user does, and opens it in a browser.

import { once } from "node:events";
import { createInterface } from "node:readline";
import { execa } from "execa";
import { blocksOf } from "../../../tools/network/guides.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { launchBrowser } from "../../../tools/programs/browser.ts";
import { ConsolePage } from "../console-page.ts";

/** Starts with the list of networks. Throws if the page had a problem, or if Ctrl-C does not end the command with 0. */
export async function withConsole(
  { cluster, namespace }: KubeAccess,
  work: (ui: ConsolePage) => Promise<void>,
): Promise<void> {
  const [, , ...args] = blocksOf("console", "In a cluster").join("").trim().split(" ");
  const target = [
    `--kubeconfig=${cluster.kubeconfigPath}`,
    `--context=${cluster.context}`,
    `--namespace=${namespace}`,
  ];
  const options = { env: { KUBECTL: cluster.kubectlPath }, stdin: "ignore" } as const;
  const plugin = execa(fromRoot("operator/bin/kubectl-timecoin"), [...args, ...target], options);
  // Listen first: the plugin may print its URL before the browser has started.
  const printed = once(createInterface({ input: plugin.stdout }), "line");
  const browser = await launchBrowser();
  try {
    const line = String(await Promise.race([printed, plugin.then(({ stderr }) => stderr)]));
    const ui = await ConsolePage.open(browser, /http:\S+/.exec(line)?.[0] ?? line);
    await work(ui);
    if (ui.problems.length > 0) throw new Error(ui.problems.join("\n"));
  } finally {
    await browser.close();
    plugin.kill("SIGINT");
    await plugin;
  }
}

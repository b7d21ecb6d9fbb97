/** `console`: serves the web console on loopback until Ctrl-C. */
import { once } from "node:events";
import { stopOnSignals } from "@timecoin/runtime/stop-on-signals";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import type { Command } from "commander";
import { PluginError } from "../errors.ts";
import type { ClusterAccess, Target } from "../kubectl.ts";
import type { Output } from "../output.ts";

interface ConsoleOptions extends Target {
  readonly port: number;
  readonly allNamespaces?: true;
}

export interface ConsoleIo {
  readonly connect: ClusterAccess["connect"];
  readonly resolve?: ClusterAccess["resolve"];
  readonly print: (output: Output) => void;
}

async function serve(
  { connect, resolve, print }: ConsoleIo,
  network: string | undefined,
  options: ConsoleOptions,
): Promise<void> {
  const kubectl = connect(options);
  const { context, namespace: own = "default" } = (await resolve?.(options)) ?? options;
  const namespace = options.allNamespaces ? undefined : own;
  const title = [context, namespace ?? "all namespaces"].filter(Boolean).join(" / ");
  const [{ startConsole }, { KubernetesSource }, { READ_PATHS }] = await Promise.all([
    import("@timecoin/console/server/start-console"),
    import("./cluster-source.ts"),
    import("./cluster-reads.ts"),
  ]);
  const signals = stopOnSignals();
  const work = async (proxy: string | undefined): Promise<void> => {
    if (proxy === undefined) {
      // It fails with kubectl's own reason, if kubectl is the cause.
      await kubectl.run(["version"]);
      throw new PluginError(
        "PLUGIN_KUBECTL",
        "kubectl proxy opens no socket in the temporary directory",
      );
    }
    const source = new KubernetesSource({ title, proxy, namespace, target: options });
    try {
      // A wrong name, or missing rights, is reported here and not in the browser.
      await (network === undefined ? source.networks() : source.network(`${own}/${network}`));
      const running = await startConsole(source, options.port);
      const url = network === undefined ? running.url : `${running.url}networks/${own}/${network}`;
      print({
        value: { url },
        lines: [
          `console of ${title}: ${url}`,
          "Whoever has this URL on this machine sees what it shows. Ctrl-C stops it.",
        ],
      });
      if (!signals.stop.aborted) await once(signals.stop, "abort");
      running.close();
    } finally {
      source.close();
    }
  };
  await kubectl.proxy(work, { paths: READ_PATHS }).finally(() => signals.release());
}

export function addConsole(program: Command, io: ConsoleIo): void {
  const command = program
    .command("console [network]")
    .description(
      "serve a read-only web console on 127.0.0.1, and print its URL; it reads no Secret",
    )
    .option("--port <port>", "0 for any free one", wholeNumber(0, 65_535), 0)
    .option("-A, --all-namespaces", "show the networks of all namespaces");
  command.action((network: string | undefined) => serve(io, network, command.optsWithGlobals()));
}

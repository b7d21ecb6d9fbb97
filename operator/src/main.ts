/**
 * The entry point: settings, signals and exit codes. It exits with 0 after a graceful shutdown and with 1 after a
 * failure; the kubelet restarts it either way.
 */

import { obeySigtermAsFirstProcess } from "@timecoin/runtime/first-process";
import { openLevelPort } from "@timecoin/runtime/level-port";
import { parseConfig } from "./config.ts";
import { startHttpServer } from "./http-server.ts";
import { type Endpoint, podEndpoint } from "./kube/connection/endpoint.ts";
import { levelControlOf, operatorLogger } from "./logger.ts";
import { ownIdentity, restartInPlace } from "./restart.ts";

obeySigtermAsFirstProcess();
const config = parseConfig(process.argv.slice(2), process.env);
const logger = operatorLogger(config);

function onLost(): void {
  logger.error("the lease is lost: another operator may act now, and this one restarts");
  restartInPlace();
}

/** client-node is loaded only outside of a pod, or if the flags ask for a kubeconfig. */
async function findEndpoint(): Promise<Endpoint> {
  const { kubeconfig: path, context } = config;
  const ofPod = (path ?? context) === undefined ? podEndpoint(process.env) : undefined;
  if (ofPod !== undefined) return ofPod;
  const { reloadingEndpoint } = await import("./kube/connection/reloading-kubeconfig.ts");
  return reloadingEndpoint({ path, context, log: logger });
}

async function main(): Promise<void> {
  // Loaded only now, so that a SIGTERM during its loading is not lost.
  const { buildOperator } = await import("./operator.ts");
  const endpoint = await findEndpoint();
  const identity = ownIdentity(config.instance);
  const operator = buildOperator({ config, endpoint, logger, onLost, identity });
  const { metrics } = operator;
  // The kubelet sets this variable in every container. Outside a pod, loopback is shared with other users.
  if (process.env["KUBERNETES_SERVICE_HOST"] !== undefined)
    await openLevelPort({ levels: levelControlOf(logger, config.logLevel), log: logger });
  const server = await startHttpServer({
    port: config.httpPort,
    isReady: () => operator.isReady(),
    metrics,
  });
  const stop = new AbortController();
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    process.once(signal, () => {
      logger.info({ signal }, "stopping");
      stop.abort();
    });
  }
  logger.info(
    { class: config.operatorClass, namespace: config.watchNamespace ?? "all" },
    "started",
  );
  await operator.run(stop.signal);
  server.closeAllConnections();
  server.close();
  logger.info("stopped");
}

try {
  await main();
  process.exitCode = 0;
  // Keep-alive connections to nodes and API server must not hold the process.
  process.exit();
} catch (error) {
  logger.fatal({ error }, "the operator cannot continue");
  process.exit(1);
}

/**
 * The composition root: builds and runs every part of the operator. Tests build the same operator on the fake API
 * server. Startup order: caches and the standby's reads, leader election, workers. Shutdown order: workers, then the
 * Lease, so that the next leader never overlaps with them.
 */

import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import type { Logger } from "pino";
import type { OperatorConfig } from "./config.ts";
import { experimentReconcile, experimentSources } from "./controllers/chaos/experiment.ts";
import { askRunner } from "./controllers/chaos/runner.ts";
import { latencyReconcile } from "./controllers/latency/latency.ts";
import { networkReconcile } from "./controllers/network/reconcile.ts";
import { standbyReconcile } from "./controllers/network/standby.ts";
import { onlyServed } from "./controllers/serving/only-served.ts";
import { servingReconcile } from "./controllers/serving/reconcile.ts";
import { Serving } from "./controllers/serving/serving.ts";
import { type ReconcileOptions, reconcileOptionsOf } from "./controllers/shared/options.ts";
import { taskReconcile, taskSources } from "./controllers/task/task.ts";
import { type Clock, type Random, systemClock } from "./kube/clock.ts";
import type { Endpoint } from "./kube/connection/endpoint.ts";
import { Controller, type ControllerOptions, type Source } from "./kube/controller/controller.ts";
import { keyOf } from "./kube/controller/store.ts";
import { EventRecorder } from "./kube/events.ts";
import { KubeHttp } from "./kube/http.ts";
import { LeaderElector } from "./kube/lease.ts";
import { leaseRights, missingRights } from "./kube/rights.ts";
import { warningLog } from "./kube/warnings.ts";
import { OperatorMetrics } from "./metrics.ts";
import { objectSeries, type StoredObjects } from "./monitoring/object-series.ts";
import { httpProbe, NodeCollector, type NodeProbe } from "./observe/health/collector.ts";
import { makeReflectors, neededCaches, type Reflectors, sourcesOf } from "./observe/stores.ts";

export interface OperatorOptions {
  readonly config: OperatorConfig;
  readonly endpoint: Endpoint;
  readonly logger: Logger;
  /** Holder identity in the Lease; unique to this process. */
  readonly identity?: string;
  /** Ends the process at once: the Lease is lost. */
  readonly onLost: () => void;
  readonly probe?: NodeProbe;
  readonly clock?: Clock;
  readonly random?: Random;
}

export interface Operator {
  readonly metrics: OperatorMetrics;
  isReady(): boolean;
  /** Runs until `signal` aborts and the shutdown is complete. */
  run(signal: AbortSignal): Promise<void>;
}

export function buildOperator(options: OperatorOptions): Operator {
  const { config, endpoint, logger, clock = systemClock, random = Math.random } = options;
  const base = { endpoint, clock, random };
  const standbyEnd = new AbortController();
  const elector = electorOf(options, { ...base, onStarted: () => standbyEnd.abort() });
  if (!config.leaderElection) standbyEnd.abort();
  const metrics: OperatorMetrics = new OperatorMetrics({
    watchAges: () => watchAges(reflectors, clock),
    isLeader: () => !config.leaderElection || elector.isLeader(),
    networksServedElsewhere: () => serving.servedElsewhere,
    eventsDropped: () => events.dropped,
    objectSeries: () => objectSeries(storedObjects(reflectors), config.operatorClass),
  });
  const onWarning = warningLog(logger);
  const http = new KubeHttp({ ...base, onWarning, onRequest: (each) => metrics.requested(each) });
  const events = new EventRecorder({ http, clock, random, logger, ...reporterOf(config) });
  const { watchNamespace: namespace, ownNamespace, clusterDomain, podIps, image } = config;
  const reflectors = makeReflectors({ http, namespace, clock, random, logger });
  const collector: NodeCollector = new NodeCollector({
    clock,
    probe: options.probe ?? httpProbe(),
    onChange: (key) => controller.enqueue(key),
  });
  const reconcileOptions = reconcileOptionsOf(
    {
      http,
      events,
      collector,
      reflectors,
      clock,
      operatorClass: config.operatorClass,
      watchNamespace: namespace,
      randomBytes: (sizeBytes) => new Uint8Array(randomBytes(sizeBytes)),
      observer: metrics,
      operator: { namespace: ownNamespace, clusterDomain, podIps, image },
    },
    { logger, pauses: clock, memory: clock },
  );
  const serving = new Serving({ namespace: config.leaseNamespace, clock });
  const shared = { clock, random, logger, metrics, workers: config.workers, serving };
  const controller: Controller = networkController(reconcileOptions, shared);
  const running = {
    config,
    http,
    logger,
    reflectors,
    collector,
    events,
    controllers: [controller, ...otherControllers(reconcileOptions, shared)],
    standby: standbyController(reconcileOptions, shared, standbyEnd.signal),
    standbyEnd,
    elector,
  };
  return {
    metrics,
    isReady: () => neededCaches(reflectors).every((reflector) => reflector.synced),
    run: (signal) => run(running, signal),
  };
}

const reporterOf = ({ instance }: OperatorConfig) => ({
  controller: "timecoin.dev/operator",
  instance,
});

interface Shared extends Omit<ControllerOptions, "name" | "sources" | "reconcile"> {
  readonly serving: Serving;
}

const networkSource = ({ reflectors }: ReconcileOptions): Source => ({
  reflector: reflectors.TimeCoinNetwork,
  keysOf: (object) => [keyOf(object)],
});

/** Whether this operator serves a network also depends on its NetworkPolicy, so every controller waits for that cache. */
const policySource = ({ reflectors }: ReconcileOptions): Source => ({
  reflector: reflectors.NetworkPolicy,
  keysOf: () => [],
});

/** It has its own workers, so that slow reconciles delay no renewal. */
const servingController = (
  options: ReconcileOptions,
  { clock, random, logger, serving }: Shared,
): Controller =>
  new Controller({
    clock,
    random,
    logger,
    name: "serving",
    sources: [networkSource(options), policySource(options)],
    reconcile: servingReconcile(options, serving),
  });

const otherControllers = (options: ReconcileOptions, shared: Shared): Controller[] => [
  servingController(options, shared),
  taskController(options, shared),
  new Controller({
    ...shared,
    name: "experiment",
    sources: [...experimentSources(options.reflectors), policySource(options)],
    reconcile: onlyServed(
      options,
      shared.serving,
      "TimeCoinChaos",
      experimentReconcile({ ...options, askRunner }),
    ),
  }),
  new Controller({
    ...shared,
    name: "latency",
    sources: [networkSource(options), policySource(options)],
    reconcile: onlyServed(options, shared.serving, "TimeCoinNetwork", latencyReconcile(options)),
  }),
];

const taskController = (options: ReconcileOptions, shared: Shared): Controller =>
  new Controller({
    ...shared,
    name: "task",
    sources: taskSources(options.reflectors),
    reconcile: onlyServed(options, shared.serving, "TimeCoinTask", taskReconcile(options)),
  });

const networkController = (options: ReconcileOptions, shared: Shared): Controller =>
  new Controller({
    ...shared,
    name: "network",
    maxRestMs: 250,
    sources: sourcesOf(options.reflectors),
    reconcile: onlyServed(options, shared.serving, "TimeCoinNetwork", networkReconcile(options)),
  });

/** The standby only reads, so the reconcile metrics do not count it. */
const standbyController = (
  options: ReconcileOptions,
  { clock, random, logger }: Shared,
  ended: AbortSignal,
): Controller =>
  new Controller({
    clock,
    random,
    logger,
    name: "standby",
    sources: sourcesOf(options.reflectors),
    reconcile: standbyReconcile(options, ended),
  });

const leaseOf = (config: OperatorConfig) => ({
  namespace: config.leaseNamespace,
  name: `timecoin-operator-${config.operatorClass}`,
});

/** The elector, with a client of its own, so that renewals never queue behind reconciles. */
function electorOf(
  { config, endpoint, logger, onLost, identity }: OperatorOptions,
  { clock, random, onStarted }: { clock: Clock; random: Random; onStarted: () => void },
): LeaderElector {
  return new LeaderElector({
    http: new KubeHttp({ endpoint, clock, random }),
    ...leaseOf(config),
    identity: identity ?? `${config.instance}_${randomUUID()}`,
    clock,
    random,
    logger,
    onStarted: () => {
      logger.info({ instance: config.instance }, "leads: it acts on networks from now on");
      onStarted();
    },
    onLost,
  });
}

interface Running {
  readonly config: OperatorConfig;
  readonly http: KubeHttp;
  readonly logger: Logger;
  readonly reflectors: Reflectors;
  readonly collector: NodeCollector;
  readonly events: EventRecorder;
  readonly controllers: readonly Controller[];
  readonly standby: Controller;
  /** Aborts when this operator leads, or stops before that. */
  readonly standbyEnd: AbortController;
  readonly elector: LeaderElector;
}

/** Logs the RBAC permissions that the operator lacks. It starts anyway, because most features may work. */
async function logMissingRights(
  { config, http, logger }: Running,
  signal: AbortSignal,
): Promise<void> {
  try {
    const election = config.leaderElection ? leaseRights(leaseOf(config)) : [];
    const missing = await missingRights(http, config.watchNamespace, signal, election);
    if (missing.length === 0) logger.info("the account has every right that the operator needs");
    else logger.error({ missing }, "rights are missing: install the chart of this version");
  } catch (error) {
    if (signal.aborted) return;
    logger.warn({ error }, "the API server does not say which rights the operator has");
  }
}

/** An operator that cannot fill its caches cannot work, so it leaves the Lease to one that can. */
async function campaignOf({ reflectors, elector }: Running, signal: AbortSignal): Promise<void> {
  const filled = Promise.all(neededCaches(reflectors).map((each) => each.whenSynced()));
  await Promise.race([filled, once(signal, "abort")]);
  if (!signal.aborted) await elector.run(signal);
}

async function run(options: Running, signal: AbortSignal): Promise<void> {
  const background = new AbortController();
  const election = new AbortController();
  const preflight = logMissingRights(options, background.signal);
  const caches = Object.values(options.reflectors).map((each) => each.run(background.signal));
  const campaign = options.config.leaderElection ? campaignOf(options, election.signal) : undefined;
  const others = [options.collector.run(background.signal), options.events.run(background.signal)];
  const standbySignal = AbortSignal.any([signal, options.standbyEnd.signal]);
  const standby = options.standby.run(standbySignal);
  if (!standbySignal.aborted) await once(standbySignal, "abort");
  options.standbyEnd.abort();
  options.collector.forgetOutdated();
  await Promise.all(options.controllers.map((each) => each.run(signal)));
  // Only workers write to a network. So the Lease is released without waiting for the collector, which an unresponsive
  // member can delay by 5 s.
  election.abort();
  await campaign;
  if (campaign !== undefined) options.logger.info("leads no more: the Lease is free");
  background.abort();
  await Promise.all([preflight, standby, ...caches, ...others]);
}

const storedObjects = (reflectors: Reflectors): StoredObjects => ({
  networks: reflectors.TimeCoinNetwork.store.all(),
  members: reflectors.TimeCoinNode.store.all(),
  experiments: reflectors.TimeCoinChaos.store.all(),
  tasks: reflectors.TimeCoinTask.store.all(),
});

function watchAges(reflectors: Reflectors, clock: Clock): ReadonlyMap<string, number> {
  const ages = new Map<string, number>();
  for (const [kind, { lastEventAtMs }] of Object.entries(reflectors)) {
    if (lastEventAtMs === undefined) continue;
    ages.set(kind, (clock.monotonicMs() - lastEventAtMs) / 1000);
  }
  return ages;
}

/**
 * The composition root: builds every part of the operator from its settings and an API server, and runs
 * them. Tests build the same operator on the fake API server. Order of start: caches and the standby's reads, then
 * leadership, then workers. Order of the end: workers, then the Lease, so that the next leader finds nobody at work.
 */
import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import type { Logger } from "pino";
import { experimentReconcile, experimentSources } from "./chaos/experiment.ts";
import { latencyReconcile } from "./chaos/latency.ts";
import { askRunner } from "./chaos/runner.ts";
import type { OperatorConfig } from "./config.ts";
import { type Clock, type Random, systemClock } from "./kube/clock.ts";
import type { Endpoint } from "./kube/connection/endpoint.ts";
import { Controller, type ControllerOptions } from "./kube/controller/controller.ts";
import { keyOf } from "./kube/controller/store.ts";
import { EventRecorder } from "./kube/events.ts";
import { KubeHttp } from "./kube/http.ts";
import { LeaderElector } from "./kube/lease.ts";
import { leaseRights, missingRights } from "./kube/rights.ts";
import { OperatorMetrics } from "./metrics.ts";
import { httpProbe, NodeCollector, type NodeProbe } from "./reconcile/gather/collector.ts";
import { networkReconcile } from "./reconcile/network.ts";
import { makeParts, type ReconcileParts } from "./reconcile/parts.ts";
import { standbyReconcile } from "./reconcile/standby.ts";
import { makeReflectors, type Reflectors, sourcesOf } from "./reconcile/stores.ts";

export interface OperatorParts {
  readonly config: OperatorConfig;
  readonly endpoint: Endpoint;
  readonly logger: Logger;
  /** Holder of the Lease; of one process only. */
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
  /** Works until `signal` aborts and everything has ended in order. */
  run(signal: AbortSignal): Promise<void>;
}

export function buildOperator(parts: OperatorParts): Operator {
  const { config, endpoint, logger, clock = systemClock, random = Math.random } = parts;
  const base = { endpoint, clock, random };
  const standbyEnd = new AbortController();
  const elector = electorOf(parts, { ...base, onStarted: () => standbyEnd.abort() });
  if (!config.leaderElection) standbyEnd.abort();
  const metrics: OperatorMetrics = new OperatorMetrics({
    watchAges: () => watchAges(reflectors, clock),
    isLeader: () => !config.leaderElection || elector.isLeader(),
    eventsDropped: () => events.dropped,
  });
  const http = new KubeHttp({ ...base, onRequest: (sample) => metrics.requested(sample) });
  const identity = { controller: "timecoin.dev/operator", instance: config.instance };
  const events = new EventRecorder({ http, clock, random, logger, ...identity });
  const namespace = config.watchNamespace;
  const reflectors = makeReflectors({ http, namespace, clock, random, logger });
  const collector: NodeCollector = new NodeCollector({
    clock,
    probe: parts.probe ?? httpProbe(),
    onNews: (key) => controller.enqueue(key),
  });
  const reconcileParts = makeParts(
    {
      http,
      events,
      collector,
      reflectors,
      clock,
      operatorClass: config.operatorClass,
      randomBytes: (sizeBytes) => new Uint8Array(randomBytes(sizeBytes)),
      observer: metrics,
      operator: { namespace: config.ownNamespace, clusterDomain: config.clusterDomain },
    },
    { logger, pauses: clock, memory: clock },
  );
  const shared = { clock, random, logger, metrics, workers: config.workers };
  const controller: Controller = networkController(reconcileParts, shared);
  const running = {
    config,
    http,
    logger,
    reflectors,
    collector,
    events,
    controllers: [controller, ...chaosControllers(reconcileParts, shared)],
    standby: standbyController(reconcileParts, shared, standbyEnd.signal),
    standbyEnd,
    elector,
  };
  return {
    metrics,
    isReady: () => Object.values(reflectors).every((reflector) => reflector.synced),
    run: (signal) => run(running, signal),
  };
}

type Shared = Omit<ControllerOptions, "name" | "sources" | "reconcile">;

const chaosControllers = (reconcileParts: ReconcileParts, shared: Shared): Controller[] => [
  new Controller({
    ...shared,
    name: "experiment",
    sources: experimentSources(reconcileParts.reflectors),
    reconcile: experimentReconcile({ ...reconcileParts, askRunner }),
  }),
  new Controller({
    ...shared,
    name: "latency",
    sources: [
      { reflector: reconcileParts.reflectors.TimeCoinNetwork, keysOf: (object) => [keyOf(object)] },
    ],
    reconcile: latencyReconcile(reconcileParts),
  }),
];

const networkController = (reconcileParts: ReconcileParts, shared: Shared): Controller =>
  new Controller({
    ...shared,
    name: "network",
    sources: sourcesOf(reconcileParts.reflectors),
    reconcile: networkReconcile(reconcileParts),
  });

/** Its passes are no reconciles, so the metrics do not count them. */
const standbyController = (
  parts: ReconcileParts,
  { clock, random, logger }: Shared,
  ended: AbortSignal,
): Controller =>
  new Controller({
    clock,
    random,
    logger,
    name: "standby",
    sources: sourcesOf(parts.reflectors),
    reconcile: standbyReconcile(parts, ended),
  });

const leaseOf = (config: OperatorConfig) => ({
  namespace: config.leaseNamespace,
  name: `timecoin-operator-${config.operatorClass}`,
});

/** The elector, with a client of its own, so that renewals never queue behind reconciles. */
function electorOf(
  { config, endpoint, logger, onLost, identity }: OperatorParts,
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

/** Names what the operator's account may not do. It starts all the same: most of it may work. */
async function tellMissingRights(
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

async function run(parts: Running, signal: AbortSignal): Promise<void> {
  const background = new AbortController();
  const election = new AbortController();
  const preflight = tellMissingRights(parts, background.signal);
  const caches = Object.values(parts.reflectors).map((each) => each.run(background.signal));
  const campaign = parts.config.leaderElection ? parts.elector.run(election.signal) : undefined;
  const others = [parts.collector.run(background.signal), parts.events.run(background.signal)];
  const standing = AbortSignal.any([signal, parts.standbyEnd.signal]);
  const standby = parts.standby.run(standing);
  if (!standing.aborted) await once(standing, "abort");
  parts.standbyEnd.abort();
  parts.collector.forgetOutdated();
  await Promise.all(parts.controllers.map((each) => each.run(signal)));
  // Only workers write to a network. The Lease does not wait for the rest: a silent member holds a round for 5 s.
  election.abort();
  await campaign;
  if (campaign !== undefined) parts.logger.info("leads no more: the Lease is free");
  background.abort();
  await Promise.all([preflight, standby, ...caches, ...others]);
}

function watchAges(reflectors: Reflectors, clock: Clock): ReadonlyMap<string, number> {
  const ages = new Map<string, number>();
  for (const [kind, { lastEventAtMs }] of Object.entries(reflectors)) {
    if (lastEventAtMs === undefined) continue;
    ages.set(kind, (clock.monotonicMs() - lastEventAtMs) / 1000);
  }
  return ages;
}

/** The dependencies of all controllers: built once by the composition root, or by a test on the fake API server. */

import type { ShippingStatus } from "@timecoin/sdk/node/backup";
import type { Logger } from "pino";
import type { RouteStatus } from "../../api/access-status.ts";
import type { FaucetStatus } from "../../api/faucet-spec.ts";
import type { OperatorSettings } from "../../desired/context.ts";
import type { Clock } from "../../kube/clock.ts";
import type { EventInput } from "../../kube/events.ts";
import type { KubeObject } from "../../kube/types.ts";
import { Losses } from "../../observe/drift/losses.ts";
import { WorkerZones } from "../../observe/health/worker-zones.ts";
import { GenesisReader } from "../../observe/keys/genesis-reader.ts";
import { KeyCustody } from "../../observe/keys/key-custody.ts";
import { lruCache } from "../../observe/lru.ts";
import { NamespaceReader } from "../../observe/namespace-facts.ts";
import type { ObserveOptions } from "../../observe/observation.ts";
import { SignerAdmin, type SignerAdminOptions } from "../../observe/signers/signer-admin.ts";
import type { ShippingCheck } from "../../plan/backup/facts.ts";
import type { Assessment } from "../../status/conditions.ts";
import { StatusDebouncer } from "../../status/debouncer.ts";
import { ProgressClock } from "../../status/progress-clock.ts";
import { ActionBackoff } from "./action-backoff.ts";
import { ActionLog } from "./action-log.ts";
import type { BuildOptions } from "./build.ts";
import { DryRun } from "./dry-run.ts";
import { LatencyFailures } from "./latency-failures.ts";
import { ManifestCache } from "./manifest-cache.ts";
import { RepairPace } from "./repair-pace.ts";
import { Streaks } from "./streaks.ts";

export interface NetworkObserver {
  /** A network was planned: for metrics. */
  planned(key: string, assessment: Assessment): void;
  forgotten(key: string): void;
}

/** What differs between a process and a test. */
export interface GivenOptions
  extends Omit<
    ObserveOptions,
    "custody" | "signers" | "genesisReader" | "namespaces" | "workerZones" | "parsedNodes"
  > {
  readonly operator: OperatorSettings;
  readonly events: { record(event: EventInput): void };
  readonly observer: NetworkObserver;
  readonly operatorClass: string;
  /** The one namespace that is served; undefined for all. */
  readonly watchNamespace?: string | undefined;
  /** Bytes of a cryptographic source. */
  readonly randomBytes: (sizeBytes: number) => Uint8Array;
  /** Defaults to a TLS connection to the pod. */
  readonly connectSigner?: SignerAdminOptions["connect"];
  /** Defaults to a request to the shipping pod at this address. */
  readonly askShipper?: (address: string) => Promise<ShippingStatus | undefined>;
  /** Defaults to the pure JavaScript verifier. Tests pass the native one, which is 30 times faster. */
  readonly isPossessed?: ConstructorParameters<typeof GenesisReader>[0];
}

export interface ReconcileOptions extends GivenOptions, ObserveOptions, BuildOptions {
  readonly actionLog: ActionLog;
  readonly backoff: ActionBackoff;
  readonly streaks: Streaks;
  readonly dryRun: DryRun;
  readonly debouncer: StatusDebouncer;
  readonly progressClock: ProgressClock;
  readonly latencyFailures: LatencyFailures;
  readonly pace: RepairPace;
  readonly losses: Losses;
  /** By the UID of its network: what the last check of a faucet depended on, and found. */
  readonly faucetChecks: ReturnType<typeof lruCache<FaucetCheck>>;
  /** The same for its HTTPRoute. */
  readonly routeChecks: ReturnType<typeof lruCache<RouteCheck>>;
  /** The same for the Secrets of spec.backup.keys. */
  readonly keysChecks: ReturnType<typeof lruCache<KeysCheck>>;
  /** The same for its shipping pod. */
  readonly shippingChecks: ReturnType<typeof lruCache<ShippingCheck>>;
}

interface FaucetCheck {
  readonly inputs: string;
  readonly status: FaucetStatus;
}

interface RouteCheck {
  readonly generation: number;
  readonly status: RouteStatus | undefined;
}

interface KeysCheck {
  readonly inputs: string;
  readonly digest: string;
}

const MAX_KEYS_CHECKS = 2_000;
const MAX_FAUCETS = 2_000;
const MAX_ROUTES = 2_000;
const MAX_SHIPPING_PODS = 2_000;

export interface ReconcileClocks {
  /** Paces the retries of refused actions. */
  readonly pauses: Clock;
  /** Paces key reads and drift repairs. */
  readonly memory: Clock;
}

export function reconcileOptionsOf(
  given: GivenOptions,
  { logger, pauses, memory }: ReconcileClocks & { readonly logger: Logger },
): ReconcileOptions {
  const { http } = given;
  const backoff = new ActionBackoff({ clock: pauses, logger });
  const actionLog = new ActionLog(logger);
  return {
    ...given,
    events: actionLog.alsoLogging(given.events),
    actionLog,
    backoff,
    streaks: new Streaks(pauses),
    custody: new KeyCustody({ http, clock: memory }),
    signers: new SignerAdmin({ http, clock: memory, connect: given.connectSigner }),
    parsedNodes: new WeakMap(),
    manifests: new ManifestCache(),
    genesisReader: new GenesisReader(given.isPossessed),
    namespaces: new NamespaceReader({ http, reflectors: given.reflectors, clock: memory }),
    workerZones: new WorkerZones({ http, clock: memory }),
    dryRun: new DryRun({ http, backoff }),
    debouncer: new StatusDebouncer(),
    progressClock: new ProgressClock(),
    latencyFailures: new LatencyFailures(pauses),
    pace: new RepairPace(memory),
    losses: new Losses(given.reflectors),
    faucetChecks: lruCache(MAX_FAUCETS),
    routeChecks: lruCache(MAX_ROUTES),
    keysChecks: lruCache(MAX_KEYS_CHECKS),
    shippingChecks: lruCache(MAX_SHIPPING_PODS),
  };
}

/** The network as the API server sent it; the subject of Events. */
export type NetworkObject = KubeObject;

/**
 * The operator's settings. A flag overrides an environment variable, which overrides the default. Every flag has a
 * variable, so a Deployment can use either.
 */
import { isIP } from "node:net";
import { Command, InvalidArgumentError, Option } from "commander";

export interface OperatorConfig {
  /** The one namespace to serve; undefined: all. */
  readonly watchNamespace: string | undefined;
  readonly operatorClass: string;
  readonly leaderElection: boolean;
  readonly leaseNamespace: string;
  /** Name of this process in Events and in the Lease. */
  readonly instance: string;
  /** Namespace of the operator's own pods; undefined outside a cluster. */
  readonly ownNamespace: string | undefined;
  /** Port of /metrics, /healthz and /readyz. */
  readonly httpPort: number;
  readonly logLevel: "debug" | "info" | "warn" | "error";
  readonly clusterDomain: string;
  /** IP addresses of the operator's own pod, the primary one first. */
  readonly podIps: readonly string[];
  /** The operator's own image, which runs experiments with an Upgrade. */
  readonly image?: string | undefined;
  readonly workers: number;
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
}

interface Flags {
  readonly watchNamespace: string;
  readonly operatorClass: string;
  readonly leaderElect: string;
  readonly httpPort: number;
  readonly logLevel: OperatorConfig["logLevel"];
  readonly clusterDomain: string;
  readonly podIps?: readonly string[];
  readonly image?: string;
  readonly workers: number;
  readonly kubeconfig?: string;
  readonly context?: string;
}

const wholeNumber =
  (minimum: number, maximum: number) =>
  (typed: string, fallback: number): number => {
    const text = typed.trim();
    if (text === "") return fallback;
    const value = /^\d{1,6}$/.test(text) ? Number(text) : Number.NaN;
    if (value >= minimum && value <= maximum) return value;
    throw new InvalidArgumentError(`must be a whole number from ${minimum} to ${maximum}`);
  };

/** One of `words` in any case, or a synonym of one. An empty variable counts as not set. */
const oneOf =
  (words: readonly string[], synonyms: ReadonlyMap<string, string> = new Map()) =>
  (typed: string, fallback: string): string => {
    const text = typed.trim().toLowerCase();
    const word = text === "" ? fallback : (synonyms.get(text) ?? text);
    if (words.includes(word)) return word;
    throw new InvalidArgumentError(`must be one of ${words.join(", ")}`);
  };

const LOG_LEVELS = ["debug", "info", "warn", "error"];
const ON_OFF = ["on", "off"];
const BOOLEANS = new Map([
  ...["true", "1", "yes"].map((word) => [word, "on"] as const),
  ...["false", "0", "no"].map((word) => [word, "off"] as const),
]);

function domainName(typed: string, fallback: string): string {
  const text = typed.trim().toLowerCase() || fallback;
  if (/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(text)) return text;
  throw new InvalidArgumentError("must be a DNS name without a trailing dot");
}

function addresses(text: string): readonly string[] {
  const list = text === "" ? [] : text.split(",");
  if (list.every((address) => isIP(address) !== 0)) return list;
  throw new InvalidArgumentError("must be IP addresses, separated by commas");
}

const option = (flags: string, description: string, variable: string) =>
  new Option(flags, description).env(`TIMECOIN_OPERATOR_${variable}`);

function command(): Command {
  return new Command("timecoin-operator")
    .description("Runs TimeCoin networks on Kubernetes.")
    .addOption(
      option("--watch-namespace <name>", "serve this namespace only", "WATCH_NAMESPACE").default(
        "",
      ),
    )
    .addOption(
      option("--operator-class <class>", "serve networks of this class", "CLASS").default(
        "default",
      ),
    )
    .addOption(
      option("--leader-elect <on|off>", "act only while holding the Lease", "LEADER_ELECT")
        .choices(ON_OFF)
        .argParser(oneOf(ON_OFF, BOOLEANS))
        .default("on"),
    )
    .addOption(
      option("--http-port <port>", "port of /metrics, /healthz, /readyz", "HTTP_PORT")
        .argParser(wholeNumber(1, 65_535))
        .default(8080),
    )
    .addOption(
      option("--log-level <level>", "minimum log level", "LOG_LEVEL")
        .choices(LOG_LEVELS)
        .argParser(oneOf(LOG_LEVELS))
        .default("info"),
    )
    .addOption(
      option("--cluster-domain <domain>", "the cluster's DNS domain", "CLUSTER_DOMAIN")
        .argParser(domainName)
        .default("cluster.local"),
    )
    .addOption(
      option(
        "--pod-ips <list>",
        "a pod's addresses, which show the IP families",
        "POD_IPS",
      ).argParser(addresses),
    )
    .addOption(
      option("--workers <count>", "networks reconciled concurrently", "WORKERS")
        .argParser(wholeNumber(1, 32))
        .default(2),
    )
    .addOption(
      option("--image <name>", "its own image, which runs an experiment's Upgrade", "IMAGE"),
    )
    .addOption(option("--kubeconfig <file>", "instead of the pod's account", "KUBECONFIG"))
    .addOption(option("--context <name>", "context of the kubeconfig", "CONTEXT"));
}

/** Parses `argv` (without program names) and the environment. Exits the process on invalid settings. */
export function parseConfig(
  argv: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): OperatorConfig {
  const flags = command().parse(argv, { from: "user" }).opts<Flags>();
  const ownNamespace = environment["POD_NAMESPACE"];
  return {
    watchNamespace: flags.watchNamespace === "" ? undefined : flags.watchNamespace,
    operatorClass: flags.operatorClass,
    leaderElection: flags.leaderElect === "on",
    leaseNamespace: ownNamespace ?? "default",
    instance: environment["POD_NAME"] ?? "timecoin-operator",
    ownNamespace,
    httpPort: flags.httpPort,
    logLevel: flags.logLevel,
    clusterDomain: flags.clusterDomain,
    podIps: flags.podIps ?? [],
    image: flags.image?.trim() || undefined,
    workers: flags.workers,
    kubeconfig: flags.kubeconfig,
    context: flags.context,
  };
}

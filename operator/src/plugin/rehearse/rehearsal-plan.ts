/**
 * The two objects of a rehearsal: the copy and its experiment (docs/guides/testing/builds.md#rehearse-an-upgrade). The copy takes only the
 * fields that are named here, so a new field of the spec never links a copy to the original's keys, bucket or clients.
 */
import { type Experiment, experimentOf } from "@timecoin/chaos/plan/parse-experiment";
import { orThrow } from "@timecoin/protocol/types/errors";
import { mergeTrees, type Tree } from "@timecoin/runtime/daemon/config-layer";
import { formatDuration } from "@timecoin/runtime/pure/duration";
import type { CopyOf } from "../../api/copy-spec.ts";
import { API_VERSION, NETWORK_KIND, type TimeCoinNetwork } from "../../api/network.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { NOT_BACKED_UP, REHEARSAL_ANNOTATION } from "../../desired/labels.ts";
import { discardsOldBlocks } from "../../desired/storage/retention.ts";
import { imageName, tagIn } from "../../desired/upgrade/member-image.ts";
import { PluginError } from "../errors.ts";
import type { View } from "../view.ts";

/** With fewer, every restart halts the chain. */
const MIN_VALIDATORS = 4;
const DEFAULT_LIMITS = { slowdownPercent: 50 };
/** The step ends as soon as it can, and a failure ends it at once, so these are the most that an experiment allows. */
const LONGEST = { step: "50m", run: "1h" };

export interface RehearsalFlags {
  readonly image: string;
  readonly backupId?: string;
  readonly lastHash?: string;
  readonly rate: number;
  /** In milliseconds. */
  readonly delay: number;
  /** In seconds, as is `ttl`. */
  readonly observe: number;
  readonly ttl: number;
  readonly limit?: Readonly<Record<string, string | number>>;
  readonly template?: Tree;
}

const ofSeconds = (seconds: number): string => formatDuration(seconds * 1_000);

/** The spec may already name an image that is being rolled out, or that was rolled back. */
const runningImageOf = ({ spec, status }: TimeCoinNetwork): string =>
  status.upgrade?.stable ?? imageName(spec.image);

function imageOf(network: TimeCoinNetwork): NetworkSpec["image"] {
  const { pullPolicy, pullSecrets } = network.spec.image;
  const [tagged = "", digest] = runningImageOf(network).split("@");
  const tag = tagIn(tagged);
  return { repository: tagged.slice(0, -tag.length - 1), tag, digest, pullPolicy, pullSecrets };
}

/**
 * The hash in the original's status proves even a backup without old blocks.
 * @throws PluginError PLUGIN_USAGE.
 */
function sourceOf(network: TimeCoinNetwork, flags: RehearsalFlags): CopyOf {
  const { name, spec, status } = network;
  const last = status.backup?.last;
  const { image, backupId = last?.id } = flags;
  const { lastHash = backupId === last?.id ? last?.hash : undefined } = flags;
  const genesisHash = status.chain?.genesisHash;
  const refusal = (reason: string) => new PluginError("PLUGIN_USAGE", `${name} ${reason}`);
  if (spec.backup === undefined)
    throw refusal(
      "has no spec.backup, and a rehearsal begins with a backup in a bucket. See docs/guides/kubernetes/backup.md#back-up-to-a-bucket",
    );
  if (genesisHash === undefined || backupId === undefined)
    throw refusal(`has no verified backup yet. Make one with: kubectl timecoin backup ${name}`);
  if (image === runningImageOf(network)) throw refusal(`already runs ${image}`);
  return { genesisHash, bucket: spec.backup.bucket, backupId, lastHash };
}

type Template = Partial<NonNullable<NetworkSpec["fullNodes"][number]["template"]>>;

/**
 * Left out: labels, by which the user's Services and budgets may select the original's pods; the priority, with which
 * the copy could evict others; and added containers and volumes, which may work on the original's systems.
 */
function templateOf(template: Template) {
  const { metadata, scheduling, resources, storage, settings, env, envFrom } = template;
  return {
    metadata: metadata && { annotations: metadata.annotations },
    scheduling: scheduling && { ...scheduling, priorityClassName: undefined },
    resources,
    storage,
    settings,
    env,
    envFrom,
    serviceAccountName: template.serviceAccountName,
  };
}

function validatorsOf({ validators: { replicas, groups, signer, startFrom } }: NetworkSpec) {
  return {
    replicas: Math.max(MIN_VALIDATORS, replicas),
    groups: groups?.map(({ name, weight, tier, region, template }) => ({
      name,
      weight,
      tier,
      region,
      template: template && templateOf(template),
    })),
    // Without `vault`, the new keys are in Secrets, which go with the copy.
    signer: signer && { storageSize: signer.storageSize },
    startFrom,
    keys: { deletionPolicy: "Delete" },
  };
}

const fullNodesOf = ({ network, members }: Omit<View, "kubectl">) =>
  network.spec.fullNodes.map(({ name, replicas, region, archive, startFrom, template }) => ({
    name,
    region,
    archive,
    startFrom,
    replicas: replicas ?? members.filter(({ group }) => group === name).length,
    template: template && templateOf(template),
  }));

export function copyManifestOf(view: Omit<View, "kubectl">, name: string, flags: RehearsalFlags) {
  const { network } = view;
  const { spec } = network;
  const { blockInterval, emptyBlockInterval } = spec.chain.genesis.create;
  const copyOf = sourceOf(network, flags);
  // Without it, the copy would begin with the newest version that the image has.
  const { version = 0 } = network.status.rules ?? {};
  const template = mergeTrees(templateOf(spec.template), flags.template ?? {});
  return {
    apiVersion: API_VERSION,
    kind: NETWORK_KIND,
    metadata: {
      name,
      namespace: network.namespace,
      labels: NOT_BACKED_UP,
      annotations: { [REHEARSAL_ANNOTATION]: network.name },
    },
    spec: {
      operatorClass: spec.operatorClass,
      ttl: ofSeconds(flags.ttl),
      image: imageOf(network),
      upgrade: {
        prepare: spec.upgrade.prepare,
        canary: spec.upgrade.canary,
        observe: ofSeconds(flags.observe),
      },
      disruption: { reserve: spec.disruption.reserve },
      chain: {
        id: name,
        profile: spec.chain.profile === "Mainnet" ? "Testnet" : spec.chain.profile,
        genesis: { create: { blockInterval, emptyBlockInterval, faultInjection: true, copyOf } },
      },
      rules: version === 0 ? undefined : { version },
      validators: validatorsOf(spec),
      fullNodes: fullNodesOf(view),
      template: mergeTrees(template, { storage: { deletionPolicy: "Delete" } }),
      discardOldBlocksOf: discardsOldBlocks(spec) ? name : undefined,
      history: spec.history,
      platform: spec.platform,
      latency: spec.latency,
      logLevel: spec.logLevel,
      chaos: { images: [flags.image] },
    },
  };
}

/**
 * The fault delays every link alike, so the stages compare: a fault at one validator would weigh more whenever
 * another one restarts.
 * @throws CodedError CHAOS_EXPERIMENT for an image or a limit that is not valid.
 */
export function rehearsalOf(name: string, flags: RehearsalFlags): Experiment {
  const network = { delay: formatDuration(flags.delay), direction: "Egress" };
  const step = {
    name: "upgrade",
    change: "Upgrade",
    upgrade: { image: flags.image, observe: ofSeconds(flags.observe) },
    for: LONGEST.step,
    faults: [{ target: { all: true }, network }],
    slo: flags.limit ?? DEFAULT_LIMITS,
  };
  const spec = {
    networkRef: { name },
    deadline: LONGEST.run,
    load: { ratePerSecond: flags.rate },
    recovery: { within: "2m" },
    steps: [step],
  };
  return orThrow(experimentOf(spec, name), "the rehearsal's experiment: ");
}

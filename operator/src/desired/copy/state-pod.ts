/**
 * The pod that gives a new chain the state of another one (docs/design/backups.md#copies). Its init container reads and
 * verifies the source, and prints the summary for the genesis. Its main container then sends the state to the
 * validators. It mounts no key and no claim of its network, and writes only to its own scratch space.
 */

import { DEFAULT_BACKUP_TIMEOUT } from "../../api/backup-spec.ts";
import type { CopyOf } from "../../api/copy-spec.ts";
import type { Manifest } from "../../api/manifest.ts";
import { ownerOf } from "../../api/network.ts";
import {
  type BucketAccess,
  bucketAccount,
  bucketFlags,
  bucketPodMetadata,
  credentialsMount,
} from "../backup/bucket.ts";
import { BUCKET_REQUESTS } from "../backup/bucket-pods.ts";
import type { BuildContext } from "../context.ts";
import { genesisSourceOf } from "../keys/genesis-config-map.ts";
import { GENERATION_ANNOTATION, NOT_BACKED_UP } from "../labels.ts";
import { templateOf } from "../member/member-template.ts";
import { DATA_FOLDER, GENESIS_FILE } from "../member/paths.ts";
import { claimName, hostName, type Member } from "../names.ts";
import { portsOf } from "../ports.ts";
import { resourcesBeside } from "../resources-beside.ts";
import {
  claimMount,
  configMount,
  type Mount,
  oneShotPod,
  REPORT_FILE,
  volumeMountsOf,
  WORK_MOUNT,
} from "../task/one-shot-pod.ts";
import { imageName, pinned } from "../upgrade/member-image.ts";
import { withoutEmpty } from "../without-empty.ts";

type Network = BuildContext["network"];

export const READ_CONTAINER = "read";
const STATE_FOLDER = `${WORK_MOUNT.mountPath}/state`;
const CREATE = ["state", "create", `--out=${STATE_FOLDER}`, "--json"];
/** Validators may wait for a worker for a long time, and another pod would have to read the source again. */
const SEND_WAIT_SECONDS = 86_400;
export const LONGEST_READ = DEFAULT_BACKUP_TIMEOUT;

/** Has a part of the UID, so that a recreated network does not find the pod of the deleted one. */
export const statePodName = ({ name, uid }: Network): string => `${name}-state-${uid.slice(0, 8)}`;

type BackupSource = Omit<CopyOf, "bucket"> & { readonly access: BucketAccess };

/** The claim of a member of an ended chain. */
interface ClaimSource {
  readonly network: string;
  readonly member: Member;
  readonly lastHash: string;
}

export type StateSource = BackupSource | ClaimSource;

/** Reads the state of the chain in DATA_FOLDER, whose last block must have this hash. */
export const stateOfClaimArgs = (lastHash: string): string[] => [
  ...CREATE,
  `--data-dir=${DATA_FOLDER}`,
  `--genesis-file=${GENESIS_FILE}`,
  `--last-hash=${lastHash}`,
  `--report-file=${REPORT_FILE}`,
];

function readingOf(source: StateSource): { args: string[]; mounts: Mount[] } {
  if ("network" in source) {
    const { network, member, lastHash } = source;
    const data = claimMount("old-data", DATA_FOLDER, claimName(network, member.name));
    const mounts = [configMount(genesisSourceOf(network)), { ...data, readOnly: true }];
    return { args: stateOfClaimArgs(lastHash), mounts };
  }
  const { access, genesisHash, backupId, untilHeight, lastHash } = source;
  const args = [
    ...CREATE,
    ...bucketFlags(access, genesisHash),
    ...(backupId === undefined ? [] : [`--id=${backupId}`]),
    ...(untilHeight === undefined ? [] : [`--until-height=${untilHeight}`]),
    ...(lastHash === undefined ? [] : [`--last-hash=${lastHash}`]),
  ];
  return { args, mounts: [credentialsMount(access.bucket)] };
}

export interface StateJob {
  readonly source: StateSource;
  /** The names of the genesis validators. */
  readonly validators: readonly string[];
  /** The generation of the network's spec. */
  readonly generation: number;
}

export function statePod(context: BuildContext, job: StateJob): Manifest {
  const { network, operator } = context;
  const { name, namespace, spec } = network;
  const { source, validators, generation } = job;
  const { args, mounts } = readingOf(source);
  // A claim may be bound to a worker that only its member tolerates.
  const template = "member" in source ? templateOf(spec, source.member) : spec.template;
  const { nodeSelector, tolerations, affinity } = template.scheduling;
  const { labels, annotations } = bucketPodMetadata(network);
  const location = { network: name, namespace, clusterDomain: operator.clusterDomain };
  const { ops } = portsOf(spec.chain.profile);
  const targets = validators.map((member) => `http://${hostName({ ...location, member })}:${ops}`);
  const memoryLimit = template.resources.limits.memory;
  return oneShotPod(context, {
    name: statePodName(network),
    owner: ownerOf(network),
    image: pinned(network, imageName(spec.image)),
    labels: { ...labels, ...NOT_BACKED_UP },
    annotations: { ...annotations, [GENERATION_ANNOTATION]: `${generation}` },
    resources: resourcesBeside(spec, { requests: BUCKET_REQUESTS, memoryLimit }),
    mounts: [WORK_MOUNT, ...mounts],
    init: { name: READ_CONTAINER, args, volumeMounts: volumeMountsOf([WORK_MOUNT, ...mounts]) },
    args: [
      "state",
      "send",
      `--state=${STATE_FOLDER}`,
      `--wait=${SEND_WAIT_SECONDS}`,
      ...targets.map((url) => `--to=${url}`),
    ],
    container: { volumeMounts: volumeMountsOf([WORK_MOUNT]) },
    spec: {
      ...("access" in source && bucketAccount(source.access.bucket)),
      ...withoutEmpty({
        nodeSelector,
        tolerations,
        affinity: { nodeAffinity: affinity?.nodeAffinity },
      }),
      // Its deletion then needs no kubelet, so a pod on a dead worker does not keep its name from the next one.
      terminationGracePeriodSeconds: 0,
    },
  });
}

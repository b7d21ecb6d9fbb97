/**
 * Turns a network that has a chain into a lost one, so that spec.restore applies (docs/design/backups.md#restore).
 *
 * 1. No PVC is deleted while a member runs, and no Secret of the network is ever deleted.
 * 2. A Secret has the manifest from before the first change until the new request is made. Each step can be repeated,
 * so the same command continues after an interruption.
 * 3. The PVCs go before the network, so a network that GitOps applies again finds no block to continue from.
 */
import { z } from "zod";
import { isRestoreOpen } from "../../api/backup-spec.ts";
import { BEGIN_AGAIN_ANNOTATION, type TimeCoinNetwork } from "../../api/network.ts";
import { named } from "../../api/wording.ts";
import { savedSpec } from "../../desired/keys/saved-objects.ts";
import {
  BUCKET_LABEL,
  CONFIRMED_ANNOTATION,
  NETWORK_LABEL,
  NOT_BACKED_UP,
  ROLE_LABEL,
} from "../../desired/labels.ts";
import type { KubeObject } from "../../kube/types.ts";
import { bucketPodFactsOf } from "../../observe/backup/bucket-pods.ts";
import { patchArgs } from "../changes.ts";
import { type Dialog, poll, type Waiting } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import type { Kubectl } from "../kubectl.ts";
import { asManifest, type FoundNetwork, networkFrom, objectsIn } from "../manifest-file.ts";
import { findBy, listBy, NETWORKS, type View } from "../view.ts";
import { choosesEnd, type RestoreFlags } from "./restore-flags.ts";

const CLAIMS = "persistentvolumeclaims";
/** Pods and PVCs that go normally are gone by then. */
const QUIET_MS = 30_000;

export interface Replaced {
  /** Of the network that takes its place. */
  readonly manifest: KubeObject;
  readonly genesisHash: string;
}

const recordName = (network: string): string => `${network}-restore-manifest`;
const RecordSchema = z.object({
  data: z.object({ manifest: z.base64(), genesisHash: z.base64() }),
});

async function readRecord(kubectl: Kubectl, name: string): Promise<Replaced | undefined> {
  const { data } =
    RecordSchema.safeParse(await findBy(kubectl, "secrets", recordName(name))).data ?? {};
  if (data === undefined) return undefined;
  const [manifest] = objectsIn(
    `Secret ${recordName(name)}`,
    Buffer.from(data.manifest, "base64").toString(),
  );
  return manifest && { manifest, genesisHash: atob(data.genesisHash) };
}

/** The operator does not know that a restore has deleted the PVCs, and would advise bringing them back. */
export async function unfinishedRestoreOf({ kubectl, network }: View): Promise<string | undefined> {
  if (!network.spec.suspend) return undefined;
  // A user who may only view the network cannot read Secrets.
  const record = await readRecord(kubectl, network.name).catch(() => undefined);
  return (
    record &&
    "A restore to an earlier block has not finished. Unless its command is still running, repeat that command, and repair nothing else (docs/incidents/earlier-time.md)."
  );
}

export const deleteRecord = (kubectl: Kubectl, name: string): Promise<string> =>
  kubectl.run(["delete", "secrets", recordName(name), "--ignore-not-found"]);

/** It keeps the labels and annotations by which Helm and GitOps tools know their object. */
function manifestAfter(stored: KubeObject): KubeObject {
  const { metadata, ...manifest } = asManifest(stored);
  const {
    [CONFIRMED_ANNOTATION]: _confirmed,
    [BEGIN_AGAIN_ANNOTATION]: _begin,
    ...annotations
  } = metadata.annotations ?? {};
  return { ...manifest, metadata: { ...metadata, annotations }, spec: savedSpec(stored) };
}

/** Once a restore fills the PVCs, the operator takes a new statement, but no other last block. */
function takesRequest({ spec, status }: TimeCoinNetwork, flags: RestoreFlags): boolean {
  if (!isRestoreOpen(status.restore)) return false;
  const { untilHeight, backupId } = spec.restore ?? {};
  const keepsEnd =
    flags.toTime === undefined &&
    (flags.untilHeight ?? untilHeight) === untilHeight &&
    (flags.backupId ?? backupId) === backupId;
  return keepsEnd || (status.restore.hasData !== true && status.task === undefined);
}

/** Undefined if the operator can restore the network as it is. */
export async function replacedBy(
  name: string,
  { kubectl, stored }: FoundNetwork,
  flags: RestoreFlags,
): Promise<Replaced | undefined> {
  const present = stored && networkFrom(stored);
  if (present !== undefined && takesRequest(present, flags)) return undefined;
  const record = await readRecord(kubectl, name);
  const genesisHash = present?.status.chain?.genesisHash ?? record?.genesisHash;
  if (genesisHash === undefined) return undefined;
  if (!choosesEnd(flags))
    throw new PluginError(
      "PLUGIN_USAGE",
      record === undefined
        ? `network ${name} already has a chain in this cluster. To take it back to an earlier time, pass --to-time (docs/incidents/earlier-time.md). To restore one member, pass --member and --source. To restore all members, pass --source Bucket (docs/incidents/halted-chain.md#restore-all-members)`
        : `a restore of ${name} to an earlier block was interrupted. Repeat it with --to-time or --until-height. If it has ended since, delete Secret ${recordName(name)}`,
    );
  if ((flags.genesisHash ?? genesisHash) !== genesisHash)
    throw new PluginError(
      "PLUGIN_OTHER_CHAIN",
      `${name} has chain ${genesisHash}, and not ${flags.genesisHash}`,
    );
  if (stored === undefined) return record;
  return { manifest: manifestAfter(stored), genesisHash };
}

export interface ReplacementOptions {
  readonly kubectl: Kubectl;
  readonly name: string;
  readonly waiting: Waiting;
  readonly dialog: Dialog;
}

const namesOf = (objects: readonly KubeObject[]): string[] =>
  objects.map(({ metadata }) => metadata.name ?? "");

export class Replacement {
  readonly #options: ReplacementOptions;

  constructor(options: ReplacementOptions) {
    this.#options = options;
  }

  /** Afterwards the bucket gets no more blocks. Nothing is deleted yet, so the user can still resume the network. */
  async stopMembers(
    { manifest, genesisHash }: Replaced,
    present: TimeCoinNetwork | undefined,
  ): Promise<void> {
    const { kubectl, name, dialog } = this.#options;
    if (present === undefined) return;
    dialog.progress("stopping the members");
    const data = {
      manifest: Buffer.from(JSON.stringify(manifest)).toString("base64"),
      genesisHash: btoa(genesisHash),
    };
    const record = {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: recordName(name), labels: NOT_BACKED_UP },
      data,
    };
    await kubectl.run(["apply", "--server-side", "--force-conflicts", "--filename=-"], {
      input: JSON.stringify(record),
    });
    await kubectl.run(patchArgs(name, JSON.stringify({ spec: { suspend: true } })));
    // GitOps has applied the network again. Its pods wait for PVCs that are gone, and the operator may keep them.
    if (present.status.chain === undefined) await this.#deleteWorkloads();
    await this.#untilGone("pod", async () => {
      await this.#refuseResumed();
      const members = await listBy(kubectl, [
        "pods",
        `--selector=${NETWORK_LABEL}=${name},${ROLE_LABEL}`,
      ]);
      const writers = await listBy(kubectl, ["pods", `--selector=${BUCKET_LABEL}=${name}`]);
      return [...members, ...writers.filter((pod) => bucketPodFactsOf(pod).end === undefined)];
    });
  }

  /** The network's other objects stay, and the new network adopts them. So its Services keep their addresses. */
  async deleteChain(present: TimeCoinNetwork | undefined): Promise<void> {
    const { kubectl, name, dialog } = this.#options;
    dialog.progress("deleting the PVCs and the network; the keys stay");
    if (present !== undefined) {
      await this.#refuseResumed();
      await this.#deleteClaims("data|transfer");
      await kubectl.run([
        "annotate",
        NETWORKS,
        name,
        `${CONFIRMED_ANNOTATION}=true`,
        "--overwrite",
      ]);
      // With any other cascade, a deletionPolicy of Delete would take the keys along.
      await kubectl.run(["delete", NETWORKS, name, "--cascade=orphan"]);
    }
    await this.#deleteWorkloads();
    // Until its network was gone, the operator gave each member without a vote a new PVC.
    await this.#deleteClaims("data|transfer|signer");
  }

  async #deleteWorkloads(): Promise<void> {
    const { kubectl, name } = this.#options;
    await kubectl.run(["delete", "statefulsets", `--selector=${NETWORK_LABEL}=${name}`]);
  }

  async #refuseResumed(): Promise<void> {
    const { kubectl, name } = this.#options;
    if ((await findBy(kubectl, NETWORKS, name))?.spec?.["suspend"] === true) return;
    throw new PluginError(
      "PLUGIN_USAGE",
      `something has removed spec.suspend from ${name}. If a GitOps tool manages the network, suspend its sync. Then repeat the command`,
    );
  }

  /** A PVC with a backup has another name. */
  async #deleteClaims(suffixes: string): Promise<void> {
    const { kubectl, name } = this.#options;
    const pattern = new RegExp(`^${name}-[a-z0-9]+-\\d+-(${suffixes})$`);
    const claims = (await listBy(kubectl, [CLAIMS, `--selector=${NETWORK_LABEL}=${name}`])).filter(
      ({ metadata }) => pattern.test(metadata.name ?? ""),
    );
    if (claims.length === 0) return;
    await kubectl.run([
      "annotate",
      CLAIMS,
      ...namesOf(claims),
      `${CONFIRMED_ANNOTATION}=true`,
      "--overwrite",
    ]);
    await kubectl.run(["delete", CLAIMS, ...namesOf(claims), "--ignore-not-found", "--wait=false"]);
    const uids = new Set(claims.map(({ metadata }) => metadata.uid));
    await this.#untilGone("PVC", async () =>
      (await listBy(kubectl, [CLAIMS])).filter(({ metadata }) => uids.has(metadata.uid)),
    );
  }

  async #untilGone(kind: string, list: () => Promise<readonly KubeObject[]>): Promise<void> {
    const { name, waiting, dialog } = this.#options;
    const quietUntilMs = performance.now() + QUIET_MS;
    await poll(
      waiting,
      `a ${kind} of ${name} is not gone, and the restore continues only if you repeat the command`,
      async () => {
        const left = namesOf(await list());
        if (left.length === 0) return true;
        if (performance.now() > quietUntilMs)
          dialog.progress(
            `${kind} ${named(left, "is", "are")} not gone yet. For the cause, run: kubectl timecoin status ${name}`,
          );
        return undefined;
      },
    );
  }
}

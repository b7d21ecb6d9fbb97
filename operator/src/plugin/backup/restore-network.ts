/**
 * `restore` of a lost network: creates its keys, sets spec.restore, and follows the operator. The statement comes only
 * from --statement or from the user's answer, never from a manifest or an earlier request.
 */
import { isRestoreOpen, type RestoreSpec, STATEMENT } from "../../api/backup-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { revokedRecipientsOf } from "../../api/stored-keys.ts";
import { bucketUrlOf, restoreBucketOf } from "../../desired/backup/bucket.ts";
import { isJsonObject } from "../../kube/errors.ts";
import type { KubeObject } from "../../kube/types.ts";
import { patchArgs } from "../changes.ts";
import { type Dialog, poll, type Waiting } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import { findItem, genesisIdOf, idOf, type KeysFile, readKeysFile } from "../keys/keys-file.ts";
import { restoreKeys } from "../keys/restore-keys.ts";
import { revoke } from "../keys/revoke.ts";
import type { NetworkSource } from "../manifest-file.ts";
import { networkPatch, type Output, printed } from "../output.ts";
import { nextStepLines, withoutNextSteps } from "../suggestions.ts";
import { conditionIn, NETWORKS, networkBy } from "../view.ts";
import { type IdentityFlags, prepareFetch } from "./fetch-keys.ts";
import { bucketChainOf } from "./read-bucket.ts";

const CHOICES = [
  "backupId",
  "lastHash",
  "untilHeight",
  "giveUpBlocksUntil",
  "replacesImage",
] as const;

export interface RestoreFlags
  extends Waiting,
    IdentityFlags,
    Pick<RestoreSpec, (typeof CHOICES)[number]> {
  readonly file?: string;
  readonly statement?: typeof STATEMENT | false;
  readonly print?: true;
}

/** A failure stays in the status while the operator tries again, which it does after 30 s. */
const STALLED_MS = 45_000;

/** Returns the URL of the bucket. */
function checkRestorable(network: TimeCoinNetwork): string {
  const { name, spec, status } = network;
  const bucket = restoreBucketOf(network);
  if (status.chain !== undefined && !isRestoreOpen(status.restore))
    throw new PluginError(
      "PLUGIN_USAGE",
      `network ${name} already has a chain in this cluster. To restore one member, pass --member and --source. To restore all members, pass --source Bucket (docs/incidents/halted-chain.md#restore-all-members)`,
    );
  if (bucket === undefined)
    throw new PluginError("PLUGIN_USAGE", `${name} has no spec.backup, which names the bucket`);
  if (spec.paused || spec.suspend)
    throw new PluginError("PLUGIN_USAGE", `${name} is ${spec.paused ? "paused" : "suspended"}`);
  return bucketUrlOf(bucket);
}

async function askForStatement(
  dialog: Dialog,
  lastBlock: string,
  namespace: string,
): Promise<typeof STATEMENT> {
  dialog.show([
    `The validators will sign again, after ${lastBlock}.`,
    "The operator cannot check these two facts:",
    "  1. No other node runs with these validator keys, and none ever will.",
    "  2. You give up all later blocks, although their payments were final.",
  ]);
  if (await dialog.confirm("Are both true?", namespace)) return STATEMENT;
  throw new PluginError(
    "PLUGIN_NOT_CONFIRMED",
    `nothing was changed. Pass --statement ${STATEMENT}, or --no-statement to restore the data without letting a validator sign`,
  );
}

function requestOf(
  { spec }: TimeCoinNetwork,
  flags: RestoreFlags,
  statement: RestoreFlags["statement"],
): RestoreSpec {
  const { statement: _, ...earlier } = spec.restore ?? {};
  const chosen = Object.fromEntries(
    CHOICES.filter((key) => flags[key] !== undefined).map((key) => [key, flags[key]]),
  );
  return {
    ...earlier,
    ...chosen,
    requestedAt: rfc3339(Date.now()),
    ...(statement && { statement }),
  };
}

function withRevoked(request: RestoreSpec, recipients: readonly string[]): RestoreSpec {
  const revokedRecipients = [...new Set([...(request.revokedRecipients ?? []), ...recipients])];
  return revokedRecipients.length === 0 ? request : { ...request, revokedRecipients };
}

/** A new requestedAt would make the operator choose the backup again, so a repeated command only follows. */
function isUnderWay({ spec: { restore }, status }: TimeCoinNetwork, flags: RestoreFlags): boolean {
  if (restore === undefined || status.restore?.state !== "Restoring") return false;
  return [...CHOICES, "statement" as const].every(
    (key) => flags[key] === undefined || flags[key] === (restore[key] ?? false),
  );
}

interface RestoreFields {
  readonly expectedGenesisHash: string;
  readonly restore: RestoreSpec;
}

const manifestOf = ({ network, unapplied }: NetworkSource, fields: RestoreFields): object =>
  unapplied
    ? { ...unapplied, spec: { ...unapplied.spec, ...fields } }
    : networkPatch(network.name, fields);

const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
/** The field manager with which `kubectl apply set-last-applied` writes. */
const RECORD_MANAGER = "kubectl";

/** The manifest without a record of an earlier apply, which `kubectl create` would rewrite to all that it sends. */
function withoutApplyRecord(manifest: KubeObject): KubeObject {
  const { [LAST_APPLIED]: _, ...annotations } = manifest.metadata.annotations ?? {};
  return { ...manifest, metadata: { ...manifest.metadata, annotations } };
}

function submit(
  source: NetworkSource,
  fields: RestoreFields,
  ...flags: readonly string[]
): Promise<string> {
  const { kubectl, network, unapplied } = source;
  if (unapplied !== undefined)
    return kubectl.run(["create", `--field-manager=${RECORD_MANAGER}`, "--filename=-", ...flags], {
      input: JSON.stringify({
        ...withoutApplyRecord(unapplied),
        spec: { ...unapplied.spec, ...fields },
      }),
    });
  // In a merge patch, null removes the statement of an earlier request.
  const restore = { ...fields.restore, statement: fields.restore.statement ?? null };
  return kubectl.run([
    ...patchArgs(network.name, JSON.stringify({ spec: { ...fields, restore } })),
    ...flags,
  ]);
}

/** The fields of an object, as metadata.managedFields lists them. */
const fieldSetOf = (value: unknown): object =>
  Object.fromEntries(
    Object.entries(isJsonObject(value) ? value : {})
      .filter(([, inner]) => inner !== undefined)
      .map(([name, inner]) => [`f:${name}`, fieldSetOf(inner)]),
  );

/**
 * Lets the user apply the manifest later without removing the restore's fields.
 * - `kubectl apply` removes only fields of the last applied manifest, so the user's manifest is recorded as that.
 * - `kubectl apply --server-side` takes over all fields of the manager of that record, and keeps a field that has a
 *   second manager. That manager is added with a patch, because an apply would take over the other fields too.
 */
async function protectFromApply(
  { kubectl, network, unapplied }: NetworkSource,
  spec: RestoreFields,
): Promise<void> {
  if (unapplied === undefined) return;
  const value = {
    manager: "timecoin-restore",
    operation: "Update",
    apiVersion: unapplied.apiVersion,
    fieldsType: "FieldsV1",
    fieldsV1: fieldSetOf({ spec }),
  };
  const patch = JSON.stringify([{ op: "add", path: "/metadata/managedFields/-", value }]);
  await kubectl.run(["patch", NETWORKS, network.name, "--type=json", `--patch=${patch}`]);
  await kubectl.run(["apply", "set-last-applied", "--create-annotation", "--filename=-"], {
    input: JSON.stringify(withoutApplyRecord(unapplied)),
  });
}

/** Creates the file's objects except the genesis, which the operator takes from the backup with its validators. */
async function restoreKeysOnly(
  { kubectl, network: { name, spec } }: NetworkSource,
  file: KeysFile,
  dialog: Dialog,
): Promise<void> {
  const items = file.items.filter((item) => idOf(item) !== genesisIdOf(name));
  const { lines, failure } = await restoreKeys(kubectl, name, { ...file, items });
  for (const line of lines) dialog.progress(line);
  // A restore needs only a quorum of the keys.
  if (failure?.code === "PLUGIN_KEY_CONFLICT") throw failure;
  const revoked = revokedIn(name, file);
  // A genesis that the operator has yet to create gets them from the request.
  await revoke(kubectl, name, revoked);
  for (const each of spec.backup?.keys?.recipients ?? [])
    if (revoked.includes(each.trim()))
      dialog.progress(
        `warning: spec.backup.keys.recipients lists ${each.trim()}, which is revoked. No keys are stored until you remove it`,
      );
}

const revokedIn = (network: string, file: KeysFile | undefined): readonly string[] =>
  revokedRecipientsOf(findItem(file?.items ?? [], genesisIdOf(network)));

function follow(
  { kubectl, network: { name } }: NetworkSource,
  waiting: Waiting,
  dialog: Dialog,
): Promise<Output> {
  let activeAtMs = performance.now();
  let lastMessage = "";
  return poll(waiting, `the restore of ${name} has not finished`, async () => {
    const { status, generation } = await networkBy(kubectl, ["get", NETWORKS, name]);
    const isCurrent = status.observedGeneration === generation;
    const restore = isCurrent ? status.restore : undefined;
    const stalled = isCurrent ? conditionIn(status, "Stalled") : undefined;
    const fault = stalled?.status === "True" ? stalled.message : undefined;
    const state = restore?.state ?? "Waiting";
    const message = withoutNextSteps(
      restore?.message ?? fault ?? "no operator has read the current spec",
      status,
    );
    const value = { network: name, restore, nextSteps: status.nextSteps };
    const steps = nextStepLines(status);
    if (state === "Restored" || state === "AwaitingStatement")
      return { value, lines: [`${name}: ${message}`, ...steps] };
    dialog.progress(`${state}: ${message}`);
    // With a missing key, the network is Stalled even while the restore's own task runs.
    const needsUser = fault !== undefined && status.nextSteps?.[0]?.action !== "AwaitTask";
    if (state === "Restoring" && (!needsUser || message !== lastMessage))
      activeAtMs = performance.now();
    lastMessage = message;
    if (state !== "NotNeeded" && performance.now() - activeAtMs < STALLED_MS) return undefined;
    const failure = new PluginError(
      "PLUGIN_RESTORE_STALLED",
      withoutNextSteps(fault ?? message, status),
    );
    return { value, lines: steps, failure };
  });
}

export async function restoreNetwork(
  source: NetworkSource,
  flags: RestoreFlags,
  dialog: Dialog,
): Promise<Output> {
  const { network } = source;
  const { name } = network;
  const bucket = checkRestorable(network);
  const saved = flags.file === undefined ? undefined : readKeysFile(flags.file, name);
  const fetchKeys =
    flags.identity === undefined ? undefined : await prepareFetch(source, flags, dialog);
  const expectedGenesisHash = bucketChainOf(network, saved, flags.genesisHash);
  const fieldsWith = (statement: RestoreFlags["statement"], file?: KeysFile): RestoreFields => ({
    expectedGenesisHash,
    restore: withRevoked(requestOf(network, flags, statement), revokedIn(name, file)),
  });
  const draft = fieldsWith(flags.statement, saved);
  if (flags.print) return printed(manifestOf(source, draft));
  const isNew = !isUnderWay(network, flags);
  if (isNew) await submit(source, draft, "--dry-run=server");
  const { backupId = "the newest verified backup", untilHeight } = draft.restore;
  const lastBlock =
    untilHeight === undefined
      ? `the last block of ${backupId} in ${bucket}, or the last block that was shipped after that backup`
      : `block ${untilHeight} from ${bucket}`;
  const statement =
    isNew && (flags.statement ?? (await askForStatement(dialog, lastBlock, network.namespace)));
  const file = saved ?? (await fetchKeys?.());
  if (file !== undefined) await restoreKeysOnly(source, file, dialog);
  if (isNew) {
    const fields = fieldsWith(statement, file);
    await submit(source, fields);
    await protectFromApply(source, fields);
  }
  if (flags.wait !== false) return await follow(source, flags, dialog);
  return { value: { network: name }, lines: [`${name}: the restore is requested`] };
}

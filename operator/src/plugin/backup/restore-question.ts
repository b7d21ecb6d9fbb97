/** What the user reads before the one question of a restore. */
import { describeGivenUp } from "@timecoin/sdk/node/backup";
import { STATEMENT } from "../../api/backup-spec.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { bucketUrlOf } from "../../desired/backup/bucket.ts";
import { parseSavedMembers } from "../../desired/backup/saved-members.ts";
import { imageName } from "../../desired/upgrade/member-image.ts";
import { hasPeersOutside } from "../../plan/backup/restore.ts";
import { referenceId, referencesOf } from "../../plan/validation/grants.ts";
import type { Dialog } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import { columns } from "../output.ts";
import { bucketToRead } from "./read-bucket.ts";
import { hasLaterBlocks, type RestorePoint } from "./restore-point.ts";
import type { RestoreSource } from "./restore-source.ts";

/** The image that the chain ran at the point, if the bucket names one. */
export const imageAt = (point: RestorePoint | undefined): string | undefined =>
  parseSavedMembers(point?.note ?? "")?.image;

/** With those of single validators, and of added containers. */
function imagesOf({ image, validators, fullNodes, template }: NetworkSpec): string[] {
  const groups = [...(validators.groups ?? []), ...fullNodes];
  const containers = [template, ...groups.map((each) => each.template)].flatMap((each) => [
    ...(each?.initContainers ?? []),
    ...(each?.sidecars ?? []),
  ]);
  const others = [...validators.members, ...containers].map((each) => each["image"]);
  return [...new Set([imageName(image), ...others.filter((each) => typeof each === "string")])];
}

/** Besides those that are named after the network. */
function otherObjectsOf({ network, keys }: RestoreSource): string[] {
  const saved = (keys?.items ?? []).map(({ kind, metadata: { name = "" } }) => ({ kind, name }));
  const foreign = saved.filter(({ name }) => !name.startsWith(`${network.name}-`));
  return [...new Set([...referencesOf(network.spec), ...foreign].map(referenceId))];
}

function givenUpLines(point: RestorePoint): string[] {
  const { backup, givenUp, newestTime } = point;
  if (givenUp !== undefined) return describeGivenUp(backup, givenUp);
  if (!hasLaterBlocks(point)) return [];
  return [`The bucket also has blocks up to ${newestTime}, which the restore leaves out.`];
}

function replacementLines({ network }: RestoreSource, { backup }: RestorePoint): string[] {
  return [
    `Network ${network.name} has this chain. The restore stops all members, deletes their PVCs, and creates the network again. It keeps the keys.`,
    `It gives up every block after ${backup.height}, also those that the bucket lacks, and those that are decided until the validators have stopped.`,
    ...(backup.firstHeight > 1
      ? [
          `warning: the bucket has no blocks below ${backup.firstHeight}, so those on the PVCs are lost.`,
        ]
      : []),
    ...(hasPeersOutside({ network })
      ? [
          "warning: stop the nodes outside this network first. They could bring the later blocks back.",
        ]
      : []),
  ];
}

/** @param point undefined if the bucket could not be read. */
export function describeRestore(source: RestoreSource, point: RestorePoint | undefined): string[] {
  const { network, genesisHash, isUnpinned, replaced } = source;
  const { chain, image, validators } = network.spec;
  const earlierImage = imageAt(point) ?? imageName(image);
  const lastBlock = point && `${point.backup.height} of ${point.backup.blockTime}`;
  return [
    ...columns([
      ["Chain:", `${chain.id} (${chain.profile})`],
      ["Genesis hash:", genesisHash],
      ["Bucket:", bucketUrlOf(bucketToRead(network))],
      ["Image:", imagesOf(network.spec).join(", ")],
      ["Validators:", validators.replicas],
      ["Uses:", otherObjectsOf(source).join(", ")],
      ["Last block:", lastBlock ?? "unknown; the operator takes the newest that it finds"],
    ]),
    ...(isUnpinned
      ? [
          "Anyone who can write to the bucket can add a chain. Compare the genesis hash and the image with your own records.",
        ]
      : []),
    ...(earlierImage === imageName(image)
      ? []
      : [`At that block, the chain ran the image ${earlierImage}.`]),
    ...(point === undefined ? [] : givenUpLines(point)),
    ...(point && replaced ? replacementLines(source, point) : []),
  ];
}

export async function askForStatement(
  { network, replaced }: RestoreSource,
  dialog: Dialog,
): Promise<typeof STATEMENT> {
  dialog.show([
    "The validators will sign again after that block. The operator cannot check these two facts:",
    "  1. No other node runs with these validator keys, and none ever will.",
    "  2. You give up all later blocks, although their payments were final.",
  ]);
  if (await dialog.confirm("Are both true?", network.namespace)) return STATEMENT;
  const orElse = replaced
    ? " and --yes"
    : ", or --no-statement to restore the data without letting a validator sign";
  throw new PluginError(
    "PLUGIN_NOT_CONFIRMED",
    `nothing was changed. Pass --statement ${STATEMENT}${orElse}`,
  );
}

/**
 * Which backup spec.restore takes (docs/design/backups.md#shared-buckets). Several networks of one chain may write to
 * one bucket. A backup of another network is never restored, and its blocks are not compared with the request.
 */
import type { Backup, BackupGenesis, BackupSeries } from "@timecoin/sdk/node/backup";
import type { RestoreSpec } from "../../api/backup-spec.ts";
import { type Advice, advice, nextStep } from "../../api/next-steps.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { parseSavedMembers, type SavedMembers } from "../../desired/backup/saved-members.ts";
import type { GenesisFacts, GenesisValidatorFacts } from "../../desired/context.ts";
import { parseRoster } from "../../desired/membership/roster.ts";
import type { Facts } from "../facts.ts";
import { isShared } from "../keys/external-validators.ts";
import { adviceOf, renewal, withoutBackup } from "./restore-report.ts";

export interface ChoiceInput {
  readonly facts: Facts;
  readonly request: RestoreSpec;
  readonly found: BackupGenesis;
  /** The node ids in this network's Secrets. A key rotation does not change them. */
  readonly nodeIDs: ReadonlySet<string>;
}

type SeriesInput = Omit<ChoiceInput, "facts" | "request"> & {
  readonly facts: Pick<Facts, "network" | "genesis">;
  readonly request: Pick<RestoreSpec, "backupId">;
};

export interface Choice {
  readonly backup: Backup;
  /** Undefined for a backup that the operator has not made. The members are then those of the genesis. */
  readonly members: SavedMembers | undefined;
  readonly otherSeries: readonly string[];
}

/** The command reports the shipped blocks of only the backup that it has opened, so it must open this one. */
export interface Candidate {
  readonly candidateId: string;
}

/** The current and the first validators of the network that wrote a backup. */
export function validatorsIn({
  note = "",
}: Pick<BackupSeries, "note">): readonly GenesisValidatorFacts[] {
  const { rosterText, firstMembers = [] } = parseSavedMembers(note) ?? {};
  return [...(parseRoster(rosterText)?.validators ?? []), ...firstMembers];
}

/** Names a network among those of its chain. Unlike the UID and the roster, its first validator never changes. */
export const originOf = ({ firstMembers }: Pick<GenesisFacts, "firstMembers">): string =>
  firstMembers?.[0]?.nodeID ?? "genesis";

function originIn({ note = "" }: BackupSeries): string | undefined {
  const members = parseSavedMembers(note);
  return members && originOf(members);
}

/** The series that the Secrets show to be this network's. If their keys are lost, the restored roster still names them. */
function recognisedSeries({
  facts: { genesis },
  request,
  found,
  nodeIDs,
}: SeriesInput): readonly BackupSeries[] {
  const isOfAny = (ids: ReadonlySet<string>, each: BackupSeries): boolean =>
    ids.has(each.backup?.signer ?? "") || validatorsIn(each).some(({ nodeID }) => ids.has(nodeID));
  // Without any key, the user's word decides.
  const isNamed = ({ name }: BackupSeries): boolean =>
    nodeIDs.size === 0 && request.backupId !== undefined && name === (found.backup.series ?? "");
  const known = found.series.filter((each) => isOfAny(nodeIDs, each) || isNamed(each));
  if (known.length > 0 || genesis.state !== "Present") return known;
  const { roster, firstMembers = [] } = genesis.genesis;
  const ofRoster = new Set([...roster.validators, ...firstMembers].map(({ nodeID }) => nodeID));
  return found.series.filter((each) => isOfAny(ofRoster, each));
}

/**
 * A series that cannot be read counts as this network's, so that its blocks are not given up unnoticed. But a partner's
 * backups may stay unreadable and grow, so a party that names its backup disowns every such series.
 */
export function seriesOfOthers(input: SeriesInput): readonly BackupSeries[] {
  const { facts, request, found } = input;
  const all = found.series;
  const hasPartners = isShared(facts.network);
  const recognised = recognisedSeries(input);
  const origins = new Set([...recognised.map(originIn), ...(hasPartners ? [] : [originOf({})])]);
  return all.filter((each) => {
    if (each.backup === undefined)
      return hasPartners && request.backupId !== undefined && each.newestVerifiedId !== undefined;
    if (recognised.includes(each)) return false;
    const origin = originIn(each);
    if (origin !== undefined) return !origins.has(origin);
    // No operator has written it. On a shared chain, that is a partner's standalone node.
    return each.note === undefined && hasPartners && recognised.length > 0;
  });
}

/** The backup to restore, or why there is none. */
export function chooseBackup(input: ChoiceInput): Choice | Candidate | Advice {
  const { facts, request, found } = input;
  const otherSeries = seriesOfOthers(input).map(({ name }) => name);
  const own = found.series.filter(({ name }) => !otherSeries.includes(name));
  const id =
    request.backupId ??
    own
      .flatMap((each) => each.newestVerifiedId ?? [])
      .toSorted()
      .at(-1);
  const { backup, note } = [found, ...own].find((each) => each.backup?.id === id) ?? {};
  if (id === undefined || (backup !== undefined && otherSeries.includes(backup.series ?? "")))
    return notOurs(input, own);
  if (backup === undefined)
    return adviceOf(
      facts,
      `the newest backup of this network, ${id}, cannot be read`,
      "ChooseBackup",
    );
  if (id !== found.backup.id) return { candidateId: id };
  const times = [backup.blockTime, ...own.map((each) => each.newestBlockTime)].map(Date.parse);
  const fault = whyNotThisEnd(input) ?? whyNotThis(input, backup, rfc3339(Math.max(...times)));
  if (fault !== undefined) return fault;
  const members = note === undefined ? undefined : parseSavedMembers(note);
  if (note === undefined || members !== undefined) return { backup, members, otherSeries };
  const cause = `this operator cannot read the list of validators in backup ${id}, which a newer operator may have made`;
  return adviceOf(facts, cause, "ChooseBackup");
}

function notOurs({ facts, found, nodeIDs }: ChoiceInput, own: readonly BackupSeries[]): Advice {
  const cause = `backup ${found.backup.id} belongs to another network of this chain`;
  if (own.some((each) => each.newestVerifiedId !== undefined))
    return adviceOf(facts, cause, "UseNewestBackup", "ChooseBackup");
  if (nodeIDs.size === 0)
    return adviceOf(
      facts,
      "the key Secrets are missing, so the operator cannot tell this network's backups from those of its partners",
      "RestoreKeys",
      "ChooseBackup",
    );
  return adviceOf(
    facts,
    `${cause}, and no verified backup matches the keys in this network's Secrets`,
    "RepairBucket",
    ...withoutBackup(facts),
  );
}

/** An earlier restore has left out the last block, and no mark shows whether its validators signed again. */
function whyNotThisEnd({ facts, request, found }: ChoiceInput): Advice | undefined {
  const { earlierEnd, backup } = found;
  const { id, height, fullHeight, blockHash } = backup;
  const byHeight = request.untilHeight ?? (fullHeight ? undefined : request.backupId);
  const named = request.lastHash ?? (found.needsLastHash ? undefined : byHeight);
  if (earlierEnd === undefined || named !== undefined) return undefined;
  return advice(
    `an earlier restore ended at block ${earlierEnd.height}, and backup ${id} reaches block ${height} with the hash ${blockHash}. If the chain continued after that restore, the later blocks must not come back`,
    earlierEnd.height < (fullHeight ?? height)
      ? nextStep(facts.network, "ChooseBackup")
      : nextStep(facts.network, "SetUntilHeight", { value: `${earlierEnd.height}` }),
    nextStep(facts.network, "SetLastHash"),
  );
}

/** `newest` is the time of the newest block in this network's backups. */
function whyNotThis(
  { facts, request }: ChoiceInput,
  backup: Backup,
  newest: string,
): Advice | undefined {
  const {
    lastHash = backup.blockHash,
    statement,
    requestedAt,
    backupId,
    untilHeight,
    giveUpBlocksUntil = "",
  } = request;
  if (lastHash !== backup.blockHash && backup.fullHeight !== undefined)
    return advice(
      `shipped blocks follow backup ${backup.id}, and the last, ${backup.height}, does not have the hash of spec.restore.lastHash`,
      nextStep(facts.network, "UseNewestBackup"),
      nextStep(facts.network, "SetUntilHeight", { value: `${backup.fullHeight}` }),
    );
  if (lastHash !== backup.blockHash)
    return adviceOf(
      facts,
      `backup ${backup.id} does not end with the block of spec.restore.lastHash`,
      "ChooseBackup",
      "SetLastHash",
    );
  if (statement !== undefined && Date.parse(newest) > Date.parse(requestedAt))
    return renewal(
      facts,
      `the bucket has a block of ${newest}, so validators were running after spec.restore.requestedAt`,
    );
  const isOlder =
    untilHeight !== undefined ||
    (backupId !== undefined && Date.parse(backup.blockTime) < Date.parse(newest));
  // The consent names the newest block, so a consent that has stayed in Git does not cover later backups.
  if (!isOlder || Date.parse(giveUpBlocksUntil) === Date.parse(newest)) return undefined;
  const giveUp = nextStep(facts.network, "GiveUpBlocks", { value: newest });
  if (untilHeight !== undefined)
    return advice(
      `spec.restore.untilHeight ends the restore at ${rfc3339(Date.parse(backup.blockTime))}, and the bucket has blocks until ${newest}`,
      giveUp,
    );
  return advice(
    `backup ${backup.id} ends at ${rfc3339(Date.parse(backup.blockTime))}, and the bucket has later blocks`,
    nextStep(facts.network, "UseNewestBackup"),
    giveUp,
  );
}

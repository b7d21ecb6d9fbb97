/** The period that the chain can be restored to, as far as this network's status knows the bucket. */

import type { BackupStatus, StoredBackup } from "../../api/backup-spec.ts";
import { rfc3339 } from "../../api/rfc3339.ts";

/** An id begins with the time of the snapshot, without its milliseconds. The other fields may describe shipped blocks. */
function firstTimeMsOf({ id, blockTime }: StoredBackup): number {
  const time = id.replace(/^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\dZ).*/, "$1-$2-$3:$4:$5");
  return (Date.parse(time) || Date.parse(blockTime)) + 1_000;
}

export function withRestorableTimes(status: BackupStatus): BackupStatus {
  const { earliestTime, last, restoredFrom, shipped } = status;
  const backups = [last, restoredFrom].filter((each) => each !== undefined);
  if (backups.length === 0) return status;
  const ends = [...backups, ...(shipped ? [shipped] : [])].map(({ blockTime }) =>
    Date.parse(blockTime),
  );
  const earliestMs = Math.min(
    ...backups.map(firstTimeMsOf),
    ...(earliestTime ? [Date.parse(earliestTime)] : []),
  );
  return {
    ...status,
    earliestTime: rfc3339(earliestMs),
    latestTime: rfc3339(Math.max(earliestMs, ...ends)),
  };
}

/** The size of a claim that a backup is restored to. The lost claims may have grown beyond the size in the spec. */
import type { StoredBackup } from "../../api/backup-spec.ts";
import { largerOf, quantityBytes, quantityText } from "../../api/quantity.ts";
import { retainBlocksOf } from "../../desired/storage/retention.ts";
import type { Facts, MemberFacts } from "../facts.ts";
import { maxClaimBytes, newClaimSize } from "../storage/growth.ts";

/** A backup is compressed and has no indexes. Once the member runs, its claim grows as usual. */
const DISK_BYTES_PER_BYTE = 3;

export function claimSizeFor(
  facts: Facts,
  subject: MemberFacts,
  backup: StoredBackup | undefined,
): string {
  const { spec } = facts.network;
  const size = newClaimSize(facts, subject);
  if (backup === undefined) return size;
  const blocks = backup.height - backup.firstHeight + 1;
  // The size covers the blocks up to the snapshot, also those that are loaded later. Shipped blocks count as much.
  const measured = (backup.fullHeight ?? backup.height) - backup.firstHeight + 1;
  const share = Math.min(blocks, retainBlocksOf(spec, subject.member) || blocks) / measured;
  const neededBytes = quantityBytes(quantityText(DISK_BYTES_PER_BYTE * share * backup.sizeBytes));
  return largerOf(size, Math.min(neededBytes, maxClaimBytes(facts, subject)));
}

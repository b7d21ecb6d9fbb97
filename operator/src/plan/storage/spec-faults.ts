/** The checks of retention and growth that need more than one field. */

import { valueAt } from "@timecoin/runtime/daemon/config-layer";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { quantityBytes } from "../../api/quantity.ts";
import { settingsOf } from "../../desired/member/additions.ts";
import {
  discardAdvice,
  discardsOldBlocks,
  retainBlocksOf,
  retentionsOf,
} from "../../desired/storage/retention.ts";
import { groupsOf } from "../validation/addition-checks.ts";

/** Why the spec cannot be applied; undefined if it can. */
export function storageFault(spec: NetworkSpec): string | undefined {
  const { discardOldBlocksOf: named, chain } = spec;
  if (named !== undefined && !discardsOldBlocks(spec))
    return `spec.discardOldBlocksOf names chain ${named}, and this one is ${chain.id}`;
  const fault = archiveFault(spec) ?? retentionFault(spec) ?? growthFault(spec);
  if (fault !== undefined || named !== undefined || retentionsOf(spec).includes(0)) return fault;
  return `with storage.retainBlocks in every group, no member would keep the old blocks. Add a group of full nodes with archive: true and at least one replica. ${discardAdvice(spec)}`;
}

const SNAPSHOT_EVERY_BLOCKS = 1_000;

/** The node's own rule: one that joins from the older of two snapshots needs the blocks after it. */
function retentionFault(spec: NetworkSpec): string | undefined {
  for (const group of groupsOf(spec)) {
    const blocks = retainBlocksOf(spec, group);
    const set = valueAt(settingsOf(spec, group).values, ["store", "snapshotEveryBlocks"]);
    const every = typeof set === "number" ? set : SNAPSHOT_EVERY_BLOCKS;
    if (blocks > 0 && blocks < 3 * every)
      return `storage.retainBlocks of group ${group.group} must be 0 or at least ${3 * every}, three times the setting store.snapshotEveryBlocks`;
  }
  return undefined;
}

function archiveFault({ fullNodes }: NetworkSpec): string | undefined {
  const index = fullNodes.findIndex(
    ({ archive, startFrom, template }) =>
      archive === true && (startFrom === "Snapshot" || (template?.storage?.retainBlocks ?? 0) > 0),
  );
  return index === -1
    ? undefined
    : `spec.fullNodes[${index}] is an archive, so it takes neither retainBlocks nor startFrom Snapshot`;
}

/** A group with a size above the maximum of spec.template is no fault: its claims do not grow. */
function growthFault({ template, validators, fullNodes }: NetworkSpec): string | undefined {
  const { groups = [] } = validators;
  const [path] =
    [
      ["spec", template] as const,
      ...groups.map((each, i) => [`spec.validators.groups[${i}]`, each.template] as const),
      ...fullNodes.map((each, i) => [`spec.fullNodes[${i}]`, each.template] as const),
    ].find(([, own]) => {
      const { grow, size = template.storage.size } = own?.storage ?? {};
      return grow?.max !== undefined && quantityBytes(grow.max) < quantityBytes(size);
    }) ?? [];
  return path && `${path}.template.storage.grow.max must not be below the size`;
}

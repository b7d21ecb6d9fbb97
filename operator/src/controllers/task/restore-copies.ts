/** Whether the other members have the blocks that a Restore would take from its member. Pure. */

import type { TaskSpec } from "../../api/task.ts";
import { discardAdvice, discardsOldBlocks } from "../../desired/storage/retention.ts";
import type { Facts, MemberFacts } from "../../plan/facts.ts";
import { othersOf } from "../../plan/keys/external-validators.ts";
import { guardsOldBlocks, mayBeLastCopy } from "../../plan/storage/copies.ts";
import type { Findings } from "./findings.ts";

export interface Copies {
  /** How many other members are ready, and have all blocks of this one that are worth keeping. */
  readonly copies: number;
  /** Why the member cannot get its chain from the others. */
  readonly fault: string | undefined;
}

/** On a network whose members all keep their blocks, a copy is one with block 1. Otherwise that is checked separately. */
export function copiesBeside(
  facts: Facts,
  { source }: TaskSpec,
  { othersWithAllBlocks: whole = 0, othersWithNewBlocks: current = 0 }: Findings,
  subject: MemberFacts,
): Copies {
  const { spec } = facts.network;
  const { name } = subject.member;
  const isPruned = guardsOldBlocks(facts) || discardsOldBlocks(spec);
  const isLast = mayBeLastCopy(facts, subject);
  const copies = isLast ? 0 : isPruned ? current : whole;
  if (source === "Backup" || source === "Bucket") return { copies, fault: undefined };
  if (isLast) {
    const fault = `${name} may have the last copy of the old blocks. Let another archive sync, or restore ${name} from a backup. ${discardAdvice(spec)}`;
    return { copies, fault };
  }
  // The partners have the chain. Too few copies are known, so the member's own is set aside and not deleted.
  if (spec.consortium !== undefined && othersOf(facts) > 0) return { copies, fault: undefined };
  if (isPruned && source === "PeerSnapshot") {
    const fault = `no other member is ready and has the newest blocks. Start one, or restore ${name} from a backup`;
    return { copies, fault: current === 0 ? fault : undefined };
  }
  const other = isPruned ? " or from PeerSnapshot" : "";
  const fault = `no other member that is ready has shown all blocks, so the old ones might be lost. Start such a member, or restore ${name} from a backup${other}`;
  return { copies, fault: whole === 0 ? fault : undefined };
}

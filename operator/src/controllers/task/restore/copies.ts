/** Whether the other members have the blocks that a Restore would take from its member. */

import { ask } from "@timecoin/sdk/client/rpc-client";
import { z } from "zod";
import type { TaskSpec } from "../../../api/task.ts";
import { discardAdvice, discardsOldBlocks } from "../../../desired/storage/retention.ts";
import { resultOrNothing } from "../../../observe/membership/validator-list.ts";
import {
  cannotSync,
  type Facts,
  hasCorruptStore,
  type MemberFacts,
  STALE_MS,
} from "../../../plan/facts.ts";
import { healthOf, validResponse } from "../../../plan/health/health.ts";
import { provenOf } from "../../../plan/health/trusted-block.ts";
import { othersOf } from "../../../plan/keys/external-validators.ts";
import { isReportedHalted } from "../../../plan/permits/tasks.ts";
import { guardsOldBlocks, lacksOldBlocks, mayBeLastCopy } from "../../../plan/storage/copies.ts";
import type { TaskContext } from "../action.ts";

/** Read only until the task starts. */
export interface CopyFindings {
  /** How many other members have every block. */
  readonly othersWithAllBlocks?: number;
  /** How many are ready and have the newest blocks, with or without the old ones. */
  readonly othersWithNewBlocks?: number;
}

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
  { othersWithAllBlocks: whole = 0, othersWithNewBlocks: current = 0 }: CopyFindings,
  subject: MemberFacts,
): Copies {
  const { spec } = facts.network;
  const { name } = subject.member;
  const isPruned = guardsOldBlocks(facts) || discardsOldBlocks(spec);
  const isLast = mayBeLastCopy(facts, subject);
  const copies = isLast ? 0 : isPruned ? current : whole;
  if (source === "Backup" || source === "Bucket") return { copies, fault: undefined };
  // No other source may be left for a member that cannot sync or start. Its old blocks are set aside, not deleted.
  if (isLast && !cannotSync(subject) && !hasCorruptStore(subject)) {
    const fault = `${name} may have the last copy of the old blocks. Let another archive sync, or restore ${name} from a backup. ${discardAdvice(spec)}`;
    return { copies, fault };
  }
  // The external validators have the chain. Too few copies are known, so the member's own is set aside and not deleted.
  if (othersOf(facts) > 0) return { copies, fault: undefined };
  // The last member of a halted chain may have no peer, and a node without peers may not be ready.
  const serves = (each: MemberFacts): boolean =>
    each !== subject &&
    (validResponse(facts, each, STALE_MS)?.height ?? 0) > 0 &&
    (source === "PeerSnapshot" || !lacksOldBlocks(facts, each));
  if (isReportedHalted(facts) && facts.members.some(serves)) return { copies, fault: undefined };
  if (isPruned && source === "PeerSnapshot") {
    const fault = `no other member is ready and has the newest blocks. Start one, or restore ${name} from a backup`;
    return { copies, fault: current === 0 ? fault : undefined };
  }
  const other = isPruned ? " or from PeerSnapshot" : "";
  const fault = `no other member that is ready has shown all blocks, so the old ones might be lost. Start such a member, or restore ${name} from a backup${other}`;
  return { copies, fault: whole === 0 ? fault : undefined };
}

/** Members are probed at different times, so their heights differ by a few blocks. */
const NEAR_BLOCKS = 10;

export async function countCopies({ options, view, task }: TaskContext): Promise<CopyFindings> {
  if (task.status.startTime !== undefined) return {};
  const { key, facts } = view;
  // One Byzantine validator cannot raise the first height. The second is lower if decided blocks are lost.
  const top = Math.min(provenOf(facts).decidedHeight ?? 0, healthOf(facts).height ?? 0);
  const current = facts.members
    .filter(({ member, pod }) => member.name !== task.spec.member && pod?.ready === true)
    .filter((each) => (validResponse(facts, each, STALE_MS)?.height ?? 0) + NEAR_BLOCKS >= top);
  // A member that prunes may still have the header of block 1.
  const whole = current.filter((each) => !lacksOldBlocks(facts, each));
  const hashes = [...options.collector.clientsOf(key)]
    .filter(([name]) => whole.some(({ member }) => member.name === name))
    .map(([, client]) => resultOrNothing(ask(client, "getblockhash", { height: 1 }, z.string())));
  const found = (await Promise.all(hashes)).filter((hash) => hash !== undefined);
  const withBlocks = current.filter(
    (each) => (validResponse(facts, each, STALE_MS)?.height ?? 0) > 0,
  );
  return { othersWithAllBlocks: found.length, othersWithNewBlocks: withBlocks.length };
}

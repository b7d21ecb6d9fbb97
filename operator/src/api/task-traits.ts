/** How the actions of a task differ, for the code that all of them share. */
import type { TaskPermit } from "./task-permit.ts";

interface TaskTraits {
  /** The task has a plan and stops members, so only one such task runs at a time. */
  readonly needsPermit?: true;
  /** The task can lose something, so a user must approve its plan. */
  readonly needsApproval?: true;
  /** A repair does not wait for a rollout or a join, which may be waiting for that repair. */
  readonly repairs?: "Member" | "Chain";
  /** The member gains nothing from the task, so the task never keeps down a member that the chain needs. */
  readonly onlyReads?: true;
  /** The member's blocks are deleted or set aside. */
  readonly replacesChain?: true;
  /** The member's data and sign state go to another claim, and nothing is lost. */
  readonly movesData?: true;
  /** The member starts with a second key. */
  readonly changesKey?: true;
}

const TRAITS: Readonly<Record<TaskPermit["action"], TaskTraits>> = {
  Backup: {},
  Snapshot: { needsPermit: true, onlyReads: true },
  RotateKey: { needsPermit: true, changesKey: true },
  Move: { needsPermit: true, repairs: "Member", movesData: true },
  Restore: { needsPermit: true, needsApproval: true, repairs: "Member", replacesChain: true },
  RecoverQuorum: { needsPermit: true, needsApproval: true, repairs: "Chain" },
};

export const traitsOf = ({ action }: Pick<TaskPermit, "action">): TaskTraits => TRAITS[action];

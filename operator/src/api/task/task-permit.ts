/** What a TimeCoinNetwork says of tasks: which one holds its permit, and which members have no pod for it. */
import { z } from "zod";
import { dateTime } from "../schema-parts.ts";

export const TaskAction = z.enum(["RotateKey", "Snapshot", "Restore", "RecoverQuorum"]);

export const memberNames = (what: string) => z.array(z.string().max(32)).max(100).describe(what);

export const TaskPermitSchema = z
  .object({
    name: z.string().max(253).describe("Name of the TimeCoinTask"),
    uid: z.string().max(64).describe("Its UID"),
    action: TaskAction.describe("What it does"),
    members: memberNames("The members that it works on"),
    held: memberNames("Of these, the ones that have no pod now"),
    bySnapshot: z.boolean().optional().describe("Its member starts from a snapshot of its peers"),
    nextKeyNumber: z
      .int()
      .min(2)
      .optional()
      .describe("Its member starts with the key of this number beside its own"),
    isRotating: z
      .boolean()
      .optional()
      .describe("The change of a key may be on its way to the chain"),
    endsAt: dateTime
      .optional()
      .describe("When the permit ends, where its task was deleted in that time"),
  })
  .describe(
    "The permit of the task that runs. Rollouts, scaling, experiments and drains wait for it",
  );

export type TaskPermit = z.output<typeof TaskPermitSchema>;

interface WithPermit {
  readonly status: { readonly task?: TaskPermit | undefined };
}

/** Whether the member must have no pod now, by the permit as it is written. */
export const isHeldByTask = ({ status }: WithPermit, member: string): boolean =>
  status.task?.held.includes(member) === true;

/** The number of the key that a validator's pod holds beside its own; undefined outside of a rotation. */
export function nextKeyNumberOf(
  { status: { task } }: WithPermit,
  { name, keyNumber = 1 }: { readonly name: string; readonly keyNumber?: number | undefined },
): number | undefined {
  const isNext = task?.nextKeyNumber === keyNumber + 1 && task.members.includes(name);
  return isNext ? keyNumber + 1 : undefined;
}

/** Whether a task has emptied the member's chain, and lets it start from a snapshot of its peers. */
export const isRestoredBySnapshot = ({ status: { task } }: WithPermit, member: string): boolean =>
  task?.bySnapshot === true && task.members.includes(member);

/** What the status of a network says of the task that holds its permit. Pure. */
import type { TaskPermit } from "../../api/task/task-permit.ts";
import { type Facts, isValidator } from "../facts.ts";

/** The message of the condition Progressing. */
export function progressOf(facts: Facts, permit: TaskPermit): string {
  const { name, uid, action, members, held } = permit;
  const holder = facts.tasks.find((each) => each.uid === uid);
  const state = holder?.status.conditions?.find(({ type }) => type === "Complete");
  const what = `${action} of ${members.join(", ")}`;
  const reported =
    holder === undefined
      ? `is deleted or over. ${whyKept(facts, permit)}`
      : state?.reason === "Failed"
        ? `has failed (${what}): ${state.message}`
        : `runs: ${what}`;
  return [`task ${name} ${reported}`, ...rpcWarnings(facts, held)].join(". ");
}

/** A permit outlives its task while a worker pod exists, or a key change may be in flight. */
function whyKept({ workers }: Facts, { uid, members, endsAt }: TaskPermit): string {
  const worker = workers.find(({ task }) => task === uid);
  return worker === undefined
    ? `The change of the key may be on its way to the chain. So ${members.join(", ")} keeps both keys, and other changes wait, until ${endsAt}`
    : `The network waits until its pod ${worker.name} is gone`;
}

/** A warning if stopping these members leaves the RPC Service without endpoints. */
export function rpcWarnings({ network, members }: Facts, stopped: readonly string[]): string[] {
  const servers = members.filter((each) => !isValidator(each)).map(({ member }) => member.name);
  const isDown = servers.length > 0 && servers.every((name) => stopped.includes(name));
  return isDown && network.spec.expose.rpc.servedBy === "FullNodes"
    ? [`RPC is down while ${servers.join(", ")} is stopped, because no other full node serves it.`]
    : [];
}

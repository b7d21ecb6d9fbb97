/** `backup`: creates a Backup task and waits for its end. Also the lines of `status` about backups. */
import { setTimeout as pause } from "node:timers/promises";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { TASK_KIND, TaskStatusSchema } from "../../api/task.ts";
import { ownTask } from "../../desired/task/own-task.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { KubeObject } from "../../kube/types.ts";
import { PluginError } from "../errors.ts";
import type { Output } from "../output.ts";
import { conditionIn, NETWORKS, networkBy, type View, warningsOf } from "../view.ts";

const POLL_MS = 2_000;
/** A minute. The backup exists even if the operator stops before it has written the status. */
const STATUS_POLLS = 30;

function refuseIfImpossible(network: TimeCoinNetwork): void {
  const { name, spec } = network;
  if (spec.backup === undefined)
    throw new PluginError("PLUGIN_USAGE", `${name} has no spec.backup, which names the bucket`);
  if (spec.paused || spec.suspend)
    throw new PluginError("PLUGIN_USAGE", `${name} is ${spec.paused ? "paused" : "suspended"}`);
}

/** The user's next command, such as `check-keys --backup`, takes the newest backup from the network's status. */
async function untilInStatus({ kubectl, network }: View, id = ""): Promise<void> {
  for (let polls = 0; polls < STATUS_POLLS; polls++) {
    const { status } = await networkBy(kubectl, ["get", NETWORKS, network.name]);
    // An id begins with the time of its last block.
    if ((status.backup?.last?.id ?? "") >= id) return;
    await pause(POLL_MS);
  }
}

export async function backUp(view: View): Promise<Output> {
  const { kubectl, network } = view;
  refuseIfImpossible(network);
  const name = `${network.name}-backup-${rfc3339(Date.now()).replaceAll(/\D/g, "")}`;
  const input = JSON.stringify(ownTask(network, name, { action: "Backup" }));
  await kubectl.run(["create", "--filename=-"], { input });
  for (;;) {
    const text = await kubectl.run(["get", KINDS[TASK_KIND].plural, name, "--output=json"]);
    const status = TaskStatusSchema.parse((JSON.parse(text) as KubeObject).status ?? {});
    const { reason, message } = conditionIn(status, "Complete") ?? {};
    if (reason === "Done") {
      const { backup, deletionFailure } = status;
      await untilInStatus(view, backup?.id);
      const value = { network: network.name, task: name, backup, deletionFailure };
      return { value, lines: [`${network.name}: ${message}`] };
    }
    if (reason === "Refused" || reason === "Failed")
      throw new PluginError("PLUGIN_BACKUP_FAILED", `task ${name}: ${message}`);
    const [warning] = reason === undefined ? warningsOf(network) : [];
    if (warning?.includes("no operator") === true)
      throw new PluginError("PLUGIN_BACKUP_FAILED", `task ${name} has not started; ${warning}`);
    await pause(POLL_MS);
  }
}

export function backupLines({ backup, restore, restorable }: TimeCoinNetwork["status"]) {
  const { last, nextRunAt, shipped, continuous, loading, earliestTime, latestTime } = backup ?? {};
  const size = last && `${(last.sizeBytes / 2 ** 20).toFixed(1)} MiB`;
  const lowest = loading?.members.map(({ name, lowestBlock }) => `${name} is at ${lowestBlock}`);
  return [
    [
      "restorable",
      backup &&
        restorable &&
        `${restorable}${earliestTime ? `, from ${earliestTime} to ${latestTime}` : ""}`,
    ],
    ["backup", last && `height ${last.height}, ${size}, verified at ${last.verifiedAt}`],
    ["backup id", last?.id],
    ["backup hash", last?.hash],
    ["next backup", nextRunAt],
    ["shipped", shipped && `up to height ${shipped.height} of ${shipped.blockTime}`],
    [
      "backup lag",
      continuous && [`${continuous.lagSeconds} s`, continuous.message ?? []].flat().join("; "),
    ],
    [
      "old blocks",
      loading &&
        `${loading.blocksLeft} left to load, in all members together (${lowest?.join(", ")}); ${loading.failure?.message ?? loading.message}`,
    ],
    [
      "restore",
      restore?.state === "Restored" || restore?.state === "NotNeeded" ? restore.message : undefined,
    ],
  ];
}

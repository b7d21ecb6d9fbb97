/** The pods of a Move task, and its transfer claim. The pods need no key, genesis or configuration. */

import type { Manifest } from "../../api/manifest.ts";
import type { TimeCoinTask } from "../../api/task.ts";
import type { BuildContext } from "../../desired/context.ts";
import { pruneProtected } from "../../desired/keys/prune-protection.ts";
import { NOT_BACKED_UP, networkLabels } from "../../desired/labels.ts";
import { DATA_FOLDER } from "../../desired/member/paths.ts";
import { claimName, type Member, transferName } from "../../desired/names.ts";
import { claim, withSize } from "../../desired/storage/claim.ts";
import { imageName, pinned } from "../../desired/upgrade/member-image.ts";
import { REPORT_FILE, taskPod, workerName } from "./worker-pod.ts";

/** Out of the member's old claim, or into its new one. */
export type Leg = "out" | "in";

const TRANSFER_FOLDER = "/transfer";

export const moverName = (task: TimeCoinTask, member: Member, leg: Leg): string =>
  `${workerName(task, member)}-${leg}`;

/** It runs the spec's image, because a halted chain cannot be upgraded to one that has the command. */
export function moverPod(
  context: BuildContext,
  task: TimeCoinTask,
  member: Member,
  leg: Leg,
): Manifest {
  const { network } = context;
  const [from, to] =
    leg === "out" ? [DATA_FOLDER, TRANSFER_FOLDER] : [TRANSFER_FOLDER, DATA_FOLDER];
  const volume = (name: string, nameOf: typeof claimName) => ({
    name,
    persistentVolumeClaim: { claimName: nameOf(network.name, member.name) },
  });
  const pod = taskPod(context, task, {
    member,
    isCheck: false,
    isBound: true,
    image: pinned(network, imageName(network.spec.image)),
    annotations: {},
    container: {
      args: ["chain", "move", "--data-dir", from, "--to", to, "--report-file", REPORT_FILE],
      volumeMounts: [
        { name: "data", mountPath: DATA_FOLDER },
        { name: "transfer", mountPath: TRANSFER_FOLDER },
      ],
    },
    spec: { volumes: [volume("data", claimName), volume("transfer", transferName)] },
  });
  return { ...pod, metadata: { ...pod.metadata, name: moverName(task, member, leg) } };
}

/** It has no owner, so it outlives its task and its network. A restored copy would have an old sign state. */
export function transferClaim(
  context: BuildContext,
  { spec, status }: TimeCoinTask,
  member: Member,
): Manifest {
  const { name: network, namespace } = context.network;
  const storageClassName = spec.move?.transferClassName;
  const own = withSize(claim(context, member, ""), status.plan?.size ?? "");
  const labels = { ...networkLabels(network), ...NOT_BACKED_UP };
  return pruneProtected({
    ...own,
    metadata: { name: transferName(network, member.name), namespace, labels },
    spec: { ...own.spec, ...(storageClassName === undefined ? {} : { storageClassName }) },
  });
}

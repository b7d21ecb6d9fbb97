/** Performs the actions of move-steps.ts. Each is idempotent, and names the UID of the claim that it changes. */

import type { TimeCoinTask } from "../../api/task.ts";
import { memberManifests } from "../../desired/desired.ts";
import { SIGNS_FOR_ANNOTATION, TAKEN_FROM_ANNOTATION } from "../../desired/labels.ts";
import { transferName } from "../../desired/names.ts";
import { KINDS } from "../../kube/kinds.ts";
import { refuseUnowned } from "../../observe/by-name.ts";
import { FIELD_MANAGER } from "../../observe/drift/drift.ts";
import type { MemberFacts } from "../../plan/facts.ts";
import { contextOf, type NetworkView } from "../shared/build.ts";
import { deleteClaim } from "../shared/guards.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { type Leg, moverPod, transferClaim } from "./move-pod.ts";

export type MoveAction = { readonly subject: MemberFacts } & (
  | { readonly kind: "MakeTransfer" | "MarkTransfer" | "MakeLargerClaim" | "DeleteTransfer" }
  | { readonly kind: "StartMover"; readonly leg: Leg }
);

const CLAIM = KINDS.PersistentVolumeClaim;

/** Returns the note for an Event, if there is one. */
export async function performMove(
  options: ReconcileOptions,
  view: NetworkView,
  task: TimeCoinTask,
  act: MoveAction,
): Promise<string | undefined> {
  const { http } = options;
  const context = contextOf(options, view);
  const { name: network, namespace } = context.network;
  const { member, transfer } = act.subject;
  const { genesisHash = "", deletesClaim, size } = task.status.plan ?? {};
  const name = transferName(network, member.name);
  const uid = transfer?.uid ?? "";
  switch (act.kind) {
    case "MakeTransfer": {
      const claim = transferClaim(context, task, member);
      if ((await refuseUnowned(http, claim)) !== undefined) return undefined;
      await http.create(CLAIM, claim);
      return `created claim ${name}`;
    }
    case "StartMover": {
      const pod = moverPod(context, task, member, act.leg);
      if ((await refuseUnowned(http, pod)) !== undefined) return undefined;
      await http.create(KINDS.Pod, pod);
      return `started pod ${pod.metadata.name}`;
    }
    case "MarkTransfer": {
      const annotations = {
        [TAKEN_FROM_ANNOTATION]: deletesClaim,
        [SIGNS_FOR_ANNOTATION]: genesisHash,
      };
      await http.mergePatch({ kind: CLAIM, namespace, name }, { metadata: { uid, annotations } });
      return `claim ${name} holds the data of ${member.name}`;
    }
    case "MakeLargerClaim": {
      const { claim } = memberManifests(context, member, genesisHash, size);
      await http.apply(CLAIM, claim, { fieldManager: FIELD_MANAGER });
      return `created claim ${claim.metadata.name} with ${size}`;
    }
    case "DeleteTransfer":
      await deleteClaim(options, { namespace, name, uid });
      return `deleted claim ${name}`;
  }
}

/** The controller that keeps this operator's name in the status of the networks that it serves, or reports who does. */
import { type NetworkHead, parseNetworkHead } from "../../api/network.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import type { Reconcile } from "../../kube/controller/controller.ts";
import type { KubeObject } from "../../kube/types.ts";
import { writeOperator } from "../network/report.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { type Serving, TAKEOVER_MS } from "./serving.ts";

const AGAIN = { requeueAfterMs: 5_000 };

export function servingReconcile(options: ReconcileOptions, serving: Serving): Reconcile {
  /** By the key of the network: the UID and the other operator that an Event has named. */
  const reported = new Map<string, string>();
  return async (key) => {
    const object = options.reflectors.TimeCoinNetwork.store.get(key);
    const network = parseNetworkHead(object);
    if (object === undefined || network?.spec.operatorClass !== options.operatorClass) {
      reported.delete(key);
      return serving.isLeftToOther(key) ? AGAIN : {};
    }
    const turn = serving.turnFor(network);
    if (turn.kind === "StandBack") {
      const subject = `${network.uid} ${turn.other}`;
      if (reported.get(key) !== subject) reportOther(options, object, serving, turn.other);
      reported.set(key, subject);
      return AGAIN;
    }
    reported.delete(key);
    const isDue = turn.kind === "Record" || (turn.kind === "Serve" && turn.isRenewalDue);
    if (!isDue || !(await record(options, serving, { network, object }))) return AGAIN;
    if (turn.kind === "Record" && turn.from !== undefined) {
      const note = `the operator in namespace ${serving.namespace} serves this network now: ${turn.from} has not written its status for ${TAKEOVER_MS / 60_000} minutes`;
      const event = { type: "Normal", reason: "TakenOver", action: "Serve" } as const;
      options.events.record({ regarding: object, note, ...event });
    }
    return AGAIN;
  };
}

async function record(
  options: ReconcileOptions,
  serving: Serving,
  subject: { readonly network: NetworkHead; readonly object: KubeObject },
): Promise<boolean> {
  const operator = { namespace: serving.namespace, renewedAt: rfc3339(options.clock.epochMs()) };
  const isStored = await writeOperator(options, subject, operator);
  if (isStored) serving.recorded(subject.network);
  return isStored;
}

function reportOther(
  { events, operatorClass }: ReconcileOptions,
  regarding: KubeObject,
  { namespace }: Serving,
  other: string,
): void {
  const note = `the operator in namespace ${namespace} leaves this network alone: ${other} serves it, and has the same class "${operatorClass}". Uninstall one of them, or give each its own operatorClass`;
  const event = { type: "Warning", reason: "ServedByAnotherOperator", action: "Serve" } as const;
  events.record({ regarding, note, ...event });
}

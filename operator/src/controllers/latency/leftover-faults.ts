/**
 * Ends the faults that a dead runner has left in the members. They would expire after their step, but until then the
 * network is not at rest, so no experiment or rollout could start.
 */

import { isOfExperiment, RUNNER_FILES } from "@timecoin/chaos/plan/runner-protocol";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { callAdmin } from "@timecoin/sdk/client/admin-client";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { chaosSecretName } from "../../desired/names.ts";
import { adminPortOf } from "../../desired/ports.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import { eachLimited } from "../../kube/each-limited.ts";
import { KINDS } from "../../kube/kinds.ts";
import { hostOf, memberPods } from "../shared/member-pods.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { fullNodesOf, validatorsOf } from "../shared/validators.ts";

const PARALLEL = 8;

/** Does nothing while an experiment has the permit. A member that fails is tried again later. */
export async function endLeftoverFaults(
  options: ReconcileOptions,
  key: string,
  network: TimeCoinNetwork,
): Promise<void> {
  if (network.status.experiment !== undefined) return;
  const { reflectors, collector, http, backoff, actionLog } = options;
  const { name, namespace, spec } = network;
  const secret = { kind: KINDS.Secret, namespace, name: chaosSecretName(name) };
  const pods = Object.entries(memberPods(reflectors, network));
  await eachLimited(pods, PARALLEL, async ([member, { uid, address }]) => {
    const left =
      collector.responseOf(key, member, uid)?.status?.faults?.filter(isOfExperiment) ?? [];
    if (address === undefined || left.length === 0) return;
    // The token is sent only to a node that proves this identity.
    const members = [...validatorsOf(reflectors, network), ...fullNodesOf(reflectors, network)];
    const nodeId = members.find((one) => one.name === member)?.nodeId;
    if (nodeId === undefined) return;
    const url = `https://${hostOf(address)}:${adminPortOf(spec.chain.profile)}`;
    const end = async (): Promise<void> => {
      try {
        const token = atob((await http.get(secret)).data?.[RUNNER_FILES.token] ?? "");
        const access = { url, nodeId, token };
        for (const { id } of left)
          await callAdmin(access, { method: "DELETE", path: `/faults/${encodeURIComponent(id)}` });
      } catch (error) {
        throw new TerminalError(`a fault of ${member} could not be ended: ${reasonOf(error)}`);
      }
      actionLog.did("ended a fault", { network: key, member, reason: "its experiment is over" });
    };
    const action = { what: `end the faults of ${member} of network ${key}`, intent: uid };
    // The backoff logs a failure, and delays the next attempt.
    await backoff.run(action, end).catch(() => undefined);
  });
}

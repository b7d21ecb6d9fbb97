/**
 * Applies `spec.latency` to the validators (docs/design/experiments.md#regions). It is a separate controller, so that
 * an unresponsive member does not delay the reconcile of its network.
 */

import { MAX_FAULT_MS } from "@timecoin/chaos/plan/fault-spec";
import { latencyRules } from "@timecoin/chaos/plan/regions";
import { LATENCY_PREFIX, RUNNER_FILES } from "@timecoin/chaos/plan/runner-protocol";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { type AdminCall, callAdmin } from "@timecoin/sdk/client/admin-client";
import { parseNetwork, type TimeCoinNetwork } from "../../api/network.ts";
import { intentHash } from "../../desired/intent-hash.ts";
import { hasFaultInjection } from "../../desired/keys/chaos-secret.ts";
import { chaosSecretName } from "../../desired/names.ts";
import { adminPortOf } from "../../desired/ports.ts";
import {
  type Reconcile,
  type ReconcileResult,
  TerminalError,
} from "../../kube/controller/controller.ts";
import { eachLimited } from "../../kube/each-limited.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { NodeResponse } from "../../observe/health/node-probe.ts";
import { latencyFault } from "../../plan/membership/regions.ts";
import { hostOf, memberPods } from "../shared/member-pods.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { validatorsOf } from "../shared/validators.ts";
import { endLeftoverFaults } from "./leftover-faults.ts";

const CHECK_INTERVAL_MS = 3_000;
const PARALLEL = 8;

/**
 * The calls that replace a member's listed faults with these rules. Old rules are deleted first, or delays would add
 * up.
 */
export function latencyCalls(
  rules: readonly object[],
  listed: NonNullable<NodeResponse["faults"]>,
  nowMs: number,
): readonly AdminCall[] {
  const wanted = new Map(
    rules.map((rule) => [LATENCY_PREFIX + intentHash(rule).slice(0, 16), rule]),
  );
  const old = listed.filter(({ id }) => id.startsWith(LATENCY_PREFIX) && !wanted.has(id));
  const lasting = listed.filter(({ endsAtMs }) => endsAtMs - nowMs > MAX_FAULT_MS / 2);
  const due = [...wanted].filter(([name]) => lasting.every(({ id }) => id !== name));
  return [
    ...old.map(
      ({ id }): AdminCall => ({ method: "DELETE", path: `/faults/${encodeURIComponent(id)}` }),
    ),
    ...due.map(
      ([id, network]): AdminCall => ({
        method: "PUT",
        path: `/faults/${id}`,
        body: { ttlMs: MAX_FAULT_MS, network },
      }),
    ),
  ];
}

/** The responding validators that lack their rules. */
function workOf(
  { reflectors, collector, clock }: ReconcileOptions,
  key: string,
  network: TimeCoinNetwork,
) {
  const { latency, chain } = network.spec;
  // The Accepted condition reports the fault. The members keep their current rules.
  if (latencyFault(network.spec) !== undefined) return [];
  const validators = validatorsOf(reflectors, network);
  const pods = memberPods(reflectors, network);
  return validators.flatMap((member) => {
    const { uid = "", address } = pods[member.name] ?? {};
    const listed = collector.responseOf(key, member.name, uid)?.status?.faults;
    if (address === undefined || listed === undefined) return [];
    const rules = latency === undefined ? [] : latencyRules(latency, member, validators);
    const calls = latencyCalls(rules, listed, clock.epochMs());
    const url = `https://${hostOf(address)}:${adminPortOf(chain.profile)}`;
    return calls.length === 0 ? [] : [{ ...member, uid, url, calls }];
  });
}

export function latencyReconcile(options: ReconcileOptions): Reconcile {
  return async (key) => {
    try {
      const result = await keepLatency(options, key);
      options.latencyFailures.forget(key);
      return result;
    } catch (error) {
      if (!(error instanceof TerminalError)) throw error;
      options.latencyFailures.note(key, error.message);
      // Not rethrown, so that the other members are still checked at the usual interval.
      return { requeueAfterMs: CHECK_INTERVAL_MS };
    }
  };
}

/** @throws TerminalError of the first member that did not take its rules. */
async function keepLatency(options: ReconcileOptions, key: string): Promise<ReconcileResult> {
  const regarding = options.reflectors.TimeCoinNetwork.store.get(key);
  const parsed = parseNetwork(regarding);
  if (regarding === undefined || !parsed.ok || !hasFaultInjection(parsed.network)) return {};
  const { network } = parsed;
  if (network.spec.operatorClass !== options.operatorClass || network.spec.paused) return {};
  await endLeftoverFaults(options, key, network);
  const work = workOf(options, key, network);
  if (work.length === 0) return { requeueAfterMs: CHECK_INTERVAL_MS };
  const secret = {
    kind: KINDS.Secret,
    namespace: network.namespace,
    name: chaosSecretName(network.name),
  };
  let read: Promise<KubeObject> | undefined;
  const setLatency = async ({ name, nodeId, region, url, calls }: (typeof work)[number]) => {
    try {
      read ??= options.http.get(secret);
      const token = atob((await read).data?.[RUNNER_FILES.token] ?? "");
      for (const one of calls) await callAdmin({ url, nodeId, token }, one);
      const reason = region === undefined ? "the spec has no latency" : `it is in ${region}`;
      options.actionLog.did("set the latency of a member", { network: key, member: name, reason });
    } catch (error) {
      const note = `${name} did not take spec.latency: ${reasonOf(error)}; it will be retried`;
      options.events.record({
        regarding,
        type: "Warning",
        reason: "LatencyNotSet",
        action: "SetLatency",
        note,
      });
      throw new TerminalError(note);
    }
  };
  await eachLimited(work, PARALLEL, (member) => {
    const what = `set the latency of ${member.name} of network ${key}`;
    const intent = `${member.uid}/${network.generation}`;
    return options.backoff.run({ what, intent }, () => setLatency(member));
  });
  return { requeueAfterMs: CHECK_INTERVAL_MS };
}

/**
 * The network controller's part in experiments (docs/design/experiments.md#in-a-cluster): it maintains their Secret,
 * and evicts the members that the permit holds down. controllers/chaos runs the experiment itself.
 */

import { type HeldDown, RUNNER_FILES } from "@timecoin/chaos/plan/runner-protocol";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import type { NetworkHead } from "../../../api/network.ts";
import { chaosSecret, hasFaultInjection } from "../../../desired/keys/chaos-secret.ts";
import { chaosSecretName, workloadName } from "../../../desired/names.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { isConflict, isNotFound } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { fileIn } from "../../../observe/keys/key-custody.ts";
import { isLeftover } from "../../../observe/object-facts.ts";
import { childrenOf } from "../../../observe/stores.ts";
import { heldDown } from "../../../plan/permits/experiments.ts";
import type { NetworkView } from "../../shared/build.ts";
import { contextOf } from "../../shared/build.ts";
import { wouldComeBack } from "../../shared/guards.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";

/** Never 0: the API server would forget a pod whose process may still run. */
const KILL = { gracePeriodSeconds: 1 };

async function secretOf(options: ReconcileOptions, view: NetworkView): Promise<KubeObject> {
  const { http, randomBytes, actionLog } = options;
  const { name: network, namespace } = view.facts.network;
  const name = chaosSecretName(network);
  const found = await readIfThere(http, { kind: KINDS.Secret, namespace, name });
  if (found !== undefined) return found;
  const [token, key] = [toHex(randomBytes(32)), formatSeed(randomBytes(32))];
  const made = await http.create(KINDS.Secret, chaosSecret(contextOf(options, view), token, key));
  const act = { network: view.key, object: `Secret ${name}`, reason: "it was missing" };
  actionLog.did("created the admin token and the load key", act);
  return made;
}

/** No pod starts without the admin token. So while a pod waits, the Secret is checked, and recreated if it is gone. */
export async function keepChaosSecret(options: ReconcileOptions, view: NetworkView): Promise<void> {
  const { network, members } = view.facts;
  if (hasFaultInjection(network) && members.some(({ pod }) => pod?.running === false))
    await secretOf(options, view);
}

/** The address that a new genesis funds for loads; undefined if it allows no faults. */
export async function loadAddress(
  options: ReconcileOptions,
  view: NetworkView,
): Promise<string | undefined> {
  const { network } = view.facts;
  if (!hasFaultInjection(network)) return undefined;
  const secret = await secretOf(options, view);
  const file = fileIn(secret, RUNNER_FILES.loadKey);
  if (!file.ok || isLeftover(secret, network)) {
    const reason = file.ok ? "belongs to an earlier network" : file.reason;
    throw new TerminalError(
      `Secret ${secret.metadata.name} ${reason}: delete it, and it is recreated`,
    );
  }
  return addressOf(publicKeyOf(file.seed), addressNetworkOf(network.spec.chain.profile));
}

/**
 * Takes the members down that the permit holds down, one after the other. The reconcile that wrote the permit has taken
 * them out of the disruption budget.
 *
 * The pod is evicted first: without a replica the StatefulSet would delete it with the full grace period. The replica
 * goes right after that. Otherwise a new pod could start while the others are still being evicted.
 */
export async function takeDown(
  options: ReconcileOptions,
  view: NetworkView,
  { decision, object, refusals }: Work,
): Promise<void> {
  const written = (decision.experiment?.down ?? []).filter(({ member }) =>
    heldDown(view.facts.network).includes(member),
  );
  for (const down of written) {
    await evictFor(options, view, decision.experiment, down);
    const workload = view.workloads.get(down.member);
    if (workload !== undefined && decision.applyWorkloads.includes(down.member))
      await refusals.isDone(applyOne(options, object, workload.statefulSet));
  }
}

async function evictFor(
  options: ReconcileOptions,
  view: NetworkView,
  experiment: Work["decision"]["experiment"],
  { member, action }: HeldDown[number],
): Promise<void> {
  const { network, members } = view.facts;
  const pod = members.find((each) => each.member.name === member)?.pod;
  if (pod === undefined || pod.deleting) return;
  // Throwing ends the reconcile, so the StatefulSet keeps its replica too.
  if (!(await wouldComeBack(options, view, member)))
    throw new Error(`the claim, key or genesis of ${member} is being deleted, so its pod stays`);
  const ref = { namespace: network.namespace, name: pod.name };
  try {
    const act = {
      what: `evict pod ${ref.namespace}/${ref.name}`,
      intent: `${pod.uid}/${experiment?.uid}`,
    };
    await options.backoff.run(act, () =>
      options.http.evict(ref, { uid: pod.uid, ...(action === "Kill" ? KILL : {}) }),
    );
  } catch (error) {
    if (!isNotFound(error) && !isConflict(error)) throw error;
  }
  const reason = `${action} of experiment ${experiment?.name}`;
  options.actionLog.did("evicted a pod", { network: view.key, member, reason });
}

/**
 * Scales the members that an experiment held down back up. Needed while the spec is refused, unreadable or paused,
 * because no workload is applied then.
 */
export async function restoreReplicas(
  { http, reflectors }: ReconcileOptions,
  network: NetworkHead,
): Promise<void> {
  if (network.spec.suspend) return;
  const statefulSets = childrenOf(reflectors, "StatefulSet", network);
  const names = heldDown(network).map((member) => workloadName(network.name, member));
  for (const name of names.filter((each) => statefulSets.has(each))) {
    const ref = { kind: KINDS.StatefulSet, namespace: network.namespace, name };
    await http.mergePatch(ref, { spec: { replicas: 1 } });
  }
}

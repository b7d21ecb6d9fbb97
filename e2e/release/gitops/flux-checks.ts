// The part of gitops.test.ts in which Flux owns a network. A change of the HelmRelease takes the place of a commit.

import { expect } from "vitest";
import { logPath } from "../../../tools/cluster/cache.ts";
import type { ControllerProgram } from "../../../tools/cluster/packages/controller-programs.ts";
import { KubeAccess } from "../../../tools/network/kube-access.ts";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { untilEqual, WAIT_MS } from "../../bench/clusters/steps.ts";
import { SMALL_TEMPLATE } from "../../harness/network/small-network.ts";
import { CHART_REF, startFlux } from "./flux.ts";

const NAME = "synced";
/** Two values of `spec.upgrade.observe`, a field whose change restarts no member. */
const IN_GIT = "60s";
const BY_HAND = "5s";

interface ReadyCondition {
  readonly type: string;
  readonly reason: string;
  readonly message: string;
}

function releaseOf(namespace: string, image: InstalledProduct): object {
  const spec = {
    image,
    chain: { id: NAME, profile: "Devnet" },
    validators: { replicas: 1, allowNoFaultTolerance: true },
    upgrade: { observe: IN_GIT },
    template: SMALL_TEMPLATE,
  };
  return {
    apiVersion: "helm.toolkit.fluxcd.io/v2",
    kind: "HelmRelease",
    metadata: { name: NAME },
    spec: {
      chartRef: CHART_REF,
      releaseName: NAME,
      targetNamespace: namespace,
      storageNamespace: namespace,
      interval: "10s",
      driftDetection: { mode: "enabled" },
      values: { spec },
    },
  };
}

const patchSpec = (kube: KubeAccess, kind: string, spec: object) =>
  kube.run(["patch", kind, NAME, "--type=merge", "-p", JSON.stringify({ spec })]);

/** The release's condition Ready, once Flux has finished the current generation. */
function outcome(flux: KubeAccess): Promise<ReadyCondition> {
  const probe = async () => {
    const { metadata, status = {} } = (await flux.find("helmrelease", NAME)) ?? {};
    const conditions = (status["conditions"] ?? []) as readonly ReadyCondition[];
    const ready = conditions.find(({ type }) => type === "Ready");
    const isCurrent = status["observedGeneration"] === metadata?.generation;
    return isCurrent && ready !== undefined && ready.reason !== "Progressing"
      ? { done: ready }
      : { waiting: JSON.stringify(conditions) };
  };
  return waitFor(`Flux's release (log: ${logPath("helm-controller")})`, WAIT_MS, probe, 2_000);
}

async function commit(flux: KubeAccess, values: object): Promise<ReadyCondition> {
  await patchSpec(flux, "helmrelease", { suspend: false, values });
  return await outcome(flux);
}

async function checkManualChanges(kube: KubeAccess, flux: KubeAccess): Promise<void> {
  const changeByHand = () => patchSpec(kube, "tcn", { upgrade: { observe: BY_HAND } });
  const live = async () =>
    (await kube.run(["get", "tcn", NAME, "-o=jsonpath={.spec.upgrade.observe}"])).stdout;
  const isObserved = async (): Promise<boolean> => {
    const { metadata, status } = (await flux.find("helmrelease", NAME)) ?? {};
    return status?.["observedGeneration"] === metadata?.generation;
  };
  const upgradeAfterManualChange = async (values: object) => {
    await patchSpec(flux, "helmrelease", { suspend: true });
    // A release that is suspended while Flux corrects drift keeps the reason Progressing.
    await untilEqual("Flux has seen the suspension", isObserved, true);
    await changeByHand();
    return [(await commit(flux, values)).reason, await live()];
  };
  const unrelated = { spec: { expose: { rpc: { annotations: { team: "a" } } } } };
  expect
    .soft(await upgradeAfterManualChange(unrelated), "Flux: an upgrade reverts a manual change")
    .toEqual(["UpgradeSucceeded", IN_GIT]);
  await changeByHand();
  await untilEqual("Flux corrects drift", live, IN_GIT);
  expect
    .soft(
      await upgradeAfterManualChange({ keepManualChanges: true }),
      "Flux: with keepManualChanges, an upgrade keeps the change",
    )
    .toEqual(["UpgradeSucceeded", BY_HAND]);
  await commit(flux, { keepManualChanges: null });
  expect
    .soft(await live(), "Flux: the next upgrade drops a change that was merged")
    .toEqual(IN_GIT);
}

/** Leaves the network running in the namespace of `kube`. */
export async function checkFlux(
  kube: KubeAccess,
  product: InstalledProduct,
  program: ControllerProgram,
): Promise<void> {
  // In the network's namespace, the finalizer of an interrupted run's release would block the next run's cleanup.
  const flux = new KubeAccess(kube.cluster, `${kube.namespace}-flux`);
  await using _controller = await startFlux(flux, program);
  await flux.apply(releaseOf(kube.namespace, product));
  const installed = await outcome(flux);
  const readiness = '-o=jsonpath={.status.conditions[?(@.type=="Ready")].status}';
  const pod = await kube.run(["get", `pod/${NAME}-val-0-0`, "--ignore-not-found", readiness]);
  expect
    .soft([installed.reason, pod.stdout], "Flux: the installation waits for the validator")
    .toEqual(["InstallSucceeded", "True"]);
  await checkManualChanges(kube, flux);
  // Only the operator refuses this setting, which belongs in spec.logLevel.
  const settings = { log: { level: "debug" } };
  const { message } = await commit(flux, { spec: { template: { settings } } });
  expect
    .soft(message.includes("status: 'Failed'") || message, "Flux: a refused spec fails the release")
    .toBe(true);
  const corrected = await commit(flux, { spec: { template: { settings: null } } });
  expect
    .soft(corrected.reason, "Flux: the corrected spec ends the failure")
    .toEqual("UpgradeSucceeded");
}

/**
 * The runner of one experiment: started once, polled every second, and stopped after the verdict. It begins only at the
 * first poll, which follows the write of its start time to the status. So an operator crash never runs an experiment
 * twice.
 */

import { timesOf } from "@timecoin/chaos/plan/changes";
import {
  MAX_ANSWER_BYTES,
  RUNNER_PORT,
  RunnerAnswer,
  type RunnerRequest,
} from "@timecoin/chaos/plan/runner-protocol";
import { boundedText } from "@timecoin/sdk/client/rpc-client";
import type { TimeCoinChaos } from "../../api/chaos.ts";
import type { Manifest } from "../../api/manifest.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { RUNNER_LABEL } from "../../desired/labels.ts";
import { podOf as trialPodOf } from "../../desired/validation/sample-objects.ts";
import { isAlreadyExists, isNotFound, KubeError } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import { describeRefusal, isRefusal } from "../../kube/refusal.ts";
import type { KubeObject } from "../../kube/types.ts";
import { podAddressOf, podFactsOf } from "../../observe/object-facts.ts";
import { permitMsOf } from "../../plan/permits/experiments.ts";
import { upgradeStateOf } from "../../plan/upgrade/test-progress.ts";
import { endsOf, hostOf, memberPods, withoutReplica } from "../shared/member-pods.ts";
import { fullNodesOf, validatorsOf } from "../shared/validators.ts";
import { keepMeshObjects, meshObjects, meshStateOf } from "./chaos-mesh.ts";
import { runnerJob, runnerName, runnerPolicy } from "./manifests.ts";
import { storeReport } from "./report.ts";
import type { ChaosOptions, Run } from "./run.ts";
import { setupOf } from "./setup.ts";
import { finished, inconclusive, type RunState, refused, unfinished } from "./states.ts";

const POLL_TIMEOUT_MS = 5_000;
const START_MS = 180_000;
/** A Job has its pod within a second or two. */
const POD_MS = 10_000;

/** Undefined if the runner gives no valid response. */
export async function askRunner(
  address: string,
  request: RunnerRequest,
): Promise<RunnerAnswer | undefined> {
  try {
    const response = await fetch(`http://${hostOf(address)}:${RUNNER_PORT}`, {
      method: "POST",
      body: JSON.stringify(request),
      redirect: "error",
      signal: AbortSignal.timeout(POLL_TIMEOUT_MS),
    });
    // Content-Length is no bound: fetch unpacks a compressed body.
    return RunnerAnswer.parse(JSON.parse(await boundedText(response, address, MAX_ANSWER_BYTES)));
  } catch {
    return undefined;
  }
}

const actionOf = (what: string, { namespace, name, uid }: TimeCoinChaos) => ({
  what: `${what} of experiment ${namespace}/${name}`,
  intent: uid,
});

export async function startRunner(
  options: ChaosOptions,
  { chaos, spec, network }: Run,
): Promise<RunState> {
  const { http, reflectors, operator, clock } = options;
  const names = network.status.experiment?.members ?? [];
  const all = [...validatorsOf(reflectors, network), ...fullNodesOf(reflectors, network)];
  const members = all.filter(({ name }) => names.includes(name));
  if (members.length < names.length)
    return unfinished(
      "Waiting",
      `a TimeCoinNode of network ${network.name} does not show its keys yet`,
    );
  const context = { network: await options.namespaces.withFacts(network), operator };
  const ignoreExisting = (error: unknown): void => {
    if (!isAlreadyExists(error)) throw error;
  };
  const setup = await setupOf(options, network, names);
  const job = runnerJob(context, chaos, { members, setup, limitMs: permitMsOf(spec) });
  await options.backoff.run(actionOf("start the runner", chaos), async () => {
    await tryPodOf(http, job).catch((error: unknown) => {
      // A full quota may have capacity again in a moment.
      if (!(error instanceof KubeError && error.message.includes("exceeded quota"))) throw error;
    });
    await http.create(KINDS.NetworkPolicy, runnerPolicy(context, chaos)).catch(ignoreExisting);
    await http.create(KINDS.Job, job).catch(ignoreExisting);
  });
  const { name } = job.metadata;
  return unfinished("Starting", `Job ${name} was created`, {
    job: name,
    startTime: rfc3339(clock.epochMs()),
  });
}

/** The API server accepts a Job whose pod it refuses, and only the Job's Events would have the reason. */
async function tryPodOf(http: ChaosOptions["http"], job: Manifest): Promise<void> {
  try {
    await http.tryCreate(KINDS.Pod, trialPodOf(job));
  } catch (error) {
    if (!(error instanceof KubeError && error.message.includes("does not support dry run")))
      throw error;
  }
}

/** Why the runner's Job has no pod, as far as the API server knows. */
async function whyNoPod({ http, backoff }: ChaosOptions, chaos: TimeCoinChaos): Promise<string> {
  const { namespace } = chaos;
  const name = runnerName(chaos);
  try {
    await backoff.run(actionOf("try the runner's pod", chaos), async () => {
      const job = await readIfThere(http, { kind: KINDS.Job, namespace, name });
      if (job !== undefined) await tryPodOf(http, { ...job, metadata: { name, namespace } });
    });
    return "no pod";
  } catch (error) {
    if (!isRefusal(error)) throw error;
    return `no pod: ${describeRefusal(error)}`;
  }
}

const podOf = ({ reflectors }: ChaosOptions, { uid, namespace }: TimeCoinChaos) =>
  reflectors.Pod.store
    .byLabel(RUNNER_LABEL, uid)
    .find(({ metadata }) => metadata.namespace === namespace);

export async function followRunner(options: ChaosOptions, run: Run): Promise<RunState> {
  const { chaos, spec, network } = run;
  const pod = podOf(options, chaos);
  const address = pod && podAddressOf(pod);
  const pods = memberPods(options.reflectors, network);
  const hasJoins = timesOf(spec.steps, "Join") > 0;
  const validators = hasJoins ? validatorsOf(options.reflectors, network) : undefined;
  const objects = await meshObjects(options, chaos);
  const mesh = objects.map(meshStateOf);
  const request: RunnerRequest = {
    order: spec.abort ? "Abort" : "Run",
    pods,
    withoutReplica: withoutReplica(options.reflectors, network),
    validators,
    mesh,
    upgrade: upgradeStateOf(network),
  };
  const response = address === undefined ? undefined : await options.askRunner(address, request);
  if (response === undefined) return await withoutResponse(options, run, pod);
  await keepMeshObjects(options, run, objects, response.mesh);
  const { progress, down, changes, result, error } = response;
  if (error?.isRefusal === true)
    return refused({ reason: "InvalidExperiment", message: error.message });
  if (error !== undefined) return inconclusive("RunnerFailed", error.message);
  if (result === undefined)
    return unfinished("Running", "the runner responds", {
      ...progress,
      down,
      ...(changes && { changes }),
    });
  const configMap = await options.backoff.run(actionOf("store the report", chaos), () =>
    storeReport(options.http, chaos, result),
  );
  const reportRef = { configMap };
  return finished(spec.abort ? "Aborted" : "Finished", result, { ...progress, reportRef });
}

async function withoutResponse(
  options: ChaosOptions,
  { chaos, spec }: Run,
  pod: KubeObject | undefined,
): Promise<RunState> {
  const { job, startTime = "", resolved } = chaos.status;
  const failed = (what: string) => inconclusive("RunnerFailed", `the runner ${what}`);
  if (pod !== undefined && hasEnded(pod))
    return failed(
      `${endsOf(pod, "runner").lastEnd} before its verdict. See kubectl logs job/${job}`,
    );
  if (spec.abort)
    return inconclusive("Aborted", "spec.abort was set, and the runner does not respond");
  const hasResponded = resolved !== undefined;
  if (hasResponded) {
    return pod === undefined
      ? failed("was deleted before its verdict")
      : unfinished("Running", "the runner does not respond");
  }
  const facts = pod && podFactsOf(pod);
  const waitedMs = options.clock.epochMs() - Date.parse(startTime);
  const noPod = pod === undefined && waitedMs > POD_MS ? await whyNoPod(options, chaos) : "no pod";
  const why = facts === undefined ? noPod : facts.noNode || facts.waiting || "no response";
  return waitedMs > START_MS
    ? failed(`did not start (${why}). See the Events of Job ${job}`)
    : unfinished("Starting", `the runner starts (${why})`);
}

const hasEnded = (pod: KubeObject): boolean =>
  pod.status?.["phase"] === "Failed" || endsOf(pod, "runner").ends > 0;

/**
 * Stops the runner after the verdict. A runner that has a result exits, and its Job stays for the log. Any other is
 * deleted with its Job, and ends its faults on SIGTERM.
 */
export async function endRunner(options: ChaosOptions, chaos: TimeCoinChaos): Promise<void> {
  const pod = podOf(options, chaos);
  const { job, resolved } = chaos.status;
  // A Job whose pod was refused would keep retrying.
  const isOver = pod === undefined ? job === undefined || resolved !== undefined : hasEnded(pod);
  if (isOver) return;
  const address = pod && podAddressOf(pod);
  if (chaos.status.reportRef !== undefined) {
    if (address !== undefined) await options.askRunner(address, { order: "Exit", pods: {} });
    return;
  }
  const ref = { kind: KINDS.Job, namespace: chaos.namespace, name: runnerName(chaos) };
  await options.backoff.run(actionOf("end the runner", chaos), async () => {
    const uid = (await readIfThere(options.http, ref))?.metadata.uid;
    if (uid === undefined) return;
    await options.http.delete(ref, { uid, propagation: "Background" }).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  });
}

// The jobs on Kubernetes: the operator creates a network and reconciles it, and the plugin shows it through kubectl.
// The API server, the pods and their nodes are the fakes of the operator's tests. They run in this process, so their
// cost does not count.

import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reportedGeneration } from "@timecoin/operator/api/heartbeat";
import type { NetworkStatus } from "@timecoin/operator/api/network-status";
import { KINDS } from "@timecoin/operator/kube/kinds";
import { conditionIn, type MemberView } from "@timecoin/operator/plugin/view";
import { networkObject } from "@timecoin/operator/test/facts-fixture";
import { FakeApiServer } from "@timecoin/operator/test/fake-apiserver/server";
import { FakeCluster } from "@timecoin/operator/test/fake-cluster";
import { NAMESPACE } from "@timecoin/operator/test/kube-harness";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { DaemonProcess } from "../../harness/processes/daemon-process.ts";
import { openClusterFront } from "./cluster-front.ts";
import { type Cost, runMeasured, WAIT_MS, watchUsage } from "./cost.ts";
import type { JobGroup } from "./job-group.ts";

const MEMBERS = 10;
/** One is shorter than the kernel's unit of CPU time. */
const RECONCILES = 20;
/** The fake cluster starts pods and makes a block this often. */
const TURN_MS = 1_000;
const POLL_MS = 5;
const NAME = "demo";

class OperatorProcess extends DaemonProcess {
  start(args: readonly string[]): void {
    this.run(process.execPath, args);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end("SIGKILL");
  }
}

/** Creates the network or raises its generation, and waits until the operator reports that generation as Ready. */
async function applyNetwork({ table }: FakeApiServer, members: number): Promise<void> {
  const kind = KINDS.TimeCoinNetwork;
  const read = () => table.row(kind, NAMESPACE, NAME);
  const { object, ownership } = read() ?? {
    object: networkObject({ name: NAME, spec: { validators: { replicas: members } } }),
    ownership: new Map(),
  };
  const generation = (object.metadata.generation ?? 0) + 1;
  table.put({
    kind,
    ownership,
    object: { ...object, metadata: { ...object.metadata, generation } },
  });
  const isReady = async () => {
    const status = (read()?.object.status ?? {}) as NetworkStatus;
    const isDone =
      reportedGeneration(status) === generation &&
      conditionIn(status, "Ready")?.status === "True" &&
      conditionIn(status, "Progressing")?.status === "False" &&
      status.quorum?.signing === members;
    return isDone ? { done: undefined } : { waiting: `${status.doing}` };
  };
  await waitFor(`generation ${generation} of the network`, WAIT_MS, isReady, POLL_MS);
}

async function measureOperator(
  operator: OperatorProcess,
  work: () => Promise<void>,
): Promise<Cost> {
  const [startedAtMs, usage] = [performance.now(), watchUsage(operator)];
  await work();
  return { ms: performance.now() - startedAtMs, usage: { operator: usage() } };
}

async function showStatus(
  plugin: string,
  server: string,
  directory: string,
  members: number,
): Promise<Cost> {
  const kubeconfig = {
    clusters: [{ name: "fake", cluster: { server } }],
    contexts: [{ name: "fake", context: { cluster: "fake", namespace: NAMESPACE } }],
    "current-context": "fake",
  };
  const env = { KUBECONFIG: join(directory, "kubeconfig"), KUBECACHEDIR: directory };
  writeFileSync(env.KUBECONFIG, JSON.stringify(kubeconfig));
  const { ms, usage, stdout } = await runMeasured([plugin, "status", NAME, "--json"], {
    env,
  });
  const shown = (JSON.parse(stdout) as { members: readonly MemberView[] }).members;
  assert.equal(shown.filter((one) => conditionIn(one, "Ready")?.status === "True").length, members);
  return { ms, usage: { client: usage } };
}

export const runOperatorJobs: JobGroup = async ({ programs, size }) => {
  const members = size(MEMBERS);
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(mkdtempDisposableSync(join(tmpdir(), "timecoin-jobs-")));
  const fake = stack.adopt(await FakeApiServer.start(), (one) => one.close());
  const cluster = new FakeCluster(fake);
  stack.use(setInterval(() => cluster.turn(), TURN_MS));
  const front = stack.use(await openClusterFront(cluster, fake.endpoint.server));
  const operator = stack.use(new OperatorProcess(join(path, "operator.log")));
  operator.start([programs.operator, fake.endpoint.server.href, front.url]);
  await operator.waitForLog("leads: it acts on networks", WAIT_MS);

  const creation = await measureOperator(operator, () => applyNetwork(fake, members));
  const reconciles = await measureOperator(operator, async () => {
    for (let count = 0; count < RECONCILES; count++) await applyNetwork(fake, members);
  });
  const status = await showStatus(programs.plugin, front.url, path, members);
  const input = { input: members, unit: "members" };
  return [
    { job: "a network's creation", ...input, ...creation },
    { job: `${RECONCILES} reconciles`, ...input, ...reconciles },
    { job: "kubectl timecoin status", ...input, ...status },
  ];
};

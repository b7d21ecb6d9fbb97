/**
 * `diagnose`: objects, tasks, events, logs and each node's status in one file. It reads no Secret. A part that cannot
 * be read is replaced by its error, because the bundle is needed when something is broken.
 */
import pLimit from "p-limit";
import { BUCKET_LABEL, NETWORK_LABEL, SIGNER_LABEL } from "../desired/labels.ts";
import { objectIn, podFactsOf } from "../observe/object-facts.ts";
import { CHILD_KINDS } from "../observe/stores.ts";
import type { operatorOf } from "./log-level.ts";
import { type Output, writePrivate } from "./output.ts";
import { TASKS } from "./task/tasks.ts";
import { queryMembers } from "./top.ts";
import { childrenBy, listBy, type View } from "./view.ts";

const PARALLEL = 8;

/** An injected container may have a password in `env`, and kubectl's annotation repeats whole objects. */
const LEFT_OUT = new Set([
  "env",
  "managedFields",
  "kubectl.kubernetes.io/last-applied-configuration",
]);

const failed = (error: unknown) => ({ error: (error as Error).message });

type FindOperator = () => ReturnType<typeof operatorOf>;

async function operatorLogs(findOperator: FindOperator): Promise<readonly object[]> {
  const { kubectl, targets, container } = await findOperator();
  return await pLimit(PARALLEL).map(targets, async ({ name }) => {
    const log = await kubectl.run(["logs", name, `--container=${container}`, "--tail=2000"]);
    return { pod: name, current: log.split("\n") };
  });
}

export async function diagnose(
  view: View,
  file: string,
  findOperator: FindOperator,
): Promise<Output> {
  const { kubectl, network } = view;
  const pods = (await listBy(kubectl, ["pods"])).filter(({ metadata }) =>
    [NETWORK_LABEL, SIGNER_LABEL, BUCKET_LABEL].some(
      (label) => metadata.labels?.[label] === network.name,
    ),
  );
  const tasks = await listBy(kubectl, [TASKS]).then(
    (all) => all.filter(({ spec }) => objectIn(spec, "networkRef")["name"] === network.name),
    failed,
  );
  const others = await childrenBy(
    view,
    CHILD_KINDS.filter((kind) => kind !== "Pod"),
  ).catch(failed);
  const logOf = (...args: readonly string[]) =>
    kubectl
      .run(["logs", ...args, "--container=timed", "--tail=500"])
      .then((log) => log.split("\n"), failed);
  const logs = await pLimit(PARALLEL).map(pods.map(podFactsOf), async ({ name, restarts }) => ({
    pod: name,
    current: await logOf(name),
    previous: restarts > 0 ? await logOf(name, "--previous") : undefined,
  }));
  // An Event's name begins with that of its object, and a task may have any name.
  const names = [...pods, ...("error" in tasks ? [] : tasks)].map(({ metadata }) => metadata.name);
  const prefixes = [network.name, ...names].flatMap((name) => [`${name}.`, `${name}-`]);
  const events = await listBy(kubectl, ["events"]).then(
    (all) =>
      all.filter(({ metadata }) => prefixes.some((prefix) => metadata.name?.startsWith(prefix))),
    failed,
  );
  const statuses = await queryMembers(
    view,
    async (get) => JSON.parse(await get("/status")) as unknown,
  );
  const operator = await operatorLogs(findOperator).catch(failed);
  const bundle = {
    madeAt: new Date(),
    network,
    pods,
    tasks,
    others,
    events,
    statuses,
    logs,
    operator,
  };
  const text = JSON.stringify(
    bundle,
    (key, value: unknown) => (LEFT_OUT.has(key) ? undefined : value),
    2,
  );
  return writePrivate(file, `${text}\n`);
}

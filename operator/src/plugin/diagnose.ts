/**
 * `diagnose`: objects, events, logs and each node's status in one file. It reads no Secret. A part that cannot be read
 * is replaced by its error, because the bundle is needed when something is broken.
 */
import pLimit from "p-limit";
import { SIGNER_LABEL } from "../desired/labels.ts";
import { podFactsOf } from "../observe/object-facts.ts";
import { CHILD_KINDS } from "../observe/stores.ts";
import { type Output, writePrivate } from "./output.ts";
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

export async function diagnose(view: View, file: string): Promise<Output> {
  const { kubectl, network } = view;
  const signers =
    network.status.signers === undefined
      ? []
      : await listBy(kubectl, ["pods", `--selector=${SIGNER_LABEL}=${network.name}`]);
  const pods = [...(await childrenBy(view, ["Pod"])), ...signers];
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
  const isOwn = new RegExp(`^${network.name}[.-]`);
  const events = await listBy(kubectl, ["events"]).then(
    (all) => all.filter(({ metadata }) => isOwn.test(metadata.name ?? "")),
    failed,
  );
  const statuses = await queryMembers(
    view,
    async (get) => JSON.parse(await get("/status")) as unknown,
  );
  const bundle = { madeAt: new Date(), network, pods, others, events, statuses, logs };
  const text = JSON.stringify(
    bundle,
    (key, value: unknown) => (LEFT_OUT.has(key) ? undefined : value),
    2,
  );
  return writePrivate(file, `${text}\n`);
}

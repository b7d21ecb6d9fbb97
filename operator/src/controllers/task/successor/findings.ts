/** Reads what a task that ends a chain needs: the names that it will use, and the output of its pods. */

import { StateSummarySchema } from "@timecoin/protocol/genesis/inherited-state";
import { genesisName, lastStateName } from "../../../desired/names.ts";
import { CONTAINER_NAME } from "../../../desired/task/one-shot-pod.ts";
import { KubeError } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import { secretNameOf } from "../../../observe/keys/treasury-key.ts";
import { whyNoTreasury } from "../../shared/treasury.ts";
import type { TaskContext } from "../action.ts";
import { workerNamed } from "../jobs.ts";
import { newestOf, reportsOf, stateJobName } from "./newest-claim.ts";
import type { SuccessorFindings } from "./plan.ts";

export async function beforeEnd(
  context: TaskContext,
  successor: string,
): Promise<SuccessorFindings> {
  const { options } = context;
  const { name: network, namespace } = context.network;
  const rename = "Choose another successor.name";
  for (const [kind, name, advice] of [
    [KINDS.ConfigMap, lastStateName(network), "It holds the end of a chain, and its successor"],
    [KINDS.TimeCoinNetwork, successor, rename],
    [KINDS.ConfigMap, genesisName(successor), rename],
  ] as const) {
    if ((await readIfThere(options.http, { kind, namespace, name })) !== undefined)
      return { taken: `${kind.kind} ${name} exists already. ${advice}` };
  }
  const isLost = (await whyNoTreasury(options, context)) !== undefined;
  return { treasury: isLost ? undefined : secretNameOf(context) };
}

export async function duringEnd({ options, view, task }: TaskContext): Promise<SuccessorFindings> {
  const { facts } = view;
  const { namespace, lastBlock } = facts.network;
  const newest = newestOf(facts, reportsOf(facts, task) ?? []);
  if (newest === undefined || lastBlock?.hasLastState === true) return {};
  const { blockHash: lastHash } = newest;
  const name = stateJobName(task);
  if (workerNamed(facts, name)?.hasPassed !== true) return { lastHash };
  try {
    const log = await options.http.jsonLog({ namespace, name }, CONTAINER_NAME);
    return { lastHash, summary: StateSummarySchema.safeParse(log).data };
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    return { lastHash, summaryFault: error.message };
  }
}

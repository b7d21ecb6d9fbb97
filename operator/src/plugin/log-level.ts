/**
 * `log-level`: shows or sets the log level of running pods, through their log level port. It writes no object, so no
 * pod restarts. Every target is tried and gets a row, even if others fail.
 */
import { LOG_LEVELS } from "@timecoin/protocol/types/log-level";
import type { LevelChange } from "@timecoin/runtime/level-control";
import { LEVEL_PATH, LEVEL_PORT } from "@timecoin/runtime/level-port";
import { parseJson } from "@timecoin/sdk/client/http";
import * as z from "zod";
import { MEMBER_LABEL, NETWORK_LABEL } from "../desired/labels.ts";
import { podName } from "../desired/names.ts";
import type { KubeObject } from "../kube/types.ts";
import { PluginError } from "./errors.ts";
import type { Kubectl, Target } from "./kubectl.ts";
import { columns, type Output } from "./output.ts";
import { callPods, type PodReply } from "./pod-calls.ts";
import { listBy, memberNamed, type View } from "./view.ts";

const OPERATOR_PODS = "--selector=app.kubernetes.io/name=timecoin-operator";
const WATCH_VARIABLE = "TIMECOIN_OPERATOR_WATCH_NAMESPACE";

const StateSchema = z.object({
  level: z.enum(LOG_LEVELS),
  configured: z.enum(LOG_LEVELS),
  remainingMs: z.number().nullable(),
});

const VariableSchema = z.object({ name: z.string(), value: z.string().optional() });
const PodSpecSchema = z.object({
  containers: z.array(z.object({ env: z.array(VariableSchema).default([]) })),
});

const PodStatusSchema = z.object({
  phase: z.string().default("Pending"),
  containerStatuses: z
    .array(
      z.object({
        name: z.string(),
        started: z.boolean().default(false),
        state: z
          .object({
            running: z.object({}).optional(),
            waiting: z.object({ reason: z.string().optional() }).optional(),
          })
          .prefault({}),
      }),
    )
    .default([]),
});

type Row = { readonly name: string } & (z.output<typeof StateSchema> | { readonly error: string });

/** The members of a network, or the replicas of an operator. */
interface Group {
  readonly kubectl: Kubectl;
  readonly namespace: string;
  readonly heading: string;
  readonly container: string;
  /** The setting that changes the level by a restart. */
  readonly setting: string;
  readonly targets: readonly { readonly name: string; readonly pod: KubeObject | undefined }[];
}

export interface LevelOutput extends Output {
  /** Set if a row has an error. */
  readonly failure: PluginError | undefined;
}

/** All members if `only` is empty. */
export async function membersOf(view: View, only: readonly string[]): Promise<Group> {
  const { kubectl, network } = view;
  const named = [...new Set(only)].map((name) => memberNamed(view, name));
  const members = only.length === 0 ? view.members : named;
  if (members.length === 0)
    throw new PluginError("PLUGIN_USAGE", `network ${network.name} has no members yet`);
  const selector = `--selector=${NETWORK_LABEL}=${network.name},${MEMBER_LABEL}`;
  const pods = await listBy(kubectl, ["pods", selector]);
  const targets = members.map(({ name }) => ({
    name,
    pod: pods.find(({ metadata }) => metadata.name === podName(network.name, name)),
  }));
  const { namespace } = network;
  return {
    kubectl,
    namespace,
    targets,
    heading: "MEMBER",
    container: "timed",
    setting: "spec.logLevel",
  };
}

/** The operator's pods, without those that have ended or are being deleted. */
async function operatorPods(kubectl: Kubectl, flags: readonly string[]): Promise<KubeObject[]> {
  const pods = await listBy(kubectl, ["pods", OPERATOR_PODS, ...flags]);
  return pods.filter(
    ({ metadata, status }) =>
      metadata.deletionTimestamp === undefined &&
      !["Succeeded", "Failed"].includes(String(status?.["phase"])),
  );
}

/** Empty if the user may not list the pods of all namespaces. */
async function operatorPodsAnywhere(kubectl: Kubectl): Promise<KubeObject[]> {
  try {
    return await operatorPods(kubectl, ["--all-namespaces"]);
  } catch (error) {
    if (error instanceof PluginError && /forbidden/i.test(error.message)) return [];
    throw error;
  }
}

const namespacesOf = (pods: readonly KubeObject[]): string[] => [
  ...new Set(pods.map(({ metadata }) => metadata.namespace ?? "")),
];

function serves(pod: KubeObject, namespace: string): boolean {
  const variables = PodSpecSchema.parse(pod.spec).containers.flatMap(({ env }) => env);
  const watched = variables.find(({ name }) => name === WATCH_VARIABLE)?.value ?? "";
  return watched === "" || watched === namespace;
}

/** The replicas in the namespace. If it has none: those of the one operator that serves it, or without `-n` the only one. */
export async function operatorOf(
  connect: (target: Target) => Kubectl,
  target: Target,
): Promise<Group> {
  const { namespace: given } = target;
  const here = await operatorPods(connect(target), []);
  const anywhere = here.length > 0 ? [] : await operatorPodsAnywhere(connect(target));
  const pods = [...here, ...anywhere.filter((pod) => given === undefined || serves(pod, given))];
  const [namespace, another] = namespacesOf(pods);
  if (namespace === undefined || another !== undefined) {
    const where = given === undefined ? "the current namespace" : `namespace ${given}`;
    const others =
      anywhere.length === 0 ? "" : `; pass -n ${namespacesOf(anywhere).join(" or -n ")}`;
    throw new PluginError("PLUGIN_NO_OPERATOR", `no operator runs in ${where}${others}`);
  }
  return {
    kubectl: connect({ ...target, namespace }),
    namespace,
    targets: pods.map((pod) => ({ name: pod.metadata.name ?? "", pod })),
    heading: "POD",
    container: "operator",
    setting: "the chart's logLevel",
  };
}

function containerOf({ container }: Group, pod: KubeObject | undefined) {
  const { phase, containerStatuses } = PodStatusSchema.parse(pod?.status ?? {});
  return { phase, ...containerStatuses.find(({ name }) => name === container) };
}

/** Undefined if its container runs. */
function whyNotRunning(group: Group, pod: KubeObject | undefined): string | undefined {
  if (pod === undefined) return "it has no pod";
  const { phase, state } = containerOf(group, pod);
  if (state?.running !== undefined) return undefined;
  return `it is not running: ${state?.waiting?.reason ?? (phase === "Running" ? "Terminated" : phase)}`;
}

function outcomeOf(group: Group, pod: KubeObject | undefined, reply: PodReply | undefined) {
  if (reply === undefined) return { error: whyNotRunning(group, pod) ?? "it was not called" };
  if ("text" in reply) {
    const { data } = StateSchema.safeParse(parseJson(reply.text));
    return data ?? { error: `unexpected response: ${reply.text.slice(0, 200)}` };
  }
  if (!reply.isPortClosed) return { error: reply.error };
  if (containerOf(group, pod).started !== true) return { error: "it is still starting" };
  return {
    error: `it has no log level port, because log.serveLevel is false. Set ${group.setting}, which restarts it`,
  };
}

/** Such as 9m58s. */
function timeLeft(remainingMs: number): string {
  const seconds = Math.ceil(remainingMs / 1_000);
  const parts = {
    h: Math.floor(seconds / 3_600),
    m: Math.floor(seconds / 60) % 60,
    s: seconds % 60,
  };
  const shown = Object.entries(parts).filter(([, count]) => count > 0);
  return shown.map(([unit, count]) => `${count}${unit}`).join("") || "0s";
}

function cellsOf(row: Row): readonly (string | undefined)[] {
  if ("error" in row) return [row.name, undefined, undefined, undefined];
  const { name, level, configured, remainingMs } = row;
  if (remainingMs !== null) return [name, level, configured, `in ${timeLeft(remainingMs)}`];
  return [name, level, configured, level === configured ? undefined : "at its next start"];
}

/** Without a change, it only reads the levels. */
export async function logLevel(
  group: Group,
  change: LevelChange | undefined,
): Promise<LevelOutput> {
  const { kubectl, namespace, targets, heading } = group;
  const running = targets.filter(({ pod }) => whyNotRunning(group, pod) === undefined);
  const nameOf = (pod: KubeObject | undefined): string => pod?.metadata.name ?? "";
  const replies = await callPods(
    kubectl,
    running.map(({ pod }) => nameOf(pod)),
    {
      namespace,
      port: LEVEL_PORT,
      path: LEVEL_PATH,
      method: change === undefined ? "GET" : "PUT",
      body: change && JSON.stringify(change),
    },
  );
  const rows = targets.map(
    ({ name, pod }): Row => ({ name, ...outcomeOf(group, pod, replies.get(nameOf(pod))) }),
  );
  const failed = rows.filter((row) => "error" in row);
  const table = columns([[heading, "LEVEL", "CONFIGURED", "RETURNS"], ...rows.map(cellsOf)]);
  const names = failed.map(({ name }) => name).join(", ");
  const message = `the level was not ${change === undefined ? "read" : "changed"} on ${failed.length} of ${rows.length}: ${names}`;
  return {
    value: rows,
    lines: [...table, ...failed.map(({ name, error }) => `${name}: ${error}`)],
    failure: failed.length === 0 ? undefined : new PluginError("PLUGIN_INCOMPLETE", message),
  };
}

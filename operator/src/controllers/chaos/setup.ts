/**
 * The settings and workers of an experiment's members, for its report. Pipelines publish reports, so this has no
 * environment variable, no name of a worker, and no address.
 */
import { flatSettings, type Settings, type Setup } from "@timecoin/chaos/plan/tested";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { QUANTITY_PATTERN, quantityValue } from "../../api/quantity.ts";
import { GROUP_LABEL, MEMBER_LABEL, ROLE_LABEL } from "../../desired/labels.ts";
import { settingsOf } from "../../desired/member/additions.ts";
import { templateOf } from "../../desired/member/member-template.ts";
import { type Member, validatorNamed } from "../../desired/names.ts";
import { eachLimited } from "../../kube/each-limited.ts";
import { KubeError } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { KubeObject } from "../../kube/types.ts";
import { objectIn, textIn } from "../../observe/object-facts.ts";
import { childrenOf } from "../../observe/stores.ts";
import type { ChaosOptions, Run } from "./run.ts";

const INSTANCE_TYPE_LABEL = "node.kubernetes.io/instance-type";
const READS_AT_ONCE = 8;

const nameOf = (pod: KubeObject): string => pod.metadata.labels?.[MEMBER_LABEL] ?? "";

function memberIn(pod: KubeObject): Member {
  const { [GROUP_LABEL]: group, [ROLE_LABEL]: role } = pod.metadata.labels ?? {};
  const member = validatorNamed(nameOf(pod), group);
  return role === "FullNode" ? { ...member, role } : member;
}

/** Under the name of its group, or under its own if it has resources of its own. */
function memberSettings(spec: NetworkSpec, member: Member): Settings {
  const { resources, storage } = templateOf(spec, member);
  const own = spec.validators.members.find(({ name }) => name === member.name)?.resources;
  const { className, retainBlocks } = storage;
  const values = {
    resources,
    storage: { className: className || undefined, retainBlocks },
    settings: settingsOf(spec, member).values,
  };
  return flatSettings(values, own === undefined ? member.group : member.name);
}

function networkSettings({ validators: { signer }, history, latency, logLevel }: NetworkSpec) {
  return flatSettings({
    signer: signer && (signer.vault === undefined ? "Secret" : "Vault"),
    history: history?.enabled ?? true,
    latency: latency && JSON.stringify(latency),
    logLevel,
  });
}

const amountOf = (text: string): number => (QUANTITY_PATTERN.test(text) ? quantityValue(text) : 0);

function machineOf({ metadata, status }: KubeObject) {
  const [capacity, system] = [objectIn(status, "capacity"), objectIn(status, "nodeInfo")];
  return {
    model: metadata.labels?.[INSTANCE_TYPE_LABEL] ?? "",
    cores: amountOf(textIn(capacity, "cpu")),
    memoryBytes: amountOf(textIn(capacity, "memory")),
    platform: `${textIn(system, "operatingSystem")}/${textIn(system, "architecture")}`,
  };
}

/** Undefined unless all can be read. An operator that serves one namespace may lack the right. */
async function workersOf(http: ChaosOptions["http"], pods: readonly KubeObject[]) {
  const byWorker = Map.groupBy(pods, (pod) => textIn(pod.spec, "nodeName"));
  if (byWorker.has("")) return undefined;
  const found = new Map<string, KubeObject | undefined>();
  try {
    await eachLimited([...byWorker.keys()], READS_AT_ONCE, async (name) =>
      found.set(name, await readIfThere(http, { kind: KINDS.Node, name })),
    );
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    return undefined;
  }
  const workers = [...byWorker].flatMap(([name, own]) => {
    const worker = found.get(name);
    return worker === undefined ? [] : [{ ...machineOf(worker), members: own.map(nameOf) }];
  });
  return workers.length === byWorker.size ? workers : undefined;
}

export async function setupOf(
  { http, reflectors }: ChaosOptions,
  network: Run["network"],
  names: readonly string[],
): Promise<Setup> {
  const pods = [...childrenOf(reflectors, "Pod", network).values()]
    .filter((pod) => names.includes(nameOf(pod)))
    .toSorted((a, b) => names.indexOf(nameOf(a)) - names.indexOf(nameOf(b)));
  const parts = [
    networkSettings(network.spec),
    ...pods.map((pod) => memberSettings(network.spec, memberIn(pod))),
  ];
  const settings = Object.fromEntries(parts.flatMap((part) => Object.entries(part)));
  return { settings, workers: await workersOf(http, pods) };
}

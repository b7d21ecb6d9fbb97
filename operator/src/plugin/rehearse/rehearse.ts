/**
 * `rehearse`: tries a new image on a copy of a network. It only reads the original, and whatever happens after the
 * copy was requested, it removes the copy.
 */
import { randomUUID } from "node:crypto";
import type { Experiment } from "@timecoin/chaos/experiment-file";
import { applicationWordsOf, commandLineOf } from "@timecoin/chaos/verdict/application";
import { stopOnSignals } from "@timecoin/runtime/stop-on-signals";
import { CHAOS_KIND } from "../../api/chaos.ts";
import { API_VERSION, NETWORK_KIND, type TimeCoinNetwork } from "../../api/network.ts";
import { rehearsalName } from "../../api/rehearsal-name.ts";
import { KINDS } from "../../kube/kinds.ts";
import { applicationPermissions } from "../chaos-application.ts";
import { clearReport } from "../chaos-report.ts";
import { applicationOf, type ChaosRun, runToVerdict, type Sitting } from "../chaos-run.ts";
import { type Output, printed } from "../output.ts";
import { type Permission, requirePermissions } from "../permissions.ts";
import { NETWORKS, viewOf } from "../view.ts";
import { type Copy, remove, untilReady } from "./copy-life.ts";
import { copyManifestOf, type RehearsalFlags, rehearsalOf } from "./rehearsal-plan.ts";
import { rehearsalWordsOf } from "./rehearse-command.ts";

export interface Rehearsal extends ChaosRun, RehearsalFlags {
  readonly print?: true;
}

const ours = (resource: string, verbs: readonly string[]): readonly Permission[] =>
  verbs.map((verb) => ({ verb, group: "timecoin.dev", resource }));

const PERMISSIONS = [
  ...ours(NETWORKS, ["create", "delete"]),
  ...ours(KINDS[CHAOS_KIND].plural, ["create", "get", "patch"]),
  { verb: "get", resource: "configmaps" },
];

/** Owned by the copy, the experiment also goes when the ttl is over. */
function ownedBy({ name, namespace, uid }: TimeCoinNetwork, experiment: Experiment): Experiment {
  const ownerReferences = [{ apiVersion: API_VERSION, kind: NETWORK_KIND, name, uid }];
  const metadata = { name, namespace, ownerReferences };
  return { ...experiment, written: { ...experiment.written, metadata } };
}

interface Prepared extends Pick<Sitting, "signals" | "application"> {
  readonly original: string;
  readonly experiment: Experiment;
}

async function runOn(copy: TimeCoinNetwork, run: Rehearsal, prepared: Prepared) {
  const { original, experiment } = prepared;
  const { copiedFrom } = copy.status;
  const { height, backupId } = copiedFrom ?? {};
  const source = `${original} at height ${height}, from backup ${backupId}`;
  run.progress(`the copy is ready, with the state of ${source}`);
  const words = ["kubectl", "timecoin", "rehearse", original, "-n", copy.namespace];
  const replay = commandLineOf([
    ...words,
    ...rehearsalWordsOf(run),
    ...applicationWordsOf(run.application),
  ]);
  const sitting = { ...prepared, replay, settings: { copyOf: source } };
  const verdict = await runToVerdict(ownedBy(copy, experiment), run, sitting);
  return {
    ...verdict,
    value: { ...verdict.value, network: original, image: run.image, copiedFrom },
    lines: [`${run.image} on a copy of ${source}`, ...verdict.lines],
  };
}

/** Returns every verdict, including Failed. Throws only if there is none. */
export async function rehearse(
  original: string,
  run: Rehearsal,
): Promise<Output & { readonly exitCode: number }> {
  const { kubectl, progress } = run;
  if (run.out !== undefined && !run.print) clearReport(run.out);
  const name = rehearsalName(randomUUID());
  const experiment = rehearsalOf(name, run);
  const view = await viewOf(kubectl, original);
  const input = JSON.stringify(copyManifestOf(view, name, run));
  const { namespace } = view.network;
  if (run.print) {
    const { spec } = experiment.written;
    const chaos = {
      apiVersion: API_VERSION,
      kind: CHAOS_KIND,
      metadata: { name, namespace },
      spec,
    };
    const items = [JSON.parse(input), chaos];
    return { ...printed({ apiVersion: "v1", kind: "List", items }), exitCode: 0 };
  }
  const forApplication = run.application === undefined ? [] : applicationPermissions(name);
  await requirePermissions(kubectl, namespace, [...PERMISSIONS, ...forApplication]);
  const signals = stopOnSignals();
  try {
    const prepared = { original, experiment, signals, application: applicationOf(run, signals) };
    const copy: Copy = { kubectl, name, ttlSeconds: run.ttl, progress, signals };
    await kubectl.run(["create", "--filename=-", "--dry-run=server"], { input });
    let verdict: Awaited<ReturnType<typeof runOn>>;
    let isRemoved: boolean;
    try {
      // Even a call that fails may have created the copy.
      await kubectl.run(["create", "--filename=-"], { input });
      progress(`created the copy ${namespace}/${name}; Ctrl-C aborts the rehearsal and removes it`);
      verdict = await runOn(await untilReady(copy), run, prepared);
    } finally {
      isRemoved = await remove(copy);
    }
    return { ...verdict, value: { ...verdict.value, isRemoved } };
  } finally {
    signals.release();
  }
}

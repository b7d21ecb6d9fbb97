/** Waits for a rehearsal's copy, and removes it. Both survive failed calls, because Ctrl-C also kills a running kubectl. */
import type { StopSignals } from "@timecoin/runtime/stop-on-signals";
import { parseNetwork, type TimeCoinNetwork } from "../../api/network.ts";
import { poll } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import type { Kubectl } from "../kubectl.ts";
import { conditionIn, findBy, NETWORKS } from "../view.ts";

const MAX_FAILURES = 30;
const OPERATOR_WAIT_MS = 60_000;
const REMOVAL_SECONDS = 180;

export interface Copy {
  readonly kubectl: Kubectl;
  readonly name: string;
  readonly ttlSeconds: number;
  readonly progress: (line: string) => void;
  readonly signals: StopSignals;
}

function pollThroughFailures<T>(
  timeout: number,
  unfinished: string,
  step: () => Promise<T | undefined>,
): Promise<T> {
  let failures = 0;
  return poll({ timeout }, unfinished, async () => {
    try {
      const result = await step();
      failures = 0;
      return result;
    } catch (error) {
      const isOfKubectl = error instanceof PluginError && error.code === "PLUGIN_KUBECTL";
      if (!isOfKubectl || ++failures === MAX_FAILURES) throw error;
      return undefined;
    }
  });
}

/** @throws PluginError PLUGIN_COPY_FAILED, PLUGIN_STOPPED, PLUGIN_UNFINISHED or PLUGIN_KUBECTL. */
export function untilReady(copy: Copy): Promise<TimeCoinNetwork> {
  const { kubectl, name, ttlSeconds, progress, signals } = copy;
  const failure = (why: string) => new PluginError("PLUGIN_COPY_FAILED", `the copy ${name} ${why}`);
  const startedMs = performance.now();
  let printed = "";
  return pollThroughFailures(ttlSeconds, `the copy ${name} has outlived its ttl`, async () => {
    if (signals.stop.aborted) throw new PluginError("PLUGIN_STOPPED", "the copy was not ready yet");
    const parsed = parseNetwork(await findBy(kubectl, NETWORKS, name));
    if (!parsed.ok || parsed.network.deleting) throw failure("was deleted, perhaps by its ttl");
    const { status } = parsed.network;
    const [ready, stalled] = [conditionIn(status, "Ready"), conditionIn(status, "Stalled")];
    if (stalled?.status === "True")
      throw failure(`is stalled: ${stalled.reason}: ${stalled.message}`);
    if (ready?.status === "True") return parsed.network;
    if (ready === undefined && performance.now() - startedMs > OPERATOR_WAIT_MS)
      throw failure("has no status. Check that the operator runs");
    const line = ready ? `${ready.reason}: ${ready.message}` : "waiting for the operator";
    if (line !== printed) progress(line);
    printed = line;
    return undefined;
  });
}

/**
 * Returns whether it is gone. The copy owns its PVCs, its Secrets and its experiment, and a deletion in the foreground
 * keeps the network's object until they are gone.
 */
export async function remove({ kubectl, name, progress, signals }: Copy): Promise<boolean> {
  const deletion = ["delete", NETWORKS, name, "--cascade=foreground", "--wait=false"];
  progress(`removing the copy ${name} with its PVCs and Secrets`);
  let isRequested = false;
  const step = async (): Promise<boolean | undefined> => {
    if (!isRequested) await kubectl.run([...deletion, "--ignore-not-found"]);
    isRequested = true;
    if ((await findBy(kubectl, NETWORKS, name)) === undefined) return true;
    return signals.now.aborted ? false : undefined;
  };
  const isGone = await pollThroughFailures(REMOVAL_SECONDS, "this takes long", step).catch(
    (error: Error) => {
      progress(error.message);
      return false;
    },
  );
  if (isGone) progress("removed the copy");
  else if (isRequested) progress(`the cluster is still removing ${name}; see kubectl get tcn`);
  else progress(`${name} stays until its ttl is over. To remove it: kubectl delete tcn ${name}`);
  return isGone;
}

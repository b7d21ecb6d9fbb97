/**
 * One pass over one network: gather, plan, act, report. Everything a pass does follows from what it
 * read, so it may be ended at any line and the next one goes on from what is there. Another pass over
 * an unchanged world writes nothing. Called by the controller's workers.
 */
import { parseNetwork, type TimeCoinNetwork } from "../api/network.ts";
import type {
  Reconcile,
  ReconcileContext,
  ReconcileResult,
  TerminalError,
} from "../kube/controller.ts";
import type { KubeError } from "../kube/errors.ts";
import { withLastingSuspension } from "../plan/lifecycle.ts";
import { type Decision, plan, refusedBy, scaleRefusedBy } from "../plan/plan.ts";
import { isToldRefused } from "../plan/spec-checks.ts";
import { applyAll } from "./apply.ts";
import { isRefusal, wordsOf } from "./attempts.ts";
import { keepCheckPods } from "./check-pods.ts";
import type { Attention } from "./collector.ts";
import { createKeys, settleGenesis } from "./create-once.ts";
import { evictAsDecided } from "./evict.ts";
import { keepChaosSecret, letGo, takeDown } from "./experiments.ts";
import { expire } from "./expire.ts";
import { type Gathered, gather, targetsOf } from "./gather.ts";
import { prune } from "./prune.ts";
import { writeStatuses } from "./report.ts";
import { takeScaleStep } from "./scale.ts";
import { ScaleRefusal } from "./scale-refusal.ts";
import type { NetworkObject, ReconcileServices } from "./services.ts";

/** The reconcile function of the controller. */
export function networkReconcile(services: ReconcileServices): Reconcile {
  return async (key, context) => {
    const object = services.reflectors.TimeCoinNetwork.store.get(key);
    const network = object === undefined ? undefined : ownNetwork(services, object, context);
    if (object === undefined || network === undefined) {
      services.collector.forget(key);
      services.patience.forget(key);
      services.observer.forgotten(key);
      return {};
    }
    return reconcileNetwork(services, withLastingSuspension(network), object);
  };
}

async function reconcileNetwork(
  services: ReconcileServices,
  network: TimeCoinNetwork,
  object: NetworkObject,
): Promise<ReconcileResult> {
  const judged = await judge(services, network);
  if (judged === undefined) return { requeueAfterMs: FIRST_ROUND_MS };
  const { gathered, decision } = judged;
  if (decision.isExpired) {
    await expire(services, gathered, object);
    return {};
  }
  services.collector.attend(gathered.key, attentionFor(decision), decision.upgrade.witness);
  services.observer.planned(gathered.key, decision);
  const failure = await act(services, gathered, { decision, object });
  const refused = isRefusal(failure?.error) ? failure.error : undefined;
  const outcome = outcomeOf(decision, refused);
  const told = services.patience.told(gathered.key, outcome, services.clock.monotonicMs());
  await writeStatuses(services, gathered, { decision: told, object });
  if (failure !== undefined && refused === undefined) throw failure.error;
  return { requeueAfterMs: decision.requeueAfterMs };
}

/** What the conditions say after what was refused. */
function outcomeOf(decision: Decision, refused: KubeError | TerminalError | undefined): Decision {
  if (refused === undefined) return decision;
  if (!(refused instanceof ScaleRefusal)) return refusedBy(decision, wordsOf(refused));
  const { reason, message } = refused;
  return scaleRefusedBy(decision, { status: "True", reason, message });
}

const FIRST_ROUND_MS = 500;

interface Judged {
  readonly gathered: Gathered;
  readonly decision: Decision;
}

/** A spec that was refused may stay so for days: until it may begin, its keys and genesis are not asked for. */
async function judge(
  services: ReconcileServices,
  network: TimeCoinNetwork,
): Promise<Judged | undefined> {
  if (isToldRefused(network)) {
    const known = await judgeBy(services, await gather(services, network, "Stores"));
    if (known?.decision.isHeld === true) return known;
  }
  return await judgeBy(services, await gather(services, network, "Everything"));
}

async function judgeBy(services: ReconcileServices, seen: Gathered): Promise<Judged | undefined> {
  services.collector.track(seen.key, targetsOf(seen));
  // A new operator asks before it judges: until then silence would look like an outage.
  if (!services.collector.hasAsked(seen.key)) return undefined;
  const refusal = await services.specTrial.refusalOf(services, seen);
  const gathered = { ...seen, facts: { ...seen.facts, refusal } };
  return { gathered, decision: plan(gathered.facts) };
}

/** The acts in their order. A failure ends them, and does not keep the status from being written. */
async function act(
  services: ReconcileServices,
  gathered: Gathered,
  work: { readonly decision: Decision; readonly object: NetworkObject },
): Promise<{ readonly error: unknown } | undefined> {
  const { decision, object } = work;
  const { uid, generation, spec } = gathered.facts.network;
  const intent = `${uid}/${generation}`;
  const attempt = (what: string, step: () => Promise<void>) =>
    services.attempts.run({ what: `${what} of network ${gathered.key}`, intent }, step);
  if (spec.paused) await letGo(services, gathered);
  if (decision.isHeld || spec.paused || gathered.facts.leftovers.length > 0) return undefined;
  try {
    await attempt("make keys", () => createKeys(services, gathered, decision));
    if (isChainFixed(gathered, decision)) {
      await attempt("make the genesis", () => settleGenesis(services, gathered, work));
    }
    await attempt("make the admin token", () => keepChaosSecret(services, gathered));
    await takeDown(services, gathered, decision);
    await applyAll(services, gathered, work);
    await attempt("evict a pod", () => evictAsDecided(services, gathered, work));
    await attempt("prune", () => prune(services, gathered, object));
    await attempt("check the image", () => keepCheckPods(services, gathered, decision));
    // Last: what the treasury or the chain refuses keeps nothing else from being done.
    await services.attempts.run(
      { what: `${scaleText(decision)} of network ${gathered.key}`, intent, maxPauseMs: PAY_MS },
      () => takeScaleStep(services, gathered, work),
    );
    return undefined;
  } catch (error) {
    return { error };
  }
}

/** Somebody who has paid to an empty treasury does not wait longer than this. */
const PAY_MS = 20_000;

const scaleText = ({ scale }: Decision): string =>
  scale === undefined || scale.kind === "Add" ? "add a validator" : `${scale.kind} ${scale.member}`;

/** A genesis is made only from a spec that can change no more: the status has said so (status/). */
const isChainFixed = ({ facts }: Gathered, { genesis }: Decision): boolean =>
  genesis.kind !== "Create" || facts.network.status.chain !== undefined;

function attentionFor(decision: Decision): Attention {
  if (decision.needsFreshAnswers) return "Arbiter";
  const atRest =
    decision.verdicts.Quorate.status === "True" && decision.verdicts.Progressing.status === "False";
  return atRest ? "Relaxed" : "Attentive";
}

/** The network, unless it is none of ours: another class, unreadable, or on its way out. */
function ownNetwork(
  services: ReconcileServices,
  object: NetworkObject,
  { logger }: ReconcileContext,
): TimeCoinNetwork | undefined {
  const parsed = parseNetwork(object);
  if (!parsed.ok) {
    logger.error({ reason: parsed.reason }, "the network cannot be read");
    return undefined;
  }
  const { network } = parsed;
  return network.deleting || network.spec.operatorClass !== services.operatorClass
    ? undefined
    : network;
}

/**
 * Checks with a dry run that the API server would accept the objects of a spec, before anything is changed. The first
 * members' objects are tried one by one, up to the first refusal. A new network must also fit into the quotas as a
 * whole. Success is cached. A refusal is retried with backoff, because a quota or a StorageClass may be fixed without a
 * change of the spec. Bound: 1,000 networks.
 */

import type { Manifest } from "../../api/manifest.ts";
import { intentHash, intentOf } from "../../desired/intent-hash.ts";
import { MEMBER_LABEL } from "../../desired/labels.ts";
import { templateOf } from "../../desired/member/member-template.ts";
import { podOf, sampleObjectsOf } from "../../desired/validation/sample-objects.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import { isConflict, isNotFound, KubeError } from "../../kube/errors.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { describeRefusal, isRefusal } from "../../kube/refusal.ts";
import { refuseUnowned } from "../../observe/by-name.ts";
import { driftOf, FIELD_MANAGER, hasEditor } from "../../observe/drift/drift.ts";
import { lruCache } from "../../observe/lru.ts";
import type { WatchedKind } from "../../observe/stores.ts";
import { refuseUnusableSources } from "../../observe/validation/part-sources.ts";
import { QuotaCheck } from "../../observe/validation/quota-check.ts";
import type { MemberFacts } from "../../plan/facts.ts";
import { isPodless } from "../../plan/health/failing.ts";
import { hasNeverStarted, isUncreated } from "../../plan/validation/spec-checks.ts";
import { type ActionBackoff } from "./action-backoff.ts";
import type { BuildOptions, NetworkView } from "./build.ts";
import { contextOf } from "./build.ts";
import { withLiveClass } from "./load-balancer-class.ts";

export interface DryRunOptions {
  readonly http: Pick<KubeHttp, "get" | "list" | "tryApply" | "tryCreate">;
  readonly backoff: ActionBackoff;
}

const MAX_REMEMBERED = 1_000;
/** The subject of the quota check, which covers all members. */
const QUOTAS = "quotas";

export class DryRun {
  readonly #options: DryRunOptions;
  readonly #quotas: QuotaCheck;
  /** By network: the intents that the server last accepted. */
  readonly #taken = lruCache<string>(MAX_REMEMBERED);
  /** By network: the last subject that was tried. If it was refused, it is tried first next time. */
  readonly #asked = lruCache<string>(MAX_REMEMBERED);

  constructor(options: DryRunOptions) {
    this.#options = options;
    this.#quotas = new QuotaCheck(options.http);
  }

  /** Why the server would refuse the spec; undefined if it would not, or nothing is to change. */
  async refusalOf(
    options: Pick<BuildOptions, "operator">,
    view: NetworkView,
  ): Promise<string | undefined> {
    const manifests = manifestsToTry(options, view);
    const { facts } = view;
    const { uid, generation } = facts.network;
    // The quota check depends on the whole spec, not only on the first members.
    const intent = intentHash([
      hasNeverStarted(facts) ? generation : 0,
      ...manifests.map(intentOf),
    ]);
    try {
      await this.#findNewClasses(view);
      if (manifests.length === 0 || this.#taken.get(uid) === intent) return undefined;
      const action = { what: `dry run for network ${view.key}`, intent };
      await this.#options.backoff.run(action, () => this.#try(view, manifests));
      // A missing pod is tried until it exists, because a quota can fill up at any time.
      if (manifests.length > 1) this.#taken.set(uid, intent);
      return undefined;
    } catch (error) {
      if (isRefusal(error)) return describeRefusal(error);
      throw error;
    }
  }

  /** The classes of full nodes that are added to a running network. */
  async #findNewClasses({ key, facts }: NetworkView): Promise<void> {
    if (hasNeverStarted(facts)) return;
    const names = facts.members
      .filter(isUncreated)
      .map(({ member }) => templateOf(facts.network.spec, member).storage.className);
    for (const name of new Set(names.filter((each) => each !== ""))) {
      const action = { what: `find a StorageClass for network ${key}`, intent: name };
      await this.#options.backoff.run(action, () => this.#findClass(name));
    }
  }

  async #try(view: NetworkView, manifests: readonly Manifest[]): Promise<void> {
    const { facts } = view;
    const { uid } = facts.network;
    const isReplacing = !hasNeverStarted(facts) && manifests.length > 1;
    const subjects: readonly Subject[] = hasNeverStarted(facts)
      ? [...manifests, QUOTAS]
      : manifests;
    const last = this.#asked.get(uid);
    const isLast = (subject: Subject) => Number(idOf(subject) === last);
    for (const subject of subjects.toSorted((a, b) => isLast(b) - isLast(a))) {
      this.#asked.set(uid, idOf(subject));
      if (subject === QUOTAS) await this.#quotas.check(facts);
      else if (subject.kind === "Pod") await this.#askForPod(view, subject, isReplacing);
      else if (!isEdited(view, subject)) {
        await this.#findClass(subject.spec?.["storageClassName"]);
        // Check the owner first: a dry run merged into someone else's object would give a misleading error.
        const live = await refuseUnowned(this.#options.http, subject);
        await this.#ask(withLiveClass(subject, live));
      }
    }
  }

  /** A replacement pod needs no more quota than is used now. */
  async #askForPod({ facts }: NetworkView, pod: Manifest, isReplacing: boolean): Promise<void> {
    const name = pod.metadata.labels?.[MEMBER_LABEL];
    const member = facts.members.find((each) => each.member.name === name)?.member;
    if (member !== undefined)
      await refuseUnusableSources(this.#options.http, facts.network, member);
    try {
      await this.#options.http.tryCreate(KINDS.Pod, pod);
    } catch (error) {
      const text = error instanceof KubeError ? error.message : "";
      if (isReplacing && text.includes("exceeded quota")) return;
      if (text.includes("does not support dry run")) return;
      throw error;
    }
  }

  /** The server accepts a claim of a class that does not exist, which then stays Pending. */
  async #findClass(name: unknown): Promise<void> {
    if (typeof name !== "string") return;
    try {
      await this.#options.http.get({ kind: KINDS.StorageClass, name });
    } catch (error) {
      // Without permission to read the class, the claim's own events must show the problem.
      if (error instanceof KubeError && error.code === "Forbidden") return;
      if (!isNotFound(error)) throw error;
      throw new TerminalError(
        `storage.className: StorageClass ${name} does not exist; create it or name another. A group of full nodes gets another when you remove it from the spec and add it again`,
      );
    }
  }

  async #ask(manifest: Manifest): Promise<void> {
    const kind = KINDS[manifest.kind as WatchedKind];
    const asOwner = { fieldManager: FIELD_MANAGER, force: true, attempts: 1 };
    try {
      await this.#options.http.tryApply(kind, manifest, asOwner);
    } catch (error) {
      // Neither says anything about the object: the second comes from a webhook without dry-run support.
      if (isConflict(error)) return;
      if (error instanceof KubeError && error.message.includes("does not support dry run")) return;
      throw error;
    }
  }
}

type Subject = Manifest | typeof QUOTAS;

/** A dry run of a StatefulSet that someone has edited may fail on what they added. That says nothing of the spec. */
function isEdited({ live }: NetworkView, manifest: Manifest): boolean {
  const statefulSet = live.statefulSets.get(manifest.metadata.name);
  if (manifest.kind !== "StatefulSet" || statefulSet === undefined) return false;
  return hasEditor(driftOf(manifest, statefulSet));
}

const idOf = (subject: Subject): string =>
  subject === QUOTAS ? subject : `${subject.kind} ${subject.metadata.name}`;

/**
 * The objects that are about to be created or changed: all those of a first member, or the first workload that differs
 * in each group. Otherwise the missing pod of a workload, so that the server explains why it is missing.
 */
function manifestsToTry(
  options: Pick<BuildOptions, "operator">,
  view: NetworkView,
): readonly Manifest[] {
  const { facts, workloads } = view;
  if (hasNeverStarted(facts)) {
    const members = facts.members.map(({ member }) => member);
    return sampleObjectsOf(contextOf(options, view), members);
  }
  // No pod is made, so no rule about pods may keep the members from stopping.
  if (facts.network.spec.suspend) return [];
  const workloadOf = (subject: MemberFacts | undefined) =>
    workloads.get(subject?.member.name ?? "");
  const groups = Map.groupBy(facts.members.filter(needsDryRun), ({ member }) => member.group);
  const next = [...groups.values()].flatMap(([first]) => workloadOf(first)?.statefulSet ?? []);
  if (next.length > 0) return next.flatMap((statefulSet) => [statefulSet, podOf(statefulSet)]);
  const podless = workloadOf(facts.members.find((each) => isPodless(facts, each)));
  return podless === undefined ? [] : [podOf(podless.statefulSet)];
}

/** Not if the member's pod was created from this template: then only a trusted block or the replica changes. */
function needsDryRun({ wanted, workload, pod }: MemberFacts): boolean {
  if (wanted === undefined || wanted.intent === workload?.intent) return false;
  return (workload?.intent ?? "") === "" || pod?.templateHash !== wanted.templateHash;
}

/**
 * A network that is upgraded, as a model: StatefulSets, pods, the eviction API with its budget, and a chain. It has
 * its own arithmetic and knows who really signs. The plan sees only answers, which may be old. The model throws
 * where an act of the plan breaks a promise. What an image does is in its tag: good, missing, crash, mute or slow.
 */
import type { NetworkSpecInput } from "../src/api/network-spec.ts";
import { validatorBudget } from "../src/desired/budgets.ts";
import { checkName } from "../src/desired/check-pod.ts";
import { imageOf } from "../src/desired/member-image.ts";
import type { AnswerFacts, CheckFacts, Facts, MemberFacts } from "../src/plan/facts.ts";
import { type Decision, plan } from "../src/plan/plan.ts";
import { networkStatus } from "../src/status/network-status.ts";
import { GENESIS_HASH, healthyFacts, NOW_MS, networkOf, podOf } from "./facts-fixture.ts";

interface Pod {
  readonly uid: string;
  /** Image and restart time. */
  readonly template: string;
  readonly createdAtMs: number;
  upAtMs: number;
  restarts: number;
  /** It serves and does not sign. */
  isSick: boolean;
  signedAtMs?: number;
  answer?: AnswerFacts & { readonly atMs: number };
}

interface Seat {
  readonly base: MemberFacts;
  /** The template as it was written, and as the StatefulSet controller has seen it. */
  written: string;
  seen: string;
  pod: Pod | undefined;
  signedHeight: number;
  /** The plan has stopped it while it signed, and it has not signed since. */
  isAwayByPlan: boolean;
}

interface Budget {
  readonly minAvailable: number;
  readonly selector: { readonly matchExpressions?: readonly { readonly values: string[] }[] };
}

const NO_REPLICAS = " suspended";
const OPERATOR = { namespace: undefined, clusterDomain: "" };
/** What no operator can know yet: answers of two seconds ago about the last three blocks. */
const BLIND_BLOCKS = 5;

export class RolloutWorld {
  /** Templates for which a signing member was stopped. */
  readonly stops: string[] = [];
  passes = 0;
  /** How long a pod takes to start. */
  startMs = 3_000;
  #facts: Facts;
  #spec: Partial<NetworkSpecInput>;
  readonly #seats: Seat[];
  #budget: Budget = { minAvailable: 100, selector: {} };
  #checks: readonly CheckFacts[] = [];
  #nowMs = NOW_MS;
  #height = 100;
  #blockAtMs = NOW_MS;
  #waitedMs = 0;
  #pods = 0;

  constructor(replicas: number, reserve?: number) {
    this.#spec = { validators: { replicas }, disruption: { reserve } };
    this.#facts = healthyFacts({ spec: this.#spec });
    this.#seats = this.#facts.members.map((base) => {
      const written = this.#wanted(base);
      return { base, written, seen: written, pod: undefined, signedHeight: 0, isAwayByPlan: false };
    });
    this.run(6);
  }

  get tags(): readonly string[] {
    return this.#seats.map(({ pod }) => /:(\S+)/.exec(pod?.template ?? "")?.[1] ?? "");
  }

  get signers(): number {
    return this.#seats.filter(({ pod }) => this.#signs(pod)).length;
  }

  get #quorum(): number {
    return this.#seats.length - Math.ceil(this.#seats.length / 3) + 1;
  }

  condition(type: string) {
    return this.#facts.network.status.conditions?.find((each) => each.type === type);
  }

  change(spec: Partial<NetworkSpecInput>): void {
    this.#spec = { ...this.#spec, ...spec };
    const network = { ...this.#facts.network, spec: networkOf({ spec: this.#spec }).spec };
    this.#facts = { ...this.#facts, network };
  }

  fence(...indices: readonly number[]): void {
    const members = indices.map((index) => ({ name: `val-${index}`, state: "Stop" as const }));
    this.change({ validators: { replicas: this.#seats.length, members } });
  }

  setTag(tag: string): void {
    this.change({ image: { repository: "registry.example/timed", tag } });
  }

  /** So many seconds in which nothing is late. */
  run(seconds: number): void {
    for (let i = 0; i < seconds; i++) {
      this.control();
      this.tick();
      this.ask();
      this.pass();
    }
  }

  crash(index: number, forMs: number): void {
    const pod = this.#seats[index]?.pod;
    if (pod === undefined) return;
    pod.upAtMs = this.#nowMs + forMs;
    pod.restarts += 1;
  }

  sicken(index: number): void {
    const pod = this.#seats[index]?.pod;
    if (pod !== undefined) pod.isSick = true;
  }

  drain(index: number): void {
    const seat = this.#seats[index];
    if (seat !== undefined) this.#evict(seat);
  }

  /** The StatefulSet controller sees what was written. */
  control(): void {
    for (const seat of this.#seats) seat.seen = seat.written;
  }

  /** A second: missing pods are made, and a quorum decides a block. */
  tick(): void {
    this.#nowMs += 1_000;
    for (const seat of this.#seats) {
      seat.pod = seat.seen.endsWith(NO_REPLICAS) ? undefined : (seat.pod ?? this.#podOf(seat.seen));
      if (seat.seen.includes(":fenced")) seat.isAwayByPlan = false;
    }
    const signing = this.#seats.filter(({ pod }) => this.#signs(pod));
    if (signing.length < this.#quorum) {
      // No running member of a chain that stands is ever stopped, so here sickness ends by itself.
      for (const { pod } of this.#seats) if (pod !== undefined) pod.isSick = false;
      return;
    }
    this.#height += 1;
    this.#blockAtMs = this.#nowMs;
    this.#waitedMs += signing.some(({ pod }) => pod?.template.includes(":slow")) ? 2_000 : 1_000;
    for (const seat of signing) {
      seat.signedHeight = this.#height;
      seat.isAwayByPlan = false;
    }
  }

  /** All that run answer the operator. A node tells the last signature of its key, also of an earlier pod. */
  ask(): void {
    for (const { pod, signedHeight } of this.#seats) {
      if (pod === undefined || !this.#isUp(pod)) continue;
      if (signedHeight > this.#height - 3) pod.signedAtMs = this.#nowMs;
      pod.answer = {
        atMs: this.#nowMs,
        ageMs: 0,
        signedAgeMs: undefined,
        genesisHash: GENESIS_HASH,
        height: this.#height,
        commitAgeMs: this.#nowMs - this.#blockAtMs,
        lastSignedHeight: signedHeight,
        isStateLost: false,
        firstHeight: pod.answer?.firstHeight ?? this.#height,
        finality: { transactions: 10 * this.#height, waitedMs: this.#waitedMs },
      };
    }
  }

  /** One pass of the operator, which may die before it has written the status. */
  pass(dies = false): void {
    this.passes += 1;
    const members = this.#seats.map((seat) => this.#memberFacts(seat));
    const facts = { ...this.#facts, nowMs: this.#nowMs, members, checks: this.#checks };
    const decision = plan(facts);
    this.#act(decision);
    if (dies) return;
    const network = { ...facts.network, status: networkStatus(facts, decision) };
    this.#facts = { ...facts, network };
  }

  #act({ applyWorkloads, evict, budget, upgrade }: Decision): void {
    const { network } = this.#facts;
    const manifest = validatorBudget({ network, operator: OPERATOR }, budget);
    this.#budget = manifest.spec as unknown as Budget;
    for (const seat of this.#seats) {
      const { name } = seat.base.member;
      if (applyWorkloads.includes(name)) seat.written = this.#wanted(seat.base);
      if (evict?.member === name) this.#stop(seat);
    }
    const hasPassed = !network.spec.image.tag.startsWith("missing");
    this.#checks = (upgrade.checks ?? []).map((check) => ({
      name: checkName(network, check),
      uid: "",
      hasPassed,
      failure: hasPassed ? "" : "ErrImagePull",
    }));
  }

  /** Judged before the budget has its say: the plan must be safe without it. */
  #stop(seat: Seat): void {
    const wasSigning = this.#signs(seat.pod) && seat.signedHeight === this.#height;
    if (seat.seen !== this.#wanted(seat.base)) throw new Error("stopped for an old template");
    if (wasSigning) this.#checkStop(seat);
    if (!this.#evict(seat) || !wasSigning) return;
    seat.isAwayByPlan = true;
    this.stops.push(seat.seen);
  }

  #checkStop(seat: Seat): void {
    const others = this.#seats.filter((each) => each !== seat);
    const { disruption } = this.#facts.network.spec;
    // A member that has only just begun to sign is taken for silent.
    const isSeenSigning = (seat.pod?.signedAtMs ?? 0) >= this.#nowMs - 2_000;
    const reserve = isSeenSigning ? (disruption.reserve ?? 1) : 0;
    const needed = Math.min(others.length, this.#quorum + reserve);
    const signing = others.filter((each) => each.signedHeight > this.#height - BLIND_BLOCKS);
    if (signing.length < needed) throw new Error(`stopped beside ${signing.length} signers`);
    if (this.#nowMs - this.#blockAtMs > 5_000) throw new Error("stopped while the chain stands");
    if (others.some((each) => each.isAwayByPlan)) throw new Error("two are away at once");
    const isGuarded = this.#facts.network.status.upgrade !== undefined;
    if (isGuarded && seat.seen.includes(":missing")) throw new Error("stopped for a missing image");
  }

  #evict(seat: Seat): boolean {
    const left = this.#budget.selector.matchExpressions?.[0]?.values ?? [];
    const healthy = this.#seats.filter(
      ({ base, pod }) => !left.includes(base.member.name) && this.#isUp(pod),
    );
    if (healthy.includes(seat) && healthy.length <= this.#budget.minAvailable) return false;
    seat.pod = undefined;
    return true;
  }

  #wanted({ member }: MemberFacts): string {
    const { network } = this.#facts;
    const isFenced = network.spec.validators.members.some(({ name }) => name === member.name);
    const stops = `${isFenced ? " :fenced" : ""}${network.spec.suspend ? NO_REPLICAS : ""}`;
    return `${imageOf(network, member.name)} ${network.spec.restartedAt}${stops}`;
  }

  #podOf(template: string): Pod {
    const restarts = Number(template.includes(":crash") && !template.includes(":fenced"));
    const times = { createdAtMs: this.#nowMs, upAtMs: this.#nowMs + this.startMs };
    return { uid: `${this.#pods++}`, template, restarts, isSick: false, ...times };
  }

  #isUp(pod: Pod | undefined): boolean {
    return (
      pod !== undefined &&
      pod.upAtMs <= this.#nowMs &&
      !/:(missing|crash|fenced)/.test(pod.template)
    );
  }

  /** A node signs two seconds after it serves. */
  #signs(pod: Pod | undefined): boolean {
    if (pod === undefined || pod.isSick || pod.template.includes(":mute")) return false;
    return this.#isUp(pod) && pod.upAtMs + 2_000 <= this.#nowMs;
  }

  #memberFacts({ base, written, seen, pod }: Seat): MemberFacts {
    const wanted = this.#wanted(base);
    const isUp = this.#isUp(pod);
    const ageMs = this.#nowMs - (pod?.answer?.atMs ?? 0);
    const signedAgeMs = pod?.signedAtMs && this.#nowMs - pod.signedAtMs;
    return {
      ...base,
      wanted: { intent: wanted, templateHash: wanted.replace(NO_REPLICAS, "") },
      workload: { intent: written, observed: written === seen },
      pod:
        pod &&
        podOf("demo", base.member.name, {
          uid: pod.uid,
          templateHash: pod.template,
          image: pod.template.split(" ")[0] ?? "",
          ready: isUp,
          running: isUp,
          readyTurnedAtMs: pod.upAtMs,
          createdAtMs: pod.createdAtMs,
          restarts: pod.restarts,
        }),
      answer: isUp && pod?.answer !== undefined ? { ...pod.answer, ageMs, signedAgeMs } : undefined,
      // The node always agrees, so that it covers no mistake of the plan.
      safety: { ageMs: 0, safe: true, reason: "" },
    };
  }
}

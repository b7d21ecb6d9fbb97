/**
 * A network that scales, as a model: members, the chain's list and its rules, and nothing else. Random events happen to
 * it while the plan takes its steps. It throws where a step of the plan would leave fewer signers than the set needs.
 * Its answers are as old as those of a large network, unless the plan has asked for fresh ones.
 */
import type { Facts, MemberFacts, Standing } from "../src/plan/facts.ts";
import { type Decision, plan } from "../src/plan/plan.ts";
import { quorumOf } from "../src/plan/quorum.ts";
import type { RequestKind, ScaleStep } from "../src/plan/scaling.ts";
import { CHAIN, healthyFacts } from "./facts-fixture.ts";

export type WorldEvent =
  | { readonly kind: "Pass" | "Block" | "Forget" }
  | { readonly kind: "Spec"; readonly replicas: number }
  /** It signs and answers no more. Its pod stays ready, and its last answer stays known. */
  | { readonly kind: "Freeze"; readonly member: number }
  | { readonly kind: "Turn"; readonly member: number; readonly isUp: boolean };

interface Validator {
  readonly number: number;
  standing: Standing;
  isUp: boolean;
  isFrozen?: boolean;
}

const EPOCH = 60;
const MAX_CHANGES = 2;
const OLD_ANSWER = { ageMs: 4_000, signedAgeMs: 4_000 };

export class ScalingWorld {
  replicas: number;
  #validators: Validator[];
  #next: number;
  #height = 100;
  #changes = 0;
  #asksOften = false;
  /** Requests that wait for the next block: it may take them, or they are lost. */
  #waiting: (() => void)[] = [];

  constructor(validators: number) {
    this.replicas = validators;
    this.#next = validators;
    this.#validators = Array.from({ length: validators }, (_, number) => ({
      number,
      standing: "Voting",
      isUp: true,
    }));
  }

  get names(): readonly number[] {
    return this.#validators.map(({ number }) => number);
  }

  get voting(): number {
    return this.#validators.filter(({ standing }) => standing === "Voting").length;
  }

  happen(event: WorldEvent): void {
    switch (event.kind) {
      case "Pass":
        this.#pass();
        break;
      case "Block":
        this.#block();
        break;
      case "Forget":
        this.#waiting = [];
        break;
      case "Spec":
        this.replicas = event.replicas;
        break;
      case "Freeze":
      case "Turn": {
        const subject = this.#validators[event.member % this.#validators.length];
        if (subject === undefined) break;
        subject.isFrozen = event.kind === "Freeze";
        subject.isUp = event.kind === "Turn" && event.isUp;
      }
    }
  }

  /** All are well again, and time passes until nothing is to do. */
  settle(): void {
    for (const each of this.#validators) each.isUp = true;
    for (let i = 0; i < 1_000; i++) {
      const { verdicts } = this.#pass();
      if (verdicts.Progressing.status === "False") return;
      // An epoch may have to end first.
      for (let blocks = this.#waiting.length > 0 ? 1 : 10; blocks > 0; blocks--) this.#block();
    }
    throw new Error("it scales for ever");
  }

  #pass(): Decision {
    const decision = plan(this.#facts());
    this.#asksOften = decision.needsFreshAnswers;
    if (decision.scale !== undefined) this.#do(decision.scale);
    return decision;
  }

  #do(scale: ScaleStep): void {
    if (scale.kind === "Add") {
      this.#validators.push({ number: this.#next++, standing: "New", isUp: true });
      return;
    }
    const subject = this.#validators.find(({ number }) => `val-${number}` === scale.member);
    if (subject === undefined) throw new Error(`no ${scale.member}`);
    if (scale.kind === "Remove") {
      if (subject.standing === "Voting") throw new Error("a voting member is removed");
      this.#validators = this.#validators.filter((each) => each !== subject);
      return;
    }
    this.#checkQuorum(subject, scale.kind);
    // One payment of the treasury at a time.
    if (this.#waiting.length === 0) this.#waiting.push(() => this.#take(subject, scale.kind));
  }

  #take(subject: Validator, kind: RequestKind): void {
    if (kind === "Register" && subject.standing === "New") subject.standing = "Registered";
    if (kind === "Begin" && subject.standing === "Registered") {
      this.#changeSet();
      subject.standing = "Voting";
    }
    if (kind !== "Exit") return;
    if (subject.standing === "Voting") this.#changeSet();
    subject.standing = subject.standing === "Registered" ? "Left" : "Leaving";
  }

  #changeSet(): void {
    this.#changes += 1;
    if (this.#changes > MAX_CHANGES) throw new Error("more changes than the epoch may have");
  }

  /** Whether those that are up now, without the subject, decide in the set that the request leads to. */
  #checkQuorum(subject: Validator, kind: RequestKind): void {
    if (kind === "Register" || (kind === "Exit" && subject.standing !== "Voting")) return;
    const others = this.#validators.filter(
      (each) => each !== subject && each.standing === "Voting",
    );
    const total = others.length + Number(kind === "Begin");
    if (others.filter(({ isUp }) => isUp).length < quorumOf(total))
      throw new Error(`${kind} takes the quorum of ${total}`);
  }

  #block(): void {
    const voters = this.#validators.filter(
      ({ standing }) => standing === "Voting" || standing === "Leaving",
    );
    const signing = voters.filter(({ isUp }) => isUp).length;
    if (signing < quorumOf(voters.length)) return;
    this.#height += 1;
    if (this.#height % EPOCH === 1) this.#changes = 0;
    for (const each of this.#validators) if (each.standing === "Leaving") each.standing = "Left";
    for (const take of this.#waiting) take();
    this.#waiting = [];
  }

  #facts(): Facts {
    const whole = healthy(this.#next);
    const members = this.#validators.map((each) => memberIn(whole, each, this.#asksOften));
    const nextEpoch = Math.ceil(this.#height / EPOCH) * EPOCH + 1;
    const isNew = this.#height % EPOCH === 0;
    const chain = {
      ...CHAIN,
      setChanges: isNew ? 0 : this.#changes,
      maxSetChanges: MAX_CHANGES,
      nextEpoch,
    };
    return { ...whole, members, chain, network: healthy(this.replicas).network };
  }
}

const known = new Map<number, Facts>();

function healthy(replicas: number): Facts {
  const facts = known.get(replicas) ?? healthyFacts({ spec: { validators: { replicas } } });
  known.set(replicas, facts);
  return facts;
}

function memberIn(whole: Facts, validator: Validator, asksOften: boolean): MemberFacts {
  const { number, standing, isUp, isFrozen = false } = validator;
  const member = whole.members[number];
  if (member?.pod === undefined) throw new Error(`no facts for val-${number}`);
  if (isUp && asksOften) return { ...member, standing };
  if (isUp || isFrozen)
    return { ...member, standing, answer: member.answer && { ...member.answer, ...OLD_ANSWER } };
  const pod = { ...member.pod, ready: false, running: false };
  return { ...member, standing, answer: undefined, safety: undefined, pod };
}

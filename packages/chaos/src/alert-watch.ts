// Polls the alerts that an experiment names, and records when each was pending or firing. A time in which Prometheus
// did not respond is recorded too, so that it never counts as silence.

import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import type { RunClock } from "./chaos-network.ts";
import { type Alerts, alertNamesOf } from "./plan/alerts.ts";
import { isAwaitingAlerts } from "./verdict/alerts.ts";
import type {
  AlertFacts,
  AlertGap,
  AlertSpan,
  RuleFacts,
  StepFacts,
} from "./verdict/observations.ts";

/** Shorter than any usual evaluation interval, so that every state of an alert is seen. */
const POLL_MS = 500;
/** A NetworkPolicy takes a moment to admit a new pod. */
const ATTEMPTS = 4;
const RETRY_MS = 1_000;

export interface ActiveAlert extends Pick<AlertSpan, "name" | "state"> {
  readonly member: string | undefined;
}

export interface AlertRule extends Omit<RuleFacts, "evaluatedAtMs"> {
  /** Time since its last evaluation. */
  readonly ageMs: number;
}

/** Both methods throw CodedError CHAOS_ALERTS. */
export interface AlertSource {
  /** The rules of the experiment's alerts. Several may have the same name. */
  rules(): Promise<readonly AlertRule[]>;
  /** Those of the experiment's alerts that are pending or firing now, one for each set of labels. */
  active(): Promise<readonly ActiveAlert[]>;
}

export interface AlertOptions {
  readonly alerts: Alerts;
  readonly source: AlertSource;
  readonly clock: RunClock;
  readonly stop: AbortSignal;
}

async function retried<T>({ clock, stop }: AlertOptions, request: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof CodedError) || attempt === ATTEMPTS || stop.aborted) throw error;
      await clock.sleep(RETRY_MS, stop);
    }
  }
}

/** @throws CodedError CHAOS_ALERTS unless Prometheus accepts the query, and has a working rule for every name. */
export async function requireRules(options: AlertOptions): Promise<void> {
  const { alerts, source } = options;
  const [rules] = await retried(options, () => Promise.all([source.rules(), source.active()]));
  const refusal = (why: string) =>
    new CodedError("CHAOS_ALERTS", `Prometheus at ${alerts.prometheus} ${why}`);
  const unknown = alertNamesOf(alerts).filter((name) => rules.every((rule) => rule.name !== name));
  if (unknown.length > 0) throw refusal(`has no alerting rule named ${unknown.join(", ")}`);
  const broken = rules.find(({ error }) => error !== "");
  if (broken !== undefined) throw refusal(`cannot evaluate ${broken.name}: ${broken.error}`);
}

export class AlertWatch {
  readonly #options: AlertOptions;
  readonly #nowMs: () => number;
  readonly #over = new AbortController();
  readonly #spans: AlertSpan[] = [];
  /** By name, the position of the span that the last response continued. */
  readonly #open = new Map<string, number>();
  readonly #gaps: AlertGap[] = [];
  readonly #following: Promise<void>;
  /** Polls run one after another, so that responses are recorded in order. */
  #lastPoll: Promise<unknown> = Promise.resolve();
  #respondedAtMs = 0;
  #failure: string | undefined;
  #armedAtMs: number | undefined;

  /** @param nowMs the time of the run. */
  constructor(options: AlertOptions, nowMs: () => number) {
    this.#options = options;
    this.#nowMs = nowMs;
    this.#following = this.#follow();
  }

  /**
   * Reads the alerts right before the first fault, so that none which is already active counts as its effect.
   * @throws CodedError CHAOS_ALERTS; the fault must not start then.
   */
  async arm(): Promise<void> {
    this.#armedAtMs ??= await retried(this.#options, async () => {
      await this.#poll();
      if (this.#failure !== undefined) throw new CodedError("CHAOS_ALERTS", this.#failure);
      return this.#respondedAtMs;
    });
  }

  /** Waits until more time can change no check, then reads the rules, to learn whether they were evaluated. */
  async settle(steps: readonly StepFacts[]): Promise<AlertFacts> {
    const { alerts, source, clock, stop } = this.#options;
    while (!stop.aborted && isAwaitingAlerts(alerts, this.#facts(), steps))
      await clock.sleep(POLL_MS, stop);
    await this.stop();
    await this.#poll();
    const facts = this.#facts();
    const readRules = async (): Promise<readonly RuleFacts[]> => {
      const askedAtMs = this.#nowMs();
      return (await source.rules()).map(({ ageMs, ...rule }) => ({
        ...rule,
        evaluatedAtMs: Math.max(0, Math.round(askedAtMs - ageMs)),
      }));
    };
    try {
      return { ...facts, rules: await retried(this.#options, readRules) };
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      const gap = {
        fromMs: facts.endedAtMs,
        toMs: Math.round(this.#nowMs()),
        reason: reasonOf(error),
      };
      return { ...facts, gaps: [...facts.gaps, gap] };
    }
  }

  async stop(): Promise<void> {
    this.#over.abort();
    await this.#following;
  }

  #facts(): AlertFacts {
    const endedAtMs = Math.round(this.#nowMs());
    const gaps = [...this.#gaps, ...this.#gapUntil(endedAtMs)];
    return { armedAtMs: this.#armedAtMs, endedAtMs, spans: [...this.#spans], gaps, rules: [] };
  }

  #gapUntil(toMs: number): readonly AlertGap[] {
    const reason = this.#failure;
    return reason === undefined ? [] : [{ fromMs: this.#respondedAtMs, toMs, reason }];
  }

  async #follow(): Promise<void> {
    const { signal } = this.#over;
    while (!signal.aborted) {
      await this.#poll();
      await this.#options.clock.sleep(POLL_MS, signal);
    }
  }

  async #poll(): Promise<void> {
    this.#lastPoll = this.#lastPoll.then(() => this.#read());
    await this.#lastPoll;
  }

  async #read(): Promise<void> {
    try {
      this.#record(await this.#options.source.active());
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#failure = reasonOf(error);
    }
  }

  #record(active: readonly ActiveAlert[]): void {
    // Each response gets a later time, so that spans can be ordered against the first fault.
    const atMs = Math.max(Math.round(this.#nowMs()), this.#respondedAtMs + 1);
    this.#gaps.push(...this.#gapUntil(atMs));
    this.#failure = undefined;
    this.#respondedAtMs = atMs;
    for (const name of alertNamesOf(this.#options.alerts)) {
      const all = active.filter((one) => one.name === name);
      const firing = all.filter(({ state }) => state === "Firing");
      this.#advance(name, firing.length > 0 ? firing : all, atMs);
    }
  }

  /** `active` are the alerts of this name in its most severe state. */
  #advance(name: string, active: readonly ActiveAlert[], atMs: number): void {
    const state = active[0]?.state;
    const members = active.flatMap(({ member }) => member ?? []);
    const position = this.#open.get(name) ?? -1;
    const open = this.#spans[position];
    if (open !== undefined && open.state === state) {
      const all = [...new Set([...open.members, ...members])];
      this.#spans[position] = { ...open, toMs: atMs, members: all };
      return;
    }
    if (open !== undefined) this.#spans[position] = { ...open, toMs: atMs, hasEnded: true };
    this.#open.delete(name);
    if (state === undefined) return;
    this.#open.set(name, this.#spans.length);
    const span = { name, state, fromMs: atMs, toMs: atMs, hasEnded: false };
    this.#spans.push({ ...span, members: [...new Set(members)] });
  }
}

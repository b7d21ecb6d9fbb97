// Fifty members on machines that have no time for them: most requests go unanswered, blocks come late. The
// status that is written stays calm, and a chain that really halts is reported.

import { describe, expect, it } from "vitest";
import {
  assessed,
  GENESIS_HASH,
  healthyFacts,
  withMembers,
  withStatus,
} from "../../../test/facts-fixture.ts";
import { VirtualClock } from "../../../test/kube-virtual-clock.ts";
import type { NetworkStatus } from "../../api/network-status.ts";
import { sleep } from "../../kube/clock.ts";
import { NodeCollector } from "../../observe/health/collector.ts";
import type { NodeResponse } from "../../observe/health/node-probe.ts";
import { responseFactsOf } from "../../observe/observe.ts";
import type { Facts } from "../../plan/facts.ts";
import { networkStatus } from "../../status/network-status.ts";
import { networkStatusIsDue } from "../../status/worth-writing.ts";

const KEY = "chain/demo";
const MEMBERS = 50;

/** Numbers in [0, 1) that are the same in every run. */
function numbers(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state * 1_103_515_245 + 12_345) % 2_147_483_648;
    return state / 2_147_483_648;
  };
}

class StarvedNetwork {
  readonly clock = new VirtualClock();
  readonly #random = numbers(7);
  readonly #stop = new AbortController();
  readonly #collector: NodeCollector;
  #height = 1_000;
  #committedAtMs = this.clock.epochMs();
  #nextBlockMs = 0;
  isHalted = false;
  /** This many members do not respond. */
  silent = 0;
  status: NetworkStatus = {};
  readonly turns: string[] = [];
  writes = 0;

  constructor() {
    this.#collector = new NodeCollector({
      clock: this.clock,
      probe: {
        status: ({ address }, budgetMs) => this.#response(address, budgetMs),
        firstStart: async () => false,
        safety: async () => undefined,
        finality: () => Promise.resolve(undefined),
        rpc: () => {
          throw new Error("no status has a list hash");
        },
      },
      onChange: () => undefined,
    });
    this.#collector.track(
      KEY,
      healthyFacts({ spec: { validators: { replicas: MEMBERS } } }).members.map(
        ({ member, pod }) => ({
          member: member.name,
          podUID: pod?.uid ?? "",
          address: member.name,
          port: 1,
          rpcPort: 2,
        }),
      ),
    );
    void this.#collector.run(this.#stop.signal);
  }

  /** Three seconds in the mean, and a third of the requests get no response. */
  async #response(member: string, budgetMs: number): Promise<NodeResponse | undefined> {
    const isStalled = this.#random() < 1 / 3 || Number(member.replace("val-", "")) < this.silent;
    const tookMs = isStalled ? budgetMs : -3_000 * Math.log(1 - this.#random());
    await sleep(this.clock, Math.min(tookMs, budgetMs));
    if (tookMs >= budgetMs) return undefined;
    const late = Math.floor(this.#random() * 2);
    return {
      genesisHash: GENESIS_HASH,
      height: this.#height - late,
      lastCommitAtMs: this.#committedAtMs,
      lastSignedHeight: this.#height - late,
      isStateLost: false,
    };
  }

  async seconds(count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      await this.clock.advance(1_000);
      this.#growChain();
      this.#pass();
    }
  }

  async end(): Promise<void> {
    this.#stop.abort();
    await this.clock.advance(60_000);
  }

  /** A block takes 1 to 20 seconds. */
  #growChain(): void {
    if (this.isHalted || this.clock.monotonicMs() < this.#nextBlockMs) return;
    this.#height += 1;
    this.#committedAtMs = this.clock.epochMs();
    this.#nextBlockMs = this.clock.monotonicMs() + 1_000 + this.#random() ** 3 * 19_000;
  }

  #facts(): Facts {
    const healthy = healthyFacts({ spec: { validators: { replicas: MEMBERS } } });
    const facts = withMembers(healthy, (member) => {
      const { name } = member.member;
      const collected = this.#collector.responseOf(KEY, name, member.pod?.uid ?? "");
      return { ...member, ...responseFactsOf(collected, this.clock.monotonicMs()) };
    });
    return withStatus({ ...facts, nowMs: this.clock.epochMs() }, this.status);
  }

  /** What the operator does of it: plan, and write the status where that is due. */
  #pass(): void {
    const facts = this.#facts();
    const decision = assessed(facts);
    const isAtRest = decision.conditions.Quorate.status === "True";
    this.#collector.attend(KEY, isAtRest ? "Relaxed" : "Attentive");
    const next = networkStatus(facts, decision);
    if (!networkStatusIsDue(this.status, next, facts.nowMs)) return;
    for (const { type, status, reason } of next.conditions ?? []) {
      const before = this.status.conditions?.find((each) => each.type === type);
      if (before?.status !== status || before.reason !== reason) {
        this.turns.push(`${type} ${status} ${reason}`);
      }
    }
    this.status = next;
    this.writes += 1;
  }
}

describe("a network of 50 starved members", () => {
  it("has a calm status for ten minutes, and says so once the chain is halted", async () => {
    const network = new StarvedNetwork();
    await network.seconds(60);
    network.turns.length = 0;
    network.writes = 0;
    await network.seconds(600);
    expect(network.turns).toEqual([]);
    expect(network.writes).toBeLessThanOrEqual(11);
    expect(network.status.quorum?.margin).toBeGreaterThanOrEqual(0);
    network.isHalted = true;
    await network.seconds(90);
    expect(network.turns).toContain("Quorate False NoRecentCommit");
    network.isHalted = false;
    await network.seconds(60);
    expect(network.turns.filter((turn) => turn.startsWith("Quorate"))).toEqual([
      "Quorate False NoRecentCommit",
      "Quorate True CommitsFresh",
    ]);
    await network.end();
  });

  it("says once that the chain is halted, while the members that respond are now a quorum and now none", async () => {
    const network = new StarvedNetwork();
    await network.seconds(30);
    network.isHalted = true;
    await network.seconds(90);
    network.turns.length = 0;
    for (const silent of [20, 10, 25, 10]) {
      network.silent = silent;
      await network.seconds(70);
    }
    expect(network.turns.filter((turn) => !turn.startsWith("Progressing"))).toEqual([]);
    network.silent = 40;
    await network.seconds(90);
    expect(network.turns).toContain("Quorate Unknown ProbesUnanswered");
    await network.end();
  });
});

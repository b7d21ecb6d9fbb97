// Whose turn it is, on a virtual clock.

import { describe, expect, it } from "vitest";
import { networkObject } from "../../../test/facts-fixture.ts";
import { VirtualClock } from "../../../test/kube-virtual-clock.ts";
import { type NetworkHead, parseNetworkHead } from "../../api/network.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { Serving } from "./serving.ts";

const MINUTE_MS = 60_000;

/** A network, and operators that all see its current state. */
class World {
  readonly clock = new VirtualClock();
  network: NetworkHead = parseNetworkHead(networkObject()) ?? expect.unreachable();
  records = 0;

  operator(namespace: string): Serving {
    return new Serving({ namespace, clock: this.clock });
  }

  write(change: NetworkHead["status"]): void {
    const { status, resourceVersion } = this.network;
    const next = { resourceVersion: `${resourceVersion}+`, status: { ...status, ...change } };
    this.network = { ...this.network, ...next };
  }

  heartbeat(change: NetworkHead["status"] = {}): void {
    this.write({ observedAt: rfc3339(this.clock.epochMs()), ...change });
  }

  /** Does what the controller does, and returns whether the operator serves the network then. */
  step(serving: Serving): boolean {
    const turn = serving.turnFor(this.network);
    if (turn.kind === "Record" || (turn.kind === "Serve" && turn.isRenewalDue)) {
      this.records++;
      serving.recorded(this.network);
      const renewedAt = rfc3339(this.clock.epochMs());
      this.write({ operator: { namespace: serving.namespace, renewedAt } });
    }
    return serving.turnFor(this.network).kind === "Serve";
  }

  /** Calls `each` every ten seconds. */
  async during(minutes: number, each: (isFullMinute: boolean) => void): Promise<void> {
    for (let i = 1; i <= minutes * 6; i++) {
      await this.clock.advance(10_000);
      each(i % 6 === 0);
    }
  }
}

/** The operator of the namespace "a" serves the network. */
function served(): { readonly world: World; readonly a: Serving } {
  const world = new World();
  const a = world.operator("a");
  world.step(a);
  world.heartbeat();
  expect(world.step(a)).toBe(true);
  return { world, a };
}

describe("beside another operator", () => {
  it.each([
    ["at rest, with no write but the heartbeat", true, 1],
    ["that cannot be observed, by renewals", false, 7],
  ])("the first keeps a network %s", async (_, hasHeartbeat, records) => {
    const { world, a } = served();
    const b = world.operator("b");
    await world.during(10, (isFullMinute) => {
      if (isFullMinute && hasHeartbeat) world.heartbeat();
      expect([world.step(b), world.step(a)]).toEqual([false, true]);
    });
    expect([world.records, a.servedElsewhere, b.servedElsewhere]).toEqual([records, 0, 1]);
  });

  it("one that cannot write stops a minute before the other takes over, and stays back", async () => {
    const { world, a } = served();
    const b = world.operator("b");
    world.step(b);
    const serving: string[] = [];
    await world.during(3, () => {
      const isA = a.turnFor(world.network).kind === "Serve";
      serving.push(`${isA ? "a" : ""}${world.step(b) ? "b" : ""}` || "-");
    });
    expect(serving.join("")).toBe("aaaaaaaaaaa------b");
    expect(world.step(a)).toBe(false);
  });

  it("what a deleted network leaves is the other's to clean up, for as long as a takeover takes", async () => {
    const { world, a } = served();
    const b = world.operator("b");
    world.step(b);
    const key = `${world.network.namespace}/demo`;
    expect([a.isLeftToOther(key), b.isLeftToOther(key)]).toEqual([false, true]);
    await world.clock.advance(3 * MINUTE_MS);
    expect([b.isLeftToOther(key), b.servedElsewhere]).toEqual([false, 0]);
  });
});

describe("within one installation", () => {
  it("a new leader serves at once without a write, but renews first after a long outage", async () => {
    const { world } = served();
    await world.clock.advance(MINUTE_MS);
    expect(world.operator("a").turnFor(world.network)).toEqual({
      kind: "Serve",
      isRenewalDue: false,
    });
    await world.clock.advance(MINUTE_MS);
    expect(world.operator("a").turnFor(world.network)).toEqual({ kind: "Record" });
  });

  it("a network whose status names no operator is served at once", () => {
    const { world } = served();
    world.heartbeat({ operator: undefined });
    expect(world.step(world.operator("a"))).toBe(true);
  });
});

describe("a network that was restored in another cluster", () => {
  it("is served at once without its status", () => {
    const world = new World();
    expect(world.step(world.operator("b"))).toBe(true);
  });

  it("is served after three minutes if its status names an operator that is not there", async () => {
    const { world } = served();
    const b = world.operator("b");
    expect(world.step(b)).toBe(false);
    await world.clock.advance(3 * MINUTE_MS);
    expect(world.step(b)).toBe(true);
  });
});

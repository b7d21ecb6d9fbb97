// Several operators that share only a chain, each with the real plan and the nodes' real turns.

import { describe, expect, it } from "vitest";
import { healthyFacts, withMembers } from "../../../test/facts-fixture.ts";
import { Consortium, type Party } from "../../../test/model/consortium.ts";
import { checkPartyHistories } from "../../../test/model/party-histories.ts";
import { isCutOff } from "./turns.ts";

const TURN_S = 30;
const TURN = { number: 1, lengthMs: 30_000, windowMs: 10_000, holder: null, own: 2, unsteady: [] };
const ALONE = { consortium: { party: "north" }, validators: { replicas: 1 } };
const FOUR = [1, 1, 1, 1];

const stopsOf = ({ parties }: Consortium) => parties.map(({ operator }) => operator.stops.length);

const ownTurnOf = ({ operator }: Party) => operator.network.status.consortium?.turn?.ownAt ?? "";

/** Runs until the turn of the first party is at least this far away, and returns that party. */
function beforeTurn(world: Consortium, seconds: number) {
  const party = world.party(0);
  const waitMs = () => Date.parse(ownTurnOf(party)) - world.nowMs;
  for (let i = 0; i < 50 && !(waitMs() > seconds * 1_000); i++) world.run(5);
  expect(waitMs()).toBeGreaterThan(seconds * 1_000);
  return party;
}

describe("four parties", () => {
  it("that restart at once go down one by one, each in its turn", () => {
    const world = new Consortium(FOUR);
    for (const party of world.parties) party.change({ restartedAt: "now" });
    world.run(5 * TURN_S);
    expect([stopsOf(world), world.mostDown]).toEqual([FOUR, 1]);
  });

  it.each([8_000, 90_000])("do not blame their image for a partner's restart of %i ms", (ms) => {
    const world = new Consortium(FOUR);
    for (const party of world.parties) {
      party.cluster.startMs = ms;
      party.change({ image: { repository: "r", tag: "good" }, upgrade: { observe: "25s" } });
    }
    world.run(30 * TURN_S);
    const stable = world.parties.map(({ operator }) => operator.network.status.upgrade);
    expect(stable).toEqual(FOUR.map(() => ({ stable: "r:good" })));
    expect([stopsOf(world), world.mostDown]).toEqual([FOUR, 1]);
  });

  it("that are drained at once lose one validator at a time", () => {
    const world = new Consortium(FOUR);
    for (const party of world.parties) party.drain(0);
    expect(world.seats.every(({ pod }) => pod !== undefined)).toBe(true);
    world.run(5 * TURN_S);
    expect([world.parties.map(({ drains }) => drains), world.mostDown]).toEqual([FOUR, 1]);
  });
});

it("reports the wait for a turn, and stops the validator when it is over", () => {
  const world = new Consortium(FOUR);
  const party = beforeTurn(world, 2 * TURN_S);
  const ownAt = ownTurnOf(party);
  party.change({ restartedAt: "now" });
  world.run(10);
  expect(party.condition("DisruptionBlocked")).toMatchObject({
    reason: "AwaitingTurn",
    message: expect.stringContaining(ownAt),
  });
  world.run((Date.parse(ownAt) - world.nowMs) / 1_000 - 1);
  expect(party.operator.stops).toEqual([]);
  world.run(2);
  expect(party.operator.stops).toHaveLength(1);
});

it.each([
  ["signs nothing", { isSick: true }, 25],
  ["is cut off from the chain", { isCutOff: true }, 2 * TURN_S + 10],
])("repairs a party's only validator that %s without a turn", (_, fault, seconds) => {
  const world = new Consortium([1, 2, 2, 2]);
  const party = beforeTurn(world, 4 * TURN_S);
  const { pod } = party.seat(0);
  Object.assign(pod ?? {}, fault);
  world.run(5);
  party.change({ restartedAt: "now" });
  world.run(seconds);
  expect(party.seat(0).pod).not.toBe(pod);
});

it.each([
  ["is cut off", { commitAgeMs: 61_000 }, true],
  ["is far behind", { turn: { ...TURN, elapsedMs: 100_000, isSilent: true } }, true],
  ["is unready and has missed one probe", { ageMs: 2_100 }, false],
  ["was cut off, and may be back", { ageMs: 2_100, commitAgeMs: 61_000 }, false],
])("decides whether a validator that %s needs no turn", (_, fields, isExempt) => {
  const facts = withMembers(healthyFacts({ spec: ALONE }), ({ pod, response, ...member }) => ({
    ...member,
    pod: pod && { ...pod, ready: false },
    response: response && { ...response, ...fields },
  }));
  expect(facts.members.map((each) => isCutOff(facts, each))).toEqual([isExempt]);
});

it("keeps the quorum in random histories of up to four parties, and ends every change", async () => {
  const first = await checkPartyHistories({ numRuns: 5, seed: 30 });
  const { experiments, ...counts } = await checkPartyHistories({ numRuns: 5, seed: 45 }, first);
  expect(experiments).toBe(0);
  expect(Object.values(counts)).not.toContain(0);
});

it("names the turn for a drain only if the chain can spare the validator", () => {
  const world = new Consortium(FOUR);
  const party = beforeTurn(world, 3 * TURN_S);
  party.drain(0);
  world.run(10);
  expect(party.condition("DisruptionBlocked")?.reason).toBe("AwaitingTurn");
  Object.assign(world.party(1).seat(0).pod ?? {}, { isSick: true });
  world.run(TURN_S);
  for (let seconds = 0; seconds < 4 * TURN_S; seconds += 5) {
    world.run(5);
    expect(party.condition("DisruptionBlocked")).toMatchObject({
      reason: "DrainWaits",
      message: expect.stringContaining("does not sign"),
    });
  }
});

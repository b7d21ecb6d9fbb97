// Faults on one node of a whole network, on virtual time: their effect on it, and that the others
// continue.

import { FaultRequestSchema } from "@timecoin/chaos/plan/fault-spec";
import { ejectedOf } from "@timecoin/protocol/ledger/validator-state";
import { orThrow } from "@timecoin/protocol/types/errors";
import { beforeEach, expect, it } from "vitest";
import { DriverNetwork } from "../../test/driver-network.ts";
import type { TestNode } from "../../test/driver-node.ts";
import { RecordedMetrics } from "../../test/recorded-metrics.ts";
import type { Log } from "../ports.ts";
import { Faults } from "./open-faults.ts";

const VICTIM = 2;
const silent = (): void => {};
const log: Log = { debug: silent, info: silent, warn: silent, error: silent };

let network: DriverNetwork;
let victim: TestNode;
let honest: TestNode;
let faults: Faults;

beforeEach(() => {
  network = new DriverNetwork();
  [victim, honest] = [network.at(VICTIM), network.at(0)];
  faults = new Faults({
    clock: network.clock,
    log,
    metrics: new RecordedMetrics(),
    genesisHash: network.genesisHash,
    key: network.keyOf(VICTIM),
  });
  victim.around = (ports) =>
    faults.around({ ...ports, transport: faults.transport(ports.transport) });
  network.start();
  network.untilHeight(3);
});

const begin = (ttlMs: number, fault: object) =>
  orThrow(faults.active.begin("one", FaultRequestSchema.parse({ ttlMs, ...fault })));

const hits = (): number => faults.active.list()[0]?.hits ?? 0;
const others = () => network.nodes.filter((node) => node !== victim);
const ejected = (): number => ejectedOf(honest.node.chain.head.validatorState).length;

/** The others make this many more blocks. */
function goOn(blocks: number): void {
  network.untilHeight(honest.height + blocks, ...others());
}

it("a clock that is wrong keeps a validator from signing until it is right again", () => {
  begin(2_000, { clock: { skewMs: 5_000 } });
  network.until("it signs nothing", () => victim.node.driver.signing.refusal !== undefined);
  network.until("it signs again", () => victim.node.driver.signing.refusal === undefined);
  network.checkSafety();
});

it("a slow disk holds up its node and no other", () => {
  begin(60_000, { disk: { action: "Slow", delayMs: 1 } });
  goOn(5);
  expect(hits()).toBeGreaterThan(10);
  faults.active.endAll();
  network.untilHeight(honest.height + 2);
  network.checkSafety();
});

it("a full disk ends the node, and a restart finds everything", () => {
  begin(60_000, { disk: { action: "Full" } });
  network.until("it gives up", () => victim.fatal.length > 0);
  expect(String(victim.fatal[0])).toMatch(/no space left on device/);
  victim.crash();
  victim.fatal.length = 0;
  goOn(3);
  faults.active.endAll();
  victim.start();
  network.untilHeight(honest.height + 3);
  network.checkSafety();
});

it("a silent validator is missed and not penalized", () => {
  begin(20_000, { byzantine: { behaviour: "Silent" } });
  goOn(10);
  expect(honest.metrics.value("missing_validators")).toBe(1);
  network.run(20_000);
  network.until("it votes again", () => honest.metrics.value("missing_validators") === 0);
  expect(ejected()).toBe(0);
  network.checkSafety();
});

it("a leader that withholds a part of its block loses its round, but not its vote", () => {
  begin(60_000, { byzantine: { behaviour: "Withhold" } });
  goOn(6);
  expect(faults.notes.entered().rounds.map(({ round }) => round)).toContain(1);
  expect([ejected(), honest.node.driver.peers.validators().length]).toEqual([0, 3]);
  network.checkSafety();
});

it.each(["Delay", "Nil", "InvalidProposal", "FalseHeight"])(
  "the others go on beside a validator that does this: %s",
  (behaviour) => {
    begin(60_000, { byzantine: { behaviour } });
    goOn(12);
    expect(hits()).toBeGreaterThan(0);
    faults.active.endAll();
    goOn(5);
    network.checkSafety();
  },
);

it.each(["DoubleVote", "Equivocate"])(
  "a validator that signs twice is found out and ejected: %s",
  (behaviour) => {
    begin(600_000, { byzantine: { behaviour } });
    network.until("it is ejected", () => ejected() === 1, 600_000);
    goOn(5);
    network.checkSafety();
  },
);

it("notes the rounds of the heights whose leader failed, and of the latest height", () => {
  expect(faults.notes.entered().rounds).toMatchObject([{ round: 0 }]);
  begin(600_000, { byzantine: { behaviour: "Silent" } });
  network.untilHeight(9);
  const [first, second] = faults.notes.entered().rounds;
  expect([first?.round, second?.round, second?.height]).toEqual([0, 1, first?.height]);
  expect(second?.atMs).toBeGreaterThanOrEqual(first?.atMs ?? Number.NaN);
});

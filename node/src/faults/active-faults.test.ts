import { FAULT_KINDS, type FaultKind, FaultRequestSchema } from "@timecoin/chaos/plan/fault-spec";
import { beforeEach, expect, it } from "vitest";
import { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../test/recorded-metrics.ts";
import type { Log } from "../ports.ts";
import { ActiveFaults, type Effects, MAX_FAULTS } from "./active-faults.ts";
import { Hits } from "./hits.ts";

const silent = (): void => {};
const log: Log = { debug: silent, info: silent, warn: silent, error: silent };

let clock: VirtualClock;
let metrics: RecordedMetrics;
let held: Record<string, number>;
let faults: ActiveFaults;
let hits: Hits;

beforeEach(() => {
  clock = new VirtualClock(0);
  metrics = new RecordedMetrics();
  held = {};
  hits = new Hits();
  const count = (kind: string) => (specs: readonly unknown[]) => void (held[kind] = specs.length);
  const kinds = Object.keys(FAULT_KINDS) as FaultKind[];
  const effects = Object.fromEntries(
    kinds.map((kind) => [kind, count(kind)]),
  ) as unknown as Effects;
  faults = new ActiveFaults({ clock, log, metrics, effects, hits, refusal: () => undefined });
});

const slow = (ttlMs: number) => FaultRequestSchema.parse({ ttlMs, network: { delayMs: 5 } });
const cut = (ttlMs: number) => FaultRequestSchema.parse({ ttlMs, partition: {} });

it("ends a fault when it expires", () => {
  expect(faults.begin("a", slow(1_000))).toEqual({
    ok: true,
    value: {
      id: "a",
      fault: { network: { direction: "Both", delayMs: 5 } },
      startedAtMs: 0,
      endsAtMs: 1_000,
      hits: 0,
      counts: {},
    },
  });
  clock.advance(999);
  expect([held, metrics.value("faults", { kind: "network" })]).toEqual([{ network: 1 }, 1]);
  clock.advance(1);
  expect([held, metrics.value("faults", { kind: "network" })]).toEqual([{ network: 0 }, 0]);
  expect(faults.list()).toEqual([]);
});

it("replaces the fault with the same id, and restarts its timer", () => {
  faults.begin("a", slow(1_000));
  clock.advance(900);
  faults.begin("a", cut(1_000));
  expect(held).toEqual({ network: 0, partition: 1 });
  clock.advance(900);
  expect(faults.list()).toHaveLength(1);
  clock.advance(100);
  expect(held).toEqual({ network: 0, partition: 0 });
});

it("ends one or all, and returns how many", () => {
  for (const id of ["a", "b", "c"]) faults.begin(id, slow(1_000));
  expect([faults.end("a"), faults.end("a"), faults.endAll(), faults.endAll()]).toEqual([
    true,
    false,
    2,
    0,
  ]);
  expect(held).toEqual({ network: 0 });
  expect(clock.next()).toBe(false);
});

it("reports how often each fault took effect", () => {
  const [one, other] = [slow(1_000), slow(1_000)];
  faults.begin("one", one);
  faults.begin("other", other);
  hits.add([one.fault.network ?? {}]);
  expect(faults.list().map((fault) => fault.hits)).toEqual([1, 0]);
});

it("limits the number of faults, but always allows a replacement", () => {
  for (let i = 0; i < MAX_FAULTS; i++) faults.begin(`f${i}`, slow(1_000));
  expect(faults.begin("more", slow(1_000))).toMatchObject({ ok: false, code: "FAULT_REFUSED" });
  expect(faults.begin("f0", slow(2_000)).ok).toBe(true);
});

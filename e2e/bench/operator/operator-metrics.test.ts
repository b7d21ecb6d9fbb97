import { expect, it } from "vitest";
import { reconcilesBetween, residentMbOf, sentBetween } from "./operator-metrics.ts";

const requests = (verb: string, resource: string, code: number, count: number): string =>
  `timecoin_operator_api_request_duration_seconds_count{verb="${verb}",resource="${resource}",code="${code}"} ${count}\n`;

const reconciles = (...counts: readonly number[]): string =>
  ["0.25", "0.5", "+Inf"]
    .map(
      (le, i) =>
        `timecoin_operator_reconcile_duration_seconds_bucket{le="${le}",controller="network"} ${counts[i]}\n`,
    )
    .join("");

it("counts new requests with any status, and none for the Lease", () => {
  const before = requests("get", "secrets", 200, 5);
  const after =
    requests("get", "secrets", 200, 7) +
    requests("get", "secrets", 404, 1) +
    requests("apply", "timecoinnodes/status", 200, 4) +
    requests("replace", "leases", 200, 9);
  expect(sentBetween(before, after, () => undefined)).toEqual({ reads: 3, writes: 4 });
  expect(() => sentBetween(after, before, () => undefined)).toThrow("started again");
});

it("finds the bound that 99 of 100 new reconciles keep", () => {
  const p99Of = (...counts: number[]) =>
    reconcilesBetween(reconciles(0, 0, 50), reconciles(...counts)).p99Ms;
  expect([p99Of(99, 99, 150), p99Of(98, 99, 150), p99Of(98, 98, 150), p99Of(0, 0, 50)]).toEqual([
    250,
    500,
    Infinity,
    Infinity,
  ]);
});

it("reads the resident memory", () => {
  expect(residentMbOf("# HELP\nprocess_resident_memory_bytes 104857600\n")).toBe(105);
});

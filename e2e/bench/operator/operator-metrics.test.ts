import { expect, it } from "vitest";
import { residentMbOf, sentBetween } from "./operator-metrics.ts";

const requests = (verb: string, resource: string, code: number, count: number): string =>
  `timecoin_operator_api_request_duration_seconds_count{verb="${verb}",resource="${resource}",code="${code}"} ${count}\n`;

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

it("reads the resident memory", () => {
  expect(residentMbOf("# HELP\nprocess_resident_memory_bytes 104857600\n")).toBe(105);
});

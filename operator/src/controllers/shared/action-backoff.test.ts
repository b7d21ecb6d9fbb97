import { pino } from "pino";
import { describe, expect, it } from "vitest";
import { VirtualClock } from "../../../test/kube-virtual-clock.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import { KubeError } from "../../kube/errors.ts";
import { ActionBackoff } from "./action-backoff.ts";

const ACT = { what: "apply Service chain/demo-rpc", intent: "1" };
const TEN_MINUTES = 600;

function bench() {
  const clock = new VirtualClock();
  const lines: string[] = [];
  const logger = pino({}, { write: (line) => lines.push(line) });
  return { clock, lines, backoff: new ActionBackoff({ clock, logger }) };
}

const refusal = new KubeError({ code: "Invalid", status: 422, message: "no" });

describe("Attempts", () => {
  it.each([
    ["the API server refuses", refusal],
    ["waits for a person", new TerminalError("no")],
  ])(
    "tries what %s nine times in ten minutes of reconciles, one log line each",
    async (_, error) => {
      const { clock, lines, backoff } = bench();
      let tries = 0;
      for (let second = 0; second < TEN_MINUTES; second++) {
        const attempt = backoff.run(ACT, async () => {
          tries += 1;
          throw error;
        });
        await expect(attempt).rejects.toBe(error);
        await clock.advance(1_000);
      }
      expect(tries).toBe(9);
      expect(lines).toHaveLength(9);
    },
  );

  it("takes a timeout for a refusal once it has lasted half a minute", async () => {
    const { clock, lines, backoff } = bench();
    const codes: string[] = [];
    for (let second = 0; second < TEN_MINUTES; second += 10) {
      const timeout = new KubeError({ code: "Timeout", message: "no answer" });
      const attempt = backoff.run(ACT, () => Promise.reject(timeout));
      codes.push(await attempt.catch((error: KubeError) => error.code));
      await clock.advance(10_000);
    }
    expect(codes.join()).toMatch(/^(Timeout,){3}(KeepsFailing,?)+$/);
    expect(lines).toHaveLength(5);
  });

  it("tries another intent at once, and starts its pause again after a success", async () => {
    const { clock, backoff } = bench();
    const fail = async () => {
      throw refusal;
    };
    await expect(backoff.run(ACT, fail)).rejects.toBe(refusal);
    expect(await backoff.run({ ...ACT, intent: "2" }, async () => "taken")).toBe("taken");
    await clock.advance(2_000);
    expect(await backoff.run(ACT, async () => "taken")).toBe("taken");
    await expect(backoff.run(ACT, fail)).rejects.toBe(refusal);
    await clock.advance(2_000);
    expect(await backoff.run(ACT, async () => "taken")).toBe("taken");
  });

  it("does not remember what is no refusal", async () => {
    const { lines, backoff } = bench();
    for (const [code, status, message] of [
      ["Conflict", 409, "the object has been modified"],
      ["Network", 0, "ECONNREFUSED"],
      ["ServerError", 500, "etcdserver: request timed out"],
      ["ServerError", 500, "failed calling webhook"],
      ["Forbidden", 403, 'User "o" cannot patch: RBAC: clusterrole "timecoin-operator" not found'],
    ] as const) {
      const error = new KubeError({ code, status, message });
      const fail = async () => {
        throw error;
      };
      await expect(backoff.run(ACT, fail)).rejects.toBe(error);
      expect(await backoff.run(ACT, async () => "taken")).toBe("taken");
    }
    expect(lines).toEqual([]);
  });
});

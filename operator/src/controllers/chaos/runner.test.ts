import { MAX_ANSWER_BYTES } from "@timecoin/chaos/plan/runner-protocol";
import { afterEach, expect, it, vi } from "vitest";
import { askRunner } from "./runner.ts";

afterEach(() => vi.unstubAllGlobals());

it("reads a runner's response up to a limit, whatever length it declares", async () => {
  const piece = new Uint8Array(2 ** 20).fill(32);
  let sentBytes = 0;
  const body = new ReadableStream<Uint8Array>({
    pull(controller) {
      sentBytes += piece.length;
      if (sentBytes < 4 * MAX_ANSWER_BYTES) controller.enqueue(piece);
      else controller.close();
    },
  });
  const headers = { "content-length": "100" };
  vi.stubGlobal("fetch", () => Promise.resolve(new Response(body, { headers })));
  expect(await askRunner("10.0.0.1", { order: "Run", pods: {} })).toBeUndefined();
  expect(sentBytes).toBeLessThan(2 * MAX_ANSWER_BYTES);
});

// Runs time-cli against a node in memory, on a clock that only its pauses and waiting calls advance.

import { randomBytes } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import type { ErrorCode } from "@timecoin/protocol/types/errors";
import type { CliIo } from "../src/cli/cli-io.ts";
import { runCli } from "../src/cli/program.ts";
import { errorObject } from "../src/rpc/error-numbers.ts";
import { methodNamed } from "../src/rpc/method-table.ts";
import type { FakeNode } from "./fake-node.ts";

interface Request {
  readonly id: number;
  readonly method: string;
  readonly params: Record<string, unknown>;
}

export interface MemoryCli {
  readonly node: FakeNode;
  /** Responds in place of the node, unless it returns undefined. */
  readonly intercept?: (method: string, params: Request["params"]) => unknown;
  /** Called whenever the command waits. */
  readonly onWait?: () => void;
  readonly io?: Partial<CliIo>;
}

/** A `fetch` that the node serves. A call that would wait calls `wait` instead. */
export function memoryFetch(
  setup: Pick<MemoryCli, "node" | "intercept">,
  wait: (delayMs: number) => void,
): typeof fetch {
  const respond = async ({ id, method, params }: Request) => {
    const isWait = /^(waitfortransaction|getpayment)$/.test(method) && "timeoutMs" in params;
    if (isWait) wait(Number(params["timeoutMs"]));
    const context = { signal: setup.node.stopping.signal, takeWaitingSlot: () => () => undefined };
    const atOnce = isWait ? { ...params, timeoutMs: 0 } : params;
    const called =
      setup.intercept?.(method, params) ??
      methodNamed(method)?.call(setup.node.api, atOnce, context);
    const outcome = await Promise.resolve(called).then(
      (result) =>
        result === undefined ? { error: errorObject("RPC_METHOD_UNKNOWN", method) } : { result },
      ({ code, message }: { code: ErrorCode; message: string }) => ({
        error: errorObject(code, message),
      }),
    );
    return { jsonrpc: "2.0", id, ...outcome };
  };
  const serve = async (_url: string, { body }: { body: string }): Promise<Response> => {
    const requests = JSON.parse(body) as Request | Request[];
    const responses = await Promise.all([requests].flat().map(respond));
    return Response.json(Array.isArray(requests) ? responses : responses[0]);
  };
  return serve as unknown as typeof fetch;
}

export async function runInMemory(args: readonly string[], setup: MemoryCli) {
  let [out, err, monotonicMs] = ["", "", 0];
  const wait = (delayMs: number): void => {
    monotonicMs += delayMs;
    setup.onWait?.();
  };
  const io: CliIo = {
    env: {},
    out: (text) => void (out += text),
    err: (text) => void (err += text),
    handedOver: () => undefined,
    fetch: memoryFetch(setup, wait),
    randomBytes,
    nowMs: () => 0,
    monotonicMs: () => monotonicMs,
    pause: (delayMs) => setImmediate(wait(delayMs)),
    timedEntry: "",
    ...setup.io,
  };
  const code = await runCli(args, io, "1.2.3");
  return { code, out, err };
}

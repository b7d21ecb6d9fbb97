/**
 * One HTTP request to a loopback port of each of many pods. All forwards share one `kubectl proxy`, because a kubectl
 * for each pod costs more CPU than everything else. If the API server does not open a forward that way, the pod gets
 * a `kubectl port-forward`, which also works through an HTTP proxy, and explains a refusal. So whoever may run
 * `kubectl port-forward` succeeds.
 */
import type { RequestOptions } from "node:http";
import { request } from "@timecoin/runtime/node-http";
import { boundedText, responseTo } from "@timecoin/sdk/client/http";
import pLimit from "p-limit";
import { PluginError } from "./errors.ts";
import type { Kubectl } from "./kubectl.ts";
import { type Forward, openForward } from "./port-forward.ts";

const PARALLEL = 16;
const RESPONSE_MS = 10_000;
const MAX_RESPONSE_BYTES = 64 * 1024;

export interface PodCall {
  readonly namespace: string;
  readonly port: number;
  readonly method: "GET" | "PUT";
  readonly path: string;
  readonly body: string | undefined;
}

/** The body of the response, whatever its status, or why there is none. */
export type PodReply =
  { readonly text: string } | { readonly error: string; readonly isPortClosed: boolean };

async function exchange(call: PodCall, connection: RequestOptions): Promise<string> {
  const { method, path, body } = call;
  const signal = AbortSignal.timeout(RESPONSE_MS);
  const options = { method, path, signal, host: "127.0.0.1", ...connection };
  const response = await responseTo(request(options), body);
  return await boundedText({ body: response }, "the response", MAX_RESPONSE_BYTES);
}

function failureOf(cause: NodeJS.ErrnoException): PodReply {
  if (cause.code === "ABORT_ERR") {
    const error = `no response within ${RESPONSE_MS / 1_000} s; the request may still arrive`;
    return { error, isPortClosed: false };
  }
  // `kubectl port-forward` passes a refused connection on as one that is closed at once.
  const isPortClosed =
    !(cause instanceof PluginError) &&
    (cause.code === "ECONNRESET" || /connection refused/i.test(cause.message));
  return { error: cause.message, isPortClosed };
}

async function callPod(
  kubectl: Kubectl,
  proxy: string | undefined,
  pod: string,
  call: PodCall,
): Promise<PodReply> {
  let stream: Forward | undefined;
  try {
    if (proxy !== undefined)
      stream = await openForward(proxy, { ...call, pod }).catch(() => undefined);
    if (stream !== undefined)
      return { text: await exchange(call, { createConnection: () => stream }) };
    const text = await kubectl.forward(pod, call.port, (url) =>
      exchange(call, { port: new URL(url).port, agent: false }),
    );
    return { text };
  } catch (cause) {
    return failureOf(stream?.failure === undefined ? (cause as Error) : new Error(stream.failure));
  } finally {
    stream?.destroy();
  }
}

/** The reply of each pod, by its name. `kubectl` must be set to the namespace of the call. */
export async function callPods(
  kubectl: Kubectl,
  pods: readonly string[],
  call: PodCall,
): Promise<ReadonlyMap<string, PodReply>> {
  if (pods.length === 0) return new Map();
  const replies = await kubectl.proxy((proxy) =>
    pLimit(PARALLEL).map(
      pods,
      async (pod) => [pod, await callPod(kubectl, proxy, pod, call)] as const,
    ),
  );
  return new Map(replies);
}

// Follows a submitted payment until it is final. A node that is busy, stopping or unreachable says nothing about the
// payment, so requests are retried until the timeout. A failed request never means a failed payment.

import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { ask, RemoteError, type RpcClient } from "./rpc-client.ts";

const hash = z.string().regex(/^[0-9a-f]{64}$/);
const Finality = z.object({ height: z.int(), blockhash: hash });
const Final = z.object({ finality: Finality });
const Found = z.discriminatedUnion("status", [
  z.object({ status: z.literal("pending") }),
  z.object({ status: z.literal("final"), finality: Finality }),
]);

/** One waiting call; the node allows at most two minutes. */
const WAIT_CALL_MS = 15_000;
const PAUSE_MS = 1_000;

export type FinalTransfer = z.output<typeof Finality>;

/** The block that contains the payment; without one, whether the node has ever reported the payment. */
export interface Followed {
  readonly final: FinalTransfer | undefined;
  readonly wasSeen: boolean;
  /** Why the last request got no response; absent if it got one. */
  readonly silence?: string | undefined;
}

export interface FollowOptions {
  readonly monotonicMs: () => number;
  readonly pause: (delayMs: number) => Promise<void>;
  /** Called with a reason when the node stops responding, and with undefined when it responds again. */
  readonly onSilence: (reason: string | undefined) => void;
  /**
   * Submits the same bytes. Called if the node does not know the payment: few nodes hold a pending one, and the node
   * that accepted it may have been replaced by another at the same address.
   */
  readonly sendAgain: (() => Promise<void>) | undefined;
}

/** "absent": the node does not know the payment. "unknown": it returned another error. */
type Seen = "absent" | "unknown" | "pending" | FinalTransfer | CodedError;

/** A CodedError if the node did not respond; undefined if it returned an error. Anything else is rethrown. */
function noResponse(error: unknown): CodedError | undefined {
  if (error instanceof CodedError) return error;
  if (error instanceof RemoteError) return undefined;
  throw error;
}

/** Long-polls, and falls back to a plain lookup if that fails. */
async function pollOnce(client: RpcClient, txid: string, waitMs: number): Promise<Seen> {
  const params = { txid, timeoutMs: waitMs };
  const waited = await ask(client, "waitfortransaction", params, Final).catch(noResponse);
  if (waited !== undefined && !(waited instanceof CodedError)) return waited.finality;
  const found = await ask(client, "gettransaction", { txid }, Found).catch((error: unknown) =>
    error instanceof RemoteError && error.code === "RPC_NOT_FOUND"
      ? ("absent" as const)
      : noResponse(error),
  );
  if (found === undefined) return "unknown";
  if (found === "absent" || found instanceof CodedError) return found;
  return found.status === "final" ? found.finality : "pending";
}

/** Asks at least once, and then until `timeoutMs` are over. */
export async function followTransfer(
  client: RpcClient,
  txid: string,
  timeoutMs: number,
  { monotonicMs, pause, onSilence, sendAgain }: FollowOptions,
): Promise<Followed> {
  const deadlineMs = monotonicMs() + timeoutMs;
  let wasSeen = false;
  let wasSilent = false;
  for (;;) {
    const leftMs = Math.max(0, Math.ceil(deadlineMs - monotonicMs()));
    const seen = await pollOnce(client, txid, Math.min(leftMs, WAIT_CALL_MS));
    const isSilent = seen instanceof CodedError;
    if (typeof seen === "object" && !isSilent) return { final: seen, wasSeen: true };
    const silence = isSilent ? seen.message : undefined;
    wasSeen ||= seen === "pending";
    if (monotonicMs() >= deadlineMs) return { final: undefined, wasSeen, silence };
    if (isSilent !== wasSilent) onSilence(silence);
    wasSilent = isSilent;
    if (seen === "absent") await sendAgain?.().catch(noResponse);
    await pause(Math.min(PAUSE_MS, Math.max(0, deadlineMs - monotonicMs())));
  }
}

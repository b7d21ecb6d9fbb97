/** Converts a node's last response for the plan: times become ages at `nowMs` (monotonic). */
import type { MemberFacts } from "../plan/facts.ts";
import type { CollectedResponse } from "./collector.ts";

export function responseFactsOf(
  collected: CollectedResponse | undefined,
  nowMs: number,
): Pick<MemberFacts, "response" | "safety"> {
  if (collected === undefined) return { response: undefined, safety: undefined };
  const { status, safety, receivedAtMs, signedAtMs, aloneSinceMs } = collected;
  const ageMs = nowMs - collected.askedAtMs;
  return {
    response:
      status === undefined
        ? undefined
        : {
            ageMs,
            genesisHash: status.genesisHash,
            height: status.height,
            blockHash: status.blockHash,
            commitAgeMs:
              status.lastCommitAtMs === undefined
                ? undefined
                : Math.max(0, receivedAtMs - status.lastCommitAtMs),
            lastSignedHeight: status.lastSignedHeight,
            signedAgeMs: signedAtMs === undefined ? undefined : nowMs - signedAtMs,
            isCatchingUp: status.isCatchingUp,
            isStateLost: status.isStateLost,
            firstHeight: collected.firstHeight ?? status.height,
            aloneMs: aloneSinceMs === undefined ? undefined : collected.askedAtMs - aloneSinceMs,
            finality: collected.finality,
          },
    safety: safety === undefined ? undefined : { ageMs, ...safety },
  };
}

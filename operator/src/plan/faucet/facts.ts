/** The facts of a faucet. A reading costs a Secret and a call to a member, so most reconciles have none. */

import { z } from "zod";
import type { FaucetStatus } from "../../api/faucet-spec.ts";
import type { PodFacts } from "../pod-facts.ts";

export interface FaucetFacts {
  readonly hasObjects: boolean;
  /** The result of the last reading and its actions, if this process has one. */
  readonly last: FaucetStatus | undefined;
  /** Undefined while `last` is recent and nothing has changed. */
  readonly reading?: FaucetReading;
}

export interface FaucetReading {
  /** Changes with everything that makes a new reading due. */
  readonly inputs: string;
  readonly pods: readonly PodFacts[];
  /** Why the Deployment has no pod, or "". */
  readonly podRefusal: string;
  /** Undefined if the faucet has no key yet. */
  readonly account?: FaucetAccount | undefined;
  /** Of the pod that the spec asks for. */
  readonly templateHash?: string;
  /** Undefined unless a pod is ready and blocks are decided. */
  readonly funds?: FaucetFunds | undefined;
  /** Why the account or the funds could not be read. */
  readonly failure?: FaucetStatus;
}

export interface FaucetAccount {
  readonly address: string;
  /** Of its Secret. */
  readonly resourceVersion: string | undefined;
  /** The last refill on this chain. */
  readonly refill: RefillRecord | undefined;
}

export interface FaucetFunds {
  /** In satoshi. */
  readonly balance: bigint;
  /** What the chain knows of the transaction of an open refill. */
  readonly payment: "pending" | "final" | undefined;
}

/** A stored format: an annotation of the faucet's Secret. */
export const RefillRecordSchema = z.object({
  version: z.literal(1),
  genesisHash: z.string(),
  atMs: z.int().min(0).max(8e15),
  txid: z.string(),
  /** The newest transaction, until the refill is final or is given up. */
  hex: z.string().optional(),
});
export type RefillRecord = z.output<typeof RefillRecordSchema>;

/** The facts of a network that begins with the state of another chain. */
import type { StateSummary } from "@timecoin/protocol/genesis/inherited-state";
import type { Advice } from "../../api/next-steps.ts";
import type { StateSource } from "../../desired/copy/state-pod.ts";
import type { BucketPodEnd, BucketPodFacts } from "../backup/facts.ts";

/** `end` is that of its main container, which sends the state. */
export interface StatePodFacts extends BucketPodFacts {
  /** The generation of the spec that it was created for. */
  readonly generation: number;
  /** Undefined until it has read its source, or has failed to. */
  readonly read: (BucketPodEnd & { readonly blockHash?: string | undefined }) | undefined;
}

export interface CopyFacts {
  readonly pod?: StatePodFacts | undefined;
  /** What a new pod would read, or why none can start. Looked for only if a pod is missing. */
  readonly source?: StateSource | Advice;
  /** What the pod has read, or why no genesis can have it. Looked for only until there is a genesis. */
  readonly summary?: StateSummary;
  readonly summaryFault?: string;
}

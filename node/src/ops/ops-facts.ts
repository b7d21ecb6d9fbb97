// What the operations endpoints read from the node. Every method must be cheap, because several
// clients probe every few seconds.

import type { UnixMs } from "@timecoin/protocol/types/chain";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";

export interface OpsFacts {
  nowMs(): UnixMs;
  /** True once start-up is complete: store open, log replayed, listeners up. */
  isStarted(): boolean;
  status(): NodeStatus;
}

// The names that modules exported before they were renamed or merged. package.json maps each former module here.

import { LogThrottle } from "@timecoin/runtime/pure/log-throttle";
import {
  type BufferShare,
  UntrustedBuffer,
} from "../src/adapters/ws-transport/links/untrusted-budget.ts";
import type { Clock, Log, LogFields } from "../src/ports.ts";

export * from "@timecoin/chaos/plan/changes";
export { whyNoQuorum as whyNoRoom } from "@timecoin/chaos/plan/changes";
export { API_ERRORS as FACE_ERRORS } from "@timecoin/protocol/types/errors/api-errors";
export { LINK_ERRORS } from "@timecoin/protocol/types/errors/link-errors";
export * from "../src/adapters/halt-marker.ts";
export { refuseIfHalted as refuseWhereHalted } from "../src/adapters/halt-marker.ts";
export { DialNames } from "../src/adapters/ws-transport/addresses/host-lookup.ts";
export {
  AdvertisementRate as ToldRate,
  addressesToShare as worthTelling,
} from "../src/adapters/ws-transport/addresses/known-addresses.ts";
export {
  type Slot as Place,
  slotToEvict as placeToGive,
} from "../src/adapters/ws-transport/admission/eviction.ts";
export {
  type LinkFacts,
  type Settlement,
  settleDuplicate,
} from "../src/adapters/ws-transport/links/link-table.ts";
export {
  PIECE_MS,
  UntrustedWork as StrangerWork,
  type WorkShare,
} from "../src/adapters/ws-transport/links/untrusted-budget.ts";

/** @deprecated Use BufferShare. */
export interface RoomPart {
  came(bytes: number): void;
  emptied(): void;
}

/** @deprecated Use UntrustedBuffer. */
export class StrangerRoom extends UntrustedBuffer {
  override newPart(giveUp: () => void): BufferShare & RoomPart {
    const share = super.newPart(giveUp);
    return { ...share, came: (bytes) => share.received(bytes) };
  }
}

/** @deprecated Use LogThrottle. */
export class RefusalLog {
  readonly #throttle = new LogThrottle({ linesPerWindow: 10, windowMs: 10_000 });
  readonly #log: Log;
  readonly #clock: Clock;

  constructor(log: Log, clock: Clock) {
    this.#log = log;
    this.#clock = clock;
  }

  warn(code: string, fields: LogFields, message: string): void {
    const omittedLines = this.#throttle.admit({ topic: code }, this.#clock.monotonicMs());
    if (omittedLines === undefined) return;
    this.#log.warn({ code, ...fields, ...(omittedLines === 0 ? {} : { omittedLines }) }, message);
  }
}

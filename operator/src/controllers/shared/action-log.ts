/** Logs one line for every action of the operator, with network, member and reason. Every Event is logged too. */
import type { Logger } from "pino";
import { MEMBER_LABEL, NETWORK_LABEL } from "../../desired/labels.ts";
import type { EventInput } from "../../kube/events.ts";
import type { KubeObject } from "../../kube/types.ts";

export interface Action {
  /** "namespace/name" of the network. */
  readonly network: string;
  readonly member?: string | undefined;
  /** The object that was written, e.g. "StatefulSet demo-val-0". */
  readonly object?: string;
  readonly reason: string;
}

export class ActionLog {
  readonly #logger: Pick<Logger, "info" | "warn">;

  constructor(logger: Pick<Logger, "info" | "warn">) {
    this.#logger = logger;
  }

  /** `what` is a short phrase in the past tense, the same for every action of its kind. */
  did(what: string, action: Action): void {
    this.#logger.info(action, what);
  }

  /** Wraps `events`, so that each Event is also logged. */
  alsoLogging(events: { record(event: EventInput): void }): { record(event: EventInput): void } {
    return {
      record: (event) => {
        const { regarding, related, type, reason, action, note } = event;
        const fields = { ...idOf(regarding, related), reason, action };
        if (type === "Warning") this.#logger.warn(fields, note);
        else this.#logger.info(fields, note);
        events.record(event);
      },
    };
  }
}

/** The network and the member that an Event is about. */
function idOf({ kind, metadata }: KubeObject, related: KubeObject | undefined) {
  const { namespace = "", name = "", labels } = metadata;
  if (kind === "TimeCoinChaos") return { experiment: `${namespace}/${name}` };
  if (kind === "TimeCoinTask") return { task: `${namespace}/${name}` };
  const member = labels?.[MEMBER_LABEL] ?? related?.metadata.labels?.[MEMBER_LABEL];
  const network = `${namespace}/${labels?.[NETWORK_LABEL] ?? name}`;
  return { network, ...(member === undefined ? {} : { member }) };
}

// The console's connections to one member, and its last response to /status.

import type { Duplex } from "node:stream";
import { parseJson } from "@timecoin/sdk/client/http";
import { type NodeStatus, NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import { DialAgent, failureOf, TOO_SLOW } from "./dial-agent.ts";
import type { Probe } from "./live-view.ts";
import type { MemberPort } from "./source.ts";

/** A page asks once a second, and each time gets a new response. */
const REUSE_MS = 500;
/** A member that has not responded for this long is shown as silent, although its request goes on. */
const SILENT_MS = 1_500;
/** The first request also opens a connection, perhaps with a hundred others. */
const FIRST_SILENT_MS = 4_000;
const STATUS = { timeoutMs: 5_000, maxAnswerBytes: 256 * 1024 };
/** An older response says nothing: no page has been open since. */
const OBSOLETE_MS = 5_000;

export class MemberLink {
  readonly rpc: DialAgent;
  readonly ops: DialAgent;
  /** The subscriptions of pages that go to this member. */
  readonly relays = new Set<Duplex>();
  #result: Probe = "pending";
  #askedAtMs = -Infinity;
  #endedAtMs = -Infinity;
  #asking: Promise<void> | undefined;

  constructor(dial: (port: MemberPort) => Promise<Duplex>) {
    this.rpc = new DialAgent(() => dial("rpc"));
    this.ops = new DialAgent(() => dial("ops"));
  }

  get probe(): Probe {
    const limitMs = this.#result === "pending" ? FIRST_SILENT_MS : SILENT_MS;
    const isSilent = this.#asking !== undefined && performance.now() - this.#askedAtMs > limitMs;
    return isSilent ? { failure: TOO_SLOW } : this.#result;
  }

  /** Resolves when the probe is recent. It never rejects. */
  refresh(): Promise<void> {
    const nowMs = performance.now();
    if (this.#asking !== undefined || nowMs - this.#askedAtMs < REUSE_MS)
      return this.#asking ?? Promise.resolve();
    if (nowMs - this.#endedAtMs > OBSOLETE_MS) this.#result = "pending";
    this.#askedAtMs = nowMs;
    this.#asking = this.#ask()
      .catch((error: unknown) => ({ failure: failureOf(error) }))
      .then((result) => {
        [this.#result, this.#endedAtMs, this.#asking] = [result, performance.now(), undefined];
      });
    return this.#asking;
  }

  async #ask(): Promise<NodeStatus | { readonly failure: string }> {
    const { text } = await this.ops.send("/status", STATUS);
    return (
      NodeStatusSchema.safeParse(parseJson(text)).data ?? {
        failure: "its response is not a node's status",
      }
    );
  }

  /** The pages then subscribe again, at another member. */
  dropRelays(): void {
    for (const relay of this.relays) relay.destroy();
  }

  close(): void {
    this.dropRelays();
    this.rpc.destroy();
    this.ops.destroy();
  }
}

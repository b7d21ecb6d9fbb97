// Injects, clears and measures faults inside the nodes through their admin API.

import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { Reloading, readCompleteText } from "@timecoin/runtime/reloading";
import { type AdminCall, callAdmin } from "@timecoin/sdk/client/admin-client";
import { listOf } from "@timecoin/sdk/client/rpc-client";
import * as z from "zod";
import { DiskState, EnteredRounds, type Fault as NodeFault } from "../plan/fault-spec.ts";
import type { Member } from "../plan/member.ts";
import { isOfExperiment } from "../plan/runner-protocol.ts";
import type { UrlOf } from "./member-host.ts";

const Links = z.object({
  links: listOf(
    z.object({
      id: z.string(),
      rttMs: z.number().nullable(),
      slowestMs: z.number(),
      pings: z.int(),
    }),
  ),
});

const Listed = z.object({
  faults: listOf(
    z.object({ id: z.string(), hits: z.number(), counts: z.record(z.string(), z.number()) }),
  ),
});

interface TimeToLive {
  readonly ttlMs: number;
}

/** A link that responds to pings. */
export interface MeasuredLink {
  readonly peerId: string;
  readonly rttMs: number;
  readonly slowestMs: number;
  readonly pings: number;
}

export class NodeFaults {
  readonly #members: () => readonly Member[];
  readonly #urlOf: UrlOf;
  readonly #tokenFileOf: (name: string) => string;
  readonly #tokens = new Map<string, Reloading<string>>();

  constructor(
    members: () => readonly Member[],
    urlOf: UrlOf,
    tokenFileOf: (name: string) => string,
  ) {
    this.#members = members;
    this.#urlOf = urlOf;
    this.#tokenFileOf = tokenFileOf;
  }

  /** Injects a fault, which the node itself clears after `ttlMs`. */
  async begin(name: string, id: string, fault: NodeFault & TimeToLive): Promise<void> {
    await this.#call(name, { method: "PUT", path: `/faults/${id}`, body: fault });
  }

  async end(name: string, id: string): Promise<void> {
    await this.#call(name, { method: "DELETE", path: `/faults/${id}` });
  }

  /** Clears faults left by an earlier experiment. */
  async endLeftovers(name: string): Promise<void> {
    for (const { id } of (await this.list(name)).filter(isOfExperiment)) await this.end(name, id);
  }

  /** The links that respond to a ping. */
  async links(name: string): Promise<readonly MeasuredLink[]> {
    const { links } = Links.parse(await this.#call(name, { method: "GET", path: "/links" }));
    return links.flatMap(({ id, rttMs, ...rest }) =>
      rttMs === null ? [] : [{ peerId: id, rttMs, ...rest }],
    );
  }

  async disk(name: string): Promise<DiskState> {
    return DiskState.parse(await this.#call(name, { method: "GET", path: "/disk" }));
  }

  async rounds(name: string): Promise<EnteredRounds> {
    return EnteredRounds.parse(await this.#call(name, { method: "GET", path: "/rounds" }));
  }

  /** A node's faults, and how often each has fired. */
  async list(name: string) {
    return Listed.parse(await this.#call(name, { method: "GET", path: "/faults" })).faults;
  }

  #tokenOf(name: string): string {
    const read = (): string => readCompleteText(this.#tokenFileOf(name));
    const token = this.#tokens.get(name) ?? new Reloading({ read });
    this.#tokens.set(name, token);
    return token.current();
  }

  async #call(name: string, call: AdminCall): Promise<unknown> {
    const url = this.#urlOf(name, "admin");
    const nodeId = this.#members().find((member) => member.name === name)?.nodeId;
    if (url === undefined || nodeId === undefined)
      throw new CodedError("CHAOS_FAULT", `${name} does not run`);
    try {
      return await callAdmin({ url, nodeId, token: this.#tokenOf(name) }, call);
    } catch (cause) {
      const reason = `${name}: ${call.method} ${call.path}: ${reasonOf(cause)}`;
      throw new CodedError("CHAOS_FAULT", reason, { cause });
    }
  }
}

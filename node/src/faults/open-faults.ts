// Assembles one node's fault injection. It is loaded only if the genesis allows faults and the
// admin API is enabled, so no other node has this code in memory.

import type { RequestListener } from "node:http";
import type { LookupFunction } from "node:net";
import { type DiskState, type Fault, kindOf, type SpecOf } from "@timecoin/chaos/plan/fault-spec";
import { whyOwnProcess } from "@timecoin/chaos/plan/own-process";
import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import type { Express } from "express";
import type { Clock, Log, Metrics, Transport } from "../ports.ts";
import { ActiveFaults, type Effects } from "./active-faults.ts";
import { Byzantine } from "./byzantine.ts";
import { type DataFiles, orderHarm } from "./disk-harm.ts";
import { addFaultRoutes } from "./fault-routes.ts";
import { FaultyTransport } from "./faulty-transport.ts";
import { Hits } from "./hits.ts";
import type { MeasuredLink } from "./link-probe.ts";
import { isPartitioned, type LinkFaults } from "./link-rules.ts";
import { LostResponses, type PaymentSource } from "./lost-responses.ts";
import { type MachinePorts, NodeFaults } from "./node-faults.ts";
import { RoundNotes } from "./round-notes.ts";
import { Stress } from "./stress.ts";

export interface OpenFaultsOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly genesisHash: Uint8Array;
  /** The validator key, for Byzantine faults; undefined on a full node, and if a signer holds it. */
  readonly key: SigningKey | undefined;
  /** Absent if the node has no data directory. */
  readonly disk?: { readonly files: DataFiles; readonly state: () => DiskState };
  /** Other nodes run in this process, so faults that would hit them too are refused. */
  readonly sharesProcess?: boolean;
}

export class Faults {
  readonly #options: OpenFaultsOptions;
  /** The faults that the admin API starts and stops. */
  readonly active: ActiveFaults;
  readonly notes: RoundNotes;
  readonly #hits = new Hits();
  readonly #machine: NodeFaults;
  readonly #responses = new LostResponses(this.#hits);
  #links: LinkFaults = { network: [], partition: [] };
  #transport: FaultyTransport | undefined;

  constructor(options: OpenFaultsOptions) {
    this.#options = options;
    this.notes = new RoundNotes(options.clock);
    this.#machine = new NodeFaults(options.clock, this.#hits);
    const refusal = (fault: Fault): string | undefined => {
      if (fault.byzantine !== undefined && options.key === undefined)
        return "this node has no validator key, which a Byzantine fault needs: it is a full node, or a signer holds the key";
      return options.sharesProcess === true ? whyOwnProcess(fault) : undefined;
    };
    this.active = new ActiveFaults({
      ...options,
      refusal,
      hits: this.#hits,
      effects: this.#effects(),
    });
  }

  /** As /status shows them. */
  shown(): { id: string; kind: string; endsAtMs: number }[] {
    return this.active
      .list()
      .map(({ id, fault, endsAtMs }) => ({ id, kind: kindOf(fault), endsAtMs }));
  }

  /** Whether a partition prevents new links to the peer. */
  isPartitioned(peerId: string): boolean {
    return isPartitioned(this.#links, peerId);
  }

  /** Wraps the node's transport. */
  transport(inner: Transport): Transport {
    const chance = (): number => Math.random();
    const { clock } = this.#options;
    this.#transport = new FaultyTransport({ transport: inner, clock, chance, hits: this.#hits });
    this.#transport.follow(this.#links);
    return this.#transport;
  }

  /** Wraps the node's other ports. */
  around<P extends MachinePorts & { readonly log: Log }>(ports: P): P {
    return { ...this.#machine.around(ports), log: this.notes.around(ports.log) };
  }

  /** Wraps the system's name resolution. */
  lookup(resolve: LookupFunction): LookupFunction {
    return this.#machine.lookup(resolve);
  }

  /** Wraps the application of the RPC port. */
  rpc(app: RequestListener, api: PaymentSource): RequestListener {
    return this.#responses.around(app, api);
  }

  /** Each link's round trip, as evidence of the faults' effect. */
  async measure(): Promise<readonly MeasuredLink[]> {
    return (await this.#transport?.measure()) ?? [];
  }

  /** Adds the fault routes to the admin API. */
  addRoutes(app: Express): void {
    addFaultRoutes(app, {
      faults: this.active,
      links: () => this.measure(),
      rounds: () => this.notes.entered(),
      disk: () => this.#options.disk?.state(),
    });
  }

  close(): void {
    this.active.endAll();
    this.#options.key?.destroy();
  }

  #effects(): Effects {
    const machine = this.#machine;
    const stress = new Stress(this.#options.log, this.#hits);
    return {
      network: (network) => this.#changeLinks({ network }),
      partition: (partition) => this.#changeLinks({ partition }),
      clock: (specs) => machine.skew(specs),
      disk: (specs, lastsMs) => this.#changeDisk(specs, lastsMs),
      process: (specs, lastsMs) => machine.pause(specs, lastsMs),
      dns: (specs) => machine.setDnsFaults(specs),
      rpc: (specs) => this.#responses.follow(specs),
      stress: (specs) => stress.follow(specs),
      byzantine: (specs) => this.#changeByzantine(specs),
    };
  }

  #changeDisk(specs: readonly SpecOf<"disk">[], lastsMs: number): void {
    const { disk, clock } = this.#options;
    this.#machine.setDiskFaults(
      specs.filter(({ action }) => action === "Slow" || action === "Full"),
    );
    const action = specs.map((spec) => spec.action).find((it) => it === "Wipe" || it === "Damage");
    if (disk !== undefined)
      orderHarm(disk.files, action && { action, endsAtMs: clock.nowMs() + lastsMs });
  }

  #changeLinks(change: Partial<LinkFaults>): void {
    this.#links = { ...this.#links, ...change };
    this.#transport?.follow(this.#links);
  }

  #changeByzantine(specs: readonly SpecOf<"byzantine">[]): void {
    const { key } = this.#options;
    const isHonest = specs.length === 0 || key === undefined;
    const options = { ...this.#options, hits: this.#hits };
    this.#transport?.setByzantine(isHonest ? undefined : new Byzantine({ ...options, key }, specs));
  }
}

// Links of a local network that can be cut and healed while its daemons run. Each daemon dials every other one through
// a relay for that pair and advertises no address, so no link bypasses the relays. Open them before the daemons start.

import { readFileSync, writeFileSync } from "node:fs";
import { parse, stringify } from "yaml";
import { LinkRelay } from "../link-relay.ts";
import type { LocalNetwork } from "../local-network.ts";
import type { Shape } from "./cuts.ts";

interface PeerSection {
  readonly peers: readonly string[];
  readonly advertise?: string;
}

export class CuttableLinks {
  /** By dialler, then by the member that it dials. */
  readonly #relays: ReadonlyMap<number, ReadonlyMap<number, LinkRelay>>;

  private constructor(relays: ReadonlyMap<number, ReadonlyMap<number, LinkRelay>>) {
    this.#relays = relays;
  }

  /** Opens the relays and writes them into the daemons' configurations. */
  static async open(network: LocalNetwork): Promise<CuttableLinks> {
    const relays = new Map<number, Map<number, LinkRelay>>();
    for (const dialler of network.nodes.keys()) {
      const row = new Map<number, LinkRelay>();
      for (const [listener, { plan }] of network.nodes.entries()) {
        if (listener === dialler) continue;
        row.set(listener, await LinkRelay.open({ host: plan.host, port: plan.p2pPort }));
      }
      relays.set(dialler, row);
      dialThrough(network, dialler, row);
    }
    return new CuttableLinks(relays);
  }

  cut({ cuts, isClosed }: Shape): void {
    for (const { from, to } of cuts) {
      if (isClosed) {
        this.#relay(from, to).break();
        this.#relay(to, from).break();
      } else {
        this.#relay(from, to).hold("there");
        this.#relay(to, from).hold("back");
      }
    }
  }

  heal(): void {
    for (const relay of this.#all()) relay.heal();
  }

  async close(): Promise<void> {
    await Promise.all(this.#all().map((relay) => relay.close()));
  }

  #all(): readonly LinkRelay[] {
    return [...this.#relays.values()].flatMap((row) => [...row.values()]);
  }

  #relay(dialler: number, listener: number): LinkRelay {
    const relay = this.#relays.get(dialler)?.get(listener);
    if (relay === undefined) throw new RangeError(`no link from ${dialler} to ${listener}`);
    return relay;
  }
}

function dialThrough(
  network: LocalNetwork,
  dialler: number,
  row: ReadonlyMap<number, LinkRelay>,
): void {
  const path = network.paths.config(network.node(dialler).plan.name);
  const { p2p, ...rest } = parse(readFileSync(path, "utf8")) as { p2p: PeerSection };
  const { advertise: _, peers: written, ...others } = p2p;
  const peers = [...row].map(([listener, relay]) => {
    const { host, p2pPort } = network.node(listener).plan;
    const peer = written.find((text) => text.endsWith(`@${host}:${p2pPort}`));
    if (peer === undefined) throw new Error(`${path} does not name ${host}:${p2pPort}`);
    return `${peer.slice(0, peer.indexOf("@"))}@127.0.0.1:${relay.port}`;
  });
  writeFileSync(path, stringify({ ...rest, p2p: { ...others, peers } }));
}

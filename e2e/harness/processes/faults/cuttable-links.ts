// Links of a local network that can be cut and healed while its daemons run. Each daemon dials every other one through
// a relay for that pair and advertises no address, so no link bypasses the relays. Open them before the daemons start.

import { LinkRelay } from "../link-relay.ts";
import type { LocalNetwork } from "../local-network.ts";
import type { Shape } from "./cuts.ts";

export class CuttableLinks {
  /** By the positions of the dialler and the listener. */
  readonly #relays = new Map<string, LinkRelay>();

  /** Opens the relays and writes them into the daemons' configurations. */
  static async open(network: LocalNetwork): Promise<CuttableLinks> {
    const links = new CuttableLinks();
    for (const [from, dialler] of network.nodes.entries()) {
      const peers: string[] = [];
      for (const [to, listener] of network.nodes.entries()) {
        if (to === from) continue;
        const relay = await LinkRelay.open({
          host: listener.plan.host,
          port: listener.plan.p2pPort,
        });
        links.#relays.set(`${from} ${to}`, relay);
        peers.push(`${network.nodeIdOf(listener)}@127.0.0.1:${relay.port}`);
      }
      dialler.editConfig("p2p", (p2p) => ({ ...p2p, advertise: undefined, peers }));
    }
    return links;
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
    for (const relay of this.#relays.values()) relay.heal();
  }

  async close(): Promise<void> {
    await Promise.all([...this.#relays.values()].map((relay) => relay.close()));
  }

  #relay(dialler: number, listener: number): LinkRelay {
    const relay = this.#relays.get(`${dialler} ${listener}`);
    if (relay === undefined) throw new RangeError(`no link from ${dialler} to ${listener}`);
    return relay;
  }
}

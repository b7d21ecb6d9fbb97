// A full node that only serves the blocks of a store. It represents an upgraded node after all nodes that have the last
// block have exited.

import { decodeFrame, encodeFrame } from "@timecoin/protocol/codec/frames";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import type { Store } from "../../src/ports.ts";
import { MemoryTransport } from "../../test/memory/memory-transport.ts";
import { addressesOf } from "./chain.ts";
import type { MachineOptions } from "./machine.ts";

export function startArchivePeer(
  { chain, hub }: Pick<MachineOptions, "chain" | "hub">,
  store: Pick<Store, "head" | "block">,
): void {
  const { height, blockHash } = store.head() ?? chain.state.head;
  const status = encodeFrame({ type: "status", status: { height, baseHeight: 1, blockHash } });
  const nodeKey = new Uint8Array(32).fill(0xac);
  const id = nodeIdOf(nodeKey);
  const addresses = { address: `${id}@archive:1`, peers: addressesOf(chain) };
  const links = new MemoryTransport({ hub, id, nodeKey, role: "full", ...addresses });
  links.start({
    connected: (peer) => void links.send(peer.id, status),
    disconnected: () => undefined,
    frame(peer, frame) {
      const message = decodeFrame(frame);
      if (message.type !== "getBlocks") return;
      const { requestId, fromHeight, count } = message.request;
      const heights = Array.from({ length: count }, (_, i) => fromHeight + i);
      const blocks = heights.flatMap((at) => store.block(at) ?? []);
      links.send(peer.id, encodeFrame({ type: "blocks", requestId, blocks }));
    },
  });
}

// Reaches the nodes of a devnet as an experiment does: by name, and through their admin API.

import type { UrlOf } from "@timecoin/chaos/live/member-host";
import { NodeFaults } from "@timecoin/chaos/live/node-faults";
import type { Member } from "@timecoin/chaos/plan/member";
import { toHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis, parseGenesis } from "@timecoin/protocol/genesis";
import { orThrow } from "@timecoin/protocol/types/errors";
import { readText } from "@timecoin/runtime/local-files";
import { adminUrlOf, type DevnetPlan, devnetPaths, opsUrlOf, rpcUrlOf } from "./devnet-plan.ts";

const URLS = { rpc: rpcUrlOf, ops: opsUrlOf, admin: adminUrlOf };

export interface DevnetAdmin {
  readonly genesis: Genesis;
  readonly members: readonly Member[];
  readonly urlOf: UrlOf;
  readonly faults: NodeFaults;
}

export function openDevnetAdmin(directory: string, { nodes }: DevnetPlan): DevnetAdmin {
  const paths = devnetPaths(directory);
  const genesis = orThrow(parseGenesis(readText(paths.genesis)));
  const members = genesis.validators.map(({ name, publicKey, nodeKey }) => ({
    name,
    publicKey: toHex(publicKey),
    nodeId: nodeIdOf(nodeKey),
    power: 1,
  }));
  const urlOf: UrlOf = (name, port) => {
    const node = nodes.find((one) => one.name === name);
    return node && URLS[port](node);
  };
  const faults = new NodeFaults(() => members, urlOf, paths.adminToken);
  return { genesis, members, urlOf, faults };
}

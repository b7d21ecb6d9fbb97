// The plan of a devnet: which node has which addresses, ports and files. Pure data, kept as
// devnet.json in the devnet's directory, so that a kept devnet can be started again as it was.

import { join } from "node:path";
import { MAX_VALIDATORS } from "@timecoin/protocol/types/limits";
import * as z from "zod";

export const MAX_DEVNET_VALIDATORS: number = MAX_VALIDATORS;

/** The addresses of the nodes, without those that end in 0 or 255. */
export const NODE_RANGE = "127.0.0.0/23";
const HOSTS_PER_BYTE = 254;
const ownHostOf = (index: number): string =>
  `127.0.${Math.floor(index / HOSTS_PER_BYTE)}.${(index % HOSTS_PER_BYTE) + 1}`;

/** Ports relative to the base, as on a testnet: 24100, 24101, 24103. */
const RPC_OFFSET = 1;
const OPS_OFFSET = 3;
/** Beside the operations port, as by default. */
const ADMIN_AFTER_OPS = 1;
/** Beside the first node's operations port: 24105. */
const FAUCET_AFTER_OPS = 2;
/** Between nodes, if all share one address. */
const PORT_STRIDE = 10;
/** Peers in each node's configuration; it discovers the others. */
const CONFIGURED_PEERS = 8;

const NodePlan = z.object({
  name: z.string(),
  host: z.string(),
  p2pPort: z.int(),
  rpcPort: z.int(),
  opsPort: z.int(),
});
export type NodePlan = z.output<typeof NodePlan> & {
  /** The address of the RPC and operations ports in this run, instead of `host`. It is not stored. */
  readonly listenHost?: string | undefined;
};

const AccountPlan = z.object({ name: z.string(), address: z.string(), amount: z.string() });
export type AccountPlan = z.output<typeof AccountPlan>;

export const DevnetPlan = z.object({
  chainId: z.string(),
  nodes: z.array(NodePlan).min(1).max(MAX_DEVNET_VALIDATORS),
  accounts: z.array(AccountPlan),
  /** The blocks that pay out an inherited state. */
  stateBlocks: z.int().optional(),
});
export type DevnetPlan = Omit<z.output<typeof DevnetPlan>, "nodes"> & {
  readonly nodes: readonly NodePlan[];
};

/** Each node has a loopback address of its own (127.0.0.1, .2, …), or all share 127.0.0.1. */
export type AddressScheme = "own" | "shared";

/** Nodes node-1 to node-n from `basePort` up. */
export function planNodes(
  validators: number,
  basePort: number,
  scheme: AddressScheme,
): readonly NodePlan[] {
  return Array.from({ length: validators }, (_, index) => {
    const base = scheme === "own" ? basePort : basePort + index * PORT_STRIDE;
    return {
      name: `node-${index + 1}`,
      host: scheme === "own" ? ownHostOf(index) : "127.0.0.1",
      p2pPort: base,
      rpcPort: base + RPC_OFFSET,
      opsPort: base + OPS_OFFSET,
    };
  });
}

/** The peers that node `index` is configured with: all others, or the next eight of the ring. */
export function peersOf<T>(nodes: readonly T[], index: number): readonly T[] {
  const others = [...nodes.slice(index + 1), ...nodes.slice(0, index)];
  return others.slice(0, CONFIGURED_PEERS);
}

/** The address at which a program on this machine reaches a listener. */
export const reachableHost = (listenHost: string): string =>
  listenHost === "0.0.0.0" ? "127.0.0.1" : listenHost;
export const clientHostOf = ({ host, listenHost }: NodePlan): string =>
  reachableHost(listenHost ?? host);

export const rpcUrlOf = (node: NodePlan): string => `http://${clientHostOf(node)}:${node.rpcPort}`;
export const opsUrlOf = (node: NodePlan): string => `http://${clientHostOf(node)}:${node.opsPort}`;
export const adminPortOf = ({ opsPort }: NodePlan): number => opsPort + ADMIN_AFTER_OPS;
export const adminUrlOf = (node: NodePlan): string => `https://${node.host}:${adminPortOf(node)}`;

export const faucetHostOf = ([first]: readonly NodePlan[]): string =>
  first?.listenHost ?? "127.0.0.1";
export const faucetPortOf = ([first]: readonly NodePlan[]): number =>
  (first?.opsPort ?? 0) + FAUCET_AFTER_OPS;

/** The nodes' dataDir, relative to their configuration. */
export const DATA_FOLDER = "data";

/** The layout of the devnet's directory. */
export const devnetPaths = (directory: string) => ({
  plan: join(directory, "devnet.json"),
  genesis: join(directory, "genesis.json"),
  /** Only while an experiment with alerts runs. */
  targets: join(directory, "prometheus-targets.json"),
  accountKey: (name: string) => join(directory, "accounts", `${name}.json`),
  /** Only if the genesis funds a faucet. */
  faucetKey: join(directory, "faucet-key.json"),
  nodeDirectory: (name: string) => join(directory, name),
  config: (name: string) => join(directory, name, "config.yaml"),
  dataDirectory: (name: string) => join(directory, name, DATA_FOLDER),
  validatorKey: (name: string) => join(directory, name, "validator-key.json"),
  /** Only if the node has an admin API. */
  adminToken: (name: string) => join(directory, name, "admin-token"),
  nodeKey: (name: string) => join(directory, name, "node-key.json"),
  log: (name: string) => join(directory, name, "node.log"),
  /** Only for the first node of a shared process: what the process prints outside the logs of its nodes. */
  processLog: (name: string) => join(directory, name, "process.log"),
});

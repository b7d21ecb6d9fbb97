// Finds addresses and ports for a devnet before anything starts. Linux has every 127.0.0.x, other
// systems only 127.0.0.1: then the nodes share it and differ by port. Ports that the user asked for
// must be free; otherwise the next thousand is tried. A devnet claims its range by listening on one
// port of it from before the check until its end, so that two that start at once never share one.

import { createServer, type Server } from "node:net";
import { CodedError } from "@timecoin/protocol/types/errors";
import { DEFAULT_PORTS } from "@timecoin/runtime/daemon/config";
import { listenError } from "../adapters/http/listen-errors.ts";
import {
  type AddressScheme,
  adminPortOf,
  faucetHostOf,
  faucetPortOf,
  type NodePlan,
  planNodes,
} from "./devnet-plan.ts";

const DEFAULT_BASE_PORT = DEFAULT_PORTS.Devnet.p2p;
const BASE_PORT_STEP = 1000;
const MAX_BASE_PORTS = 20;
const MAX_PORT = 65_535;

/** Undefined if listening succeeds. */
function listenFailure(host: string, port: number): Promise<NodeJS.ErrnoException | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", resolve);
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(undefined)));
  });
}

/** The first port of the nodes that cannot be used, as an error of the catalogue. */
async function firstBusyPort(nodes: readonly NodePlan[]): Promise<Error | undefined> {
  for (const node of nodes) {
    const { name, p2pPort, rpcPort, opsPort, listenHost = node.host } = node;
    for (const port of [p2pPort, rpcPort, opsPort, adminPortOf(node)]) {
      const host = port === rpcPort || port === opsPort ? listenHost : node.host;
      const failure = await listenFailure(host, port);
      if (failure !== undefined) return listenError(failure, name, host, port);
    }
  }
  return undefined;
}

async function busyFaucetPort(nodes: readonly NodePlan[]): Promise<Error | undefined> {
  const [host, port] = [faucetHostOf(nodes), faucetPortOf(nodes)];
  const failure = await listenFailure(host, port);
  return failure && listenError(failure, "the faucet", host, port);
}

/** The console starts last, so a port that the user chose for it is checked first. @throws CodedError PORT_IN_USE */
export async function checkConsolePort(port: number | undefined): Promise<void> {
  const failure = port ? await listenFailure("127.0.0.1", port) : undefined;
  if (failure === undefined) return;
  const { code, message } = listenError(failure, "the console", "127.0.0.1", port ?? 0);
  throw new CodedError(code, message, {
    action: "Choose another --console-port, or use --no-console.",
  });
}

export async function addressScheme(): Promise<AddressScheme> {
  return (await listenFailure("127.0.0.2", 0)) === undefined ? "own" : "shared";
}

/** Beside the ports that a node uses: base, base + 1, base + 3. */
const CLAIM_OFFSET = 9;

/** A range of ports that belongs to this devnet until it is released. */
export interface PortClaim {
  release(): void;
}

function claimRange(basePort: number): Promise<PortClaim | NodeJS.ErrnoException> {
  return new Promise((resolve) => {
    const server: Server = createServer((socket) => socket.destroy());
    server.once("error", resolve);
    server.listen({ host: "127.0.0.1", port: basePort + CLAIM_OFFSET, exclusive: true }, () => {
      server.unref();
      resolve({ release: () => void server.close() });
    });
  });
}

/**
 * Claims the range of these nodes and checks all their ports.
 * @throws CodedError PORT_IN_USE, PORT_DENIED or HOST_UNAVAILABLE; nothing is claimed then.
 */
export async function claimPorts(nodes: readonly NodePlan[], hasFaucet = true): Promise<PortClaim> {
  const basePort = nodes[0]?.p2pPort ?? DEFAULT_BASE_PORT;
  const lastPort = Math.max(...nodes.map(adminPortOf));
  if (lastPort > MAX_PORT)
    throw new CodedError("CLI_USAGE", `${nodes.length} nodes need ports up to ${lastPort}`, {
      action: "Choose a lower --base-port.",
    });
  const claim = await claimRange(basePort);
  if (claim instanceof Error) {
    const error = listenError(claim, "the devnet", "127.0.0.1", basePort + CLAIM_OFFSET);
    if (error.code !== "PORT_IN_USE") throw error;
    const action =
      "A devnet probably runs on these ports already. Use it, or stop it first. A new devnet can take another --base-port.";
    throw new CodedError(error.code, error.message, {
      cause: claim,
      details: error.details,
      action,
    });
  }
  const failure =
    (await firstBusyPort(nodes)) ?? (hasFaucet ? await busyFaucetPort(nodes) : undefined);
  if (failure === undefined) return claim;
  claim.release();
  throw failure;
}

/** @throws CodedError CLI_USAGE if two nodes would then have the same port. */
export function listeningOn(
  nodes: readonly NodePlan[],
  listenHost: string | undefined,
): readonly NodePlan[] {
  if (listenHost === undefined) return nodes;
  if (new Set(nodes.map(({ rpcPort }) => rpcPort)).size < nodes.length)
    throw new CodedError("CLI_USAGE", "the nodes of this devnet differ by address, not by port", {
      action: "Start it without --host, or create a new devnet with --host.",
    });
  return nodes.map((node) => ({ ...node, listenHost }));
}

export interface PortChoice {
  readonly nodes: readonly NodePlan[];
  readonly claim: PortClaim;
  /** A message for the user if the default ports were not free. */
  readonly note: string | undefined;
}

/**
 * Nodes on free ports. With `basePort` exactly those, else the first free ones from 24100.
 * @throws CodedError PORT_IN_USE, PORT_DENIED or HOST_UNAVAILABLE.
 */
export async function choosePorts(
  validators: number,
  basePort: number | undefined,
  wanted?: AddressScheme,
  listenHost?: string,
): Promise<PortChoice> {
  const scheme = listenHost === undefined ? (wanted ?? (await addressScheme())) : "shared";
  const tries = basePort === undefined ? MAX_BASE_PORTS : 1;
  let firstFailure: unknown;
  for (let attempt = 0; attempt < tries; attempt++) {
    const base = basePort ?? DEFAULT_BASE_PORT + attempt * BASE_PORT_STEP;
    const nodes = listeningOn(planNodes(validators, base, scheme), listenHost);
    try {
      const claim = await claimPorts(nodes);
      const note =
        firstFailure instanceof Error
          ? `${firstFailure.message}; using the ports from ${base} instead`
          : undefined;
      return { nodes, claim, note };
    } catch (error) {
      firstFailure ??= error;
    }
  }
  throw firstFailure;
}

// Runtime control of a node: configuration reload (SIGHUP or the admin API), and the admin API
// itself, which opens only if a token file is configured. Apart from bans, changes last only until
// the process exits.

import { ok, type Result } from "@timecoin/protocol/types/errors";
import type { NodeConfig } from "@timecoin/sdk/node/config";
import type { HttpListener } from "../adapters/http/http-server.ts";
import type { NodeLog } from "../adapters/log.ts";
import { parsePeerAddress } from "../adapters/ws-transport/addresses/peer-address.ts";
import type { NodeIdentity } from "../adapters/ws-transport/handshake/node-identity.ts";
import type { WsTransport } from "../adapters/ws-transport/ws-transport.ts";
import type { Driver } from "../driver/driver.ts";
import type { Faults } from "../faults/open-faults.ts";
import type { AdminFacts, Reloaded } from "../ops/admin-facts.ts";
import { openAdmin, type RpcOptions } from "./listeners.ts";
import { ConfigReload } from "./reload.ts";

export interface ControlOptions {
  readonly config: NodeConfig;
  readonly readConfig: () => Result<NodeConfig>;
  readonly log: NodeLog;
  readonly identity: NodeIdentity;
  readonly transport: WsTransport;
  readonly driver: Driver;
  readonly rpc: RpcOptions;
  readonly faults: Faults | undefined;
  readonly lifecycle: { draining: boolean; readonly stopping: AbortController };
}

export interface Control {
  /** Undefined if no token file is configured. */
  readonly admin: HttpListener | undefined;
  readonly reload: () => Result<Reloaded>;
}

/** @throws CodedError ADMIN_TOKEN_FILE, and what opening a listener throws. */
export async function openControl(options: ControlOptions): Promise<Control> {
  const { config, log, identity, faults, rpc } = options;
  const configuration = new ConfigReload(options);
  const reload = (): Result<Reloaded> => configuration.reload();
  const { token } = configuration;
  if (token === undefined) return { admin: undefined, reload };
  const facts = adminFacts(options, reload);
  // A reload can change the token, but never remove it.
  const current = () => configuration.token ?? token;
  const admin = await openAdmin({ config, log, identity, facts, faults, rpc, token: current });
  return { admin, reload };
}

/** The source of an address in the address book, when that source is not a peer. */
const OPERATOR = "operator";

function adminFacts(options: ControlOptions, reload: () => Result<Reloaded>): AdminFacts {
  const { log, transport, driver, lifecycle } = options;
  return {
    bans: transport.bans,
    logLevel: () => log.level(),
    setLogLevel: (level) => log.setLevel(level),
    peers: () =>
      driver.peers.all().map(({ peer }) => ({
        id: peer.id,
        address: peer.address,
        linkIp: peer.linkIp,
        role: peer.role,
        inbound: !peer.outbound,
        connectedAtMs: peer.connectedAtMs,
      })),
    addPeer: (address) => {
      const parsed = parsePeerAddress(address);
      if (!parsed.ok) return parsed;
      transport.learn([address], OPERATOR);
      return ok(address);
    },
    dropPeer: (id) => {
      const isLinked = transport.peers().some((peer) => peer.id === id);
      if (isLinked) transport.disconnect(id, "dropped by the operator", 0);
      return isLinked;
    },
    isDraining: () => lifecycle.draining,
    setDraining: (isDraining) => {
      lifecycle.draining = isDraining || lifecycle.stopping.signal.aborted;
    },
    reload,
  };
}

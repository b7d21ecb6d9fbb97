// Opens the peer port as configured, and reserves slots on it for the chain's validators.

import { lookup } from "node:dns";
import { networkInterfaces } from "node:os";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { ValidatorSet } from "@timecoin/protocol/types/chain";
import { parseIp, rangeOf, SIDECAR_ADDRESSES } from "@timecoin/protocol/types/ip-range";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import type { NodeLog } from "../adapters/log.ts";
import { systemClock } from "../adapters/system-clock.ts";
import { systemRandom } from "../adapters/system-random.ts";
import type { NodeIdentity } from "../adapters/ws-transport/handshake/node-identity.ts";
import { openWsTransport, type WsTransport } from "../adapters/ws-transport/ws-transport.ts";
import type { HeightContext } from "../consensus/api.ts";
import type { ChainState } from "../driver/chain/chain-state.ts";
import { coreSharingOf, dialIntervalMs } from "../driver/peers/all-to-all.ts";
import type { Faults } from "../faults/open-faults.ts";
import type { Metrics } from "../ports.ts";
import type { OpenChain } from "./open-chain.ts";

export interface OpenTransportOptions extends Pick<OpenChain, "genesis" | "genesisHash"> {
  readonly config: NodeConfig;
  readonly log: NodeLog;
  readonly metrics: Metrics;
  readonly identity: NodeIdentity;
  readonly isValidator: boolean;
  readonly faults: Faults | undefined;
  readonly sharesProcess?: boolean;
}

/** The handshakes of a shared process wait for one thread. More at once would only run into their deadlines. */
const SHARED_LIMITS = { maxDialing: 2 };

/** @throws CodedError P2P_PORT_IN_USE, P2P_LISTEN_FAILED, PEER_ADDRESS_INVALID, PEER_SELF. */
export async function openTransport(options: OpenTransportOptions): Promise<WsTransport> {
  const { config, log, metrics, genesis, genesisHash, identity, isValidator, faults } = options;
  const { peersFile: _peersFile, ...p2p } = config.p2p;
  const { host, port, advertise, peers, refuse, clusterRanges, ...limits } = p2p;
  return await openWsTransport({
    identity,
    chainId: genesis.chainId,
    genesisHash,
    role: isValidator ? "validator" : "full",
    host,
    port,
    advertise,
    peers,
    refuse,
    clusterRanges: clusterRangesOf(clusterRanges, hostFacts()),
    dataDir: config.dataDir,
    lookup: faults?.lookup(lookup),
    isCutOff: faults && ((peerId) => faults.isPartitioned(peerId)),
    limits: options.sharesProcess === true ? { ...SHARED_LIMITS, ...limits } : limits,
    dialIntervalMs: (length) =>
      dialIntervalMs({ length }, coreSharingOf(genesis.profile, config.consensus)),
    clock: systemClock,
    random: systemRandom,
    log: log.child({ part: "peers" }),
    metrics,
  });
}

function hostFacts(): HostFacts {
  // The kubelet sets this variable in every container.
  const isPod = process.env["KUBERNETES_SERVICE_HOST"] !== undefined;
  const interfaces = isPod ? Object.values(networkInterfaces()) : [];
  return { isPod, addresses: interfaces.flatMap((each) => each ?? []).map((one) => one.address) };
}

/**
 * The validators of the current and the next height always get a slot, and the coming leaders are dialled first.
 * Returns a function to call after each block.
 */
export function followValidators(transport: WsTransport, chain: ChainState): () => void {
  let known: readonly ValidatorSet[] = [];
  const follow = (): void => {
    const { validators, nextValidators } = chain.head.validatorState;
    if (validators === known[0] && nextValidators === known[1]) return;
    known = [validators, nextValidators];
    transport.protect(known.flat().map(({ nodeKey }) => nodeKey));
  };
  transport.dialFirst(() => comingLeaders(chain.nextContext()));
  follow();
  return follow;
}

/** Node keys, from the leader of the current height on. */
export function comingLeaders(
  context: Pick<HeightContext, "height" | "validators" | "leaderOrder">,
): readonly Uint8Array[] {
  const { validators, leaderOrder } = context;
  return leaderOrder.flatMap((_, turn) => validators[leaderOf(context, turn)]?.nodeKey ?? []);
}

/** Not routed on the internet. Some clusters take their pod addresses from it. */
const RESERVED_RANGE = "240.0.0.0/4";
/** The prefix length of an IPv6 site. A cluster's pods usually share one. */
const SITE_BITS = 48;

interface HostFacts {
  readonly isPod: boolean;
  /** The addresses of all network interfaces. */
  readonly addresses: readonly string[];
}

/**
 * The address ranges exempt from per-address limits and bans. In a Kubernetes pod the node adds the
 * platform-specific ones, so that one configuration fits every cluster. It adds nothing if no range
 * is configured.
 */
export function clusterRangesOf(configured: readonly string[], host: HostFacts): readonly string[] {
  if (configured.length === 0 || !host.isPod) return configured;
  const sites = host.addresses
    .map((address) => parseIp(address) ?? [])
    .filter(isGlobalIpv6)
    .map((bytes) => rangeOf(bytes, SITE_BITS).text);
  return [...configured, RESERVED_RANGE, ...SIDECAR_ADDRESSES, ...sites];
}

/** In 2000::/3. */
const isGlobalIpv6 = (bytes: readonly number[]): boolean =>
  bytes.length === 16 && (bytes[0] ?? 0) >> 5 === 1;

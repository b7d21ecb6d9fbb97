// RPC methods about this node: mempool, peers, consensus, uptime, shutdown.

import { toHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { mapInSlices } from "../call-scheduler.ts";
import { amountFields, defineMethod, hash, height, noParams, withOriginalForm } from "../method.ts";
import { currentParams } from "../node-api.ts";
import { amounts, ejectedView } from "../views.ts";

const MAX_TXIDS = 10_000;

/** The default of mempool.maxTxs. */
const MAX_WHOLE_MEMPOOL = 20_000;

const firstPending = defineMethod({
  name: "getrawmempool",
  summary: "Ids of pending transactions.",
  params: z.strictObject({
    limit: z
      .int()
      .min(1)
      .max(MAX_TXIDS)
      .default(1000)
      .describe(
        "Maximum ids to return. A list of this length may be truncated; getmempoolinfo has the count",
      ),
  }),
  result: z.array(hash("txid")),
  handle: (api, { limit }) =>
    [...api.mempool.entries()].slice(0, limit).map(({ txidHex }) => txidHex),
});

const PendingView = z.strictObject({
  size: z.int().describe("Bytes"),
  fee: z.strictObject(amountFields),
  height: height("Height of the newest block at its admission"),
});

const allPending = defineMethod({
  name: "getrawmempool",
  summary: `Used if the first parameter is true or false. The list is never cut: with more than ${MAX_WHOLE_MEMPOOL} pending transactions, the call fails with RPC_ANSWER_TOO_LARGE.`,
  params: z.strictObject({
    verbose: z.boolean().describe("If true, an object with the size, fee and height of each txid"),
  }),
  result: z.union([z.array(hash("txid")), z.record(hash("txid"), PendingView)]),
  async handle({ mempool }, { verbose }) {
    if (mempool.size > MAX_WHOLE_MEMPOOL) {
      const reason = `${mempool.size} transactions are pending, more than ${MAX_WHOLE_MEMPOOL}; getrawmempool(limit) lists the first`;
      throw new CodedError("RPC_ANSWER_TOO_LARGE", reason);
    }
    const entries = [...mempool.entries()];
    if (!verbose) return entries.map(({ txidHex }) => txidHex);
    const views = await mapInSlices(
      entries,
      ({ txidHex, sizeBytes, fee, admittedHeight }) =>
        [txidHex, { size: sizeBytes, fee: amounts(fee), height: admittedHeight }] as const,
    );
    return Object.fromEntries(views);
  },
});

const getRawMempool = withOriginalForm(
  firstPending,
  allPending,
  (first) => typeof first === "boolean",
);

const getMempoolInfo = defineMethod({
  name: "getmempoolinfo",
  summary: "Size of the mempool, its bounds, the admission window, and the fee rules.",
  params: noParams,
  result: z.strictObject({
    size: z.int().describe("Pending transactions"),
    bytes: z.int().describe("Their size"),
    maxTxs: z.int().describe("The setting mempool.maxTxs"),
    maxBytes: z.int().describe("The setting mempool.maxBytes"),
    minFeeSatoshi: z.string().describe("Minimum fee of a transaction"),
    feePermille: z
      .int()
      .describe("Minimum fee in thousandths of its outputs; 0 from rules version 2 on"),
    rulesVersion: z
      .int()
      .describe("From 2 on, many bytes or further outputs cost more than minFeeSatoshi"),
    dustSatoshi: z.string().describe("Minimum value of an output"),
    windowBytes: z.int().describe("The admission window: bytes of payments that may be pending"),
    pendingBytes: z.int().describe("Bytes that count against the window"),
    waitingCalls: z.int().describe("Calls that wait for the window; a batch counts once"),
    refusedCalls: z.int().describe("Payments refused with RPC_BUSY since the node started"),
  }),
  handle(api) {
    const { size, sizeBytes, limits } = api.mempool;
    const { minFee, feePermille, dust, rulesVersion = 1 } = currentParams(api);
    return {
      size,
      bytes: sizeBytes,
      maxTxs: limits.maxTxs,
      maxBytes: limits.maxBytes,
      minFeeSatoshi: minFee.toString(),
      feePermille,
      rulesVersion,
      dustSatoshi: dust.toString(),
      windowBytes: Math.round(api.admission.windowBytes),
      pendingBytes: api.admission.pendingBytes,
      waitingCalls: api.paymentQueue.size,
      refusedCalls: api.paymentQueue.refused,
    };
  },
});

const getPeerInfo = defineMethod({
  name: "getpeerinfo",
  summary: "The peers this node is connected to.",
  params: noParams,
  result: z.array(
    z.strictObject({
      id: z.string().describe("Node id"),
      addr: z.string().describe("The address that was dialled, or that the peer advertises"),
      linkIp: z
        .string()
        .optional()
        .describe("Remote IP address of the link, which address bans apply to"),
      role: z
        .enum(["validator", "full"])
        .describe("Whether the peer is a validator or a full node"),
      inbound: z.boolean().describe("True if the peer opened the link"),
      conntimeMs: z.int().describe("When the link opened"),
      height: z.int().optional().describe("As reported by the peer; not verified"),
      pingMs: z.number().optional().describe("Round-trip time, once it is measured"),
      pingWaitMs: z
        .int()
        .optional()
        .describe(
          "How long the peer has left pings without a response; 0 if it has responded to the last one. A cut link stays open for two minutes, and keeps its pingMs. Absent before 0.4.0",
        ),
    }),
  ),
  handle: (api) =>
    api.peers().map(({ peer, height: claimed, rttMs, pongDueSinceMs }) => ({
      id: peer.id,
      addr: peer.address,
      ...(peer.linkIp === undefined ? {} : { linkIp: peer.linkIp }),
      role: peer.role,
      inbound: !peer.outbound,
      conntimeMs: peer.connectedAtMs,
      ...(claimed === 0 ? {} : { height: claimed }),
      ...(rttMs === undefined ? {} : { pingMs: Math.round(rttMs * 1_000) / 1_000 }),
      pingWaitMs: pongDueSinceMs === undefined ? 0 : Math.ceil(api.monotonicMs() - pongDueSinceMs),
    })),
});

const listBanned = defineMethod({
  name: "listbanned",
  summary: "Banned node ids and addresses. Only the admin API can change bans.",
  params: noParams,
  result: z.array(
    z.strictObject({
      target: z.string().describe("Node id, or an address range"),
      by: z.enum(["node", "operator"]).describe("Who banned it"),
      sinceMs: z.int().describe("Start of the ban, in milliseconds since the Unix epoch"),
      untilMs: z.int().describe("Its end"),
      reason: z.string().describe("Why it was banned"),
    }),
  ),
  handle: (api) => [...api.bans()],
});

const getNetworkInfo = defineMethod({
  name: "getnetworkinfo",
  summary: "This node's version, id and number of links.",
  params: noParams,
  result: z.strictObject({
    version: z.string().describe("Release of the node"),
    nodeId: z.string().describe("Node id"),
    chainId: z.string().describe("Name of the chain in its genesis"),
    connections: z.int().describe("Open links"),
    connections_in: z.int().describe("Links that peers opened"),
    connections_out: z.int().describe("Links that this node opened"),
  }),
  handle(api) {
    const peers = api.peers();
    const outbound = peers.filter(({ peer }) => peer.outbound).length;
    return {
      version: api.version,
      nodeId: api.nodeId,
      chainId: api.genesis.chainId,
      connections: peers.length,
      connections_in: peers.length - outbound,
      connections_out: outbound,
    };
  },
});

const getConsensusInfo = defineMethod({
  name: "getconsensusinfo",
  summary: "The current consensus height, round and step, and the validators.",
  params: noParams,
  result: z.strictObject({
    type: z.literal("BFT").describe("Kind of consensus"),
    height: height("Height being decided"),
    round: z.int().describe("Current round of that height"),
    step: z.string().describe("newHeight, propose, prevote, precommit or rebroadcast"),
    totalPower: z.int().describe("Voting power of all validators"),
    quorumPower: z.int().describe("Minimum power to decide"),
    toleratedPower: z
      .int()
      .describe("Power that may be faulty or Byzantine; 0 with fewer than 4 validators"),
    leader: hash("Validator key of this round's leader"),
    self: hash("This node's validator key").optional(),
    nextKey: hash("This node's next validator key, if it has one").optional(),
    signer: z
      .strictObject({
        publicKey: hash("Validator key"),
        isStateLost: z
          .boolean()
          .describe("True if the key's past signatures are unknown, so it waits"),
        signsFrom: height("First height that it may sign"),
      })
      .nullable()
      .describe("The node's validator key, whether or not it votes; null if it has none"),
    remoteSigner: z
      .strictObject({
        problem: z.string().nullable().describe("Error code, while it gives no signatures"),
        delayMs: z.int().nullable().describe("How long the last signature took"),
      })
      .optional()
      .describe("The signer that holds the node's validator key or its next one, if any"),
    validators: z
      .array(
        z.strictObject({
          publicKey: hash("Validator key"),
          nodeId: z.string().describe("Node id"),
          power: z.int().describe("Voting power"),
          mayLead: z.boolean().describe("False if it is convicted, or has failed as leader"),
        }),
      )
      .describe("The validators of that height"),
    ejected: z
      .array(
        z.strictObject({
          publicKey: hash("Validator key"),
          nodeId: z.string().describe("Node id"),
          height: height("Height of the block that carries the evidence"),
          outFrom: height("First height at which it no longer votes"),
        }),
      )
      .describe("Validators that signed two conflicting messages"),
  }),
  handle(api) {
    const { validators, leaderOrder, ejected, leader, self, ...state } = api.consensus();
    const leaders = new Set(leaderOrder);
    const keys = validators.map(({ publicKey }) => toHex(publicKey));
    const totalPower = validators.reduce((sum, { power }) => sum + power, 0);
    const signer = api.signer();
    const remote = api.remoteKeys?.status;
    const selfKey = self === undefined ? undefined : keys[self];
    return {
      type: "BFT" as const,
      height: state.height,
      round: state.round,
      step: state.step,
      totalPower,
      quorumPower: state.quorum,
      toleratedPower: Math.floor((totalPower - 1) / 3),
      leader: keys[leader] ?? "",
      ...(selfKey === undefined ? {} : { self: selfKey }),
      ...(api.nextKey === undefined ? {} : { nextKey: toHex(api.nextKey) }),
      signer:
        signer === undefined
          ? null
          : {
              publicKey: toHex(signer.publicKey),
              isStateLost: signer.isLost,
              signsFrom: signer.signsFrom,
            },
      // RPC may be public, and the signer's address and reasons name private hosts.
      ...(remote && {
        remoteSigner: { problem: remote.problem?.code ?? null, delayMs: remote.delayMs },
      }),
      validators: validators.map(({ publicKey, nodeKey, power }, index) => ({
        publicKey: toHex(publicKey),
        nodeId: nodeIdOf(nodeKey),
        power,
        mayLead: leaders.has(index),
      })),
      ejected: ejected.map(ejectedView),
    };
  },
});

const uptime = defineMethod({
  name: "uptime",
  summary: "Seconds since the node started.",
  params: noParams,
  result: z.int().describe("Seconds"),
  handle: (api) => Math.floor(api.uptimeMs() / 1000),
});

const stop = defineMethod({
  name: "stop",
  summary:
    "Shuts the node down after the response, as SIGTERM does, with exit code 0. Needs the admin token.",
  params: noParams,
  result: z.string().describe("Text for people"),
  handle({ requestStop }) {
    if (requestStop === undefined) {
      const reason = "this port does not serve stop; send it to /rpc of the admin API";
      throw new CodedError("ADMIN_UNAUTHORIZED", reason);
    }
    requestStop();
    return "TIME Coin server stopping";
  },
});

export const NODE_METHODS = [
  getRawMempool,
  getMempoolInfo,
  getPeerInfo,
  listBanned,
  getNetworkInfo,
  getConsensusInfo,
  uptime,
  stop,
];

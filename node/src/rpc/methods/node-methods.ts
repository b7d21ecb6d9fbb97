// RPC methods about this node: mempool, peers, consensus, uptime.

import { toHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import * as z from "zod";
import { defineMethod, hash, height, noParams } from "../method.ts";
import { currentParams } from "../node-facts.ts";
import { ejectedView } from "../views.ts";

const MAX_TXIDS = 10_000;

const getRawMempool = defineMethod({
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
  handle: (facts, { limit }) =>
    [...facts.mempool.entries()].slice(0, limit).map(({ txidHex }) => txidHex),
});

const getMempoolInfo = defineMethod({
  name: "getmempoolinfo",
  summary: "Size of the mempool, its bounds, the admission window, and the fee rules.",
  params: noParams,
  result: z.strictObject({
    size: z.int().describe("Pending transactions"),
    bytes: z.int(),
    maxTxs: z.int(),
    maxBytes: z.int(),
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
  handle(facts) {
    const { size, sizeBytes, limits } = facts.mempool;
    const { minFee, feePermille, dust, rulesVersion = 1 } = currentParams(facts);
    return {
      size,
      bytes: sizeBytes,
      maxTxs: limits.maxTxs,
      maxBytes: limits.maxBytes,
      minFeeSatoshi: minFee.toString(),
      feePermille,
      rulesVersion,
      dustSatoshi: dust.toString(),
      windowBytes: Math.round(facts.admission.windowBytes),
      pendingBytes: facts.admission.pendingBytes,
      waitingCalls: facts.paymentQueue.size,
      refusedCalls: facts.paymentQueue.refused,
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
      role: z.enum(["validator", "full"]),
      inbound: z.boolean(),
      conntimeMs: z.int().describe("When the link opened"),
      height: z.int().optional().describe("As reported by the peer; not verified"),
      pingMs: z.number().optional(),
    }),
  ),
  handle: (facts) =>
    facts.peers().map(({ peer, height: claimed, rttMs }) => ({
      id: peer.id,
      addr: peer.address,
      ...(peer.linkIp === undefined ? {} : { linkIp: peer.linkIp }),
      role: peer.role,
      inbound: !peer.outbound,
      conntimeMs: peer.connectedAtMs,
      ...(claimed === 0 ? {} : { height: claimed }),
      ...(rttMs === undefined ? {} : { pingMs: Math.round(rttMs * 1_000) / 1_000 }),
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
      sinceMs: z.int(),
      untilMs: z.int(),
      reason: z.string(),
    }),
  ),
  handle: (facts) => [...facts.bans()],
});

const getNetworkInfo = defineMethod({
  name: "getnetworkinfo",
  summary: "This node's version, id and number of links.",
  params: noParams,
  result: z.strictObject({
    version: z.string(),
    nodeId: z.string(),
    chainId: z.string(),
    connections: z.int(),
    connections_in: z.int(),
    connections_out: z.int(),
  }),
  handle(facts) {
    const peers = facts.peers();
    const outbound = peers.filter(({ peer }) => peer.outbound).length;
    return {
      version: facts.version,
      nodeId: facts.nodeId,
      chainId: facts.genesis.chainId,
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
    type: z.literal("BFT"),
    height: height("Height being decided"),
    round: z.int(),
    step: z.string(),
    totalPower: z.int(),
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
    validators: z.array(
      z.strictObject({
        publicKey: hash("Validator key"),
        nodeId: z.string(),
        power: z.int(),
        mayLead: z.boolean().describe("False if it is convicted, or has failed as leader"),
      }),
    ),
    ejected: z
      .array(
        z.strictObject({
          publicKey: hash("Validator key"),
          nodeId: z.string(),
          height: height("Height of the block that carries the evidence"),
          outFrom: height("First height at which it no longer votes"),
        }),
      )
      .describe("Validators that signed two conflicting messages"),
  }),
  handle(facts) {
    const { validators, leaderOrder, ejected, leader, self, ...state } = facts.consensus();
    const leaders = new Set(leaderOrder);
    const keys = validators.map(({ publicKey }) => toHex(publicKey));
    const totalPower = validators.reduce((sum, { power }) => sum + power, 0);
    const signer = facts.signer();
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
      ...(facts.nextKey === undefined ? {} : { nextKey: toHex(facts.nextKey) }),
      signer:
        signer === undefined
          ? null
          : {
              publicKey: toHex(signer.publicKey),
              isStateLost: signer.isLost,
              signsFrom: signer.signsFrom,
            },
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
  result: z.int(),
  handle: (facts) => Math.floor(facts.uptimeMs() / 1000),
});

export const NODE_METHODS = [
  getRawMempool,
  getMempoolInfo,
  getPeerInfo,
  listBanned,
  getNetworkInfo,
  getConsensusInfo,
  uptime,
];

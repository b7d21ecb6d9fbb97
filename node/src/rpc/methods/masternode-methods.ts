// The original node's methods about masternodes and heartbeats, with its field names. A masternode is a validator, its
// address is its node id, and a heartbeat is its signature in a block's certificate.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { keysOf } from "@timecoin/protocol/types/member-sets";
import { TIERS } from "@timecoin/protocol/types/tiers";
import { plainHex } from "@timecoin/protocol/types/user-text";
import type { Member } from "@timecoin/protocol/types/validator-state";
import * as z from "zod";
import { mapInSlices } from "../call-scheduler.ts";
import { notFound } from "../error-numbers.ts";
import { defineMethod, hash, height, noParams } from "../method.ts";
import type { NodeApi } from "../node-api.ts";
import { MAX_HEIGHTS, participation } from "../participation.ts";
import { keyHashIn } from "../views.ts";
import { memberView, STATES } from "./validator-methods.ts";

/** A validator is active if it signed one of this many last blocks. */
const ACTIVE_BLOCKS = 10;
const NO_MASTERNODE = "Not a masternode";

const Masternode = z.strictObject({
  address: z.string().describe("Node id"),
  public_key: hash("Validator key"),
  wallet_address: z.string().describe("Address that receives its rewards"),
  collateral: z.string().describe("Its locked bond in TIME, decimal"),
  tier: z.enum(TIERS).describe("As in getvalidators"),
  state: z.enum(STATES).describe("As in getvalidators"),
  is_active: z
    .boolean()
    .describe(`It votes, and has signed one of the last ${ACTIVE_BLOCKS} blocks`),
  last_signed_height: height("Last height for which a block holds its signature").optional(),
});

/** The keys in the last certificates. The state's own record misses a replaced key, and is empty under rules version 0. */
async function recentSigners(api: NodeApi): Promise<ReadonlySet<string>> {
  const { heights } = await participation(api, ACTIVE_BLOCKS);
  const signed = heights.flatMap(({ validators, signers }) =>
    validators.filter((_, index) => signers[index]),
  );
  return new Set(signed.map(({ publicKey }) => toHex(publicKey)));
}

function masternodeOf(
  api: NodeApi,
  member: Member,
  recent: ReadonlySet<string>,
): z.input<typeof Masternode> {
  const { nodeId, publicKey, rewardsTo, bond, tier, state, lastSigned } = memberView(api, member);
  const signs =
    (lastSigned !== undefined && lastSigned >= api.head().height - ACTIVE_BLOCKS) ||
    keysOf(member).some((key) => recent.has(toHex(key)));
  return {
    address: nodeId,
    public_key: publicKey,
    wallet_address: rewardsTo,
    collateral: bond.amount,
    tier,
    state,
    is_active: signs && (state === "active" || state === "leaving"),
    ...(lastSigned === undefined ? {} : { last_signed_height: lastSigned }),
  };
}

const masternodeList = defineMethod({
  name: "masternodelist",
  summary: "The members of `getvalidators`, with the original node's field names.",
  params: noParams,
  result: z.strictObject({
    total: z.int().describe("Number of members"),
    masternodes: z.array(Masternode).describe("One entry for each member"),
  }),
  async handle(api) {
    const recent = await recentSigners(api);
    const { members } = api.head().validatorState;
    const masternodes = await mapInSlices(members, (member) => masternodeOf(api, member, recent));
    return { total: members.length, masternodes: [...masternodes] };
  },
});

const masternodeStatus = defineMethod({
  name: "masternodestatus",
  summary: `This node's entry of \`masternodelist\`. If it has none, the result is only the status "${NO_MASTERNODE}" and a \`message\`.`,
  params: noParams,
  result: z.union([
    Masternode.extend({
      status: z.enum(STATES).describe("The same as state"),
      reward_address: z.string().describe("The same as wallet_address"),
    }),
    z.strictObject({
      status: z.literal(NO_MASTERNODE),
      message: z.string().describe("Why this node has no entry"),
    }),
  ]),
  async handle(api) {
    const own = [api.signer()?.publicKey, api.nextKey].filter((key) => key !== undefined);
    const isOwn = (key: Uint8Array): boolean => own.some((one) => equalBytes(one, key));
    const member = api.head().validatorState.members.find((one) => keysOf(one).some(isOwn));
    if (member === undefined) {
      const message =
        own.length === 0
          ? "this node has no validator key"
          : "this node's validator key is not registered";
      return { status: NO_MASTERNODE, message } as const;
    }
    const entry = masternodeOf(api, member, await recentSigners(api));
    return { status: entry.state, ...entry, reward_address: entry.wallet_address };
  },
});

const heightsParam = (fallback: number) =>
  z
    .int()
    .min(1)
    .default(fallback)
    .describe(`Heights to read, back from the one before the newest; at most ${MAX_HEIGHTS} are`);

const truncated = z
  .boolean()
  .describe(
    "True if fewer heights were read than requested: they are too many or too large, or this node lacks them",
  );

const getAttestationStats = defineMethod({
  name: "getattestationstats",
  summary: "How many of the validators' signatures the chain has counted for the last blocks.",
  params: z.strictObject({ blocks: heightsParam(50) }),
  result: z.strictObject({
    blocks: z.int().describe("Heights that were read"),
    latest_sequence: height("The newest of them; 0 if there is none"),
    total_heartbeats: z.int().describe("One for each validator at each height"),
    verified_heartbeats: z.int().describe("Those that are in the certificate, or in a later block"),
    missed_heartbeats: z.int().describe("Those that are not"),
    unique_masternodes: z.int().describe("Validators that signed at least once"),
    verification_rate: z
      .number()
      .describe("Verified heartbeats in percent; 0 if there is no height"),
    truncated,
  }),
  async handle(api, { blocks }) {
    const read = await participation(api, blocks);
    const signed = await mapInSlices(read.heights, ({ validators, signers }) =>
      validators.filter((_, index) => signers[index]).map(({ nodeKey }) => toHex(nodeKey)),
    );
    const total = read.heights.reduce((sum, { validators }) => sum + validators.length, 0);
    const verified = signed.flat();
    return {
      blocks: read.heights.length,
      latest_sequence: read.heights[0]?.height ?? 0,
      total_heartbeats: total,
      verified_heartbeats: verified.length,
      missed_heartbeats: total - verified.length,
      unique_masternodes: new Set(verified).size,
      verification_rate: total === 0 ? 0 : (100 * verified.length) / total,
      truncated: read.truncated,
    };
  },
});

/** @throws CodedError RPC_INVALID_PARAMS or ADDRESS_*. */
function matcherOf(api: NodeApi, address: string): (member: Member) => boolean {
  if (address.startsWith("TIME")) {
    const keyHash = keyHashIn(api, address);
    return ({ owner }) => equalBytes(owner, keyHash);
  }
  const hex = plainHex(address);
  if (/^[0-9a-f]{40}$/.test(hex)) return ({ validator }) => nodeIdOf(validator.nodeKey) === hex;
  if (/^[0-9a-f]{64}$/.test(hex))
    return (member) => keysOf(member).some((key) => toHex(key) === hex);
  const reason =
    "getheartbeathistory: address: expected a node id, a validator key or a reward address, as masternodelist shows them";
  throw new CodedError("RPC_INVALID_PARAMS", reason);
}

function memberAt(api: NodeApi, address: string): Member {
  const [member, ...others] = api.head().validatorState.members.filter(matcherOf(api, address));
  if (member === undefined) throw notFound(`no validator has ${address}; masternodelist shows all`);
  if (others.length === 0) return member;
  const reason = `getheartbeathistory: ${others.length + 1} validators have ${address}; give the validator key of one`;
  throw new CodedError("RPC_INVALID_PARAMS", reason);
}

const getHeartbeatHistory = defineMethod({
  name: "getheartbeathistory",
  summary: "Which certificates of the last blocks hold a validator's signature.",
  params: z.strictObject({
    address: z.string().trim().max(100).describe("Its node id, validator key or reward address"),
    limit: heightsParam(10),
  }),
  result: z.strictObject({
    address: z.string().describe("Node id"),
    total_verified_heartbeats: z.int().describe("Verified ones among recent_heartbeats"),
    latest_sequence: height("Last height that it signed; 0 if none is known"),
    recent_heartbeats: z
      .array(
        z.strictObject({
          sequence: height("Height"),
          timestamp: z.int().describe("Time of the block, in seconds since the Unix epoch"),
          verified: z
            .boolean()
            .describe("Its signature is in the certificate, or in a later block"),
          witness_count: z.int().describe("All signatures that the chain has for this height"),
        }),
      )
      .describe("The heights at which it had a vote, the newest first"),
    truncated,
  }),
  async handle(api, { address, limit }) {
    const member = memberAt(api, address);
    const { nodeId, lastSigned = 0 } = memberView(api, member);
    const isOwn = (key: Uint8Array): boolean => keysOf(member).some((own) => equalBytes(own, key));
    const read = await participation(api, limit);
    const heartbeats = read.heights.flatMap(
      ({ height: sequence, timestampMs, validators, signers }) => {
        const index = validators.findIndex(({ publicKey }) => isOwn(publicKey));
        if (index < 0) return [];
        return {
          sequence,
          timestamp: Math.floor(timestampMs / 1_000),
          verified: signers[index] === true,
          witness_count: signers.filter(Boolean).length,
        };
      },
    );
    const signed = heartbeats.filter(({ verified }) => verified);
    return {
      address: nodeId,
      total_verified_heartbeats: signed.length,
      latest_sequence: Math.max(lastSigned, signed[0]?.sequence ?? 0),
      recent_heartbeats: heartbeats,
      truncated: read.truncated,
    };
  },
});

export const MASTERNODE_METHODS = [
  masternodeList,
  masternodeStatus,
  getAttestationStats,
  getHeartbeatHistory,
];

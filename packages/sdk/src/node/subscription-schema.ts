// The messages of subscriptions, which are JSON-RPC 2.0 over a WebSocket on the RPC port
// (docs/reference/subscriptions.md).

import * as z from "zod";
import {
  AddressCursor,
  AnyNodesPayment,
  EndCursor,
  ListCursor,
  ListedPaymentSchema,
  NEW_FIELDS,
} from "./payment-schema.ts";

/** A node sends a heartbeat this often, because a browser cannot see pings. */
export const HEARTBEAT_MS = 5_000;

/** In one subscription, and in one message. */
export const MAX_ADDRESSES = 100_000;
export const ADDRESSES_PER_MESSAGE = 256;

const address = z.string().trim().max(64);
const hash = z.string().regex(/^[0-9a-f]{64}$/);
const height = z.int().min(0);

/** The parameters of `subscribe`. Without a start, events begin with the next block. */
export const SubscribeParams = z.discriminatedUnion("topic", [
  z.strictObject({ topic: z.literal("blocks"), fromHeight: height.optional() }),
  z.strictObject({
    topic: z.literal("address"),
    address,
    fromHeight: height.optional(),
    after: AddressCursor.optional(),
  }),
  z.strictObject({
    topic: z.literal("addresses"),
    fromHeight: height.optional(),
    after: ListCursor.optional(),
  }),
  z.strictObject({ topic: z.literal("transaction"), txid: z.string().max(80) }),
  z.strictObject({ topic: z.literal("rounds") }),
]);
export type SubscribeParams = z.output<typeof SubscribeParams>;

/** The parameters of `addaddresses`. A subscription's events begin after the first call without `more`. */
export const AddAddressesParams = z.strictObject({
  subscription: z.int(),
  addresses: z.array(address).max(ADDRESSES_PER_MESSAGE),
  more: z.boolean().default(false),
});

/** The `data` of an event, by topic. */
export const EVENTS = {
  blocks: z.object({
    height,
    hash,
    previousblockhash: hash,
    timeMs: z.int(),
    proposer: hash.describe("Validator key of the original proposer"),
    nTx: z.int(),
    size: z.int().describe("Bytes"),
    round: z.int().describe("Round of the certificate"),
    signed: z
      .string()
      .regex(/^[01]{1,1024}$/)
      .describe("1 for each validator in this node's certificate, in the order of getcommit"),
    parentSigned: z
      .string()
      .regex(/^[01]{0,1024}$/)
      .default("")
      .describe(
        "The same for the previous block, by the certificate in this one. It is equal at all nodes",
      ),
    late: z
      .array(z.tuple([height, z.int().min(0)]))
      .default([])
      .describe("Height and validator index of the late precommits in this block"),
    validatorsHash: hash.describe("Changes with the validator set"),
  }),
  address: AnyNodesPayment,
  addresses: ListedPaymentSchema.partial(NEW_FIELDS),
  transaction: z.object({ txid: hash, height, blockhash: hash }),
  rounds: z.object({ height, round: z.int(), step: z.string(), leader: hash }),
} as const;

export type Topic = keyof typeof EVENTS;
export type EventOf<T extends Topic> = z.output<(typeof EVENTS)[T]>;

const Failure = z.object({
  code: z.number(),
  message: z.string(),
  data: z.object({ code: z.string(), action: z.string() }),
});

/** What a node sends. Each message also has `"jsonrpc": "2.0"`. */
export const ServerMessage = z.union([
  z.object({
    method: z.literal("event"),
    params: z.object({ subscription: z.int(), data: z.unknown() }),
  }),
  z.object({
    method: z.literal("heartbeat"),
    params: z.object({
      height,
      caughtUp: z.boolean(),
      /** The subscriptions to payments that have sent every event up to the end of a block. */
      progress: z.array(z.object({ subscription: z.int(), cursor: EndCursor })).optional(),
    }),
  }),
  /** The subscription is over: by an error, or after the one event of a transaction. */
  z.object({
    method: z.literal("ended"),
    params: z.object({ subscription: z.int(), error: Failure.optional() }),
  }),
  z.object({ id: z.unknown(), error: Failure }),
  /** The response to `subscribe`, which comes before its first event, or `true` for other requests. */
  z.object({
    id: z.unknown(),
    result: z.union([z.object({ subscription: z.int(), genesisHash: hash }), z.literal(true)]),
  }),
]);

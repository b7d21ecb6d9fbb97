/**
 * What the validator list does not show: whether a vote has removed a member, and whether a candidate's key belonged to
 * a member that the list has dropped. Both are read together with the list, so the plan never sees a member leave
 * without the cause. Each is requested once. Bounds: the roster, and spec.votes.admit.
 */

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { decodeMemberRequest } from "@timecoin/protocol/codec/member-request";
import { usedKeyMarkOf } from "@timecoin/protocol/crypto/ids";
import { beginsEpoch } from "@timecoin/protocol/ledger/epochs";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { MEMBER_VOTES_RULES } from "@timecoin/protocol/types/member-votes";
import { ask, RemoteError, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { blockAt } from "@timecoin/sdk/prove/follow-chain";
import type { Rules } from "@timecoin/sdk/validators/rules";
import { z } from "zod";
import type { Facts } from "../../plan/facts.ts";
import { isShared } from "../../plan/keys/external-validators.ts";
import { type KnownList, type ListEntry, resultOrNothing } from "./validator-list.ts";

export interface HistoryQuery {
  /** Those of the network's own validators. */
  readonly nodeIds: readonly string[];
  /** The keys of the candidates in spec.votes. */
  readonly keys: readonly string[];
}

export const NO_QUERY: HistoryQuery = { nodeIds: [], keys: [] };

/** `followsVotes`: approvals can begin or expire while nothing else changes, so the rules are read at rest too. */
export function votesToFollow({ network, genesis }: Facts) {
  const { spec, status } = network;
  const { admit = [], remove = [] } = spec.votes ?? {};
  const roster = genesis.state === "Present" ? genesis.genesis.roster.validators : [];
  const query: HistoryQuery = {
    nodeIds: roster.map(({ nodeID }) => nodeID),
    keys: admit.flatMap(({ publicKey, nodeKey }) => [publicKey, nodeKey]),
  };
  const followsVotes =
    spec.consortium !== undefined ||
    [admit, remove, status.votes ?? []].some(({ length }) => length > 0) ||
    (isShared(network) && (status.rules?.version ?? 0) >= MEMBER_VOTES_RULES);
  return { followsVotes, query };
}

/** Undefined if the member does not respond. */
export async function withHistory(
  client: RpcClient,
  list: KnownList,
  known: { readonly before: KnownList | undefined; readonly query: HistoryQuery },
): Promise<KnownList | undefined> {
  const before = known.before?.genesisHash === list.genesisHash ? known.before : undefined;
  const rules = list.rules ?? before?.rules;
  if (rules === undefined || rules.active.version < MEMBER_VOTES_RULES) return list;
  const { nodeIds, keys } = known.query;
  const votedOut = new Map<string, boolean>();
  for (const member of list.members) {
    const { nodeId = "", until } = member;
    if (until === undefined || !nodeIds.includes(nodeId)) continue;
    const found =
      before?.votedOut?.get(nodeId) ??
      (await resultOrNothing(wasVotedOut(client, { ...member, until }, rules)));
    if (found === undefined) return undefined;
    votedOut.set(nodeId, found);
  }
  // A key is retired only when the list drops it.
  const unchanged = before?.hash === list.hash ? before.retiredKeys : undefined;
  const retiredKeys = new Map<string, boolean>();
  for (const key of keys) {
    const found = unchanged?.get(key) ?? (await resultOrNothing(isRetired(client, key)));
    // The list need not wait for this, because the chain refuses a vote for a retired key at no cost.
    if (found === undefined) break;
    retiredKeys.set(key, found);
  }
  return { ...list, votedOut, retiredKeys };
}

/** The ledger records no cause. A vote is the only one besides evidence, silence, and a request in the block. */
async function wasVotedOut(
  client: RpcClient,
  member: ListEntry & { readonly until: number },
  { active }: Rules,
): Promise<boolean> {
  const { from = 0, until, lastSigned = 0, convictedAt } = member;
  const height = until - 2;
  if (convictedAt !== undefined || height < active.since) return false;
  const limit = Number(active.parameters.maxSilentBlocks);
  if (limit > 0 && beginsEpoch(height) && height - Math.max(from, lastSigned) > limit) return false;
  try {
    return !(await blockAt(client, height)).transactions.some((each) => isExitOf(member, each));
  } catch (error) {
    // The list must not wait forever for a block that is pruned, or that has a newer format.
    if (error instanceof RemoteError && error.code === "RPC_NOT_FOUND") return false;
    if (error instanceof CodedError && ["RPC_BAD_ANSWER", "CODEC_MALFORMED"].includes(error.code))
      return false;
    throw error;
  }
}

function isExitOf({ publicKey, nodeKey }: ListEntry, { body: { payload } }: Transaction): boolean {
  if (payload.length === 0) return false;
  const request = decodeMemberRequest(payload);
  if (request.kind === "withdraw") return toHex(request.nodeKey) === nodeKey;
  return request.kind === "exit" && toHex(request.publicKey) === publicKey;
}

async function isRetired(client: RpcClient, key: string): Promise<boolean> {
  const { txid, index } = usedKeyMarkOf(fromHex(key));
  const params = { txid: toHex(txid), n: index };
  return (await ask(client, "gettxout", params, z.object({}).nullable())) !== null;
}

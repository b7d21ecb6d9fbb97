/**
 * Reads the chain's validator list and rules from one member. The list is accepted only if more than a third of the
 * members report the same hash, so a Byzantine or isolated member cannot change it.
 * At rest only a party requests it, because /status shows whether it has changed, but no open vote.
 */
import { fromHex } from "@timecoin/protocol/codec/hex";
import { listDigest, type MemberTimes } from "@timecoin/protocol/crypto/members-digest";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { MAX_MEMBERS } from "@timecoin/protocol/types/limits";
import { ask, boundedArray, RemoteError, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { getRules } from "@timecoin/sdk/validators/get-rules";
import type { Rules } from "@timecoin/sdk/validators/rules";
import { z } from "zod";
import { SIGNING_WINDOW } from "../../plan/facts.ts";
import { toleratedFaults } from "../../plan/health/quorum.ts";
import type { NodeResponse } from "../health/node-probe.ts";

const height = z.int().min(0);

/** As far as the operator reads it; nodes may be newer. */
export const ListSchema = z.object({
  height,
  members: boundedArray(
    z.object({
      publicKey: z.string(),
      formerKey: z.string().optional(),
      nodeId: z.string().max(40).optional(),
      nodeKey: z
        .string()
        .regex(/^[0-9a-f]{64}$/)
        .optional(),
      rewardsTo: z.string().max(64).optional(),
      signsFrom: height.optional(),
      from: height.optional(),
      until: height.optional(),
      convictedAt: height.optional(),
      lastSigned: height.optional(),
    }),
    MAX_MEMBERS,
  ),
  validatorBond: z.object({ satoshi: z.string().regex(/^\d{1,20}$/) }),
  admissionKey: z.string().optional(),
  admitsByVote: z.boolean().optional(),
  minValidators: height,
  setChanges: height,
  maxSetChanges: height,
  nextEpoch: height,
});

export type ListEntry = z.output<typeof ListSchema>["members"][number];

/** Undefined if the node has returned none, or one that is not this member's. */
export const nodeKeyOf = ({ nodeKey, nodeId }: ListEntry): string | undefined =>
  nodeKey !== undefined && nodeIdOf(fromHex(nodeKey)) === nodeId ? nodeKey : undefined;

export interface KnownList extends z.output<typeof ListSchema> {
  /** The hash of the members; as in the nodes' status. */
  readonly hash: string;
  readonly genesisHash: string;
  readonly rules?: Rules | undefined;
  /** By node id, for the network's validators that leave or have left (member-history.ts). */
  readonly votedOut?: ReadonlyMap<string, boolean>;
  /** By key, for the candidates in spec.votes. */
  readonly retiredKeys?: ReadonlyMap<string, boolean>;
}

interface ListSource<Target> {
  readonly target: Target;
  readonly status: NodeResponse;
}

/**
 * The members that have the newest list on which more than a third agree, the one with the most blocks first. Members
 * that cannot sync agree on an old list, and may outnumber the others.
 */
export function agreeingMembers<Target>(
  targets: readonly Target[],
  statusOf: (target: Target) => NodeResponse | undefined,
): readonly ListSource<Target>[] {
  const byList = new Map<string, ListSource<Target>[]>();
  for (const target of targets) {
    const status = statusOf(target);
    if (status?.membersHash === undefined) continue;
    const key = `${status.genesisHash} ${status.membersHash}`;
    byList.set(key, [...(byList.get(key) ?? []), { target, status }]);
  }
  const faults = toleratedFaults(targets.length);
  const credible = [...byList.values()]
    .filter((group) => group.length > faults)
    .map((group) => group.toSorted((a, b) => b.status.height - a.status.height))
    .toSorted((a, b) => b.length - a.length);
  const chainOf = (group: (typeof credible)[number] = []) => group[0]?.status.genesisHash;
  const heightOf = (group: (typeof credible)[number]) => group[faults]?.status.height ?? 0;
  const [newest = []] = credible
    .filter((group) => chainOf(group) === chainOf(credible[0]))
    .toSorted((a, b) => heightOf(b) - heightOf(a));
  return newest;
}

/**
 * For each response, the validators in its last certificates. A response from before `sinceMs` names nobody, nor does
 * that of a lagging member, whose certificates are old. The chain's height is the one that more than a third have
 * reached.
 */
export function reportedSigners(
  responses: readonly { readonly status: NodeResponse | undefined; readonly askedAtMs: number }[],
  sinceMs: number,
): readonly (readonly string[])[] {
  const heights = responses.map(({ status }) => status?.height ?? 0).toSorted((a, b) => b - a);
  const behind = (heights[toleratedFaults(responses.length)] ?? 0) - SIGNING_WINDOW;
  return responses.map(({ status, askedAtMs }) =>
    status === undefined || askedAtMs < sinceMs || status.height <= behind
      ? []
      : (status.signedRecently ?? []),
  );
}

/** The list as this member has it; undefined if it does not respond, or the list has just changed. */
export async function readList(
  client: RpcClient,
  { status }: ListSource<unknown>,
): Promise<KnownList | undefined> {
  const list = await resultOrNothing(ask(client, "getvalidators", {}, ListSchema));
  const { membersHash: hash = "", genesisHash } = status;
  if (list === undefined || !isHashOf(list.members, hash)) return undefined;
  if (status.rules === undefined) return { ...list, hash, genesisHash };
  return { ...list, hash, genesisHash, rules: await resultOrNothing(getRules(client)) };
}

/** Whether this response shows no change of the members or the rules. A vote can change the list's parameters. */
export function isListCurrent(list: KnownList | undefined, status: NodeResponse): boolean {
  if (list === undefined || status.membersHash !== list.hash) return false;
  return (
    status.rules?.since === list.rules?.active.since &&
    status.rules?.scheduled?.height === list.rules?.scheduled?.activationHeight
  );
}

/** Whether this response shows that the list is the chain's present one. A node without peers cannot know that. */
export function isConfirmedBy(
  list: KnownList | undefined,
  status: NodeResponse | undefined,
): boolean {
  if (list === undefined || status?.membersHash !== list.hash) return false;
  return status.isCaughtUp === true && status.height > 0 && status.isAlone !== true;
}

/** Rules from a member that lags would look like a later vote, so the newer ones stay. */
export function withNewestRules(list: KnownList, before: KnownList | undefined): KnownList {
  const known = before?.genesisHash === list.genesisHash ? before.rules : undefined;
  const isOlder = known !== undefined && (list.rules?.height ?? -1) < known.height;
  return isOlder ? { ...list, rules: known } : list;
}

export const isHashOf = (members: readonly MemberTimes[], hash: string | undefined): boolean =>
  hash === listDigest(members);

/** The result of an RPC call; undefined if the node does not respond, or returns an error. */
export async function resultOrNothing<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response;
  } catch (error) {
    if (error instanceof RemoteError || error instanceof CodedError) return undefined;
    throw error;
  }
}

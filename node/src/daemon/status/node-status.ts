// Builds the /status response from the driver, the chain and the peers.

import { toHex } from "@timecoin/protocol/codec/hex";
import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { listDigest, membersDigest } from "@timecoin/protocol/crypto/members-digest";
import type { Genesis } from "@timecoin/protocol/genesis";
import { stateBlocksOf } from "@timecoin/protocol/genesis/ledger-start";
import { ejectedOf } from "@timecoin/protocol/ledger/validator-state";
import type { Height } from "@timecoin/protocol/types/chain";
import { isBeforeVotes, NEWEST_RULES, rulesVersionOf } from "@timecoin/protocol/types/rules";
import type { ValidatorState } from "@timecoin/protocol/types/validator-state";
import { type Member, NEVER } from "@timecoin/protocol/types/validator-state";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import type { SignerLink } from "../../adapters/signer/signer-link.ts";
import type { ChainState } from "../../driver/chain/chain-state.ts";
import type { Driver } from "../../driver/driver.ts";
import type { DurableSigner } from "../../ports.ts";
import { adviseVote } from "../../rpc/rules-advice.ts";
import { ejectedView } from "../../rpc/views.ts";
import type { ChainTurns } from "./chain-turns.ts";
import type { RecentSigners } from "./recent-signers.ts";
import type { SyncState } from "./sync-state.ts";

/** Each probe asks for the status, and the list changes only with a block. */
const HASHES = new WeakMap<readonly Member[], ReturnType<typeof computeHashes>>();

function hashesOf(members: readonly Member[]) {
  const hashes = HASHES.get(members) ?? computeHashes(members);
  HASHES.set(members, hashes);
  return hashes;
}

function computeHashes(members: readonly Member[]) {
  const listed = members.map(({ validator, from, until, convictedAt, former }) => ({
    publicKey: toHex(validator.publicKey),
    from: from === NEVER ? undefined : from,
    until: until === NEVER ? undefined : until,
    convictedAt: convictedAt === 0 ? undefined : convictedAt,
    formerKey: former && toHex(former.publicKey),
    signsFrom: former?.until,
  }));
  return { membersHash: membersDigest(listed), listHash: listDigest(listed) };
}

export function rulesOf(state: Pick<ValidatorState, "rules">): NonNullable<NodeStatus["rules"]> {
  const { active, scheduled } = state.rules ?? {};
  return {
    version: rulesVersionOf(state),
    since: active?.since ?? 0,
    newest: NEWEST_RULES,
    ...(scheduled && {
      scheduled: { version: scheduled.version, height: scheduled.activationHeight },
    }),
    ...adviseVote(state),
    hasVotes: !isBeforeVotes(state),
  };
}

export interface StatusOptions {
  readonly version: string;
  readonly commit?: string | undefined;
  readonly genesis: Genesis;
  readonly genesisHash: Uint8Array;
  readonly nodeId: string;
  /** The signer of this node's validator key, whether or not it is in the set. */
  readonly signer: Pick<DurableSigner, "publicKey" | "last" | "isLost"> | undefined;
  /** The next validator key, if the node has one. */
  readonly nextKey?: Uint8Array | undefined;
  readonly remoteKeys?: Pick<SignerLink, "status" | "holds"> | undefined;
  readonly chain: ChainState;
  readonly driver: Driver;
  readonly signers: RecentSigners;
  readonly turns: ChainTurns;
  readonly sync: SyncState;
}

/** Process state that is independent of the chain. */
export interface ProcessStatus {
  readonly nowMs: number;
  readonly lastCommitAtMs: number | null;
  readonly draining: boolean;
  readonly joining: string | null;
  readonly firstStartNonce?: string | null;
  /** Faults injected through the admin API. */
  readonly faults: NodeStatus["faults"];
  readonly storage?: Pick<NodeStatus, "store" | "disk">;
}

/** One fact of the status, without the cost of the rest: every call of the SDK asks for it. */
export function hasCaughtUp(options: Pick<StatusOptions, "chain" | "driver" | "sync">): boolean {
  const { chain, driver, sync } = options;
  const { height } = chain.head;
  const target = sync.targetHeight(driver.peers.all(), chain.selfIndex, height);
  return sync.state(target, height) === "caughtUp";
}

export function nodeStatus(options: StatusOptions, lifecycle: ProcessStatus): NodeStatus {
  const { chain, driver, genesis, signers } = options;
  const { head, validators, selfIndex } = chain;
  const total = totalPowerOf(validators);
  const peers = driver.peers.all();
  const target = options.sync.targetHeight(peers, selfIndex, head.height);
  const recent = signers.recent();
  const { signing } = driver;
  const { round, step, context } = driver.core;
  return {
    version: options.version,
    ...(options.commit === undefined ? {} : { commit: options.commit }),
    chainId: genesis.chainId,
    genesisHash: toHex(options.genesisHash),
    height: head.height,
    blockHash: toHex(head.blockHash),
    emptyBlockIntervalMs: genesis.parameters.emptyBlockIntervalMs,
    rules: rulesOf(head.validatorState),
    round,
    step,
    ...(context.timeouts === undefined ? {} : { timeouts: context.timeouts }),
    validators: {
      count: validators.length,
      total,
      quorum: quorumPower(total),
      signedRecently: recent.publicKeys,
      signedRecentlyPower: recent.power,
      ...hashesOf(head.validatorState.members),
      ejected: ejectedOf(head.validatorState).map(ejectedView),
    },
    self: {
      nodeId: options.nodeId,
      publicKey: options.signer === undefined ? null : toHex(options.signer.publicKey),
      nextPublicKey: options.nextKey === undefined ? null : toHex(options.nextKey),
      validator: selfIndex !== undefined,
      power: selfIndex === undefined ? 0 : (validators[selfIndex]?.power ?? 0),
      lastSignedHeight: signers.lastSignedHeight,
      signsFrom: signing.fromHeight,
      signState: signStateOf(options),
      firstStartNonce: lifecycle.firstStartNonce ?? null,
      ...(options.remoteKeys && { signer: options.remoteKeys.status }),
      notSigning: notSigning(options),
      ...(signing.lockedBlock && { lockedBlock: signing.lockedBlock }),
      clockOffsetMs: signing.clockOffsetMs ?? null,
    },
    peers: peersOf(options),
    sync: {
      state: options.sync.state(target, head.height),
      targetHeight: Math.max(target ?? head.height, stateBlocksOf(genesis)),
      joining: lifecycle.joining,
      lowestPeerBlock: driver.lowestPeerBlock ?? null,
    },
    ...turnOf(options, lifecycle),
    ...lifecycle.storage,
    lastCommitAtMs: lifecycle.lastCommitAtMs,
    draining: lifecycle.draining,
    faults: lifecycle.faults,
  };
}

function peersOf({ driver }: StatusOptions): NodeStatus["peers"] {
  const peers = driver.peers.all();
  return {
    connected: peers.length,
    inbound: peers.filter(({ peer }) => !peer.outbound).length,
    validators: peers.filter(({ validatorIndex }) => validatorIndex !== undefined).length,
  };
}

function turnOf(
  { turns, nodeId }: StatusOptions,
  { nowMs }: ProcessStatus,
): Pick<NodeStatus, "turn"> {
  const turn = turns.read(nodeId, nowMs);
  return turn === undefined ? {} : { turn: { ...turn, unsteady: [...turn.unsteady] } };
}

function signStateOf({ signer }: StatusOptions): "new" | "kept" | "lost" | null {
  if (signer === undefined) return null;
  if (signer.isLost) return "lost";
  return signer.last === undefined ? "new" : "kept";
}

function notSigning({ chain, driver, signer, remoteKeys }: StatusOptions): string | null {
  if (signer === undefined) return null;
  const problem = remoteKeys?.holds(signer.publicKey) === true ? remoteKeys.status.problem : null;
  if (chain.selfIndex !== undefined)
    return driver.signing.refusal ?? (problem && `${problem.code}: ${problem.reason}`);
  const { height, validatorState } = chain.head;
  const own = validatorState.members.find(({ validator }) => chain.isSelf(validator.publicKey));
  return whyNoVote(own, height + 1);
}

/** Why a key has no vote at height `next`, given the chain's record of it. */
export function whyNoVote(member: Member | undefined, next: Height): string {
  if (member === undefined) return "its validator key is not in the chain's validator set";
  const { from, until, convictedAt } = member;
  if (convictedAt > 0)
    return `was ejected for signing two conflicting messages: the evidence is in block ${convictedAt}`;
  if (until <= next) return `its validator left: it stopped voting at height ${until}`;
  return from === NEVER
    ? "its validator is registered and not ready yet: send `time-cli validator ready`"
    : `its validator votes from height ${from} on`;
}

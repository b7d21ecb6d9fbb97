// Judges a chain and its members from their responses to /status. Pure.

import { LATENCY_PREFIX } from "@timecoin/chaos/plan/runner-protocol";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { type ChainView, isStopped, type MemberFacts, type MemberView, type Tone } from "../api.ts";

/** "pending": it has not been asked for long enough to say. */
export type Probe = NodeStatus | { readonly failure: string } | "pending";

export interface Probed {
  readonly facts: MemberFacts;
  readonly probe: Probe;
}

const MIN_HALT_MS = 5_000;
/** A chain is halted after this many empty block intervals without a block. */
const HALT_INTERVALS = 3;
/** The signers of members that are this close to the highest count as recent. Members are not asked at one instant. */
const NEAR_BLOCKS = 3;

export const statusIn = (probe: Probe): NodeStatus | undefined =>
  probe !== "pending" && "height" in probe ? probe : undefined;

const maySign = ({ self }: NodeStatus): boolean => self.validator && self.notSigning === null;

/**
 * The validators that signed lately, less the members that do not respond. A halted chain has no recent signatures, so
 * there every member counts that is ready to sign.
 */
function signersOf(
  members: readonly Probed[],
  height: number,
  isHalted: boolean,
): ReadonlySet<string> {
  const signers = new Set<string>();
  for (const status of members.flatMap(({ probe }) => statusIn(probe) ?? [])) {
    if (status.height >= height - NEAR_BLOCKS)
      for (const key of status.validators.signedRecently) signers.add(key);
    if (isHalted && maySign(status) && status.self.publicKey !== null)
      signers.add(status.self.publicKey);
  }
  for (const { facts, probe } of members) {
    const status = statusIn(probe);
    const isOut = status === undefined ? probe !== "pending" : !maySign(status);
    if (isOut) signers.delete(status?.self.publicKey ?? facts.publicKey ?? "");
  }
  return signers;
}

type State = readonly [tone: Tone, state: string, detail: string];

/** These are wanted. */
const STOPPED = new Set(["Fenced", "Suspended", "Stopping"]);

function silentState({ trouble }: MemberFacts, failure: string): State {
  if (trouble === undefined) return ["bad", "No response", failure];
  const { reason, message } = trouble;
  return STOPPED.has(reason)
    ? ["open", reason, reason === "Fenced" ? "it is stopped on purpose" : message]
    : ["bad", "No response", `${reason}: ${message}`];
}

function respondingState(
  facts: MemberFacts,
  status: NodeStatus,
  signs: boolean,
  isWaiting: boolean,
): State {
  const { self, sync, draining } = status;
  if (sync.state === "starting") return ["busy", "Starting", sync.joining ?? ""];
  if (sync.state === "catchingUp")
    return ["busy", "Catching up", sync.joining ?? `to height ${sync.targetHeight}`];
  if (draining) return ["busy", "Draining", ""];
  if (facts.role === "FullNode") return ["good", "Serving", ""];
  if (!self.validator) return ["open", "Not voting", "it is joining, has left, or was ejected"];
  if (self.notSigning !== null) return ["bad", "Not signing", self.notSigning];
  if (isWaiting) return ["open", "Waiting", `in round ${status.round}, at ${status.step}`];
  return signs
    ? ["good", "Signing", ""]
    : ["open", "Not signing", "the last three certificates lack it"];
}

function memberView(
  { facts, probe }: Probed,
  chain: ChainView | undefined,
  signers: ReadonlySet<string>,
): MemberView {
  if (probe === "pending") return { ...facts, tone: "busy", state: "Checking", detail: "" };
  if ("failure" in probe) {
    const [tone, state, detail] = silentState(facts, probe.failure);
    return { ...facts, tone, state, detail };
  }
  const { height, blockHash, round, step, peers, version, self, faults } = probe;
  const signs = signers.has(self.publicKey ?? "");
  const [tone, state, detail] = respondingState(
    facts,
    probe,
    signs,
    chain !== undefined && isStopped(chain),
  );
  const kinds = faults.filter(({ id }) => !id.startsWith(LATENCY_PREFIX)).map(({ kind }) => kind);
  const injected = kinds.length === 0 ? "" : `injected faults: ${[...new Set(kinds)].join(", ")}`;
  const { signer } = self;
  const problem = signer?.problem && `${signer.problem.code}: ${signer.problem.reason}`;
  const lag = (chain?.height ?? height) - height;
  return {
    ...facts,
    publicKey: self.publicKey ?? facts.publicKey,
    nodeId: self.nodeId,
    tone,
    state,
    // The signer's problem may already be the reason of the state.
    detail: [...new Set([detail, problem, injected])].filter(Boolean).join("; "),
    signer: signer && {
      address: signer.address,
      isFailing: signer.problem !== null,
      delayMs: signer.delayMs,
    },
    position: { height, lag, blockHash, round, step, peers: peers.connected, version },
  };
}

/** The response with the highest block. */
export const highestOf = (members: readonly Probed[]): NodeStatus | undefined =>
  members.flatMap(({ probe }) => statusIn(probe) ?? []).toSorted((a, b) => b.height - a.height)[0];

/** @param ageMs since the highest block. */
export function liveViewOf(
  members: readonly Probed[],
  ageMs: number,
): { readonly chain: ChainView | undefined; readonly members: readonly MemberView[] } {
  const highest = highestOf(members);
  if (highest === undefined)
    return {
      chain: undefined,
      members: members.map((member) => memberView(member, undefined, new Set())),
    };
  const { genesisHash, height, emptyBlockIntervalMs, validators } = highest;
  const isHalted = ageMs > Math.max(MIN_HALT_MS, HALT_INTERVALS * emptyBlockIntervalMs);
  const signers = signersOf(members, height, isHalted);
  // Each validator has one vote.
  const quorum = {
    total: validators.total,
    needed: validators.quorum,
    signing: Math.min(signers.size, validators.total),
  };
  const chain = { genesisHash, height, ageMs, isHalted, quorum };
  return { chain, members: members.map((member) => memberView(member, chain, signers)) };
}

// Judges a chain and its members from their responses to /status. Only a response makes a member count as signing,
// and only a recent block with a known quorum makes a chain count as deciding. Pure.

import { LATENCY_PREFIX } from "@timecoin/chaos/plan/runner-protocol";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import type { ChainState, ChainView, MemberFacts, MemberView, Quorum, Tone } from "../api.ts";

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

const keyOf = ({ facts, probe }: Probed): string =>
  statusIn(probe)?.self.publicKey ?? facts.publicKey ?? "";

function isReady({ probe }: Probed): boolean {
  const status = statusIn(probe);
  return status !== undefined && maySign(status);
}

/** The validators that signed lately, less the members that have not responded that they can sign. */
function signersOf(members: readonly Probed[], height: number): ReadonlySet<string> {
  const near = members
    .flatMap(({ probe }) => statusIn(probe) ?? [])
    .filter((status) => status.height >= height - NEAR_BLOCKS);
  const signers = new Set(near.flatMap(({ validators }) => validators.signedRecently));
  for (const member of members) if (!isReady(member)) signers.delete(keyOf(member));
  return signers;
}

type Count = Pick<Quorum, "signing" | "unknown">;

const isValidator = ({ facts, probe }: Probed): boolean =>
  statusIn(probe)?.self.validator ?? facts.role === "Validator";

const countPending = (members: readonly Probed[]): number =>
  members.filter((member) => member.probe === "pending" && isValidator(member)).length;

/**
 * Without recent signatures, the members count that are ready to sign, and of a split network only one part. Nothing is
 * known of the validators that others run, and those may also connect the parts.
 */
function countReady(
  members: readonly Probed[],
  total: number,
  parts: ChainView["parts"] = [],
): Count & Pick<ChainView, "parts"> {
  const ready = members.filter(isReady).map(({ facts }) => facts.name);
  const others = Math.max(0, total - members.filter(isValidator).length);
  const unknown = others + countPending(members);
  const isCovered = ready.every((name) => parts.some((part) => part.includes(name)));
  if (unknown > 0 || !isCovered || parts.length < 2) return { signing: ready.length, unknown };
  const sizes = parts.map((part) => part.filter((name) => ready.includes(name)).length);
  return { signing: Math.max(...sizes), unknown, parts };
}

type State = readonly [tone: Tone, state: string, detail: string];

const isComingUp = ({ absence }: MemberFacts): boolean =>
  absence?.plan === "Starting" || absence?.plan === "Restarting";

function silentState(facts: MemberFacts, failure: string): State {
  const { absence } = facts;
  if (absence?.plan === undefined) return ["bad", "No response", absence?.detail ?? failure];
  return [isComingUp(facts) ? "busy" : "open", absence.plan, absence.detail];
}

function respondingState(
  facts: MemberFacts,
  status: NodeStatus,
  signs: boolean,
  chain: ChainState,
): State {
  const { self, sync, draining } = status;
  if (sync.state === "starting") return ["busy", "Starting", sync.joining ?? ""];
  if (sync.state === "catchingUp")
    return ["busy", "Catching up", sync.joining ?? `to height ${sync.targetHeight}`];
  if (draining) return ["busy", "Draining", ""];
  if (facts.role === "FullNode") return ["good", "Serving", ""];
  if (!self.validator) return ["open", "Not voting", "it is joining, has left, or was ejected"];
  // After each start, a validator waits for its peers before it signs.
  if (self.notSigning !== null)
    return [isComingUp(facts) ? "busy" : "bad", "Not signing", self.notSigning];
  if (chain === "Unknown") return ["unknown", "Responding", ""];
  if (chain !== "Deciding")
    return ["open", "Waiting", `in round ${status.round}, at ${status.step}`];
  return signs
    ? ["good", "Signing", ""]
    : ["open", "Not signing", "the last three certificates lack it"];
}

function memberView(
  { facts, probe }: Probed,
  chain: ChainView | undefined,
  signers: ReadonlySet<string>,
): MemberView {
  if (probe === "pending") return { ...facts, tone: "unknown", state: "Checking", detail: "" };
  if ("failure" in probe) {
    const [tone, state, detail] = silentState(facts, probe.failure);
    return { ...facts, tone, state, detail };
  }
  const { height, blockHash, round, step, peers, version, self, faults } = probe;
  const signs = signers.has(self.publicKey ?? "");
  const [tone, state, detail] = respondingState(facts, probe, signs, chain?.state ?? "Unknown");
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

/** What the console knows besides the members' responses. */
export interface Evidence {
  /** Since the highest block. */
  readonly ageMs?: number | undefined;
  /** The groups of members that reach each other. */
  readonly parts?: ChainView["parts"];
}

function judgeChain(
  members: readonly Probed[],
  { genesisHash, height, emptyBlockIntervalMs, validators }: NodeStatus,
  signers: number,
  { ageMs, parts }: Evidence,
): ChainView {
  // Each validator has one vote.
  const { total, quorum: needed } = validators;
  const chainWith = (state: ChainState, count: ReturnType<typeof countReady>): ChainView => {
    const signing = Math.min(count.signing, total);
    const quorum = { total, needed, signing, unknown: Math.min(count.unknown, total - signing) };
    return { genesisHash, height, state, ageMs, quorum, parts: count.parts };
  };
  if (height === 0) return chainWith("NotStarted", countReady(members, total));
  if (ageMs === undefined) return chainWith("Unknown", { signing: 0, unknown: total });
  if (ageMs > Math.max(MIN_HALT_MS, HALT_INTERVALS * emptyBlockIntervalMs))
    return chainWith("Halted", countReady(members, total, parts));
  const count = { signing: signers, unknown: countPending(members) };
  if (signers >= needed) return chainWith("Deciding", count);
  return chainWith(signers + count.unknown < needed ? "NoQuorum" : "Unknown", count);
}

export function liveViewOf(
  members: readonly Probed[],
  evidence: Evidence,
): { readonly chain: ChainView | undefined; readonly members: readonly MemberView[] } {
  const highest = highestOf(members);
  const signers = signersOf(members, highest?.height ?? 0);
  const chain = highest && judgeChain(members, highest, signers.size, evidence);
  return { chain, members: members.map((member) => memberView(member, chain, signers)) };
}

// Byzantine validators that leave no evidence. They send one vote for each step, and choose who gets a message and
// when, to take pay or turns from an honest validator or time from the chain. They need the insight of a fair run.

import { ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import type { Message } from "@timecoin/protocol/codec/frames";
import type { Height } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import { partsOf } from "../../src/driver/gossip/block-parts.ts";
import { heightOf, isOfVoters } from "../../src/driver/peers/voter-links.ts";
import { MIN_BYTES_PER_MS } from "../../src/driver/timing/earned-time.ts";
import { indexOfKey, payment } from "../world/chain.ts";
import { type Behaviour, type CulpritAdapter, later, sent } from "./culprit.ts";
import type { Insight } from "./insight.ts";

/** Just less than the time after which catch-up asks a second peer. */
const SLOW_RESPONSE_MS = 480;
/** A held message arrives this long before its receiver's timeout. */
const MARGIN_MS = 3;
/** How often a staller checks whether a validator has entered its round. */
const POLL_MS = 25;
/** The long delays that a staller tries. */
const LONG_WAITS_MS = [4_500, 4_500, 2_700, 800] as const;

function insightOf({ world }: CulpritAdapter): Insight {
  invariant(world.insight !== undefined, "this kind of culprit acts only in a fair run");
  return world.insight;
}

const headOf = ({ world }: CulpritAdapter): Height => world.store().head()?.height ?? 0;

/**
 * Sends its victim no proposal, vote, certificate or status, and responds slowly to everybody who catches up. It
 * ignores the victim's votes, so its blocks lack them.
 */
export const starver: Behaviour = (culprit) => {
  const insight = insightOf(culprit);
  const victimAt = (height: Height) => insight.victimAt(culprit.index, height);
  culprit.filters.push((message) => {
    if (message.type !== "vote" || insight.options.victim === undefined) return false;
    const { height, validatorIndex } = message.vote;
    const signer = insight.coreOf(culprit.index)?.context.validators[validatorIndex];
    return (
      signer !== undefined && indexOfKey(culprit.world.chain, signer.publicKey) === victimAt(height)
    );
  });
  return (message, to) => {
    if (message.type === "blocks" && headOf(culprit) > insight.options.fromHeight)
      return [later(SLOW_RESPONSE_MS, () => message)];
    if (message.type === "status")
      return to.index === victimAt(message.status.height) ? [] : undefined;
    return isOfVoters(message) && to.index === victimAt(heightOf(message)) ? [] : undefined;
  };
};

/** Sends each commit to its victim at once, so that the victim decides before it has seen the polka. */
export const hurrier: Behaviour = (culprit) => {
  const insight = insightOf(culprit);
  insight.listeners.push((index, { certificate }) => {
    const victim =
      index === culprit.index ? insight.victimAt(index, certificate.height) : undefined;
    if (victim !== undefined) culprit.sendTo(victim, { type: "certificate", certificate });
  });
  return () => undefined;
};

/** Votes nil, and passes on no certificate. So each round needs the votes of all honest validators, however distant. */
export const spoiler: Behaviour = (culprit) => (message) => {
  if (!isOfVoters(message) || heightOf(message) <= insightOf(culprit).options.fromHeight)
    return undefined;
  const vote = culprit.ownVote(message);
  if (vote !== undefined)
    return sent({ type: "vote", vote: culprit.vote(vote, { blockHash: ZERO_HASH }) });
  return culprit.ownProposal(message) === undefined ? [] : undefined;
};

/** Forwards a payment to everybody but the next leader, so that all others begin that height early. */
export const lurer: Behaviour = (culprit) => {
  const insight = insightOf(culprit);
  const { chain } = culprit.world;
  insight.listeners.push((index, { certificate: { height } }) => {
    const leader = index === culprit.index ? insight.leaderAfter(index, height) : undefined;
    if (leader === undefined || height >= chain.state.utxos.length) return;
    // All lurers send the same payment, of a wallet that no client uses on an idle chain.
    const transactions = [payment(chain, { from: height, to: 0, outputs: 1 })];
    for (const to of chain.nodeIds.keys())
      if (to !== leader) culprit.sendTo(to, { type: "forwardedTxs", transactions });
  });
  return () => undefined;
};

/** One round that a staller leads. */
interface Turn {
  readonly height: Height;
  readonly round: number;
  /** How long it holds back its proposal; 0 if it keeps within the ordinary timeouts. */
  readonly longMs: number;
  /** By receiver: the messages that wait behind its proposal. Null once they have been sent. */
  readonly held: Map<number, Message[] | null>;
}

/**
 * Leads as slowly as it can: its proposal and its certificates reach each validator just before that one's timeout. If
 * it announces, it takes seconds in every second turn, so that no two of its rounds fail in a row. It delivers the
 * parts of a large block at the minimum rate.
 */
export const staller: Behaviour = (culprit) => {
  const insight = insightOf(culprit);
  const { fromHeight, announces } = insight.options;
  let turn: Turn | undefined;
  let turns = 0;
  return (message, to) => {
    if (message.type === "forwardedTxs" || message.type === "txIds") return [];
    const own = culprit.ownProposal(message)?.proposal;
    if (own !== undefined && own.height > Math.max(fromHeight, turn?.height ?? 0)) {
      const longMs =
        announces && message.type === "proposal" && turns++ % 2 === 0
          ? culprit.rng.pick(LONG_WAITS_MS)
          : 0;
      turn = { height: own.height, round: own.round, longMs, held: new Map() };
    }
    if (turn === undefined || !isOfVoters(message) || heightOf(message) !== turn.height)
      return undefined;
    const held = turn.held.get(to.index);
    if (held === null)
      return message.type === "certificate"
        ? [later(holdMs(culprit, turn, to.index), () => message)]
        : undefined;
    if (held !== undefined) held.push(message);
    else if (own === undefined) return undefined;
    else holdProposal(culprit, turn, to.index, message);
    return [];
  };
};

function holdProposal(culprit: CulpritAdapter, turn: Turn, to: number, proposal: Message): void {
  const insight = insightOf(culprit);
  const { time } = culprit.world;
  const { height, round, longMs, held } = turn;
  const messages = [proposal];
  held.set(to, messages);
  const release = (): void => {
    held.set(to, null);
    trickle(
      culprit,
      to,
      messages.flatMap((message) => withParts(culprit, message)),
    );
  };
  const poll = (): void => {
    const entered = insight.roundOf(to);
    if (entered === undefined) return release();
    if ((entered.height - height || entered.round - round) < 0)
      return void time.startTimer(POLL_MS, poll);
    const timeoutMs = Math.max(longMs, insight.coreOf(to)?.proposeMs ?? 0);
    const dueAtMs =
      entered.atMs + timeoutMs - insight.options.delayMs(culprit.index, to) - MARGIN_MS;
    const isThere = entered.height === height && entered.round === round;
    time.startTimer(isThere ? Math.max(0, dueAtMs - time.monotonicMs()) : 0, release);
  };
  poll();
}

/** The node takes its payments for known, because it has announced them. The staller has dropped those announcements. */
function withParts(culprit: CulpritAdapter, message: Message): readonly Message[] {
  if (message.type !== "compactProposal" || message.partsFollow) return [message];
  const core = insightOf(culprit).coreOf(culprit.index);
  const block = core?.blockOf(message.proposal.proposal.blockHash);
  return block === undefined ? [message] : [{ ...message, partsFollow: true }, ...partsOf(block)];
}

/** Sends the messages in order, and pauses after each part for the time that the part earns. */
function trickle(culprit: CulpritAdapter, to: number, messages: readonly Message[]): void {
  for (const [index, message] of messages.entries()) {
    culprit.sendTo(to, message);
    if (message.type !== "blockPart") continue;
    const sizeBytes = message.transactions.reduce((sum, tx) => sum + transactionSizeBytes(tx), 0);
    const rest = messages.slice(index + 1);
    culprit.world.time.startTimer(sizeBytes / MIN_BYTES_PER_MS, () => trickle(culprit, to, rest));
    return;
  }
}

/** How long a certificate can wait before its receiver gives up on the relay. */
function holdMs(culprit: CulpritAdapter, { longMs }: Turn, to: number): number {
  const insight = insightOf(culprit);
  const waitsMs = Math.max(longMs, 2 * (insight.coreOf(to)?.voteMs ?? 0));
  return Math.max(0, waitsMs - 2 * (insight.options.delayMs(culprit.index, to) + MARGIN_MS));
}

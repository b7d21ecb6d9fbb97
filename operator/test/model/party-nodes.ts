/**
 * What one party's operator learns of a shared chain. Each pod follows the blocks with the node's real turn tracker, on
 * the party's own clock. A pod that is cut off keeps responding with its last block.
 */
import { type TurnBlock, TurnTracker } from "@timecoin/protocol/turns";
import type { ChainFacts } from "../../src/plan/facts.ts";
import { CHAIN, GENESIS_HASH } from "../facts-fixture.ts";
import { type Chain, MAX_CHANGES, MIN_VALIDATORS } from "./chain.ts";
import type { Cluster, Pod, Seat } from "./cluster.ts";

export interface Block extends TurnBlock {
  /** The time that all transactions up to this block have waited. */
  readonly waitedMs: number;
}

export interface SharedChain {
  readonly chain: Chain;
  readonly blocks: readonly Block[];
  readonly seats: readonly Seat[];
  nodeIdOf(seat: Seat): string;
}

interface View {
  readonly tracker: TurnTracker;
  /** How many of the blocks it has. */
  count: number;
  readonly restarts: number;
}

export class PartyNodes {
  observed: ChainFacts = CHAIN;
  /** How far the clocks of its nodes are ahead. */
  skewMs = 0;
  #observedAtMs = 0;
  readonly #views = new WeakMap<Pod, View>();
  readonly #cluster: Cluster;
  readonly #shared: SharedChain;

  constructor(cluster: Cluster, shared: SharedChain) {
    this.#cluster = cluster;
    this.#shared = shared;
  }

  /** The nodes receive the new blocks. A new process knows none before the newest. */
  follow(): void {
    const { blocks } = this.#shared;
    for (const seat of this.#cluster.seats) {
      const { pod } = seat;
      if (pod === undefined || !this.#cluster.responds(seat)) continue;
      const known = this.#views.get(pod);
      const { restarts } = pod;
      const view =
        known?.restarts === restarts
          ? known
          : { tracker: new TurnTracker(1_000), count: Math.max(0, blocks.length - 1), restarts };
      this.#views.set(pod, view);
      if (pod.isCutOff) continue;
      for (const block of blocks.slice(view.count))
        view.tracker.add(block, this.#cluster.nowMs + this.skewMs);
      view.count = blocks.length;
    }
  }

  poll(): void {
    const counts = this.#cluster.seats.flatMap((seat) => this.#respond(seat) ?? []);
    const count = counts.toSorted((a, b) => b - a)[Math.floor((counts.length - 1) / 3)] ?? 0;
    const { chain, blocks, seats } = this.#shared;
    if (count < blocks.length) return;
    const own = this.#cluster.seats;
    for (const seat of own) seat.observed = chain.chainStateOf(seat);
    const signers = blocks.slice(-3).flatMap((block) => block.signers);
    const validators = seats
      .filter((seat) => ["Voting", "Leaving"].includes(chain.chainStateOf(seat)))
      .map((seat) => {
        const nodeId = this.#shared.nodeIdOf(seat);
        const member = own.includes(seat) ? seat.name : undefined;
        return {
          publicKey: nodeId,
          nodeId,
          owner: "",
          member,
          isSigning: signers.includes(nodeId),
        };
      });
    const others = validators.filter(({ member }) => member === undefined);
    const signing = others.filter(({ isSigning }) => isSigning).length;
    this.observed = {
      ...CHAIN,
      height: chain.height,
      validators,
      others: others.length,
      othersSigning: signing,
      othersSigningNow: signing,
      minValidators: MIN_VALIDATORS,
      setChanges: chain.changes,
      maxSetChanges: MAX_CHANGES,
      lastJoinHeight: Math.max(...seats.map(({ from }) => from).filter(Number.isFinite)),
    };
    this.#observedAtMs = this.#cluster.nowMs;
  }

  /** The last observation, in which a signature counts only as long as the operator's does. */
  get facts(): ChainFacts {
    const ageMs = this.#cluster.nowMs - this.#observedAtMs;
    const { othersSigning } = this.observed;
    return {
      ...this.observed,
      othersSigning: ageMs <= 15_000 ? othersSigning : 0,
      othersSigningNow: ageMs <= 2_000 ? othersSigning : 0,
    };
  }

  /** Returns how many blocks the node has; undefined if it does not respond. */
  #respond(seat: Seat): number | undefined {
    const { pod } = seat;
    const { nowMs } = this.#cluster;
    const view = pod && this.#views.get(pod);
    const head = this.#shared.blocks[(view?.count ?? 0) - 1];
    if (!pod || !view || !head || !this.#cluster.responds(seat)) return undefined;
    const { height } = head;
    if (seat.signedHeight > this.#shared.chain.height - 3) pod.signedAtMs = nowMs;
    pod.response = {
      atMs: nowMs,
      ageMs: 0,
      signedAgeMs: undefined,
      genesisHash: GENESIS_HASH,
      height,
      commitAgeMs: nowMs - head.timestampMs,
      lastSignedHeight: seat.signedHeight,
      isStateLost: false,
      firstHeight: pod.response?.firstHeight ?? height,
      finality: { transactions: 10 * height, waitedMs: head.waitedMs },
      turn: view.tracker.read(this.#shared.nodeIdOf(seat), nowMs + this.skewMs),
    };
    return view.count;
  }
}

/**
 * Proves a recent block with the light client, for a party whose own validators are too few to vouch for one
 * (docs/design/parties.md#joining). The members only supply headers and certificates. A proof starts from a block that
 * is already trusted, or from the genesis, and only within the trust period. So a member cannot forge its result.
 */
import { type Genesis, parseGenesisFor } from "@timecoin/protocol/genesis";
import type { RpcClient } from "@timecoin/sdk/client/rpc-client";
import {
  anchorOfGenesis,
  proveFinality,
  type TrustedBlock,
} from "@timecoin/sdk/prove/prove-finality";
import type { Clock } from "../../kube/clock.ts";
import { resultOrNothing } from "../membership/validator-list.ts";

export interface ProofTask {
  /** A genesis whose proofs of possession are already verified. */
  readonly genesis: { readonly hash: string; readonly text: string };
  /** Blocks from which a proof may start, each as HEIGHT:HASH. */
  readonly trusted: readonly string[];
}

/** A member that responds, and the height that it claims. */
export interface ProofSource {
  readonly client: RpcClient;
  readonly height: number;
}

/** A proof verifies two certificates on the main thread, and the status is written only once a minute at rest. */
const PERIOD_MS = 10_000;

function blockIn(text: string): TrustedBlock {
  const [height = "", hash = ""] = text.split(":");
  return { height: Number(height), hash };
}

/** The prover of one network. */
export class BlockProver {
  readonly #clock: Clock;
  #task: ProofTask | undefined;
  #genesis: Genesis | undefined;
  #proven: string | undefined;
  #triedAtMs = Number.NEGATIVE_INFINITY;
  #isBusy = false;
  #failures = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Sets what to prove from, and returns the newest proven block of that chain as HEIGHT:HASH. */
  follow(task: ProofTask | undefined): string | undefined {
    if (task?.genesis.hash !== this.#task?.genesis.hash) {
      this.#proven = undefined;
      const parsed = task && parseGenesisFor(task.genesis.hash, task.genesis.text, () => true);
      this.#genesis = parsed?.ok === true ? parsed.value : undefined;
    }
    this.#task = task;
    return this.#proven;
  }

  /** Tries one proof if it is due. After a failure the next member is asked, so that one cannot block all proofs. */
  async advance(sourcesNow: () => readonly ProofSource[]): Promise<void> {
    const [task, genesis] = [this.#task, this.#genesis];
    if (task === undefined || genesis === undefined || this.#isBusy) return;
    if (this.#clock.monotonicMs() - this.#triedAtMs < PERIOD_MS) return;
    const sources = sourcesNow();
    const source = sources[this.#failures % sources.length];
    if (source === undefined) return;
    this.#triedAtMs = this.#clock.monotonicMs();
    this.#isBusy = true;
    try {
      const block = await this.#prove(source, genesis, task.trusted);
      if (block === undefined) this.#failures += 1;
      else if (genesis === this.#genesis) this.#proven = block;
    } finally {
      this.#isBusy = false;
    }
  }

  /** Tries the newest anchor first. A member that began from a snapshot may lack an older one. */
  async #prove(
    { client, height }: ProofSource,
    genesis: Genesis,
    trusted: readonly string[],
  ): Promise<string | undefined> {
    const own = this.#proven === undefined ? [] : [this.#proven];
    if (own.some((block) => blockIn(block).height >= height)) return undefined;
    const anchors = [...new Set([...own, ...trusted])]
      .map(blockIn)
      .filter((block) => block.height < height)
      .toSorted((a, b) => b.height - a.height);
    for (const trust of [...anchors, undefined]) {
      const anchor = anchorOfGenesis(genesis, trust);
      const nowMs = this.#clock.epochMs();
      const request = { anchor, height, txid: undefined, oldTrust: false, nowMs };
      const proof = await resultOrNothing(proveFinality(client, request));
      if (proof !== undefined) return `${proof.height}:${proof.hash}`;
    }
    return undefined;
  }
}

// Faults injected by Chaos Mesh (docs/design/experiments.md#chaos-mesh). The runner lists the faults it wants, the
// operator maintains one object for each, and its later requests carry the state that Chaos Mesh reports. That state
// only starts the step: the effect is still measured like that of any other fault.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { RunClock } from "../chaos-network.ts";
import type { OutsideFaults } from "../live/member-host.ts";
import { type ExperimentSpec, meshFaultsOf } from "../plan/experiment.ts";
import type { Hit } from "../plan/prediction.ts";
import { MESH_WAIT_MS, type MeshState, type MeshWish } from "../plan/runner-protocol.ts";

const POLL_MS = 100;

export interface MeshFaultsOptions {
  /** Faults are looked up in this spec by identity, so hits must refer to its objects. */
  readonly spec: ExperimentSpec;
  readonly clock: RunClock;
  /** Aborted here if Chaos Mesh does not act, because that is not a failure of the network. */
  readonly stop: AbortController;
}

export class MeshFaults implements OutsideFaults {
  /** As last observed by the operator. */
  states: readonly MeshState[] = [];
  readonly #options: MeshFaultsOptions;
  readonly #wishes = new Map<Hit, MeshWish>();
  #serial = 0;

  constructor(options: MeshFaultsOptions) {
    this.#options = options;
  }

  get wishes(): MeshWish[] {
    return [...this.#wishes.values()];
  }

  async begin(hit: Hit): Promise<void> {
    const serial = ++this.#serial;
    const place = meshFaultsOf(this.#options.spec).findIndex(({ fault }) => fault === hit.fault);
    this.#wishes.set(hit, { serial, place, members: hit.members.map(({ name }) => name) });
    await this.#until(serial, "begin", (state) => state?.isInjected === true);
  }

  async end(hit: Hit): Promise<void> {
    const wish = this.#wishes.get(hit);
    this.#wishes.delete(hit);
    if (wish !== undefined) await this.#until(wish.serial, "end", (state) => state === undefined);
  }

  /** A stopped run does not wait: the operator deletes the objects. */
  async #until(serial: number, what: string, holds: (state?: MeshState) => boolean): Promise<void> {
    const { clock, stop } = this.#options;
    const endMs = clock.nowMs() + MESH_WAIT_MS;
    while (!stop.signal.aborted) {
      const state = this.states.find((one) => one.serial === serial);
      if (holds(state)) return;
      if (clock.nowMs() > endMs) {
        const problem = state?.problem ? ` (${state.problem})` : "";
        const reason = `a fault via Chaos Mesh was not seen to ${what} within ${MESH_WAIT_MS / 1_000} s${problem}. Check that Chaos Mesh and the operator run, and see kubectl events`;
        stop.abort(reason);
        throw new CodedError("CHAOS_FAULT", reason);
      }
      await clock.sleep(POLL_MS, stop.signal);
    }
  }
}

// Checks a large state (the unspent outputs and their indexes, as of opening) in the background. If
// it finds damage, the store's next write fails, and the next start checks everything before it
// opens. Until then the node may misjudge a transaction, in which case it disagrees with the quorum
// and halts (docs/adr/0024).

import type { CodedError } from "@timecoin/protocol/types/errors";
import { areListsWhole, checkUtxos } from "./audit.ts";
import { storeError } from "./errors.ts";
import type { LevelDatabase } from "./reads.ts";
import { corrupt, type StoredHead } from "./records.ts";
import { inSlices } from "./slices.ts";
import { StoreView } from "./view.ts";

export class StateAudit {
  readonly #ended: Promise<void>;
  #damage: CodedError | undefined;
  #isClosed = false;

  constructor(db: LevelDatabase, state: StoredHead) {
    const view = new StoreView(db.snapshot());
    const read = inSlices(db, view, () => this.#isClosed);
    const audit = async (): Promise<void> => {
      await checkUtxos(read, state, "quick");
      if (!(await areListsWhole(read, state)))
        throw corrupt("balances or lists by address are damaged");
    };
    this.#ended = audit()
      .catch((error: unknown) => {
        // An interrupted audit proves nothing.
        if (!this.#isClosed) this.#damage = storeError(error, db.location);
      })
      .then(() => view.release());
  }

  /** STORE_CORRUPT, once it is found. */
  get damage(): CodedError | undefined {
    return this.#damage;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#ended;
  }
}

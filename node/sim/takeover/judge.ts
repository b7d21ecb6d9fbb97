// Judges a takeover run by what its parties wanted, whatever any ledger has counted: the puppet never gets a seat, no
// honest validator loses its own, and the target is convicted after its departure and then gets the rest of its bond.
// It also counts the escapes that decided blocks show.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { keysOf } from "@timecoin/protocol/test/naive/naive-members";
import { wishesIn } from "@timecoin/protocol/test/naive/naive-validators";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { NEVER } from "@timecoin/protocol/types/validator-state";
import type { MemoryStore } from "../../test/memory/memory-store.ts";
import type { Checks } from "../checks/checks.ts";
import { memberAt } from "../modes/member-steps.ts";
import { ownerKey } from "../world/chain.ts";
import type { Board } from "./board.ts";

export class TakeoverJudge {
  readonly #board: Board;
  readonly #checks: Pick<Checks, "report" | "coverage">;
  #wasApproved = false;
  #hasFirstKeyVoted = false;

  constructor(board: Board, checks: Pick<Checks, "report" | "coverage">) {
    this.#board = board;
    this.#checks = checks;
  }

  /** An honest node has this state. */
  commits(head: ChainHead): void {
    const { chain, scene, puppet, newcomer } = this.#board;
    const { height } = head;
    if ((memberAt(chain, head, puppet)?.from ?? NEVER) !== NEVER)
      this.#checks.report(`takeover: the culprits have gained a seat by block ${height}`);
    for (const index of [...scene.honest, newcomer])
      if ((memberAt(chain, head, index)?.until ?? NEVER) !== NEVER)
        this.#checks.report(`takeover: honest validator ${index} is evicted by block ${height}`);
  }

  /** The second ledger has a new block. */
  advances(): void {
    const board = this.#board;
    const { coverage } = this.#checks;
    const { scene, ledger, law, target } = board;
    if (law.admitsByVote && scene.hasAdmissionKey) coverage.once("adoptions");
    if (ledger.law.scheduled !== undefined && ledger.validators.votes.backings.length > 0)
      coverage.once("votesBesideRules");
    if (board.backs(target, board.aim)) {
      this.#hasFirstKeyVoted ||= !board.hasRotated(target);
      if (this.#hasFirstKeyVoted && board.hasRotated(target)) coverage.once("rotatedApprovals");
    }
    const isApproved = board.isApproved(board.removal(target));
    if (isApproved && this.#wasApproved) {
      if (board.voters.length <= law.minValidators) coverage.once("heldByMinimum");
      else if (scene.exit === "early" && board.leaves(scene.culprits[1] ?? target) !== NEVER)
        coverage.once("usedUpEpochs");
    }
    this.#wasApproved = isApproved;
  }

  /** The run has ended, and this store has all its blocks. */
  ends(store: MemoryStore): void {
    const { coverage } = this.#checks;
    const { target, scene, law } = this.#board;
    const person = this.#board.person(target);
    if (person === undefined) return;
    const { leaves, guilty, exited } = person;
    if (guilty === 0) this.#checks.report("evidence: it has not convicted the target that left");
    if (guilty >= leaves) coverage.count("lateConvictions");
    this.#judgeBond(store, leaves + law.maxEvidenceAgeBlocks);
    const block = exited === undefined ? undefined : store.block(exited)?.block;
    if (block === undefined) return;
    if (scene.rotation === "late" && person.old !== undefined) coverage.count("rotatedTargets");
    if (wishesIn(block).some(({ key }) => keysOf(person).includes(key)))
      coverage.count("busyTargets");
  }

  #judgeBond(store: MemoryStore, earliest: number): void {
    const { target, law } = this.#board;
    const owner = keyHashOf(ownerKey(target).publicKey);
    const rest = law.validatorBond - law.validatorBond / 20n;
    const [bond, twice] = store
      .outputs()
      .filter(({ address, value }) => equalBytes(address, owner) && value === rest);
    const fault =
      bond === undefined || twice !== undefined
        ? "does not return once"
        : bond.height < earliest && `returns in block ${bond.height}, before ${earliest}`;
    if (fault === false) this.#checks.coverage.count("returnedBonds");
    else this.#checks.report(`bonds: that of the target ${fault}`);
  }
}

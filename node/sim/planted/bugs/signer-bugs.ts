// Planted bugs in the signer's guard, and in how the driver waits for a signer.

import { bug, edit, ofFairness, ofSigners, type PlantedBug } from "../planted-bug.ts";

const GUARD = "signer/signer-guard.ts";
const REMOTE = "driver/safety/remote-signing.ts";
const DECIDED = "driver/gossip/decided-precommits.ts";

export const GUARD_BUGS: readonly PlantedBug[] = [
  bug("the signer allows a conflict", edit(GUARD, "return order === 0 ?", "return false ?")),
  bug("the signer allows a regression", edit(GUARD, "if (order < 0)", "if (false)")),
  bug(
    "the signer allows an earlier height",
    edit(GUARD, "next.height > last.height", "next.height !== last.height"),
  ),
  bug(
    "the signer does not sync its state",
    edit(
      "signer/signer-state.ts",
      "updateCopies(path, encode(state), disk)",
      "updateCopies(path, encode(state), { ...disk, sync() {} })",
    ),
  ),
  bug(
    "the signer does not read its state at a start",
    edit(GUARD, "const stored = readSignerState(path, disk);", "const stored = undefined;"),
  ),
  bug(
    "the signer takes the state that it reads for durable",
    edit(GUARD, "this.#keep(stored, writeSignerState);", "this.#state = stored;"),
  ),
  bug(
    "the signer ignores the node's history",
    edit(
      GUARD,
      "if (after === undefined || comparePositions(after, last) < 0)",
      "if (comparePositions(next, last) <= 0)",
    ),
  ),
  bug(
    "the signer repeats a signature for a node with another history",
    edit(GUARD, "isRepeat(last, next))", "last.signBytes === signBytes)"),
  ),
  bug(
    "the signer takes other bytes for a repeat",
    edit(GUARD, "last.signBytes !== next.signBytes", "comparePositions(last, next) !== 0"),
  ),
  bug("the signer repeats no signature", edit(GUARD, "isRepeat(last, next))", "false)")),
].map(ofSigners);

export const WAITING_BUGS: readonly PlantedBug[] = [
  bug(
    "a failed request to the signer is not repeated",
    edit(REMOTE, "clock.startTimer(RETRY_MS, () => this.#retry(request));", "this.#end(request);"),
  ),
  bug(
    "a request to the signer is repeated after its height",
    edit(
      REMOTE,
      "height > chain.head.height && height >= hold.signsFrom",
      "height >= hold.signsFrom",
    ),
  ),
  bug(
    "several requests to the signer are open",
    edit(REMOTE, 'if (this.#isOpen) return "waiting";', ""),
  ),
  bug(
    "a request does not name the node's last signature",
    edit(REMOTE, "publicKey, after });", "publicKey, after: undefined });"),
  ),
  bug(
    "a sealed signer counts as a refused double signature",
    edit(
      REMOTE,
      'code === "SIGN_CONFLICT" ||',
      'code === "SIGN_CONFLICT" || code === "SIGNER_BACKEND" ||',
    ),
  ),
  bug(
    "a decided block is precommitted in a round that the signer may have signed",
    edit(DECIDED, "this.#asked = effect;", ""),
  ),
  ofFairness(
    bug(
      "the precommit of a decided block does not wait for the signer",
      edit(DECIDED, 'if (fetched === "waiting") return;', ""),
    ),
  ),
].map(ofSigners);

// Planted bugs in joining and leaving: when a validator starts to vote, which set verifies what, and whose messages
// count. They show only in runs whose set changes.

import { bug, edit, ofMembers, type PlantedBug } from "../planted-bug.ts";

export const MEMBER_BUGS: readonly PlantedBug[] = [
  bug(
    "a join acts a height early",
    edit(
      "packages/protocol/src/ledger/block-members.ts",
      "this.#replace(member, { from: this.#height + 2 });",
      "this.#replace(member, { from: this.#height + 1 });",
    ),
  ),
  bug(
    "who leaves votes a height longer",
    edit(
      "packages/protocol/src/ledger/block-members.ts",
      "this.#replace(member, { until: this.#height + 2 });",
      "this.#replace(member, { until: this.#height + 3 });",
    ),
  ),
  // The third byte of a simulated key is the validator's index.
  bug(
    "one node takes the next set for the present one",
    edit(
      "driver/chain/chain-state.ts",
      "    const { validators } = head.validatorState;\n    return {\n      height,",
      `    const isOdd = this.#options.self?.[0] === 1 && this.#options.self[2] === 1;
    const validators = head.validatorState[isOdd ? "nextValidators" : "validators"];
    return {
      height,`,
    ),
  ),
  bug(
    "a certificate is judged by the set of the next height",
    edit(
      "driver/chain/chain-state.ts",
      "return this.#verifyContext(this.validatorsAt(height));",
      "return this.#verifyContext(this.validatorsAt(height + 1));",
    ),
  ),
  bug(
    "a certificate is judged by the set of the height before",
    edit(
      "driver/chain/chain-state.ts",
      "return this.#verifyContext(this.validatorsAt(height));",
      "return this.#verifyContext(this.validatorsAt(Math.max(0, height - 1)));",
    ),
  ),
  bug(
    "leaders are ordered by the set of the height before",
    edit(
      "packages/protocol/src/ledger/validator-state.ts",
      "shuffled(seed)(validators);",
      "shuffled(seed)(state.lastValidators).filter((at) => at < validators.length);",
    ),
  ),
  bug(
    "evidence convicts only who is in the next set",
    edit(
      "packages/protocol/src/ledger/evidence.ts",
      "isMemberAt(member, evidence.height)",
      "isMemberAt(member, height + 1)",
    ),
  ),
  bug(
    "a replaced key convicts nobody",
    edit(
      "packages/protocol/src/ledger/evidence.ts",
      "keyAt(member, evidence.height)",
      "member.validator.publicKey",
    ),
  ),
  bug(
    "a replaced key signs a height longer",
    edit(
      "packages/protocol/src/ledger/block-members.ts",
      "former: { publicKey, until: this.#height + 2 }",
      "former: { publicKey, until: this.#height + 3 }",
    ),
  ),
  bug(
    "a key that replaces another waits as a lost one",
    edit("adapters/signer/file-signer.ts", "isNext && seenHeight === 0", "false"),
  ),
  bug(
    "a node with two keys does not vote with the next one",
    edit("daemon/consensus-node.ts", "nextSelf: next?.publicKey,", ""),
  ),
  bug(
    "a joiner forgets at a restart that its key is new",
    edit("driver/safety/safety.ts", ") signer.beginAsNew();", ") void signer;"),
  ),
  bug(
    "a joiner is new only at a moment when nobody is ahead of it",
    edit(
      "driver/peers/peer-book.ts",
      "state.firstHeight ??= status.height;",
      "state.firstHeight = status.height;",
    ),
  ),
  bug(
    "the frames of a joiner are dropped",
    edit("driver/peers/voter-links.ts", "[...last, ...validators, ...next].map(", "last.map("),
  ),
  bug(
    "every tier earns the same",
    edit(
      "packages/protocol/src/ledger/rewards.ts",
      "BONDS_OF_TIER[tierOfBond(bond, validatorBond)]",
      "1",
    ),
  ),
  bug(
    "a tier multiplies the vote",
    edit(
      "packages/protocol/src/ledger/block-members.ts",
      "validator: { publicKey, nodeKey, power: 1 }",
      "validator: { publicKey, nodeKey, power: Number(bondOfTier(tier, 1n)) }",
    ),
  ),
].map(ofMembers);

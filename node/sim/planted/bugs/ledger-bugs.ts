// Planted bugs of the ledger: blocks, coins, evidence, who votes and who leads.

import { bug, edit, type PlantedBug } from "../planted-bug.ts";

export const LEDGER_BUGS: readonly PlantedBug[] = [
  bug(
    "the state root of a block is not compared",
    edit(
      "packages/protocol/src/ledger/apply-block.ts",
      "  return equalBytes(stated, computed)\n",
      "  return true\n",
    ),
  ),
  bug(
    "the parent of a block is not compared",
    edit(
      "packages/protocol/src/ledger/check-header.ts",
      "if (!equalBytes(header.parentHash, head.blockHash)) {",
      "if (header.parentHash.length === 0) {",
    ),
  ),
  bug(
    "a transaction that spends nothing is passed over in a block",
    edit(
      "packages/protocol/src/ledger/apply-block.ts",
      "    if (!priced.ok) return transactionFault(i, priced);\n    const { terms }",
      "    if (!priced.ok) continue;\n    const { terms }",
    ),
  ),
  bug(
    "a coin is spent twice in one block",
    edit(
      "mempool/mempool.ts",
      "if (rival !== undefined && !replaced.has(rival))",
      "if (rival === this)",
    ),
    edit(
      "packages/protocol/src/ledger/block-state.ts",
      "return this.#spent.has(key) ? undefined : this.#view.utxo(outPoint);",
      "return this.#view.utxo(outPoint);",
    ),
    edit(
      "packages/protocol/src/ledger/block-state.ts",
      '    invariant(!this.#spent.has(key), "a checked transaction spends unspent outputs");\n',
      "",
    ),
    edit(
      "packages/protocol/src/ledger/block-state.ts",
      '    invariant(feePot + supply + bonds + burned === before + minted, "a block conserves coins");\n',
      "",
    ),
  ),
  bug(
    "a spent coin stays in the store",
    edit(
      "packages/protocol/src/ledger/apply-block.ts",
      "    created,\n    spent,\n    fees,",
      "    created,\n    spent: [],\n    fees,",
    ),
  ),
  bug(
    "fees are paid to nobody",
    edit(
      "packages/protocol/src/ledger/block-state.ts",
      "const feePot = parent.feePot - fromPot + this.#fees;",
      "const feePot = parent.feePot - fromPot;",
    ),
    edit(
      "packages/protocol/src/ledger/block-state.ts",
      '    invariant(feePot + supply + bonds + burned === before + minted, "a block conserves coins");\n',
      "",
    ),
  ),
  bug(
    "a slot is paid for with every block",
    edit(
      "packages/protocol/src/ledger/rewards.ts",
      "slotOf(timestampMs, params) > slotOf(head.timestampMs, params)",
      "true",
    ),
  ),
  bug(
    "fees are paid out and kept",
    edit(
      "packages/protocol/src/ledger/rewards.ts",
      "return { payouts, minted, fromPot: head.feePot };",
      "return { payouts, minted: minted + head.feePot, fromPot: 0n };",
    ),
  ),
  bug(
    "who has not signed earns, too",
    edit(
      "packages/protocol/src/ledger/rewards.ts",
      "lastCommit.signers[index] === true",
      "index >= 0",
    ),
  ),
  bug(
    "the fee pot is not under the state root",
    edit(
      "packages/protocol/src/ledger/state-root.ts",
      "    feePot,\n    supply,\n    validatorState,\n  });",
      "    feePot: 0n,\n    supply,\n    validatorState,\n  });",
    ),
  ),
  bug(
    "no fee is due",
    edit(
      "packages/protocol/src/ledger/validate-transaction.ts",
      "  if (fee < leastFee)\n",
      "  if (fee < 0n * leastFee)\n",
    ),
  ),
  bug(
    "a transaction's signatures are not checked",
    edit(
      "packages/protocol/src/ledger/validate-transaction.ts",
      "signBytes !== undefined && !verify(signature, signBytes, publicKey)",
      "signBytes?.length === 0",
    ),
  ),
  bug(
    "a transaction is spent from by any key",
    edit(
      "packages/protocol/src/ledger/validate-transaction.ts",
      "if (owner === undefined || !isKeyOf(owner, publicKey)) {",
      "if (owner === undefined) {",
    ),
  ),
  bug(
    "evidence convicts the innocent",
    edit(
      "packages/protocol/src/ledger/evidence.ts",
      "    if (!verify(statement.signature, signBytes, evidence.publicKey)) {",
      "    if (signBytes.length === 0) {",
    ),
  ),
  bug(
    "evidence grows too old by blocks alone",
    edit(
      "packages/protocol/src/ledger/horizons.ts",
      "return Math.min(byBlocks, rules.evidenceHorizon.height);",
      "return byBlocks;",
    ),
  ),
  bug(
    "the signature of a late precommit is not verified",
    edit(
      "packages/protocol/src/ledger/late-precommits.ts",
      "  return rules.verify(",
      "  return true || rules.verify(",
    ),
  ),
  bug(
    "evidence convicts at any age",
    edit(
      "packages/protocol/src/ledger/evidence.ts",
      "if (evidence.height < oldestEvidenceHeight(state, height, params)) {",
      "if (height < 0) {",
    ),
    edit("mempool/evidence-pool.ts", " || evidence.height < oldest", ""),
  ),
  bug(
    "the convicted leave the set a height early",
    edit(
      "packages/protocol/src/ledger/validator-state.ts",
      "    validators: state.nextValidators,\n    nextValidators,",
      "    validators: nextValidators,\n    nextValidators,",
    ),
  ),
  bug(
    "the convicted lead on",
    edit(
      "packages/protocol/src/ledger/validator-state.ts",
      "  for (const key of keysOf(members.filter(({ convictedAt }) => convictedAt > 0))) out.add(key);\n",
      "",
    ),
  ),
  bug(
    "the convicted are not remembered",
    edit("packages/protocol/src/ledger/block-members.ts", "      convictedAt: this.#height,\n", ""),
  ),
  bug(
    "a parent's certificate is judged by the next set",
    edit(
      "driver/chain/chain-state.ts",
      "refuseParents(block.lastCommit, this.contextAt(this.#head.height))",
      "refuseParents(block.lastCommit, this.verifyContext)",
    ),
  ),
  bug(
    "an earlier set is taken for the present one",
    edit(
      "packages/protocol/src/ledger/validator-state.ts",
      "const present = [lastValidators, validators, nextValidators][height - last];",
      "const present = [validators, validators, nextValidators][height - last];",
    ),
  ),
  bug(
    "the parent's certificate in a block is not judged",
    edit(
      "driver/chain/block-run.ts",
      "lastCommit === undefined ? undefined : refuseCertificate(set, lastCommit);",
      "undefined;",
    ),
  ),
  bug(
    "the epoch's seed is of the first block",
    edit(
      "packages/protocol/src/ledger/validator-state.ts",
      "nextEpochSeed: parentHash }",
      "nextEpochSeed: state.epochSeed }",
    ),
  ),
  bug(
    "an epoch begins a height late",
    edit(
      "packages/protocol/src/ledger/epochs.ts",
      "height % EPOCH_BLOCKS === 1;",
      "height % EPOCH_BLOCKS === 2;",
    ),
  ),
  bug(
    "more than f leaders are passed over",
    edit(
      "packages/protocol/src/ledger/failed-slots.ts",
      "if (power === undefined || power > budget) continue;",
      "if (power === undefined) continue;",
    ),
  ),
  bug(
    "a leader that led well stays passed over",
    edit(
      "packages/protocol/src/ledger/failed-slots.ts",
      "  if (leader !== undefined) slots.delete(toHex(leader));\n",
      "",
    ),
  ),
  bug(
    "the last leader that failed does not count",
    edit(
      "packages/protocol/src/ledger/failed-slots.ts",
      "for (let at = first; at < round; at++) {",
      "for (let at = first; at < round - 1; at++) {",
    ),
  ),
  bug(
    "slots fail for the leaders of another height",
    edit(
      "packages/protocol/src/ledger/failed-slots.ts",
      "leaderOf({ height, leaderOrder: lastLeaders }, at)",
      "leaderOf({ height: height + 1, leaderOrder: lastLeaders }, at)",
    ),
  ),
  bug(
    "the leader order does not turn with the height",
    edit(
      "packages/protocol/src/ledger/proposer.ts",
      "order[(context.height + round) % order.length]",
      "order[round % order.length]",
    ),
  ),
];

// Planted bugs in changes of the rules: activations that are one block off, the vote, and what protects older
// releases. They show only in runs across activations.

import { bug, edit, ofRules, type PlantedBug } from "../planted-bug.ts";

const CHANGES = "packages/protocol/src/ledger/rule-changes.ts";
const POOL = "driver/transactions/pool-rules.ts";
const WATCH = "driver/chain/rule-watch.ts";

const NEXT_HEIGHT = "const nextHeight = block.head.height + 2;";
const POOL_FOLLOWS = "this.params = paramsAfter(validatorState, params);";

export const RULE_BUGS: readonly PlantedBug[] = [
  bug(
    "a change is activated a block early",
    edit(CHANGES, NEXT_HEIGHT, "const nextHeight = block.head.height + 3;"),
  ),
  bug(
    "a change is activated a block late",
    edit(CHANGES, NEXT_HEIGHT, "const nextHeight = block.head.height + 1;"),
  ),
  bug(
    "the mempool follows the rules a block early",
    edit(
      POOL,
      POOL_FOLLOWS,
      `const { rules } = validatorState;
      const isDue = rules?.scheduled?.activationHeight === store.head().height + 2;
      this.params = isDue
        ? paramsAfter({ rules: { active: rules.scheduled } }, paramsAfter(validatorState, params))
        : paramsAfter(validatorState, params);`,
    ),
  ),
  bug(
    "the mempool follows the rules a block late",
    edit(
      POOL,
      POOL_FOLLOWS,
      `if (validatorState.rules?.active.since !== store.head().height + 1) ${POOL_FOLLOWS}`,
    ),
  ),
  bug(
    "pending payments are not judged again under new rules",
    edit("mempool/mempool.ts", "(one) => !isStillValid(one, this.#rules)", "() => false"),
  ),
  bug(
    "a node signs one height of a version that it lacks",
    edit(
      WATCH,
      "if (version > NEWEST_RULES) {",
      "if (version > NEWEST_RULES && height >= active.since) {",
    ),
  ),
  bug(
    "a node exits a block before it must",
    edit(
      WATCH,
      "const version = rulesVersionOf(validatorState);",
      "const version = scheduled?.activationHeight === height + 2 ? scheduled.version : rulesVersionOf(validatorState);",
    ),
  ),
  bug("a change needs q - 1 approvals", edit(CHANGES, "power >= quorum)", "power >= quorum - 1)")),
  bug(
    "a peer is banned for a payment of the other side of an activation",
    edit(
      "driver/transactions/tx-relay.ts",
      "return !mayBeAhead && isHeadRecent() && ruleWatch.areRulesSettled;",
      "return true;",
    ),
  ),
  bug(
    "a silent validator is removed by blocks alone",
    edit("packages/protocol/src/ledger/block-members.ts", " && since < horizon)", ")"),
  ),
].map(ofRules);

// Planted bugs in the path of a payment from its entry node to a block: admission windows, forwarding and gossip.

import { bug, edit, ofRules, type PlantedBug } from "../planted-bug.ts";

const ADMISSION = "driver/transactions/admission.ts";
const FORWARDING = "driver/transactions/leader-forwarding.ts";
const FLOW = "driver/transactions/tx-flow.ts";

export const PAYMENT_BUGS: readonly PlantedBug[] = [
  bug(
    "the admission window never opens again",
    edit("driver/transactions/backlog.ts", "    this.#totals = noTotals();\n", ""),
  ),
  bug(
    "the admission window never closes",
    edit(ADMISSION, "return this.pendingBytes < this.windowBytes;", "return true;"),
  ),
  bug(
    "a leader takes all that is forwarded to it",
    edit(FLOW, 'admission.capacityOf(peerId, "validators", 1) > 0', "true"),
  ),
  bug(
    "a payment that a block leaves out is not forwarded again",
    edit(FORWARDING, "forHeight > 0 && forHeight <= height", "false"),
  ),
  bug(
    "an overdue payment is not announced",
    edit(FLOW, "const OVERDUE_BLOCKS = 4;", "const OVERDUE_BLOCKS = Infinity;"),
  ),
  bug("a block is filled by fee alone", edit(FLOW, ", this.#waiting());", ");")),
  bug(
    "a leader's own transactions wait behind those of other validators",
    edit(
      FLOW,
      'if (source !== "validators" && this.#isPending(entry))',
      "if (this.#isPending(entry))",
    ),
  ),
  bug(
    "fees are ranked per byte",
    edit("mempool/mempool.ts", "feeUnitsOf(shape);", "named.sizeBytes;"),
  ),
  bug(
    "a payment without a fee outbids a window without fees",
    edit(ADMISSION, "const MIN_OUTBID_RATE = 1;", "const MIN_OUTBID_RATE = 0;"),
  ),
  ofRules(
    bug(
      "a member that registered before the admission key changed may join",
      edit("driver/transactions/admitted-members.ts", "isAdmitted(registration, rules)", "true"),
    ),
  ),
];

// All planted bugs. Random seeds alone must find each of them. Otherwise it means nothing that the simulator finds
// none in the real program. find.ts measures the CPU time that each takes.

import { COUNTING_BUGS } from "./bugs/counting-bugs.ts";
import { DRIVER_BUGS } from "./bugs/driver-bugs.ts";
import { FAIRNESS_BUGS } from "./bugs/fairness-bugs.ts";
import { GATE_BUGS } from "./bugs/gate-bugs.ts";
import { LEDGER_BUGS } from "./bugs/ledger-bugs.ts";
import { MARKER_BUGS } from "./bugs/marker-bugs.ts";
import { MEMBER_BUGS } from "./bugs/member-bugs.ts";
import { LATE_PROPOSAL_BUG } from "./bugs/pause-bugs.ts";
import { PAYMENT_BUGS } from "./bugs/payment-bugs.ts";
import { RULE_BUGS } from "./bugs/rule-bugs.ts";
import { GUARD_BUGS, WAITING_BUGS } from "./bugs/signer-bugs.ts";
import { STORAGE_BUGS } from "./bugs/storage-bugs.ts";
import { TAKEOVER_BUGS } from "./bugs/takeover-bugs.ts";
import { VOTING_BUGS } from "./bugs/voting-bugs.ts";
import type { PlantedBug } from "./planted-bug.ts";

export const PLANTED_BUGS: readonly PlantedBug[] = [
  ...VOTING_BUGS,
  ...COUNTING_BUGS,
  ...GATE_BUGS,
  ...DRIVER_BUGS,
  ...PAYMENT_BUGS,
  ...LEDGER_BUGS,
  ...MARKER_BUGS,
  ...MEMBER_BUGS,
  ...RULE_BUGS,
  ...TAKEOVER_BUGS,
  ...FAIRNESS_BUGS,
  ...STORAGE_BUGS,
  LATE_PROPOSAL_BUG,
  ...GUARD_BUGS,
  ...WAITING_BUGS,
];

export const bugNamed = (name: string): PlantedBug | undefined =>
  PLANTED_BUGS.find((known) => known.name === name);

// Planted bugs in what rules version 4 promises: payment ids, expiry and the lifetime of markers.

import { bug, edit, ofRules, type PlantedBug } from "../planted-bug.ts";

const LEDGER = "packages/protocol/src/ledger";
const MARKERS = `${LEDGER}/markers.ts`;
const DELETION = "while (count > 0 && second <= now && steps > 0) {";

export const MARKER_BUGS: readonly PlantedBug[] = [
  bug(
    "the marker of a payment is not looked at",
    edit(
      `${LEDGER}/validate-transaction.ts`,
      "return marker === undefined || view.utxo(marker) === undefined",
      "return true",
    ),
  ),
  bug(
    "the expiry is not looked at",
    edit(`${LEDGER}/payment-terms.ts`, "if (expiresAtMs < blockTimeMs)", "if (expiresAtMs < 0)"),
  ),
  bug(
    "only a leader looks at the expiry",
    edit(`${LEDGER}/apply-block.ts`, "terms && checkExpiry(terms, timeMs)", "undefined"),
  ),
  bug(
    "a marker is deleted a second early",
    edit(MARKERS, DELETION, "while (count > 0 && second <= now + 1 && steps > 0) {"),
  ),
  bug("markers are never deleted", edit(MARKERS, DELETION, "while (false) {")),
  bug(
    "a named payment is remembered no longer than others",
    edit(MARKERS, "isNamed(terms) ? NAMED_MARKER_MS : UNNAMED_MARKER_MS", "UNNAMED_MARKER_MS"),
  ),
  ofRules(
    bug(
      "an unnamed payment leaves no marker",
      edit(`${LEDGER}/block-state.ts`, "    this.markers.add(", "    if (named) this.markers.add("),
    ),
  ),
  ofRules(
    bug(
      "version 2 is valid before rules version 4",
      edit(`${LEDGER}/validate-transaction.ts`, "rulesVersion < PAYMENT_ID_RULES", "false"),
    ),
  ),
];

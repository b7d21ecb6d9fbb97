// docs/reference/errors.md: the error catalogues of node, operator and tooling, all of one form.

import { CLIENT_ERRORS } from "@timecoin/operator/client/client";
import { KUBE_ERRORS } from "@timecoin/operator/kube/errors";
import { PLUGIN_ERRORS } from "@timecoin/operator/plugin/errors";
import { ERRORS } from "@timecoin/protocol/types/errors";
import type { ErrorEntry } from "@timecoin/protocol/types/errors/error-entry";
import { TOOLING_ERRORS } from "../programs/tooling-errors.ts";
import { anchorOf, entryList, pageHead } from "./markdown.ts";

const INTRO =
  "Every failure has a code with a meaning and a next step, which follows the arrow. A code never changes its meaning. " +
  "If a code takes the place of another, as `STORE_DISK_FULL` does for `SIGN_DISK` on a full disk, `details.replacedCode` has the other code. " +
  "`time-cli` passes on the code that a node returned.\n";

const SECTIONS: readonly (readonly [string, string, Readonly<Record<string, ErrorEntry>>])[] = [
  [
    "Node",
    "`timed` and `time-cli`: in the log, in RPC responses (`error.data.code`) and in their output.",
    ERRORS,
  ],
  [
    "Operator",
    "Calls to the Kubernetes API: in the operator's log (`err.code`, `err.action`) and in the Event `ReconcileFailed`.",
    KUBE_ERRORS,
  ],
  [
    "Plugin",
    "`kubectl timecoin`. `chaos run` reports errors in experiment files with the node's codes.",
    PLUGIN_ERRORS,
  ],
  ["Client", "`@timecoin/client`.", CLIENT_ERRORS],
  [
    "Tooling",
    "`npm start`, `npm run down` and the cluster behind them. A failure may give a more specific next step.",
    TOOLING_ERRORS,
  ],
];

export function errorsReference(): string {
  const sections = SECTIONS.map(([title, where, catalogue]) => {
    const entries = Object.entries(catalogue)
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, { meaning, action }]) => ({
        anchor: anchorOf(name),
        name,
        lines: [meaning, `→ ${action}`],
      }));
    return `## ${title}\n\n${where}\n\n${entryList(entries)}`;
  });
  const source =
    "packages/protocol/src/types/errors/catalogue.ts, operator/src/kube/errors.ts, operator/src/plugin/errors.ts, operator/src/client/client.ts and tools/programs/tooling-errors.ts";
  return [pageHead("Error codes", source, INTRO), ...sections].join("\n");
}

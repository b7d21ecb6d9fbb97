// Errors of the web console.

import { entry } from "./error-entry.ts";

export const CONSOLE_ERRORS = {
  CONSOLE_FORBIDDEN: entry(
    "The request lacks the console's token, comes from another host name or origin, or is not one of its reads.",
    "Open the URL that the console printed. It has a new token each time it starts.",
  ),
  CONSOLE_NOT_FOUND: entry(
    "The console has no such network, experiment or path.",
    "Check the name. In a cluster, the console shows one namespace unless it has --all-namespaces.",
  ),
  CONSOLE_NO_MEMBER: entry(
    "No member of the network responds and has caught up, so the chain cannot be read.",
    "The Network view shows the state of each member.",
  ),
  CONSOLE_SOURCE: entry(
    "The console could not read from the cluster or the devnet.",
    "Check the connection to the cluster, and your permissions: docs/guides/production/console.md lists them.",
  ),
} as const;

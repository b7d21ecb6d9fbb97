/** The facts of the HTTPRoute. */

import type { RouteStatus } from "../../api/access-status.ts";

/** The result of the last action on the route, for this generation of the spec. */
export interface RouteFacts {
  readonly status: RouteStatus | undefined;
  /** It is older than `routeCheckMs`. */
  readonly isStale: boolean;
}

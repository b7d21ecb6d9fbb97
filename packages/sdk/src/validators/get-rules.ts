// Reads a chain's rules from a node. rules.ts stays free of I/O, for the operator's plan.

import { ask, type RpcClient } from "../client/rpc-client.ts";
import { type Rules, RulesSchema } from "./rules.ts";

export const getRules = (client: RpcClient): Promise<Rules> =>
  ask(client, "getrules", {}, RulesSchema);

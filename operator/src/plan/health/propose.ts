/** Reports whether blocks are decided, and which members fail. It proposes no action. */

import type { Proposal } from "../decision.ts";
import { isKeyLost } from "../keys/lost-keys.ts";
import type { Situation } from "../situation.ts";
import { failures } from "./failing.ts";
import { faultTolerantState } from "./health.ts";
import { noRpcEndpoint } from "./rpc-endpoint.ts";

export function reportHealth(situation: Situation): Proposal {
  const { remainingFacts: facts, health, reportedQuorate: quorate, causes } = situation;
  const withKeys = facts.members.filter((each) => !isKeyLost(facts, each));
  return {
    state: { health },
    findings: {
      quorate,
      faultTolerant: faultTolerantState(facts, health, quorate),
      failing: failures(facts, health, withKeys),
      noRpcEndpoint: noRpcEndpoint(facts),
      causes,
    },
  };
}

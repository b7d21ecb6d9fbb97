/**
 * Adds to the messages of a decision which members are broken, and who holds up a rollout. `kubectl get tcn` shows only
 * the message of Progressing. No status and no reason changes here, so nothing flaps.
 */

import type { ConditionState } from "../../api/condition.ts";
import { isFenced } from "../../api/lifecycle-spec.ts";
import type { Facts } from "../facts.ts";
import type { Decision } from "../plan.ts";
import { crashes, failures, isStuck, whatFails } from "./failing.ts";
import { hasNoPeers, noPeersText } from "./no-peers.ts";

const MAX_NAMED = 3;

export function withCauses(facts: Facts, decision: Decision): Decision {
  const { spec } = facts.network;
  if (spec.suspend) return decision;
  const { verdicts, health } = decision;
  const { Ready, Progressing, DisruptionBlocked } = verdicts;
  const broken = facts.members
    .filter((each) => !isFenced(spec, each.member) && (crashes(facts, each) || isStuck(each)))
    .map((each) => whatFails(facts, each));
  const alone = [noPeersText(facts) ?? []].flat();
  // One sentence names all members without peers.
  const linked = facts.members.filter((each) => !hasNoPeers(facts, each));
  const failing = Progressing.reason === "Complete" ? failures(facts, health, linked) : [];
  const isHeldUp =
    Progressing.reason === "RollingOut" && DisruptionBlocked.reason === "QuorumReserve";
  const causes = [
    ...(isHeldUp ? [DisruptionBlocked.message] : []),
    ...broken,
    ...alone,
    ...failing,
  ];
  const namesNobody = Ready.status === "True" || Ready.reason === "Resuming";
  return {
    ...decision,
    verdicts: {
      ...verdicts,
      Ready: telling(Ready, [...(namesNobody ? broken : []), ...alone]),
      Progressing: telling(Progressing, causes),
    },
  };
}

/** The causes come first where the message would begin with good news. */
function telling(verdict: ConditionState, causes: readonly string[]): ConditionState {
  const { reason, message } = verdict;
  const news = [...new Set(causes)].filter((each) => !message.includes(each));
  const more = news.length > MAX_NAMED ? [`and ${news.length - MAX_NAMED} more`] : [];
  const reported = [...news.slice(0, MAX_NAMED), ...more];
  const parts = reason === "Complete" ? [...reported, message] : [message, ...reported];
  return { ...verdict, message: parts.join("; ") };
}

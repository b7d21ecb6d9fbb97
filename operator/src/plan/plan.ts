/**
 * The plan step: a pure function from facts to a decision. Every feature (features.ts) proposes actions, and the table
 * in blockers.ts removes those that must wait. Planning again on the result of a finished decision changes nothing.
 */

import type { Actions } from "./actions.ts";
import { isProposed, NO_ACTIONS } from "./actions.ts";
import { DETECTORS } from "./active-blockers.ts";
import type { Wait } from "./blockers.ts";
import type { Decision, Findings, PlannedState } from "./decision.ts";
import type { Facts } from "./facts.ts";
import type { Feature } from "./features.ts";
import { FEATURES } from "./features.ts";
import { Situation } from "./situation.ts";

export function plan(facts: Facts, features: readonly Feature[] = FEATURES): Decision {
  const situation = new Situation(facts, DETECTORS);
  const proposals = features.map((propose) => propose(situation));
  const proposed = mergeFields(proposals.map(({ actions }) => actions));
  const { allowed, waits } = removeBlocked(situation, proposed);
  return {
    ...NO_ACTIONS,
    ...allowed,
    // The features in features.ts supply every required field between them.
    ...(mergeFields(proposals.map(({ state }) => state)) as PlannedState),
    findings: mergeFields(proposals.map(({ findings }) => findings)) as Findings,
    waits: [...waits, ...proposals.flatMap((each) => each.waits ?? [])].toSorted((a, b) =>
      a.step.localeCompare(b.step),
    ),
    needsFreshResponses: proposals.some((each) => each.needsFreshResponses),
    requeueAfterMs: Math.min(...proposals.flatMap((each) => each.requeueAfterMs ?? [])),
  };
}

/** @throws if two features set one field, because the result would depend on their order. */
function mergeFields<T>(parts: readonly (Partial<T> | undefined)[]): Partial<T> {
  const merged: Partial<T> = {};
  for (const part of parts) {
    const taken = Object.keys(part ?? {}).find((field) => field in merged);
    if (taken !== undefined) throw new Error(`two features set ${taken}`);
    Object.assign(merged, part);
  }
  return merged;
}

interface Filtered {
  readonly allowed: Partial<Actions>;
  readonly waits: readonly Wait[];
}

function removeBlocked(situation: Situation, proposed: Partial<Actions>): Filtered {
  const allowed: Partial<Record<keyof Actions, unknown>> = {};
  const waits: Wait[] = [];
  for (const [action, value] of Object.entries(proposed) as [keyof Actions, unknown][]) {
    if (!isProposed(proposed, action)) continue;
    const wait = situation.whyBlocked(action);
    if (wait !== undefined) waits.push(wait);
    else if (!Array.isArray(value)) allowed[action] = value;
    else {
      const ofMembers = situation.findWaits(action).flatMap((each) => {
        const members = each.members?.filter((name) => value.includes(name)) ?? [];
        return members.length === 0 ? [] : { ...each, members };
      });
      allowed[action] = value.filter(
        (name) => !ofMembers.some((each) => each.members.includes(name)),
      );
      waits.push(...ofMembers);
    }
  }
  return { allowed: allowed as Partial<Actions>, waits };
}

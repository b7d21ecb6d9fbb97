/**
 * Finds running members without any peer connection. Such a pod is ready, because it knows of no block that it lacks.
 * Every version of the node reports its peer count in /status.
 */
import { named } from "../../api/wording.ts";
import { type Facts, type MemberFacts, STALE_MS } from "../facts.ts";
import { isShared } from "../keys/external-validators.ts";
import { validResponse } from "./health.ts";

/** A starting member connects within seconds, even if DNS has cached its peers' absence. */
const ALONE_MS = 30_000;

export function hasNoPeers(facts: Facts, subject: MemberFacts): boolean {
  const { network, members } = facts;
  const { pod, node } = subject;
  const aloneMs = validResponse(facts, subject, STALE_MS)?.aloneMs;
  // An experiment cuts links on purpose.
  if (aloneMs === undefined || pod?.running !== true || network.status.experiment !== undefined)
    return false;
  const couldHaveOne =
    isShared(network) || members.some((each) => each !== subject && each.pod?.running === true);
  // A restarted operator does not know how long this has lasted, and must not retract the report.
  const isReported =
    node?.status.podUID === pod.uid &&
    node.status.conditions?.some(({ reason }) => reason === "NoPeers") === true;
  return couldHaveOne && (aloneMs >= ALONE_MS || isReported);
}

/** Who has no peers, and the likely causes. Undefined if all of `subjects` have some. */
export function noPeersText(facts: Facts, subjects = facts.members): string | undefined {
  const alone = subjects.filter((each) => hasNoPeers(facts, each));
  const [first] = alone;
  if (first === undefined) return undefined;
  const names = alone.map(({ member }) => member.name);
  const external = isShared(facts.network) ? " Check spec.externalPeers, too." : "";
  return `${named(names, "has", "have")} no peers: a NetworkPolicy may deny DNS or the p2p port (ingress or egress), or DNS may fail.${external} Look for PEER_UNREACHABLE in kubectl logs ${first.pod?.name}`;
}

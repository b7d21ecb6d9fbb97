// Proves that a fault took effect by measuring one metric before, during and after it, independently of the injector.
// Pure.

import { faultText } from "../plan/describe.ts";
import { absenceOf, harmsData, kindOf, signsTwice } from "../plan/experiment.ts";
import type { DiskState } from "../plan/fault-spec.ts";
import { powerOf } from "../plan/member.ts";
import type { Hit, Prediction } from "../plan/prediction.ts";
import { countProofs } from "./count-proofs.ts";
import type { Injection } from "./observations.ts";
import { pingProofs } from "./ping-proofs.ts";
import { isListedNoMore, type Proof, type Reading, type Readings } from "./reading.ts";

/**
 * The targets must not respond during the fault. The runner restarts or resumes them itself, so a member that stays
 * down afterwards is a matter for the checks.
 */
const awayProof = (targets: number): Proof => ({
  metric: "members that answer",
  format: ({ answering }) => `${answering} of ${targets}`,
  hasBitten: ({ before, during }) => before.answering === targets && during.answering === 0,
  isCleared: () => true,
});

/**
 * The targets were down, and found the expected disk state on restart. A member that fails to start is a matter for the
 * checks.
 */
function harmProof(targets: number, wanted: DiskState["found"]): Proof {
  const count = ({ disks = [] }: Reading): number =>
    disks.filter(({ found }) => found === wanted).length;
  return {
    metric: "what the members found on their disks at their start",
    format: ({ disks = [] }) => [...new Set(disks.map(({ found }) => found))].join() || "no answer",
    hasBitten: (readings) =>
      awayProof(targets).hasBitten(readings) && count(readings.after) === targets,
    isCleared: () => true,
    isHealed: ({ after: { disks = [] } }) => disks.every(({ lostBlocks }) => lostBlocks === 0),
  };
}

const CUT_PROOF: Proof = {
  metric: "links to the rest",
  format: ({ links }) => String(links),
  hasBitten: ({ before, during }) => before.links > 0 && during.links === 0,
  isCleared: isListedNoMore,
  isHealed: ({ before, after }) => after.links >= before.links,
};

/** Nodes do not list Chaos Mesh faults. Links that stay cut may be due to rules that it left behind. */
const MESH_CUT_PROOF: Proof = {
  ...CUT_PROOF,
  isCleared: ({ before, after }) => after.links >= before.links,
};

const silentProof = (targets: number): Proof => ({
  metric: "members that sign",
  format: ({ signing }) => `${signing} of ${targets}`,
  // A concurrent partition also removes signatures, so the nodes must have counted withheld messages as well.
  hasBitten: ({ before, during }) =>
    before.signing === targets && during.signing === 0 && during.acting === targets,
  isCleared: isListedNoMore,
  isHealed: ({ after }) => after.signing === targets,
});

/** Evidence may reach a block only after the step, and is permanent. */
const evidenceProof = (targets: number): Proof => ({
  metric: "members with evidence against them",
  format: ({ convicted }) => `${convicted} of ${targets}`,
  hasBitten: ({ before, after }) => before.convicted === 0 && after.convicted === targets,
  isCleared: isListedNoMore,
});

/** The effect is invisible to other members, so the node's own counter must suffice. */
const ownProof = (targets: number): Proof => ({
  metric: "members where it has acted",
  format: ({ acting }) => `${acting} of ${targets}`,
  hasBitten: ({ before, during }) => before.acting === 0 && during.acting === targets,
  isCleared: isListedNoMore,
});

/** Requires every effect of a fault. */
const together = (proofs: readonly Proof[]): Proof => ({
  metric: proofs.map(({ metric }) => metric).join("; "),
  format: (reading, all) => proofs.map(({ format }) => format(reading, all)).join("; "),
  hasBitten: (readings) => proofs.every(({ hasBitten }) => hasBitten(readings)),
  isCleared: (readings) => proofs.every(({ isCleared }) => isCleared(readings)),
});

function proofOf(hit: Hit, prediction: Prediction): Proof {
  const { fault, members } = hit;
  // The nodes have no counters for Chaos Mesh faults.
  const isByMesh = fault.via !== undefined;
  if ((fault.latency ?? fault.network ?? fault.stress) !== undefined)
    return together([...pingProofs(hit), ...(isByMesh ? [] : countProofs(hit))]);
  if (signsTwice(fault)) return evidenceProof(members.length);
  // A halted chain has no new certificate from which a signature could be missing.
  if (fault.byzantine?.behaviour === "Silent" && prediction === "SafeAndLive")
    return silentProof(members.length);
  if (fault.partition !== undefined) return isByMesh ? MESH_CUT_PROOF : CUT_PROOF;
  if (harmsData(fault))
    return harmProof(members.length, fault.disk?.action === "Wipe" ? "Empty" : "Damaged");
  return absenceOf(fault) === undefined ? ownProof(members.length) : awayProof(members.length);
}

export function injectionOf(
  hit: Hit,
  readings: Readings,
  prediction: Prediction = "SafeAndLive",
): Injection {
  const { metric, format, hasBitten, isCleared, isHealed } = proofOf(hit, prediction);
  return {
    ...unprovedInjection(hit),
    metric,
    before: format(readings.before, readings),
    during: format(readings.during, readings),
    after: format(readings.after, readings),
    hasBitten: hasBitten(readings),
    isCleared: isCleared(readings),
    isHealed: isHealed?.(readings) ?? true,
  };
}

/** A fault whose effect has not been measured yet. */
export const unprovedInjection = (hit: Hit): Injection => ({
  kind: kindOf(hit.fault),
  fault: faultText(hit.fault),
  members: hit.members.map(({ name }) => name),
  power: powerOf(hit.members),
  metric: "",
  before: "",
  during: "",
  after: "",
  hasBitten: false,
  isCleared: false,
  isHealed: false,
});

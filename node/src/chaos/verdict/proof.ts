// The proof that a fault did what it should: the same thing is measured before, during and after it, from outside of
// what injects it. Pure.

import type { DiskState } from "../../faults/fault-spec.ts";
import { absenceOf, harmsData, kindOf, signsTwice } from "../plan/experiment.ts";
import { powerOf } from "../plan/member.ts";
import type { Hit, Prediction } from "../plan/prediction.ts";
import { countProofs } from "./count-proofs.ts";
import type { Injection } from "./observations.ts";
import { pingProofs } from "./ping-proofs.ts";
import { isListedNoMore, type Proof, type Reading, type Readings } from "./reading.ts";

/**
 * Members that are away answer nobody. The runner itself starts or wakes their processes afterwards: whoever stays away
 * then has a fault of its own, which is for the checks to find.
 */
const awayProof = (targets: number): Proof => ({
  metric: "members that answer",
  told: ({ answering }) => `${answering} of ${targets}`,
  hasBitten: ({ before, during }) => before.answering === targets && during.answering === 0,
  isCleared: () => true,
});

/**
 * The targets were away, and the start after that has found what the fault should leave. One that does not start at
 * all is for the checks to find.
 */
function harmProof(targets: number, wanted: DiskState["found"]): Proof {
  const count = ({ disks = [] }: Reading): number =>
    disks.filter(({ found }) => found === wanted).length;
  return {
    metric: "what the members found on their disks at their start",
    told: ({ disks = [] }) => [...new Set(disks.map(({ found }) => found))].join() || "no answer",
    hasBitten: (readings) =>
      awayProof(targets).hasBitten(readings) && count(readings.after) === targets,
    isCleared: () => true,
    isHealed: ({ after: { disks = [] } }) => disks.every(({ lostBlocks }) => lostBlocks === 0),
  };
}

const CUT_PROOF: Proof = {
  metric: "links to the rest",
  told: ({ links }) => String(links),
  hasBitten: ({ before, during }) => before.links > 0 && during.links === 0,
  isCleared: isListedNoMore,
  isHealed: ({ before, after }) => after.links >= before.links,
};

/** No node lists a fault of Chaos Mesh. Links that stay cut may be rules that it has left behind. */
const MESH_CUT_PROOF: Proof = {
  ...CUT_PROOF,
  isCleared: ({ before, after }) => after.links >= before.links,
};

const silentProof = (targets: number): Proof => ({
  metric: "members that sign",
  told: ({ signing }) => `${signing} of ${targets}`,
  // A partition beside it takes the signatures away, too. So the nodes must also have counted what they kept back.
  hasBitten: ({ before, during }) =>
    before.signing === targets && during.signing === 0 && during.acting === targets,
  isCleared: isListedNoMore,
  isHealed: ({ after }) => after.signing === targets,
});

/** The evidence may reach a block after the step; it stays there. */
const liarProof = (targets: number): Proof => ({
  metric: "members with evidence against them",
  told: ({ convicted }) => `${convicted} of ${targets}`,
  hasBitten: ({ before, after }) => before.convicted === 0 && after.convicted === targets,
  isCleared: isListedNoMore,
});

/** Nobody else sees it: the node's own count must do. */
const ownProof = (targets: number): Proof => ({
  metric: "members where it has acted",
  told: ({ acting }) => `${acting} of ${targets}`,
  hasBitten: ({ before, during }) => before.acting === 0 && during.acting === targets,
  isCleared: isListedNoMore,
});

/** Every effect that a fault names must show. */
const together = (proofs: readonly Proof[]): Proof => ({
  metric: proofs.map(({ metric }) => metric).join("; "),
  told: (reading, all) => proofs.map(({ told }) => told(reading, all)).join("; "),
  hasBitten: (readings) => proofs.every(({ hasBitten }) => hasBitten(readings)),
  isCleared: (readings) => proofs.every(({ isCleared }) => isCleared(readings)),
});

function proofOf(hit: Hit, prediction: Prediction): Proof {
  const { fault, members } = hit;
  // The nodes count nothing of what Chaos Mesh does.
  const isByMesh = fault.via !== undefined;
  if ((fault.latency ?? fault.network ?? fault.stress) !== undefined)
    return together([...pingProofs(hit), ...(isByMesh ? [] : countProofs(hit))]);
  if (signsTwice(fault)) return liarProof(members.length);
  // A chain that stands still has no new certificate that could lack a signature.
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
  const { metric, told, hasBitten, isCleared, isHealed } = proofOf(hit, prediction);
  return {
    kind: kindOf(hit.fault),
    members: hit.members.map(({ name }) => name),
    power: powerOf(hit.members),
    metric,
    before: told(readings.before, readings),
    during: told(readings.during, readings),
    after: told(readings.after, readings),
    hasBitten: hasBitten(readings),
    isCleared: isCleared(readings),
    isHealed: isHealed?.(readings) ?? true,
  };
}

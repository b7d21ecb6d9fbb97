/** The plan of a task that has not begun, in the words that a person approves; or why it has none. Pure. */
import type { TaskPlan, TaskSpec } from "../api/task/task.ts";
import { claimName, keysName, withNextKey } from "../desired/names.ts";
import { type Facts, isValidator, isVoter, type MemberFacts, STALE_MS } from "../plan/facts.ts";
import { healthOf, validAnswer } from "../plan/health.ts";
import { canEverStopOne } from "../plan/quorum.ts";
import type { Findings } from "./findings.ts";
import { recoveryOf } from "./recovery-plan.ts";
import { refused, type TaskState, waiting } from "./states.ts";

type Proposal = Omit<TaskPlan, "genesisHash"> | TaskState;

interface Scene {
  readonly facts: Facts;
  readonly spec: TaskSpec;
  readonly findings: Findings;
  readonly subject: MemberFacts;
}

export function proposalOf(facts: Facts, spec: TaskSpec, findings: Findings): Proposal {
  if (spec.action === "RecoverQuorum") return recoveryOf(facts);
  const { network } = facts;
  const subject = facts.members.find(({ member }) => member.name === spec.member);
  if (subject === undefined) return refused(`network ${network.name} has no member ${spec.member}`);
  if (findings.backup === "OfMember")
    return refused(`claim ${spec.backup?.claimName} belongs to a member. Name another one`);
  const { total } = healthOf(facts);
  const isNeeded =
    isVoter(subject) &&
    subject.pod?.running === true &&
    subject.answer?.isStateLost !== true &&
    !network.spec.suspend;
  if (isNeeded && !canEverStopOne(total)) {
    const other = spec.action === "Snapshot" ? ", or name a full node, or set spec.suspend" : "";
    return refused(`${total} validators cannot spare one. Add validators first${other}`);
  }
  const propose = { RotateKey: rotationOf, Snapshot: snapshotOf, Restore: restoreOf }[spec.action];
  return propose({ facts, spec, findings, subject });
}

function rotationOf({ facts, findings: { listed }, subject }: Scene): Proposal {
  const { member, standing, identity } = subject;
  const { name } = member;
  if (!isValidator(subject)) return refused(`${name} is a full node, and has no validator key`);
  if (standing === "Unknown") return waiting("too few members tell who votes");
  if (standing !== "Voting") return refused(`${name} does not vote, or leaves`);
  if (listed === undefined || identity.state !== "Present")
    return waiting(`the key of ${name} is not known`);
  if (listed.formerKey !== undefined) return refused(rotatedBefore(name));
  const next = withNextKey(member);
  const before = keysName(facts.network.name, member);
  const after = keysName(facts.network.name, next);
  const { keys, membership } = facts.network.spec.validators;
  if (keys.source === "Import" || membership.mode === "Manual") return refused(byHand(after));
  return {
    members: [name],
    keyNumber: next.keyNumber,
    steps: [
      `Make Secret ${after} with a new validator key. The node key stays, and so does Secret ${before}.`,
      "Tell the chain of the new key. The treasury pays the fee.",
      `Stop ${name}, and start it with the new key.`,
    ],
    risks: [
      `${name} signs nothing from the change until it has started again.`,
      "The change cannot be taken back. The key cannot change again while evidence against the old one counts.",
    ],
  };
}

const byHand = (secret: string) =>
  `the operator makes no key under Import, and sends no request under Manual. Make Secret ${secret} with a new validator.json and the same node.json. Then run time-cli validator rotate. The operator gives the member its new key`;

const rotatedBefore = (name: string) =>
  `${name} has changed its key before. The chain allows the next change once evidence against the old key counts no more`;

function snapshotOf({ spec, subject: { member, claim } }: Scene): Proposal {
  const { name } = member;
  if ((claim?.signsFor ?? "") === "") return waiting(`${name} has no data yet`);
  return {
    members: [name],
    steps: [
      `Stop ${name}.`,
      `Copy its chain into claim ${spec.backup?.claimName}, and check the copy. No key and no sign state is copied.`,
      `Start ${name}.`,
    ],
    risks: [`${name} is down while the copy is made and checked.`],
  };
}

function restoreOf({ facts, spec, findings, subject }: Scene): Proposal {
  const { member, claim } = subject;
  const { name } = member;
  const { source = "Peers", backup } = spec;
  if (findings.backup === "Missing") return waiting(`claim ${backup?.claimName} is not there`);
  if (findings.othersHaveAllBlocks === false) {
    const message = `no other member has shown block 1, so the old blocks might be lost. Start such a member, or restore ${name} from a backup`;
    return { reason: "Unsafe", message };
  }
  if (source === "PeerSnapshot" && facts.network.status.chain?.trustedBlock === undefined)
    return waiting("too few validators agree on a recent block");
  const data = `claim ${claimName(facts.network.name, name)}`;
  const deletesClaim = spec.newClaim === true ? claim?.uid : undefined;
  const keepsClaim = claim !== undefined && deletesClaim === undefined;
  const isEmpty = keepsClaim && validAnswer(facts, subject, STALE_MS)?.height === 0;
  const fill = {
    Backup: `Copy the backup in claim ${backup?.claimName} there, check it, and start ${name}. It takes newer blocks from the other members.`,
    Peers: `Start ${name}. It takes every block from the other members.`,
    PeerSnapshot: `Start ${name}. It takes the newest state from the other members, and no old blocks. Where they have no snapshot yet, it takes every block.`,
  }[source];
  const lostState = `${name} does not know what its key has signed. It signs again ten blocks after it has caught up. If a third of the validators wait like this, the chain stands.`;
  return {
    members: [name],
    ...(deletesClaim === undefined ? {} : { deletesClaim }),
    ...(isEmpty ? { isEmpty } : {}),
    steps: [
      `Stop ${name}.`,
      keepsClaim
        ? `Replace the chain on ${data}. All else on it stays, a sign state too.`
        : `${claim === undefined ? "Make" : "Delete and make again"} ${data}, empty.`,
      fill,
    ],
    risks: [
      ...(claim === undefined || isEmpty
        ? []
        : [`The blocks that ${name} has now are deleted for good.`]),
      ...(isValidator(subject) && !keepsClaim ? [lostState] : []),
      `${name} does not serve until it has caught up.`,
    ],
  };
}

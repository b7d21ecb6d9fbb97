// Names what a valid block has done, so that tests of random chains can assert that their plans reach each rule.

import type { Block } from "../src/types/chain.ts";
import { isSameChange } from "./naive/naive-changes.ts";
import type { NaiveLedger } from "./naive/naive-ledger.ts";
import { wishesIn } from "./naive/naive-validators.ts";
import type { Wish } from "./naive/naive-wishes.ts";

function voteCasesOf(block: Block, before: NaiveLedger, after: NaiveLedger) {
  const { height } = block.header;
  const [law, next] = [before.law.next(), after.law.next()];
  const wishes = wishesIn(block);
  const has = (kind: Wish["kind"]): boolean => wishes.some((wish) => wish.kind === kind);
  const voters = after.validators.keysAt(height + 1);
  const { votes } = before.validators;
  const removals = votes.approved(voters).filter(({ kind }) => kind === "remove");
  const people = after.validators.members.people();
  const targets = people.filter((one) => removals.some(({ node }) => node === one.node));
  return {
    "admission by vote is adopted": next.admitsByVote && !law.admitsByVote,
    "a member joins by vote": law.admitsByVote && has("ready"),
    "a member is voted out": targets.some(({ exited }) => exited === height),
    "a removal waits": targets.some(({ leaves }) => leaves > height + 2),
    "a member is withdrawn": has("withdraw"),
    "a vote is revoked": wishes.some(({ revokes }) => revokes),
    "a vote ends with its key": votes.backings.some(({ key }) => !voters.includes(key)),
    "a vote outlasts an activation": next.isNew && after.validators.votes.backings.length > 0,
    "a vote meets a scheduled change": has("member") && before.law.scheduled !== undefined,
  };
}

function markerCasesOf(block: Block, before: NaiveLedger, after: NaiveLedger) {
  const { height, timestampMs } = block.header;
  const markers = [...after.markers.payments.values()];
  const added = markers.filter((one) => one.height === height);
  const deleted = before.markers.payments.size + added.length - markers.length;
  return {
    "a named payment": added.some(({ details }) => details !== undefined),
    "an unnamed payment": added.some(({ details }) => details === undefined),
    "version 1 beside markers": markers.length > 0 && block.transactions.length > added.length,
    "a marker is deleted": deleted > 0,
    "the last marker is deleted": deleted > 0 && markers.length === added.length,
    "an ended marker waits": markers.some(({ second }) => 1_000 * second <= timestampMs),
    "markers end in one second": new Set(markers.map(({ second }) => second)).size < markers.length,
  };
}

/** `before` and `after` are the ledger on the two sides of the block. */
export function casesOf(block: Block, before: NaiveLedger, after: NaiveLedger): string[] {
  const { height } = block.header;
  const law = before.law.next();
  const next = after.law.next();
  const wishes = wishesIn(block);
  const claims = wishes.flatMap(({ claim }) => claim ?? []);
  const ageLimit = height - law.maxEvidenceAgeBlocks;
  const { members } = after.validators;
  const owners = before.validators.members.people();
  const follows = members
    .people()
    .some(({ node, owner }) => owners.some((one) => one.node === node && one.owner !== owner));
  const spent = block.transactions.flatMap(({ body }) => body.inputs);
  const isSpent = (key: string): boolean =>
    spent.some(({ txid, index }) => `${Buffer.from(txid).toString("hex")}/${index}` === key);
  const replaced = [...before.lastRewards]
    .filter(([owner, key]) => (after.lastRewards.get(owner) ?? key) !== key)
    .map(([, key]) => before.coins.has(key) && !isSpent(key));
  const ended = before.law.approvals.filter(
    ({ key }) => !after.law.approvals.some((one) => one.key === key),
  );
  const { scheduled } = after.law;
  const isScheduled = scheduled !== undefined && !isSameChange(scheduled, before.law.scheduled);
  const lapsed = isScheduled || next.isNew ? [] : ended;
  const cases = {
    ...voteCasesOf(block, before, after),
    ...markerCasesOf(block, before, after),
    [`version ${next.rulesVersion} is activated`]: next.rulesVersion > law.rulesVersion,
    [`parameters change under version ${law.rulesVersion}`]:
      next.isNew && next.rulesVersion === law.rulesVersion,
    "a second change is activated": next.isNew && before.law.active.height > 0,
    "the admission key is set": !law.admissionKey && !!next.admissionKey,
    "the admission key is removed": !!law.admissionKey && !next.admissionKey,
    "a scheduled change is replaced": isScheduled && before.law.scheduled !== undefined,
    "an approval expires": lapsed.some(({ endMs }) => endMs <= block.header.timestampMs),
    "an approval misses its height": lapsed.some(({ change }) => change.height === height + 1),
    "a late precommit counts": block.latePrecommits !== undefined,
    "the oldest late precommit counts": block.latePrecommits?.[0]?.height === height - 20,
    "a reward absorbs the last": replaced.includes(true),
    "a reward follows a spent one": replaced.includes(false),
    "the owner follows a rotation": follows && !law.isNew,
    "the owner follows at an activation": follows && law.isNew,
    "a past header is reported": claims.some((claim) => claim.height <= height),
    "a future header is reported": claims.some((claim) => claim.height > height),
    "time keeps evidence valid": [...block.evidence, ...claims].some(
      (one) => one.height < ageLimit,
    ),
    "time holds a bond": members.known(height).some(({ leaves }) => leaves <= ageLimit),
    [`a bond is released under version ${law.rulesVersion}`]: members.paidOffAt(height).length > 0,
  };
  return Object.entries(cases).flatMap(([name, isReached]) => (isReached ? [name] : []));
}

// Chooses the targets of a fault. The choice is deterministic: the same seed selects the same members of the same
// network. Pure.

import { toHex } from "@timecoin/protocol/codec/hex";
import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import type { ExperimentSpec, Target } from "./experiment.ts";
import { type Member, powerOf } from "./member.ts";
import { regionAt, regionsOf } from "./regions.ts";

export interface Choice {
  readonly members: readonly Member[];
  readonly seed: number;
  /** Identifies the fault, step and repetition, so that each gets its own draw. */
  readonly drawId: string;
  /** Validator key of the current leader; undefined if no member reports one. */
  readonly leader: string | undefined;
  /** Members that another fault kills or pauses. They cannot take a second fault. */
  readonly busy?: ReadonlySet<Member>;
  /** A guest is about to leave, so no guest is chosen. */
  readonly sparesGuests?: boolean;
}

/** All members in the order of this draw, the busy ones last. */
function drawn({ members, seed, drawId, busy }: Choice): readonly Member[] {
  const rank = ({ name }: Member): string =>
    toHex(sha256(new TextEncoder().encode(`${seed}/${drawId}/${name}`)));
  const ranked = members.map((member) => ({ member, rank: rank(member) }));
  const ordered = ranked.toSorted((a, b) => (a.rank < b.rank ? -1 : 1)).map(({ member }) => member);
  const isBusy = (member: Member): boolean => busy?.has(member) ?? false;
  return [...ordered.filter((member) => !isBusy(member)), ...ordered.filter(isBusy)];
}

/** Takes members in order as long as they fit into `maxPower`. */
function upTo(ordered: readonly Member[], maxPower: number): readonly Member[] {
  let power = 0;
  return ordered.filter((member) => {
    if (power + member.power > maxPower) return false;
    power += member.power;
    return true;
  });
}

/** Takes members in order until they have `minPower`. */
function from(ordered: readonly Member[], minPower: number): readonly Member[] {
  let power = 0;
  return ordered.filter((member) => {
    if (power >= minPower) return false;
    power += member.power;
    return true;
  });
}

function named(names: readonly string[], { members }: Choice): Result<readonly Member[]> {
  const unknown = names.find((name) => members.every((member) => member.name !== name));
  if (unknown === undefined) return ok(members.filter(({ name }) => names.includes(name)));
  const known = members.map(({ name }) => name).join(", ");
  return fail("CHAOS_TARGET", `the network has no member ${unknown} of that role; it has ${known}`);
}

/**
 * Assigns regions to the validators, which come first. Precedence: the experiment's regions, the network's, then those
 * of the experiment's latency maps.
 */
export function inRegions(spec: ExperimentSpec, members: readonly Member[]): readonly Member[] {
  if (spec.regions === undefined && members.some(({ region }) => region !== undefined))
    return members;
  const maps = spec.steps.flatMap(({ faults }) => faults.flatMap(({ latency }) => latency ?? []));
  const regions = spec.regions ?? regionsOf(...maps);
  return members.map((member, index) =>
    member.power === 0 ? member : { ...member, region: regionAt(regions, index) },
  );
}

/** Shares of the voting power are always those of the whole network. */
function chosen(target: Target, whole: Choice): Result<readonly Member[]> {
  const { regions = [] } = target;
  const empty = regions.find((name) => whole.members.every(({ region }) => region !== name));
  if (empty !== undefined) return fail("CHAOS_TARGET", `no member is in region ${empty}`);
  const members = whole.members
    .filter(({ power }) => (power === 0) === (target.role === "FullNode"))
    .filter(({ isGuest }) => !(isGuest && whole.sparesGuests))
    .filter(({ region = "" }) => regions.length === 0 || regions.includes(region));
  if (members.length === 0) return fail("CHAOS_TARGET", "the network has no full node");
  const choice = { ...whole, members };
  const { leader } = choice;
  const totalPower = powerOf(whole.members);
  if (target.size === "MinBreaking" && powerOf(members) <= faultyPower(totalPower))
    return fail("CHAOS_TARGET", `${regions.join(", ")}: too few votes to stop the chain`);
  if (target.leader !== undefined && regions.length > 0)
    return fail(
      "CHAOS_TARGET",
      "the leader may be in any region, so it cannot be combined with regions",
    );
  const ordered = drawn(choice);
  if (target.members !== undefined) return named(target.members, choice);
  if (target.count !== undefined) {
    return target.count <= members.length
      ? ok(ordered.slice(0, target.count))
      : fail("CHAOS_TARGET", `${target.count} members are asked for, there are ${members.length}`);
  }
  if (target.powerPercent !== undefined)
    return ok(upTo(ordered, Math.floor((totalPower * target.powerPercent) / 100)));
  if (target.size === "MaxTolerated") return ok(upTo(ordered, faultyPower(totalPower)));
  if (target.size === "MinBreaking") return ok(from(ordered, faultyPower(totalPower) + 1));
  if (target.leader !== undefined) return ok(members.filter((one) => one.publicKey === leader));
  return ok(members);
}

/** Fails with CHAOS_TARGET if no member matches: a fault without a target would prove nothing. */
export function chooseTargets(target: Target, choice: Choice): Result<readonly Member[]> {
  const found = chosen(target, choice);
  if (!found.ok) return found;
  const free = found.value.filter((member) => !choice.busy?.has(member));
  if (free.length > 0) return ok(free);
  if (found.value.length > 0) {
    const names = found.value.map(({ name }) => name).join(", ");
    return fail("CHAOS_TARGET", `${names} is killed or paused, and can have no other fault`);
  }
  const reason =
    target.leader === undefined
      ? `no member of ${choice.members.length} has so little voting power`
      : "no member reports a leader";
  return fail("CHAOS_TARGET", reason);
}

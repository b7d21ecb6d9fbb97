// Chooses the members that a fault hits. Where the experiment leaves a choice, the seed makes it: the same seed chooses
// the same members of the same network. Pure.

import { toHex } from "../../codec/hex.ts";
import { faultyPower } from "../../crypto/certificate.ts";
import { sha256 } from "../../crypto/hash.ts";
import { fail, ok, type Result } from "../../types/errors.ts";
import type { ExperimentSpec, Target } from "./experiment.ts";
import { type Member, powerOf } from "./member.ts";
import { regionAt, regionsOf } from "./regions.ts";

export interface Choice {
  readonly members: readonly Member[];
  readonly seed: number;
  /** Which fault of which step in which repetition: each is drawn anew. */
  readonly place: string;
  /** Validator key of the current leader; undefined where nobody says so. */
  readonly leader: string | undefined;
  /** Killed or paused by another fault: they can have no second one, so others are chosen. */
  readonly busy?: ReadonlySet<Member>;
  /** One of the guests is about to leave, so none of them is hit. */
  readonly sparesGuests?: boolean;
}

/** All members in the order of this draw, the busy ones last. */
function drawn({ members, seed, place, busy }: Choice): readonly Member[] {
  const rank = ({ name }: Member): string =>
    toHex(sha256(new TextEncoder().encode(`${seed}/${place}/${name}`)));
  const ranked = members.map((member) => ({ member, rank: rank(member) }));
  const ordered = ranked.toSorted((a, b) => (a.rank < b.rank ? -1 : 1)).map(({ member }) => member);
  const isBusy = (member: Member): boolean => busy?.has(member) ?? false;
  return [...ordered.filter((member) => !isBusy(member)), ...ordered.filter(isBusy)];
}

/** In this order all that still fit into `mostPower`. */
function upTo(ordered: readonly Member[], mostPower: number): readonly Member[] {
  let power = 0;
  return ordered.filter((member) => {
    if (power + member.power > mostPower) return false;
    power += member.power;
    return true;
  });
}

/** In this order as many as it takes to have `leastPower`. */
function from(ordered: readonly Member[], leastPower: number): readonly Member[] {
  let power = 0;
  return ordered.filter((member) => {
    if (power >= leastPower) return false;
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

/** The validators, which come first, in the experiment's regions; else where their network has them; else in those of its latency maps. */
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
  if (empty !== undefined) return fail("CHAOS_TARGET", `no member stands in region ${empty}`);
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
    return fail("CHAOS_TARGET", "the leader may stand anywhere, so it takes no regions");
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

/** Fails with CHAOS_TARGET where nobody fits: a fault without a target would prove nothing. */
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
      : "no member says who leads";
  return fail("CHAOS_TARGET", reason);
}

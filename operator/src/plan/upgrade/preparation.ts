/**
 * Which workers must have pulled and checked a new image, how far they are, and which digest they have found
 * (docs/design/rollouts.md#digests).
 */
import type { UpgradeStatus } from "../../api/upgrade-status.ts";
import { type Check, checkName } from "../../desired/upgrade/check-pod.ts";
import { imageName, pinned } from "../../desired/upgrade/member-image.ts";
import type { Facts } from "../facts.ts";
import { newestOf, whyTooOld, withRulesVerdict } from "../rules/chain-rules.ts";

export interface Preparation {
  readonly checks: readonly Check[];
  readonly passed: number;
  /** The message of the first check that fails, with the next step. */
  readonly failure: string | undefined;
}

export function preparationOf(facts: Facts): Preparation {
  const { network } = facts;
  const checks = new Map(network.spec.upgrade.prepare ? checksOf(facts) : []);
  const pods = facts.checks
    .filter(({ name }) => checks.has(name))
    .map((pod) => withRulesVerdict(network.status, pod));
  const failed = pods.find(({ failure }) => failure !== "");
  return {
    checks: [...checks.values()],
    passed: pods.filter(({ hasPassed }) => hasPassed).length,
    failure:
      failed === undefined
        ? (disagreementOf(facts, checks) ?? (checks.size === 0 ? knownFaultOf(facts) : undefined))
        : `pod ${failed.name} failed: ${failed.failure}. Correct spec.image, or delete that pod to try again`,
  };
}

/** Without checks, only an image that has run before can be refused. */
function knownFaultOf({ network: { spec, status } }: Facts): string | undefined {
  const why = whyTooOld(status, newestOf(status, imageName(spec.image)));
  return why && `the image cannot run this chain: ${why}. Correct spec.image`;
}

interface Resolved {
  readonly worker: string;
  /** "" if the digest is an id of the container runtime. */
  readonly repository: string;
  readonly digest: string;
}

/** Runtimes add the default registry to a short name. */
const shortName = (repository: string) => repository.replace(/^(docker\.io\/)?(library\/)?/, "");

/** The digests that the passed checks resolved for the spec's tag. Empty if the spec names a digest. */
function resolvedBy(facts: Facts, checks: ReadonlyMap<string, Check>): readonly Resolved[] {
  if (facts.network.spec.image.digest !== undefined) return [];
  return facts.checks.flatMap(({ name, hasPassed, imageID = "" }) => {
    const check = checks.get(name);
    const [, repository = "", digest] =
      /^(?:[a-z-]+:\/\/)?(?:(.+)@)?(sha256:[0-9a-f]{64})$/.exec(imageID) ?? [];
    if (!hasPassed || digest === undefined || check === undefined) return [];
    return [{ worker: check.worker || name, repository: shortName(repository), digest }];
  });
}

/** An image has a different digest in each repository, so only digests of one repository are compared. */
function disagreementOf(facts: Facts, checks: ReadonlyMap<string, Check>): string | undefined {
  const all = resolvedBy(facts, checks);
  for (const one of all) {
    const other = all.find(
      (each) => each.repository === one.repository && each.digest !== one.digest,
    );
    if (other !== undefined)
      return `the tag is ${one.digest} on ${one.worker}, and ${other.digest} on ${other.worker}. Set spec.image.digest, or name a tag that does not move`;
  }
  return undefined;
}

/** The digest that every check has resolved, if any worker can pull it. An image that was loaded by hand has none. */
function digestOf(facts: Facts): string | undefined {
  const checks = checksOf(facts);
  const repository = shortName(facts.network.spec.image.repository);
  const all = resolvedBy(facts, checks).filter((each) => each.repository === repository);
  const digest = all[0]?.digest;
  return all.length === checks.size && all.every((each) => each.digest === digest)
    ? digest
    : undefined;
}

/**
 * The next `status.pinnedImages`. An image is pinned before any member has it, and stays pinned while it is named or a
 * member runs it. So a pin never restarts a member.
 */
export function pinnedImagesOf(facts: Facts, next: UpgradeStatus | undefined): string[] {
  const { network } = facts;
  const { upgrade } = network.status;
  const target = imageName(network.spec.image);
  const isNew = upgrade !== undefined && !imagesIn(upgrade).includes(target);
  const digest = isNew && pinned(network, target) === target ? digestOf(facts) : undefined;
  const running = facts.members.flatMap(({ pod }) => pod?.image ?? []);
  const named = [target, imageName(network.storedImage ?? network.spec.image)];
  const kept = [...new Set([...named, ...imagesIn(next), ...running])]
    .filter((image) => pinned(network, image) !== image)
    .map((image) => pinned(network, image));
  return digest === undefined ? kept : [`${target}@${digest}`, ...kept];
}

const imagesIn = (upgrade: UpgradeStatus | undefined): readonly string[] =>
  upgrade === undefined
    ? []
    : [upgrade.stable, ...(upgrade.assigned ?? []).map(({ image }) => image)];

/** By pod name. A worker without a ready member may be gone, so it gets no check. */
function checksOf({ network, members }: Facts): ReadonlyMap<string, Check> {
  const known = members.filter(({ wanted }) => wanted !== undefined);
  const placed = known.flatMap(({ member, pod }) =>
    pod?.ready === true ? [{ member, worker: pod.nodeName }] : [],
  );
  const checks = placed.length > 0 ? placed : members.map(({ member }) => ({ member, worker: "" }));
  return new Map(checks.map((check) => [checkName(network, check), check]));
}

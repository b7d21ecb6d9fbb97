/**
 * A manifest may be older than the backup that it restores. The restore then waits, because the operator would retire
 * the validators that have joined since, and start the chain with an image that it has left.
 */
import { isRestoreOpen } from "../../api/backup-spec.ts";
import { isDeclaredLost } from "../../api/lifecycle-spec.ts";
import { type Advice, advice, nextStep } from "../../api/next-steps.ts";
import { counted } from "../../api/wording.ts";
import { digestIn, imageName, tagIn } from "../../desired/upgrade/member-image.ts";
import { type Facts, isValidator } from "../facts.ts";
import { excessOf, isToLeave } from "../membership/shares.ts";
import { guestsOf } from "../permits/experiments.ts";

/** Undefined if the spec has all that the chosen backup has, or names what it gives up. */
export function whySpecIsOutdated(facts: Facts): Advice | undefined {
  const { restore } = facts.network.status;
  if (!isRestoreOpen(restore) || restore.backup === undefined) return undefined;
  return tooFewValidators(facts) ?? olderImage(facts, restore.image);
}

function tooFewValidators(facts: Facts): Advice | undefined {
  const { network } = facts;
  const { validators } = network.spec;
  const guests = guestsOf(facts);
  const staying = facts.members
    .filter(isValidator)
    .map(({ member }) => member)
    .filter((member) => !isToLeave(validators, member) && !isDeclaredLost(network.spec, member))
    .filter(({ name }) => !guests.includes(name));
  const excesses = [...excessOf(validators, staying).values()];
  const surplus = excesses.reduce((sum, excess) => sum + Math.max(0, excess), 0);
  if (surplus === 0) return undefined;
  return advice(
    `the saved network has ${counted(staying.length, "validator")}, and with this spec ${surplus} of them would leave permanently`,
    nextStep(network, "KeepValidators", { value: `${staying.length}` }),
  );
}

function olderImage({ network }: Facts, ofBackup: string | undefined): Advice | undefined {
  const { image, restore } = network.spec;
  const wanted = imageName(image);
  if (ofBackup === undefined || restore?.replacesImage === ofBackup) return undefined;
  if (isSameOrNewer(wanted, ofBackup)) return undefined;
  return advice(
    `the chain last ran image ${ofBackup}, and the spec has ${wanted}, which may be older`,
    nextStep(network, "KeepImage", { value: ofBackup }),
    nextStep(network, "ReplaceImage", { value: ofBackup }),
  );
}

const RELEASE_TAG = /^v?(\d+)\.(\d+)\.(\d+)$/;

/** The repository does not count, because the new cluster may use a mirror. Only tags such as 1.2.3 have an order. */
export function isSameOrNewer(image: string, earlier: string): boolean {
  const [digest, earlierDigest] = [digestIn(image), digestIn(earlier)];
  const haveDigests = digest !== undefined && earlierDigest !== undefined;
  if (haveDigests && digest === earlierDigest) return true;
  if (tagIn(image) === tagIn(earlier)) return !haveDigests;
  const [now, before] = [image, earlier].map((each) => RELEASE_TAG.exec(tagIn(each))?.slice(1));
  if (now === undefined || before === undefined) return false;
  const differences = now.map((part, i) => Number(part) - Number(before[i]));
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0;
}

/**
 * The operator manages nodes of its own release and of the previous one. If the spec names an older image that members
 * run, the spec is refused, so those members keep their pods. The refusal ends as soon as the spec names another image,
 * and an ordinary upgrade then replaces them.
 */

import type { ConditionState } from "../../api/condition.ts";
import { imageName, ownImageOf, unpinned } from "../../desired/upgrade/member-image.ts";
import type { Facts } from "../facts.ts";

const PREVIOUS_RELEASE = "0.3.0";
const OLDER_RELEASES = /^0\.[0-2]\./;

/** Undefined unless the spec names an image that is known to be older than the previous release. */
export function refuseUnsupportedImage(facts: Facts): ConditionState | undefined {
  const { network, members } = facts;
  // A refusal would keep `--init` in a restored StatefulSet, whose next pod could then sign from an empty volume.
  if (members.some(({ workload }) => workload?.hasInit === true)) return undefined;
  for (const { member } of members) {
    const own = ownImageOf(network.spec, member.name);
    const image = own ?? imageName(network.spec.image);
    const versions = listReportedVersions(facts, image);
    // One Byzantine member must not block every change by claiming an old version.
    if (versions.length === 0 || !versions.every((each) => OLDER_RELEASES.test(each))) continue;
    const field = own === undefined ? "spec.image" : `the image of ${member.name}`;
    const message = `${image} is release ${versions[0]}, which this operator does not manage, so the members keep their pods. Change ${field} to ${PREVIOUS_RELEASE} before any later release (docs/guides/kubernetes/upgrading.md#members-of-an-older-release)`;
    return { status: "False", reason: "ImageTooOld", message };
  }
  return undefined;
}

/** What the members that run this image report as their release. */
const listReportedVersions = ({ network, members }: Facts, image: string): readonly string[] =>
  members
    .filter(({ member, pod }) => pod && unpinned(network, member.name, pod.image) === image)
    .flatMap(({ response }) => response?.version ?? []);

/** What the status and `kubectl timecoin plan` report about a tag that observe/upgrade/ignored-tag.ts ignores. */
import type { ConditionState } from "../../api/condition.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";

export function digestUnchanged({
  name,
  spec,
  ignoredTag,
}: TimeCoinNetwork): ConditionState | undefined {
  if (ignoredTag === undefined) return undefined;
  const message = `the tag ${ignoredTag} is ignored, because the digest in spec.image is still that of ${spec.image.tag}. Set the digest of ${ignoredTag}, or remove the digest. If both tags name one image, run \`kubectl timecoin promote ${name}\``;
  return { status: "False", reason: "DigestUnchanged", message };
}

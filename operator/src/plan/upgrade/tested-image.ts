/**
 * The image of an experiment's Upgrade (docs/design/experiments.md#upgrades). While the experiment holds the permit, the
 * operator plans as if the spec named that image, so the ordinary upgrade rolls it out. The stored spec is never
 * written. When the permit ends, the same code returns the members to the stored image.
 */

import type { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import { hasUpgrade, upgradeImageOf } from "@timecoin/chaos/plan/upgrade";
import type { ConditionState } from "../../api/condition.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { digestIn, imageName, tagIn } from "../../desired/upgrade/member-image.ts";

const repositoryIn = (image: string): string =>
  image.replace(/@.*/, "").slice(0, -tagIn(image).length - 1);

/** An exact entry does not allow its tag with a digest, because the digest would decide what runs. */
const isAllowed = ({ spec }: TimeCoinNetwork, image: string): boolean =>
  spec.chaos.images?.some((entry) => entry === image || entry === `${repositoryIn(image)}:*`) ??
  false;

/** The network with the image that its experiment tests, if there is one. */
export function withTestedImage(network: TimeCoinNetwork): TimeCoinNetwork {
  const { spec, status, generation } = network;
  const tested = status.experiment?.upgrade?.image;
  if (tested === undefined || status.experiment?.generation !== generation) return network;
  if (!isAllowed(network, tested)) return network;
  const { pullPolicy, pullSecrets } = spec.image;
  const digest = digestIn(tested);
  const name = { repository: repositoryIn(tested), tag: tagIn(tested), ...(digest && { digest }) };
  // The canary is always judged. A failed image stays until the verdict, so that no rollback blurs what is observed.
  const { promoted: _promoted, ...settings } = spec.upgrade;
  const upgrade = { ...settings, onDegraded: "Hold" } as const;
  return {
    ...network,
    spec: { ...spec, image: { ...name, pullPolicy, pullSecrets }, upgrade },
    storedImage: network.storedImage ?? spec.image,
  };
}

/** Why this network does not run the experiment's Upgrade; undefined if it does, or if there is none. */
export function upgradeRefusal(
  network: TimeCoinNetwork,
  experiment: Pick<ExperimentSpec, "steps">,
): ConditionState | undefined {
  if (!hasUpgrade(experiment)) return undefined;
  const image = upgradeImageOf(experiment);
  if (image !== undefined && !isAllowed(network, image)) {
    const message = `${image} would run with the keys of network ${network.name}, and its spec.chaos.images does not allow that. Ask its owner to add the image`;
    return { status: "False", reason: "PolicyForbids", message };
  }
  const message =
    image === undefined ? "an Upgrade in a cluster needs upgrade.image" : whyUnfit(network, image);
  return message === undefined
    ? undefined
    : { status: "False", reason: "InvalidExperiment", message };
}

function whyUnfit({ name, spec, storedImage }: TimeCoinNetwork, image: string): string | undefined {
  const own = storedImage ?? spec.image;
  if (image === imageName(own) || (own.digest !== undefined && own.digest === digestIn(image)))
    return `network ${name} already runs ${image}. Name another image, or use change: Rollout`;
  const { hold, atHeight } = spec.upgrade;
  if (hold || atHeight !== undefined)
    return `network ${name} has spec.upgrade.${hold ? "hold" : "atHeight"}, which would stop the Upgrade and the return from it. Ask its owner to remove that field`;
  const skipped = spec.validators.members.find((member) => member.image !== undefined);
  if (skipped === undefined) return undefined;
  return `${skipped.name} of network ${name} has its own image, so the Upgrade would skip it. Ask the network's owner to remove that image from spec.validators.members`;
}

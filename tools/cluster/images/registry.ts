// Chooses whether images come from a registry or are built from packages. The test is a real pull, because only
// the engine knows its proxies, mirrors and authorities. A choice of packages is kept on later runs, so that the
// user's cluster does not change. TIMECOIN_IMAGES=registry|packages overrides the choice.
// Choose before building anything: the ids of base images are part of a build's content key.
import { isDiskFull, ToolingError } from "../../programs/coded-error.ts";
import type { Progress } from "../../programs/progress.ts";
import { docker, imageId, imageKey } from "../docker.ts";
import { canInstallPackages } from "../packages/apt-packages.ts";
import { baseImageNames } from "../versions.ts";

export type ImageSource = "registry" | "packages";

const pullTimeoutMs = 1_800_000;

/** Parses TIMECOIN_IMAGES. Errors: CLUSTER_IMAGES_SETTING. */
export function imageSourceSetting(setting: string | undefined): ImageSource | undefined {
  if (setting === undefined || setting === "") return undefined;
  if (setting === "registry" || setting === "packages") return setting;
  throw new ToolingError({
    code: "CLUSTER_IMAGES_SETTING",
    thing: "TIMECOIN_IMAGES",
    place: "the environment",
    reason: `"${setting.slice(0, 40)}" is not one of registry, packages`,
  });
}

/**
 * Chooses the source and reports why. If it returns "registry", the engine has all of `needed`.
 * `onPulled` is called for each pulled image, while other pulls may still be running or fail.
 * Errors: CLUSTER_IMAGE_PULL if a pull fails and packages cannot be used instead.
 */
export async function chooseImageSource(
  progress: Progress,
  needed: readonly string[],
  onPulled: (image: string) => void = () => undefined,
): Promise<ImageSource> {
  const setting = imageSourceSetting(process.env["TIMECOIN_IMAGES"]);
  if (setting === "packages") {
    progress.log("images", "built from packages, because TIMECOIN_IMAGES=packages");
    return "packages";
  }
  if (setting === undefined && (await imageKey(baseImageNames.node)) !== undefined) {
    progress.log(
      "images",
      "built from packages, as before (TIMECOIN_IMAGES=registry switches to official images)",
    );
    return "packages";
  }
  // Unpacking an image keeps one core busy, so two pulls at once take no longer than the larger one.
  const reasons = await Promise.all(
    needed.map(async (image) => await pullReason(progress, image, onPulled)),
  );
  for (const [index, image] of needed.entries()) {
    const reason = reasons[index];
    if (reason === undefined) continue;
    if (setting === "registry" || !canInstallPackages()) throw pullFailure(image, reason);
    progress.log(
      "images",
      `built from packages, because the engine cannot pull ${image}: ${reason} (TIMECOIN_IMAGES=registry disables this fallback)`,
    );
    return "packages";
  }
  progress.log("images", "official images, from the engine's registry");
  return "registry";
}

/** Pulls the image if it is missing. Returns the engine's error message if that fails. */
async function pullReason(
  progress: Progress,
  image: string,
  onPulled: (image: string) => void,
): Promise<string | undefined> {
  const isOfficial = (await imageId(image)) !== undefined && (await imageKey(image)) === undefined;
  if (isOfficial) return undefined;
  try {
    await progress.step("images", `pulling ${image.replace(/@.*/, "")}`, async () => {
      await docker(["pull", "--quiet", image], { timeoutMs: pullTimeoutMs });
    });
    onPulled(image);
    return undefined;
  } catch (error) {
    if (!(error instanceof ToolingError) || isDiskFull(error)) throw error;
    return error.failure.logTail?.at(-1) ?? error.failure.reason;
  }
}

function pullFailure(image: string, reason: string): ToolingError {
  const isPossible = canInstallPackages();
  return new ToolingError({
    code: "CLUSTER_IMAGE_PULL",
    thing: image,
    place: "the container engine",
    reason,
    action: isPossible
      ? `Make \`docker pull ${image}\` work, or unset TIMECOIN_IMAGES to build the images from packages.`
      : `Make \`docker pull ${image}\` work (the engine has its own proxy and mirror settings), then run the same command again. Without a registry: TIMECOIN_IMAGES=packages, as root on Debian with Go.`,
  });
}

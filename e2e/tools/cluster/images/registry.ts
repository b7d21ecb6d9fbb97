// Where images come from: a registry, or packages of this machine. The engine is asked, by a pull of what is
// needed, because only it knows its proxies, mirrors and authorities. What was once made from packages stays
// so, so that a cluster does not change under its user. TIMECOIN_IMAGES=registry|packages overrides.
// Called by cluster.ts before anything is built, so that a build's bases are there when its key is made.
import { isDiskFull, ToolingError } from "../../coded-error.ts";
import type { Progress } from "../../progress.ts";
import { docker, imageId, imageKey } from "../docker.ts";
import { canInstallPackages } from "../packages/apt-packages.ts";
import { baseImageNames } from "../versions.ts";

/** Where images come from. */
export type ImageSource = "registry" | "packages";

const pullTimeoutMs = 1_800_000;

/** What the override says. Errors: CLUSTER_IMAGES_SETTING. */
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
 * Chooses, and says why. After "registry" all of `needed` is on the engine.
 * `onPulled` hears of each image that was pulled, while others may still come or fail.
 * Errors: CLUSTER_IMAGE_PULL where a pull fails and packages are no way out.
 */
export async function chooseImageSource(
  progress: Progress,
  needed: readonly string[],
  onPulled: (image: string) => void = () => undefined,
): Promise<ImageSource> {
  const setting = imageSourceSetting(process.env["TIMECOIN_IMAGES"]);
  if (setting === "packages") {
    progress.say("images", "made here from packages: TIMECOIN_IMAGES says so");
    return "packages";
  }
  if (setting === undefined && (await imageKey(baseImageNames.node)) !== undefined) {
    progress.say(
      "images",
      "made here from packages, as before (TIMECOIN_IMAGES=registry changes to official ones)",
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
    progress.say(
      "images",
      `made here from packages, because the engine cannot pull ${image}: ${reason} (TIMECOIN_IMAGES=registry insists on it)`,
    );
    return "packages";
  }
  progress.say("images", "official ones, from the engine's registry");
  return "registry";
}

/** Pulls an image that is not there. Returns why that failed, in the engine's words, or nothing. */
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
      ? `Make \`docker pull ${image}\` work, or unset TIMECOIN_IMAGES to have the images made from packages.`
      : `Make \`docker pull ${image}\` work (the engine has its own proxy and mirror settings), then run the same command again. Without a registry: TIMECOIN_IMAGES=packages, as root on Debian with Go.`,
  });
}

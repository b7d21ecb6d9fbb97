// The program's version: the image's build version, or the package version in a checkout.

import { VERSION } from "../version.ts";

export function buildVersion(env: Readonly<Record<string, string | undefined>>): string {
  const built = env["BUILD_VERSION"] ?? "";
  return built === "" ? VERSION : built;
}

/** Only an image knows its commit. One that was built outside a checkout has the value "unknown". */
export const buildCommit = (
  env: Readonly<Record<string, string | undefined>>,
): string | undefined => /^[0-9a-f]{7,64}(-dirty)?$/.exec(env["TIMED_BUILD_COMMIT"] ?? "")?.[0];

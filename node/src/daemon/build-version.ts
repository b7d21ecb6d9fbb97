// The program's version: the image's build version, or the package version in a checkout.

import { VERSION } from "../version.ts";

export function buildVersion(env: Readonly<Record<string, string | undefined>>): string {
  const built = env["BUILD_VERSION"] ?? "";
  return built === "" ? VERSION : built;
}

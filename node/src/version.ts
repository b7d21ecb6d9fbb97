// The program's version, the same for daemon and CLI.

import manifest from "../package.json" with { type: "json" };

/** E.g. "0.2.0". */
export const VERSION: string = manifest.version;

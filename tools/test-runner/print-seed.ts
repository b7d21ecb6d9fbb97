// Vitest's global setup: prints the seed once for each run.

import { seedNotice, testSeed } from "@timecoin/protocol/test/seed";

export function setup(): void {
  console.error(seedNotice(testSeed()));
}

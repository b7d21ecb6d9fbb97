// `npm run surface`: writes the snapshot again, and lists the changes that can break a user.

import { readSnapshot, writeSnapshot } from "./snapshot.ts";
import { breakingChanges } from "./surface.ts";
import { takeSurface } from "./take-surface.ts";

if (process.argv.length > 2) {
  console.error("usage: npm run surface");
  process.exit(2);
}
const current = await takeSurface();
for (const change of breakingChanges(readSnapshot(), current)) console.log(change);
writeSnapshot(current);
console.log(`recorded ${current.size} entries`);

// Replaces timed in tests of the devnet. It reads its configuration with the real loader, serves /status with height 1,
// and exits on SIGTERM. FAKE_TIMED makes it misbehave: die (node-2 exits with code 3), deaf (ignores SIGTERM), stall
// (never makes a block), busy (responds after 2.5 s).

import { createServer } from "node:http";
import { fakeStatus } from "@timecoin/sdk/test/fake-status";
import { loadConfig } from "../src/config/load.ts";
import { heldStart } from "../src/daemon/held-start.ts";
import { onParentGone } from "../src/devnet/node-process.ts";

const mode = process.env.FAKE_TIMED;
const loaded = loadConfig({ file: process.argv[4], env: process.env, directory: process.cwd() });
if (!loaded.ok) throw new Error(loaded.reason);
const { ops } = loaded.value.config;
console.log(`fake timed ${process.argv[2] ?? ""} on ${ops.host}:${ops.port}`);
if (mode === "die" && loaded.value.config.dataDir.includes("node-2")) {
  console.log("the last words");
  process.exit(3);
}
await heldStart(1, new AbortController().signal)();
const status = fakeStatus({ height: mode === "stall" ? 0 : 1 });
createServer((_request, response) => {
  setTimeout(() => response.end(JSON.stringify(status)), mode === "busy" ? 2_500 : 0);
}).listen(ops.port, ops.host);
onParentGone(() => process.exit(0));
process.on("SIGTERM", () => {
  if (mode !== "deaf") process.exit(0);
});

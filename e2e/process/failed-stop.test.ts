// The exit code of a daemon whose shutdown fails. It runs from the sources, because a bundle cannot be patched.

import { expect, it, onTestFinished } from "vitest";
import { fromRoot } from "../../tools/network/product-images.ts";
import { LocalNetwork } from "../harness/processes/local-network.ts";

const THREADS = new URL(
  "../../node/src/adapters/verify-threads/verify-threads.ts",
  import.meta.url,
);
const BREAK = `import { VerifyThreads } from "${THREADS.href}";
VerifyThreads.prototype.stop = () => Promise.reject(new Error("broken"));`;

it("is 70 if a shutdown step fails", async () => {
  const nodeFlags = ["--import", `data:text/javascript,${encodeURIComponent(BREAK)}`];
  const entry = fromRoot("node/src/timed.ts");
  const network = await LocalNetwork.create(1, {}, { entry, nodeFlags });
  onTestFinished(() => network.remove());
  const node = network.node(0);
  node.start();
  await node.waitForHeight(1, 120_000);
  expect(await node.end("SIGTERM")).toMatchObject({ code: 70 });
  expect(node.log()).toContain("a shutdown step failed");
});

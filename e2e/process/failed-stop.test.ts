// The exit code of a daemon that is told to stop, with and without a step that fails.

import { expect, it, onTestFinished } from "vitest";
import { LocalNetwork } from "../tools/processes/local-network.ts";

const THREADS = new URL(
  "../../node/src/adapters/verify-threads/verify-threads.ts",
  import.meta.url,
);
const BREAK = `import { VerifyThreads } from "${THREADS.href}";
VerifyThreads.prototype.stop = () => Promise.reject(new Error("broken"));`;

it.each([
  [0, "no step", []],
  [70, "a step", ["--import", `data:text/javascript,${encodeURIComponent(BREAK)}`]],
])("is %i where %s of the stop fails", async (code, _, nodeFlags) => {
  const network = await LocalNetwork.create(1, {}, { nodeFlags });
  onTestFinished(() => network.remove());
  const node = network.node(0);
  node.start();
  await node.waitForHeight(1, 120_000);
  expect(await node.end("SIGTERM")).toMatchObject({ code });
  expect(node.log().includes("a shutdown step failed")).toBe(code !== 0);
});

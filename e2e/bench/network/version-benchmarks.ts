// net.versions: daemons of the last version of the peer protocol run beside today's, and are then upgraded on their
// data. The older ones come from the history of this checkout, and use its libraries.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { allReach, LocalNetwork, LocalNode } from "../../tools/processes/local-network.ts";
import { Payments } from "../../tools/processes/payments.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { checkOutBefore, linkDependencies } from "../earlier-checkout.ts";
import { MIXED_FLOOD } from "./mixed-flood.ts";

const WAIT_MS = 120_000;
const PAYMENTS_A_STAGE = 50;

/** Until so many more payments are final, and one certificate has the signatures of all. Gives its height. */
async function allWork(network: LocalNetwork, payments: Payments): Promise<number> {
  const wanted = payments.finalTxids.length + PAYMENTS_A_STAGE;
  const witness = network.node(0);
  return await waitFor("payments are final, and all sign", WAIT_MS, async () => {
    if (payments.finalTxids.length < wanted)
      return { waiting: `${payments.finalTxids.length} are final` };
    const height = await witness.rpc<number>("getblockcount");
    const { signers } = await witness.rpc<{ signers: unknown[] }>("getcommit", [height]);
    return signers.length === network.nodes.length
      ? { done: height }
      : { waiting: `${signers.length} sign` };
  });
}

async function runMixed(network: LocalNetwork, entry: string, say: Say) {
  const old = [2, 3].map((i) => new LocalNode(network.node(i).plan, network.directory, { entry }));
  const payments = new Payments(network, () => network.nodes, 50);
  try {
    for (const node of network.nodes.slice(0, 2)) node.start();
    for (const node of old) {
      // It begins its sign state itself, in the format that it knows.
      rmSync(network.paths.dataDirectory(node.plan.name), { recursive: true });
      node.start("--init");
    }
    await network.node(0).waitForHeight(1, WAIT_MS);
    let height = await allWork(network, payments);
    say(`two old and two new: all sign at height ${height}`);
    for (const [i, node] of old.entries()) {
      await node.end("SIGTERM");
      network.node(2 + i).start();
      await network.node(2 + i).waitForHeight(height + 1, WAIT_MS);
      height = await allWork(network, payments);
      say(`${node.plan.name} is upgraded: all sign at height ${height}`);
    }
    return { height, final: payments.finalTxids.length };
  } finally {
    await payments.stop();
    await Promise.all(old.map((node) => node.end("SIGKILL")));
  }
}

async function measureVersions(say: Say): Promise<Measurement> {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-before-"));
  const network = await LocalNetwork.create(4, { rulesVersion: 1, emptyBlockIntervalMs: 300 });
  try {
    const change = ["-Gconst PROTOCOL_VERSION =", "--", "node/src", "packages"];
    const commit = await checkOutBefore(folder, ...change);
    linkDependencies(folder);
    const { height, final } = await runMixed(network, join(folder, "node/src/timed.ts"), say);
    await allReach(network.nodes, height, WAIT_MS);
    const forks = (await network.forks(height)).length;
    const banning = network.nodes.filter((node) => node.log().includes("PEER_BANNED")).length;
    return {
      figure: `${height} blocks, ${final} payments final, ${forks} forks, ${banning} nodes banned a peer`,
      pass: forks === 0 && banning === 0,
      detail: `two daemons of ${commit} beside two of this checkout, so each quorum needs both; then both are upgraded on their data`,
    };
  } finally {
    await network.remove();
    rmSync(folder, { recursive: true, force: true });
  }
}

export const VERSION_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "net.versions",
    target: "all sign and payments are final at each stage; no fork, no ban",
    what: "daemons of the last version of the peer protocol beside today's, and their upgrade",
    measure: measureVersions,
  },
  MIXED_FLOOD,
];

// Faulty validators that leave no evidence cannot halt or slow the chain, nor cost another one its pay, turns or seat.
// At most f are faulty in any test. The simulator draws such cases at random (node/sim/modes/fair.ts).

import { encodeFrame } from "@timecoin/protocol/codec/frames";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../test/driver-network.ts";
import type { TestNode } from "../../test/driver-node.ts";
import { heightOf, intercept, keepBusy, leaderAt, sharesOf } from "../../test/faulty-validators.ts";

const LONG_MS = 600_000;

function reach(network: DriverNetwork, height: number): void {
  network.until(`height ${height}`, () => network.at(0).height >= height, LONG_MS);
}

function afterEachBlock(node: TestNode, work: (block: TestNode["commits"][number]) => void): void {
  const push = node.commits.push.bind(node.commits);
  node.commits.push = (block) => {
    work(block);
    return push(block);
  };
}

/** The last validator is remote: `remoteMs[i]` from validator i. The others are 1 ms apart. */
function withRemote(remoteMs: readonly number[], maxSilentBlocks = 0): DriverNetwork {
  const network: DriverNetwork = new DriverNetwork({
    validators: remoteMs.length + 1,
    parameters: { rulesVersion: 2, maxSilentBlocks },
    delayMs: (from, to) => {
      const ends = [from, to].map((id) => network.nodes.findIndex((one) => one.options.id === id));
      return Math.max(...ends) === remoteMs.length ? remoteMs[Math.min(...ends)] : 1;
    },
  });
  return network;
}

it("without any fault, a validator that is 40 to 50 ms away earns its share", () => {
  const network = withRemote([40, 45, 50]);
  network.start();
  reach(network, 80);
  const [near, remote] = [network.at(0), network.at(3)];
  expect(sharesOf(near, remote) / sharesOf(near, near)).toBeGreaterThan(0.9);
});

it("a validator that gets every block by catch-up earns its share", () => {
  const network = withRemote([5, 5, 5, 5]);
  const [near, remote] = [network.at(0), network.at(4)];
  for (const node of network.nodes.slice(0, 4))
    intercept(node, (message, to, send) => {
      if (to !== remote.options.id || heightOf(message) === undefined) send(message);
    });
  network.start();
  reach(network, 80);
  expect(sharesOf(near, remote) / sharesOf(near, near)).toBeGreaterThan(0.85);
  network.checkSafety();
});

it("one validator with a faster link cannot get an honest one removed for silence", () => {
  const network = withRemote([40, 40, 40, 30], 100);
  const [faulty, remote] = [network.at(3), network.at(4)];
  afterEachBlock(faulty, ({ certificate }) => {
    faulty.node.transport.send(
      remote.options.id,
      encodeFrame({ type: "certificate", certificate }),
    );
  });
  network.start();
  reach(network, 190);
  expect(remote.height).toBeGreaterThan(185);
  expect(remote.node.chain.selfIndex).toBeDefined();
});

it("a leader that waits 4.8 s before it sends its block loses turns", () => {
  const parameters = { rulesVersion: 2, emptyBlockIntervalMs: 1_000, messageDelayMs: 5_000 };
  const network = new DriverNetwork({ parameters });
  const [first, faulty] = [network.at(0), network.at(3)];
  const dueAtMs = new Map<number, number>();
  intercept(faulty, (message, _to, send) => {
    const [height, nowMs] = [heightOf(message) ?? 0, network.clock.monotonicMs()];
    if (message.type === "proposal" && height === faulty.height + 1 && !dueAtMs.has(height))
      dueAtMs.set(height, nowMs + 4_800);
    const waitMs = (dueAtMs.get(height) ?? 0) - nowMs;
    if (waitMs > 0) network.clock.startTimer(waitMs, () => send(message));
    else send(message);
  });
  network.start();
  network.untilHeight(3);
  keepBusy(network, first);
  const startMs = network.clock.monotonicMs();
  reach(network, 63);
  // 3 s with an honest leader, 4.5 s with a silent one.
  expect(network.clock.monotonicMs() - startMs).toBeLessThan(6_000);
});

it("a relaying leader cannot get the honest leader after it skipped", () => {
  const network = new DriverNetwork({ validators: 10, parameters: { rulesVersion: 2 } });
  const [first, faulty] = [network.at(0), network.at(9)];
  const leftOut = new Map<number, string>();
  intercept(faulty, (message, to, send) => {
    const height = message.type === "status" ? message.status.height : (heightOf(message) ?? 0);
    if (message.type === "proposal" && !leftOut.has(height))
      leftOut.set(height, leaderAt(network, faulty, height + 1).options.id);
    if (leftOut.get(height) !== to) send(message);
  });
  let fewestLeaders = 10;
  afterEachBlock(first, () => {
    fewestLeaders = Math.min(fewestLeaders, first.node.chain.nextContext().leaderOrder.length);
  });
  network.start();
  reach(network, 40);
  expect(fewestLeaders).toBe(10);
});

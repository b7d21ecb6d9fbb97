// A long-range fork, on whole nodes in memory. Three of four validators leave, and their time of evidence passes. Then
// they begin the chain again with their old keys. On that fork nobody has ever left.

import { readFileSync } from "node:fs";
import { exitPayload } from "@timecoin/protocol/crypto/member-request";
import { trustPeriodOf } from "@timecoin/protocol/ledger/light-client";
import { sampleGenesis } from "@timecoin/protocol/test/ledger-fixtures";
import type { Height } from "@timecoin/protocol/types/chain";
import { beforeAll, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import { spend } from "../../../test/faulty-validators.ts";

/** With a block each 50 ms at the fastest, a block is trusted for 2 s. An idle chain makes one each 200 ms. */
const EVIDENCE_AGE = 60;
const parameters = {
  maxEvidenceAgeBlocks: EVIDENCE_AGE,
  minValidators: 1,
  setChangesPerEpoch: 4,
  faultInjection: false,
};

const network = new DriverNetwork({ profile: "Testnet", parameters });
const honest = network.at(3);
const thieves = network.nodes.slice(0, 3);

function sendExit(index: number): void {
  const coin = network.coinOf(index);
  const payload = exitPayload(network.keyOf(index), network.genesisHash, coin.outPoint);
  const tx = spend(network, index, [coin], { fee: 20_000n, payload });
  expect(honest.node.driver.submit(tx)).toMatchObject({ ok: true });
}

/** A new full node that reaches only the thieves, or only the honest one. */
function newNode(side: "fork" | "chain", sync: object = {}): TestNode {
  const node = network.addFullNode();
  Object.assign(node.options.config, { sync: { ...node.options.config.sync, ...sync } });
  network.partition(
    ...(side === "fork" ? [[...thieves, node], [honest]] : [thieves, [honest, node]]),
  );
  return node;
}

const trusting = (height: Height) => ({ trust: `${height}:${network.hashAt(honest, height)}` });
const warnings = ({ log }: TestNode) =>
  log.filter(({ message }) => message.includes("unprotected against long-range forks"));

beforeAll(() => {
  network.start();
  network.untilHeight(2);
  for (const index of [0, 1, 2]) sendExit(index);
  network.until("three have left", () => honest.node.chain.validators.length === 1);
  for (const thief of thieves) thief.crash();
  network.untilHeight(honest.height + EVIDENCE_AGE + 40, honest);
  network.partition(thieves, [honest]);
  for (const thief of thieves) {
    thief.wipe("new");
    thief.start();
  }
  network.untilHeight(10, ...thieves);
});

it("is refused by a new node without a trusted block, also at its next start", () => {
  const node = newNode("fork");
  for (const _ of [1, 2])
    expect(() => node.start()).toThrow(expect.objectContaining({ code: "TRUST_OLD" }));
});

it("deceives a new node that is configured to continue unprotected", () => {
  const node = newNode("fork", { oldTrust: true });
  node.start();
  network.untilHeight(10, node);
  expect(network.hashAt(node, 10)).not.toBe(network.hashAt(honest, 10));
  expect(node.node.chain.validators).toHaveLength(4);
  expect(warnings(node)).toHaveLength(1);
  node.crash();
});

it("does not keep a new node with a recent block from the true chain", () => {
  const node = newNode("chain", trusting(honest.height));
  node.start();
  network.untilHeight(honest.height + 3, node);
  expect([node.fatal, warnings(node)]).toEqual([[], []]);
  node.crash();
  // With blocks it starts after any time, and warns of the risk.
  network.run(3_000);
  node.start();
  expect(warnings(node)).toHaveLength(1);
  network.untilHeight(honest.height + 3, node);
  expect(node.fatal).toEqual([]);
  node.crash();
});

it.each([
  ["TRUST_MISMATCH", "fork"],
  ["TRUST_OLD", "chain"],
] as const)("ends with %s before it writes the trusted height", (code, side) => {
  const node = newNode(side, trusting(8));
  for (const starts of [1, 2]) {
    node.start();
    network.until("it ends", () => node.fatal.length === starts);
    node.crash();
  }
  expect(node.fatal).toMatchObject([{ code }, { code }]);
  expect(node.height).toBeLessThan(8);
});

it.each([
  ["a newer trusted block", () => trusting(honest.height)],
  ["--old-trust", () => ({ oldTrust: true })],
])("lets a node that exited with TRUST_OLD follow the true chain with %s", (_, remedy) => {
  const node = newNode("chain", trusting(8));
  node.start();
  network.until("it ends", () => node.fatal.length > 0);
  node.crash();
  Object.assign(node.options.config, { sync: { ...node.options.config.sync, ...remedy() } });
  for (const _start of [1, 2]) {
    node.start();
    network.untilHeight(honest.height + 3, node);
    node.crash();
  }
  expect(node.fatal).toMatchObject([{ code: "TRUST_OLD" }]);
});

it.each(["lost", "kept"] as const)(
  "is refused by a wiped validator whose sign state is %s",
  (state) => {
    const node = network.addTwinOf(3);
    node.wipe(state);
    if (state === "kept") node.signer = honest.signer;
    expect(() => node.start()).toThrow(expect.objectContaining({ code: "TRUST_OLD" }));
  },
);

it("halts no node that has the true chain", () => {
  const forked = network.at(0).height;
  expect(forked).toBeLessThan(honest.height - EVIDENCE_AGE);
  network.heal();
  network.until("they are linked", () => honest.node.driver.peers.all().length > 0);
  network.untilHeight(honest.height + 30, honest);
  expect([honest.fatal, honest.forks]).toEqual([[], []]);
});

it("is documented with the figures of a busy chain", () => {
  const defaults = sampleGenesis(1).parameters;
  const minutesOf = (blocks: number) => Math.floor((blocks * defaults.minBlockMs) / 60_000);
  const page = new URL("../../../../docs/guides/production/trusted-blocks.md", import.meta.url);
  const text = readFileSync(page, "utf8");
  expect(text).toContain(
    `releases a bond after ${minutesOf(defaults.maxEvidenceAgeBlocks)} minutes`,
  );
  expect(text).toContain(`is ${Math.floor(trustPeriodOf(defaults).ms / 60_000)} minutes`);
  const hours = trustPeriodOf({ ...defaults, rulesVersion: 2 }).ms / 3_600_000;
  expect(text).toContain(`is ${Math.floor(hours / 24)} days and ${hours % 24} hours`);
});

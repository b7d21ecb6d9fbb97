// The check knows which payments must still become final, and detects a node that keeps one to itself or holds too many.

import { idsOf, witnessIdOf } from "@timecoin/protocol/crypto/ids";
import type { Block, Transaction, TransactionIds } from "@timecoin/protocol/types/chain";
import { describe, expect, it } from "vitest";
import { chainOf, keyOf, payment, paymentAfter } from "../world/chain.ts";
import { BUSY_CHAIN } from "../world/flood-payments.ts";
import type { Machine } from "../world/machine.ts";
import { Coverage } from "./coverage.ts";
import { Laws } from "./laws.ts";
import { PendingPayments } from "./pending-payments.ts";

const chain = chainOf(4, BUSY_CHAIN);
const spend = (from: number, to = from) => payment(chain, { from, to, outputs: 1 });
const BLOCK_MS = 200;

/** Validator 0 with all of its links, and blocks that `leader` proposes. */
function scene(leader = 1) {
  const subjects = new Set<string>();
  const report = (what: string) => subjects.add(what.split(":")[0] ?? "");
  const payments = new PendingPayments({
    laws: new Laws(chain),
    chain,
    coverage: new Coverage(),
    report,
  });
  const held: TransactionIds[] = [];
  const mempool = { sizeBytes: 0, entries: () => held };
  const peers = chain.nodeIds.slice(1).map((id) => ({ id }));
  const node = { mempool, chain: { nextContext: () => ({ leaderOrder: [0, 1, 2, 3] }) } };
  const machine = { options: { index: 0 }, height: 0, peers, node } as unknown as Machine;
  let height = 0;
  const admit = (tx: Transaction) => {
    held.push(idsOf(tx));
    payments.submitted(tx);
    payments.admitted(machine, tx, true);
  };
  const commit = (...transactions: readonly Transaction[]) => {
    const header = { height: ++height, proposer: keyOf(chain, leader).publicKey };
    const block = { header, transactions } as Block;
    payments.signs(machine, height);
    payments.decided(block);
    payments.commits(machine, block, height * BLOCK_MS);
  };
  return { payments, machine, mempool, admit, commit, reported: () => [...subjects] };
}

describe("an admitted payment", () => {
  it("is pending until it is final, and its child after that", () => {
    const { payments, admit, commit } = scene();
    const [parent, child] = [spend(0), paymentAfter(chain, 0, spend(0))];
    for (const tx of [parent, child]) admit(tx);
    commit(spend(1));
    expect(payments.count).toBe(2);
    commit(parent);
    expect(payments.count).toBe(1);
    commit(child);
    expect(payments.count).toBe(0);
  });

  it("is dropped if a payment that conflicts with its parent is final, or if its process ends", () => {
    const { payments, machine, admit, commit } = scene();
    for (const tx of [spend(0), paymentAfter(chain, 0, spend(0)), spend(1)]) admit(tx);
    commit(spend(0, 5));
    expect(payments.count).toBe(1);
    payments.ended(machine);
    expect(payments.count).toBe(0);
  });

  it("is unsent only from the height that its last forward was for", () => {
    const { payments, machine, admit, commit, reported } = scene();
    admit(spend(0));
    payments.sends(machine, { type: "forwardedTxs", transactions: [spend(0)] });
    for (let height = 1; height <= 3; height++) commit();
    expect(reported()).toEqual([]);
    commit();
    expect(reported()).toEqual(["forwarding"]);
  });

  it.each([
    { forwards: false, announces: false, expected: ["forwarding", "gossip"] },
    { forwards: true, announces: false, expected: ["gossip"] },
    { forwards: true, announces: true, expected: [] },
  ])("that blocks leave out must be sent again: %j", ({ forwards, announces, expected }) => {
    const { payments, machine, admit, commit, reported } = scene();
    const tx = spend(0);
    admit(tx);
    for (let height = 1; height <= 8; height++) {
      if (forwards) payments.sends(machine, { type: "forwardedTxs", transactions: [tx] });
      if (announces && height === 6)
        payments.sends(machine, { type: "txIds", witnessIds: [witnessIdOf(tx)] });
      commit();
    }
    expect(reported()).toEqual(expected);
  });
});

it.each([
  { ahead: 0, blocks: 2 },
  { ahead: 8, blocks: 3 },
])(
  "a payment behind $ahead others is late at block $blocks of its own node",
  ({ ahead, blocks }) => {
    const { admit, commit, reported } = scene(0);
    const older = Array.from({ length: ahead }, (_, wallet) => spend(wallet));
    for (const tx of [...older, spend(ahead)]) admit(tx);
    // The first block may have been built before the admission.
    commit(...older);
    for (let height = 2; height < blocks; height++) commit();
    expect(reported()).toEqual([]);
    commit();
    expect(reported()).toEqual(["inclusion"]);
  },
);

it("a node may neither admit nor hold more than a few blocks", () => {
  const { mempool, admit, commit, reported } = scene();
  for (let wallet = 0; wallet < 32; wallet++) admit(spend(wallet));
  mempool.sizeBytes = 30_000;
  commit();
  expect(reported()).toEqual([]);
  for (let wallet = 32; wallet < 64; wallet++) admit(spend(wallet));
  mempool.sizeBytes = 60_000;
  commit();
  expect(reported()).toEqual(["window", "mempool"]);
});

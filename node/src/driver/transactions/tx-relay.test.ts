import type { Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { txidOf, witnessIdOf } from "@timecoin/protocol/crypto/ids";
import { type IdentifiedTx, identify } from "@timecoin/protocol/ledger/validate-transaction";
import { walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type { HashHex, Transaction } from "@timecoin/protocol/types/chain";
import { type ErrorCode, fail, ok } from "@timecoin/protocol/types/errors";
import { MAX_TX_IDS } from "@timecoin/protocol/types/limits";
import { describe, expect, it } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import { LapsedTransactions } from "../../mempool/lapsed-transactions.ts";
import type { MempoolEntry } from "../../mempool/rate-order.ts";
import type { Peer } from "../../ports.ts";
import type { Outbound } from "../peers/outbound.ts";
import { PeerBook } from "../peers/peer-book.ts";
import type { Arrival } from "./tx-flow.ts";
import { TxRelay } from "./tx-relay.ts";

/** Transaction `i`; the pool below takes whatever it is given, so only its id matters. */
const txOf = (i: number): Transaction => ({
  body: {
    version: 1,
    inputs: [{ txid: new Uint8Array(32), index: i }],
    outputs: [{ value: 1n, address: walletOf(0).address }],
    payload: new Uint8Array(0),
  },
  witnesses: [],
});
/** What a real pool would have checked. */
const entryOf = (tx: Transaction) => ({ ...identify(tx), fee: 0n }) as MempoolEntry;
const idOf = (tx: Transaction): HashHex => toHex(witnessIdOf(tx));

const peerOf = (id: string): Peer => ({
  id,
  nodeKey: new Uint8Array(32),
  role: "full",
  address: `${id}@host:1`,
  outbound: true,
  connectedAtMs: 0,
});

interface WorldOptions {
  /** Why the pool refuses a transaction; undefined: it does not. */
  readonly refuse?: (tx: Transaction) => ErrorCode | undefined;
  /** How many transactions the window has capacity for. */
  readonly capacity?: () => number;
  readonly isFinal?: (txid: Uint8Array) => boolean;
  readonly proposeMs?: number;
  /** All peers are validators. */
  readonly areValidators?: boolean;
  readonly isHeadRecent?: () => boolean;
}

function world(peerCount = 2, options: WorldOptions = {}) {
  const {
    refuse,
    capacity = () => Infinity,
    isFinal = () => false,
    isHeadRecent = () => true,
  } = options;
  const clock = new VirtualClock();
  const { nodeKey } = peerOf("any");
  const peers = new PeerBook(
    options.areValidators ? [{ publicKey: nodeKey, nodeKey, power: 1 }] : [],
  );
  const all = Array.from({ length: peerCount }, (_, i) => peerOf(`p${i}`));
  for (const peer of all) peers.connected(peer);
  const sent: { to: string; message: Message }[] = [];
  const outbound: Pick<Outbound, "to"> = {
    to: (to, message) => {
      sent.push({ to, message });
      return true;
    },
  };
  const held = new Map<HashHex, MempoolEntry>();
  const pool = {
    get size() {
      return held.size;
    },
    lapsed: new LapsedTransactions(),
    has: (id: HashHex) => held.has(id),
    get: (id: HashHex) => held.get(id),
    admit: ({ tx }: IdentifiedTx) => {
      if (held.has(idOf(tx))) return fail("TX_KNOWN", "known");
      const refusal = refuse?.(tx);
      if (refusal !== undefined) return fail(refusal, "refused");
      const entry = entryOf(tx);
      held.set(idOf(tx), entry);
      return ok(entry);
    },
  };
  const metrics = new RecordedMetrics();
  const arrivals: Arrival[] = [];
  const refusedFrom = new Set<string>();
  const flow = {
    admitted: (_entry: MempoolEntry, arrival: Arrival) => void arrivals.push(arrival),
    pullLimit: (_peerId: string, senders: number) => Math.ceil(capacity() / senders),
    takesForwarded: () => capacity() > 0,
    refusedForwarded: (peerId: string) => void refusedFrom.add(peerId),
  };
  const penalized: string[] = [];
  const charges: { peer: string; holdMs: number; points: number }[] = [];
  const ahead: Transaction[] = [];
  const verifyAhead = (all: readonly IdentifiedTx[]) => void ahead.push(...all.map(({ tx }) => tx));
  const relay = new TxRelay({
    ruleWatch: { areRulesSettled: true },
    chain: { head: { height: 0 }, validators: [] },
    core: { proposeMs: options.proposeMs ?? 300 },
    clock,
    transport: { queuedBytes: () => 0 },
    outbound,
    peers,
    pool: { ...pool, verifyAhead },
    metrics,
    penalize: ({ id }, penalty) => {
      if (penalty.severity === "violation") penalized.push(id);
      else charges.push({ peer: id, holdMs: 0, points: penalty.points });
    },
    delayWork: ({ id }, holdMs) => charges.push({ peer: id, holdMs, points: 0 }),
    isFinal,
    isHeadRecent,
    flow,
  });
  /** Takes bodies to the end. */
  const receive = (peer: Peer, transactions: readonly Transaction[]): void => {
    const work = relay.received(peer, transactions);
    while (work() !== undefined);
  };
  /** How many ids each message of a kind named, by peer. */
  const idsSent = (type: "txIds" | "getTxs") =>
    sent.flatMap(({ to, message }) =>
      message.type === type ? [[to, message.witnessIds.length] as const] : [],
    );
  return {
    clock,
    peers,
    all,
    sent,
    held,
    metrics,
    relay,
    receive,
    penalized,
    charges,
    ahead,
    idsSent,
    arrivals,
    refusedFrom,
  };
}

const first = (peers: readonly Peer[]): Peer => peers[0] ?? peerOf("none");
const second = (peers: readonly Peer[]): Peer => peers[1] ?? peerOf("none");

describe("TxRelay", () => {
  it("responds to a submission with the txid, or with why not", () => {
    const { relay } = world();
    expect(relay.submit(txOf(0))).toEqual({ ok: true, value: txidOf(txOf(0).body) });
    expect(relay.submit(txOf(0))).toMatchObject({ code: "TX_KNOWN" });
  });

  it("has a validator's new transactions verified ahead, one response's worth, and no untrusted peer's", () => {
    const txs = Array.from({ length: 300 }, (_, i) => txOf(i));
    const [validators, untrustedPeers] = [world(1, { areValidators: true }), world(1)];
    for (const { relay, receive, all } of [validators, untrustedPeers]) {
      relay.submit(txOf(0));
      receive(first(all), txs);
    }
    expect(validators.ahead).toEqual(txs.slice(1, 250));
    expect([...validators.held.keys()]).toEqual(txs.map(idOf));
    expect(untrustedPeers.ahead).toEqual([]);
  });

  it("requests no more than the window has capacity for, and the rest after a commit", () => {
    let capacity = 0;
    const { relay, all, idsSent } = world(2, { capacity: () => capacity });
    const ids = (from: number) => Array.from({ length: 50 }, (_, i) => witnessIdOf(txOf(from + i)));
    relay.announced(first(all), ids(0));
    relay.announced(second(all), ids(50));
    expect(idsSent("getTxs")).toEqual([]);
    capacity = 20;
    relay.committed({ txids: [], ids: [] });
    expect(idsSent("getTxs")).toEqual([
      ["p0", 10],
      ["p1", 10],
    ]);
  });

  it("admits forwarded transactions while the window has capacity, and counts the rest", () => {
    const capacity = (): number => 2 - held.size;
    const { relay, all, held, arrivals, metrics } = world(1, { areValidators: true, capacity });
    const work = relay.forwarded(first(all), [0, 1, 2, 3, 4].map(txOf));
    while (work() !== undefined);
    expect([...held.keys()]).toEqual([idOf(txOf(0)), idOf(txOf(1))]);
    expect(arrivals).toEqual([0, 1].map(() => ({ by: "forwarding", peerId: "p0" })));
    expect(metrics.value("p2p_dropped_total", { reason: "window" })).toBe(3);
  });

  it("drops requested transactions once they have filled the window, without a penalty", () => {
    const { relay, receive, all, held, charges } = world(1, {
      capacity: () => (held.size === 0 ? 3 : 0),
    });
    const txs = [0, 1, 2].map(txOf);
    relay.announced(first(all), txs.map(witnessIdOf));
    receive(first(all), txs);
    expect([held.size, charges]).toEqual([1, []]);
  });

  it("reports a validator that forwards transactions with unknown inputs", () => {
    const { relay, all, refusedFrom } = world(1, {
      areValidators: true,
      refuse: () => "TX_INPUT_MISSING",
    });
    const work = relay.forwarded(first(all), [txOf(0)]);
    while (work() !== undefined);
    expect([...refusedFrom]).toEqual(["p0"]);
  });

  it("stops at the first forged transaction that a validator forwards, and closes its link", () => {
    const [forged, valid] = [txOf(0), txOf(1)];
    const { relay, all, held, penalized } = world(1, {
      areValidators: true,
      refuse: (tx) => (tx === forged ? "TX_SIGNATURE" : undefined),
    });
    const work = relay.forwarded(first(all), [forged, valid]);
    while (work() !== undefined);
    expect([penalized, held.size]).toEqual([["p0"], 0]);
  });

  it("asks one peer for what it lacks, and the next one when the first has not responded", () => {
    const { clock, relay, all, idsSent, held } = world();
    const [known, unknown] = [txOf(0), txOf(1)];
    held.set(idOf(known), entryOf(known));
    const ids = [witnessIdOf(known), witnessIdOf(unknown)];
    relay.announced(first(all), ids);
    relay.announced(second(all), ids);
    expect(idsSent("getTxs")).toEqual([["p0", 1]]);
    clock.advance(1_999);
    relay.announced(second(all), ids);
    relay.onTick();
    expect(idsSent("getTxs").length).toBe(1);
    clock.advance(1);
    relay.onTick();
    expect(idsSent("getTxs")).toEqual([
      ["p0", 1],
      ["p1", 1],
    ]);
  });

  it("takes a body once, and only if it asked for it", () => {
    const { relay, receive, all, held, metrics } = world();
    const [asked, unasked] = [txOf(0), txOf(1)];
    relay.announced(first(all), [witnessIdOf(asked)]);
    receive(second(all), [asked]);
    expect(held.size).toBe(0);
    receive(first(all), [asked, unasked, asked]);
    expect([...held.keys()]).toEqual([idOf(asked)]);
    expect(metrics.value("p2p_dropped_total", { reason: "unsolicited" })).toBe(3);
    expect(metrics.value("mempool_admitted_total", { source: "peer" })).toBe(1);
  });

  it("has an untrusted peer asked for a hundred at once, and remembers a thousand of what it announces", () => {
    const { clock, relay, all, idsSent, metrics } = world();
    for (let i = 0; i < 3; i++) {
      const ids = Array.from({ length: MAX_TX_IDS }, (_, j) => witnessIdOf(txOf(i * 1_000 + j)));
      relay.announced(first(all), ids);
    }
    expect(idsSent("getTxs")).toEqual([["p0", 100]]);
    for (let i = 0; i < 100; i++) {
      clock.advance(2_000);
      relay.onTick();
    }
    const total = idsSent("getTxs").reduce((sum, [, count]) => sum + count, 0);
    expect(total).toBeLessThanOrEqual(1_200);
    expect(metrics.value("p2p_dropped_total", { reason: "txIdsQuota" })).toBe(3_000 - total);
  });

  it("asks for a payment at once, whatever others announce that they do not have", () => {
    const { relay, receive, all, held } = world(20);
    for (const byzantine of all.slice(1)) {
      for (let i = 0; i < 5; i++) {
        const ids = Array.from({ length: MAX_TX_IDS }, (_, j) =>
          sha256(Uint8Array.of(all.indexOf(byzantine), i, j & 255, j >> 8)),
        );
        relay.announced(byzantine, ids);
      }
    }
    const payment = txOf(1);
    relay.announced(first(all), [witnessIdOf(payment)]);
    receive(first(all), [payment]);
    expect(held.has(idOf(payment))).toBe(true);
  });

  it("lets the work of a peer that does not deliver wait, and charges it if it goes on announcing", () => {
    const { clock, relay, all, charges } = world();
    const ids = Array.from({ length: 60 }, (_, i) => witnessIdOf(txOf(i)));
    const check = (afterMs: number): void => {
      clock.advance(afterMs);
      relay.onTick();
    };
    relay.announced(first(all), ids);
    check(2_000);
    expect(charges).toEqual([{ peer: "p0", holdMs: 300, points: 0 }]);
    // A peer that says nothing may be cut off.
    check(60_000);
    expect(charges.length).toBe(1);
    relay.announced(first(all), [witnessIdOf(txOf(61))]);
    check(7_999);
    expect(charges.filter(({ points }) => points > 0)).toEqual([]);
    check(1);
    expect(charges.at(-1)).toEqual({ peer: "p0", holdMs: 0, points: 15 });
    check(60_000);
    expect(charges.filter(({ points }) => points > 0).length).toBe(1);
  });

  it("asks an untrusted peer nothing else while it owes a response, for ten seconds", () => {
    const { clock, relay, all, idsSent } = world();
    relay.announced(
      first(all),
      Array.from({ length: 1_000 }, (_, i) => witnessIdOf(txOf(i))),
    );
    for (let passedMs = 0; passedMs < 29_500; passedMs += 500) {
      clock.advance(500);
      relay.onTick();
    }
    expect(idsSent("getTxs")).toEqual([
      ["p0", 100],
      ["p0", 100],
      ["p0", 100],
    ]);
  });

  it("takes what comes late, and charges nobody who is only slow", () => {
    const { clock, relay, receive, all, held, sent, charges } = world(1);
    const LATE_MS = 9_000;
    const tick = (forMs: number): void => {
      for (let i = 0; i < forMs / 500; i++) {
        clock.advance(500);
        relay.onTick();
      }
    };
    let answered = 0;
    for (let i = 0; i < 60; i++) {
      relay.announced(
        first(all),
        Array.from({ length: 100 }, (_, j) => witnessIdOf(txOf(100 * i + j))),
      );
      tick(LATE_MS);
      // It answers every request, each 9 s after it was put or later.
      const requests = sent.flatMap(({ message }) => (message.type === "getTxs" ? [message] : []));
      for (const { witnessIds } of requests.slice(answered)) {
        const wanted = new Set(witnessIds.map(toHex));
        const bodies = Array.from({ length: 100 * (i + 1) }, (_, n) => txOf(n));
        receive(
          first(all),
          bodies.filter((tx) => wanted.has(idOf(tx))),
        );
      }
      answered = requests.length;
    }
    expect(held.size).toBeGreaterThan(5_000);
    expect(charges.filter(({ points }) => points > 0)).toEqual([]);
  });

  it("forgives who has brought something the next hundred", () => {
    const { clock, relay, receive, all, charges } = world();
    relay.announced(first(all), [witnessIdOf(txOf(0))]);
    receive(first(all), [txOf(0)]);
    const points: number[] = [];
    for (let i = 0; i < 3; i++) {
      relay.announced(
        first(all),
        Array.from({ length: 100 }, (_, j) => sha256(Uint8Array.of(i, j))),
      );
      clock.advance(2_000);
      relay.onTick();
      relay.announced(first(all), []);
      clock.advance(8_000);
      relay.onTick();
      points.push(charges.reduce((sum, each) => sum + each.points, 0));
    }
    expect(points).toEqual([0, 25, 50]);
  });

  it.each([
    ["by a node that lags", { isHeadRecent: () => false }],
    ["for what is in the chain already", { isFinal: () => true }],
  ])("charges nobody %s", (_, options) => {
    const { relay, receive, all, charges } = world(2, {
      refuse: () => "TX_INPUT_MISSING",
      ...options,
    });
    const txs = Array.from({ length: 100 }, (_, i) => txOf(i));
    relay.announced(first(all), txs.map(witnessIdOf));
    receive(first(all), txs);
    expect(charges.filter(({ points }) => points > 0)).toEqual([]);
    const stale = world(2, { refuse: () => "TX_INPUT_MISSING" });
    stale.relay.announced(first(stale.all), txs.map(witnessIdOf));
    stale.receive(first(stale.all), txs);
    expect(stale.charges.reduce((sum, { points }) => sum + points, 0)).toBe(12);
  });

  it("asks for nothing that is final, and charges nobody for it", () => {
    const { clock, relay, all, idsSent, charges } = world();
    relay.announced(first(all), [witnessIdOf(txOf(0))]);
    relay.committed({ txids: [], ids: [idOf(txOf(0)), idOf(txOf(1))] });
    relay.announced(second(all), [witnessIdOf(txOf(1))]);
    clock.advance(2_000);
    relay.onTick();
    expect(idsSent("getTxs")).toEqual([["p0", 1]]);
    expect(charges).toEqual([]);
  });

  it("asks again for what a response had no capacity for", () => {
    const { relay, receive, all, held, idsSent } = world();
    relay.announced(first(all), [witnessIdOf(txOf(0)), witnessIdOf(txOf(1))]);
    receive(first(all), [txOf(0)]);
    expect(idsSent("getTxs")).toEqual([
      ["p0", 2],
      ["p0", 1],
    ]);
    receive(first(all), [txOf(1)]);
    expect(held.size).toBe(2);
  });

  it("closes the link of a peer that passes on what nobody may pass on", () => {
    const { relay, receive, all, penalized } = world(2, { refuse: () => "TX_SIGNATURE" });
    relay.announced(first(all), [witnessIdOf(txOf(0))]);
    receive(first(all), [txOf(0)]);
    expect(penalized).toEqual(["p0"]);
  });

  it.each([
    ["an untrusted peer at its height", false, 0, ["p0"]],
    ["no peer that is ahead", false, 1, []],
    ["no validator", true, 0, []],
  ])("blames %s for a fee that other rules may allow", (_case, areValidators, height, blamed) => {
    const refuse = () => "TX_FEE_TOO_LOW" as const;
    const { relay, receive, all, peers, penalized } = world(2, { refuse, areValidators });
    Object.assign(peers.get("p0") ?? {}, { height });
    relay.announced(first(all), [witnessIdOf(txOf(0))]);
    receive(first(all), [txOf(0)]);
    expect(penalized).toEqual(blamed);
  });

  it.each([
    "TX_EXPIRED",
    "TX_EXPIRY_TOO_LATE",
    "TX_PAYMENT_ID_USED",
    "TX_PAYMENT_PENDING",
    "TX_VERSION",
  ] as const)("penalizes no peer that is a block ahead for %s, nor for the descendants", (code) => {
    const family = [txOf(0)];
    while (family.length < 100) {
      const { body } = family.at(-1) as Transaction;
      family.push({ body: { ...body, inputs: [{ txid: txidOf(body), index: 0 }] }, witnesses: [] });
    }
    const refuse = (tx: Transaction) => (tx === family[0] ? code : "TX_INPUT_MISSING");
    const { relay, receive, all, peers, penalized, charges } = world(2, { refuse });
    Object.assign(peers.get("p0") ?? {}, { height: 1 });
    relay.announced(first(all), family.map(witnessIdOf));
    receive(first(all), family);
    expect([penalized, charges.filter(({ points }) => points > 0)]).toEqual([[], []]);
  });

  it("closes no link for what only the chain's state refuses", () => {
    const { relay, receive, all, penalized } = world(2, { refuse: () => "TX_CONFLICT" });
    relay.announced(first(all), [witnessIdOf(txOf(0))]);
    receive(first(all), [txOf(0)]);
    expect(penalized).toEqual([]);
  });

  it("keeps a child that comes before its parent, and takes it in after it", () => {
    const parent = txOf(0);
    const child = {
      ...txOf(1),
      body: { ...txOf(1).body, inputs: [{ txid: txidOf(parent.body), index: 0 }] },
    };
    const { relay, receive, all, held } = world(2, {
      refuse: (tx) => (tx === child && !held.has(idOf(parent)) ? "TX_INPUT_MISSING" : undefined),
    });
    relay.announced(first(all), [witnessIdOf(child)]);
    receive(first(all), [child]);
    expect(held.size).toBe(0);
    relay.submit(parent);
    expect([...held.keys()]).toEqual([idOf(parent), idOf(child)]);
  });

  it("takes a child in when its parent came in a block", () => {
    const parent = txOf(0);
    let isParentFinal = false;
    const child = {
      ...txOf(1),
      body: { ...txOf(1).body, inputs: [{ txid: txidOf(parent.body), index: 0 }] },
    };
    const { relay, receive, all, held } = world(2, {
      refuse: () => (isParentFinal ? undefined : "TX_INPUT_MISSING"),
    });
    relay.announced(first(all), [witnessIdOf(child)]);
    receive(first(all), [child]);
    isParentFinal = true;
    relay.committed({ txids: [txidOf(parent.body)], ids: [idOf(parent)] });
    expect([...held.keys()]).toEqual([idOf(child)]);
  });

  it("responds with what it has, within the size of one response", () => {
    const { relay, all, held, sent } = world();
    const large = (i: number): Transaction => {
      const tx = txOf(i);
      return { ...tx, body: { ...tx.body, payload: new Uint8Array(1024) } };
    };
    const txs = Array.from({ length: 1_000 }, (_, i) => large(i));
    for (const tx of txs) held.set(idOf(tx), entryOf(tx));
    relay.requested(first(all), [new Uint8Array(32), ...txs.map(witnessIdOf)]);
    const bodies = sent.flatMap(({ message }) =>
      message.type === "txs" ? message.transactions : [],
    );
    expect(bodies).toEqual(txs);
    sent.length = 0;
    const twice = [...txs, ...txs].map(witnessIdOf);
    relay.requested(first(all), twice);
    const second = sent.flatMap(({ message }) =>
      message.type === "txs" ? message.transactions : [],
    );
    expect(second.length).toBeGreaterThan(1_000);
    expect(second.length).toBeLessThan(2_000);
  });

  it("says nothing to a request for what it lacks", () => {
    const { relay, all, sent } = world();
    relay.requested(first(all), [new Uint8Array(32)]);
    expect(sent).toEqual([]);
  });
});

describe("a block that overtakes a response", () => {
  const blockOf = (...txs: readonly Transaction[]) => ({
    txids: txs.map(({ body }) => txidOf(body)),
    ids: txs.map(idOf),
  });

  it("does not hold up the peer that responds", () => {
    const [taken, left] = [txOf(0), txOf(1)];
    const { relay, all, receive, charges, held } = world(1, {
      refuse: (tx) => (tx === taken ? "TX_INPUT_MISSING" : undefined),
    });
    relay.announced(first(all), [taken, left].map(witnessIdOf));
    relay.committed(blockOf(taken));
    receive(first(all), [taken, left]);
    expect(charges).toEqual([]);
    expect([...held.keys()]).toEqual([idOf(left)]);
  });

  it("ends the request, so that the next one is asked at once", () => {
    const { relay, all, idsSent } = world(1);
    relay.announced(first(all), [txOf(0), txOf(1)].map(witnessIdOf));
    relay.announced(first(all), [witnessIdOf(txOf(2))]);
    relay.committed(blockOf(txOf(0)));
    expect(idsSent("getTxs")).toEqual([["p0", 2]]);
    relay.committed(blockOf(txOf(1)));
    expect(idsSent("getTxs")).toEqual([
      ["p0", 2],
      ["p0", 1],
    ]);
  });
});

it.each([
  { proposeMs: 300, areValidators: true, waitMs: 2_000 },
  { proposeMs: 3_000, areValidators: true, waitMs: 12_000 },
  { proposeMs: 3_000, areValidators: false, waitMs: 2_000 },
])(
  "asks the next peer after $waitMs ms: T_propose $proposeMs, validators $areValidators",
  (given) => {
    const { relay, all, clock, idsSent } = world(2, given);
    for (const peer of all) relay.announced(peer, [witnessIdOf(txOf(0))]);
    clock.advance(given.waitMs - 1);
    relay.onTick();
    expect(idsSent("getTxs")).toHaveLength(1);
    clock.advance(1);
    relay.onTick();
    expect(idsSent("getTxs")).toHaveLength(2);
  },
);

it("takes the late response of a validator, and does not let its work wait", () => {
  const { relay, receive, all, clock, held, charges } = world(1, { areValidators: true });
  relay.announced(first(all), [witnessIdOf(txOf(0))]);
  clock.advance(2_000);
  relay.onTick();
  receive(first(all), [txOf(0)]);
  expect([...held.keys()]).toEqual([idOf(txOf(0))]);
  expect(charges).toEqual([]);
});

it.each([
  { areValidators: true, holds: 0 },
  { areValidators: false, holds: 1 },
])(
  "holds $holds times for a body that became final long ago: validator $areValidators",
  (given) => {
    const { relay, receive, all, charges } = world(1, {
      areValidators: given.areValidators,
      refuse: () => "TX_INPUT_MISSING",
      isFinal: () => true,
    });
    relay.announced(first(all), [witnessIdOf(txOf(0))]);
    receive(first(all), [txOf(0)]);
    expect(charges).toHaveLength(given.holds);
  },
);

// Whatever one partner lists or does, the other validators link again within seconds, and a node
// that does not know the validators reaches the honest ones. The clock and the network are virtual.
import { Socket } from "node:net";
import type { PeerAddress } from "@timecoin/runtime/peer-address";
import { describe, expect, it } from "vitest";
import { SeededRandom } from "../../../test/memory/seeded-random.ts";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { AddressBook } from "./addresses/address-book.ts";
import { Dialler } from "./addresses/dialler.ts";
import { type NameServers, withDirectLookup } from "./addresses/direct-lookup.ts";
import { DialNames } from "./addresses/host-lookup.ts";
import { parsePeerList } from "./addresses/peer-list.ts";
import { PendingHandshakes } from "./admission/pending-handshakes.ts";
import { ipGrouping } from "./ip-groups.ts";
import { DEFAULT_PEER_LIMITS as limits } from "./limits.ts";

const idOf = (number: number): string => number.toString(16).padStart(40, "0");
const HONEST = idOf(999);
const AGAIN = Object.assign(new Error("no answer"), { code: "EAI_AGAIN" });

type Conduct = "names hang" | "handshakes hang" | "packets are dropped" | "nodes are live";
const DIAL_MS = { "handshakes hang": 30_000, "packets are dropped": 5_000, "nodes are live": 5 };

const nameServers = (): NameServers => ({
  resolve4: (name, reply) => (name === "honest" ? reply(null, ["192.0.2.1"]) : undefined),
  resolve6: () => {},
  cancel: () => {},
});

/** A validator whose file lists the partner's nodes, and then the honest one. */
function open(conduct: Conduct, nodes: number, validators: ReadonlySet<string>) {
  const clock = new VirtualClock();
  const book = new AddressBook({
    selfId: idOf(1000),
    limits,
    isProtected: () => true,
    groupOfHost: String,
  });
  for (const id of [...Array.from({ length: nodes }, (_, i) => idOf(i)), HONEST]) {
    const host = id === HONEST ? "honest" : "hostile";
    book.configure({ id, host, port: 1, text: `${id}@${host}:1` }, { isFromFile: true });
  }
  const names = new DialNames(limits, (name, _, reply) => {
    if (name === "honest") clock.startTimer(1, () => reply(null, "192.0.2.1", 4));
    else clock.startTimer(10_000, () => reply(AGAIN, ""));
  });
  const links = new Set<string>();
  const dial = ({ id, host }: PeerAddress): void => {
    const name = names.begin(true, true, { isOnlyListed: !validators.has(id), clock, nameServers });
    const end = (isLinked: boolean): void => {
      deadline.cancel();
      name.end();
      if (isLinked) dialler.linked(id, "session");
      if (isLinked) links.add(id);
      dialler.dialled(id, isLinked ? "group" : undefined);
    };
    const deadline = clock.startTimer(limits.nameTimeoutMs + 1, () => end(false));
    if (id === HONEST || conduct === "names hang")
      name.options.lookup(host, {}, (error) => end(error === null));
    else clock.startTimer(DIAL_MS[conduct], () => end(conduct === "nodes are live"));
  };
  const dialler: Dialler = new Dialler({
    book,
    clock,
    random: new SeededRandom(1),
    limits,
    isValidator: true,
    outboundLinks: () => links.size,
    listedLinks: () => links.size,
    isProtected: (id) => validators.has(id),
    comingLeaders: () => [],
    lacksQuorum: () => !links.has(HONEST),
    isGroupFull: () => false,
    bannedUntil: () => undefined,
    dial,
  });
  dialler.start();
  const lose = (id: string): void => {
    if (links.delete(id)) dialler.unlinked(id);
  };
  return { clock, links, lose };
}

describe.each<Conduct>(["names hang", "handshakes hang", "packets are dropped", "nodes are live"])(
  "a partner lists 99 nodes whose %s",
  (conduct) => {
    it.each([
      { own: 0, withinMs: 500 },
      { own: 1, withinMs: 1_500 },
      { own: 33, withinMs: 6_000 },
    ])("$own of them validators: a link returns in $withinMs ms", ({ own, withinMs }) => {
      const validators = new Set([HONEST, ...Array.from({ length: own }, (_, i) => idOf(i))]);
      const { clock, links, lose } = open(conduct, 99, validators);
      clock.advance(6_000);
      for (let round = 0; round < 4; round++) {
        expect(links.has(HONEST)).toBe(true);
        clock.advance(11_000);
        for (const id of links) lose(id);
        clock.advance(withinMs);
      }
      expect(links.has(HONEST)).toBe(true);
    });

    it("a node that knows no validator reaches the honest one", () => {
      const { clock, links } = open(conduct, 99, new Set());
      clock.advance(27_000);
      expect(links.has(HONEST)).toBe(true);
    });
  },
);

it("admits a validator although the partner's addresses have used up all handshakes", () => {
  const pending = new PendingHandshakes({
    limits,
    clock: new VirtualClock(),
    groupsOf: ipGrouping(undefined),
    isExpected: () => true,
    isAssured: ({ address }) => ["192.0.2.1", "10.0.0.1"].includes(address),
    banOf: () => undefined,
    dropped: () => {},
  });
  const knock = (value: string) => {
    const entered = pending.enter(Object.defineProperty(new Socket(), "remoteAddress", { value }));
    return (
      entered.ok && { isReserved: entered.value.isReserved, begins: pending.begin(entered.value) }
    );
  };
  for (let i = 0; i < 400; i++) knock(`10.${i % 50}.0.1`);
  expect(knock("192.0.2.2")).toEqual({ isReserved: false, begins: false });
  expect(knock("10.0.0.1")).toMatchObject({ begins: false });
  expect(knock("192.0.2.1")).toEqual({ isReserved: true, begins: true });
});

it.each([
  { v6: ["2001:db8::1"], answer: [{ address: "2001:db8::1", family: 6 }] },
  { v6: [], answer: AGAIN },
])("answers once when the name servers have only $v6", ({ v6, answer }) => {
  const clock = new VirtualClock();
  const { lookup } = withDirectLookup(
    (_name, _options, reply) => reply(AGAIN, ""),
    clock,
    () => ({
      resolve4: (_, reply) => reply(new Error("no data"), []),
      resolve6: (_, reply) => reply(null, v6),
      cancel: () => {},
    }),
  );
  const answers: unknown[] = [];
  lookup("name", { all: true }, (error, found) => answers.push(error ?? found));
  clock.advance(5_000);
  expect(answers).toEqual([answer]);
});

it.each(["999.999.999.999", "1.2.3", "a_b"])("refuses %s in the file, as entries do", (host) => {
  const { peers, badLines } = parsePeerList(
    `${HONEST}@${host}:1\n${idOf(1)}@a:1 advertise=${host}:1`,
  );
  expect(badLines).toHaveLength(2);
  expect(peers.flatMap(({ address }) => address ?? [])).toEqual([]);
});

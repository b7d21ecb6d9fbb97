import { afterEach, beforeEach, expect, it } from "vitest";
import { logged, until, WsNodes, type WsTestNode } from "../../../test/ws-nodes.ts";
import { parsePeerList } from "./addresses/peer-list.ts";

let nodes: WsNodes;
beforeEach(() => {
  nodes = new WsNodes();
});
afterEach(() => nodes.closeAll());

const list = ({ transport }: WsTestNode, ...lines: readonly string[]): void =>
  transport.setListedPeers(parsePeerList(lines.join("\n")).peers);

const hasLink = (from: WsTestNode, to: WsTestNode): boolean =>
  from.transport.peers().some(({ id }) => id === to.id);

const linked = (a: WsTestNode, b: WsTestNode): Promise<void> =>
  until(() => hasLink(a, b) && hasLink(b, a), "linked");

const hostPortOf = ({ address }: WsTestNode): string => address.slice(41);

async function started(...args: Parameters<WsNodes["node"]>): Promise<WsTestNode> {
  const node = await nodes.node(...args);
  node.start();
  return node;
}

/** An address of node `seed` at which it no longer listens, and the node at its new one. */
async function moved(seed: number, options: Parameters<WsNodes["node"]>[1] = {}) {
  const old = await nodes.node(seed);
  const node = await started(seed, { ...options, port: 0 });
  await old.stop();
  return { oldAddress: old.address, node };
}

it("dials a peer that is added, and the file's address instead of the configuration's", async () => {
  const { oldAddress, node: b } = await moved(2);
  const a = await started(1, { peers: [oldAddress] });
  const c = await started(3);
  await until(() => logged(a, "PEER_UNREACHABLE") !== undefined, "the old address fails");
  list(a, b.address, c.address);
  await Promise.all([linked(a, b), linked(a, c)]);
  // The configuration's address returns, and still protects the link.
  list(a);
  expect(a.transport.known()).toEqual([oldAddress]);
  expect(a.transport.peers().map(({ id }) => id)).toEqual([b.id]);
});

it("keeps the link of a peer that moves, and dials its new address afterwards", async () => {
  const [a, b] = [await started(1), await started(2)];
  list(a, b.address);
  await linked(a, b);
  const next = await started(2, { port: 0 });
  list(a, next.address);
  expect(hasLink(a, b)).toBe(true);
  await b.stop();
  await linked(a, next);
});

it("protects a listed node id, and limits it like any other once it is removed", async () => {
  const a = await started(1, { limits: { maxPerIp: 1 } });
  const untrusted = await started(2, { peers: [a.address] });
  await linked(a, untrusted);
  const partner = await started(3, { peers: [a.address] });
  await until(() => logged(partner, "PEER_TOO_MANY") !== undefined, "refused");
  list(a, partner.id);
  await linked(a, partner);
  const refusals = () => partner.log.filter(({ code }) => code === "PEER_TOO_MANY").length;
  const before = refusals();
  list(a);
  await until(() => refusals() > before, "refused again");
  expect(a.transport.peers().map(({ id }) => id)).toEqual([untrusted.id]);
});

it("keeps the link of a validator that is removed", async () => {
  const [a, b] = [await started(1), await started(2)];
  list(a, b.address);
  await linked(a, b);
  a.transport.protect(a.transport.peers().map(({ nodeKey }) => nodeKey));
  list(a);
  expect(hasLink(a, b)).toBe(true);
  expect(a.transport.known()).toEqual([]);
});

it("advertises its own line, in new hellos and over the links that it has", async () => {
  const a = await started(1, { advertise: "127.0.0.1:1" });
  const b = await started(2, { peers: [a.address], limits: { targetPeers: 0 } });
  const c = await started(3, { limits: { targetPeers: 0 } });
  list(a, c.address);
  await Promise.all([linked(a, b), linked(a, c)]);
  expect(c.transport.known()).toEqual([`${a.id}@127.0.0.1:1`]);
  list(a, c.address, a.address);
  c.transport.learn(a.transport.known().slice(0, 1), a.id);
  expect(c.transport.known()).toEqual([a.address]);
  const d = await started(4, { limits: { targetPeers: 0 } });
  list(a, a.address, d.address);
  await linked(a, d);
  expect(d.transport.known()).toEqual([a.address]);
});

it("reaches a listed peer at the address that it gave, while its line is outdated", async () => {
  const a = await started(1);
  const { oldAddress, node: b } = await moved(2, { limits: { targetPeers: 0 } });
  list(a, oldAddress);
  list(b, b.address, a.address);
  await linked(a, b);
  // Now only a dials.
  list(b, b.address);
  await until(() => a.transport.peers()[0]?.outbound === true, "a has dialled");
  expect(a.transport.peers()[0]?.address).toBe(b.address);
});

it("dials the first address of a line, and passes on only the advertised one", async () => {
  const { oldAddress: outside, node: b } = await moved(2);
  const a = await started(1);
  const line = `${b.id}@${hostPortOf(b)} advertise=${outside.slice(41)}`;
  list(b, line);
  list(a, line);
  await linked(a, b);
  expect(a.transport.peers()[0]?.address).toBe(b.address);
  expect(a.transport.known()).toEqual([outside]);
  expect(b.transport.known()).toEqual([outside]);
});

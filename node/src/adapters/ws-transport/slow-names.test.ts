// A name server that is slow delays links. It must not prevent them.
import type { LookupFunction } from "node:net";
import { afterEach, expect, it } from "vitest";
import { identityOf, logged, until, WsNodes } from "../../../test/ws-nodes.ts";

const nodes = new WsNodes();
afterEach(() => nodes.closeAll());

const HANDSHAKE_MS = 1_000;

it("links to a peer whose name takes longer than a handshake may", async () => {
  // The delay is the fault under test. The test itself waits for the link.
  const slow: LookupFunction = (_name, _options, reply) => {
    setTimeout(() => reply(null, [{ address: "127.0.0.1", family: 4 }]), HANDSHAKE_MS + 200);
  };
  const listener = await nodes.listening();
  const dialler = await nodes.node(2, {
    peers: [listener.address.replace("127.0.0.1", "slow.example")],
    lookup: slow,
    limits: { handshakeTimeoutMs: HANDSHAKE_MS },
  });
  dialler.start();
  await until(() => dialler.transport.peers().length === 1, "the link");
});

it("gives up on a name that never resolves, and reports the name as the reason", async () => {
  const dialler = await nodes.node(3, {
    peers: [`${"a".repeat(40)}@dead.example:24100`],
    lookup: () => {},
    limits: { nameTimeoutMs: 50 },
  });
  dialler.start();
  await until(() => logged(dialler, "PEER_UNREACHABLE") !== undefined, "the failed dial");
  expect(JSON.stringify(logged(dialler, "PEER_UNREACHABLE"))).toContain("no address within 50 ms");
});

it("keeps dial slots free, whatever names an untrusted peer advertises for validators", async () => {
  const [untrusted, reachable] = [await nodes.listening(), await nodes.node(4)];
  reachable.start();
  const dialler = await nodes.node(5, {
    peers: [untrusted.address],
    lookup: () => {},
    limits: { maxDialing: 2, nameTimeoutMs: 3_600_000 },
  });
  const absent = [identityOf(6), identityOf(7)];
  dialler.transport.protect([...absent, reachable.identity].map(({ nodeKey }) => nodeKey));
  dialler.start();
  await until(() => dialler.transport.peers().length === 1, "the link to the untrusted peer");
  const dead = absent.map(({ nodeId }) => `${nodeId}@dead.example:24100`);
  dialler.transport.learn(dead, untrusted.identity.nodeId);
  dialler.transport.learn([reachable.address], untrusted.identity.nodeId);
  await until(() => dialler.transport.peers().length === 2, "the link to the validator");
});

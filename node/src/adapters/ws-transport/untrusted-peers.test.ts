// Untrusted peers against real transports on loopback: the honest nodes are at 127.0.0.1,
// and the attackers appear to come from 127.1.x.y and up.

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { closeCode, helloOf, rawPeer } from "../../../test/raw-peer.ts";
import { connectFrom } from "../../../test/source-address.ts";
import { logged, until, WsNodes, type WsTestNode } from "../../../test/ws-nodes.ts";
import { openNodeIdentity } from "./handshake/node-identity.ts";

const BANNED = 4008;

describe("untrusted peers", () => {
  const nodes = new WsNodes();
  const closers: (() => void)[] = [];
  afterEach(async () => {
    for (const close of closers.splice(0)) close();
    await nodes.closeAll();
  });

  /** A linked untrusted peer with a fresh key. */
  const untrusted = async (node: WsTestNode, address: string, hello = helloOf()) => {
    const identity = openNodeIdentity(randomBytes(32));
    const { port } = node.transport;
    const peer = await rawPeer(port, identity, hello, { socket: connectFrom(address, port) });
    closers.push(() => peer.ws.terminate());
    return { ...peer, identity };
  };

  /** A connection that stays silent once TCP is established. */
  const silent = async (node: WsTestNode, address: string): Promise<Socket> => {
    const socket = connectFrom(address, node.transport.port);
    socket.on("error", () => socket.destroy());
    closers.push(() => socket.destroy());
    await once(socket, "connect");
    return socket;
  };

  it("that hold half-open connections from a thousand addresses keep nobody away", async () => {
    const a = await nodes.listening({
      limits: { handshakeTimeoutMs: 60_000, maxPendingHandshakes: 64 },
    });
    for (let i = 0; i < 1_000; i++) await silent(a, `127.1.${i >> 8}.${i & 255}`);
    const b = await nodes.node(2, { peers: [a.address], limits: { handshakeTimeoutMs: 30_000 } });
    b.start();
    await until(() => a.transport.peers().length === 1, "an honest node is linked");
    expect(a.transport.peers().map(({ id }) => id)).toEqual([b.id]);
    expect(logged(b, "PEER_HANDSHAKE_TIMEOUT")).toBeUndefined();
  });

  it("that hold half-open connections from a validator's own address do not keep it away", async () => {
    const a = await nodes.listening({ limits: { handshakeTimeoutMs: 60_000 } });
    for (let i = 0; i < 300; i++) await silent(a, "127.0.0.1");
    const b = await nodes.node(2, { peers: [a.address] });
    b.start();
    await until(() => a.transport.peers().length === 1, "linked");
  });

  it("in the validators' network take no slot from a validator of the chain", async () => {
    const a = await nodes.listening({ limits: { maxInbound: 8, maxPerNetwork: 1_000 } });
    const validators = await Promise.all(
      [20, 21, 22].map((seed) => nodes.node(seed, { peers: [a.address] })),
    );
    a.transport.protect(validators.map(({ identity }) => identity.nodeKey));
    for (let i = 0; i < 40; i++) {
      await untrusted(a, `127.0.${i + 1}.1`).catch(() => undefined);
    }
    for (const validator of validators) validator.start();
    const isLinked = ({ id }: WsTestNode) => a.transport.peers().some((peer) => peer.id === id);
    await until(() => validators.every(isLinked), "all validators are linked");
    for (let i = 40; i < 60; i++) await untrusted(a, `127.0.${i + 1}.1`).catch(() => undefined);
    expect(validators.every(isLinked)).toBe(true);
    expect(a.transport.peers().length).toBeLessThanOrEqual(3 + 8);
  });

  it("in a large group are evicted for an honest peer from another network", async () => {
    const a = await nodes.listening({ limits: { maxInbound: 6, maxPerNetwork: 1_000 } });
    for (let i = 0; i < 5; i++) await untrusted(a, `127.1.${i}.1`);
    const youngest = await untrusted(a, "127.1.5.1");
    const closed = closeCode(youngest.ws);
    const honest = await untrusted(a, "127.9.0.1");
    expect(await closed).toBe(4006);
    const ids = a.transport.peers().map(({ id }) => id);
    expect(ids).toContain(honest.identity.nodeId);
    expect(ids).toHaveLength(6);
  });

  it("have a limited number of links with one network", async () => {
    const a = await nodes.listening({ limits: { maxPerNetwork: 3 } });
    for (let i = 0; i < 3; i++) await untrusted(a, `127.1.0.${i + 1}`);
    await expect(untrusted(a, "127.1.0.9")).rejects.toThrow();
    await untrusted(a, "127.1.1.9");
    expect(a.transport.peers()).toHaveLength(4);
  });

  it("of a full address group are dialled in a search for blocks", async () => {
    const archive = await nodes.node(21);
    const node = await nodes.node(22, { limits: { maxOutboundOfGroup: 0 } });
    for (const one of [archive, node]) one.start();
    node.transport.learn([archive.address], "a peer");
    expect(node.transport.searchPeers(() => false)).toBe(true);
    await until(() => {
      node.transport.searchPeers(() => false);
      return node.transport.peers().length === 1;
    }, "the archive is linked");
  });

  it("that flood WebSocket pings are banned", async () => {
    const a = await nodes.listening();
    const identity = openNodeIdentity(randomBytes(32));
    const codes: number[] = [];
    while (codes.at(-1) !== BANNED && codes.length < 10) {
      const settings = { socket: connectFrom("127.1.0.1", a.transport.port) };
      const { ws } = await rawPeer(a.transport.port, identity, helloOf(), settings);
      const closed = closeCode(ws);
      for (let i = 0; i < 60; i++) ws.ping();
      codes.push(await closed);
    }
    expect(codes).toEqual([4011, 4011, 4011, 4011, 4011, BANNED]);
    expect(a.transport.bans.list()).toMatchObject([{ target: identity.nodeId }]);
  });

  it("that break the rules of a frame with key after key get their address banned, not their neighbours", async () => {
    const a = await nodes.listening();
    for (let i = 0; i < 7; i++) {
      const { ws } = await untrusted(a, "127.1.0.1");
      const closed = closeCode(ws);
      ws.send("text");
      expect(await closed).toBe(4012);
    }
    expect(a.transport.bans.list()).toMatchObject([{ target: "127.1.0.1", by: "node" }]);
    await expect(untrusted(a, "127.1.0.1")).rejects.toThrow();
    await untrusted(a, "127.1.0.2");
    expect(logged(a, "PEER_BANNED")).toMatchObject({ range: "127.1.0.1", lastsMs: 60_000 });
  });

  it("that an operator bans lose their links and stay away after a restart", async () => {
    const dataDir = mkdtempSync(join(tmpdir(), "bans-"));
    closers.push(() => rmSync(dataDir, { recursive: true, force: true }));
    const a = await nodes.listening({ dataDir });
    const { ws } = await untrusted(a, "127.1.0.1");
    const other = await untrusted(a, "127.2.0.1");
    const closed = closeCode(ws);
    expect(a.transport.bans.set("127.1.0.0/16", 60_000, "mine")).toMatchObject({ ok: true });
    expect(await closed).toBe(BANNED);
    await until(() => a.transport.peers().length === 1, "one is left");
    expect(a.transport.peers()[0]?.id).toBe(other.identity.nodeId);
    await a.stop();
    const again = await nodes.listening({ dataDir });
    await expect(untrusted(again, "127.1.0.7")).rejects.toThrow();
    expect(again.transport.bans.clear()).toBe(1);
    await untrusted(again, "127.1.0.7");
  });

  it("that are dishonest are banned, and keep their links until then", async () => {
    const a = await nodes.listening();
    const { ws, identity } = await untrusted(a, "127.1.0.1");
    const closed = closeCode(ws);
    for (let i = 0; i < 2; i++)
      a.transport.penalize(identity.nodeId, {
        severity: "misbehavior",
        points: 30,
        reason: "a lie",
      });
    expect(a.transport.peers()).toHaveLength(1);
    a.transport.penalize(identity.nodeId, { severity: "misbehavior", points: 30, reason: "a lie" });
    expect(await closed).toBe(BANNED);
    expect(a.transport.bans.list()).toMatchObject([{ target: identity.nodeId, by: "node" }]);
  });

  it("and others are banned by the address of the link, which is not always the advertised one", async () => {
    const a = await nodes.listening();
    const b = await nodes.node(2, { peers: [a.address], advertise: "127.0.0.3:24100" });
    b.start();
    await until(() => a.transport.peers().length === 1, "b is linked");
    const [shown] = a.transport.peers();
    expect(shown).toMatchObject({ address: `${b.id}@127.0.0.3:24100`, linkIp: "127.0.0.1" });
    a.transport.bans.set("127.0.0.3", 60_000, "what b advertises");
    expect(a.transport.peers()).toEqual([shown]);
    a.transport.bans.set(shown?.linkIp ?? "", 60_000, "where the link comes from");
    await until(() => a.transport.peers().length === 0, "b has lost its link");
  });

  it("that advertise invented addresses cause few dials and no warnings, and are banned", async () => {
    const a = await nodes.listening({
      limits: { learnedAtOnce: 128, learnedPerSec: 1, untrustedDialsAtOnce: 8 },
    });
    const { ws, identity } = await untrusted(a, "127.1.0.1");
    const closed = closeCode(ws);
    let frames = 0;
    while (!a.transport.bans.list().some(({ target }) => target === identity.nodeId)) {
      const invented = Array.from(
        { length: 64 },
        (_, i) => `${randomBytes(20).toString("hex")}@127.8.${i}.${frames % 250}:9`,
      );
      a.transport.learn(invented, identity.nodeId);
      frames++;
      if (a.transport.peers().length === 0) break;
    }
    expect(await closed).toBe(4011);
    expect(frames).toBeLessThan(40);
    const dials = () => a.log.filter(({ message }) => message.startsWith("no link to the peer"));
    await until(() => dials().length >= 8, "what was taken is dialled");
    expect(dials().every(({ level }) => level === "debug")).toBe(true);
    expect(a.log.filter(({ level }) => level === "warn").length).toBeLessThan(5);
  });
});

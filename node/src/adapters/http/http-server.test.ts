import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { afterEach, describe, expect, it } from "vitest";
import { connectFrom } from "../../../test/source-address.ts";
import { type HttpListener, listenHttp } from "./http-server.ts";
import { holderOf } from "./listen-errors.ts";
import { READS_PER_ITERATION } from "./read-pace.ts";

const open: HttpListener[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map((listener) => listener.close(0)));
});

async function listen(...[handler, options]: Parameters<typeof listenHttp>): Promise<HttpListener> {
  const listener = await listenHttp(handler, options);
  open.push(listener);
  return listener;
}

const local = { what: "RPC", host: "127.0.0.1", port: 0 };

describe("listenHttp", () => {
  it("serves on the port it names", async () => {
    const { url } = await listen((_request, response) => response.end("hello"), local);
    expect(await (await fetch(url)).text()).toBe("hello");
  });

  it("reports the purpose, address and holder of a port that is in use", async () => {
    const { port } = await listen((_request, response) => response.end(), local);
    await expect(listenHttp(() => {}, { ...local, port })).rejects.toMatchObject({
      code: "PORT_IN_USE",
      message: expect.stringContaining(`RPC cannot listen on 127.0.0.1:${port}: `) as string,
    });
    if (process.platform === "linux") expect(holderOf(port)).toContain(`pid ${process.pid} (`);
  });

  it("knows an address that is not of this machine", async () => {
    const other = listenHttp(() => {}, { ...local, host: "192.0.2.1" });
    await expect(other).rejects.toMatchObject({ code: "HOST_UNAVAILABLE" });
  });

  it("lets a request in progress finish, and takes no new one", async () => {
    let finish = (): void => {};
    const listener = await listen((_request, response) => {
      finish = () => response.end("late");
    }, local);
    const reply = fetch(listener.url);
    await expect.poll(() => finish.toString()).toContain("late");
    const closed = listener.close(60_000);
    await expect(fetch(listener.url)).rejects.toThrow();
    finish();
    expect(await (await reply).text()).toBe("late");
    await closed;
  });

  async function socketFrom(address: string, port: number) {
    const socket = connectFrom(address, port);
    socket.on("error", () => undefined);
    await once(socket, "connect");
    return socket;
  }
  const REQUEST = "GET / HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n";

  it("handles one pipelined request per event loop iteration", async () => {
    let turn = 0;
    const turns: number[] = [];
    const next = (): void => {
      turn++;
      if (turns.length < 100) setImmediate(next);
    };
    next();
    const { port } = await listen((_request, response) => {
      turns.push(turn);
      response.end(String(turns.length));
    }, local);
    const socket = await socketFrom("127.0.0.2", port);
    let replies = "";
    socket.on("data", (data) => (replies += data));
    socket.write(REQUEST.repeat(100));
    await expect.poll(() => replies).toContain("\r\n\r\n100");
    expect(new Set(turns).size).toBe(100);
    socket.destroy();
  });

  it("accepts new connections while many others send request after request", async () => {
    const paths: (string | undefined)[] = [];
    const { port } = await listen((request, response) => {
      paths.push(request.url);
      response.end();
    }, local);
    const open = (count: number) =>
      Promise.all(Array.from({ length: count }, () => socketFrom("127.0.0.2", port)));
    const ask = (sockets: readonly Socket[], path: string) =>
      Promise.all(
        sockets.map((socket) => {
          socket.write(REQUEST.replace("/", path));
          return once(socket, "data");
        }),
      );
    const busy = await open(100);
    await ask(busy, "/");
    for (const socket of busy) socket.on("data", () => socket.write(REQUEST)).write(REQUEST);
    const fresh = await open(20);
    await ask(fresh, "/new");
    const between = paths.lastIndexOf("/new") - paths.indexOf("/new");
    // Without the pace, each of the 20 would wait for about 100 requests.
    expect(between).toBeLessThan(20 * (READS_PER_ITERATION + 1) + 2 * busy.length);
    for (const socket of [...busy, ...fresh]) socket.destroy();
  });

  it("lets the event loop turn after a few requests, however many connections have one", async () => {
    let [inIteration, most] = [0, 0];
    const { port } = await listen((_request, response) => {
      if (inIteration++ === 0) setImmediate(() => (inIteration = 0));
      most = Math.max(most, inIteration);
      response.end();
    }, local);
    const sockets = await Promise.all(
      Array.from({ length: 100 }, () => socketFrom("127.0.0.2", port)),
    );
    for (let round = 0; round < 3; round++) {
      for (const socket of sockets) socket.write(REQUEST);
      await Promise.all(sockets.map((socket) => once(socket, "data")));
    }
    expect(most).toBeLessThanOrEqual(2 * READS_PER_ITERATION);
    for (const socket of sockets) socket.destroy();
  });

  it("accepts a body that looks like many header blocks", async () => {
    const { url } = await listen((request, response) => {
      request.pipe(response);
    }, local);
    const body = "\r\n\r\n".repeat(500);
    expect(await (await fetch(url, { method: "POST", body })).text()).toBe(body);
  });

  it("serves a connection beyond the limit of its address once, and closes no other", async () => {
    const { port } = await listen((_request, response) => response.end(), {
      ...local,
      maxPerAddress: 2,
    });
    const sockets = await Promise.all([2, 2, 2, 3].map((n) => socketFrom(`127.0.0.${n}`, port)));
    const closes = [];
    for (const socket of [...sockets, ...sockets.slice(0, 2)]) {
      socket.write(REQUEST);
      closes.push(/^HTTP\/1.1 200 .*connection: close/s.test(String(await once(socket, "data"))));
    }
    expect(closes).toEqual([false, false, true, false, false, false]);
    for (const socket of sockets) socket.destroy();
  });

  it("keeps a connection for the idle timeout, but not beyond a shutdown", async () => {
    const listener = await listen((_request, response) => response.end(), {
      ...local,
      idleTimeoutMs: 620_000,
    });
    const socket = await socketFrom("127.0.0.1", listener.port);
    socket.write(REQUEST);
    expect(String(await once(socket, "data"))).toContain("Keep-Alive: timeout=620\r\n");
    await Promise.all([once(socket, "close"), listener.close(620_000)]);
  });

  it("replaces an idle connection although the largest address has only busy ones", async () => {
    let busy = 0;
    const { url, port } = await listen(
      (request, response) => {
        request.resume().once("end", () => (request.url === "/" ? busy++ : response.end("in")));
      },
      { ...local, maxConnections: 3, spareConnections: 0 },
    );
    const full = await Promise.all([2, 2, 3].map((n) => socketFrom(`127.0.0.${n}`, port)));
    for (const socket of full.slice(0, 2)) socket.write(REQUEST);
    await expect.poll(() => busy).toBe(2);
    expect(await (await fetch(`${url}/new`)).text()).toBe("in");
    for (const socket of full) socket.destroy();
  });

  it.each([
    ["say nothing", ""],
    [
      "send a request that never ends",
      "POST / HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: 9\r\n\r\n1",
    ],
    ["read no answer", REQUEST],
    ["pipeline requests and read no answer", REQUEST.repeat(3)],
  ])("keeps nobody out for connections that %s", async (_what, text) => {
    const { url, port } = await listen(
      (request, response) => {
        request.resume().once("end", () => response.end(Buffer.alloc(8 * 1024 * 1024)));
      },
      { ...local, maxConnections: 4, spareConnections: 0 },
    );
    const full = await Promise.all([2, 3, 4, 5].map((n) => socketFrom(`127.0.0.${n}`, port)));
    for (const socket of full) socket.pause().write(text);
    const reply = await fetch(url);
    expect((await reply.arrayBuffer()).byteLength).toBe(8 * 1024 * 1024);
    for (const socket of full) socket.destroy();
  });

  it("refuses the trickling client of a proxy, and leaves the proxy's other connections", async () => {
    let heads = 0;
    const { port } = await listen(
      (request, response) => {
        heads++;
        request.resume().once("end", () => response.end());
      },
      { ...local, maxConnections: 4, spareConnections: 0, trustedProxies: ["127.0.0.2"] },
    );
    const sockets = [];
    for (const client of [1, 2, 2, 2]) {
      const socket = await socketFrom("127.0.0.2", port);
      const headers = `x-forwarded-for: 192.0.2.${client}\r\ncontent-length: 1`;
      socket.write(`POST / HTTP/1.1\r\nhost: 127.0.0.1\r\n${headers}\r\n\r\n`);
      await expect.poll(() => heads, { interval: 5 }).toBe(sockets.push(socket));
    }
    const statuses = sockets.map(async (one) => String(await once(one, "data")).slice(9, 12));
    const next = await socketFrom("127.0.0.2", port);
    await statuses[1];
    for (const socket of sockets.toSpliced(1, 1)) socket.write("x");
    expect(await Promise.all(statuses)).toEqual(["200", "429", "200", "200"]);
    for (const socket of [...sockets, next]) socket.destroy();
  });

  it("ends the delay of a 429 if it needs the socket", async () => {
    let held = 0;
    const { url, port } = await listen(
      (request, response) => {
        if (request.url !== "/") response.end("in");
        else {
          response.statusCode = 429;
          request.resume().once("end", () => held++);
        }
      },
      { ...local, maxConnections: 1, spareConnections: 0 },
    );
    const delayed = await socketFrom("127.0.0.2", port);
    const refusal = once(delayed, "data");
    delayed.write(REQUEST);
    await expect.poll(() => held).toBe(1);
    expect(await (await fetch(`${url}/new`)).text()).toBe("in");
    expect(String(await refusal)).toMatch(/^HTTP\/1.1 429 /);
  });

  it("does not evict a connection whose request is being handled", async () => {
    let finish = (): void => {};
    let hits = 0;
    const { url, port } = await listen(
      (request, response) => {
        request.resume();
        hits++;
        finish = () => response.end("late");
      },
      { ...local, maxConnections: 1, spareConnections: 0 },
    );
    const reply = fetch(url);
    await expect.poll(() => hits).toBe(1);
    const [refusal] = await once(await socketFrom("127.0.0.2", port), "data");
    expect(String(refusal)).toMatch(/^HTTP\/1.1 429 .*retry-after: 1\r\n/s);
    finish();
    expect(await (await reply).text()).toBe("late");
    expect(hits).toBe(1);
  });

  it("accepts only addresses, localhost and configured names on a loopback listener", async () => {
    const { port } = await listen((_request, response) => response.end(), {
      ...local,
      hostNames: ["node.example"],
    });
    const statusFor = async (host: string): Promise<string> => {
      const socket = await socketFrom("127.0.0.1", port);
      socket.write(`GET / HTTP/1.1\r\nhost: ${host}\r\nconnection: close\r\n\r\n`);
      const [head] = await once(socket, "data");
      socket.destroy();
      return String(head).slice(9, 12);
    };
    for (const host of ["127.0.0.1", "localhost:24101", "[::1]:1", "NODE.example:1", "10.0.0.1"]) {
      expect([host, await statusFor(host)]).toEqual([host, "200"]);
    }
    for (const host of ["evil.example", "127.0.0.1.evil.example:24101", "localhost.evil"]) {
      expect([host, await statusFor(host)]).toEqual([host, "403"]);
    }
  });

  it("cuts what is still open at the deadline", async () => {
    const received = Promise.withResolvers<void>();
    const listener = await listen(() => received.resolve(), local);
    const socket = connect(listener.port, "127.0.0.1");
    const ended = once(socket, "close");
    socket.write("GET / HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n");
    await received.promise;
    await listener.close(10);
    await ended;
  });
});

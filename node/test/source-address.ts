// Lets a test connect to a server in its own process as a client with any IP address. A socket cannot be bound to such
// an address everywhere: macOS has only 127.0.0.1 on loopback. So the connection is real and comes from 127.0.0.1, and
// only `remoteAddress` of the server's socket is replaced. e2e/process/proxied.test.ts uses real source addresses.

import { EventEmitter } from "node:events";
import { connect, Server, Socket } from "node:net";
import { onTestFinished } from "vitest";

/** The sockets of the running test that no server has accepted yet, each with its address. */
const connecting = new Map<Socket, string>();

/** Connects to `port` of 127.0.0.1. The server sees a connection from `address`. Call it inside a test. */
export function connectFrom(address: string, port: number): Socket {
  if (!Object.hasOwn(Server.prototype, "emit")) interceptConnections();
  const socket = connect({ host: "127.0.0.1", port });
  connecting.set(socket, address);
  return socket;
}

/** Until the test ends, each accepted socket gets its address before the server's listeners see it. */
function interceptConnections(): void {
  Server.prototype.emit = function (this: Server, event: string, ...args: unknown[]): boolean {
    const [accepted] = args;
    if (event === "connection" && accepted instanceof Socket) replaceAddress(accepted);
    return EventEmitter.prototype.emit.call(this, event, ...args);
  };
  onTestFinished(() => {
    Reflect.deleteProperty(Server.prototype, "emit");
    connecting.clear();
  });
}

function replaceAddress(accepted: Socket): void {
  for (const [socket, address] of connecting) {
    if (socket.localPort !== accepted.remotePort) continue;
    Object.defineProperty(accepted, "remoteAddress", { value: address });
    connecting.delete(socket);
    return;
  }
}

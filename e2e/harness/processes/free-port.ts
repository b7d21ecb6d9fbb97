// A port for a program that cannot choose one itself. It lies below the ports that the system gives to outgoing
// connections, any of which could take it before the program listens. Each process draws from a range of its own.
import { once } from "node:events";
import { createServer } from "node:net";

const RANGE_SIZE = 100;
const FIRST_PORT = 11_000 + (process.pid % 113) * RANGE_SIZE;

// Vitest loads this module again for each test file, so each begins at another offset.
let drawn = Date.now();

async function isFree(port: number): Promise<boolean> {
  const listener = createServer().listen(port, "127.0.0.1");
  try {
    await once(listener, "listening");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") return false;
    throw error;
  }
  await once(listener.close(), "close");
  return true;
}

/** A port of loopback that was free a moment ago. */
export async function freePort(): Promise<number> {
  for (let tried = 0; tried < RANGE_SIZE; tried++) {
    const port = FIRST_PORT + (drawn++ % RANGE_SIZE);
    if (await isFree(port)) return port;
  }
  throw new Error(`all ports from ${FIRST_PORT} to ${FIRST_PORT + RANGE_SIZE - 1} are in use`);
}

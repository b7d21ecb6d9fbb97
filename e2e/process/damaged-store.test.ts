// Bytes of a stopped daemon's chain database are changed, at positions spread over the largest table. After a restart
// the daemon either repairs its chain, or reports the damage and exits. No request for a block crashes it, and no
// response is wrong.

import { closeSync, cpSync, openSync, readdirSync, rmSync, statSync, writeSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { LocalNetwork, type LocalNode } from "../harness/processes/local-network.ts";

const WAIT_MS = 60_000;
const POSITIONS = [0.1, 0.25, 0.4, 0.55, 0.7, 0.85];
const HEIGHT = 60;

let network: LocalNetwork;
let victim: LocalNode;
let data = "";
const hashes: string[] = [];

beforeAll(async () => {
  network = await LocalNetwork.create(4, { emptyBlockIntervalMs: 200 });
  victim = network.node(3);
  data = join(network.paths.nodeDirectory("node-4"), "data");
  network.startAll();
  await victim.waitForHeight(HEIGHT, WAIT_MS);
  // A start moves what the database's log holds into a table.
  await victim.end("SIGTERM");
  victim.start();
  await victim.waitForHeight(HEIGHT + 1, WAIT_MS);
  await victim.end("SIGTERM");
  cpSync(data, `${data}.sound`, { recursive: true });
  for (let height = 1; height <= HEIGHT; height++)
    hashes.push(await network.node(0).rpc<string>("getblockhash", [height]));
});

afterAll(() => network.remove());

/** Overwrites four bytes of the largest table, at a fraction of its length. */
function flipAt(position: number): void {
  const chain = join(data, "chain");
  const [largest] = readdirSync(chain)
    .filter((name) => name.endsWith(".ldb"))
    .map((name) => ({ path: join(chain, name), sizeBytes: statSync(join(chain, name)).size }))
    .sort((a, b) => b.sizeBytes - a.sizeBytes);
  if (largest === undefined) throw new Error("the database has a table");
  const file = openSync(largest.path, "r+");
  writeSync(file, Buffer.from([0x5a, 0xa5, 0x3c, 0xc3]), 0, 4, largest.sizeBytes * position);
  closeSync(file);
}

/** The hash that the node returns for each height; undefined if it has lost the block. */
const hashesOf = (node: LocalNode): Promise<(string | undefined)[]> =>
  Promise.all(
    hashes.map((_, i) =>
      node.rpc<string>("getblockhash", [i + 1]).catch((error: unknown) => {
        if (!String(error).includes("disk has lost block")) throw error;
        return undefined;
      }),
    ),
  );

it("is repaired from peers or refused, wherever its bytes change", async () => {
  const endings = new Map<number, string>();
  for (const position of POSITIONS) {
    rmSync(data, { recursive: true });
    cpSync(`${data}.sound`, data, { recursive: true });
    flipAt(position);
    const before = victim.log().length;
    victim.start();
    const ended = victim.ended();
    const end = await waitFor(
      `damaged at ${position}: it has the whole chain`,
      WAIT_MS,
      async () => {
        const code = await Promise.race([ended, victim.status()]);
        if (code !== undefined && "signal" in code) return { done: "refused" };
        if (code === undefined) return { waiting: "no status yet" };
        const served = await hashesOf(victim);
        for (const [i, hash] of served.entries()) expect([hashes[i], undefined]).toContain(hash);
        return served.includes(undefined) ? { waiting: "blocks are lost" } : { done: "repaired" };
      },
    );
    const logged = victim.log().slice(before);
    endings.set(position, logged.includes("blocks are lost") ? `${end}, blocks were lost` : end);
    if (end === "refused") expect(logged).toContain("STORE_CORRUPT");
    else await victim.end("SIGTERM");
  }
  expect([...endings.values()]).toContain("repaired, blocks were lost");
});

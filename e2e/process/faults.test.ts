// Faults injected into real daemons with time-cli: they take effect, the chain continues, and they expire.

import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { LocalNetwork, TIME_CLI } from "../harness/processes/local-network.ts";

const WAIT_MS = 60_000;
const VICTIM = 3;

interface Links {
  readonly links: readonly { readonly rttMs: number | null }[];
}

describe("four daemons, one of them with faults", () => {
  let network: LocalNetwork;
  let tokenFile: string;

  beforeAll(async () => {
    const parameters = { emptyBlockIntervalMs: 200, faultInjection: true };
    network = await LocalNetwork.create(4, parameters);
    tokenFile = join(network.directory, "admin-token");
    writeFileSync(tokenFile, "t".repeat(40));
    const path = network.paths.config(network.node(VICTIM).plan.name);
    const config = parse(readFileSync(path, "utf8")) as object;
    writeFileSync(path, stringify({ ...config, admin: { tokenFile, port: 0 } }));
    network.startAll();
    await Promise.all(network.nodes.map((node) => node.waitForHeight(2, WAIT_MS)));
  });
  afterAll(() => network.remove());

  /** The operating system chose the port, so it is read from the log. */
  const adminUrl = (): string =>
    /"admin":"(https:[^"]+)"/.exec(network.node(VICTIM).log())?.[1] ?? "none";

  const cli = (...args: readonly string[]): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const line = [TIME_CLI, "--json", ...args, "--admin-url", adminUrl()];
      const options = ["--token-file", tokenFile];
      execFile(process.execPath, [...line, ...options], (error, stdout) => {
        if (error === null) resolve(JSON.parse(stdout));
        else reject(error);
      });
    });

  const heightOf = async (index: number): Promise<number> =>
    (await network.node(index).status())?.height ?? 0;

  it("continue while the links of one are delayed by 250 ms", async () => {
    await cli("set-fault", "far", "network", "delayMs=250", "--ttl", "600");
    const { links } = (await cli("measure-links")) as Links;
    expect(links).toHaveLength(3);
    // A busy machine makes round trips longer, never shorter.
    for (const { rttMs } of links) expect(rttMs).toBeGreaterThanOrEqual(498);
    const { faults = [] } = (await network.node(VICTIM).status()) ?? {};
    expect(faults).toMatchObject([{ id: "far", kind: "network" }]);
    expect(await network.node(VICTIM).metrics()).toContain('timecoin_faults{kind="network"} 1');
    const height = await heightOf(VICTIM);
    await network.node(VICTIM).waitForHeight(height + 5, WAIT_MS);
    expect(await cli("end-faults")).toEqual({ ended: 1 });
  });

  it("continue without one that is cut off, which catches up when the fault is over", async () => {
    await cli("set-fault", "cut", "partition", "--ttl", "600");
    const cutAt = await heightOf(VICTIM);
    await network.node(0).waitForHeight(cutAt + 10, WAIT_MS);
    // Messages that arrived before the cut may have decided one more block.
    expect(await heightOf(VICTIM)).toBeLessThanOrEqual(cutAt + 1);
    // The same name replaces the fault, here with a short time to live.
    await cli("set-fault", "cut", "partition", "--ttl", "1");
    await waitFor("the fault to expire", WAIT_MS, async () => {
      const count = (await network.node(VICTIM).status())?.faults.length;
      return count === 0 ? { done: undefined } : { waiting: `${count} faults` };
    });
    const top = await heightOf(0);
    await network.node(VICTIM).waitForHeight(top + 2, WAIT_MS);
    expect(await network.forks(top)).toEqual([]);
  });
});

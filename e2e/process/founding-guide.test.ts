// Four parties without Kubernetes found a chain and vote one out, with the commands of docs/guides/consortium/consortium-founding.md#a-party-without-kubernetes.

import { cpSync, mkdirSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readPartyEntry } from "@timecoin/runtime/founding-commands";
import { readStatus } from "@timecoin/sdk/client/ops-client";
import { expect, it } from "vitest";
import { blocksOf, installPrograms } from "../../tools/network/guides.ts";
import { run } from "../../tools/programs/run-command.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { DaemonProcess } from "../harness/processes/daemon-process.ts";
import { freePort } from "../harness/processes/free-port.ts";

const WAIT_MS = 60_000;
const [makeEntry = "", init = "", start = ""] = blocksOf(
  "guides/consortium/consortium-founding.md",
  "A party without Kubernetes",
  3,
);

class Party extends DaemonProcess {
  readonly folder: string;
  readonly opsUrl: string;
  readonly #env: Record<string, string>;

  constructor(root: string, name: string, ports: Readonly<Record<"p2p" | "rpc" | "ops", number>>) {
    super(join(root, `${name}.log`));
    this.folder = join(root, name);
    this.opsUrl = `http://127.0.0.1:${ports.ops}`;
    mkdirSync(this.folder);
    this.#env = {
      PATH: `${root}:${process.env["PATH"]}`,
      PARTY: name,
      CHAIN: "joint-1",
      HOST: "127.0.0.1",
      PORT: String(ports.p2p),
      TIMECOIN_P2P_HOST: "127.0.0.1",
      TIMECOIN_RPC_PORT: String(ports.rpc),
      URL: `http://127.0.0.1:${ports.rpc}`,
      TIMECOIN_OPS_HOST: "127.0.0.1",
      TIMECOIN_OPS_PORT: String(ports.ops),
    };
  }

  async type(commands: string): Promise<string> {
    const options = { cwd: this.folder, env: this.#env, timeoutMs: WAIT_MS };
    return (await run("bash", ["-euc", commands], options)).stdout;
  }

  start(): void {
    this.run("bash", ["-c", `cd '${this.folder}' && exec ${start}`], this.#env);
  }
}

/** North, east and south vote west out, and their treasuries pay. */
async function voteOutWest(parties: readonly Party[]): Promise<void> {
  const { validators } = readPartyEntry(join(parties[3]?.folder ?? "", "party.json"));
  // Without --force, the command refuses until a block has the signature of the party that started last.
  const vote = `time-cli -r "$URL" validator vote-out ${validators[0]?.nodeKey} --validator-key validator-key.json --key treasury-key.json --force`;
  await Promise.all(parties.slice(0, 3).map((party) => party.type(vote)));
  await waitFor("three validators remain", WAIT_MS, async () => {
    const count = (await readStatus(parties[0]?.opsUrl ?? "", 2_000))?.validators.count;
    return count === 3 ? { done: undefined } : { waiting: `${count} validators` };
  });
}

it("every party signs the first blocks, three vote the fourth out, and none is initialized again after a loss", async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), "timecoin-founding-"));
  installPrograms(root.path);
  const parties: Party[] = [];
  for (const name of ["north", "east", "south", "west"])
    parties.push(
      new Party(root.path, name, {
        p2p: await freePort(),
        rpc: await freePort(),
        ops: await freePort(),
      }),
    );
  await Promise.all(parties.map((party) => party.type(makeEntry)));
  const assembled = await parties[0]?.type(
    "time-cli --json genesis assemble ../*/party.json --admitted-by vote --empty-block-interval 200ms --out ../founding.json",
  );
  const { genesisHash } = JSON.parse(assembled ?? "") as { genesisHash: string };
  for (const { folder } of parties)
    cpSync(join(root.path, "founding.json"), join(folder, "founding.json"));
  for (const printed of await Promise.all(parties.map((party) => party.type(init))))
    expect(printed).toMatch(
      new RegExp(`a vote of the validators[^]*genesis hash ${genesisHash}[^]*has signed nothing`),
    );
  try {
    for (const party of parties) party.start();
    for (const { opsUrl } of parties) {
      const status = await waitFor("the party signs", WAIT_MS, async () => {
        const now = await readStatus(opsUrl, 2_000);
        const hasSigned = now !== undefined && now.self.lastSignedHeight > 0;
        return hasSigned ? { done: now } : { waiting: now?.self.notSigning ?? "no block" };
      });
      expect([status.genesisHash, status.self.signState]).toEqual([
        genesisHash,
        expect.stringMatching(/new|kept/),
      ]);
    }
    await voteOutWest(parties);
  } finally {
    await Promise.all(parties.map((party) => party.end("SIGKILL")));
  }
  const lost = parties[0]?.type("rm -r data; timed init --config node.yaml 2>&1 || true");
  expect(await lost).toContain("INIT_STATE_LOST");
});

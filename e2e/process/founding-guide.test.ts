// Parties without Kubernetes found a chain, vote one out, and found a successor, with the commands of
// docs/guides/consortium/consortium-founding.md#a-party-without-kubernetes and docs/incidents/consortium.md#the-keys-are-lost.

import { cpSync, mkdirSync, mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { partyEntry } from "@timecoin/protocol/test/parties";
import { readPartyEntry } from "@timecoin/runtime/founding-commands";
import { connect, parseKey } from "@timecoin/sdk";
import { readStatus } from "@timecoin/sdk/client/ops-client";
import { expect, it, onTestFinished } from "vitest";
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
const [createState = "", , initSuccessor = ""] = blocksOf(
  "incidents/consortium.md",
  "The keys are lost",
  4,
);

class Party extends DaemonProcess {
  readonly folder: string;
  readonly opsUrl: string;
  readonly rpcUrl: string;
  readonly #env: Record<string, string>;

  constructor(root: string, name: string, ports: Readonly<Record<"p2p" | "rpc" | "ops", number>>) {
    super(join(root, `${name}.log`));
    this.folder = join(root, name);
    this.opsUrl = `http://127.0.0.1:${ports.ops}`;
    this.rpcUrl = `http://127.0.0.1:${ports.rpc}`;
    mkdirSync(this.folder);
    this.#env = {
      PATH: `${root}:${process.env["PATH"]}`,
      PARTY: name,
      CHAIN: "joint-1",
      HOST: "127.0.0.1",
      PORT: String(ports.p2p),
      TIMECOIN_P2P_HOST: "127.0.0.1",
      TIMECOIN_RPC_PORT: String(ports.rpc),
      URL: this.rpcUrl,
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

async function partiesIn(root: string, names: readonly string[]): Promise<Party[]> {
  mkdirSync(root, { recursive: true });
  installPrograms(root);
  const parties: Party[] = [];
  for (const name of names) {
    const ports = { p2p: await freePort(), rpc: await freePort(), ops: await freePort() };
    parties.push(new Party(root, name, ports));
  }
  return parties;
}

const ASSEMBLE =
  "time-cli --json genesis assemble ../*/party.json --admitted-by vote --empty-block-interval 200ms --out ../founding.json";

const killAll = async (parties: readonly Party[]): Promise<void> =>
  void (await Promise.all(parties.map((party) => party.end("SIGKILL"))));

/** Returns a client once every party is ready. */
async function startAll(parties: readonly Party[]) {
  onTestFinished(() => killAll(parties));
  for (const party of parties) party.start();
  for (const { opsUrl } of parties)
    await waitFor("the party is ready", WAIT_MS, async () => {
      const response = await fetch(`${opsUrl}/readyz`).catch(() => undefined);
      return response?.ok ? { done: undefined } : { waiting: `HTTP ${response?.status}` };
    });
  return await connect(parties[0]?.rpcUrl ?? "");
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
  const parties = await partiesIn(root.path, ["north", "east", "south", "west"]);
  await Promise.all(parties.map((party) => party.type(makeEntry)));
  const assembled = await parties[0]?.type(ASSEMBLE);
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
    await killAll(parties);
  }
  const lost = parties[0]?.type("rm -r data; timed init --config node.yaml 2>&1 || true");
  expect(await lost).toContain("INIT_STATE_LOST");
});

it("a successor that the parties found reports a key of the old chain as paid, and does not pay it again", async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), "timecoin-founding-"));
  const old = await partiesIn(join(root.path, "old"), ["north", "east"]);
  const next = await partiesIn(join(root.path, "next"), ["north", "east"]);
  const everyone = (parties: readonly Party[], commands: string) =>
    Promise.all(parties.map((party) => party.type(commands)));
  await everyone(old, makeEntry);
  await old[0]?.type(ASSEMBLE);
  await everyone(old, `cp ../founding.json .; ${init}`);
  const from = parseKey(readFileSync(join(root.path, "old/north/treasury-key.json"), "utf8"));
  const to = partyEntry("shop").validators[0]?.owner ?? "";
  const invoice = { from, to, amount: "7", idempotencyKey: "invoice-17" };
  const paid = await (await startAll(old)).send(invoice);
  await old[1]?.end("SIGKILL");
  await old[0]?.end("SIGTERM");

  // East has lost everything but its genesis, and verifies a copy of north's chain.
  const source = "--data-dir ../../old/north/data --genesis-file ../../old/north/genesis.json";
  const own = await next[0]?.type(`timed state create ${source} --out state`);
  const [, lastHash, stateHash] = /has the hash (\w+)[^]*state hash (\w+)/.exec(own ?? "") ?? [];
  const copy = "mkdir old-data; cp -r ../../old/north/data/chain old-data";
  const names = `OLD_DATA=old-data OLD_GENESIS=../../old/east/genesis.json LAST_HASH=${lastHash}`;
  expect(await next[1]?.type(`${copy}; ${names}; ${createState}`)).toContain(
    `state hash ${stateHash}`,
  );
  await everyone(next, `CHAIN=joint-2; ${makeEntry}`);
  await next[0]?.type(`${ASSEMBLE} --state state`);
  const withoutState = `cp ../founding.json .; ${init.trim()} 2>&1 || true`;
  expect(await next[1]?.type(withoutState)).toContain("this party accepts none");
  for (const printed of await everyone(next, `cp ../founding.json .; ${initSuccessor}`))
    expect(printed).toMatch(new RegExp(`markers: +1\\n +stateHash: +${stateHash}`));

  const successor = await startAll(next);
  expect(await successor.send(invoice)).toMatchObject({ txid: paid.txid, height: 0 });
  expect(await successor.balance(to)).toBe("7");
  await successor.send({ ...invoice, idempotencyKey: "invoice-18" });
  expect(await successor.balance(to)).toBe("14");
  await killAll(next);
});

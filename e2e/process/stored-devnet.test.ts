// The stopped devnets of earlier releases (fixtures/README.md) under today's programs: everything in them is as those
// releases reported it, and the chain continues. A file of an unknown version is refused and left as it is.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openDatabase, readRecord } from "@timecoin/node/adapters/level-store/reads";
import { KEYS, VersionRecord } from "@timecoin/node/adapters/level-store/records";
import { openWholeState } from "@timecoin/node/daemon/state/state-directory";
import { readDevnet } from "@timecoin/node/devnet/devnet-files";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { choosePorts, type PortClaim } from "@timecoin/node/devnet/devnet-ports";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { connect } from "@timecoin/sdk";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { run } from "../../tools/programs/run-command.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { DevnetSigner, SIGNER_FILES } from "../compatibility/devnet-signer.ts";
import {
  type DevnetFacts,
  fixturePaths,
  releases,
  STATE_FOLDER,
  WALLET,
} from "../compatibility/fixtures.ts";
import { addressFlags, clockAt, YEAR_MS } from "../compatibility/stored-devnet.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { LocalNode, TIME_CLI, TIMED } from "../harness/processes/local-network.ts";

const WAIT_MS = 120_000;

describe.each(releases())("the devnet of %s, a year later", (release) => {
  const paths = fixturePaths(release);
  const facts = JSON.parse(readFileSync(paths.facts, "utf8")) as DevnetFacts;
  const clock = clockAt(facts.stoppedAtMs + YEAR_MS);
  const backup = ["--genesis-file", "genesis.json", "--backup", "backup"];
  let directory = "";
  let claim: PortClaim;
  let first: LocalNode;
  let others: readonly LocalNode[] = [];
  let signer: DevnetSigner | undefined;

  async function program(entry: string, ...args: readonly string[]): Promise<string> {
    const options = { cwd: directory, timeoutMs: WAIT_MS, allowFailure: true };
    const { stdout, stderr } = await run(process.execPath, [clock, entry, ...args], options);
    return stdout + stderr;
  }

  async function cli(...args: readonly string[]): Promise<unknown> {
    const all = [clock, TIME_CLI, "--json", "-r", rpcUrlOf(first.plan), ...args];
    const { stdout } = await run(process.execPath, all, { cwd: directory, timeoutMs: WAIT_MS });
    return JSON.parse(stdout);
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "timecoin-stored-"));
    await run("tar", ["-xzf", paths.devnet, "-C", directory], { timeoutMs: WAIT_MS });
    const ports = await choosePorts(facts.signers.length, undefined);
    claim = ports.claim;
    const nodes = ports.nodes.map((plan) => new LocalNode(plan, directory, { nodeFlags: [clock] }));
    [first, ...others] = nodes as [LocalNode, ...LocalNode[]];
  });
  afterAll(async () => {
    await Promise.all([first, ...others].map((node) => node.end("SIGKILL")));
    await signer?.end("SIGKILL");
    rmSync(directory, { recursive: true, force: true });
    claim.release();
  });

  it("has a plan that `timed devnet` reads, unless it is of another version", () => {
    const plan = readDevnet(directory);
    expect(plan?.nodes).toHaveLength(2);
    writeFileSync(
      join(directory, "devnet.json"),
      JSON.stringify({ ...plan, type: "timecoin/devnet/2" }),
    );
    expect(() => readDevnet(directory)).toThrow("timecoin/devnet/2 of another release");
  });

  const inherited = facts.inherited === undefined ? [] : [facts.inherited];

  it.each(inherited)(
    "has the whole state that its genesis names, and both formats of the database",
    async () => {
      const { summary } = openWholeState(join(directory, STATE_FOLDER));
      const genesis: unknown = JSON.parse(readFileSync(join(directory, "genesis.json"), "utf8"));
      expect(genesis).toMatchObject({ type: "timecoin/genesis/3", state: summary.state });
      const formats = [];
      for (const node of [first, ...others]) {
        const db = await openDatabase(join(node.dataDirectory, "chain"));
        formats.push(readRecord(db, KEYS.version, VersionRecord)?.version);
        await db.close();
      }
      expect(formats).toEqual([9, 9, 8]);
    },
  );

  const json = (name: string) => `{"type":"timecoin/${name}/2"}\n`;
  const start = ["run", "--config", "node-1/config.yaml"];
  const restore = ["chain", "restore", "-d", "node-2/data", ...backup];

  const unknownVersions: readonly (readonly [string, string, readonly string[]])[] = [
    ["node-1/data/bans.json", json("bans"), start],
    ["node-1/data/peers.json", json("peers"), start],
    ["node-1/data/sign-state", json("sign-state"), start],
    ["node-1/data/waiting-transactions", "00 timecoin/waiting-transactions/2\n", start],
    ["node-1/data/halted.json", json("halt"), ["halt", "clear", "-d", "node-1/data"]],
    ["node-2/data/pending-trust.json", json("pending-trust"), restore],
    ["backup/backup.json", json("backup"), restore],
  ];

  // What is refused does not depend on the release.
  it.each(release === releases()[0] ? unknownVersions : [])(
    "refuses %s of an unknown version, and leaves it",
    async (file, text, args) => {
      const path = join(directory, file);
      const original = existsSync(path) ? readFileSync(path) : undefined;
      writeFileSync(path, text);
      expect(await program(TIMED, ...args)).toMatch(/FORMAT_VERSION.*\/2 of another release/);
      expect(readFileSync(path, "utf8")).toBe(text);
      if (original === undefined) rmSync(path);
      else writeFileSync(path, original);
    },
  );

  it("restores its backup into the second node", async () => {
    const blocks = `blocks 1 to ${facts.height}; the last has the hash ${facts.blockHash}`;
    expect(await program(TIMED, ...restore)).toBe(`restored ${blocks}\n`);
  });

  it("has the same blocks, payments, balances, validators, rules and bans", async () => {
    // Alone it has no quorum, so nothing changes yet.
    first.start(...addressFlags(first.plan), "--p2p-peers=", "--store-audit=full");
    await waitFor("the RPC listens", WAIT_MS, async () => ({ done: await first.rpc("uptime") }));
    const { genesisHash, height, blockHash } = facts;
    expect(await first.answer()).toMatchObject({ genesisHash, height, blockHash });
    for (const { method, params, result: stored } of facts.answers) {
      // This field describes the release, and not the chain.
      const result =
        method === "getrules" ? { ...(stored as object), newestVersion: NEWEST_RULES } : stored;
      expect({ method, result: await first.rpc(method, params) }).toMatchObject({ method, result });
    }
    expect(await first.rpc("getrawmempool")).toEqual([facts.waitingTxid]);
  });

  it.each(facts.remoteSigner === undefined ? [] : [facts.remoteSigner])(
    "has a signer that remembers its chain and its last signature",
    async (reported) => {
      signer = new DevnetSigner(directory, await freePort());
      signer.start(clock, TIMED);
      const ask = ["signer", "status", ...signer.adminFlags];
      const status = await waitFor("the signer responds", WAIT_MS, async () => ({
        done: await cli(...ask),
      }));
      expect(status).toMatchObject(reported);
      // The third node must find the signer on its new port.
      const path = join(directory, SIGNER_FILES.reference);
      const reference = JSON.parse(readFileSync(path, "utf8")) as object;
      writeFileSync(path, JSON.stringify({ ...reference, signer: signer.address }));
    },
  );

  it("continues with every sign state, and the payment that waited becomes final", async () => {
    const { nodeId } = (await first.answer()).self;
    const peer = `--p2p-peers=${nodeId}@${first.plan.host}:${first.plan.p2pPort}`;
    for (const node of others) node.start(...addressFlags(node.plan), peer);
    for (const [i, node] of [first, ...others].entries()) {
      await node.waitForHeight(facts.height + 2, WAIT_MS);
      const { self } = await node.answer();
      expect(self).toMatchObject({ publicKey: facts.signers[i]?.publicKey, signState: "kept" });
      expect(self.lastSignedHeight).toBeGreaterThan(facts.signers[i]?.lastSignedHeight ?? Infinity);
    }
    const waited = await first.rpc("waitfortransaction", [facts.waitingTxid, 20_000]);
    expect(waited).toMatchObject({ finality: { final: true } });
  });

  it.each(inherited)("has the inherited balance at every node", async ({ address, amount }) => {
    for (const node of [first, ...others])
      expect(await node.rpc("getbalance", [address])).toMatchObject({ amount });
  });

  it.each(facts.keyedPayments ?? [])(
    "does not pay again for the idempotency key $args.5",
    async ({ args, txid }) => {
      expect(await cli("send", ...args)).toMatchObject({ txid, status: "final" });
    },
  );

  describe.each(facts.clients === undefined ? [] : [facts.clients])("its clients", (clients) => {
    it("continue after a stored cursor, and submit a prepared payment", async () => {
      const { follower, prepared } = clients;
      const network = await connect(rpcUrlOf(first.plan));
      expect(await network.submit(prepared)).toMatchObject({ txid: prepared.txid });
      const seen: string[] = [];
      for await (const { txid } of network.payments(follower.address, { after: follower.cursor })) {
        seen.push(txid);
        if (txid === prepared.txid) break;
      }
      expect(seen).toEqual([...follower.rest, facts.waitingTxid, prepared.txid]);
    });

    it("open the wallet, and sign its draft", async () => {
      expect(await cli("wallet", "balance", WALLET[0])).toMatchObject(clients.walletBalance);
      const sign = ["sign-payment", "draft.json", "--key", ...WALLET, "--genesis", "genesis.json"];
      expect(await cli(...sign, "--out", "signed.hex")).toMatchObject({ txid: clients.draftTxid });
      const hex = readFileSync(join(directory, "signed.hex"), "utf8").trim();
      const network = await connect(rpcUrlOf(first.plan));
      expect(await network.submit(hex)).toMatchObject({ txid: clients.draftTxid });
    });

    it("are not paid twice by the node's wallet for one request id", async () => {
      const [, url = ""] = /"admin":"([^"]+)"/.exec(first.log()) ?? [];
      const admin = ["--admin-url", url, "--token-file", "node-1/admin-token"];
      const { args, txid } = clients.request;
      expect(await cli("send-to-address", ...args, ...admin)).toMatchObject({ txid });
    });
  });

  it("lets an account pay with its old key, and has reported no damage", async () => {
    const [, to] = facts.answers.filter(({ method }) => method === "getbalance");
    const send = ["send", String(to?.params[0]), "1", "--key", "accounts/account-3.json"];
    const pinned = ["--genesis", "genesis.json", "--json", "-r", rpcUrlOf(first.plan)];
    expect(await program(TIME_CLI, ...send, ...pinned)).toContain('"final":true');
    for (const node of [first, ...others])
      expect(node.log()).not.toMatch(
        /"level":"(error|fatal)"|_UNREADABLE|SIGN_STATE|cannot be read/,
      );
  });
});

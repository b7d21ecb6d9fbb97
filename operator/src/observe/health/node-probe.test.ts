import { Agent, createServer, type RequestListener, type Server } from "node:http";
import { type NodeStatus, NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import { afterEach, describe, expect, it } from "vitest";
import { ListSchema } from "../membership/validator-list.ts";
import {
  askFinality,
  askSafeToStop,
  askStatus,
  type ProbeTarget,
  rpcClientOf,
} from "./node-probe.ts";

const agent = new Agent();
const options = { agent, budgetMs: 60_000 };
/** For a node that never responds. */
const impatient = { agent, budgetMs: 300 };
let server: Server | undefined;

afterEach(() => {
  server?.closeAllConnections();
  server?.close();
});

async function serve(listener: RequestListener): Promise<ProbeTarget> {
  const listening = createServer(listener);
  server = listening;
  await new Promise<void>((resolve) => {
    listening.listen(0, "127.0.0.1", resolve);
  });
  const address = listening.address();
  return {
    address: "127.0.0.1",
    port: typeof address === "object" && address !== null ? address.port : 0,
  };
}

const answering = (status: number, body: unknown) =>
  serve((_, response) => {
    response.statusCode = status;
    response.end(typeof body === "string" ? body : JSON.stringify(body));
  });

const switching = () =>
  serve((_, response) => response.writeHead(101, { Connection: "Upgrade", Upgrade: "x" }).end());

const STATUS: NodeStatus = NodeStatusSchema.parse({
  version: "0.4.0",
  chainId: "demo-1",
  genesisHash: "9f".repeat(32),
  height: 41,
  blockHash: "3c".repeat(32),
  lastCommitAtMs: 1_700_000_000_000,
  emptyBlockIntervalMs: 1000,
  rules: { version: 3, since: 0, newest: 3, hasVotes: true },
  round: 0,
  step: "propose",
  validators: { count: 4, total: 4, quorum: 3, signedRecently: [], signedRecentlyPower: 0 },
  self: { nodeId: "ab", publicKey: null, validator: true, power: 1, lastSignedHeight: 40 },
  peers: { connected: 3, inbound: 1, validators: 3 },
  sync: { state: "caughtUp", targetHeight: 41 },
  draining: false,
});

describe("/status", () => {
  it("shows a node without peers", async () => {
    const alone = { ...STATUS, peers: { connected: 0, inbound: 0, validators: 0 } };
    expect(await askStatus(await answering(200, alone), options)).toMatchObject({ isAlone: true });
  });

  it("shows the block on which a validator is locked, if that is a hash", async () => {
    const lockOf = async (lockedBlock: string) => {
      const locked: NodeStatus = { ...STATUS, self: { ...STATUS.self, lockedBlock } };
      const response = await askStatus(await answering(200, locked), options);
      server?.close();
      return response?.lockedBlock;
    };
    expect(await lockOf("ab".repeat(32))).toBe("ab".repeat(32));
    expect(await lockOf('"; rm')).toBeUndefined();
  });

  it("of the node's own schema is understood", async () => {
    expect(await askStatus(await answering(200, STATUS), options)).toEqual({
      version: "0.4.0",
      genesisHash: STATUS.genesisHash,
      height: 41,
      blockHash: STATUS.blockHash,
      lastCommitAtMs: 1_700_000_000_000,
      lastSignedHeight: 40,
      isStateLost: false,
      isCaughtUp: true,
      signedRecently: [],
      faults: [],
      rules: STATUS.rules,
    });
    const lost = { ...STATUS, self: { ...STATUS.self, signState: "lost" } };
    expect(await askStatus(await answering(200, lost), options)).toMatchObject({
      isStateLost: true,
    });
  });

  it("of a validator that counts itself as signing says so", async () => {
    const self = { ...STATUS.self, publicKey: "aa", lastSignedHeight: 30 };
    const target = await answering(200, {
      ...STATUS,
      self,
      validators: { signedRecently: ["aa"] },
    });
    expect(await askStatus(target, options)).toMatchObject({ signsByOwnReport: true });
  });

  it("of a node that is far behind says so", async () => {
    const target = await answering(200, {
      ...STATUS,
      sync: { state: "catchingUp", targetHeight: 52 },
    });
    expect(await askStatus(target, options)).toMatchObject({ isCatchingUp: true });
  });

  it("with nothing committed or signed says so by absence", async () => {
    const self = { ...STATUS.self, lastSignedHeight: 0 };
    const target = await answering(200, { ...STATUS, lastCommitAtMs: null, self });
    expect(await askStatus(target, options)).toMatchObject({
      lastCommitAtMs: undefined,
      lastSignedHeight: undefined,
    });
  });

  it.each([
    ["an error", 500, STATUS],
    ["no JSON", 200, "<html>"],
    ["another shape", 200, { height: "high" }],
    ["more than its bound", 200, { ...STATUS, step: "x".repeat(300 * 1024) }],
  ])("counts %s as no response", async (_, status, body) => {
    expect(await askStatus(await answering(status, body), options)).toBeUndefined();
  });

  it("does not wait for a node that hangs, before or within its response", async () => {
    expect(await askStatus(await serve(() => undefined), impatient)).toBeUndefined();
    server?.closeAllConnections();
    const half = await serve((_, response) => response.write('{"height": '));
    expect(await askStatus(half, impatient)).toBeUndefined();
  });

  it("counts a switch of protocols as no response", async () => {
    expect(await askStatus(await switching(), impatient)).toBeUndefined();
  });

  it("counts a closed port as no response", async () => {
    const target = await answering(200, STATUS);
    server?.close();
    expect(await askStatus(target, { ...options, agent: new Agent() })).toBeUndefined();
  });
});

describe("/safe-to-stop", () => {
  it("is yes by 200, no with a reason by 409, and nothing by anything else", async () => {
    expect(await askSafeToStop(await answering(200, {}), options)).toEqual({
      safe: true,
      reason: "",
    });
    server?.close();
    const no = await answering(409, { ok: false, reason: "too few sign" });
    expect(await askSafeToStop(no, options)).toEqual({ safe: false, reason: "too few sign" });
    server?.close();
    expect(await askSafeToStop(await answering(404, {}), options)).toBeUndefined();
  });
});

it.each([
  ["1.5", { transactions: 12, waitedMs: 1_500 }],
  ["NaN", undefined],
])("reads finality with the sum %s from /metrics", async (sum, counters) => {
  const text = `timecoin_finality_seconds_sum ${sum}\ntimecoin_finality_seconds_count 12\n`;
  expect(await askFinality(await answering(200, text), options)).toEqual(counters);
});

describe("JSON-RPC", () => {
  const call = (target: ProbeTarget, timeoutMs: number) =>
    rpcClientOf(target, timeoutMs).call("ping", {});

  it("gives the result", async () => {
    const target = await answering(200, { jsonrpc: "2.0", id: 1, result: 7 });
    expect(await call(target, 60_000)).toBe(7);
  });

  it("gives up on a node that switches protocols", async () => {
    await expect(call(await switching(), 300)).rejects.toMatchObject({ code: "RPC_UNREACHABLE" });
  });

  it("takes the longest list of coins, and not much more", async () => {
    const coin = {
      txid: "0".repeat(64),
      vout: 4_095,
      address: "t".repeat(50),
      amount: "184467440737.09551615",
      satoshi: "18446744073709551615",
      height: 2 ** 32,
      confirmations: 2 ** 32,
      spentByPending: false,
    };
    const coins = async (length: number) => {
      server?.close();
      const result = Array.from({ length }, () => coin);
      return await call(await answering(200, { jsonrpc: "2.0", id: 1, result }), 60_000);
    };
    expect(await coins(10_000)).toHaveLength(10_000);
    await expect(coins(12_000)).rejects.toMatchObject({ code: "RPC_BAD_ANSWER" });
  });

  it("does not look at the items of a list that is too long", () => {
    const members = Array.from({ length: 2_000 }, () => 0);
    expect(ListSchema.shape.members.safeParse(members).error?.issues).toHaveLength(1);
  });

  it("gives up on a response that never ends", async () => {
    const target = await serve((_, response) => response.write("{"));
    await expect(call(target, 300)).rejects.toMatchObject({ code: "RPC_UNREACHABLE" });
  });
});

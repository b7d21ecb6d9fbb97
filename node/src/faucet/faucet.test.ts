// What a running devnet does not show: a Mainnet, and payments that fail or hang. e2e/process/faucet.test.ts has the rest.

import { addressOf, encodeAddress } from "@timecoin/protocol/crypto/address";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { generateKey } from "@timecoin/sdk/keys/keys";
import { describe, expect, it, vi } from "vitest";
import { PayingClient, TIME } from "../../test/paying-client.ts";
import { limitsOf } from "./allowance.ts";
import { Faucet, type FaucetParts, MAX_WAITING, MAX_WAITING_PER_CLIENT } from "./faucet.ts";

const key = generateKey();
const address = addressOf(key.publicKey, "testnet");

const clientOf = (name: string) => ({ key: name, isSidecar: false, isProxied: false });
const client = clientOf("one");

function faucetOf(
  network: Partial<FaucetParts["network"]>,
  stop = new AbortController().signal,
): Faucet {
  const usual = { chainId: "test-1", profile: "Testnet", addressOf: () => address } as const;
  return new Faucet({
    network: {
      ...usual,
      send: () => expect.unreachable(),
      submit: () => expect.unreachable(),
      ...network,
    },
    key,
    limits: limitsOf({ addressLimit: 100_000_000n }),
    monotonicMs: () => 0,
    stop,
  });
}

const codeOf = (funding: Promise<unknown>): Promise<unknown> =>
  funding.catch(({ code }: CodedError) => code);

it("refuses a Mainnet", () => {
  expect(() => faucetOf({ profile: "Mainnet" })).toThrow(
    expect.objectContaining({ code: "FAUCET_MAINNET" }),
  );
});

it.each([
  ["FUNDS_INSUFFICIENT", "FAUCET_EMPTY", "FAUCET_EMPTY"],
  ["RPC_UNREACHABLE", "FAUCET_FAILED", "FAUCET_FAILED"],
  ["PAYMENT_PENDING", "FAUCET_PENDING", "FAUCET_LIMIT"],
  ["PAYMENT_UNKNOWN", "FAUCET_PENDING", "FAUCET_LIMIT"],
] as const)("reports %s as %s, and the next request gets %s", async (code, first, second) => {
  const details = code.startsWith("PAYMENT_") ? { hex: "00" } : {};
  const error = new CodedError(code, "it failed", { details });
  const faucet = faucetOf({ send: () => Promise.reject(error) });
  expect(await codeOf(faucet.fund({ address }, client))).toBe(first);
  expect(await codeOf(faucet.fund({ address }, client))).toBe(second);
});

const open = { txid: "first", hex: "00" };
const pending = new CodedError("PAYMENT_PENDING", "the chain is halted", { details: open });
const request = { address, requestId: "a" };

it("resumes an open payment without an idempotency key until it is final, and signs no other", async () => {
  const send = vi.fn().mockRejectedValue(pending);
  const submit = vi
    .fn()
    .mockRejectedValueOnce(pending)
    .mockRejectedValueOnce(new CodedError("RPC_UNREACHABLE", "no node responds"))
    .mockResolvedValueOnce({ txid: "first", height: 7 });
  const faucet = faucetOf({ send, submit });
  const ask = () => codeOf(faucet.fund(request, client));
  for (let n = 0; n < 3; n++) expect(await ask()).toBe("FAUCET_PENDING");
  const funding = { txid: "first", address, amount: "1", height: 7 };
  expect([...(await Promise.all([ask(), ask()])), await ask()]).toEqual([
    funding,
    funding,
    funding,
  ]);
  expect(send).toHaveBeenCalledOnce();
  expect(submit.mock.calls.map(([payment]) => payment)).toEqual([open, open, open]);
});

it("pays a repeated request again if its open payment can never be final", async () => {
  const details = { txid: "first", conflictTxid: "other" };
  const submit = () => Promise.reject(new CodedError("PAYMENT_CONFLICT", "spent", { details }));
  const send = vi
    .fn()
    .mockRejectedValueOnce(pending)
    .mockResolvedValueOnce({ txid: "second", height: 8, fee: "0.00001" });
  const faucet = faucetOf({ send, submit });
  expect(await codeOf(faucet.fund(request, client))).toBe("FAUCET_PENDING");
  expect(await faucet.fund(request, client)).toMatchObject({ txid: "second" });
  expect(await codeOf(faucet.fund({ address }, client))).toBe("FAUCET_LIMIT");
});

describe("on a ledger", () => {
  const receiver = generateKey();
  const to = addressOf(receiver.publicKey, "testnet");
  const orderAddress = (n: number): string =>
    encodeAddress(keyHashOf(receiver.publicKey), "testnet", new Uint8Array(16).fill(n));

  async function openChain(rulesVersion: number) {
    const chain = new PayingClient(rulesVersion);
    chain.node.reward(key, 10n * TIME);
    const network = await chain.connect();
    const start = () =>
      faucetOf({
        send: (order) => network.send(order),
        submit: (...args) => network.submit(...args),
      });
    return { chain, network, start };
  }

  it("pays a request id once, also after a restart at a node that has pruned", async () => {
    const { chain, network, start } = await openChain(4);
    const first = await start().fund({ address: to, requestId: "a" }, client);
    chain.node.settle();
    chain.prune();
    expect(await start().fund({ address: to, requestId: "a" }, client)).toEqual(first);
    expect(await network.balance(to)).toBe("1");
  });

  it("pays a request id once under older rules, and refuses a reference there", async () => {
    const { network, start } = await openChain(3);
    const faucet = start();
    expect(await codeOf(faucet.fund({ address: orderAddress(1) }, client))).toBe("RULES_TOO_OLD");
    const ask = () => faucet.fund({ address: to, requestId: "a" }, client);
    expect([await ask(), await network.balance(to)]).toEqual([await ask(), "1"]);
  });

  it("counts all references of an address against one limit", async () => {
    const faucet = (await openChain(4)).start();
    const ask = (n: number) => codeOf(faucet.fund({ address: orderAddress(n) }, client));
    expect([await ask(1), await ask(2)]).toMatchObject([
      { address: orderAddress(1) },
      "FAUCET_LIMIT",
    ]);
  });
});

it("bounds the waiting requests of a client and of all, and ends them when it stops", async () => {
  const stop = new AbortController();
  const send: FaucetParts["network"]["send"] = ({ signal }) =>
    new Promise((_, reject) => signal?.addEventListener("abort", () => reject(signal.reason)));
  const faucet = faucetOf({ send }, stop.signal);
  const ask = (name: string, requestId?: string) =>
    codeOf(faucet.fund({ address, amount: "0.001", requestId }, clientOf(name)));
  const waiting = Array.from({ length: MAX_WAITING_PER_CLIENT }, (_, i) => ask("one", `${i}`));
  expect(await ask("one")).toBe("FAUCET_BUSY");
  expect(await ask("one", "0")).toBe("FAUCET_PENDING");
  while (waiting.length < MAX_WAITING) waiting.push(ask(`other ${waiting.length}`));
  expect(await ask("last")).toBe("FAUCET_BUSY");
  stop.abort();
  expect(new Set(await Promise.all(waiting))).toEqual(new Set(["FAUCET_FAILED"]));
});

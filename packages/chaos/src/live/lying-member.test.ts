// A member's answer must not exhaust the memory of whoever asks.

import { sampleGenesis } from "@timecoin/protocol/test/ledger-fixtures";
import { askAll } from "@timecoin/sdk/client/rpc-client";
import { fakeStatus } from "@timecoin/sdk/test/fake-status";
import { afterEach, expect, it, vi } from "vitest";
import * as z from "zod";
import { ChainReader } from "./chain-reader.ts";
import { LiveNetwork, type LiveOptions } from "./live-network.ts";

afterEach(() => vi.unstubAllGlobals());

const status = fakeStatus();
const member = { name: "a", publicKey: "", nodeId: status.self.nodeId, power: 1 };

/** Every answer is this one, with blanks after it. */
const answerWith = (answer: unknown, blanks: number) =>
  vi.stubGlobal("fetch", () =>
    Promise.resolve(new Response(JSON.stringify(answer) + " ".repeat(blanks))),
  );

it("has its answer to a batch read up to a limit", async () => {
  const asked = () => askAll("http://a", [{ method: "getblockcount", params: [] }], z.int());
  answerWith([{ id: 0, result: 7 }], 8 * 2 ** 20);
  expect(await asked()).toEqual([7]);
  answerWith([{ id: 0, result: 7 }], 10 * 2 ** 20);
  await expect(asked()).rejects.toMatchObject({ code: "RPC_BAD_ANSWER" });
});

it("has its status read up to a limit", async () => {
  const options = { members: [member], urlOf: () => "http://a", host: { guests: [] } };
  const network = new LiveNetwork(options as unknown as LiveOptions);
  answerWith(status, 0);
  expect(await network.status(member)).toBeDefined();
  answerWith(status, 2 ** 20);
  expect(await network.status(member)).toBeUndefined();
});

it("is asked for ten blocks at a time, whatever height it claims", async () => {
  const height = 2 ** 40;
  const none = { satoshi: "0" };
  const info = { blocks: height, baseHeight: 1, stateroot: "", supply: none, feePot: none };
  const state = [info, { height, members: [] }].map((result, id) => ({ id, result }));
  const sizes: number[] = [];
  vi.stubGlobal("fetch", (_url: string, { body }: { body: string }) => {
    sizes.push([JSON.parse(body) as unknown].flat().length);
    return Promise.resolve(Response.json(state));
  });
  const facts = await new ChainReader(sampleGenesis(), []).read([{ member, url: "http://a" }], 0);
  expect([facts.members, sizes]).toEqual([[], [2, 10]]);
});

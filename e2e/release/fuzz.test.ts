// Mutated frames, transactions and blocks, and mutated request bodies for a daemon's RPC. The
// only allowed failure is a CodedError. Whatever decodes must encode to the same bytes, because two encodings of one
// value would give one transaction two ids.

import { readFileSync } from "node:fs";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { newRng, type Rng } from "@timecoin/node/sim/world/rng";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import {
  decodeBlock,
  decodeTransaction,
  encodeBlock,
  encodeTransaction,
} from "@timecoin/protocol/codec/chain";
import { decodeFrame, encodeFrame } from "@timecoin/protocol/codec/frames";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { testSeed } from "@timecoin/protocol/test/seed";
import { CodedError } from "@timecoin/protocol/types/errors";
import { parseJson } from "@timecoin/sdk/client/http";
import { expect, it } from "vitest";
import { fromRoot } from "../../tools/network/product-images.ts";
import { withNetwork } from "../harness/processes/local-network.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
const INPUTS = 10_000_000 * SCALE;
const BODIES = 20_000 * SCALE;
const START_MS = 60_000;

interface Kind {
  readonly name: string;
  /** Of all inputs. */
  readonly share: number;
  readonly samples: readonly Uint8Array[];
  readonly roundTrip: (bytes: Uint8Array) => Uint8Array;
}

const goldenOf = (file: string): Readonly<Record<string, string>> =>
  JSON.parse(
    readFileSync(fromRoot(`packages/protocol/src/codec/golden/${file}.json`), "utf8"),
  ) as Record<string, string>;

function kinds(): readonly Kind[] {
  const frames = Object.values(goldenOf("frames")).map((hex) => fromHex(hex));
  const { transaction, block } = goldenOf("encodings");
  return [
    {
      name: "frames",
      share: 0.6,
      samples: frames,
      roundTrip: (bytes) => encodeFrame(decodeFrame(bytes)),
    },
    {
      name: "transactions",
      share: 0.2,
      samples: [fromHex(transaction ?? "")],
      roundTrip: (bytes) => encodeTransaction(decodeTransaction(bytes)),
    },
    {
      name: "blocks",
      share: 0.2,
      samples: [fromHex(block ?? "")],
      roundTrip: (bytes) => encodeBlock(decodeBlock(bytes)),
    },
  ];
}

/** Offsets and lengths of SSZ are 4 bytes, little-endian: these are the ones that go wrong. */
const NUMBERS = [0, 1, 2, 0xff, 0xffff, 0x7fffffff, 0xfffffffe, 0xffffffff];

function mutate(rng: Rng, samples: readonly Uint8Array[]): Uint8Array {
  let bytes = Uint8Array.from(rng.pick(samples));
  for (let times = 1 + rng.int(3); times > 0; times--) bytes = mutateOnce(rng, bytes, samples);
  return bytes;
}

function mutateOnce(
  rng: Rng,
  bytes: Uint8Array<ArrayBuffer>,
  samples: readonly Uint8Array[],
): Uint8Array<ArrayBuffer> {
  const at = rng.int(bytes.length);
  switch (rng.int(7)) {
    case 0:
      bytes[at] = (bytes[at] ?? 0) ^ (1 << rng.int(8));
      return bytes;
    case 1:
      return bytes.slice(0, at);
    case 2: {
      const longer = new Uint8Array(bytes.length + 1 + rng.int(40));
      longer.set(bytes);
      return longer;
    }
    case 3: {
      if (bytes.length < 4) return bytes;
      const offset = Math.min(at, bytes.length - 4);
      new DataView(bytes.buffer).setUint32(offset, rng.pick(NUMBERS), true);
      return bytes;
    }
    case 4: {
      const other = rng.pick(samples);
      const joined = new Uint8Array(at + Math.max(0, other.length - at));
      joined.set(bytes.subarray(0, at));
      joined.set(other.subarray(at), at);
      return joined;
    }
    case 5:
      return new Uint8Array([...bytes.subarray(0, at), ...bytes.subarray(at / 2)]);
    default:
      return Uint8Array.from({ length: rng.int(65) }, () => rng.int(256));
  }
}

interface Fuzzed {
  readonly decoded: number;
  readonly faults: readonly string[];
}

function fuzz({ name, samples, roundTrip }: Kind, inputs: number, rng: Rng): Fuzzed {
  let decoded = 0;
  const faults: string[] = [];
  for (let i = 0; i < inputs && faults.length < 10; i++) {
    const bytes = mutate(rng, samples);
    try {
      if (equalBytes(roundTrip(bytes), bytes)) decoded++;
      else faults.push(`${name}: another encoding of ${toHex(bytes)}`);
    } catch (error) {
      if (!(error instanceof CodedError)) faults.push(`${name}: ${String(error)}: ${toHex(bytes)}`);
    }
  }
  return { decoded, faults };
}

const CALLS = [
  '{"jsonrpc":"2.0","id":1,"method":"getblockcount"}',
  '{"jsonrpc":"2.0","id":"a","method":"getblockhash","params":[1]}',
  '{"jsonrpc":"2.0","id":2,"method":"sendrawtransaction","params":{"hex":"00ff"}}',
  '[{"jsonrpc":"2.0","id":1,"method":"getmempoolinfo"},{"jsonrpc":"2.0","id":2,"method":"listunspent","params":["x",5]}]',
];

/** Bodies to a real daemon; returns its invalid responses and its memory. */
async function fuzzRpc(bodies: number, rng: Rng) {
  const faults: string[] = [];
  return await withNetwork({ validators: 1 }, async (network) => {
    const node = network.node(0);
    node.start();
    await node.waitForHeight(1, START_MS);
    const samples = CALLS.map((text) => new TextEncoder().encode(text));
    const url = `http://${node.plan.host}:${node.plan.rpcPort}`;
    for (let i = 0; i < bodies && faults.length < 10; i++) {
      const body = Uint8Array.from(mutate(rng, samples));
      const response = await fetch(url, { method: "POST", body });
      const text = await response.text();
      const isValid = text === "" || parseJson(text) !== undefined;
      if (response.status >= 500 || !isValid)
        faults.push(`rpc: ${response.status} for ${toHex(body)}`);
    }
    if ((await node.height()) < 1) faults.push("rpc: the daemon has no block");
    return { faults, residentMiB: node.residentMiB() };
  });
}

/** What is in use, after everything that is not has been collected. */
function usedMiB(): number {
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
  const { heapUsed, external } = process.memoryUsage();
  return (heapUsed + external) / 1024 ** 2;
}

it.each(kinds())(
  "decodes mutated $name to the same bytes or refuses them, and keeps no memory",
  (kind) => {
    const beforeMiB = usedMiB();
    const { decoded, faults } = fuzz(kind, INPUTS * kind.share, newRng(testSeed(), kind.name));
    expect(faults).toEqual([]);
    expect(decoded).toBeGreaterThan(0);
    expect(usedMiB() - beforeMiB).toBeLessThan(16);
  },
);

it("gives a valid response to each mutated request", async () => {
  const { faults, residentMiB } = await fuzzRpc(BODIES, newRng(testSeed(), "rpc"));
  expect(faults).toEqual([]);
  expect(residentMiB).toBeLessThan(300);
});

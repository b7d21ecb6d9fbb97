// A chain that inherits a state, from its genesis file to the first payment, under each version of the rules.

import { describe, expect, it, vi } from "vitest";
import { commitOf, walletOf } from "../../test/ledger-fixtures.ts";
import { formatTime, MAX_SATOSHI } from "../codec/amount.ts";
import { toHex } from "../codec/hex.ts";
import { txSignBytes } from "../codec/sign-bytes.ts";
import { decodeStateChunk, encodeStateChunk } from "../codec/state-chunk.ts";
import { addressOf } from "../crypto/address.ts";
import { txidOf } from "../crypto/ids.ts";
import { merklePaths, merkleRoot } from "../crypto/merkle.ts";
import { markerOutPointOf } from "../crypto/payment-id.ts";
import { verifySignature as verify } from "../crypto/verify/verify.ts";
import { activeSettingsOf, votedParametersOf } from "../genesis/inherited-state.ts";
import { genesisOutput, genesisState, ledgerParamsOf } from "../genesis/ledger-start.ts";
import {
  checkGenesisPlan,
  formatGenesis,
  type GenesisFile,
  genesisHashOf,
  genesisValidatorOf,
  parseGenesis,
} from "../genesis.ts";
import type { Block, Transaction, TxOutput } from "../types/chain.ts";
import { orThrow } from "../types/errors.ts";
import type { Utxo } from "../types/ledger.ts";
import { MAX_STATE_CHUNKS } from "../types/limits.ts";
import { firstRuleState } from "../types/rules.ts";
import { applyBlock } from "./apply-block.ts";
import { buildBlock } from "./build-block.ts";
import { ChunkMaker, chunkHashOf, isChunkOf } from "./inheritance.ts";
import {
  countStateBlocks,
  MARKERS_PER_CHUNK,
  markerChunkOf,
  pathTransactionOf,
} from "./inherited-markers.ts";
import { BlockMarkers, countMarkers, findMarker } from "./markers.ts";
import { outPointKey } from "./utxo-view.ts";
import { checkSpend, checkWitnesses, identify } from "./validate-transaction.ts";

const bytes = (byte: number): Uint8Array => new Uint8Array(32).fill(byte);
const PER_CHUNK = 8_176;

/** The first is worth a payment, and the next ones are dust. */
const coinsOf = (length: number): TxOutput[] =>
  Array.from({ length }, (_, i) => ({
    value: i === 0 ? 1_000_000n : BigInt(i),
    address: walletOf(i % 5).address,
  }));

function stateOf(coins: readonly TxOutput[]) {
  const supply = coins.reduce((sum, { value }) => sum + value, 0n);
  const maker = new ChunkMaker({ blockHash: bytes(2), supply });
  const chunks = coins.map((coin) => maker.add(coin)).filter((chunk) => chunk !== undefined);
  const source = { genesisHash: toHex(bytes(1)), height: 9, blockHash: toHex(bytes(2)) };
  const hashes = chunks.map((chunk) => toHex(chunkHashOf(chunk)));
  const state = { ...source, outputs: coins.length, supply: formatTime(supply), chunks: hashes };
  return { state, chunks };
}

const COINS = coinsOf(PER_CHUNK + 600);
const { state: STATE, chunks: CHUNKS } = stateOf(COINS);
const SMALL = stateOf(coinsOf(3));

const PLAN = {
  chainId: "copy-1",
  profile: "Devnet",
  nonce: toHex(bytes(7)),
  timeMs: 1_000,
  allocations: [{ address: addressOf(walletOf(9).key.publicKey, "testnet"), amount: "5" }],
  state: SMALL.state,
} as const satisfies Partial<GenesisFile>;
const FILE: GenesisFile = {
  ...PLAN,
  allocations: [...PLAN.allocations],
  validators: [genesisValidatorOf("copy-1", "v", { validatorSeed: bytes(3), nodeSeed: bytes(4) })],
};

const genesisOf = (changes: Partial<GenesisFile>) => orThrow(parseGenesis({ ...FILE, ...changes }));

function chainOf(changes: Partial<GenesisFile>) {
  const genesis = genesisOf(changes);
  const genesisHash = genesisHashOf(genesis);
  const start = genesisState(genesis, genesisHash);
  const rules = { params: ledgerParamsOf(genesis, genesisHash), verify };
  const coins = new Map(start.utxos.map((coin) => [outPointKey(coin.outPoint), coin]));
  const view = { utxo: (at: Utxo["outPoint"]) => coins.get(outPointKey(at)) };
  let { head } = start;
  const build = (stateChunk: readonly Transaction[] | undefined, params = rules.params): Block => {
    const lastCommit = head.height === 0 ? undefined : commitOf(head.height, head.blockHash);
    const draft = {
      view,
      head,
      lastCommit: lastCommit && {
        ...lastCommit,
        signers: [true],
        signatures: [new Uint8Array(64)],
      },
      round: 5,
      proposer: genesis.validators[0]?.publicKey ?? bytes(0),
      timestampMs: head.timestampMs + 1,
    };
    return buildBlock({ ...draft, stateChunk, candidates: [], evidence: [] }, { ...rules, params })
      .block;
  };
  const apply = (block: Block): string => {
    const applied = applyBlock({ view, head, block }, rules);
    if (!applied.ok) return applied.code;
    for (const { outPoint } of applied.value.spent) coins.delete(outPointKey(outPoint));
    for (const coin of applied.value.created) coins.set(outPointKey(coin.outPoint), coin);
    ({ head } = applied.value);
    return "applied";
  };
  const judge = (tx: Transaction): string => {
    const priced = checkSpend(identify(tx), view, rules.params);
    const checked = priced.ok ? checkWitnesses(priced.value, rules) : priced;
    return checked.ok ? "valid" : checked.code;
  };
  return { genesis, genesisHash, start, rules, coins, view, build, apply, judge, head: () => head };
}

describe.each([0, 1, 2])("under rules version %i", (rulesVersion) => {
  const parameters = { rulesVersion, maxBlockTxs: 1, maxBlockBytes: 65_536 };

  it("pays out every coin whatever the limits of a block, and leaves no remainder", () => {
    const chain = chainOf({ parameters, state: STATE });
    const stored = CHUNKS.map((chunk) => decodeStateChunk(encodeStateChunk(chunk)));
    expect(stored.map((chunk) => chain.apply(chain.build(chunk)))).toEqual(["applied", "applied"]);
    const text = ({ value, address }: TxOutput): string => `${value} ${toHex(address)}`;
    expect([...chain.coins.values()].slice(1).map(text)).toEqual(COINS.map(text));
    expect(chain.head()).toMatchObject({ supply: chain.start.head.supply, feePot: 0n });
    expect(chain.apply(chain.build(undefined))).toBe("applied");
  });

  it("refuses a payment of another chain that has the same coin", () => {
    const chains = [8, 9].map((byte) => chainOf({ parameters, nonce: toHex(bytes(byte)) }));
    for (const chain of chains) chain.apply(chain.build(SMALL.chunks[0]));
    const { key, address } = walletOf(0);
    const verdicts = chains.map(({ coins, genesisHash }) => {
      const inputs = [...coins.values()].slice(1, 2).map(({ outPoint }) => outPoint);
      const outputs = [{ value: 900_000n, address }];
      const body = { version: 1, inputs, outputs, payload: new Uint8Array(0) };
      const signature = key.sign(txSignBytes(genesisHash, txidOf(body)));
      const witnesses = [{ publicKey: key.publicKey, signature }];
      return chains.map(({ judge }) => judge({ body, witnesses }));
    });
    expect(verdicts).toEqual([
      ["valid", "TX_SIGNATURE"],
      ["TX_SIGNATURE", "valid"],
    ]);
  });

  it("has a file of format 3, and passes its own rules on to a copy", () => {
    const { genesis, genesisHash, start } = chainOf({ parameters });
    const text = formatGenesis(genesis);
    expect(JSON.parse(text)).toMatchObject({ type: "timecoin/genesis/3", parameters });
    expect(parseGenesis(text)).toEqual({ ok: true, value: genesis });
    const settings = activeSettingsOf(start.head, genesis, genesisHash);
    const { validators: _, ...plan } = { ...FILE, parameters: settings.parameters };
    expect(checkGenesisPlan(plan, 1).ok).toBe(true);
    expect(genesisOf(plan).parameters).toEqual({
      ...genesis.parameters,
      feePermille: rulesVersion < 2 ? 1 : 0,
    });
    expect(votedParametersOf(settings)).toMatchObject({ minValidators: 4, maxBlockBytes: 65_536 });
  });
});

it("accepts only the chunk of each height, and none after the last", () => {
  const chain = chainOf({});
  const { params } = chain.rules;
  const other = stateOf(coinsOf(3).toReversed()).chunks[0] ?? [];
  const [chunk = []] = SMALL.chunks;
  const empty = chain.build(undefined, { ...params, inherited: undefined });
  const block = chain.build(chunk);
  for (const wrong of [empty, chain.build(other), { ...block, transactions: other }])
    expect(chain.apply(wrong)).toBe("BLOCK_TX_ROOT");
  expect(chunk.map(chain.judge)).toEqual(["TX_WITNESS_COUNT"]);
  const short = chainOf({ state: { ...STATE, chunks: STATE.chunks.slice(0, 1) } });
  expect(short.apply(short.build(CHUNKS[0]))).toBe("applied");
  const inherited = { chunks: CHUNKS.map(chunkHashOf) };
  expect(short.apply(short.build(CHUNKS[1], { ...params, inherited }))).toBe("BLOCK_TRANSACTION");
});

it("refuses a chunk that does not conserve the coins, although the genesis names it", () => {
  const [honest, poorer] = [chainOf({}), chainOf({ state: { ...SMALL.state, supply: "0.001" } })];
  const block = honest.build(SMALL.chunks[0]);
  const header = { ...block.header, parentHash: poorer.genesisHash };
  expect(poorer.apply({ ...block, header })).toBe("BLOCK_TRANSACTION");
});

describe("inherited markers", () => {
  const markersOf = (length: number) =>
    Array.from({ length }, (_, i) => ({
      at: markerOutPointOf({ payer: walletOf(0).address, paymentId: Uint8Array.of(i >> 8, i) }),
      named: { txid: bytes(i), orderHash: new Uint8Array(8).fill(i + 1) },
    }));
  const parameters = { rulesVersion: 4 };
  /** A state without coins, and the transactions of its blocks. */
  function stateWith(chunks: readonly (readonly Transaction[])[]) {
    const hashes = chunks.map(chunkHashOf);
    const blocks = [...merklePaths(hashes)].map((path, i) => [
      ...(chunks[i] ?? []),
      pathTransactionOf(path),
    ]);
    const markers = (chunks.length - 1) * MARKERS_PER_CHUNK + 1;
    return {
      state: { ...stateOf([]).state, markers, markerRoot: toHex(merkleRoot(hashes)) },
      blocks,
    };
  }
  const singles = (length: number) => markersOf(length).map((marker) => markerChunkOf([marker]));

  it("have the height 0 and their payment's details, and last 42 days from their block", () => {
    const markers = markersOf(19);
    const { state, blocks } = stateWith([markerChunkOf(markers)]);
    const chain = chainOf({ parameters, state });
    const block = chain.build(decodeStateChunk(encodeStateChunk(blocks[0] ?? [])));
    using add = vi.spyOn(BlockMarkers.prototype, "add");
    expect(chain.apply(block)).toBe("applied");
    expect(countMarkers(chain.view)).toBe(19);
    for (const { at, named } of markers)
      expect(findMarker(chain.view, at)).toEqual({ height: 0, position: 0, named });
    const endMs = block.header.timestampMs + 42 * 86_400_000;
    expect(add.mock.calls.map((call) => call[2])).toEqual(markers.map(() => endMs));
  });

  it("fill a chunk that a node still accepts", () => {
    const longestPath = pathTransactionOf(Array.from({ length: 30 }, (_, i) => bytes(i)));
    const encoded = encodeStateChunk([...markerChunkOf(markersOf(MARKERS_PER_CHUNK)), longestPath]);
    expect(encoded.length).toBeLessThan(256 * 1024);
    expect(decodeStateChunk(encoded)).toHaveLength(241);
  });

  it("may have more chunks than a genesis could list", () => {
    const { state, blocks } = stateWith(singles(MAX_STATE_CHUNKS + 3));
    const chain = chainOf({ parameters, state });
    const { inherited = { chunks: [] } } = chain.rules.params;
    expect(countStateBlocks(inherited)).toBe(blocks.length);
    expect(blocks.every((block, i) => isChunkOf(inherited, i + 1, block))).toBe(true);
    expect(chain.apply(chain.build(blocks[0]))).toBe("applied");
  });

  it("come in the order of the genesis, each chunk with nothing but its path", () => {
    const { state, blocks } = stateWith(singles(3));
    const chain = chainOf({ parameters, state });
    const [first = [], second = []] = blocks;
    const [markers, path] = [first.slice(0, 1), first.slice(1)];
    const changed = (change: (body: Transaction["body"]) => Partial<Transaction["body"]>) => [
      ...markers,
      ...path.map(({ body }) => ({ body: { ...body, ...change(body) }, witnesses: [] })),
    ];
    for (const wrong of [
      [],
      second,
      markers,
      path,
      changed(() => ({ outputs: coinsOf(1) })),
      changed(({ payload }) => ({ payload: Uint8Array.of(...payload, 0) })),
    ])
      expect(chain.apply(chain.build(wrong))).toBe("BLOCK_TX_ROOT");
    for (const block of [...blocks, undefined])
      expect(chain.apply(chain.build(block))).toBe("applied");
    expect(countMarkers(chain.view)).toBe(3);
  });

  it("are refused if repeated or malformed, although the genesis names them", () => {
    const sound = markerChunkOf(markersOf(1));
    const changed = (change: (body: Transaction["body"]) => Partial<Transaction["body"]>) =>
      sound.map(({ body }) => ({ body: { ...body, ...change(body) }, witnesses: [] }));
    for (const chunk of [
      [...sound, ...sound],
      changed(({ payload }) => ({ payload: payload.subarray(0, -1) })),
      changed(({ payload }) => ({ payload: payload.with(0, 1) })),
      changed(({ payload }) => ({ payload: payload.slice().fill(0, 1, 17) })),
      changed(() => ({ outputs: coinsOf(1) })),
    ]) {
      const {
        state,
        blocks: [transactions = []],
      } = stateWith([chunk]);
      const chain = chainOf({ parameters, state });
      const block = chain.build(stateWith([sound]).blocks[0]);
      const header = { ...block.header, txRoot: chunkHashOf(transactions) };
      expect(chain.apply({ ...block, header, transactions })).toBe("BLOCK_TRANSACTION");
    }
  });

  it("need rules version 4, and a file of format 4 whose hash covers their number and root", () => {
    const state = { ...SMALL.state, markers: 1, markerRoot: toHex(bytes(5)) };
    expect(() => genesisOf({ parameters: { rulesVersion: 3 }, state })).toThrow(
      "state.markers: needs rulesVersion 4",
    );
    const genesis = genesisOf({ parameters, state });
    expect(JSON.parse(formatGenesis(genesis))).toMatchObject({ type: "timecoin/genesis/4", state });
    expect(parseGenesis(formatGenesis(genesis))).toEqual({ ok: true, value: genesis });
    const hashes = [
      SMALL.state,
      state,
      { ...state, markers: 2 },
      { ...state, markerRoot: toHex(bytes(6)) },
    ].map((one) => toHex(genesisHashOf(genesisOf({ parameters, state: one }))));
    expect(new Set(hashes).size).toBe(4);
  });
});

it.each([
  [0, []],
  [511, [1]],
  [PER_CHUNK, [16]],
  [PER_CHUNK + 1, [16, 1]],
])("makes of %i coins chunks with %j transactions", (count, lengths) => {
  expect(stateOf(coinsOf(count)).chunks.map(({ length }) => length)).toEqual(lengths);
});

it("finds each output of the genesis, and no other", () => {
  const { genesis, genesisHash, start } = chainOf({});
  const find = (index: number) =>
    start.utxos.map(({ outPoint }) => genesisOutput(genesis, genesisHash, { ...outPoint, index }));
  expect([find(0), find(1)]).toEqual([start.utxos, [undefined, undefined]]);
});

it("passes on what a vote has set, but not what is only scheduled", () => {
  const { genesis, genesisHash, start } = chainOf({ parameters: { rulesVersion: 0 } });
  const rules = {
    ...firstRuleState(2),
    active: { version: 2, since: 5, parameters: { minFee: 7n }, admissionKey: bytes(0) },
    scheduled: { version: 2, parameters: { dust: 1n }, activationHeight: 99 },
  };
  const validatorState = { ...start.head.validatorState, rules };
  const { parameters, admissionKey } = activeSettingsOf({ validatorState }, genesis, genesisHash);
  expect(admissionKey).toBeNull();
  expect(genesisOf({ parameters }).parameters).toMatchObject({
    rulesVersion: 2,
    minFee: 7n,
    dust: 546n,
    admissionKey: undefined,
  });
});

it("has a genesis hash that covers each field of the state", () => {
  const changes = [
    {},
    { genesisHash: toHex(bytes(5)) },
    { height: 10 },
    { blockHash: toHex(bytes(5)) },
    { outputs: 4 },
    { supply: "1" },
    { chunks: STATE.chunks },
  ];
  const states = [undefined, ...changes.map((change) => ({ ...SMALL.state, ...change }))];
  const hashes = states.map((state) => toHex(genesisHashOf(genesisOf({ state }))));
  expect(new Set(hashes).size).toBe(states.length);
});

it.each([
  [{ supply: formatTime(MAX_SATOSHI) }, "allocations: the sum with the state is more than"],
  [{ supply: "many" }, "state.supply: "],
  [{ markers: 1 }, "state.markerRoot: must be present exactly if there are markers"],
  [{ chunks: [] }, "state.chunks: must be empty exactly if the supply is zero"],
])("refuses a state with %j", (change, reason) => {
  expect(() => genesisOf({ state: { ...SMALL.state, ...change } })).toThrow(reason);
});

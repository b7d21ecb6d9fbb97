// chain.clone: copies of generated chains in which each output has its own owner, and a successor of the smaller one. It
// needs Linux.
//
// The time of a copy is that of `timed state create` on a backup, plus that from the start of its one validator to the
// block that completes the balances. The successor has four validators. Three get the state by `timed state send`, and
// the fourth starts when the state is deleted.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { opsUrlOf, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { lockDataDir } from "@timecoin/node/internal/adapters/data-dir-lock";
import { eachOutput } from "@timecoin/node/internal/daemon/backup/last-state";
import { chainDirectory } from "@timecoin/node/internal/daemon/open-chain";
import { openState, stateDirectoryIn } from "@timecoin/node/internal/daemon/state/state-directory";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { connect, parseKey } from "@timecoin/sdk";
import { RemoteError } from "@timecoin/sdk/rpc-client";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { allReach, LocalNetwork, type LocalNode } from "../../tools/processes/local-network.ts";
import { resultOf, run } from "../../tools/run-command.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { atLeast, atMost, below, check, exactly, figure, timed } from "../figure.ts";

const WAIT_MS = 900_000;
const OUTPUTS_A_BLOCK = 500;
const MB_PER_MIB = 1.048_576;
const PRINT_PEAK = `--import=data:text/javascript,${encodeURIComponent(
  'process.on("exit", () => console.error("peak KiB", process.resourceUsage().maxRSS))',
)}`;

type Balances = ReadonlyMap<string, bigint>;

interface Original {
  readonly network: LocalNetwork;
  readonly balances: Balances;
}

/** Returns its peak resident size in MiB. */
async function runTimed(...args: readonly string[]): Promise<number> {
  const line = [PRINT_PEAK, compiledDaemon(), ...args];
  const { stderr } = await run(process.execPath, line, { timeoutMs: WAIT_MS });
  return Number(/peak KiB (\d+)/.exec(stderr)?.[1]) / 1024;
}

async function networkIn(held: AsyncDisposableStack, validators: number, state?: string) {
  const options = {
    entry: compiledDaemon(),
    state: state === undefined ? undefined : openState(state),
  };
  const network = await LocalNetwork.create(validators, {}, options);
  held.defer(() => network.remove());
  return network;
}

/** Stops the node. */
async function balancesOf(node: LocalNode): Promise<Balances> {
  await node.end("SIGTERM");
  const sums = new Map<string, bigint>();
  await eachOutput(chainDirectory(node.dataDirectory), ({ address, value }) => {
    sums.set(toHex(address), (sums.get(toHex(address)) ?? 0n) + value);
  });
  return sums;
}

/** The owners whose balance on the other chain is the same. */
const equalIn = (other: Balances, { balances }: Original): number =>
  [...balances].filter(([owner, sum]) => other.get(owner) === sum).length;

async function originalOf(
  held: AsyncDisposableStack,
  outputs: number,
  say: Say,
): Promise<Original> {
  say(`generating a chain with ${outputs} outputs`);
  const network = await networkIn(held, 1);
  const size = [`--outputs=${outputs}`, `--blocks=${Math.ceil(outputs / OUTPUTS_A_BLOCK)}`];
  await resultOf(
    ["e2e/bench/parts/made-chain.ts", network.directory, ...size, "--nodes=1", "--owners"],
    say,
  );
  // No node has run here, and `timed chain save` knows a data directory by its lock.
  await (await lockDataDir(network.node(0).dataDirectory)).release();
  return { network, balances: await balancesOf(network.node(0)) };
}

const chainFlags = (network: LocalNetwork): string[] => [
  `--data-dir=${network.node(0).dataDirectory}`,
  `--genesis-file=${network.paths.genesis}`,
];

async function copyOf(held: AsyncDisposableStack, original: Original, say: Say) {
  const { directory } = original.network;
  const [backup, state] = [`--backup=${join(directory, "backup")}`, join(directory, "state")];
  await runTimed("chain", "save", ...chainFlags(original.network), backup);
  const startMs = performance.now();
  const createMiB = await runTimed("state", "create", backup, `--out=${state}`);
  say(
    `the state is written after ${Math.round(performance.now() - startMs)} ms, in ${Math.round(createMiB)} MiB`,
  );
  const network = await networkIn(held, 1, state);
  const node = network.node(0);
  node.start();
  await node.waitForHeight(network.plan.stateBlocks ?? 1, WAIT_MS, 100);
  const seconds = (performance.now() - startMs) / 1_000;
  say(
    `the node has it after ${Math.round(seconds)} s, in ${Math.round(node.peakResidentMiB())} MiB`,
  );
  const peakMB = Math.max(createMiB, node.peakResidentMiB()) * MB_PER_MIB;
  const different = original.balances.size - equalIn(await balancesOf(node), original);
  return { network, seconds, peakMB, different };
}

async function successorOf(held: AsyncDisposableStack, original: Original): Promise<Balances> {
  const state = join(original.network.directory, "last-state");
  await runTimed("state", "create", ...chainFlags(original.network), `--out=${state}`);
  const network = await networkIn(held, 4, state);
  const [first, late] = [network.nodes.slice(0, 3), network.node(3)];
  const forget = (): void => {
    for (const node of network.nodes)
      rmSync(stateDirectoryIn(node.dataDirectory), { recursive: true, force: true });
  };
  forget();
  for (const node of first) node.start();
  await runTimed(
    "state",
    "send",
    `--state=${state}`,
    ...first.map(({ plan }) => `--to=${opsUrlOf(plan)}`),
  );
  await allReach(first, network.plan.stateBlocks ?? 1, WAIT_MS);
  forget();
  late.start();
  await network.settle(WAIT_MS);
  const balances = await balancesOf(late);
  await Promise.all(first.map((node) => node.end("SIGKILL")));
  return balances;
}

/** A payment of the original's first account with its largest coin on `from`, signed for `signedFor`. */
async function paymentOf(original: LocalNetwork, from: LocalNetwork, signedFor: LocalNetwork) {
  const key = openSigningKey(readKeyFile(original.paths.accountKey("account-1")).seed);
  const [coin] = await from
    .node(0)
    .rpc<[{ txid: string; vout: number; satoshi: string }]>("listunspent", [
      original.plan.accounts[0]?.address,
      1,
    ]);
  const inputs = [{ txid: fromHex(coin.txid, 32), index: coin.vout }];
  const outputs = [{ value: BigInt(coin.satoshi) - 10_000n, address: keyHashOf(key.publicKey) }];
  const body = { version: 1, inputs, outputs, payload: new Uint8Array(0) };
  const signature = key.sign(txSignBytes(genesisHashOf(signedFor.genesis), txidOf(body)));
  return toHex(encodeTransaction({ body, witnesses: [{ publicKey: key.publicKey, signature }] }));
}

const verdictOf = (network: LocalNetwork, payment: string): Promise<string> =>
  network
    .node(0)
    .rpc("sendrawtransaction", [payment])
    .then(
      () => "accepted",
      (error: unknown) => (error instanceof RemoteError ? error.code : "no verdict"),
    );

/** Whether each chain refuses the other's payment, and a payment of its own coin that is signed for the other. */
async function areApart(original: LocalNetwork, copy: LocalNetwork, say: Say): Promise<boolean> {
  const { height } = copy.genesis.state ?? { height: 0 };
  original.node(0).start("--keys-sign-above-height", `${height}`);
  copy.node(0).start();
  await original.node(0).waitForHeight(height + 1, WAIT_MS);
  await copy.node(0).waitForHeight((await copy.node(0).answer()).height + 1, WAIT_MS);
  // The SDK proves the value of an inherited coin, and waits until the payment is final.
  const payer = { from: parseKey(original.payerKeyText), to: copy.plan.accounts[0]?.address ?? "" };
  await (await connect(rpcUrlOf(copy.node(0).plan))).send({ ...payer, amount: "1" });
  const verdicts: string[] = [];
  for (const [own, other] of [
    [original, copy],
    [copy, original],
  ] as const) {
    const payment = await paymentOf(original, own, own);
    verdicts.push(await verdictOf(own, await paymentOf(original, own, other)));
    verdicts.push(await verdictOf(other, payment), await verdictOf(own, payment));
  }
  say(`verdicts: ${verdicts.join(", ")}`);
  const expected = ["TX_SIGNATURE", "TX_INPUT_MISSING", "accepted"];
  return verdicts.join() === [...expected, ...expected].join();
}

const DIFFERENT = "owners whose balance differs on a copy";

async function smallerPart(outputs: number, say: Say) {
  await using held = new AsyncDisposableStack();
  const original = await originalOf(held, outputs, say);
  const copy = await copyOf(held, original, say);
  say("starting a successor");
  const owners = equalIn(await successorOf(held, original), original);
  return { ...copy, owners, isApart: await areApart(original.network, copy.network, say) };
}

async function measure(say: Say, outputs: number) {
  const small = await smallerPart(outputs, say);
  await using held = new AsyncDisposableStack();
  const large = await copyOf(held, await originalOf(held, 10 * outputs, say), say);
  const figures = [
    figure(DIFFERENT, small.different + large.different, exactly(0)),
    timed("a copy of 100,000 outputs", small.seconds, undefined, "s"),
    timed("a copy of 1,000,000 outputs", large.seconds, undefined, "s"),
    timed("time for ten times the outputs", large.seconds / small.seconds, atMost(12), "times"),
    timed(
      "peak memory of the command or the node",
      Math.max(small.peakMB, large.peakMB),
      below(500),
      "MB",
    ),
    check("each chain refuses the other's payments, and accepts its own", small.isApart),
    figure("owners with their balance on a successor", small.owners, atLeast(outputs)),
  ];
  return { figures };
}

export const CLONE_BENCHMARK: Benchmark = {
  name: "chain.clone",
  target:
    "equal balances, at most 12 times the time, and under 500 MB; a payment of either chain is refused by the other; a successor holds 100,000 owners",
  what: "copies of chains with 100,000 and 1,000,000 outputs, and a successor",
  measure: (say, scale) => measure(say, Math.ceil(100_000 * scale)),
  async small(say) {
    const measured = await measure(say, 1_000);
    await using held = new AsyncDisposableStack();
    const original = await originalOf(held, 1_000, say);
    const empty = await networkIn(held, 1);
    await empty.startAndReach(1, WAIT_MS);
    const different = original.balances.size - equalIn(await balancesOf(empty.node(0)), original);
    const control = {
      fault: "a genesis without the state",
      figure: figure(DIFFERENT, different, exactly(0)),
    };
    return { ...measured, control };
  },
};

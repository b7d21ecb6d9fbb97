// The payments of cluster.consortium, and the gaps between its blocks. The first entry party pays from its allocation
// of the genesis, and its node is the one whose blocks are read.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { loadSeed } from "@timecoin/protocol/crypto/key-file";
import { genesisHashOf, parseGenesis } from "@timecoin/protocol/genesis";
import { orThrow } from "@timecoin/protocol/types/errors";
import { NETWORK } from "../../../tools/network/consortium-tutorial.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import type { KubeGateway } from "../../harness/network/kube-gateway.ts";
import { countFinal, countLost, OfferedLoad } from "../comparison/offered-load.ts";
import { accountOf, fundedPayments } from "../comparison/signed-payments.ts";
import { timecoinApi } from "../comparison/timecoin-api.ts";
import { atLeast, exactly, type Figure, figure, timed } from "../figure.ts";
import { type BlockFacts, blockFigures } from "../stress/blocks.ts";
import type { Party } from "./consortium-party.ts";
import { WAIT_MS } from "./steps.ts";

export const TX_PER_SEC = 20;
/** Payments are signed for this long, and the work may not take longer. */
const SECONDS = 2_400;
/** The most payments that are pending at once. They cover a restart of the node whose blocks are read. */
const CHAINS = 2_000;
const OFFER = { txPerSec: TX_PER_SEC, seconds: SECONDS, inBatch: 5, turnMs: 50, pollMs: 500 };

async function loadOf(payer: Party, entries: readonly [KubeGateway, ...KubeGateway[]]) {
  const stored = await payer.network.kube.find("configmap", `${NETWORK}-genesis`);
  const genesis = orThrow(parseGenesis(stored?.data?.["genesis.json"] ?? ""));
  const genesisHash = genesisHashOf(genesis);
  const wallet = readFileSync(join(payer.tutorial.folder, `${payer.name}-wallet.json`), "utf8");
  const owner = accountOf(orThrow(loadSeed(wallet, "the payer's key")).seed);
  const index = genesis.allocations.findIndex(({ address }) =>
    Buffer.from(address).equals(owner.address),
  );
  const value = genesis.allocations[index]?.amount ?? 0n;
  const coin = { outPoint: { txid: genesisHash, index }, value, owner };
  const api = timecoinApi((method, params) => entries[0].rpc(method, params));
  const rpcUrls = entries.map(({ rpcUrl }) => rpcUrl);
  const { rulesVersion = 1 } = genesis.parameters;
  const funds = { api, rpcUrls: rpcUrls.slice(0, 1), genesisHash, rulesVersion, coin };
  return new OfferedLoad(rpcUrls, await fundedPayments(funds, CHAINS));
}

/** Pays through the entries in turn while `work` runs. Returns the figures of the work, and those of the payments. */
export async function underLoad(
  payer: Party,
  entries: readonly [KubeGateway, ...KubeGateway[]],
  work: () => Promise<readonly Figure[]>,
): Promise<readonly Figure[]> {
  const load = await loadOf(payer, entries);
  load.prepare(TX_PER_SEC * SECONDS);
  const sending = load.send({ mode: "even", ...OFFER, drainMs: 60_000 });
  const working = work().finally(() => load.stop());
  // If one fails, the other still ends before the clusters are deleted.
  await Promise.allSettled([working, sending]);
  const [figures, outcome] = [await working, await sending];
  const { sent, startMs, endMs } = outcome;
  if (sent.length >= TX_PER_SEC * SECONDS) throw new Error("the work has outlasted the load");
  const rate = countFinal(outcome) / ((endMs - startMs) / 1_000);
  return [
    ...figures,
    timed("final payments a second", rate, atLeast(TX_PER_SEC - 1)),
    figure("lost payments", countLost(outcome), exactly(0)),
  ];
}

/** The longest time between two blocks in seconds, from the last block before `work` to the first one after it. */
export async function gapDuring(gateway: KubeGateway, work: () => Promise<unknown>) {
  const from = await gateway.rpc<number>("getblockcount");
  await work();
  const until = await gateway.rpc<number>("getblockcount");
  await waitFor(`a block after ${until}`, WAIT_MS, async () => {
    const height = await gateway.rpc<number>("getblockcount");
    return height > until ? { done: height } : { waiting: "none" };
  });
  return blockFigures(await gateway.blocksFrom<BlockFacts>(from)).longestMs / 1_000;
}
